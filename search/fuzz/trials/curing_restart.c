/* search/fuzz/trials/curing_restart.c - reads histories between a full disk and the restart. */
#include "search/fuzz/trials/curing_restart.h"

#include "checks/judge/judge_item.h"
#include "checks/judge/judge_workloads.h"
#include "language/item.h"
#include "search/fuzz/plans/sketch.h"

#include <string.h>

/* A server gets this long to notice the free space. A plan waits for at most some seconds. */
#define GRACE_NS SIM_S

/* Returns whether the item fills a disk, and the next one is the restart that a plan has added. */
static bool is_restarted_fault(const struct scenario *scenario, uint32_t item)
{
    const struct scenario_item *own = &scenario->timeline[item];
    return own->kind == SCENARIO_FAULT &&
           own->action.fault.value[FAULT_DISK_FULL] != QUANTITY_ABSENT &&
           item + 1 < scenario->item_count && strstr(own[1].name, SKETCH_UNDO) != NULL;
}

/* Returns whether another fault acted between the start of this one and `until`. Stutter is no
 * reason for an operation to fail. */
static bool has_rival(const struct scenario *scenario, const struct judge *judge, uint32_t item,
                      sim_time until)
{
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const struct scenario_item *other = &scenario->timeline[i];
        const bool is_stutter = other->kind == SCENARIO_FAULT &&
                                other->action.fault.value[FAULT_STUTTER] != QUANTITY_ABSENT;
        if (i != item && item_role_of(other) == ITEM_BREAKS && !is_stutter &&
            judge_item(judge, i)->started_at < until &&
            judge_item(judge, i)->ended_at >= judge_item(judge, item)->started_at) {
            return true;
        }
    }
    return false;
}

static bool is_cured(const struct op_history *history, sim_time healed_at, sim_time restarted_at)
{
    bool has_failed = false;
    for (uint32_t i = 0; i < history->count; i++) {
        const struct operation *each = &history->operations[i];
        if (!each->changes || each->is.at < healed_at || each->completed == HISTORY_NEVER) {
            continue;
        }
        if (each->is.type == OPERATION_OK) {
            return has_failed && each->completed_at > restarted_at;
        }
        has_failed |= each->is.at >= healed_at + GRACE_NS && each->completed_at < restarted_at;
    }
    return false;
}

const char *curing_restart_find(const struct scenario *scenario, const struct judge *judge)
{
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        const sim_time healed_at = judge_item(judge, i)->ended_at;
        const sim_time restarted_at =
            is_restarted_fault(scenario, i) ? judge_item(judge, i + 1)->started_at : SIM_NEVER;
        if (restarted_at == SIM_NEVER || healed_at > restarted_at ||
            has_rival(scenario, judge, i, restarted_at)) {
            continue;
        }

        for (uint32_t k = 0; k < scenario->item_count; k++) {
            const struct judge_workload *workload = judge_workload(judge, k);
            if (workload != NULL && is_cured(&workload->history, healed_at, restarted_at)) {
                return scenario->timeline[k].given;
            }
        }
    }
    return "";
}
