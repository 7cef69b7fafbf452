#include "search/campaign/run_summary.h"

#include "base/terminal.h"
#include "checks/verdict/caveat.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "report/caveats/scale_note.h"
#include "report/caveats/settling.h"
#include "report/report_script.h"
#include "report/summary/leading_failure.h"
#include "search/campaign/command_status.h"
#include "search/campaign/html_output.h"
#include "search/campaign/kept_captures.h"
#include "search/campaign/output_write.h"
#include "sim/assert.h"
#include "testbed/run/run_auto.h"
#include "testbed/run/timeline/default_end.h"
#include "testbed/world/world.h"

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

/* ---- in the child -------------------------------------------------------------------------------------------------------------- */

static sim_time longest_downtime(const struct run_result *result)
{
    sim_time longest = SIM_NEVER;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        if (!scenario_action_moves_one(result->scenario->timeline[i].kind)) {
            continue;
        }
        const struct judge_migration *m = judge_migration(result->judge, i);
        sim_time pause =
            m->paused_known && m->running_known ? m->resumed_at - m->paused_at : SIM_NEVER;
        if (pause != SIM_NEVER && (longest == SIM_NEVER || pause > longest)) {
            longest = pause;
        }
    }
    return longest;
}

/* "move.downtime < 500ms is 612 ms (and 2 more)", of the expectations that came to `held`. False where none did. */
static bool add_expectation(const struct run_result *result, enum truth held, char *out)
{
    uint32_t found = 0;
    int length = 0;
    for (uint32_t i = 0; i < result->scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(result->judge, i, &expectation);
        if (expectation.held != held) {
            continue;
        }
        if (found++ == 0) {
            length = snprintf(out, RUN_SUMMARY_TEXT_BYTES - 32, "%s%s%s",
                              result->scenario->expect[i].text,
                              held == TRUTH_FALSE ? REPORT_BUT_IT_WAS : " is ", expectation.actual);
        }
    }
    if (found > 1 && length >= 0 && length < (int)RUN_SUMMARY_TEXT_BYTES - 32) {
        snprintf(out + length, 32, " (and %u more)", found - 1);
    }
    return found > 0;
}

static void say_decider(const struct run_result *result, char out[RUN_SUMMARY_TEXT_BYTES])
{
    const struct verdict_result *decider = verdict_decider(&result->results);
    struct report_text text = {0};
    if (decider != NULL) {
        verdict_describe(&text, decider);
    }
    snprintf(out, RUN_SUMMARY_TEXT_BYTES, "%.*s", (int)RUN_SUMMARY_TEXT_BYTES - 1,
             decider != NULL ? text.bytes : "nothing was judged");
}

static void say_what_failed(const struct run_result *result, char out[RUN_SUMMARY_TEXT_BYTES])
{
    out[0] = 0;
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict verdict;
        oracles_verdict(result->oracles, (enum oracle)i, &verdict);
        if (verdict.held == TRUTH_FALSE) {
            snprintf(out, RUN_SUMMARY_TEXT_BYTES, "oracle %s: %s", verdict.name, verdict.what);
            return;
        }
    }
    if (caveats_object(&result->results)) {
        snprintf(out, RUN_SUMMARY_TEXT_BYTES, "%.*s", (int)RUN_SUMMARY_TEXT_BYTES - 1,
                 settling_summary(result).bytes);
    } else if (result->verdict == RUN_FAIL && !add_expectation(result, TRUTH_FALSE, out)) {
        say_decider(result, out);
    } else if (result->verdict == RUN_UNKNOWN && !add_expectation(result, TRUTH_UNKNOWN, out)) {
        const uint32_t missed = run_result_missed_call(result);
        if (missed == SIM_NONE) {
            say_decider(result, out);
            return;
        }
        static const char *const awaited[] = {
            [SCENARIO_CALL] = "call", [SCENARIO_OUTPUT] = "line", [SCENARIO_SEGMENT] = "segment"};
        const struct scenario_item *item = &result->scenario->timeline[missed];
        snprintf(out, RUN_SUMMARY_TEXT_BYTES, "the %s never came that starts %s",
                 awaited[item->trigger], item->name);
    }
}

struct kept_report {
    const struct run_result *result;
    const struct kept_captures *captures;
};

static bool print_kept_text(const void *context, FILE *out)
{
    const struct kept_report *report = context;
    bool good = report_print(out, report->result, false);
    kept_captures_print(report->captures, out);
    return good;
}

static bool print_kept_json(const void *context, FILE *out)
{
    const struct kept_report *report = context;
    return report_json(out, report->result);
}

/* One of the two reports into a file of the artifacts. */
static bool keep(const struct kept_report *report, const char *folder, const char *name,
                 bool (*print)(const void *context, FILE *out))
{
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    return output_write(path, print, report);
}

static bool print_plain(FILE *out, const struct run_result *result)
{
    return report_print(out, result, false);
}

/* A text of the result, in memory; the caller frees it. */
static char *text_of(const struct run_result *result, size_t *length,
                     bool (*print)(FILE *out, const struct run_result *result))
{
    char *text = NULL;
    FILE *out = open_memstream(&text, length);
    SIM_ASSERT(out != NULL);
    (void)print(out, result);
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    return text;
}

static void put_text(const char *text, size_t length, FILE *out)
{
    fwrite(text != NULL ? text : "", 1, length + 1, out);
}

void run_summary_write(const struct run_summary *summary, FILE *out)
{
    struct run_summary bare = *summary;
    bare.report = bare.json = bare.extra = NULL; /* pointers mean nothing to the parent */
    bare.results = bare.failures = NULL;
    fwrite(&bare, sizeof bare, 1, out);
    if (summary->result_count > 0) {
        fwrite(summary->results, sizeof(struct verdict_result), summary->result_count, out);
    }
    if (summary->failure_count > 0) {
        fwrite(summary->failures, sizeof(struct failure), summary->failure_count, out);
    }
    put_text(summary->report, summary->report_length, out);
    put_text(summary->json, summary->json_length, out);
    put_text(summary->extra, summary->extra_length, out);
}

static void write_summary(const struct run_summary_options *options,
                          const struct run_result *result, int status, bool is_written, FILE *out)
{
    const struct failures failures = failures_of(result);
    struct run_summary summary = {
        .status = status,
        .verdict = result->verdict,
        .seed = result->scenario->seed,
        .scale = scale_note_of(result->scenario),
        .draws = result->draws,
        .events = result->events,
        .simulated_ns = result->simulated_ns,
        .downtime_ns = longest_downtime(result),
        .moments =
            kept_captures_moments(result, failures.count > 0 ? failures.items[0].at : SIM_NEVER),
        .has_hash = true,
        .has_lost_output = !is_written,
        .has_needs = options->script != NULL && options->script->need_count > 0,
        .results = result->results.items,
        .result_count = result->results.count,
        .failures = failures.items,
        .failure_count = failures.count,
    };
    char *report = NULL, *json = NULL, *extra = NULL;
    memcpy(summary.hash, result->hash_text, sizeof summary.hash);
    snprintf(summary.failed_by, sizeof summary.failed_by, "%s", result->failed_by);
    say_what_failed(result, summary.message);
    if (status != COMMAND_HELD) {
        report = text_of(result, &summary.report_length, print_plain);
    }
    if (options->json || options->metrics) {
        json = text_of(result, &summary.json_length,
                       options->metrics ? report_metrics_json : report_json);
    }
    if (options->add != NULL) {
        FILE *stream = open_memstream(&extra, &summary.extra_length);
        SIM_ASSERT(stream != NULL);
        options->add(result, options->context, stream);
        int closed = fclose(stream);
        SIM_ASSERT(closed == 0);
    }
    summary.report = report;
    summary.json = json;
    summary.extra = extra;
    run_summary_write(&summary, out);
    free(report);
    free(json);
    free(extra);
    free(failures.items);
}

/* The log of guests with images: kept in memory, and then written whole. */
struct kept_log {
    FILE *out;
    char *text;
    size_t length;
};

static bool keep_log(struct kept_log *log, const char *folder)
{
    char path[PATH_MAX];
    if (log->out == NULL) {
        return true;
    }
    int closed = fclose(log->out);
    SIM_ASSERT(closed == 0);
    log->out = NULL;
    snprintf(path, sizeof path, "%s/guests.log", folder);
    bool good = output_write_text(path, log->text);
    free(log->text);
    return good;
}

/* Makes the run and finishes it. Returns NULL after a message if it cannot begin. `*good` says
 * whether its outputs were written. */
static struct run *play(const struct run_summary_options *options, const struct run_options *wanted,
                        struct kept_log *log, bool *good)
{
    char why[1024];
    sim_assert_repeat_command(wanted->repeat);
    struct run *run = options->begun != NULL ? options->begun : run_new(wanted, why, sizeof why);
    if (run == NULL) {
        terminal_complain("%s", why);
        return NULL;
    }
    if (options->begun == NULL && wanted->driver == NULL && wanted->scenario->has_servers) {
        run_plug()->use_cache(run, options->artifacts != NULL ? STATE_CACHE_EXAMINED
                                                              : options->cache_role);
    }
    if (options->artifacts != NULL && scenario_boots_images(wanted->scenario)) {
        log->out = open_memstream(&log->text, &log->length);
        run_plug()->open_log(run_world(run), SIM_NONE, &log->out);
    }
    if (options->watch != NULL && options->begun == NULL) {
        options->watch(wanted->scenario, run_world(run)->recorder, options->context);
    }
    if (options->go != NULL) {
        options->go(run, options->context);
    } else if (options->look != NULL) {
        (void)run_progress_go(run, wanted->scenario, options->look, options->context);
    } else {
        (void)run_go(run, SIM_NEVER);
    }
    if (options->go == NULL) {
        run_examine_end(run);
    }
    *good = run_finish(run, why, sizeof why);
    if (!*good) {
        terminal_complain("%s", why);
    }
    /* After a change to an image, the verdict would mean nothing. */
    return *good || run_images_are_intact(wanted->scenario, why, sizeof why) ? run : NULL;
}

/* Returns a copy of the result whose reports begin with the failure `signature`, which may be NULL.
 * If the run has others too, the copy has a list of results of its own. */
static struct run_result led_by(const struct run_result *result, const char *signature)
{
    const struct failures all = signature != NULL ? failures_of(result) : (struct failures){0};
    struct run_result led = *result;
    uint32_t i = 0;
    while (i < all.count && !failure_matches(&all.items[i], signature)) {
        i++;
    }
    if (all.count > 1 && i < all.count) {
        led = leading_failure_choose(result, all.items[i].name, all.items[i].message);
    }
    free(all.items);
    return led;
}

int run_summary_make(const struct run_summary_options *options, FILE *out)
{
    char recording[PATH_MAX], captures[PATH_MAX], page[PATH_MAX], results[PATH_MAX];
    struct run_options wanted = options->run;
    struct html_output html = {.path = options->html, .player.path = options->player};
    struct kept_captures kept_captures = {0};
    if (options->artifacts != NULL) {
        snprintf(recording, sizeof recording, "%s/run.orr", options->artifacts);
        snprintf(captures, sizeof captures, "%s/pcap", options->artifacts);
        snprintf(page, sizeof page, "%s/report.html", options->artifacts);
        snprintf(results, sizeof results, "%s/results", options->artifacts);
        wanted.results = results;
        wanted.record = recording;
        html.path = page;
        wanted.pcap.directory = captures;
        kept_captures_prepare(&kept_captures, &wanted, options->moments);
    }
    html_output_prepare(&html, &wanted);
    signal(SIGXFSZ, SIG_IGN);
    static struct run_auto exact; /* The process makes one summary, and ends. */
    if (wanted.record != NULL) {  /* which is written only once */
        (void)run_auto_settle(&exact, &wanted);
    }
    struct kept_log log = {0};
    bool good = true;
    struct run *run = play(options, &wanted, &log, &good);
    while (run != NULL && options->begun == NULL &&
           run_auto_follow(&exact, &wanted, run_result_of(run))) {
        run_free(run);
        html_output_discard(&html);
        kept_captures_close(&kept_captures);
        run = play(options, &wanted, &log, &good);
    }
    if (run == NULL) {
        return COMMAND_WRONG_INPUT;
    }
    struct run_result judged = *run_result_of(run);
    const struct run_result *result = &judged;
    if (options->script != NULL) {
        report_script_add(&judged, options->script);
    }
    struct run_result shown =
        options->failure != NULL && result->verdict == RUN_PASS
            ? leading_failure_impose(result, options->failed_by, options->failure)
            : led_by(result, options->finding);
    if (options->artifacts != NULL) {
        const struct kept_report report = {.result = &shown, .captures = &kept_captures};
        good = keep(&report, options->artifacts, "report.txt", print_kept_text) && good;
        good = keep(&report, options->artifacts, "report.json", print_kept_json) && good;
        good = keep_log(&log, options->artifacts) && good;
    }
    kept_captures_close(&kept_captures);
    good = html_output_write(&html, &shown) && good;
    if (shown.results.items != result->results.items) {
        verdict_list_close(&shown.results);
    }
    int status = report_script_has_failed(result) ? COMMAND_FAILED : run_result_exit_status(result);
    if (!good && (status == COMMAND_HELD || status == COMMAND_UNKNOWN)) {
        status = COMMAND_WRONG_INPUT;
    }
    write_summary(options, result, status, good, out);
    if (options->script != NULL) {
        verdict_list_close(&judged.results);
    }
    /* The run is not freed: the process ends here, and giving back page by page what the kernel takes back at once is time. */
    return status;
}

/* ---- in the parent -------------------------------------------------------------------------------------------------------------- */

bool run_summary_take(const char *bytes, size_t length, struct run_summary *out)
{
    *out = (struct run_summary){.downtime_ns = SIM_NEVER};
    if (length < sizeof *out) {
        return false;
    }
    struct run_summary summary;
    memcpy(&summary, bytes, sizeof summary);
    const size_t failures_at =
        sizeof summary + (summary.result_count * sizeof(struct verdict_result));
    const size_t texts_at = failures_at + (summary.failure_count * sizeof(struct failure));
    size_t whole =
        texts_at + summary.report_length + summary.json_length + summary.extra_length + 3;
    if (whole != length) {
        return false;
    }
    summary.results = bytes + sizeof summary;
    summary.failures = bytes + failures_at;
    summary.report = bytes + texts_at;
    summary.json = summary.report + summary.report_length + 1;
    summary.extra = summary.json + summary.json_length + 1;
    SIM_ASSERT(summary.extra[summary.extra_length] == 0);
    *out = summary;
    return true;
}

struct verdict_result run_summary_result(const struct run_summary *summary, uint32_t index)
{
    struct verdict_result result;
    SIM_ASSERT(index < summary->result_count);
    memcpy(&result, (const char *)summary->results + (index * sizeof result), sizeof result);
    return result;
}

struct verdict_list run_summary_caveats(const struct run_summary *summary)
{
    struct verdict_list caveats = {0};
    for (uint32_t i = 0; i < summary->result_count; i++) {
        const struct verdict_result result = run_summary_result(summary, i);
        if (result.kind == VERDICT_CAVEAT) {
            verdict_add(&caveats, result, result.name, result.reason);
        }
    }
    return caveats;
}

struct failure run_summary_failure(const struct run_summary *summary, uint32_t index)
{
    struct failure failure;
    SIM_ASSERT(index < summary->failure_count);
    memcpy(&failure, (const char *)summary->failures + (index * sizeof failure), sizeof failure);
    return failure;
}
