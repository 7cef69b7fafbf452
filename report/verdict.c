/* report/verdict.c - takes the results of a run from checks/verdict, and words its verdict. */
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/run_caveats.h"
#include "checks/verdict/run_results.h"
#include "language/timeline/scenario_timeline.h"
#include "report/report_private.h"
#include "report/report_script.h"

uint32_t run_result_missed_call(const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if (run_results_missed_trigger(scenario, result->judge, i)) {
            return i;
        }
    }
    return SIM_NONE;
}

static struct run_evidence evidence_of(const struct run_result *result)
{
    return (struct run_evidence){
        .scenario = result->scenario,
        .judge = result->judge,
        .oracles = result->oracles,
        .ending = result->ending,
    };
}

void run_result_conclude(struct run_result *result)
{
    const struct run_evidence evidence = evidence_of(result);
    run_caveats_weigh(&result->results, &evidence);
    result->verdict = verdict_of(&result->results);
    result->failed_by = result->verdict == RUN_FAIL
                            ? caveat_failure_word(verdict_decider(&result->results)->kind)
                            : "";
}

void run_result_decide(struct run_result *result)
{
    const struct run_evidence evidence = evidence_of(result);
    verdict_list_close(&result->results);
    run_results_gather(&result->results, &evidence);
    run_caveats_add(&result->results, &evidence, result->run_hash);
    run_result_conclude(result);
}

int run_result_exit_status(const struct run_result *result)
{
    return report_script_has_failed(result) ? result->script->status
                                            : verdict_exit_status(&result->results);
}

const char *report_verdict_word(enum run_verdict verdict)
{
    static const char *const words[] = {
        [RUN_PASS] = "PASS", [RUN_FAIL] = "FAIL", [RUN_UNKNOWN] = "UNKNOWN"};
    return words[verdict];
}

const char *report_truth_word(enum truth truth)
{
    static const char *const words[] = {
        [TRUTH_FALSE] = "fail", [TRUTH_TRUE] = "pass", [TRUTH_UNKNOWN] = "unknown"};
    return words[truth];
}

const char *report_expectation_word(const struct judge_expectation *expectation)
{
    return expectation->waived_by != NULL ? "waived" : report_truth_word(expectation->held);
}
