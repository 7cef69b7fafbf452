#include "search/campaign/test_suite.h"

#include "base/file_name.h"
#include "base/shell_word.h"
#include "base/terminal.h"
#include "base/utf8.h"
#include "checks/verdict/caveat.h"
#include "language/scale/scale.h"
#include "search/campaign/artifact_folder.h"
#include "search/campaign/command_status.h"
#include "search/campaign/jobs.h"
#include "search/campaign/output_write.h"
#include "search/campaign/repeat_command.h"
#include "search/campaign/test_baseline.h"
#include "search/campaign/test_child.h"
#include "search/campaign/varying.h"
#include "search/campaign/wall_clock.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/world/services/service_crash.h"

#include <fnmatch.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

struct test_job {
    uint32_t run;
    bool repeat; /* of a run that did not pass */
    enum test_part part;
    uint32_t share;
};

const char *test_outcome_word(enum test_outcome outcome)
{
    static const char *const words[] = {
        [TEST_PASSED] = "PASS", [TEST_FAILED] = "FAIL",   [TEST_UNKNOWN] = "UNKNOWN",
        [TEST_ERROR] = "ERROR", [TEST_DEFECT] = "DEFECT", [TEST_SKIPPED] = "SKIP",
    };
    return words[outcome];
}

static char *print_text(const char *format, ...) __attribute__((format(printf, 1, 2)));
static char *print_text(const char *format, ...)
{
    char *text = NULL;
    va_list arguments;
    va_start(arguments, format);
    int length = vasprintf(&text, format, arguments);
    va_end(arguments);
    SIM_ASSERT(length >= 0);
    return text;
}

/* Room for one more in an array of `count`. */
static void *grow(void *array, uint32_t count, uint32_t *capacity, size_t size)
{
    if (count < *capacity) {
        return array;
    }
    *capacity = *capacity == 0 ? 64 : *capacity * 2;
    array = realloc(array, *capacity * size);
    SIM_ASSERT(array != NULL);
    return array;
}

/* ---- names ------------------------------------------------------------------------------------------------------------------- */

uint32_t test_suite_first(const struct test_suite *suite, uint32_t item)
{
    return suite->items[item].first_run;
}

uint32_t test_suite_next(const struct test_suite *suite, uint32_t run)
{
    return suite->next_run[run];
}

static const char *cell_text(const struct test_item *item)
{
    return item->cells != NULL ? scenario_cell_text(item->cells, item->cell) : "";
}

char *test_suite_run_name(const struct test_suite *suite, uint32_t run)
{
    const struct test_run *r = &suite->runs[run];
    const char *name = suite->items[r->item].name;
    return r->has_seed ? print_text("%s seed %lld", name, (long long)r->seed)
                       : print_text("%s", name);
}

json_t *test_suite_metrics(const struct test_suite *suite, uint32_t run)
{
    const char *text = suite->runs[run].metrics;
    json_t *metrics = text != NULL ? json_loads(text, 0, NULL) : json_object();
    SIM_ASSERT(metrics != NULL);
    return metrics;
}

char *test_suite_repeat(const struct test_suite *suite, uint32_t run)
{
    const struct test_run *r = &suite->runs[run];
    const struct test_item *item = &suite->items[r->item];
    if (r->evidence != NULL && r->evidence->runs > 0) {
        char *test = repeat_command_new(
            &(struct repeat_options){.command = "test", .file = item->file, .no_seed = true});
        char *command = print_text("%s --neighbours %u", test, r->evidence->runs);
        free(test);
        return command;
    }
    return repeat_command_new(&(struct repeat_options){
        .file = item->file,
        .cell = cell_text(item),
        .seed = r->seed,
        .no_seed = !r->has_seed && !r->has_hash,
        .scale = suite->options.scale,
        .is_strict = suite->options.is_strict,
    });
}

/* Nothing is written above the folder of artifacts, so ".." is not kept. */
static char *add_folder(char *path, const char *word, size_t length)
{
    char name[FILE_NAME_BYTES];
    file_name_from(word, length, "._=+,", name);
    if (strncmp(name, "..", 2) == 0) {
        name[0] = '-';
    }
    char *longer = print_text("%s/%s", path, name);
    free(path);
    return longer;
}

/* The folder of a run's artifacts: the words of its path, its cell and its seed. */
static char *artifacts_path(const struct test_suite *suite, uint32_t run)
{
    const struct test_run *r = &suite->runs[run];
    const struct test_item *item = &suite->items[r->item];
    const char *cell = cell_text(item);
    char *path = print_text("%s", suite->options.artifacts);
    for (const char *word = item->file; *(word += strspn(word, "/")) != 0;
         word += strcspn(word, "/")) {
        path = add_folder(path, word, strcspn(word, "/"));
    }
    if (cell[0] != 0) {
        path = add_folder(path, cell, strlen(cell));
    }
    if (r->has_seed) {
        char seed[32];
        path = add_folder(path, seed,
                          (size_t)snprintf(seed, sizeof seed, "seed-%lld", (long long)r->seed));
    }
    return path;
}

/* ---- jobs -------------------------------------------------------------------------------------------------------------------- */

static void add_job(struct test_suite *suite, const struct test_job *job)
{
    suite->jobs = grow(suite->jobs, suite->job_count, &suite->job_capacity, sizeof *suite->jobs);
    suite->jobs[suite->job_count++] = *job;
    suite->jobs_added++;
    suite->items[suite->runs[job->run].item].pending++;
}

/* A run behind the last of its item, and its job. */
static void add_run(struct test_suite *suite, uint32_t item, int64_t seed, uint32_t last)
{
    uint32_t capacity = suite->run_capacity, index = suite->run_count;
    suite->runs = grow(suite->runs, index, &suite->run_capacity, sizeof *suite->runs);
    suite->next_run = grow(suite->next_run, index, &capacity, sizeof *suite->next_run);
    suite->run_count++;
    suite->runs[index] = (struct test_run){
        .item = item,
        .seed = seed,
        .has_seed = suite->options.has_seeds,
        .downtime_ns = SIM_NEVER,
    };
    suite->next_run[index] = SIM_NONE;
    if (last == SIM_NONE) {
        suite->items[item].first_run = index;
    } else {
        suite->next_run[last] = index;
    }
    suite->items[item].run_count++;
    add_job(suite, &(struct test_job){.run = index});
}

static bool is_of_this_shard(const struct test_suite *suite, uint64_t unit)
{
    return unit % suite->options.shard_count == suite->options.shard;
}

static uint64_t seeds_of(const struct test_suite_options *options)
{
    return options->has_seeds ? (uint64_t)(options->seed_last - options->seed_first) + 1 : 1;
}

/* The seeds of this shard that come after `after`, which may be one before the first. */
static bool next_seed(const struct test_suite *suite, const struct test_item *item, uint64_t *at)
{
    while (*at < seeds_of(&suite->options)) {
        if (is_of_this_shard(suite, item->unit + (*at)++)) {
            return true;
        }
    }
    return false;
}

/* Over how many jobs the points of a sweep are spread (T5). */
static uint32_t shares_of(const struct test_suite *suite)
{
    return suite->options.parallel > 0 ? suite->options.parallel : jobs_processors();
}

static int work(void *context, uint32_t index, FILE *out)
{
    const struct test_suite *suite = context;
    const struct test_job *job = &suite->jobs[index];
    const struct test_run *run = &suite->runs[job->run];
    const struct test_item *item = &suite->items[run->item];
    struct test_finding_options findings = suite->options.findings;
    findings.parallel = (shares_of(suite) + suite->item_count - 1) / suite->item_count;
    findings.cpu_limit = suite->options.cpu_limit;
    return test_child_run(
        &(struct test_child_options){
            .item = item,
            .seed = run->seed,
            .has_seed = run->has_seed,
            .is_strict = suite->options.is_strict,
            .scale = suite->options.scale,
            .artifacts = job->repeat ? run->draft->path : NULL,
            .failure = job->repeat && run->outcome == TEST_FAILED ? run->message : NULL,
            .failed_by = run->failed_by,
            .moments = run->moments,
            .metrics = suite->options.metrics,
            .findings = findings,
            .part = job->part,
            .share = job->share,
            .shares = shares_of(suite),
            .sweep = run->sweep,
        },
        out);
}

/* ---- results ------------------------------------------------------------------------------------------------------------------ */

/* A line of `text`, the first that is neither empty nor a warning; the caller frees it. */
static char *first_line(const char *text)
{
    text = diagnostics_skip_warnings(text + strspn(text, "\n"));
    return print_text("%.*s", (int)strcspn(text, "\n"), text);
}

static char *why_ended(const struct test_suite *suite, const struct job_end *end)
{
    if (end->interrupted) {
        return print_text("was still running after %.1f s, when a signal stopped the tests",
                          end->wall_seconds);
    }
    if (end->timed_out && end->status == 128 + SIGPROF) {
        return print_text("the limit on CPU time of %g s was reached", suite->options.cpu_limit);
    }
    if (end->timed_out) {
        bool starved = end->cpu_seconds < end->wall_seconds / 2;
        return print_text("the limit on wall time of %g s was reached after %.1f s of CPU time%s",
                          suite->options.wall_limit, end->cpu_seconds,
                          starved ? "; on a busy machine use --cpu-limit" : "");
    }
    if (*diagnostics_skip_warnings(end->said) != 0) {
        return first_line(end->said);
    }
    if (end->status > 128) {
        return print_text("ended by signal %d, %s", end->status - 128,
                          strsignal(end->status - 128));
    }
    return print_text("ended with status %d and said nothing", end->status);
}

enum test_outcome test_outcome_of(int status)
{
    switch (status) {
    case COMMAND_HELD:
        return TEST_PASSED;
    case COMMAND_FAILED:
    case COMMAND_ORACLE:
        return TEST_FAILED;
    case COMMAND_WRONG_INPUT:
        return TEST_ERROR;
    case COMMAND_UNKNOWN:
        return TEST_UNKNOWN;
    default:
        return TEST_DEFECT;
    }
}

/* Returns why a failure that the baseline does not know may yet be one of its crashes, or an empty text. */
static struct report_text doubt_of(const struct test_suite *suite, const struct test_run *run,
                                   const struct failure *failure)
{
    const struct test_item *item = &suite->items[run->item];
    struct report_text search = {0};
    char file[SHELL_WORD_BYTES];
    report_add(&search, "orrery fuzz %s", shell_word_of_path(item->file, file));
    const struct report_text doubt =
        test_baseline_doubt(suite->options.baseline, item->name, failure, search.bytes);

    struct report_text text = {0};
    if (doubt.length > 0) {
        report_add(&text, "%s; %s", failure->message, doubt.bytes);
    }
    return text;
}

static void make_unknown(struct test_run *run, const char *message)
{
    run->status = COMMAND_UNKNOWN;
    run->outcome = TEST_UNKNOWN;
    run->failed_by[0] = 0;
    run->message = print_text("%s", message);
}

static void take_crash(struct test_suite *suite, struct test_run *run,
                       const struct service_crash *crash)
{
    struct failure failure = {0};
    failure_sign(&failure, crash->signature, "");
    failure_add_circumstance(&failure, crash->place);
    snprintf(failure.message, sizeof failure.message, "%s", crash->message);
    run->known =
        test_baseline_knows(suite->options.baseline, suite->items[run->item].name, &failure);
    const struct report_text doubt =
        run->known ? (struct report_text){0} : doubt_of(suite, run, &failure);
    if (doubt.length > 0) {
        make_unknown(run, doubt.bytes);
        return;
    }

    run->status = COMMAND_FAILED;
    run->outcome = TEST_FAILED;
    run->message = print_text("%s%s", run->known ? "known: " : "", crash->message);
    snprintf(run->failed_by, sizeof run->failed_by, "service");
}

static bool is_failure_of(const struct failure *failure, enum verdict_kind kind, const char *name)
{
    return failure->kind == kind && strcmp(failure->name, name) == 0;
}

/* Gives the result of one failure its state. A further failure of one result, such as a second
 * assertion, becomes a result of its own. */
static void note_failure(struct test_run *run, const struct run_summary *summary, uint32_t index,
                         enum verdict_state state)
{
    const struct failure failure = run_summary_failure(summary, index);
    for (uint32_t i = 0; i < index; i++) {
        const struct failure earlier = run_summary_failure(summary, i);
        if (is_failure_of(&failure, earlier.kind, earlier.name)) {
            const struct verdict_result own = {
                .kind = VERDICT_FINDING, .state = state, .is_required = true, .seen = 1};
            verdict_add(&run->results, own, "", failure.message);
            return;
        }
    }
    for (uint32_t i = 0; i < run->results.count; i++) {
        struct verdict_result *each = &run->results.items[i];
        if (each->state == VERDICT_FAILED && is_failure_of(&failure, each->kind, each->name)) {
            each->state = state;
        }
    }
}

/* Makes a run without a new failure a known one, or UNKNOWN if something was not judged. `doubt` is
 * that of doubt_of for one of its failures, or empty. */
static void accept_failures(struct test_run *run, const struct run_summary *summary,
                            const char *doubt)
{
    for (uint32_t i = 0; i < run->results.count; i++) {
        if (run->results.items[i].state == VERDICT_FAILED) {
            run->results.items[i].state = VERDICT_KNOWN;
        }
    }
    const struct verdict_result *decider = verdict_decider(&run->results);
    run->known = decider == NULL;
    if (run->known) {
        run->message = print_text("known: %s", summary->message);
        return;
    }
    struct report_text text = {0};
    verdict_describe(&text, decider);
    make_unknown(run, doubt[0] != '\0' ? doubt : text.bytes);
}

/* Keeps the obstacles of a run that has not passed, matches each of its failures to the baseline, and
 * sets its message. If some failures are known, the first new one decides. */
static void take_obstacles(struct test_suite *suite, struct test_run *run,
                           const struct run_summary *summary)
{
    uint32_t listed = 0, first_new = SIM_NONE;
    struct report_text doubt = {0};
    for (uint32_t i = 0; i < summary->result_count; i++) {
        const struct verdict_result result = run_summary_result(summary, i);
        if (verdict_is_obstacle(&result)) {
            verdict_add(&run->results, result, result.name, result.reason);
        }
    }
    for (uint32_t i = 0; i < summary->failure_count; i++) {
        const struct failure failure = run_summary_failure(summary, i);
        if (!failure_counts(&failure, first_new != SIM_NONE)) {
            continue;
        }

        enum verdict_state state = VERDICT_KNOWN;
        if (!test_baseline_knows(suite->options.baseline, suite->items[run->item].name, &failure)) {
            const struct report_text own = doubt_of(suite, run, &failure);
            state = own.length > 0 ? VERDICT_NOT_JUDGED : VERDICT_FAILED;
            doubt = doubt.length > 0 ? doubt : own;
        }
        note_failure(run, summary, i, state);
        listed += state != VERDICT_FAILED;
        first_new = state != VERDICT_FAILED || first_new != SIM_NONE ? first_new : i;
    }
    if (listed == 0) {
        run->message = print_text("%s", summary->message);
    } else if (first_new == SIM_NONE) {
        accept_failures(run, summary, doubt.bytes);
    } else {
        const struct failure failure = run_summary_failure(summary, first_new);
        run->message = print_text("%s", failure.message);
        run->status = failure.status;
        snprintf(run->failed_by, sizeof run->failed_by, "%s", caveat_failure_word(failure.kind));
    }
}

/* A run that passes by itself fails if one of its metrics has moved too far. */
static void hold_against_baseline(struct test_suite *suite, struct test_run *run)
{
    if (suite->options.baseline == NULL || run->metrics == NULL) {
        return;
    }
    char *breach =
        test_baseline_compare(suite->options.baseline, suite, (uint32_t)(run - suite->runs));
    if (breach == NULL || run->outcome != TEST_PASSED) {
        free(breach);
        return;
    }
    run->status = COMMAND_FAILED;
    run->outcome = TEST_FAILED;
    run->message = breach;
    snprintf(run->failed_by, sizeof run->failed_by, "tolerance");
}

/* Gives a run the result of its message, for a crash, a limit or a tolerance. */
static void explain_by_message(struct test_run *run)
{
    const struct verdict_result result = {.kind = VERDICT_RUN,
                                          .state = run->known ? VERDICT_KNOWN
                                                              : command_results_state(run->status),
                                          .is_required = true};
    verdict_add(&run->results, result, "", run->message);
}

static void take_run(struct test_suite *suite, struct test_run *run, const struct job_end *end)
{
    struct run_summary summary;
    struct service_crash crash;
    bool whole = run_summary_take(end->output, end->length, &summary) && !end->timed_out;
    /* What a job can end with by itself; a sanitizer, a signal or an odd status is a defect. */
    bool proper = whole ? end->status == summary.status : end->status == COMMAND_WRONG_INPUT;
    run->done = true;
    run->was_interrupted = end->interrupted;
    run->cpu_seconds = end->cpu_seconds;
    run->wall_seconds = end->wall_seconds;
    run->status = end->timed_out ? COMMAND_UNKNOWN : proper ? end->status : COMMAND_DEFECT;
    run->outcome = test_outcome_of(run->status);
    if (end->status == TEST_CHILD_SKIPPED && !whole) {
        run->status = COMMAND_HELD;
        run->outcome = TEST_SKIPPED;
    }
    if (whole) {
        run->seed = summary.seed;
        run->has_hash = true;
        memcpy(run->hash, summary.hash, sizeof run->hash);
        memcpy(run->failed_by, summary.failed_by, sizeof run->failed_by);
        run->scale = summary.scale;
        scale_note_join(&suite->scale, summary.scale);
        run->caveats = run_summary_caveats(&summary);
        run->draws = summary.draws;
        run->events = summary.events;
        run->simulated_ns = summary.simulated_ns;
        run->downtime_ns = summary.downtime_ns;
        run->moments = summary.moments;
        if (summary.json_length > 0) {
            run->metrics = print_text("%s", summary.json);
        }
        if (summary.extra_length == sizeof *run->evidence) {
            run->evidence = malloc(sizeof *run->evidence);
            SIM_ASSERT(run->evidence != NULL);
            memcpy(run->evidence, summary.extra, sizeof *run->evidence);
        }
    }
    if (end->said[0] != 0) {
        run->said = print_text("%s", end->said);
    }
    if (!whole && !end->timed_out && service_crash_read(end->said, &crash)) {
        take_crash(suite, run, &crash);
    } else if (run->outcome != TEST_PASSED && run->outcome != TEST_SKIPPED) {
        if (whole && proper && summary.message[0] != 0) {
            take_obstacles(suite, run, &summary);
        } else {
            run->message = why_ended(suite, end);
        }
        run->report = whole && summary.report_length > 0 ? print_text("%s", summary.report) : NULL;
    }
    hold_against_baseline(suite, run);
    if (run->message != NULL && run->results.count == 0) {
        explain_by_message(run);
    }
    suite->runs_bad += run->outcome != TEST_PASSED && run->outcome != TEST_SKIPPED;
    suite->runs_done++;
}

/* What a child wrote before it broke is an artifact too. */
static void keep_said(const struct test_run *run, const char *said)
{
    char *path = print_text("%s/stderr.txt", run->draft->path);
    if (said[0] != 0) {
        (void)output_write_text(path, said);
    }
    free(path);
}

static void close_draft(struct test_run *run)
{
    if (run->draft != NULL) {
        artifact_draft_close(run->draft);
        free(run->draft);
        run->draft = NULL;
    }
}

/* Moves the artifacts of a repeat into the run's folder, and sets `artifacts` if that succeeds. Scripts
 * rely on the folder's name, so it is an earlier and different failure that gets another name. */
static void keep_artifacts(const struct test_suite *suite, uint32_t index)
{
    struct test_run *run = &suite->runs[index];
    char *folder = artifacts_path(suite, index);
    enum artifact_result result = artifact_draft_move(run->draft, folder);
    while (result == ARTIFACT_DIFFERS && artifact_folder_set_aside(folder)) {
        result = artifact_draft_move(run->draft, folder);
    }
    if (result == ARTIFACT_KEPT) {
        run->artifacts = folder;
    } else {
        free(folder);
    }
}

static void take_repeat(struct test_suite *suite, uint32_t index, const struct job_end *end)
{
    struct test_run *run = &suite->runs[index];
    struct run_summary summary;
    bool whole = run_summary_take(end->output, end->length, &summary) && !end->timed_out;
    char *note = NULL;
    /* A repeat that could not write its files, or was stopped, leaves only stubs. */
    const bool is_lost =
        whole ? summary.has_lost_output : end->interrupted || end->status == COMMAND_WRONG_INPUT;
    if (!is_lost) {
        keep_said(run, end->said);
        keep_artifacts(suite, index);
    }
    close_draft(run);

    if (whole && run->has_hash && strcmp(summary.hash, run->hash) != 0) {
        note = print_text("does not repeat: the hash was %s, and %s the second time", run->hash,
                          summary.hash);
    } else if (whole != run->has_hash && !end->timed_out && !is_lost &&
               run->status != COMMAND_UNKNOWN) {
        note = print_text("does not repeat: it came to its end only the %s time",
                          whole ? "second" : "first");
    }
    if (note != NULL) {
        run->known = false;
        run->status = COMMAND_DEFECT;
        run->outcome = TEST_DEFECT;
        free(run->message);
        run->message = note;
        explain_by_message(run);
    } else if ((is_lost || (whole && summary.status != run->status)) && end->said[0] != 0) {
        /* The outcome stands; what could not be written is said. */
        free(run->said);
        run->said = print_text("%s", end->said);
    }
}

/* Makes the repeat of a run that did not pass. */
static void order_repeat(struct test_suite *suite, uint32_t index)
{
    struct test_run *run = &suite->runs[index];
    bool wanted =
        run->outcome == TEST_FAILED || run->outcome == TEST_UNKNOWN || run->outcome == TEST_DEFECT;
    if (suite->options.artifacts == NULL || !wanted) {
        return;
    }
    run->draft = checked_calloc(1, sizeof *run->draft);
    if (artifact_draft_open(run->draft, suite->options.artifacts)) {
        add_job(suite, &(struct test_job){.run = index, .repeat = true});
    } else {
        close_draft(run);
    }
}

/* The further seeds of an item whose first run is there. */
static void order_seeds(struct test_suite *suite, uint32_t first)
{
    uint32_t item = suite->runs[first].item, last = first;
    bool decides = suite->runs[first].draws > 0 || !suite->runs[first].has_hash;
    bool hopeless =
        suite->runs[first].outcome == TEST_ERROR || suite->runs[first].outcome == TEST_SKIPPED;
    uint64_t at = 0;
    if (!next_seed(suite, &suite->items[item], &at)) {
        return;
    }
    while (next_seed(suite, &suite->items[item], &at)) {
        if (!decides || hopeless) {
            suite->items[item].seeds_skipped++;
        } else {
            add_run(suite, item, suite->options.seed_first + (int64_t)at - 1, last);
            last = suite->run_count - 1;
        }
    }
}

/* Brings the jobs that have just been added before those that have not begun. */
static void bring_forward(struct test_suite *suite)
{
    uint32_t added = suite->jobs_added, from = suite->job_count - added;
    if (added == 0) {
        return;
    }
    SIM_ASSERT(suite->jobs_begun <= from);
    struct test_job *moved = calloc(added, sizeof *moved);
    SIM_ASSERT(moved != NULL);
    memcpy(moved, suite->jobs + from, added * sizeof *moved);
    memmove(suite->jobs + suite->jobs_begun + added, suite->jobs + suite->jobs_begun,
            (from - suite->jobs_begun) * sizeof *moved);
    memcpy(suite->jobs + suite->jobs_begun, moved, added * sizeof *moved);
    free(moved);
    suite->jobs_added = 0;
}

static void report_item(struct test_suite *suite, uint32_t item)
{
    if (!suite->items[item].reported) {
        suite->items[item].reported = true;
        suite->options.item_done(suite->options.context, suite, item);
    }
}

/* T2. After a signal what is whole is reported, whatever is missing before it. */
static void report_items(struct test_suite *suite, bool all)
{
    for (; suite->items_reported < suite->item_count; suite->items_reported++) {
        bool whole = suite->items[suite->items_reported].pending == 0;
        if (whole) {
            report_item(suite, suite->items_reported);
        } else if (!all) {
            return;
        }
    }
}

static void report_overdue(void *context)
{
    struct test_suite *suite = context;
    double now = wall_clock_seconds();
    for (uint32_t i = suite->items_reported; i < suite->item_count; i++) {
        if (suite->items[i].pending == 0 && now - suite->items[i].ended_at >= TEST_TURN_SECONDS) {
            report_item(suite, i);
        }
    }
}

/* A run, or the repeat of one, is over. */
static void take_end(struct test_suite *suite, const struct test_job *job,
                     const struct job_end *end)
{
    if (job->repeat) {
        take_repeat(suite, job->run, end);
        return;
    }
    take_run(suite, &suite->runs[job->run], end);
    if (end->after_signal) {
        return;
    }
    order_repeat(suite, job->run);
    if (suite->items[suite->runs[job->run].item].first_run == job->run) {
        order_seeds(suite, job->run);
    }
}

/* The first job of a sweep has found that it is one, a share has ended, or all have been concluded (T5). */
static void take_sweep(struct test_suite *suite, struct test_job job, const struct job_end *end)
{
    struct test_run *run = &suite->runs[job.run];
    uint32_t count = shares_of(suite);
    if (job.part == TEST_WHOLE) {
        run->sweep = calloc(1, sizeof *run->sweep);
        SIM_ASSERT(run->sweep != NULL);
        sweep_shares_begin(run->sweep, count);
        job.part = TEST_SHARE;
        for (job.share = 0; job.share < count; job.share++) {
            add_job(suite, &job);
        }
        return;
    }
    struct sweep_shares *sweep = run->sweep;
    if (job.part == TEST_SHARE) {
        if (!sweep_shares_take(sweep, end)) {
            return;
        }
        if (!sweep->other) {
            job.part = TEST_CONCLUSION;
            add_job(suite, &job);
            return;
        }
        end = &sweep->end;
    }
    struct job_end whole = *end;
    whole.cpu_seconds = sweep->cpu_seconds;
    whole.wall_seconds = sweep->wall_seconds;
    run->sweep = NULL;
    take_end(suite, &job, &whole);
    sweep_shares_free(sweep);
    free(sweep);
}

static bool done(void *context, uint32_t index, const struct job_end *end)
{
    struct test_suite *suite = context;
    struct test_job job = suite->jobs[index];
    uint32_t item = suite->runs[job.run].item;
    if (job.part != TEST_WHOLE || end->status == TEST_CHILD_SWEEPS) {
        take_sweep(suite, job, end);
    } else {
        take_end(suite, &job, end);
    }
    SIM_ASSERT(suite->items[item].pending > 0);
    suite->items[item].pending--;
    suite->items[item].ended_at = wall_clock_seconds();
    if (suite->options.run_done != NULL) {
        suite->options.run_done(suite->options.context, suite);
    }
    bring_forward(suite);
    report_items(suite, false);
    return true;
}

/* ---- planning ----------------------------------------------------------------------------------------------------------------- */

/* Which files have several cells is found out in jobs (T1). */
struct plan {
    struct test_suite *suite;
    uint32_t *candidates;  /* files */
    uint32_t *cell_counts; /* by file */
};

static int count_cells(void *context, uint32_t index, FILE *out)
{
    const struct plan *plan = context;
    const struct scenario_files *files = plan->suite->options.files;
    return test_child_count_cells(files->items[plan->candidates[index]].path, out);
}

static bool take_count(void *context, uint32_t index, const struct job_end *end)
{
    struct plan *plan = context;
    /* One that cannot be read is an item all the same, and says so when it is run. */
    if (end->status == COMMAND_HELD) {
        plan->cell_counts[plan->candidates[index]] = (uint32_t)strtoul(end->output, NULL, 10);
    }
    return true;
}

static bool is_wanted(const struct test_suite *suite, const char *name, const char *file)
{
    const char *filter = suite->options.filter, *slash = strrchr(file, '/');
    size_t before = slash != NULL ? (size_t)(slash + 1 - file) : 0;
    /* The name, or what is left of it without the folder. */
    return filter == NULL || fnmatch(filter, name, 0) == 0 ||
           fnmatch(filter, name + before, 0) == 0;
}

static void add_item(struct test_suite *suite, const struct scenario_file *file, bool may_vary,
                     struct scenario_cells *cells, uint32_t cell, uint64_t *unit)
{
    struct test_item item = {
        .file = file->path,
        .walked = file->walked,
        .may_vary = may_vary,
        .cells = cells,
        .cell = cell,
        .first_run = SIM_NONE,
    };
    char *path = utf8_repair(file->path);
    item.name = cells != NULL ? print_text("%s [%s]", path, scenario_cell_text(cells, cell))
                              : print_text("%s", path);
    free(path);
    if (!is_wanted(suite, item.name, file->path)) {
        suite->filtered++;
        free(item.name);
        return;
    }
    if (suite->options.scale > 1) { /* so a baseline keeps scaled and exact runs apart */
        char *plain = item.name;
        item.name = suite->options.scale == SCALE_AUTO
                        ? print_text("%s scale auto", plain)
                        : print_text("%s scale %lld", plain, (long long)suite->options.scale);
        free(plain);
    }
    item.unit = (uint32_t)(*unit % suite->options.shard_count);
    uint64_t at = 0, seeds = seeds_of(&suite->options), mine = 0;
    for (uint32_t i = 0; i < suite->options.shard_count; i++) {
        mine += is_of_this_shard(suite, *unit + i) && i < seeds;
    }
    *unit += seeds;
    if (mine == 0) {
        suite->other_shards++;
        free(item.name);
        return;
    }
    suite->items = grow(suite->items, suite->item_count, &suite->item_capacity, sizeof item);
    suite->items[suite->item_count++] = item;
    bool has = next_seed(suite, &item, &at);
    SIM_ASSERT(has);
    add_run(suite, suite->item_count - 1, suite->options.seed_first + (int64_t)at - 1, SIM_NONE);
}

static void add_file(struct test_suite *suite, const struct scenario_file *file, bool may_vary,
                     uint32_t cell_count, uint64_t *unit)
{
    struct scenario_cells *cells = NULL;
    if (cell_count > 1) {
        struct diagnostics *diagnostics = diagnostics_new();
        cells = scenario_cells_load_file(file->path, NULL, diagnostics);
        diagnostics_free(diagnostics);
    }
    if (cells == NULL) {
        add_item(suite, file, may_vary, NULL, 0, unit);
        return;
    }
    suite->cells[suite->cells_count++] = cells;
    for (uint32_t cell = 0; cell < scenario_cells_count(cells); cell++) {
        add_item(suite, file, may_vary, cells, cell, unit);
    }
}

int test_suite_plan(struct test_suite *suite, const struct test_suite_options *options)
{
    const struct scenario_files *files = options->files;
    *suite = (struct test_suite){.options = *options};
    struct plan plan = {.suite = suite};
    uint32_t candidate_count = 0;
    uint64_t unit = 0;
    SIM_ASSERT(options->shard < options->shard_count);
    plan.candidates = calloc(files->count + 1, sizeof *plan.candidates);
    plan.cell_counts = calloc(files->count + 1, sizeof *plan.cell_counts);
    suite->cells = calloc(files->count + 1, sizeof(struct scenario_cells *));
    SIM_ASSERT(plan.candidates != NULL && plan.cell_counts != NULL && suite->cells != NULL);
    for (uint32_t i = 0; i < files->count; i++) {
        if (varying_is_possible(files->items[i].path, NULL, 0)) {
            plan.cell_counts[i] = 1;
            plan.candidates[candidate_count++] = i;
        }
    }
    int signal_number = candidate_count == 0 ? 0
                                             : jobs_run(&(struct jobs_options){
                                                   .count = candidate_count,
                                                   .parallel = options->parallel,
                                                   .wall_limit = options->wall_limit,
                                                   .work = count_cells,
                                                   .done = take_count,
                                                   .context = &plan,
                                               });
    for (uint32_t i = 0; i < files->count && signal_number == 0; i++) {
        add_file(suite, &files->items[i], plan.cell_counts[i] > 0, plan.cell_counts[i], &unit);
    }
    free(plan.candidates);
    free(plan.cell_counts);
    return signal_number;
}

int test_suite_run(struct test_suite *suite)
{
    suite->jobs_added = 0;
    int signal_number = jobs_run(&(struct jobs_options){
        .parallel = suite->options.parallel,
        .wall_limit = suite->options.wall_limit,
        .cpu_limit = suite->options.cpu_limit,
        .any_order = true,
        .tick = suite->options.strict_order ? NULL : report_overdue,
        .work = work,
        .done = done,
        .context = suite,
        .count_now = &suite->job_count,
        .begun = &suite->jobs_begun,
        .done_after_signal = true,
    });
    report_items(suite, true);
    return signal_number;
}

/* Appends the result of a run that has not passed. */
static void add_result(struct command_results *results, const struct test_suite *suite,
                       uint32_t index)
{
    const struct test_run *run = &suite->runs[index];
    struct verdict_result result = {.kind = VERDICT_RUN, .is_evidence = true, .seen = run->done};
    char *name = test_suite_run_name(suite, index);
    if (run->known) {
        result.state = VERDICT_KNOWN;
        result.is_required = true;
        verdict_add(&results->list, result, name, run->message);
    } else {
        command_results_require(results, result, run->done ? run->status : COMMAND_UNKNOWN, name,
                                run->done ? run->message : "it was not run");
    }
    free(name);
}

struct command_results test_suite_results(const struct test_suite *suite, int signal_number)
{
    struct command_results results = {0};
    const struct verdict_result whole = {.kind = VERDICT_COMMAND};
    bool is_signal_told = false;
    struct verdict_result passed = {.kind = VERDICT_RUN, .is_evidence = true};
    for (uint32_t item = 0; item < suite->item_count; item++) {
        for (uint32_t r = test_suite_first(suite, item); r != SIM_NONE;
             r = test_suite_next(suite, r)) {
            const struct test_run *run = &suite->runs[r];
            is_signal_told |= run->was_interrupted;
            if (run->done && run->outcome == TEST_PASSED) {
                passed.seen++;
            } else if (!run->done || run->outcome != TEST_SKIPPED) {
                add_result(&results, suite, r);
            }
        }
    }
    if (passed.seen > 0) {
        command_results_require(&results, passed, COMMAND_HELD, "series", "");
    }
    if (signal_number != 0 && !is_signal_told) {
        command_results_require(&results, whole, COMMAND_UNKNOWN, "", "a signal stopped it");
    } else if (results.list.count == 0 && suite->other_shards > 0) {
        command_results_require(&results,
                                (struct verdict_result){.kind = VERDICT_SHARD, .is_evidence = true},
                                COMMAND_HELD, "", "the other shards have all scenarios");
    } else if (results.list.count == 0) {
        command_results_require(&results, whole, COMMAND_UNKNOWN, "",
                                "none of the files is a scenario of its own");
    }
    return results;
}

void test_suite_free(struct test_suite *suite)
{
    for (uint32_t i = 0; i < suite->run_count; i++) {
        struct test_run *run = &suite->runs[i];
        free(run->message);
        verdict_list_close(&run->results);
        verdict_list_close(&run->caveats);
        free(run->report);
        free(run->said);
        free(run->artifacts);
        close_draft(run);
        free(run->metrics);
        free(run->evidence);
        if (run->sweep != NULL) { /* stopped by a signal */
            sweep_shares_free(run->sweep);
            free(run->sweep);
        }
    }
    for (uint32_t i = 0; i < suite->item_count; i++) {
        free(suite->items[i].name);
    }
    for (uint32_t i = 0; i < suite->cells_count; i++) {
        scenario_cells_free(suite->cells[i]);
    }
    free(suite->cells);
    free(suite->runs);
    free(suite->next_run);
    free(suite->items);
    free(suite->jobs);
    *suite = (struct test_suite){0};
}
