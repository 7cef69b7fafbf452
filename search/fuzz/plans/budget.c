/* search/fuzz/plans/budget.c - counts the nodes and votes that a set of faults takes away. */
#include "search/fuzz/plans/budget.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/ha_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"

/* Returns the node, client, array or network that a part belongs to, or else the part itself. */
static struct scenario_part owner_of(const struct scenario *scenario, struct scenario_part part)
{
    uint32_t network;
    switch (part.kind) {
    case SCENARIO_LINK:
        return owner_of(scenario, scenario->links[part.index].machine);
    case SCENARIO_DISK:
        return scenario->disks[part.index]->machine;
    case SCENARIO_CONTROLLER:
        return (struct scenario_part){SCENARIO_SAN, scenario->controllers[part.index].san};
    case SCENARIO_LUN:
    case SCENARIO_SHARE:
        return scenario_place(scenario, part).server;
    case SCENARIO_LINE: /* A failed line cuts off its second network. */
        return (struct scenario_part){SCENARIO_NETWORK,
                                      scenario->lines[part.index].between.items[1]};
    case SCENARIO_ONE_SWITCH: /* A network with NIC teams survives the loss of one switch. */
        network = scenario->switches[part.index].network;
        return scenario_team_size(&scenario->networks[network].team) > 1
                   ? part
                   : (struct scenario_part){SCENARIO_NETWORK, network};
    default:
        return part;
    }
}

/* Returns whether `down` lists a part with the same owner as `part`, or the site of that owner. */
static bool is_affected(const struct scenario *scenario, const struct scenario_parts *down,
                        struct scenario_part part)
{
    struct scenario_part wanted = owner_of(scenario, part);
    for (uint32_t i = 0; i < down->count; i++) {
        struct scenario_part owner = owner_of(scenario, down->items[i]);
        if ((owner.kind == wanted.kind && owner.index == wanted.index) ||
            (owner.kind == SCENARIO_SITE &&
             owner.index == scenario_site_holding(scenario, wanted))) {
            return true;
        }
    }
    return false;
}

/* Returns whether the node or its cluster is affected, or the node has no network left for
 * heartbeats (B1). */
static bool node_is_down(const struct scenario *scenario, const struct scenario_parts *down,
                         struct scenario_part node)
{
    if (is_affected(scenario, down, node)) {
        return true;
    }
    if (scenario->nodes[node.index].cluster == SIM_NONE) {
        return false;
    }
    if (is_affected(
            scenario, down,
            (struct scenario_part){SCENARIO_CLUSTER, scenario->nodes[node.index].cluster})) {
        return true;
    }
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->nodes[node.index].cluster];
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        struct scenario_part network = {SCENARIO_NETWORK, cluster->networks[i].network};
        if (cluster->networks[i].role != SCENARIO_ROLE_NONE &&
            scenario_link_find(scenario, node, network.index) != SIM_NONE &&
            !is_affected(scenario, down, network)) {
            return false;
        }
    }
    return cluster->nodes.count > 1;
}

/* Returns whether the witness's machine or array is affected, or all its networks are. */
static bool witness_is_down(const struct scenario *scenario, const struct scenario_parts *down,
                            struct scenario_part witness)
{
    struct scenario_part owner = owner_of(scenario, witness);
    const struct scenario_indices *networks = owner.kind == SCENARIO_SAN
                                                  ? &scenario->sans[owner.index].portals
                                                  : scenario_part_nics(scenario, owner);
    if (is_affected(scenario, down, witness)) {
        return true;
    }
    for (uint32_t i = 0; i < networks->count; i++) {
        struct scenario_part network = {SCENARIO_NETWORK, networks->items[i]};
        if (!is_affected(scenario, down, network)) {
            return false;
        }
    }
    return true;
}

/* Returns whether the cluster keeps a majority of its initial votes without the parts in `down`.
 * Disk-only quorum needs its witness as well. */
static bool keeps_quorum(const struct scenario *scenario, const struct scenario_parts *down,
                         const struct scenario_cluster *cluster)
{
    uint32_t votes = 0;
    uint32_t lost_votes = 0;
    if (cluster->witness.kind != SCENARIO_NO_PART) {
        votes = 1 + ha_rules_extra_votes(cluster);
        if (witness_is_down(scenario, down, cluster->witness)) {
            lost_votes = votes;
        }
    }
    if (cluster->quorum == SCENARIO_QUORUM_DISK_ONLY && lost_votes > 0) {
        return false;
    }
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        struct scenario_part node = cluster->nodes.items[i];
        if (!scenario_lists_node(&cluster->no_vote, node.index) &&
            !scenario_lists_node(&cluster->joins_later, node.index)) {
            votes++;
            if (node_is_down(scenario, down, node)) {
                lost_votes++;
            }
        }
    }
    return 2 * lost_votes < votes;
}

bool budget_allows(const struct scenario *scenario, const struct scenario_parts *down,
                   int64_t nodes_max)
{
    uint32_t nodes_down = 0;
    uint32_t standalone_down = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (node_is_down(scenario, down, (struct scenario_part){SCENARIO_NODE, i})) {
            nodes_down++;
            if (scenario->nodes[i].cluster == SIM_NONE) {
                standalone_down++;
            }
        }
    }
    if (nodes_max != BUDGET_QUORUM) {
        return nodes_down <= nodes_max;
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (!keeps_quorum(scenario, down, &scenario->clusters[i])) {
            return false;
        }
    }
    return standalone_down <= 1;
}
