/* checks/judge/expectations/judge_within.c - judges expectations with `within`, `after` and `holds`,
 * such as "web runs within 30 s after the crash". The event that `after` names is the *trigger*.
 *
 *  W1. The period begins when `after` first becomes true. The expectation is met when `holds` is true
 *      during the period.
 *  W2. If `holds` is true from the start, the trigger may not have acted yet. If the trigger then makes
 *      `holds` false, `holds` has to become true again by the end of the period.
 *  W3. A fault may act during the whole period, and an order until it ends. Any other trigger has acted
 *      when it becomes true.
 *  W4. If `holds` is later false for less than a second, as in the pause of a migration, that *lapse*
 *      may have another cause. So the trigger can still act afterwards. */
#include "checks/judge/expectations/judge_within.h"

#include "checks/judge/expectations/unrest.h"
#include "checks/judge/judge_private.h"
#include "language/expression/expectation_reads.h"
#include "language/expression/expected_harm.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_timeline.h"

static const struct scenario_expect *expect_of(const struct judge_expect_state *state)
{
    return &state->judge->scenario->expect[state->index];
}

static sim_time period_start(const struct judge_expect_state *state)
{
    return state->deadline - expect_of(state)->within_ns;
}

/* Returns the fault whose start began the period, or such an order that had not ended before `at`.
 * Returns SIM_NONE for any other trigger. */
static uint32_t find_trigger(const struct judge_expect_state *state, sim_time at)
{
    const struct judge *judge = state->judge;
    const struct scenario_expect *expect = expect_of(state);
    for (uint32_t i = 0; i < judge->scenario->item_count; i++) {
        const struct scenario_item *item = &judge->scenario->timeline[i];
        if (judge->items[i].started_at == period_start(state) &&
            expression_reads(expect->after, (struct scenario_part){SCENARIO_ACTION, i}, "*") &&
            (item_role_of(item) == ITEM_BREAKS ||
             (item_is_order(item) && judge->items[i].ended_at >= at))) {
            return i;
        }
    }
    return SIM_NONE;
}

/* Returns whether the trigger is a fault, a harm, or an order that is still under way (W3). */
static bool may_trigger_act(const struct judge_expect_state *state)
{
    return find_trigger(state, state->judge->now) != SIM_NONE ||
           expression_needs_harm(expect_of(state)->after);
}

static void await_deadline(const struct judge_expect_state *state)
{
    if (state->judge->sim != NULL) {
        sim_event_arm(state->judge->sim, state->event, state->deadline + 1);
    }
}

/* Returns whether a lapse that begins now can be the trigger's first effect (W2, W4). */
static bool is_first_effect(const struct judge_expect_state *state)
{
    const bool was_brief = state->fell_at > period_start(state) && state->decided &&
                           state->decided_at - state->fell_at < SIM_S;
    return state->was_true_at_first && (!state->has_fallen || was_brief) && may_trigger_act(state);
}

static void on_holds(void *context, enum truth truth)
{
    struct judge_expect_state *state = context;
    const struct judge *judge = state->judge;
    if (state->deadline == SIM_NEVER ? truth == TRUTH_TRUE : judge->now == period_start(state)) {
        state->rose_at = judge->now;
    }
    if (state->deadline == SIM_NEVER || judge->now > state->deadline) {
        return;
    }

    if (truth == TRUTH_TRUE) {
        /* Cancel the deadline that W2 has set, because its event would change the run's hash. */
        if (state->was_true_at_first && judge->sim != NULL) {
            sim_event_cancel(judge->sim, state->event);
        }
        judge_decide(state, TRUTH_TRUE);
    } else if (is_first_effect(state)) {
        state->has_fallen = true;
        state->fell_at = judge->now;
        state->decided = false;
        state->held = TRUTH_UNKNOWN;
        state->decided_at = SIM_NEVER;
        await_deadline(state);
    }
}

static void on_after(void *context, enum truth truth)
{
    struct judge_expect_state *state = context;
    const struct judge *judge = state->judge;
    if (truth != TRUTH_TRUE || state->deadline != SIM_NEVER) {
        return;
    }

    struct arena arena = {0};
    const struct expression *holds = judge_without_idle(judge, expect_of(state)->holds, &arena);
    state->was_true_at_first = judge_evaluate(judge, holds) == TRUTH_TRUE;
    arena_close(&arena);

    state->deadline = judge->now + expect_of(state)->within_ns;
    if (state->was_true_at_first) {
        judge_decide(state, TRUTH_TRUE);
    } else {
        await_deadline(state);
    }
}

static void on_deadline(void *context)
{
    struct judge_expect_state *state = context;
    state->judge->now = sim_now(state->judge->sim);
    judge_decide(state, TRUTH_FALSE);
}

void judge_within_begin(struct judge_expect_state *state)
{
    struct judge *judge = state->judge;
    if (judge->sim != NULL) {
        state->event = sim_event_new(judge->sim, judge->origin, on_deadline, state);
    }
    judge_watch_expected(judge, expect_of(state)->after, on_after, state);
    judge_watch_expected(judge, expect_of(state)->holds, on_holds, state);
}

void judge_within_finish(struct judge_expect_state *state)
{
    const struct judge *judge = state->judge;
    if (state->deadline == SIM_NEVER) {
        return;
    }
    if (judge->now > state->deadline) {
        if (!state->decided) {
            state->held = TRUTH_FALSE;
        }
        return;
    }

    /* The run has ended inside the period, and maybe before the trigger has acted. */
    struct report_text ignored = {0};
    if (state->was_true_at_first && !state->has_fallen && judge->now < state->deadline &&
        may_trigger_act(state) && judge->scenario->cluster_count > 0 &&
        (unrest_noticed_by(judge) > judge->now || unrest_find(judge, UNREST_REACTIONS, &ignored))) {
        state->held = TRUTH_UNKNOWN;
    }
    state->is_open = state->held == TRUTH_UNKNOWN;
}

bool judge_within_never_waited(const struct judge *judge, uint32_t expectation)
{
    const struct judge_expect_state *state = &judge->expectations[expectation];
    /* A condition that became true together with the trigger is its effect. */
    return state->held == TRUTH_TRUE && state->was_true_at_first && !state->has_fallen &&
           state->rose_at != period_start(state);
}

uint32_t judge_within_trigger(const struct judge *judge, uint32_t expectation)
{
    return find_trigger(&judge->expectations[expectation], 0);
}
