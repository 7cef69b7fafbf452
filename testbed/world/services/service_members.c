/* testbed/world/services/service_members.c - the cluster service, on the nodes of a cluster, and the
 * file-share witness, on the clients and file servers that a cluster names. */
#include "testbed/world/services/service_members.h"

#include "cluster/members/belonging.h"
#include "cluster/members/raft/raft.h"
#include "cluster/members/witness_share.h"
#include "cluster/shares/file_server.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/ha_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/bindings.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/stand_in.h"

/* The highest network rate that a single task can keep up with. */
#define ONE_TASK_BPS INT64_C(50000000000)

static uint32_t address_on(const struct world_machine *machine, uint32_t network)
{
    for (uint32_t i = 0; i < machine->link_count; i++) {
        if (machine->networks[i] == network) {
            return machine->addresses[i].v;
        }
    }
    return 0;
}

/* Adds one network entry for all cluster networks that share the number of the network at index
 * `first`. A node names the entry after the network that it is on itself. */
static void add_network(struct world *world, const struct scenario_cluster *cluster, uint32_t first,
                        struct members_settings *out)
{
    static const enum network_role roles[] = {
        [SCENARIO_ROLE_NONE] = NETWORK_ROLE_NONE,
        [SCENARIO_ROLE_CLUSTER] = NETWORK_ROLE_CLUSTER,
        [SCENARIO_ROLE_CLUSTER_AND_CLIENT] = NETWORK_ROLE_CLUSTER_AND_CLIENT,
    };

    const struct scenario_cluster_network *own = &cluster->networks[first];
    uint32_t place = out->network_count++;
    const struct scenario_cluster_network *end = cluster->networks + cluster->network_count;
    const struct world_machine *self = world_machine(world, cluster->nodes.items[out->self]);
    for (const struct scenario_cluster_network *use = own; use < end; use++) {
        if (use->numbered_as == first && address_on(self, use->network) != 0) {
            own = use;
        }
    }

    for (const struct scenario_cluster_network *use = cluster->networks; use < end; use++) {
        for (uint32_t j = 0; j < cluster->nodes.count && use->joined == own->joined; j++) {
            out->nodes[j].ip4[place] |=
                address_on(world_machine(world, cluster->nodes.items[j]), use->network);
        }
    }

    /* A network of the role `none` that an administrator binds is the last choice. */
    bool is_last = own->role == SCENARIO_ROLE_NONE && cluster->migration_networks.count == 0;
    out->networks[place] = (struct members_network){
        .name = world->scenario->networks[own->network].name,
        .role = roles[own->role],
        .metric = (uint32_t)own->metric,
        .is_wide = cluster->is_multichannel &&
                   world->scenario->networks[own->network].rate_bps * world->scenario->divisor >
                       ONE_TASK_BPS,
        .storage_rank = cluster->is_multichannel
                            ? (uint32_t)own->storage_rank
                            : ((uint32_t)own->metric * MEMBERS_NETWORKS_MAX) + place,
        .migration_rank =
            is_last ? UINT32_MAX : cluster_migration_rank(world->scenario, cluster, own->network),
    };
}

/* Adds the networks that the cluster uses or, if `used` is false, those of the role `none`. */
static void add_networks(struct world *world, const struct scenario_cluster *cluster, bool used,
                         struct members_settings *out)
{
    for (uint32_t first = 0;
         first < cluster->network_count && out->network_count < MEMBERS_NETWORKS_MAX; first++) {
        bool any = false;
        for (uint32_t i = first; i < cluster->network_count; i++) {
            any = any || (cluster->networks[i].joined == first &&
                          cluster->networks[i].role != SCENARIO_ROLE_NONE);
        }
        if (cluster->networks[first].numbered_as == first && any == used) {
            add_network(world, cluster, first, out);
        }
    }
}

/* Returns how many machines serve a file-share witness, and the first of them in `first`. They
 * are either one client or the controllers of a file server. */
static uint32_t witness_machines(const struct scenario *scenario, struct scenario_part witness,
                                 struct scenario_part *first)
{
    const struct scenario_part server = scenario_witness_server(scenario, witness);
    if (witness.kind != SCENARIO_SHARE) {
        *first = witness;
        return witness.kind == SCENARIO_CLIENT;
    }
    *first =
        (struct scenario_part){SCENARIO_CONTROLLER, scenario->sans[server.index].first_controller};
    return (uint32_t)scenario->sans[server.index].controllers;
}

/* Returns the settings of the quorum witness `part`: a disk for a LUN, none for SCENARIO_NO_PART,
 * and otherwise a file share with the addresses of its servers. */
static struct members_witness witness_of(struct world *world, struct scenario_part part)
{
    struct members_witness witness = {.kind = WITNESS_NONE};
    if (part.kind != SCENARIO_NO_PART) {
        witness.kind = part.kind == SCENARIO_LUN ? WITNESS_DISK : WITNESS_FILE_SHARE;
        witness.name = scenario_part_name(world->scenario, part);
    }
    struct scenario_part machine;
    for (uint32_t left = witness_machines(world->scenario, part, &machine), count = 0; left > 0;
         left--, machine.index++) {
        const struct world_machine *server = world_machine(world, machine);
        for (uint32_t i = 0; i < server->link_count && count < MEMBERS_NETWORKS_MAX; i++) {
            witness.ip4[count++] = server->addresses[i].v;
        }
    }
    return witness;
}

static void add_luns(struct world *world, const struct scenario_cluster *cluster,
                     struct members_settings *out)
{
    const struct scenario *scenario = world->scenario;
    const char **names =
        (const char **)arena_alloc(&world->arena, scenario->lun_count * sizeof *names);
    for (uint32_t i = 0; i < scenario->lun_count; i++) {
        if (scenario->luns[i]->cluster == (uint32_t)(cluster - scenario->clusters)) {
            names[out->lun_count++] = scenario->luns[i]->name;
        }
    }
    out->luns = names;
}

/* Initializes the cluster service's settings for member number `self`, except for the LUNs and the
 * vote observer. */
static void describe(struct world *world, const struct scenario_cluster *cluster, uint32_t self,
                     struct members_settings *out)
{
    static const enum quorum_mode modes[] = {
        [SCENARIO_QUORUM_STATIC] = QUORUM_STATIC,
        [SCENARIO_QUORUM_DYNAMIC] = QUORUM_DYNAMIC,
        [SCENARIO_QUORUM_DYNAMIC_NODES] = QUORUM_DYNAMIC_NODES,
        [SCENARIO_QUORUM_DISK_ONLY] = QUORUM_DISK_ONLY,
    };

    *out = (struct members_settings){
        .cluster = cluster->name,
        .self = self,
        .node_count = cluster->nodes.count,
        .witness = witness_of(world, cluster->witness),
        .extra_votes = ha_rules_extra_votes(cluster),
        .quorum = modes[cluster->quorum],
        .heartbeat_interval_ns = cluster->heartbeat.interval_ns,
        .heartbeat_threshold = (uint32_t)cluster->heartbeat.lease_threshold,
        .lowest_leads = cluster->version == SCENARIO_VERSION_PROXMOX &&
                        cluster->witness.kind != SCENARIO_NO_PART,
        .reports_crash = cluster->heartbeat.reports_crash,
        .isolation_ns = cluster->node_isolation_ns,
        .cold_isolation_ns = group_rules_cold_isolation(world->scenario, cluster),
        .clock_error_ppm = (uint32_t)((cluster->clock_error_ppb + 999) / 1000),
        .quarantine_threshold = (uint32_t)cluster->quarantine.threshold,
        .quarantine_takes_vote = !cluster->quarantine.keeps_vote,
        .quarantine_ns = cluster->quarantine.duration_ns,
    };

    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        uint32_t node = cluster->nodes.items[i].index;
        bool is_far = scenario_are_far_apart(world->scenario, cluster, cluster->nodes.items[self],
                                             cluster->nodes.items[i]);
        out->nodes[i] = (struct members_node){
            .name = world->scenario->nodes[node].name,
            .no_vote = scenario_lists_node(&cluster->no_vote, node),
            .joins_later = scenario_lists_node(&cluster->joins_later, node),
            .loses_ties = scenario_lists_node(&cluster->loses_ties, node) ||
                          scenario_is_elsewhere(world->scenario, cluster, node),
            .threshold = (uint32_t)(is_far ? cluster->heartbeat.cross_threshold
                                           : cluster->heartbeat.threshold),
        };
    }

    /* Unused networks fill the remaining places, so that they can be bound later. */
    add_networks(world, cluster, true, out);
    add_networks(world, cluster, false, out);
}

/* The last term and vote that a node has sent to others. Unlike the node's memory, this survives
 * a crash. */
struct ballot {
    const struct world_machine *node;
    uint64_t term;
    uint32_t vote;
};

/* Records a violation if a node's term goes back, or its vote changes within a term. */
static void observe_vote(void *observer, uint64_t term, uint32_t vote)
{
    struct ballot *last = observer;
    if (term < last->term ||
        (term == last->term && last->vote != RAFT_NOBODY && vote != last->vote)) {
        const struct cluster_vote_broken_fields fields = {
            .term = (int64_t)last->term,
            .new_term = (int64_t)term,
        };
        world_say(last->node->world, RUN_VOTE_BROKEN, last->node->origin, 0, record_values(&fields),
                  "");
    }
    last->term = term;
    last->vote = vote;
}

struct node_members {
    struct members_settings settings;
    /* When the last quorum that longer settings have granted ends, and when the isolation after
     * that quorum ends. Both are 0 until a change shortens the leases. */
    sim_time old_quorum_end, old_leases_end;
};

static const void *member_settings(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    if (machine.kind != SCENARIO_NODE || scenario->nodes[machine.index].cluster == SIM_NONE) {
        return NULL;
    }
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->nodes[machine.index].cluster];
    struct node_members *own = arena_alloc(&world->arena, sizeof *own);
    struct members_settings *settings = &own->settings;
    describe(world, cluster, scenario_member_of(cluster, machine.index), settings);
    add_luns(world, cluster, settings);
    struct ballot *ballot = arena_alloc(&world->arena, sizeof *ballot);
    *ballot = (struct ballot){.node = &world->nodes[machine.index], .vote = RAFT_NOBODY};
    settings->observe_vote = observe_vote;
    settings->observer = ballot;
    return own;
}

static void share_ballot(struct world_machine *node, const struct world_sharing *sharing)
{
    const struct members_settings *settings = world_service_settings(node, &node_service_members);
    sharing->share(sharing->context, (void *)&settings->observer, sizeof(struct ballot));
}

static void look_at_lease(struct world_machine *node, void *data)
{
    const struct members *members = world_service(node, &node_service_members);
    struct world_lease *lease = data;
    struct members_status status;
    if (members != NULL) {
        members_status(members, &status);
        *lease = (struct world_lease){status.quorum, status.lease_until - rt_uptime(node->rt)};
    }
}

struct world_lease world_lease_of(const struct world *world, uint32_t node)
{
    struct world_lease lease = {0};
    (void)world_ask(world, node, look_at_lease, &lease, sizeof lease);
    return lease;
}

struct member_view {
    uint32_t member;
    bool is_known;
    struct member_info info;
};

static void look_at_member(struct world_machine *node, void *data)
{
    const struct members *members = world_service(node, &node_service_members);
    struct member_view *view = data;
    view->is_known = members != NULL;
    if (members != NULL) {
        members_info(members, view->member, &view->info);
    }
}

bool world_member_info(const struct world *world, uint32_t node, struct member_info *out)
{
    const struct scenario *scenario = world->scenario;
    uint32_t contact = world_groups_contact(world, node);
    struct member_view view = {
        .member = scenario_member_of(&scenario->clusters[scenario->nodes[node].cluster], node)};
    bool answers =
        contact != SIM_NONE && world_ask(world, contact, look_at_member, &view, sizeof view);
    *out = view.info;
    return answers && view.is_known;
}

static void set_running(struct world_machine *node, void *runs)
{
    struct members *members = world_service(node, &node_service_members);
    if (members != NULL) {
        members_set_running(members, *(const bool *)runs);
    }
}

void world_set_cluster_service(struct world_machine *node, bool runs, uint64_t cause)
{
    const struct world *world = node->world;
    uint64_t before = sim_because(world->sim, cause);
    world_tell(world, (uint32_t)(node - world->nodes), set_running, &runs, sizeof runs);
    (void)sim_because(world->sim, before);
}

/* Returns whether all nodes of the cluster have lost their power since the start. */
static bool has_gone_cold(const struct world *world, const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct machine *node = world->nodes[cluster->nodes.items[i].index].machine;
        if (machine_incarnation(node) == (machine_is_on(node) ? 1U : 0U)) {
            return false;
        }
    }
    return true;
}

/* Returns the members that begin with a running VM, which the cluster would leave to them for a
 * while after their loss. A cold start has no such members. */
static member_set presumed_members(const struct world *world, uint32_t index)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    member_set set = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->cluster == index && vm->running && !vm->awaits_import &&
            (vm->ha.rank > 0 || group_rules_isolation(scenario, vm) > 0)) {
            set |= member_set_of(scenario_member_of(cluster, vm->node));
        }
    }
    return has_gone_cold(world, cluster) ? 0 : set;
}

static void *start_member(struct world_machine *machine, const void *settings)
{
    struct members *members =
        members_start(machine->rt, settings, world_service(machine, &node_service_storage));
    world_restore_bindings(machine, members);
    if (members != NULL) {
        members_presume_up(members, presumed_members(machine->world, machine->node->cluster));
    }
    const struct node_members *own = settings;
    const sim_time old_leases_ns = own->old_leases_end - sim_now(machine->world->sim);
    if (members != NULL && old_leases_ns > 0) {
        members_settings_changed(members, old_leases_ns);
    }
    if (members != NULL && machine->prevents_quorum) {
        /* This cannot fail, because the node has no quorum yet. */
        (void)!members_prevent_quorum(members);
    }
    return members;
}

static sim_time quorum_ns(const struct members_settings *settings)
{
    return settings->heartbeat_interval_ns * settings->heartbeat_threshold;
}

/* Remembers how long the leases from before a change may last. A node adds the time of isolation
 * to its quorum, and so may add a new, longer time to an old, longer quorum. */
static void remember_old_leases(struct node_members *own, const struct members_settings *old,
                                sim_time now)
{
    const struct members_settings *present = &own->settings;
    if (quorum_ns(present) < quorum_ns(old) || present->isolation_ns < old->isolation_ns ||
        present->cold_isolation_ns < old->cold_isolation_ns) {
        own->old_quorum_end = max_i64(own->old_quorum_end, now + quorum_ns(old));
    }
    if (own->old_quorum_end > now) {
        const sim_time isolation_ns = max_i64(old->isolation_ns, present->isolation_ns);
        own->old_leases_end = max_i64(own->old_leases_end, own->old_quorum_end + isolation_ns);
    }
}

/* Describes the node's cluster again. */
static void reconfigure(struct world_machine *node, void *settings, struct scenario_part changed)
{
    struct node_members *own = settings;
    struct world *world = node->world;
    struct members *members = world_service(node, &node_service_members);
    const struct members_settings old = own->settings;
    const sim_time now = sim_now(world->sim);
    if (changed.kind != SCENARIO_CLUSTER || changed.index != node->node->cluster) {
        return;
    }

    describe(world, &world->scenario->clusters[changed.index], old.self, &own->settings);
    own->settings.luns = old.luns;
    own->settings.lun_count = old.lun_count;
    own->settings.observe_vote = old.observe_vote;
    own->settings.observer = old.observer;
    for (uint32_t i = 0; i < old.node_count; i++) {
        struct members_node *member = &own->settings.nodes[i];
        const struct members_node *before = &old.nodes[i];
        member->has_new_weight = before->has_new_weight != (before->no_vote != member->no_vote);
        member->has_new_rank = before->has_new_rank != (before->loses_ties != member->loses_ties);
    }

    remember_old_leases(own, &old, now);
    if (members != NULL) {
        members_settings_changed(members, own->old_leases_end - now);
    }
}

void world_limit_old_leases(struct world *world, uint32_t cluster, sim_time left_ns)
{
    const struct scenario_parts *nodes = &world->scenario->clusters[cluster].nodes;
    const sim_time now = sim_now(world->sim);
    for (uint32_t i = 0; i < nodes->count; i++) {
        const struct world_machine *node = &world->nodes[nodes->items[i].index];
        struct node_members *own = (void *)world_service_settings(node, &node_service_members);
        struct members *members = world_service(node, &node_service_members);
        /* A grant of the earlier settings may still be on its way. */
        const sim_time end =
            max_i64(now + left_ns, own->old_quorum_end + own->settings.isolation_ns);
        if (end >= own->old_leases_end) {
            continue;
        }

        own->old_leases_end = end;
        if (members != NULL) {
            members_settings_changed(members, end - now);
        }
    }
}

const struct node_service node_service_members = {
    .name = "members",
    .settings = member_settings,
    .start = start_member,
    .share = share_ballot,
    .reconfigure = reconfigure,
};

/* Returns the settings of the file-share witness for all clusters that use this machine as one, or
 * NULL if none does. */
static const void *share_settings(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    struct witness_share_settings *settings = NULL;
    struct members_settings *clusters = NULL;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        struct scenario_part first;
        uint32_t count = witness_machines(scenario, cluster->witness, &first);
        if (first.kind != machine.kind || machine.index - first.index >= count) {
            continue;
        }
        if (settings == NULL) {
            settings = arena_alloc(&world->arena, sizeof *settings);
            clusters = arena_alloc(&world->arena, scenario->cluster_count * sizeof *clusters);
            settings->clusters = clusters;
        }
        describe(world, cluster, 0, &clusters[settings->count++]);
    }
    return settings;
}

static void *start_share(struct world_machine *machine, const void *settings)
{
    if (world_service_settings(machine, &node_service_file_server) == NULL) {
        return witness_share_start(machine->rt, settings, NULL);
    }
    struct file_server *server = world_service(machine, &node_service_file_server);
    const struct witness_store store = file_server_witness_store(server);
    return server != NULL ? witness_share_start(machine->rt, settings, &store) : NULL;
}

const struct node_service node_service_witness_share = {
    .name = "witness-share",
    .settings = share_settings,
    .start = start_share,
};
