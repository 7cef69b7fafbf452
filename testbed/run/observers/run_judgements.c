#include "testbed/run/observers/run_judgements.h"

#include "checks/judge/expectations/judge_onset.h"
#include "checks/oracles/violations.h"
#include "checks/verdict/caveat.h"
#include "records/record_pieces.h"
#include "records/run_records.h"
#include "report/summary/harms.h"
#include "testbed/run/observers/picture_facts.h"
#include "testbed/run/run_plug.h"

#include <stdio.h>
#include <string.h>

#define VIOLATIONS_TOLD 64U /* So many violations of an oracle get an account of the servers. */

void run_judgements_say(struct world *world, const struct record_kind *kind, const int64_t *values,
                        const char *text)
{
    char piece[RECORD_TEXT_MAX + 1];
    const uint32_t number = recorder_kind_find(world->recorder, kind->name);
    snprintf(piece, sizeof piece, "%.*s", (int)record_piece_length(text), text);
    recorder_want(world->recorder, number);
    recorder_record(world->recorder, number, world->control_origin, 0, values, piece);
}

/* Returns the number by which a recording stores a judgement. */
static int64_t code_of(enum truth held)
{
    if (held == TRUTH_TRUE) {
        return 0;
    }
    if (held == TRUTH_FALSE) {
        return 1;
    }
    return 2;
}

static void say_expectation(struct world *world, const struct run_result *result, uint32_t index,
                            bool with_servers)
{
    const struct scenario_expect *expect = &result->scenario->expect[index];
    struct judge_expectation judged;
    judge_expectation(result->judge, index, &judged);
    const sim_time at = judged.decided_at != SIM_NEVER ? judged.decided_at : result->simulated_ns;
    run_judgements_say(world, &run_record_kinds[RUN_JUDGED_EXPECTATION],
                       RECORD_VALUES(judged_expectation, .verdict = code_of(judged.held), .at = at,
                                     .since = judge_onset(result->judge, index)),
                       expect->text);
    run_judgements_say(world, &run_record_kinds[RUN_JUDGED_ACTUAL], NULL, judged.actual);
    if (with_servers && judged.held == TRUTH_FALSE) {
        run_plug()->record_expectation(world, result, index, at);
    }
}

static void say_oracle(struct world *world, const struct run_result *result, enum oracle oracle,
                       bool with_servers)
{
    const struct record_kind *kind = &run_record_kinds[RUN_JUDGED_ORACLE];
    struct oracle_verdict judged;
    oracles_verdict(result->oracles, oracle, &judged);
    if (judged.is_told_by_part) {
        return;
    }
    if (judged.held != TRUTH_FALSE) {
        run_judgements_say(world, kind,
                           RECORD_VALUES(judged_oracle, .verdict = code_of(judged.held),
                                         .at = result->simulated_ns),
                           judged.name);
        return;
    }
    const struct oracle_violation only = {.at = judged.at, .what = judged.what};
    const struct oracle_violation *kept = oracles_violations(result->oracles, oracle);
    uint32_t told = 0;
    for (const struct oracle_violation *each = kept != NULL ? kept : &only; each != NULL;
         each = each->next) {
        struct report_text text = {0};
        report_add(&text, "%s: %s", judged.name, each->what);
        run_judgements_say(
            world, kind,
            RECORD_VALUES(judged_oracle, .verdict = code_of(TRUTH_FALSE), .at = each->at),
            text.bytes);
        if (with_servers && told++ < VIOLATIONS_TOLD) {
            run_plug()->record_violation(world, result, oracle, each);
        }
    }
}

static bool has_several_failures(const struct run_result *result)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        struct judge_expectation judged;
        judge_expectation(result->judge, i, &judged);
        count += judged.held == TRUTH_FALSE;
    }
    for (uint32_t i = 0; i < ORACLES; i++) {
        const struct oracle_violation *kept = oracles_violations(result->oracles, (enum oracle)i);
        struct oracle_verdict judged;
        oracles_verdict(result->oracles, (enum oracle)i, &judged);
        if (judged.held == TRUTH_FALSE && !judged.is_told_by_part) {
            count += kept != NULL && kept->next != NULL ? 2 : 1;
        }
    }
    return count > 1;
}

/* Returns whether the gravest caveat is about just the harm with which the headline begins. */
static bool is_caveat_told(const struct run_result *result, const struct harm_list *harms)
{
    const struct verdict_result *gravest = caveats_next(&result->results, NULL);
    return gravest != NULL && caveat_subject(gravest)[0] != '\0' && harms->count > 0 &&
           harms->items[0].caveat != NULL && strcmp(harms->items[0].caveat, gravest->name) == 0;
}

void run_judgements_record(struct world *world, const struct run_result *result)
{
    const bool tells_each = world->agents != NULL && has_several_failures(result);
    char headline[RECORD_TEXT_MAX + 1];
    struct harm_list harms = harms_of_run(result);
    picture_facts_record_harms(world, result->judge, &harms);
    const size_t caveat_at = report_headline(result, headline, sizeof headline);
    run_judgements_say(world, &run_record_kinds[RUN_JUDGED_RUN], NULL, headline);
    picture_facts_record_caveat(world, caveat_at, is_caveat_told(result, &harms));
    arena_close(&harms.arena);
    for (const struct verdict_result *each = caveats_next(&result->results, NULL); each != NULL;
         each = caveats_next(&result->results, each)) {
        run_judgements_say(world, &run_record_kinds[RUN_JUDGED_CAVEAT], NULL, each->reason);
    }
    if (world->agents != NULL && !tells_each) {
        run_plug()->record_run(world, result, headline);
    }
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        say_expectation(world, result, i, tells_each);
    }
    for (uint32_t i = 0; i < ORACLES; i++) {
        say_oracle(world, result, (enum oracle)i, tells_each);
    }
}
