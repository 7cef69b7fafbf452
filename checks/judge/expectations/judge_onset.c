/* checks/judge/expectations/judge_onset.c - notes when each expectation last became false. */
#include "checks/judge/expectations/judge_onset.h"

#include "checks/judge/judge_private.h"

#include <string.h>

/* Stores the time and the actual values when an expectation's condition becomes false, and
 * otherwise clears the time. Also notes whether it has ever held. */
static void on_change(void *context, enum truth truth)
{
    struct judge_expect_state *state = context;
    const struct judge *judge = state->judge;
    state->has_held |= truth == TRUTH_TRUE;
    state->onset = truth == TRUTH_FALSE ? judge->now : 0;
    if (truth == TRUTH_FALSE) {
        judge_actual(judge, judge->scenario->expect[state->index].holds, state->onset_actual,
                     sizeof state->onset_actual, NULL);
    }
}

void judge_watch_onsets(struct judge *judge)
{
    for (uint32_t i = 0; i < judge->scenario->expect_count; i++) {
        const struct scenario_expect *expect = &judge->scenario->expect[i];
        if (expect->kind == SCENARIO_EXPECT_THAT) {
            judge_watch_records(judge, expect->holds, on_change, &judge->expectations[i]);
        }
    }
}

sim_time judge_onset(const struct judge *judge, uint32_t expectation)
{
    const struct judge_expect_state *state = &judge->expectations[expectation];
    /* An expectation that never held has an onset only if its value then was final.
     * `ping.received > 100` is false from the first ping on, when nothing is wrong yet. */
    bool was_final = state->has_held || strcmp(state->onset_actual, state->actual) == 0;
    return state->held == TRUTH_FALSE && was_final ? state->onset : 0;
}
