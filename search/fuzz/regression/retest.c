#include "search/fuzz/regression/retest.h"

#include "base/finding_files.h"
#include "base/terminal.h"
#include "cpu/x86/translator/translator.h"
#include "search/campaign/command_status.h"
#include "search/campaign/output_write.h"
#include "search/campaign/repeat_command.h"
#include "search/fuzz/regression/decision.h"
#include "search/fuzz/regression/neighbours.h"
#include "search/fuzz/regression/rewrite.h"
#include "search/fuzz/regression/words.h"
#include "sim/assert.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

struct retest {
    const struct test_finding_options *options;
    struct run_summary_options plan;
    const struct scenario *scenario;
    const char *file_text; /* The file before the runs, or NULL. */
    struct sketch sketch;
    struct trial_runner runner;
    struct run_summary summary; /* That of the run which is the result. */
    struct finding_evidence evidence;
    struct survey survey;
    struct report_text note; /* What was written to the file. */
};

/* Runs a scenario in this process, and makes it the result. Returns false if it could not run. */
static bool run_whole(struct retest *t, const struct scenario *scenario)
{
    char *bytes = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&bytes, &length);
    SIM_ASSERT(out != NULL);
    t->plan.run.scenario = scenario;
    (void)run_summary_make(&t->plan, out);

    const bool has_run =
        fclose(out) == 0 &&
        run_summary_take(arena_copy(&t->sketch.arena, bytes, length), length, &t->summary);
    free(bytes);
    return has_run && t->summary.status != COMMAND_WRONG_INPUT;
}

static uint32_t runs_allowed(const struct retest *t, uint32_t usually)
{
    return t->options->neighbours_max > 0 ? t->options->neighbours_max : usually;
}

/* ---- a plan that does not fail ---- */

/* Makes the neighbour that has failed the result, and keeps its scenario among the artifacts. */
static bool show_neighbour(struct retest *t)
{
    struct arena *arena = &t->sketch.arena;
    struct yaml_node *finding = sketch_save(&t->sketch);
    if (t->survey.failing_distant > 0) {
        (void)neighbour_make_distant(&t->sketch, t->survey.distant_kind, t->survey.failing_distant);
    } else {
        (void)neighbour_make(&t->sketch, t->evidence.failing_neighbour);
    }
    const char *text = sketch_text(&t->sketch);
    const struct scenario *neighbour = sketch_load(&t->sketch, stderr);
    t->sketch.root = finding;
    t->sketch.injected = 0;

    char *repeat = repeat_command_new(
        &(struct repeat_options){.command = "test", .file = t->scenario->file, .no_seed = true});
    t->plan.run.repeat = arena_print(arena, "%s --neighbours %u --artifacts failed", repeat,
                                     t->evidence.failing_neighbour);
    free(repeat);
    return neighbour != NULL && run_whole(t, neighbour) &&
           (t->plan.artifacts == NULL ||
            output_write_text(arena_print(arena, "%s/neighbour.yaml", t->plan.artifacts), text));
}

/* Runs neighbours, and sets the state of the evidence (R2 to R4). */
static void search_nearby(struct retest *t)
{
    const struct scenario_finding *stated = &t->scenario->finding;
    struct finding_evidence *evidence = &t->evidence;
    const bool passes = t->summary.status == COMMAND_HELD;
    const bool trusts_fix = passes && stated->fixed_neighbours > 0 &&
                            t->options->neighbours_max == 0 && !t->options->records_fix;
    if (trusts_fix && stated->fixed_run != NULL &&
        strcmp(stated->fixed_run, t->summary.hash) == 0) {
        evidence->state = FINDING_STILL_FIXED;
        return;
    }

    const uint32_t needed = trusts_fix ? RETEST_FEW : evidence->needed;
    const bool may_decide = passes && needed > 0;
    const struct survey_goal goal = {
        .symptom = stated->failure,
        .runs_max =
            runs_allowed(t, may_decide && !trusts_fix ? SURVEY_TEST_RUNS : SURVEY_RATING_RUNS),
        .passes = may_decide ? needed : UINT32_MAX,
        .tries_distant = !trusts_fix};
    t->survey = survey_run(&t->runner, sketch_text(&t->sketch), goal);

    evidence->runs = t->survey.runs + t->survey.failing_distant;
    evidence->passed = t->survey.passed;
    if (t->survey.failed > 0 || t->survey.failing_distant > 0) {
        evidence->failing_neighbour = evidence->runs;
    } else if (t->survey.passed < goal.passes) {
        evidence->state = FINDING_UNDECIDED;
    } else {
        evidence->state = trusts_fix ? FINDING_STILL_FIXED : FINDING_FIXED;
    }
}

/* ---- updating the file ---- */

/* Finds the failure that the file states or, without that, whose message its text has; else the first.
 * Returns false if the run lacks the stated one. */
static bool find_own_failure(const struct retest *t, struct failure *out)
{
    const char *stated = t->scenario->finding.failure;
    const char *text = t->file_text != NULL ? strstr(t->file_text, FINDING_FAILURE_LEAD) : NULL;
    bool is_own = false;
    for (uint32_t i = t->summary.failure_count; i-- > 0 && !is_own;) {
        *out = run_summary_failure(&t->summary, i);
        is_own = stated != NULL ? failure_has_same_symptom(out->signature, stated) ||
                                      failure_matches(out, stated)
                                : text != NULL && memmem(text, strcspn(text, "\n"), out->message,
                                                         strlen(out->message)) != NULL;
    }
    return is_own || (stated == NULL && t->summary.failure_count > 0);
}

/* Gives the file anchors and a new rate. Returns false after a message if it cannot be written. */
static bool rate(struct retest *t)
{
    struct trial_verdict verdict = {.run_hash = strtoull(t->summary.hash, NULL, 16)};
    if (!find_own_failure(t, &verdict.failure)) {
        report_add(&t->note, "; it was not rated, since that needs its failure");
        return true;
    }

    const char *stated = t->scenario->finding.failure;
    const struct failure_parts parts =
        failure_split(stated != NULL ? stated : verdict.failure.signature);
    const bool plan_fails = t->evidence.failing_neighbour == 0;
    const struct anchors anchors =
        plan_fails ? anchors_add(&t->runner, &t->sketch, &verdict) : (struct anchors){0};
    const struct survey survey = survey_run(
        &t->runner, sketch_text(&t->sketch),
        (struct survey_goal){parts.symptom, runs_allowed(t, SURVEY_TEST_RUNS), .cost_factor = 1});
    report_add(&t->note, "; the file now says that ");
    words_add_rate(&t->note, &survey);

    const struct statement statement = {
        .symptom = stated == NULL ? parts.symptom : NULL,
        .run = plan_fails ? arena_print(&t->sketch.arena, "%016" PRIx64, verdict.run_hash) : NULL,
        .judged = survey.failed + survey.passed,
        .failed = survey.failed,
    };
    return *t->runner.signal != 0 ||
           rewrite_finding(t->scenario, t->file_text, &statement, plan_fails ? &anchors : NULL);
}

static bool record_fix(struct retest *t)
{
    report_add(&t->note, "; the fix is now recorded");
    return rewrite_finding(
        t->scenario, t->file_text,
        &(struct statement){.fixed_run = t->summary.hash, .fixed_passes = t->survey.passed}, NULL);
}

/* ---- the result ---- */

/* Copies as many whole characters of a text as fit. */
static void copy_cut(char *out, size_t capacity, const struct report_text *text)
{
    size_t length = MIN(text->length, capacity - 1);
    while ((text->bytes[length] & 0xc0) == 0x80) {
        length--;
    }
    *(char *)mempcpy(out, text->bytes, length) = '\0';
}

/* Names the folder whose files were tested, unless the finding lies in it or below it. */
static void add_project(const struct retest *t, struct report_text *text)
{
    char file[PATH_MAX];
    const char *project = t->scenario->finding.source->directory;
    if (project == NULL || project[0] != '/' || realpath(t->scenario->file, file) == NULL) {
        return;
    }
    const size_t length = strlen(project);
    if (strncmp(file, project, length) != 0 || file[length] != '/') {
        report_add(text, "; the tested files are those of %s", project);
    }
}

static int write_result(struct retest *t, FILE *out)
{
    struct run_summary *summary = &t->summary;
    struct report_text text = {0};
    words_add_evidence(&text, &t->evidence, &t->survey, summary->status != COMMAND_UNKNOWN);
    report_add(&text, "%s", t->note.bytes);
    add_project(t, &text);
    copy_cut(t->evidence.sentence, sizeof t->evidence.sentence, &text);

    if (t->evidence.state == FINDING_UNDECIDED && summary->status == COMMAND_HELD) {
        summary->status = COMMAND_UNKNOWN;
        summary->verdict = RUN_UNKNOWN;
        (void)snprintf(summary->message, sizeof summary->message,
                       "the software has changed, and there is too little evidence of a fix");
    }
    summary->extra = arena_copy(&t->sketch.arena, (const char *)&t->evidence, sizeof t->evidence);
    summary->extra_length = sizeof t->evidence;
    run_summary_write(summary, out);
    return summary->status;
}

/* Decides about a finding whose plan has run, and returns the exit status. */
static int conclude(struct retest *t, FILE *out)
{
    const struct scenario_finding *stated = &t->scenario->finding;
    t->evidence.has_changed = stated->run != NULL && strcmp(stated->run, t->summary.hash) != 0;
    t->evidence.failed_before = (uint32_t)stated->failed;
    t->evidence.judged_before = (uint32_t)stated->neighbours;
    t->evidence.needed =
        decision_passes_needed(t->evidence.failed_before, t->evidence.judged_before);

    x86_translator_learn_from_forks();
    if (t->summary.verdict != RUN_FAIL && stated->failure != NULL) {
        search_nearby(t);
    } else if (t->summary.verdict != RUN_FAIL) {
        t->evidence.state = FINDING_UNDECIDED;
    }

    if (t->evidence.failing_neighbour > 0 && !show_neighbour(t)) {
        return COMMAND_WRONG_INPUT;
    }
    if (t->evidence.failing_neighbour > 0 && t->summary.verdict != RUN_FAIL) {
        terminal_complain("neighbour %u does not repeat: it failed only the first time",
                          t->evidence.failing_neighbour);
        return COMMAND_DEFECT;
    }

    if ((t->options->rates && !rate(t)) ||
        (t->options->records_fix && t->evidence.state == FINDING_FIXED && !record_fix(t))) {
        return COMMAND_WRONG_INPUT;
    }
    return *t->runner.signal != 0 ? COMMAND_SIGNAL_BASE + *t->runner.signal : write_result(t, out);
}

int retest_finding(const struct test_finding_options *options,
                   const struct run_summary_options *plan, FILE *out)
{
    /* Runs live until the process ends, and so does what they borrow. */
    static volatile sig_atomic_t stopped_by;
    static struct scenario plain;
    static struct retest t;
    const struct scenario *scenario = plan->run.scenario;
    if (scenario->finding.failure == NULL && !options->rates && !options->records_fix) {
        return run_summary_make(plan, out);
    }

    t = (struct retest){options, *plan, scenario, .file_text = rewrite_read(scenario),
                        .runner = {.parallel = options->parallel,
                                   .cpu_limit = options->cpu_limit,
                                   .signal = &stopped_by}};
    sketch_from_scenario(&t.sketch, scenario);
    sketch_set(&t.sketch, "seed", arena_print(&t.sketch.arena, "%" PRId64, scenario->seed));

    /* The evidence takes the place of the caveat that a single run gets. */
    plain = *scenario;
    plain.finding.source = NULL;
    return run_whole(&t, &plain) ? conclude(&t, out) : COMMAND_WRONG_INPUT;
}
