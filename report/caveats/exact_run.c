#include "report/caveats/exact_run.h"

#include "checks/judge/estimates/judge_doubt.h"
#include "checks/verdict/caveat.h"
#include "language/scale/scale.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define DEFAULT_LIMIT_NS (600 * SIM_S)
#define MINUTE_S         INT64_C(60)
#define HOUR_S           INT64_C(3600)
#define FINER_STEP       4 /* A finer scale divides the last one by a power of this. */
#define FINER_SCALE_MIN  8 /* The finest scale of the evidence. */

static bool is_undecided(const struct run_result *result)
{
    bool is_open = (result->verdict == RUN_UNKNOWN && !caveats_decide(&result->results)) ||
                   strcmp(result->failed_by, "oracle") == 0;
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        is_open |= expectation.held == TRUTH_UNKNOWN;
    }
    return is_open;
}

/* Returns the sum of a property over all parts of one kind. */
static int64_t sum_of(const struct run_result *result, enum scenario_part_kind kind,
                      const char *name)
{
    const struct property_row *property = property_find(PROPERTY_CLASS(kind), name);
    int64_t sum = 0;
    for (uint32_t i = 0; i < scenario_part_count(result->scenario, kind); i++) {
        const struct expression_value value =
            judge_value(result->judge, (struct scenario_part){kind, i}, property);
        if (value.known) {
            sum += value.number;
        }
    }
    return sum;
}

sim_time exact_run_cpu_ns(const struct run_result *estimate)
{
    const struct scale_counts counts = {
        .seconds = estimate->simulated_ns / SIM_S,
        .requests = sum_of(estimate, SCENARIO_VM, "io.done"),
        .repaired_bytes = sum_of(estimate, SCENARIO_VOLUME, "repaired"),
    };
    const int64_t ms = scale_exact_ms(estimate->scenario, counts);
    return min_i64(max_i64(ms, 1), SIM_NEVER / SIM_MS) * SIM_MS;
}

sim_time exact_run_limit_ns(const struct scenario *scenario)
{
    return scenario->exact_limit_ns != QUANTITY_ABSENT ? scenario->exact_limit_ns
                                                       : DEFAULT_LIMIT_NS;
}

struct exact_run exact_run_after(const struct run_result *estimate)
{
    const struct scenario *scenario = estimate->scenario;
    if (scenario->scale != SCALE_AUTO || scale_of(scenario) == 1 || estimate->interrupted ||
        !is_undecided(estimate)) {
        return (struct exact_run){0};
    }
    return (struct exact_run){.is_needed = true,
                              .cpu_ns = exact_run_cpu_ns(estimate),
                              .limit_ns = exact_run_limit_ns(scenario)};
}

struct finer_run exact_run_finer(const struct run_result *estimate)
{
    const bool has_open_limit =
        strcmp(estimate->failed_by, "oracle") != 0 &&
        !judge_would_settle_at(estimate->judge, scale_of(estimate->scenario));
    int64_t scale = scale_of(estimate->scenario);
    while (has_open_limit && scale % FINER_STEP == 0 && scale / FINER_STEP >= FINER_SCALE_MIN) {
        scale /= FINER_STEP;
        if (judge_would_settle_at(estimate->judge, scale)) {
            /* Work that is divided costs twice as much as in the exact run. */
            const sim_time divided_ns = exact_run_cpu_ns(estimate) / scale * 2;
            return (struct finer_run){
                scale, divided_ns + (scale_work(estimate->scenario).fixed_ms * SIM_MS)};
        }
    }
    return (struct finer_run){0};
}

void exact_run_add_cost(struct report_text *text, sim_time cpu_ns)
{
    const int64_t seconds = max_i64(cpu_ns / SIM_S, 1);
    int64_t unit_s = 1;
    const char *unit = "s";
    if (seconds >= 2 * HOUR_S) {
        unit_s = HOUR_S;
        unit = "h";
    } else if (seconds >= 2 * MINUTE_S) {
        unit_s = MINUTE_S;
        unit = "min";
    }
    report_add(text, "about %lld %s of CPU time", (long long)((seconds + (unit_s / 2)) / unit_s),
               unit);
}

char *exact_run_command(const char *repeat)
{
    static const char option[] = " --scale ";
    char *command = NULL;
    const char *old = strstr(repeat, option);
    const char *rest = old != NULL ? strchr(old + strlen(option), ' ') : NULL;
    const int kept = old != NULL ? (int)(old - repeat) : (int)strlen(repeat);
    const int length =
        asprintf(&command, "%.*s%s --scale 1", kept, repeat, rest != NULL ? rest : "");
    SIM_ASSERT(length >= 0);
    return command;
}
