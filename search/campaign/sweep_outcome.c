/* search/campaign/sweep_outcome.c - sums up a finished run of a sweep. */
#include "search/campaign/sweep.h"

#include "checks/checks_plug.h"
#include "checks/judge/fault_effects.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/fault_caveats.h"
#include "language/expression/expression.h"

#include <stdio.h>
#include <string.h>

static bool name_oracle(const struct run_result *result, struct sweep_outcome *out)
{
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict verdict;
        oracles_verdict(result->oracles, (enum oracle)i, &verdict);
        if (verdict.held == TRUTH_FALSE) {
            snprintf(out->failed, sizeof out->failed, "oracle %s", verdict.name);
            snprintf(out->actual, sizeof out->actual, "%.*s", (int)sizeof out->actual - 1,
                     verdict.what);
            return true;
        }
    }
    return false;
}

static bool name_expectation(const struct run_result *result, enum truth held,
                             struct sweep_outcome *out)
{
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        if (expectation.held == held) {
            snprintf(out->failed, sizeof out->failed, "%s", result->scenario->expect[i].text);
            snprintf(out->actual, sizeof out->actual, "%s", expectation.actual);
            out->has_value = true;
            return true;
        }
    }
    return false;
}

static void name_caveat(const struct run_result *result, struct sweep_outcome *out)
{
    struct report_text clause = {0};
    if (caveats_describe(&clause, &result->results, 1) > 0) {
        memcpy(out->caveat, caveats_next(&result->results, NULL)->name, sizeof out->caveat);
        out->caveat_class = (int32_t)caveat_class_of(caveats_next(&result->results, NULL));
        snprintf(out->caveat_clause, sizeof out->caveat_clause, "%.*s",
                 (int)sizeof out->caveat_clause - 1, clause.bytes);
    }
}

void sweep_outcome_of(const struct run_result *result, struct sweep_outcome *out)
{
    out->status = run_result_exit_status(result);
    out->simulated_ns = result->simulated_ns;
    out->draws = result->draws;
    out->events = result->events;
    memcpy(out->hash, result->hash_text, sizeof out->hash);
    name_caveat(result, out);

    const struct run_evidence run = {.scenario = result->scenario, .judge = result->judge};
    out->is_idle = !fault_has_met(result->judge, result->scenario->sweep.item);
    out->misses_workloads = !out->is_idle && result->scenario->has_servers &&
                            checks_plug()->limits_are_missed_by(&run, result->scenario->sweep.item);

    const struct verdict_result *decider = verdict_decider(&result->results);
    if (caveats_object(&result->results)) {
        out->is_by_harm = result->verdict == RUN_FAIL;
        snprintf(out->failed, sizeof out->failed, "%s %s",
                 caveat_class_words[caveat_class_of(decider)], decider->name);
        snprintf(out->actual, sizeof out->actual, "%.*s", (int)sizeof out->actual - 1,
                 decider->reason);
    } else if (!name_oracle(result, out) && !name_expectation(result, TRUTH_FALSE, out) &&
               !name_expectation(result, TRUTH_UNKNOWN, out) && decider != NULL) {
        snprintf(out->failed, sizeof out->failed, "%s %s", verdict_kind_words[decider->kind],
                 decider->name);
        snprintf(out->actual, sizeof out->actual, "%.*s", (int)sizeof out->actual - 1,
                 decider->reason);
    }
}
