/* report/verdict.c - gives a run its results, and words its verdict. */
#include "checks/verdict/caveat.h"
#include "checks/verdict/run_results.h"
#include "language/timeline/scenario_timeline.h"
#include "report/caveats/harm_caveats.h"
#include "report/report_private.h"
#include "report/report_script.h"

#include <stdlib.h>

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

void run_result_conclude(struct run_result *result)
{
    caveats_weigh(&result->results, result->scenario, false);
    result->verdict = verdict_of(&result->results);
    result->failed_by = result->verdict == RUN_FAIL
                            ? verdict_kind_words[verdict_decider(&result->results)->kind]
                            : "";
}

/* Adds the caveat of a finding that passes, unless this is the run of its recorded fix. */
static void add_finding_caveat(struct run_result *result)
{
    const struct scenario_finding *finding = &result->scenario->finding;
    if (finding->source == NULL || (finding->fixed_neighbours > 0 && finding->fixed_run != NULL &&
                                    strtoull(finding->fixed_run, NULL, 16) == result->run_hash)) {
        return;
    }
    caveat_add(&result->results, CAVEAT_CHANGED_SOFTWARE, "",
               finding->failure != NULL
                   ? "the software or the file has changed since this finding failed, and one run "
                     "shows no fix (`orrery test` searches near it)"
                   : "the software or the file has changed since this finding failed, and one run "
                     "shows no fix (use `orrery test --rate` on the faulty version)");
}

void run_result_decide(struct run_result *result)
{
    const struct run_evidence evidence = {
        .scenario = result->scenario,
        .judge = result->judge,
        .oracles = result->oracles,
        .ending = result->ending,
    };
    verdict_list_close(&result->results);
    run_results_gather(&result->results, &evidence);
    harm_caveats_add_overfills(result);
    run_result_conclude(result);

    /* Harm is found in the sentences of the report, which need a verdict. */
    if (result->verdict == RUN_PASS || caveats_decide(&result->results)) {
        harm_caveats_add(result);
        add_finding_caveat(result);
        run_result_conclude(result);
    }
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
