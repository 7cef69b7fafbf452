/* Judges expectations that node software reaches a coverage mark. Coverage marks write no
 * records, so that they do not change the run; the judge listens to them directly. */
#include "checks/judge/judge_private.h"

#include <stdio.h>
#include <string.h>

/* Decides that the expectation holds if the coverage mark that was reached, number `index`, is the
 * one that it names. */
static void on_probe(void *context, size_t index)
{
    struct judge_expect_state *state = context;
    struct judge *judge = state->judge;
    size_t count = 0;
    /* Ignore marks reached outside events. No node runs then, but set-up and the final checks
     * use the same code. */
    if (!state->decided && sim_running_origin(judge->sim) != SIM_NONE &&
        strcmp(rt_probes_list(&count)[index].text, judge->scenario->expect[state->index].probe) ==
            0) {
        judge->now = sim_now(judge->sim);
        judge_decide(state, TRUTH_TRUE);
    }
}

void judge_reaches_begin(struct judge_expect_state *state)
{
    state->probes = (struct rt_probe_listener){.reached = on_probe, .context = state};
    rt_probes_listen(&state->probes);
}

void judge_reaches_actual(const struct judge_expect_state *state, char *out, size_t capacity)
{
    char time[QUANTITY_TEXT_BYTES];
    if (state->held == TRUTH_TRUE) {
        snprintf(out, capacity, "first at %s",
                 quantity_print_rounded(QUANTITY_TIME, state->decided_at, time));
    } else {
        snprintf(out, capacity, "not reached");
    }
}
