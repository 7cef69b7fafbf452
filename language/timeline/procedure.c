#include "language/timeline/procedure.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"

bool procedure_is_of_windows(const struct scenario *scenario, const struct scenario_item *item)
{
    uint32_t cluster = SIM_NONE;
    if (item->kind == SCENARIO_PATCH) {
        cluster = item_index(item, "cluster");
    } else if (item->kind == SCENARIO_DRAIN && !item->action.drain.takes_storage) {
        cluster = scenario->nodes[item->action.drain.node].cluster;
    }
    if (cluster == SIM_NONE) {
        return false;
    }

    const int own = item_choice(item, "procedure");
    return (own != PROCEDURE_OF_CLUSTER ? own : scenario->clusters[cluster].procedure) ==
           PROCEDURE_WINDOWS;
}

uint32_t procedure_failed_max(const struct scenario *scenario, const struct scenario_item *patch)
{
    const int64_t given = item_quantity(patch, "max-failed");
    if (given != QUANTITY_ABSENT) {
        return (uint32_t)given;
    }
    const uint32_t node_count = scenario->clusters[item_index(patch, "cluster")].nodes.count;
    /* Microsoft gives about a third, and does not say how that is rounded. */
    return procedure_is_of_windows(scenario, patch) ? node_count / 3 : 0;
}

uint32_t procedure_retries(const struct scenario *scenario, const struct scenario_item *patch)
{
    const int64_t given = item_quantity(patch, "retries");
    if (given != QUANTITY_ABSENT) {
        return (uint32_t)given;
    }
    return procedure_is_of_windows(scenario, patch) ? PROCEDURE_WINDOWS_RETRIES : 0;
}

bool procedure_is_role(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const uint32_t cluster = scenario->nodes[node].cluster;
    return cluster != SIM_NONE && scenario_vm_on(scenario, vm, node)->cluster == cluster;
}
