#include "servers/causes/failure_cause.h"

#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "servers/causes/cause_words.h"
#include "servers/services/judge_services.h"
#include "sim/basics.h"

#include <stdio.h>
#include <string.h>

static void find_cuts(const struct run_result *result, sim_time until, struct discarded_files *out)
{
    for (const struct judge_unsynced *file = judge_unsynced(result->judge);
         file != NULL && out->cut_count < DISCARDED_CUTS_MAX; file = file->before) {
        const bool is_first_of_cut = file->before == NULL || file->before->vm != file->vm ||
                                     file->before->cut.at != file->cut.at;
        if (is_first_of_cut && file->cut.at <= until) {
            struct discarded_cut *cut = &out->cuts[out->cut_count++];
            snprintf(cut->vm, sizeof cut->vm, "%s", result->scenario->vms[file->vm].name);
            cut->at = file->cut.at;
        }
    }
}

static void list_discarded_files(const struct run_result *result, const struct server_cause *cause,
                                 struct discarded_files *out)
{
    if (cause->files.count == 0) {
        return;
    }
    find_cuts(result, cause->until, out);
    for (; out->count < cause->files.count && out->count < DISCARDED_FILES_MAX; out->count++) {
        const struct lost_file *entry = &cause->files.entries[out->count];
        struct discarded_file *file = &out->files[out->count];
        char pattern[LOG_LINE_BYTES];
        log_line_pattern(entry->file->path, pattern);
        snprintf(file->path, sizeof file->path, "%.*s", (int)sizeof file->path - 1,
                 entry->others > 0 ? pattern : entry->file->path);
        file->matters = entry->matters;
    }
}

static void add_to_account(void *failure, enum server_cause_topic topic, const char *sentence)
{
    (void)topic;
    failure_add_to_account(failure, sentence);
}

/* Tells what a suite has said about the test that is the failure. */
static void tell_error_of_test(const struct judge *judge, struct failure *failure)
{
    for (const struct judge_assertion *each = judge_assertions(judge); each != NULL;
         each = each->next) {
        if (!each->has_failed || each->details[0] == '\0' ||
            strstr(each->message, SCENARIO_PASSES_CLAIM) == NULL) {
            continue;
        }
        struct report_text claim = {0}, sentence = {0};
        report_add(&claim, ", '%s' was ", each->message);
        report_add(&sentence, "the test says: %s", each->details);
        if (strstr(failure->message, claim.bytes) != NULL) {
            failure_add_to_account(failure, sentence.bytes);
        }
    }
}

void failure_cause_add(const struct run_result *result, enum oracle oracle, struct failure *failure)
{
    const struct server_failure own = {
        .has_failed = true,
        .is_expectation = failure->kind == VERDICT_EXPECTATION,
        .oracle = oracle,
        .at = oracle != ORACLES ? failure->at : min_i64(failure->at, result->simulated_ns),
        .what = failure->message};
    struct server_cause cause;
    server_cause_find(result->judge, own, &cause);
    if (oracle == ORACLE_ASSERTIONS) {
        tell_error_of_test(result->judge, failure);
    }
    server_cause_tell(result, &cause, add_to_account, failure);
    list_discarded_files(result, &cause, &failure->discarded);
    failure_sign(failure, failure->signature, cause.key);
    failure_add_circumstance(failure, cause.circumstance);
    snprintf(failure->error_before_crash, sizeof failure->error_before_crash, "%s",
             cause.error_before_crash);
    failure->is_crash = oracle == ORACLE_SERVICES && cause.suspect.suspicion == SUSPICION_DIED &&
                        server_cause_is_crash(cause.suspect.end) && !cause.blames_file;
}
