/* testbed/world/services/service_orders.c - the service that carries out orders about hosts, on every node. */
#include "testbed/world/services/service_orders.h"

#include "cluster/pool/pool.h"
#include "cluster/vms/vms.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/policy_rules.h"
#include "language/rules/storage_rules.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "rt/reason.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_vms.h"
#include "testbed/world/services/stand_in.h"

#include <stdlib.h>

struct node_orders {
    struct orders_settings settings; /* All nodes share the host and VM lists in these settings. */
    struct orders_host *hosts;       /* The same list as in `settings`. */
    void *memory;
};

/* ---- the service ---- */

static struct orders_host describe_host(const struct scenario_node *node)
{
    const struct scenario_migration_rules *rules = &node->migration;
    return (struct orders_host){(uint32_t)rules->max_per_pair, (uint32_t)rules->max_at_once,
                                (uint32_t)rules->max_outgoing};
}

/* Initializes the settings that all nodes share: each host's limits on concurrent migrations, and
 * each VM's name and LUN group. */
static void describe_world(struct world *world, struct node_orders *out)
{
    const struct scenario *scenario = world->scenario;
    struct orders_host *hosts = arena_alloc(&world->arena, scenario->node_count * sizeof *hosts);
    struct orders_vm *vms = arena_alloc(&world->arena, (scenario->vm_count + 1) * sizeof *vms);
    uint32_t *lun_groups = storage_companies(scenario);
    SIM_ASSERT(scenario->node_count < HOST_NONE && scenario->vm_count <= UINT16_MAX);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        hosts[i] = describe_host(&scenario->nodes[i]);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        vms[i] = (struct orders_vm){scenario->vms[i].name, lun_groups[i]};
    }
    free(lun_groups);
    out->hosts = hosts;
    out->settings = (struct orders_settings){.hosts = hosts,
                                             .vms = vms,
                                             .host_count = scenario->node_count,
                                             .vm_count = scenario->vm_count};
}

/* Returns a node's settings of the orders service, or NULL for other machines. Node 0 must come
 * first, because the others copy its settings. */
static const void *settings_of(struct world *world, struct scenario_part machine)
{
    if (machine.kind != SCENARIO_NODE) {
        return NULL;
    }
    struct node_orders *out = arena_alloc(&world->arena, sizeof *out);
    uint32_t cluster = world->scenario->nodes[machine.index].cluster;
    if (machine.index == 0) {
        describe_world(world, out);
    } else {
        *out =
            *(const struct node_orders *)world_service_settings(world->nodes, &node_service_orders);
    }
    const struct scenario_parts *members =
        cluster != SIM_NONE ? &world->scenario->clusters[cluster].nodes : NULL;
    for (uint32_t i = 0; members != NULL && i < members->count; i++) {
        out->settings.members[i] = (uint16_t)members->items[i].index;
    }
    out->settings.self = (uint16_t)machine.index;
    out->memory = arena_alloc(&world->arena, orders_bytes());
    return out;
}

/* Fills in the order for the migration of timeline item `request - 1` from this node to `target`.
 * Returns NULL, or the reason why it is refused. */
static const char *describe(void *context, uint64_t request, uint16_t target,
                            struct migration_order *out)
{
    const struct world_machine *node = context;
    struct world *world = node->world;
    return world_describe_migration(world, (uint32_t)request - 1, (uint32_t)(node - world->nodes),
                                    target, out);
}

bool world_has_networks_of_vm(const struct scenario *scenario, uint32_t node, uint32_t vm)
{
    const struct scenario_indices *has = &scenario->nodes[node].nics;
    const struct scenario_indices *needs = &scenario_vm_on(scenario, vm, node)->nics;
    for (uint32_t i = 0; i < needs->count; i++) {
        uint32_t j = 0;
        while (j < has->count && has->items[j] != needs->items[i]) {
            j++;
        }
        if (j == has->count) {
            return false;
        }
    }
    return true;
}

/* Returns whether the drain of timeline item `request - 1` lists `target`, and that node is set up for
 * the VM. Whether it is on and has room shows only in the attempt. */
static bool allows(void *context, uint64_t request, uint16_t target)
{
    const struct world_machine *node = context;
    const struct scenario *scenario = node->world->scenario;
    const struct scenario_item *move = &scenario->timeline[request - 1];
    const struct scenario_drain *drain = &scenario->timeline[move->drain].action.drain;
    const uint32_t vm = move->action.migrate.vm;
    bool is_listed = false;
    for (uint32_t i = 0; i < drain->to.count; i++) {
        is_listed = is_listed || drain->to.items[i] == target;
    }
    return is_listed &&
           scenario_vm_on(scenario, vm, target) == scenario_vm_on(scenario, vm, drain->node) &&
           world_has_networks_of_vm(scenario, target, vm) &&
           storage_out_of_reach(scenario, vm, target) == NULL &&
           (move->action.migrate.storage == NULL || scenario->nodes[target].disk_count > 0);
}

/* Fills in the migration of a guest without HA from this node to `target`, by the policy and over
 * the networks of their cluster. Returns NULL, or why the guest cannot run there. */
static const char *describe_bulk(void *context, uint16_t index, uint16_t target,
                                 struct migration_order *out)
{
    const struct world_machine *node = context;
    const struct world *world = node->world;
    const struct scenario *scenario = world->scenario;
    const struct scenario_vm *vm = &scenario->vms[index];
    const uint32_t source = (uint32_t)(node - world->nodes);
    if (storage_out_of_reach(scenario, index, target) != NULL) {
        return REASON(NO_TARGET, "it has a disk that other nodes do not reach");
    }
    if (!world_has_networks_of_vm(scenario, target, index)) {
        return REASON(UNREACHABLE, "other nodes lack its networks");
    }
    if (world_refuses_vm(world, index, target) != NULL) {
        return REASON(INCOMPATIBLE, "other nodes lack its processor");
    }

    const struct scenario_cluster *cluster = &scenario->clusters[node->node->cluster];
    uint32_t networks[MIGRATION_ADDRESSES_MAX];
    struct scenario_indices over = {networks, 0};
    for (uint32_t rank = 1; rank <= cluster->network_count; rank++) {
        for (uint32_t i = 0; i < cluster->network_count && over.count < MIGRATION_ADDRESSES_MAX;
             i++) {
            if (cluster_migration_rank(scenario, cluster, cluster->networks[i].network) == rank) {
                networks[over.count++] = cluster->networks[i].network;
            }
        }
    }

    *out = (struct migration_order){
        .policy = policy_rules_policy(&cluster->policy),
        .compresses_as_node = true,
        .queue_when_busy = true,
        .announcement = vms_settings_of(world_vm_record(world, source, index))->announcement};
    (void)snprintf(out->vm, sizeof out->vm, "%s", vm->name);
    world_migration_peer(world, source, &over, target, &out->self);
    world_migration_peer(world, target, &over, source, &out->target);
    return NULL;
}

static void *start(struct world_machine *machine, const void *settings)
{
    const struct node_orders *own = settings;
    const struct orders_services services = {
        .vms = world_service(machine, &node_service_vms),
        .migration = machine->migration,
        .storage = world_service(machine, &node_service_storage),
        .snapshots = world_service(machine, &node_service_snapshots),
        .members = world_service(machine, &node_service_members),
        .groups = world_service(machine, &node_service_groups),
        .volumes = world_service(machine, &node_service_volumes),
        .describe = describe,
        .describe_bulk = describe_bulk,
        .allows = allows,
        .pool = world_service(machine, &node_service_pool),
        .context = machine,
    };
    return orders_start(machine->rt, &own->settings, &services, own->memory);
}

/* Follows the node's limits on migrations. */
static void reconfigure(struct world_machine *node, void *settings, struct scenario_part changed)
{
    struct node_orders *own = settings;
    (void)changed;
    own->hosts[own->settings.self] = describe_host(node->node);
}

const struct node_service node_service_orders = {
    .name = "orders",
    .settings = settings_of,
    .start = start,
    .reconfigure = reconfigure,
};

/* ---- for administrators ---- */

struct question {
    uint64_t id;
    bool is_known;
};

static void look_for_order(struct world_machine *node, void *data)
{
    struct question *question = data;
    question->is_known = orders_has(world_service(node, &node_service_orders), question->id);
}

bool world_has_order(const struct world *world, uint32_t node, uint64_t id)
{
    struct question question = {.id = id};
    return world_ask(world, node, look_for_order, &question, sizeof question) && question.is_known;
}
