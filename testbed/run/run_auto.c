#include "testbed/run/run_auto.h"

#include "language/scale/scale.h"
#include "report/caveats/exact_run.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

/* The assumed length of a run whose scenario has neither a timeline nor an end. */
#define OPEN_RUN_NS (3600 * SIM_S)

bool run_auto_is_estimate(const struct run_options *options)
{
    return options->scenario->scale == SCALE_AUTO && scale_of(options->scenario) > 1;
}

/* Gives the options a copy of the estimate's scenario, and returns that copy. */
static struct scenario *begin_next(struct run_auto *state, struct run_options *options)
{
    SIM_ASSERT(run_auto_is_estimate(options));
    state->next = &state->copies[options->scenario == &state->copies[0] ? 1 : 0];
    *state->next = *options->scenario;
    state->next->estimated_at = scale_of(options->scenario);
    options->scenario = state->next;
    return state->next;
}

void run_auto_go_exact(struct run_auto *state, struct run_options *options)
{
    begin_next(state, options)->scale = 1;
    if (options->repeat != NULL) {
        state->repeat = exact_run_command(options->repeat);
        options->repeat = state->repeat;
    }
}

/* Goes on to another run if one is needed, and if `runs` of them fit the limit. */
static bool follow(struct run_auto *state, struct run_options *options,
                   const struct run_result *result, int64_t runs)
{
    const struct exact_run exact = exact_run_after(result);
    if (!exact.is_needed) {
        return false;
    }
    const struct finer_run finer = exact_run_finer(result);
    if (finer.scale > 0 && finer.cpu_ns <= exact.limit_ns / runs) {
        state->cpu_ns = finer.cpu_ns * runs;
        begin_next(state, options)->chosen_scale = finer.scale;
        return true;
    }
    if (exact.cpu_ns > exact.limit_ns / runs) {
        return false;
    }
    state->cpu_ns = exact.cpu_ns * runs;
    run_auto_go_exact(state, options);
    return true;
}

bool run_auto_follow(struct run_auto *state, struct run_options *options,
                     const struct run_result *result)
{
    return follow(state, options, result, 1);
}

static bool count_point(void *context, uint64_t point, const char *what)
{
    (void)what;
    *(int64_t *)context = (int64_t)point;
    return false;
}

/* Makes one estimate without outputs, and returns whether another run follows it. */
static bool estimate_and_follow(struct run_auto *state, struct run_options *options)
{
    const struct scenario *scenario = options->scenario;
    char ignored[256]; /* The caller's own run reports the same error. */
    int64_t points = 0;
    struct run_options bare = {.scenario = scenario,
                               .recording = options->recording,
                               .until = options->until,
                               .version = options->version};
    if (scenario->sweep.source != NULL && scenario->sweep.point == QUANTITY_ABSENT) {
        bare.sweep = (struct sweep_watch){count_point, &points};
    }
    struct run *run = run_new(&bare, ignored, sizeof ignored);
    if (run == NULL) {
        return false;
    }
    (void)run_go(run, SIM_NEVER);
    (void)!run_finish(run, ignored, sizeof ignored);
    if (scenario->sweep.kind == SCENARIO_SWEEP_FRAMES) {
        points *= scale_of(scenario);
    }
    /* A point costs the rest of its run, which is half a run on average. */
    const bool goes_on = follow(state, options, run_result_of(run), 1 + (points / 2));
    run_free(run);
    return goes_on;
}

bool run_auto_settle(struct run_auto *state, struct run_options *options)
{
    bool has_changed = false;
    while (run_auto_is_estimate(options) && estimate_and_follow(state, options)) {
        has_changed = true;
    }
    return has_changed;
}

sim_time run_auto_exact_cpu_ns(const struct run_options *options)
{
    struct scenario scenario = *options->scenario;
    const bool is_open = scenario.item_count == 0 && scenario.end.source == NULL;
    if (is_open) {
        scenario.end = (struct scenario_end){.kind = SCENARIO_END_AT, .at_ns = OPEN_RUN_NS};
    }
    const struct scale_work work = scale_work(&scenario);
    const int64_t ms = min_i64(max_i64(work.fixed_ms + work.divided_ms, 1), SIM_NEVER / SIM_MS);
    sim_time cpu_ns = ms * SIM_MS;
    const sim_time limit_ns = exact_run_limit_ns(&scenario);
    if (cpu_ns <= limit_ns || limit_ns == 0 || is_open || !run_auto_is_estimate(options)) {
        return cpu_ns;
    }
    char ignored[256]; /* The caller's own run reports the same error. */
    struct run *run = run_new(options, ignored, sizeof ignored);
    if (run != NULL) {
        (void)run_go(run, SIM_NEVER);
        (void)!run_finish(run, ignored, sizeof ignored);
        cpu_ns = exact_run_cpu_ns(run_result_of(run));
        run_free(run);
    }
    return cpu_ns;
}

void run_auto_close(struct run_auto *state)
{
    free(state->repeat);
    state->repeat = NULL;
}
