#include "testbed/actions/workload_continuation.h"

#include "base/min_max.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/servers/judge_workloads.h"
#include "language/vms/scenario_images.h"
#include "testbed/world/world.h"

#include <fnmatch.h>
#include <string.h>

#define ADDS_TAIL_NS SIM_S
/* The gap is this part of the distance from the nearest change, within the two bounds. */
#define GAP_DIVISOR 3
#define GAP_NS_MIN  (20 * SIM_MS)
#define GAP_NS_MAX  (2 * SIM_S)
/* So many of the latest operations are compared. They reach back to where the gap is longest. */
#define RECENT_OPERATIONS 64U

/* The state of the items that `outlasts` names. */
struct outlasted {
    bool has_started, is_pending;
    sim_time last_end, last_change, next_change;
};

static sim_time now_of(const struct timeline_item *workload)
{
    return sim_now(workload->timeline->world->sim);
}

static const struct op_history *history_of(const struct timeline_item *workload)
{
    return &judge_workload(workload->timeline->judge, workload->number)->history;
}

static struct outlasted outlasted_by(const struct timeline_item *workload)
{
    const struct timeline *timeline = workload->timeline;
    const struct scenario *scenario = timeline->world->scenario;
    const char *pattern = scenario_workload_of(timeline_scenario_item(workload))->outlasts;
    struct outlasted all = {.next_change = SIM_NEVER};

    for (uint32_t i = 0; pattern != NULL && i < scenario->item_count; i++) {
        const struct timeline_item *item = &timeline->items[i];
        const struct judge_item *facts = judge_item(timeline->judge, i);
        if (scenario_workload_of(&scenario->timeline[i]) != NULL ||
            fnmatch(pattern, scenario->timeline[i].given, 0) != 0) {
            continue;
        }

        if (timeline_is_pending(item)) {
            all.is_pending = true;
            all.next_change =
                min_i64(all.next_change, sim_event_time(timeline->world->sim, item->event));
        }
        if (facts->started_at != SIM_NEVER) {
            all.has_started = true;
            all.last_end =
                max_i64(all.last_end, facts->ended_at != SIM_NEVER ? facts->ended_at : 0);
            all.last_change = max_i64(all.last_change, max_i64(facts->started_at, all.last_end));
        }
    }
    return all;
}

bool continuation_has_cause(const struct timeline_item *workload)
{
    return outlasted_by(workload).has_started;
}

bool continuation_goes_on(const struct timeline_item *workload)
{
    const struct outlasted items = outlasted_by(workload);
    workload->timeline->has_looked_ahead = true;
    return items.is_pending || (items.has_started && history_of(workload)->uses[MODEL_SET] &&
                                now_of(workload) < items.last_change + ADDS_TAIL_NS);
}

/* Returns whether the operation is a change in the sense of O2. A transaction or a compare-and-set also
 * fails at a server that works, so an operation has to differ from two predecessors. */
static bool is_turning_point(const struct operation *first, const struct operation *own)
{
    uint32_t differing = 0;
    for (const struct operation *each = own; each > first && differing < 2;) {
        each--;
        if (each->completed == HISTORY_NEVER || each->is.f != own->is.f ||
            strcmp(each->is.server, own->is.server) != 0) {
            continue;
        }
        if ((each->is.type == OPERATION_OK) == (own->is.type == OPERATION_OK)) {
            return false;
        }
        differing++;
    }
    return differing == 2;
}

static sim_time last_turning_point(const struct op_history *history)
{
    const uint32_t first = history->count - (uint32_t)min_u64(history->count, RECENT_OPERATIONS);
    for (uint32_t i = history->count; i-- > first;) {
        const struct operation *each = &history->operations[i];
        if (each->completed != HISTORY_NEVER &&
            is_turning_point(&history->operations[first], each)) {
            return each->completed_at;
        }
    }
    return 0;
}

sim_time continuation_least_gap(const struct timeline_item *workload)
{
    return max_i64(scenario_workload_of(timeline_scenario_item(workload))->every_ns, GAP_NS_MIN);
}

sim_time continuation_gap(const struct timeline_item *workload)
{
    const struct outlasted items = outlasted_by(workload);
    const sim_time last = max_i64(items.last_change, last_turning_point(history_of(workload)));
    const sim_time distance =
        min_i64(now_of(workload) - last, items.next_change - now_of(workload));
    return max_i64(continuation_least_gap(workload), min_i64(distance / GAP_DIVISOR, GAP_NS_MAX));
}

bool continuation_needs_read(const struct timeline_item *workload)
{
    const sim_time since = outlasted_by(workload).last_end;
    return op_history_tally(history_of(workload), since, SIM_NEVER, NULL).reads_ok == 0;
}
