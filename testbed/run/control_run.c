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

/* A control run is looked at every second, and later at intervals of this part of its time. */
#define LOOK_DIVISOR 32

static bool is_failed_order(const struct judge *judge, uint32_t index)
{
    const struct scenario_item *item = &judge_scenario(judge)->timeline[index];
    return item->kind != SCENARIO_EXEC && item->outcome < STATED_FAILED &&
           order_has_failed(judge, index);
}

static bool has_fault_and_failed_order(const struct judge *judge)
{
    const struct scenario *scenario = judge_scenario(judge);
    bool has_fault = false, has_order = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        has_fault |= item_is_injected(&scenario->timeline[i]) &&
                     judge_item(judge, i)->started_at != SIM_NEVER;
        has_order |= is_failed_order(judge, i);
    }
    return has_fault && has_order;
}

/* ---- in the copy ---- */

/* An order that the control run waits for. */
struct awaited {
    uint32_t item;
    sim_time patience_ns; /* How long it is given after its start. */
};

/* Lists the failed orders that no expectation covers, and returns their number. If a fault seems to explain
 * one, only a failure of the same kind could refute that, so its success is not awaited. */
static uint32_t list_awaited(const struct judge *judge, struct awaited *list)
{
    const struct run_evidence evidence = {.scenario = judge_scenario(judge), .judge = judge};
    struct uncovered uncovered = uncovered_open(&evidence);
    uint32_t count = 0;
    for (uint32_t i = 0; i < evidence.scenario->item_count; i++) {
        if (uncovered.is_failed_order[i] && is_failed_order(judge, i)) {
            const struct judge_item *facts = judge_item(judge, i);
            const sim_time took_ns = min_i64(facts->ended_at, judge_now(judge)) - facts->started_at;
            const bool is_explained =
                disturbance_kind_of(&uncovered, i, CAVEAT_FAILED_ORDER) == CAVEAT_DISTURBED_ORDER;
            list[count++] = (struct awaited){
                i, is_explained ? took_ns + unrest_settled_time(evidence.scenario) : SIM_NEVER};
        }
    }
    uncovered_close(&uncovered);
    return count;
}

static bool awaits_any(const struct run *control, const struct awaited *list, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct judge_item *facts = judge_item(run_judge(control), list[i].item);
        if (facts->started_at == SIM_NEVER ||
            (facts->ended_at == SIM_NEVER &&
             run_now(control) - facts->started_at < list[i].patience_ns)) {
            return true;
        }
    }
    return false;
}

/* C3 */
static void start_overdue_item(struct run *control, const struct judge *judge)
{
    const struct timeline *timeline = run_timeline(control);
    const struct timeline_item *overdue = NULL;
    sim_time due_at = run_now(control) + 1;
    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        const struct timeline_item *item = &timeline->items[i];
        const struct scenario_item *written = timeline_scenario_item(item);
        const bool is_pending = timeline_is_pending(item);
        if (is_pending && order_has_begun(run_judge(control), i)) {
            return;
        }
        if (written->trigger != SCENARIO_AT && !written->of_drain && !is_pending && !item->fired &&
            !item->called_off && !item->ended && judge_item(judge, i)->started_at < due_at) {
            overdue = item;
            due_at = judge_item(judge, i)->started_at;
        }
    }
    if (overdue != NULL) {
        sim_event_arm(timeline->world->sim, overdue->event, run_now(control));
    }
}

/* C1. The run with faults was over at `end`. */
static enum control_outcome outcome_in(const struct judge_item *control,
                                       const struct judge_item *faulty, sim_time end)
{
    if (control->started_at == SIM_NEVER || faulty->started_at == SIM_NEVER) {
        return CONTROL_UNKNOWN;
    }
    if (faulty->ended_at == SIM_NEVER &&
        control->ended_at - control->started_at > end - faulty->started_at) {
        return CONTROL_FAILS_ALIKE;
    }
    if (control->ended_at == SIM_NEVER) {
        return CONTROL_UNKNOWN;
    }
    if (control->outcome == OUTCOME_SUCCEEDED) {
        return CONTROL_SUCCEEDS;
    }

    const bool is_alike = faulty->ended_at != SIM_NEVER && control->outcome == faulty->outcome &&
                          control->cause == faulty->cause;
    return is_alike ? CONTROL_FAILS_ALIKE : CONTROL_UNKNOWN;
}

/* The result has a control_outcome for each item. */
static void compare(void *context, void *result)
{
    struct run *run = context;
    const struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    run_leave_outputs(run);
    run_judge_end(run);

    /* A session or the command may have ended the run before the time that its scenario has. */
    const sim_time until =
        scenario->end.kind == SCENARIO_END_AT ? run_now(run) : run_options_of(run)->until;
    char ignored[256];
    const struct run_options options = {.scenario = run_options_of(run)->scenario,
                                        .recording = run_options_of(run)->recording,
                                        .until = until};
    struct awaited *awaited = checked_calloc(scenario->item_count, sizeof *awaited);
    const uint32_t count = list_awaited(judge, awaited);
    struct run *control = count > 0 ? run_new(&options, ignored, sizeof ignored) : NULL;
    if (control != NULL) {
        run_timeline(control)->spares_faults = true;
        while (
            awaits_any(control, awaited, count) &&
            run_go(control, run_now(control) + max_i64(SIM_S, run_now(control) / LOOK_DIVISOR)) ==
                RUN_GOES_ON) {
            start_overdue_item(control, judge);
        }
        run_judge_end(control);

        enum control_outcome *outcomes = result;
        for (uint32_t i = 0; i < scenario->item_count; i++) {
            if (is_failed_order(judge, i) || scenario->timeline[i].of_drain) {
                outcomes[i] = outcome_in(judge_item(run_judge(control), i), judge_item(judge, i),
                                         run_now(run));
            }
        }
    }
    free(awaited);
}

/* ---- in the run ---- */

void control_run_mark_orders(struct run *run)
{
    struct judge *judge = run_judge(run);
    const struct scenario *scenario = judge_scenario(judge);
    if (run_options_of(run)->driver != NULL || scenario->sweep.source != NULL ||
        added_items_make_plan(scenario) || !has_fault_and_failed_order(judge)) {
        return;
    }

    enum control_outcome *outcomes =
        process_copy_try(compare, run, scenario->item_count * sizeof *outcomes);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        judge_note_control(judge, i, outcomes[i]);
    }
    free(outcomes);
}
