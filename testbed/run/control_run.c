#include "testbed/run/control_run.h"

#include "base/process_copy.h"
#include "checks/judge/expectations/unrest.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/caveats/disturbance.h"
#include "checks/verdict/orders.h"
#include "language/timeline/added_items.h"
#include "language/timeline/item.h"
#include "sim/basics.h"
#include "testbed/run/timeline/timeline_branch.h"
#include "testbed/run/timeline/timeline_item.h"

#include <stdlib.h>

static bool is_unsuccessful_order(const struct judge *judge, uint32_t index)
{
    return judge_scenario(judge)->timeline[index].kind != SCENARIO_EXEC &&
           order_has_failed(judge, index);
}

/* Returns false for most runs, and so saves them the copy. */
static bool may_have_disturbed_order(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    bool has_fault = false, has_order = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        has_fault |= item_is_injected(item) && judge_item(judge, i)->started_at != SIM_NEVER;
        has_order |= is_unsuccessful_order(judge, i) && item->outcome < STATED_FAILED;
    }
    return has_fault && has_order;
}

/* Returns when the last disturbed order of a judged run has ended, or SIM_NEVER if it has none. */
static sim_time last_disturbed_end(const struct judge *judge)
{
    const struct run_evidence evidence = {.scenario = judge_scenario(judge), .judge = judge};
    struct uncovered uncovered = uncovered_open(&evidence);
    sim_time last = -1;
    for (uint32_t i = 0; i < evidence.scenario->item_count; i++) {
        if (uncovered.is_failed_order[i] && is_unsuccessful_order(judge, i) &&
            disturbance_kind_of(&uncovered, i, CAVEAT_FAILED_ORDER) == CAVEAT_DISTURBED_ORDER) {
            last = max_i64(last, min_i64(judge_item(judge, i)->ended_at, judge_now(judge)));
        }
    }
    uncovered_close(&uncovered);
    return last >= 0 ? last : SIM_NEVER;
}

/* C1 */
static bool ends_alike(const struct judge_item *one, const struct judge_item *other)
{
    if (one->started_at == SIM_NEVER || other->started_at == SIM_NEVER) {
        return false;
    }
    if (one->ended_at == SIM_NEVER || other->ended_at == SIM_NEVER) {
        return one->ended_at == other->ended_at;
    }
    return one->outcome != OUTCOME_SUCCEEDED && one->outcome == other->outcome &&
           one->cause == other->cause;
}

/* Works in the copy. The result has a flag for each item. */
static void compare(void *context, void *result)
{
    struct run *run = context;
    const struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    run_leave_outputs(run);
    run_judge_end(run);
    const sim_time last_end = last_disturbed_end(judge);
    if (last_end == SIM_NEVER) {
        return;
    }

    char ignored[256];
    struct run *control = run_new(&(struct run_options){.scenario = run_options_of(run)->scenario,
                                                        .recording = run_options_of(run)->recording,
                                                        .until = SIM_NEVER},
                                  ignored, sizeof ignored);
    if (control == NULL) {
        return;
    }
    run_timeline(control)->spares_faults = true;
    (void)run_go(control, last_end + unrest_settled_time(scenario));
    run_judge_end(control);

    bool *fails_alike = result;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        fails_alike[i] = (is_unsuccessful_order(judge, i) || scenario->timeline[i].of_drain) &&
                         ends_alike(judge_item(judge, i), judge_item(run_judge(control), i));
    }
}

void control_run_mark_orders(struct run *run)
{
    struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    if (run_options_of(run)->driver != NULL || scenario->sweep.source != NULL ||
        added_items_make_plan(scenario) || !may_have_disturbed_order(judge)) {
        return;
    }

    bool *fails_alike = process_copy_try(compare, run, scenario->item_count * sizeof *fails_alike);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (fails_alike[i]) {
            judge_note_failure_without_faults(judge, i);
        }
    }
    free(fails_alike);
}
