/* testbed/world/service_orders.c - the service that carries out orders about hosts, on every node. */
#include "testbed/world/service_orders.h"

#include "cluster/pool/pool.h"
#include "testbed/language/rules/storage_rules.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/world/node_services.h"
#include "testbed/world/stand_in.h"

#include <stdlib.h>
#include <string.h>

/* An order on its way to a node. */
struct parcel {
    struct stored_order order;
    struct order_terms terms;
    struct order_move moves[];
};

struct node_orders {
    struct orders_settings settings;
    struct parcel *inbox; /* all nodes share it, and the lists of the settings */
    void *memory;
};

static size_t parcel_bytes(uint32_t moves)
{
    return sizeof(struct parcel) + (moves * sizeof(struct order_move));
}

/* ---- the service ---- */

static void describe_world(struct world *world, struct node_orders *out)
{
    const struct scenario *scenario = world->scenario;
    struct orders_host *hosts = arena_alloc(&world->arena, scenario->node_count * sizeof *hosts);
    struct orders_vm *vms = arena_alloc(&world->arena, (scenario->vm_count + 1) * sizeof *vms);
    uint32_t *companies = storage_companies(scenario);
    SIM_ASSERT(scenario->node_count < HOST_NONE && scenario->vm_count <= UINT16_MAX);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_migration_rules *rules = &scenario->nodes[i].migration;
        hosts[i] =
            (struct orders_host){(uint32_t)rules->max_per_pair, (uint32_t)rules->max_at_once};
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        vms[i] = (struct orders_vm){scenario->vms[i].name, companies[i]};
    }
    free(companies);
    out->settings = (struct orders_settings){.hosts = hosts,
                                             .vms = vms,
                                             .host_count = scenario->node_count,
                                             .vm_count = scenario->vm_count};
    out->inbox = arena_alloc(&world->arena, parcel_bytes(scenario->vm_count));
}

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

static const char *describe(void *context, uint64_t request, uint16_t target,
                            struct migration_order *out)
{
    const struct world_machine *node = context;
    struct world *world = node->world;
    return world_describe_migration(world, (uint32_t)request - 1, (uint32_t)(node - world->nodes),
                                    target, out);
}

static const char *keeps_host(void *context, uint16_t host, bool *is_mending)
{
    const struct pool_service *pool = world_service(context, &node_service_pool);
    (void)host;
    return pool != NULL ? pool_needs_all_members(pool, is_mending) : NULL;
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
        .keeps_host = keeps_host,
        .context = machine,
    };
    return orders_start(machine->rt, &own->settings, &services, own->memory);
}

const struct node_service node_service_orders = {
    .name = "orders",
    .settings = settings_of,
    .start = start,
};

/* ---- for administrators ---- */

/* What world_tell carries to another process is small. */
struct piece {
    uint32_t at, length, total;
    uint8_t bytes[224];
};

static void take_piece(struct world_machine *node, void *data)
{
    const struct piece *piece = data;
    const struct node_orders *own = world_service_settings(node, &node_service_orders);
    struct parcel *parcel = own->inbox;
    memcpy((uint8_t *)parcel + piece->at, piece->bytes, piece->length);
    if (piece->at + piece->length == piece->total) {
        parcel->order.moves = parcel->moves;
        orders_give(world_service(node, &node_service_orders), &parcel->order, &parcel->terms);
    }
}

void world_give_order(const struct world *world, uint32_t node, const struct stored_order *order,
                      const struct order_terms *terms)
{
    struct piece piece = {.total = (uint32_t)parcel_bytes(order->move_count)};
    struct parcel *parcel = calloc(1, piece.total);
    SIM_ASSERT(parcel != NULL);
    parcel->order = *order;
    parcel->terms = *terms;
    for (uint32_t i = 0; i < order->move_count; i++) {
        parcel->moves[i] = order->moves[i];
    }
    for (; piece.at < piece.total; piece.at += piece.length) {
        piece.length = piece.total - piece.at;
        piece.length = piece.length < sizeof piece.bytes ? piece.length : sizeof piece.bytes;
        memcpy(piece.bytes, (const uint8_t *)parcel + piece.at, piece.length);
        world_tell(world, node, take_piece, &piece, sizeof piece);
    }
    free(parcel);
}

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
