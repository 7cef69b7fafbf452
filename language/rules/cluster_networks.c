/* language/rules/cluster_networks.c - roles, metrics and the order of migration of a cluster's networks. */
#include "language/rules/cluster_networks.h"

#include "base/follow_on_errors.h"
#include "cluster/members/members.h"
#include "language/hosts/scenario_networks.h"
#include "language/loader.h"
#include "language/part_names.h"
#include "language/rules/timeline_rules.h"
#include "language/schema_maps.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#define METRIC_CLUSTER 1000
#define METRIC_OTHER   10000
#define METRIC_STEP    100

/* ---- which machines are on which networks ---- */

static bool is_on(const struct scenario *scenario, struct scenario_part machine, uint32_t network)
{
    return nics_include(scenario_part_nics(scenario, machine), network);
}

static bool is_any_on(const struct scenario *scenario, enum scenario_part_kind kind, uint32_t count,
                      uint32_t network)
{
    for (uint32_t i = 0; i < count; i++) {
        if (is_on(scenario, (struct scenario_part){kind, i}, network)) {
            return true;
        }
    }
    return false;
}

static uint32_t members_on(const struct scenario *scenario, const struct scenario_cluster *cluster,
                           uint32_t network)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        count += is_on(scenario, cluster->nodes.items[i], network);
    }
    return count;
}

/* Extends cluster->networks from the networks that the file names to all networks on which a
 * member has a NIC. */
static void list_networks(struct scenario *scenario, struct scenario_cluster *cluster,
                          struct diagnostics *diagnostics)
{
    static const struct schema_key key = {
        .name = "networks", .type = SCHEMA_PART, .parts = PART(SCENARIO_NETWORK)};

    struct scenario_cluster_network *all =
        arena_alloc(&scenario->arena, scenario->network_count * sizeof *all);
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        all[i] = (struct scenario_cluster_network){.given = scenario->networks[i].name,
                                                   .metric = QUANTITY_ABSENT};
    }

    for (uint32_t i = 0; i < cluster->network_count; i++) {
        const struct scenario_cluster_network *named = &cluster->networks[i];
        struct source_place place = loader_place(named->source, "role");
        struct scenario_part part;
        if (!part_names_resolve(scenario, &key, named->given, place, diagnostics, &part)) {
            continue;
        }
        if (members_on(scenario, cluster, part.index) == 0) {
            diagnostics_unconnected(diagnostics, place, "no node of '%s' has a NIC on '%s'",
                                    cluster->name, named->given);
        }
        all[part.index] = *named;
    }

    cluster->networks = all;
    cluster->network_count = 0;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        if (members_on(scenario, cluster, i) > 0) {
            all[i].network = i;
            all[cluster->network_count++] = all[i];
        }
    }
}

static bool is_used(const struct scenario_cluster_network *network)
{
    return network->role == SCENARIO_ROLE_CLUSTER ||
           network->role == SCENARIO_ROLE_CLUSTER_AND_CLIENT;
}

/* ---- networks that lines join ---- */

/* Returns whether every member on the network `from` uses `from` to reach the network `to`. A
 * member on both networks makes the result false. */
static bool leads_to(const struct scenario *scenario, const struct scenario_cluster *cluster,
                     uint32_t from, uint32_t to)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct scenario_indices *nics = scenario_part_nics(scenario, cluster->nodes.items[i]);
        if (nics_include(nics, from) && scenario_nic_towards(scenario, nics, to) != from) {
            return false;
        }
    }
    return true;
}

/* Returns whether the network at `position` can join the group of networks that begins at
 * `first`. */
static bool can_join(const struct scenario *scenario, const struct scenario_cluster *cluster,
                     uint32_t position, uint32_t first)
{
    uint32_t own = cluster->networks[position].network;
    for (uint32_t i = first; i < position; i++) {
        uint32_t other = cluster->networks[i].network;
        if (cluster->networks[i].joined == first &&
            !(leads_to(scenario, cluster, own, other) && leads_to(scenario, cluster, other, own))) {
            return false;
        }
    }
    return cluster->networks[first].joined == first;
}

/* Groups the cluster's networks that lines connect, by setting the `joined` of each to the position
 * of its group's first network. */
static void join_networks(const struct scenario *scenario, struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        uint32_t first = scenario->line_count > 0 ? 0 : i;
        while (first < i && !can_join(scenario, cluster, i, first)) {
            first++;
        }
        cluster->networks[i].joined = first;
    }
}

struct scenario_route cluster_network_reach(const struct scenario *scenario,
                                            const struct scenario_cluster *cluster,
                                            const struct scenario_cluster_network *use)
{
    struct scenario_route worst = scenario_route(scenario, use->network, use->network);
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        if (cluster->networks[i].joined == use->joined) {
            struct scenario_route route =
                scenario_route(scenario, use->network, cluster->networks[i].network);
            worst.lines |= route.lines;
            worst.rate_bps = min_i64(worst.rate_bps, route.rate_bps);
            worst.delay_ns = max_i64(worst.delay_ns, route.delay_ns);
        }
    }
    return worst;
}

/* Returns how many nodes use the group of joined networks that begins at position `first`. */
static uint32_t users_of(const struct scenario *scenario, const struct scenario_cluster *cluster,
                         uint32_t first)
{
    uint32_t count = 0;
    for (uint32_t i = first; i < cluster->network_count; i++) {
        if (cluster->networks[i].joined == first && is_used(&cluster->networks[i])) {
            count += members_on(scenario, cluster, cluster->networks[i].network);
        }
    }
    return count;
}

static bool has_common_network(const struct scenario *scenario,
                               const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        if (users_of(scenario, cluster, i) == cluster->nodes.count) {
            return true;
        }
    }
    return false;
}

/* Returns a mask of the members on the networks that share the number of the network at `first`. */
static member_set members_numbered_as(const struct scenario *scenario,
                                      const struct scenario_cluster *cluster, uint32_t first)
{
    member_set set = 0;
    for (uint32_t i = first; i < cluster->network_count; i++) {
        for (uint32_t k = 0; k < cluster->nodes.count && cluster->networks[i].numbered_as == first;
             k++) {
            set |=
                (member_set)is_on(scenario, cluster->nodes.items[k], cluster->networks[i].network)
                << k % MEMBERS_MAX;
        }
    }
    return set;
}

/* Sets `numbered_as` of each network, and returns how many numbers are used. A mesh without
 * switches may have too many networks; cables without a common node then share a number. */
static uint32_t number_networks(const struct scenario *scenario, struct scenario_cluster *cluster)
{
    struct scenario_cluster_network *all = cluster->networks;
    uint32_t used = 0;
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        all[i].numbered_as = all[i].joined;
        used += users_of(scenario, cluster, i) > 0;
    }
    for (uint32_t i = 0; i < cluster->network_count && used > MEMBERS_NETWORKS_MAX; i++) {
        const member_set own = members_numbered_as(scenario, cluster, i);
        const bool is_cable = is_used(&all[i]) && member_set_size(own) == 2 &&
                              members_on(scenario, cluster, all[i].network) == 2;
        for (uint32_t first = 0; is_cable && first < all[i].numbered_as; first++) {
            if (all[first].numbered_as == first && is_used(&all[first]) &&
                (members_numbered_as(scenario, cluster, first) & own) == 0) {
                all[i].numbered_as = first;
                used--;
            }
        }
    }
    return used;
}

bool scenario_are_far_apart(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            struct scenario_part a, struct scenario_part b)
{
    uint32_t here = scenario_site_holding(scenario, a), there = scenario_site_holding(scenario, b);
    bool share = a.index == b.index;
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        const struct scenario_cluster_network *use = &cluster->networks[i];
        share = share || (is_used(use) && is_on(scenario, a, use->network) &&
                          is_on(scenario, b, use->network));
    }
    return !share || (here != there && here != SIM_NONE && there != SIM_NONE);
}

/* ---- roles and metrics ---- */

/* Gives a role to each network that has none. Storage networks are decided last: they carry
 * heartbeats only if no other network can. */
static void decide_roles(const struct scenario *scenario, struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        struct scenario_cluster_network *use = &cluster->networks[i];
        if (use->role != SCENARIO_ROLE_AUTO) {
            continue;
        }
        if (scenario_is_fabric(&scenario->networks[use->network])) {
            use->role = SCENARIO_ROLE_NONE;
        } else if (is_any_on(scenario, SCENARIO_CLIENT, scenario->client_count, use->network) ||
                   is_any_on(scenario, SCENARIO_VM, scenario_site_vm_count(scenario),
                             use->network)) {
            use->role = SCENARIO_ROLE_CLUSTER_AND_CLIENT;
        } else if (nics_include(&cluster->migration_networks, use->network) ||
                   !is_any_on(scenario, SCENARIO_CONTROLLER, scenario->controller_count,
                              use->network)) {
            use->role = SCENARIO_ROLE_CLUSTER;
        }
    }
    enum scenario_network_role rest =
        has_common_network(scenario, cluster) ? SCENARIO_ROLE_NONE : SCENARIO_ROLE_CLUSTER;
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        if (cluster->networks[i].role == SCENARIO_ROLE_AUTO) {
            cluster->networks[i].role = rest;
        }
    }
}

/* Returns how long a request of 64 KiB takes between the farthest nodes of a network. Delays
 * count in whole milliseconds, so that the length of a cable decides nothing. */
static sim_time slowness_of(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            const struct scenario_cluster_network *use)
{
    struct scenario_route reach = cluster_network_reach(scenario, cluster, use);
    /* Absent if the given delay was invalid. */
    sim_time cable_ns = scenario->networks[use->network].delay_ns;
    sim_time delay_ns = reach.delay_ns + (cable_ns > 0 ? 2 * cable_ns : 0);
    return (INT64_C(8) << 16) * SIM_S / (reach.rate_bps > 0 ? reach.rate_bps : 1) +
           2 * (delay_ns - delay_ns % SIM_MS);
}

/* Returns whether the network is for the cluster alone, and no network that clients also use is
 * faster. */
static bool is_preferred(const struct scenario *scenario, const struct scenario_cluster *cluster,
                         const struct scenario_cluster_network *use)
{
    for (uint32_t i = 0; i < cluster->network_count && use->role == SCENARIO_ROLE_CLUSTER; i++) {
        const struct scenario_cluster_network *other = &cluster->networks[i];
        if (other->role == SCENARIO_ROLE_CLUSTER_AND_CLIENT &&
            slowness_of(scenario, cluster, other) < slowness_of(scenario, cluster, use)) {
            return false;
        }
    }
    return use->role == SCENARIO_ROLE_CLUSTER;
}

/* Returns a network's default metric: the base of its class, plus a step for each better network
 * of that class. With `breaks_ties`, the earlier of two equal networks is better. */
static int64_t automatic_metric(const struct scenario *scenario,
                                const struct scenario_cluster *cluster,
                                const struct scenario_cluster_network *use, bool breaks_ties)
{
    bool preferred = is_preferred(scenario, cluster, use);
    int64_t metric = preferred ? METRIC_CLUSTER : METRIC_OTHER;
    sim_time own = slowness_of(scenario, cluster, use);
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        const struct scenario_cluster_network *other = &cluster->networks[i];
        sim_time its = slowness_of(scenario, cluster, other);
        bool wins_tie = other->role != use->role ? other->role == SCENARIO_ROLE_CLUSTER
                                                 : breaks_ties && i < use->joined;
        if (other->joined == i && i != use->joined && is_used(other) == is_used(use) &&
            (its < own || (its == own && wins_tie)) &&
            is_preferred(scenario, cluster, other) == preferred) {
            metric += METRIC_STEP;
        }
    }
    return metric;
}

/* ---- migration ---- */

static const struct scenario_cluster_network *use_of(const struct scenario_cluster *cluster,
                                                     uint32_t network)
{
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        if (cluster->networks[i].network == network) {
            return &cluster->networks[i];
        }
    }
    return NULL;
}

/* Returns whether migrations may take the network. Those of Proxmox VE need no link of Corosync. */
static bool may_migrate_over(const struct scenario_cluster *cluster,
                             const struct scenario_cluster_network *use)
{
    return use != NULL &&
           (is_used(use) || (cluster->version == SCENARIO_VERSION_PROXMOX &&
                             nics_include(&cluster->migration_networks, use->network)));
}

uint32_t cluster_migration_rank(const struct scenario *scenario,
                                const struct scenario_cluster *cluster, uint32_t network)
{
    const struct scenario_cluster_network *use = use_of(cluster, network);
    const struct scenario_indices *listed = &cluster->migration_networks;
    if (!may_migrate_over(cluster, use)) {
        return 0;
    }
    for (uint32_t i = 0; i < listed->count; i++) {
        const struct scenario_cluster_network *other = use_of(cluster, listed->items[i]);
        if (other != NULL && other->joined == use->joined) {
            return i + 1;
        }
    }
    uint32_t rank = listed->count == 0;
    int64_t rate_bps = cluster_network_reach(scenario, cluster, use).rate_bps;
    for (uint32_t i = 0; i < cluster->network_count && rank > 0; i++) {
        rank += cluster_network_reach(scenario, cluster, &cluster->networks[i]).rate_bps > rate_bps;
    }
    return rank;
}

struct scenario_indices migration_networks_of(struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const struct scenario_indices *all = &scenario->nodes[node].nics;
    const struct scenario_vm *moved = scenario_vm_on(scenario, vm, node);
    uint32_t cluster = scenario->nodes[node].cluster;
    bool is_within = cluster != SIM_NONE && moved->node != SIM_NONE &&
                     scenario->nodes[moved->node].cluster == cluster;
    struct scenario_indices over = {
        arena_alloc(&scenario->arena, (all->count + 1) * sizeof(uint32_t)), 0};
    uint32_t *places = arena_alloc(&scenario->arena, (all->count + 1) * sizeof *places);
    for (uint32_t i = 0; i < all->count; i++) {
        uint32_t network = all->items[i];
        uint32_t rank =
            is_within ? cluster_migration_rank(scenario, &scenario->clusters[cluster], network) : 1;
        if (network == SIM_NONE || rank == 0 || scenario_is_fabric(&scenario->networks[network])) {
            continue;
        }
        uint32_t place = 2 * rank + nics_include(&scenario->vms[vm].nics, network),
                 at = over.count++;
        for (; at > 0 && places[at - 1] > place; at--) {
            places[at] = places[at - 1];
            over.items[at] = over.items[at - 1];
        }
        places[at] = place;
        over.items[at] = network;
    }
    return over;
}

static void check_migration_networks(const struct scenario *scenario,
                                     const struct scenario_cluster *cluster,
                                     struct diagnostics *diagnostics)
{
    const struct scenario_indices *listed = &cluster->migration_networks;
    struct source_place place = loader_place(cluster->source, "migration-networks");
    if (listed->count == 0 || !nics_are_known(listed)) {
        return;
    }
    for (uint32_t i = 0; i < listed->count; i++) {
        const struct scenario_cluster_network *use = use_of(cluster, listed->items[i]);
        if (!may_migrate_over(cluster, use)) {
            diagnostics_unconnected(diagnostics, place,
                                    use == NULL
                                        ? "no node of '%s' has a NIC on '%s'"
                                        : "'%s' does not migrate over '%s', whose role is `none`",
                                    cluster->name, scenario->networks[listed->items[i]].name);
            return;
        }
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct scenario_indices *nics = scenario_part_nics(scenario, cluster->nodes.items[i]);
        if (nics_are_known(nics) && scenario_meeting(scenario, nics, listed) == SIM_NONE) {
            diagnostics_unconnected(diagnostics, place, "'%s' reaches none of these networks",
                                    scenario_part_name(scenario, cluster->nodes.items[i]));
        }
    }
}

void cluster_networks_decide(struct scenario *scenario, struct scenario_cluster *cluster,
                             struct diagnostics *diagnostics)
{
    list_networks(scenario, cluster, diagnostics);
    join_networks(scenario, cluster);
    decide_roles(scenario, cluster);
    const uint32_t used = number_networks(scenario, cluster);

    if (cluster->nodes.count > 1 && !has_common_network(scenario, cluster)) {
        diagnostics_unconnected(
            diagnostics, loader_place(cluster->source, "nodes"),
            "the nodes of '%s' have no common network for heartbeats; give each a "
            "NIC on one network whose role is not `none`%s",
            cluster->name,
            scenario->line_count + scenario->site_count > 0
                ? ", or join their networks with `lines`"
                : "");
    }
    if (used > MEMBERS_NETWORKS_MAX) {
        diagnostics_error(diagnostics, loader_place(cluster->source, "networks"),
                          "'%s' would use %u networks, and a cluster uses at most %u; give the "
                          "others the role `none`",
                          cluster->name, used, MEMBERS_NETWORKS_MAX);
    }

    for (uint32_t i = 0; i < cluster->network_count; i++) {
        struct scenario_cluster_network *use = &cluster->networks[i];
        const int64_t automatic = automatic_metric(scenario, cluster, use, true);
        if (use->metric == QUANTITY_ABSENT) {
            use->metric = automatic;
        }
        /* A given metric that equals the default counts as omitted, because a resolved scenario
         * gives all metrics and must behave like the original. */
        use->storage_rank = use->metric != automatic
                                ? use->metric
                                : automatic_metric(scenario, cluster, use, false);
    }

    check_migration_networks(scenario, cluster, diagnostics);
}
