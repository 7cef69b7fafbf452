#include "language/product.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/versions.h"

bool product_is_stand_in(const struct scenario *scenario, uint32_t cluster)
{
    return cluster != SIM_NONE && scenario->clusters[cluster].stands_for != NULL;
}

enum product product_of_node(const struct scenario *scenario, uint32_t node)
{
    const struct scenario_node *own = &scenario->nodes[node];
    if (product_is_stand_in(scenario, own->cluster)) {
        return PRODUCT_UNKNOWN;
    }
    if (own->version != SCENARIO_VERSION_NONE) {
        return own->version == SCENARIO_VERSION_PROXMOX ? PRODUCT_PROXMOX : PRODUCT_HYPER_V;
    }
    /* A host of Proxmox VE outside a cluster has no version, but only such hosts overcommit. */
    return own->cluster == SIM_NONE && own->overcommits ? PRODUCT_PROXMOX : PRODUCT_UNKNOWN;
}

const char *product_stand_in_words(struct arena *arena, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &scenario->clusters[i];
        if (product_is_stand_in(scenario, i)) {
            return arena_print(
                arena,
                "Orrery has no model of %s, and simulates %s in its place. So the "
                "times and the rules of failover are not %s's, and remedies have no commands.",
                cluster->stands_for,
                cluster->version != SCENARIO_VERSION_NONE ? version_name(cluster->version)
                                                          : "its own defaults",
                cluster->stands_for);
        }
    }
    return NULL;
}
