/* report/verdict.c - the verdict of a run, and its exit status. */
#include "checks/judge/judge_item.h"
#include "checks/judge/judge_resources.h"
#include "language/action.h"
#include "language/scenario_timeline.h"
#include "report/item_words.h"
#include "report/report_private.h"
#include "report/report_script.h"

#include <string.h>

/* Returns whether the item is a fault that waits for a line. If the line never comes, perhaps
 * because of a typing mistake, the run has not tested what it was written for. */
static bool is_fault_at_line(const struct scenario_item *item)
{
    return item->trigger == SCENARIO_OUTPUT && item_role_of(item) == ITEM_BREAKS;
}

uint32_t run_result_missed_call(const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if ((scenario->timeline[i].trigger == SCENARIO_CALL ||
             scenario->timeline[i].trigger == SCENARIO_SEGMENT ||
             is_fault_at_line(&scenario->timeline[i])) &&
            scenario->timeline[i].repetition == 1 &&
            judge_action_start(result->judge, i) == SIM_NEVER) {
            return i;
        }
    }
    return SIM_NONE;
}

/* Returns whether any checkup has not ended, or was refused because it had no requirement to
 * check. */
static bool has_vain_checkup(const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i = scenario_next_listed(scenario, i)) {
        if (scenario->timeline[i].kind == SCENARIO_CHECKUP &&
            (judge_item(result->judge, i)->ended_at == SIM_NEVER ||
             judge_item(result->judge, i)->outcome == OUTCOME_REFUSED)) {
            return true;
        }
    }
    return false;
}

void run_result_decide(struct run_result *result)
{
    bool judged = false, failed = false, unknown = result->interrupted;
    result->failed_by = "";
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict verdict;
        oracles_verdict(result->oracles, (enum oracle)i, &verdict);
        judged = judged || verdict.held != TRUTH_UNKNOWN;
        if (verdict.held == TRUTH_FALSE) {
            result->failed_by = "oracle";
        }
    }
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        judged = true;
        failed = failed || expectation.held == TRUTH_FALSE;
        unknown = unknown || expectation.held == TRUTH_UNKNOWN;
    }
    unknown = unknown || run_result_missed_call(result) != SIM_NONE || has_vain_checkup(result);
    /* The oracle one-holder has judged nothing of a resource that was never held. */
    for (uint32_t i = 0; i < result->scenario->resource_count; i++) {
        unknown = unknown || judge_resource(result->judge, i)->first_vm == SIM_NONE;
    }
    if (failed && result->failed_by[0] == 0) {
        result->failed_by = "expectation";
    }
    result->verdict = result->failed_by[0] != 0 ? RUN_FAIL
                      : unknown || !judged      ? RUN_UNKNOWN
                                                : RUN_PASS;
}

int run_result_exit_status(const struct run_result *result)
{
    switch (result->verdict) {
    case RUN_PASS:
        return 0;
    case RUN_UNKNOWN:
        return 4;
    case RUN_FAIL:
        break;
    }
    if (strcmp(result->failed_by, "script") == 0) {
        return result->script->status;
    }
    return strcmp(result->failed_by, "oracle") == 0 ? 5 : 1;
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
