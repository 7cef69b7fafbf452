/* search/campaign/failure.c - the failures of a run, and their signatures. */
#include "search/campaign/failure.h"

#include "checks/cause/own_effect.h"
#include "checks/judge/expectations/final_failures.h"
#include "checks/judge/expectations/judge_onset.h"
#include "checks/judge/storage/judge_data_loss.h"
#include "checks/oracles/violations.h"
#include "checks/verdict/caveat.h"
#include "language/timeline/test_template.h"
#include "report/caveats/report_caveats.h"
#include "report/report_script.h"
#include "search/campaign/campaign_plug.h"
#include "search/campaign/command_status.h"
#include "sim/basics.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

void failure_generalize(const struct scenario *scenario, const char *text,
                        char out[FAILURE_TEXT_BYTES])
{
    static const char separators[] = " ,:;'()";
    char words[FAILURE_TEXT_BYTES];
    char *rest = NULL;
    char *end = out + strlen(out);
    bool after_number = false;
    snprintf(words, sizeof words, "%s", text);
    for (char *word = strtok_r(words, separators, &rest);
         word != NULL && (size_t)(end - out) + strlen(word) + 1 < FAILURE_TEXT_BYTES;
         word = strtok_r(NULL, separators, &rest)) {
        if (!after_number && strpbrk(word, "0123456789") == NULL &&
            scenario_find(scenario, word).kind == SCENARIO_NO_PART) {
            end = stpcpy(stpcpy(end, " "), word);
        }
        after_number = isdigit((unsigned char)word[0]) != 0;
    }
}

struct failure_parts failure_split(const char *signature)
{
    struct failure_parts parts;
    const char *end = strchrnul(signature, FAILURE_CIRCUMSTANCE_MARK);
    snprintf(parts.symptom, sizeof parts.symptom, "%.*s", (int)(end - signature), signature);
    snprintf(parts.circumstance, sizeof parts.circumstance, "%s", *end != '\0' ? end + 1 : "");

    char *mark = strchrnul(parts.symptom, FAILURE_CAUSE_MARK);
    const char *cause = *mark != '\0' ? mark + 1 : "";
    memcpy(parts.cause, cause, strlen(cause) + 1);
    *mark = '\0';
    return parts;
}

struct failure_parts failure_told(const struct failure *failure)
{
    struct failure_parts parts = failure_split(failure->signature);
    if (failure->is_cause_cleared) {
        memcpy(parts.cause, failure->tested_cause, sizeof parts.cause);
        parts.circumstance[0] = '\0';
    }
    return parts;
}

bool failure_has_only_candidate(const struct failure *failure)
{
    return !failure->is_loss_shown && strncmp(failure_told(failure).cause, DISCARDED_FILE_CAUSE,
                                              strlen(DISCARDED_FILE_CAUSE)) == 0;
}

bool failure_is_silent(const struct failure *failure)
{
    return failure->is_data_loss && strchr(failure->signature, FAILURE_CAUSE_MARK) == NULL;
}

void failure_set_tested_cause(struct failure *failure, const char *cause)
{
    failure->is_cause_cleared = strcmp(cause, failure_split(failure->signature).cause) != 0;
    snprintf(failure->tested_cause, sizeof failure->tested_cause, "%s", cause);
}

void failure_sign(struct failure *failure, const char *symptom, const char *cause)
{
    struct report_text text = {0};
    report_add(&text, "%s", symptom);
    if (cause[0] != '\0') {
        report_add(&text, "%c%s", FAILURE_CAUSE_MARK, cause);
    }
    const size_t length = strnlen(text.bytes, sizeof failure->signature - 1);
    memcpy(failure->signature, text.bytes, length);
    failure->signature[length] = '\0';
}

void failure_add_circumstance(struct failure *failure, const char *circumstance)
{
    const size_t used = strlen(failure->signature);
    const size_t length = strlen(circumstance);
    if (length > 0 && used + 1 + length < sizeof failure->signature) {
        failure->signature[used] = FAILURE_CIRCUMSTANCE_MARK;
        memcpy(failure->signature + used + 1, circumstance, length + 1);
    }
}

bool failure_has_same_symptom(const char *a, const char *b)
{
    return strcmp(failure_split(a).symptom, failure_split(b).symptom) == 0;
}

bool failure_counts(const struct failure *failure, bool follows_new)
{
    return !failure->is_sequel || (!follows_new && !failure->repeats_crash);
}

bool failure_matches(const struct failure *failure, const char *signature)
{
    return signature[0] != '\0' && (strcmp(failure->signature, signature) == 0 ||
                                    strcmp(failure->general_signature, signature) == 0);
}

void failure_add_to_account(struct failure *failure, const char *sentence)
{
    char *account = failure->account;
    const size_t used = strlen(account);
    if (used + strlen(sentence) + 1 < FAILURE_ACCOUNT_BYTES) {
        snprintf(account + used, FAILURE_ACCOUNT_BYTES - used, "%s\n", sentence);
    }
}

/* Names the failure's result, and adds what is known of why servers failed to its signature and
 * account. `oracle` is the one that has failed, or ORACLES. */
static void attribute(const struct run_result *result, enum verdict_kind kind, const char *name,
                      enum oracle oracle, struct failure *failure)
{
    failure->kind = kind;
    snprintf(failure->name, sizeof failure->name, "%s", name);
    if (result->scenario->has_servers) {
        campaign_plug()->attribute(result, oracle, failure);
    }
}

static void set_message(struct failure *failure, const struct report_text *text)
{
    snprintf(failure->message, sizeof failure->message, "%.*s", (int)sizeof failure->message - 1,
             text->bytes);
}

/* Inserts the failure at `index`, unless the list has its signature. */
static void insert(struct failures *list, uint32_t index, const struct failure *failure)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i].signature, failure->signature) == 0) {
            return;
        }
    }
    struct failure *items = checked_realloc(list->items, (list->count + 1) * sizeof *items);
    memmove(items + index + 1, items + index, (list->count - index) * sizeof *items);
    items[index] = *failure;
    *list = (struct failures){items, list->count + 1};
}

static size_t count_alphanumerics(const char *text)
{
    size_t count = 0;
    for (; *text != '\0'; text++) {
        count += isalnum((unsigned char)*text) != 0;
    }
    return count;
}

/* Appends the claim to the signature if that lacks one of its words. Two assertions that differ
 * only in a name or a number then have two signatures. Of the claim that a command of a test
 * template succeeds, only the command's name can differ. */
static void quote_claim(const struct scenario *scenario, const char *claim, struct failure *failure)
{
    char words[FAILURE_TEXT_BYTES], general[FAILURE_TEXT_BYTES] = "";
    const char *fixed = strstr(claim, TEST_STATUS_CLAIM);
    const bool is_command = fixed != NULL && strcmp(fixed, TEST_STATUS_CLAIM) == 0;
    snprintf(words, sizeof words, "%.*s",
             (int)(is_command ? (size_t)(fixed - claim) : strlen(claim)), claim);
    failure_generalize(scenario, words, general);
    if (count_alphanumerics(general) < count_alphanumerics(words) ||
        strstr(failure->signature, general) == NULL) {
        struct report_text text = {0};
        report_add(&text, "%s: '%s'", failure->signature, claim);
        memcpy(failure->general_signature, failure->signature, sizeof failure->signature);
        failure_sign(failure, text.bytes, "");
    }
}

/* Adds one violation of an oracle, behind those that came no later. */
static void add_violation(struct failures *list, const struct run_result *result,
                          enum oracle oracle, const struct oracle_violation *violation)
{
    struct failure failure = {
        .at = violation->at, .status = COMMAND_ORACLE, .is_sequel = violation->is_sequel};
    const char *output = result->scenario->has_servers
                             ? campaign_plug()->template_failure(result->judge, violation->what)
                             : NULL;
    struct report_text text = {0};
    report_add(&text, "oracle %s: %s%s%s", oracle_name(oracle), violation->what,
               output != NULL ? ": " : "", output != NULL ? output : "");
    set_message(&failure, &text);
    snprintf(failure.signature, sizeof failure.signature, "%s", oracle_name(oracle));
    failure_generalize(result->scenario, violation->what, failure.signature);
    if (oracle != ORACLE_SERVICES) { /* Its claims only keep its violations apart. */
        quote_claim(result->scenario, violation->claim, &failure);
    }
    attribute(result, VERDICT_ORACLE, oracle_name(oracle), oracle, &failure);
    uint32_t index = list->count;
    while (index > 0 && list->items[index - 1].at > failure.at) {
        index--;
    }
    insert(list, index, &failure);
}

static void add_oracle(struct failures *list, const struct run_result *result, enum oracle oracle)
{
    struct oracle_verdict verdict;
    oracles_verdict(result->oracles, oracle, &verdict);
    if (verdict.held != TRUTH_FALSE || verdict.is_told_by_part) {
        return;
    }
    const struct oracle_violation only = {.at = verdict.at, .claim = "", .what = verdict.what};
    const struct oracle_violation *kept = oracles_violations(result->oracles, oracle);
    for (const struct oracle_violation *each = kept != NULL ? kept : &only; each != NULL;
         each = each->next) {
        add_violation(list, result, oracle, each);
    }
}

static void add_expectation(struct failures *list, const struct run_result *result, uint32_t index)
{
    struct judge_expectation expectation;
    judge_expectation(result->judge, index, &expectation);
    if (expectation.held != TRUTH_FALSE) {
        return;
    }
    const char *text = result->scenario->expect[index].text;
    const bool is_data_loss = judge_failed_by_data_loss(result->judge, index);
    struct failure failure = {
        .at = expectation.decided_at,
        .onset = judge_onset(result->judge, index),
        .status = COMMAND_FAILED,
        .needs_recovery = expectation.decided_at >= result->simulated_ns &&
                          !judge_failure_is_final(result->judge, index) && !is_data_loss,
        .is_data_loss = is_data_loss,
        .is_own_effect = own_effect_explains(result->judge, index),
    };
    snprintf(failure.signature, sizeof failure.signature, "%s", text);
    snprintf(failure.message, sizeof failure.message, "expected %.280s" REPORT_BUT_IT_WAS "%.200s",
             text, expectation.actual);
    const struct report_text answer =
        result->scenario->has_servers
            ? campaign_plug()->wrong_answer(result, &result->scenario->expect[index])
            : (struct report_text){0};
    size_t used = strlen(failure.message);
    if (answer.length > 0 && used + strlen("; ") + answer.length < sizeof failure.message) {
        memcpy(stpcpy(failure.message + used, "; "), answer.bytes, answer.length + 1);
    }
    attribute(result, VERDICT_EXPECTATION, text, ORACLES, &failure);
    insert(list, list->count, &failure);
}

static void add_script(struct failures *list, const struct run_result *result)
{
    struct failure failure = {.at = SIM_NEVER, .status = COMMAND_FAILED};
    struct report_text text = {0};
    report_script_failure(&text, result->script);
    set_message(&failure, &text);
    snprintf(failure.signature, sizeof failure.signature, "script %d", result->script->status);
    failure_generalize(result->scenario, result->script->error, failure.signature);
    attribute(result, VERDICT_SCRIPT, result->script->name, ORACLES, &failure);
    insert(list, list->count, &failure);
}

/* Adds a harm that no expectation covers. Its signature keeps the subject, so that a baseline which
 * lists one VM hides no other. */
static void add_harm(struct failures *list, const struct run_result *result,
                     const struct verdict_result *harm)
{
    const enum caveat_kind kind = caveat_kind_of(harm->name);
    struct failure failure = {.at = SIM_NEVER,
                              .status = COMMAND_FAILED,
                              .is_data_loss =
                                  kind == CAVEAT_DATA_LOSS || kind == CAVEAT_WRONG_ANSWERS};
    struct report_text entry = {0};
    struct report_text text = {0};
    report_caveats_add_entry(&entry, harm->name);
    report_add(&text, "%s, which no expectation allows; if that is meant, write `accept: [%s]`",
               harm->reason, entry.bytes);
    set_message(&failure, &text);
    snprintf(failure.signature, sizeof failure.signature, "harm %s", harm->name);
    attribute(result, VERDICT_CAVEAT, harm->name, ORACLES, &failure);
    insert(list, list->count, &failure);
}

/* Adds a failed result of a kind that has no signature of its own. */
static void add_result(struct failures *list, const struct run_result *result,
                       const struct verdict_result *failed)
{
    struct failure failure = {.at = SIM_NEVER, .status = COMMAND_FAILED};
    struct report_text text = {0};
    verdict_describe(&text, failed);
    set_message(&failure, &text);
    snprintf(failure.signature, sizeof failure.signature, "%s", verdict_kind_words[failed->kind]);
    failure_generalize(result->scenario, failed->name, failure.signature);
    failure_generalize(result->scenario, failed->reason, failure.signature);
    attribute(result, failed->kind, failed->name, ORACLES, &failure);
    insert(list, list->count, &failure);
}

static bool repeats(const struct failure *later, const struct failure *crash)
{
    const struct failure_parts parts = failure_split(later->signature);
    return !later->is_crash && parts.cause[0] != '\0' &&
           (strcmp(parts.cause, failure_split(crash->signature).cause) == 0 ||
            strcmp(parts.cause, crash->error_before_crash) == 0);
}

/* Marks the failures that repeat the crash at `index`, and adds them to its account (F4). */
static void fold_into_crash(struct failures *list, uint32_t index)
{
    struct failure *crash = &list->items[index];
    for (uint32_t i = index + 1; i < list->count; i++) {
        struct failure *later = &list->items[i];
        if (repeats(later, crash)) {
            struct report_text line = {0};
            report_add(&line, "then: %s", later->message);
            failure_add_to_account(crash, line.bytes);
            later->repeats_crash = true;
        }
    }
}

struct failures failures_of(const struct run_result *result)
{
    struct failures list = {0};
    if (result->verdict != RUN_FAIL) {
        return list;
    }
    for (uint32_t i = 0; i < ORACLES; i++) {
        add_oracle(&list, result, (enum oracle)i);
    }
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        add_expectation(&list, result, i);
    }
    const struct report_script *script = result->script;
    if (report_script_has_failed(result) ||
        (script != NULL && script->status != 0 && script->need_count == 0)) {
        add_script(&list, result);
    }
    for (uint32_t i = 0; i < result->results.count; i++) {
        const struct verdict_result *each = &result->results.items[i];
        if (each->kind == VERDICT_CAVEAT && each->state == VERDICT_FAILED) {
            add_harm(&list, result, each);
        } else if (each->is_required && each->state == VERDICT_FAILED &&
                   each->kind != VERDICT_ORACLE && each->kind != VERDICT_EXPECTATION &&
                   each->kind != VERDICT_SCRIPT) {
            add_result(&list, result, each);
        }
    }

    for (uint32_t i = 0; i < list.count; i++) {
        if (list.items[i].is_crash) {
            fold_into_crash(&list, i);
        }
    }
    return list;
}

struct failure failure_of(const struct run_result *result)
{
    const struct failures list = failures_of(result);
    const struct failure first = list.count > 0 ? list.items[0] : (struct failure){.at = SIM_NEVER};
    free(list.items);
    return first;
}
