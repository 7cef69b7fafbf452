#include "testbed/run/control_run.h"

#include "base/process_copy.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/caveats/uncovered.h"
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

/* Lists the failed orders that no expectation covers, and returns their number. */
static uint32_t list_awaited(const struct judge *judge, uint32_t *items)
{
    const struct run_evidence evidence = {.scenario = judge_scenario(judge), .judge = judge};
    struct uncovered uncovered = uncovered_open(&evidence);
    uint32_t count = 0;
    for (uint32_t i = 0; i < evidence.scenario->item_count; i++) {
        if (uncovered.is_failed_order[i] && is_failed_order(judge, i)) {
            items[count++] = i;
        }
    }
    uncovered_close(&uncovered);
    return count;
}

static bool awaits_any(const struct run *control, const uint32_t *items, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (judge_item(run_judge(control), items[i])->ended_at == SIM_NEVER) {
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

static bool has_succeeded(const struct judge_item *facts)
{
    return facts->ended_at != SIM_NEVER && facts->outcome == OUTCOME_SUCCEEDED;
}

/* Returns whether the order may have failed in the control run because it answers a fault (C5). */
static bool may_answer_fault(const struct judge *control, const struct judge *faulty,
                             uint32_t order)
{
    const uint32_t cause = judge_item(control, order)->cause;
    if (cause == CAUSE_WRONG_STATE || cause == CAUSE_NOT_FOUND ||
        cause_rows[cause].class == CLASS_RIVAL) {
        return true;
    }

    for (uint32_t i = 0; i < judge_scenario(faulty)->item_count; i++) {
        if (order_has_begun(faulty, i) &&
            judge_item(faulty, i)->started_at <= judge_item(faulty, order)->started_at &&
            has_succeeded(judge_item(faulty, i)) != has_succeeded(judge_item(control, i))) {
            return true;
        }
    }
    return false;
}

/* C1, C5 */
static struct control_result control_result_of(const struct judge *control_judge,
                                               const struct judge *faulty_judge, uint32_t order,
                                               sim_time faulty_end)
{
    const struct judge_item *control = judge_item(control_judge, order);
    const struct judge_item *faulty = judge_item(faulty_judge, order);
    if (control->started_at == SIM_NEVER || faulty->started_at == SIM_NEVER) {
        return (struct control_result){.outcome = CONTROL_UNKNOWN};
    }
    if (faulty->ended_at == SIM_NEVER &&
        control->ended_at - control->started_at > faulty_end - faulty->started_at) {
        return (struct control_result){.outcome = CONTROL_FAILS};
    }
    if (control->ended_at == SIM_NEVER) {
        return (struct control_result){.outcome = CONTROL_UNKNOWN};
    }
    if (control->outcome == OUTCOME_SUCCEEDED) {
        return (struct control_result){.outcome = CONTROL_SUCCEEDS};
    }
    if (faulty->ended_at != SIM_NEVER && control->outcome == faulty->outcome &&
        control->cause == faulty->cause) {
        return (struct control_result){.outcome = CONTROL_FAILS};
    }

    if (may_answer_fault(control_judge, faulty_judge, order)) {
        return (struct control_result){.outcome = CONTROL_UNKNOWN};
    }
    return (struct control_result){CONTROL_FAILS,
                                   control->cause == faulty->cause ? CAUSE_NONE : control->cause};
}

/* The result has a control_result for each item. */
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
    uint32_t *awaited = checked_calloc(scenario->item_count, sizeof *awaited);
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

        struct control_result *results = result;
        for (uint32_t i = 0; i < scenario->item_count; i++) {
            if (is_failed_order(judge, i) || scenario->timeline[i].of_drain) {
                results[i] = control_result_of(run_judge(control), judge, i, run_now(run));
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

    struct control_result *results =
        process_copy_try(compare, run, scenario->item_count * sizeof *results);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        judge_note_control(judge, i, results[i]);
    }
    free(results);
}
