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
static bool run_whole(struct retest *retest, const struct scenario *scenario)
{
    char *bytes = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&bytes, &length);
    SIM_ASSERT(out != NULL);
    retest->plan.run.scenario = scenario;
    (void)run_summary_make(&retest->plan, out);

    const bool has_run =
        fclose(out) == 0 && run_summary_take(arena_copy(&retest->sketch.arena, bytes, length),
                                             length, &retest->summary);
    free(bytes);
    return has_run && retest->summary.status != COMMAND_WRONG_INPUT;
}

static uint32_t runs_allowed(const struct retest *retest, uint32_t usually)
{
    return retest->options->neighbours_max > 0 ? retest->options->neighbours_max : usually;
}

/* ---- a plan that does not fail ---- */

/* Makes the neighbour that has failed the result, and keeps its scenario among the artifacts. */
static bool show_neighbour(struct retest *retest)
{
    struct arena *arena = &retest->sketch.arena;
    struct yaml_node *finding = sketch_save(&retest->sketch);
    if (retest->survey.failing_distant > 0) {
        (void)neighbour_make_distant(&retest->sketch, retest->survey.distant_kind,
                                     retest->survey.failing_distant);
    } else {
        (void)neighbour_make(&retest->sketch, retest->evidence.failing_neighbour);
    }
    const char *text = sketch_text(&retest->sketch);
    const struct scenario *neighbour = sketch_load(&retest->sketch, stderr);
    retest->sketch.root = finding;
    retest->sketch.injected = 0;

    char *repeat = repeat_command_new(&(struct repeat_options){
        .command = "test", .file = retest->scenario->file, .no_seed = true});
    retest->plan.run.repeat = arena_print(arena, "%s --neighbours %u --artifacts failed", repeat,
                                          retest->evidence.failing_neighbour);
    free(repeat);
    return neighbour != NULL && run_whole(retest, neighbour) &&
           (retest->plan.artifacts == NULL ||
            output_write_text(arena_print(arena, "%s/neighbour.yaml", retest->plan.artifacts),
                              text));
}

/* Runs neighbours, and sets the state of the evidence (R2 to R4). */
static void search_nearby(struct retest *retest)
{
    const struct scenario_finding *stated = &retest->scenario->finding;
    struct finding_evidence *evidence = &retest->evidence;
    const bool passes = retest->summary.status == COMMAND_HELD;
    const bool trusts_fix = passes && stated->fixed_neighbours > 0 &&
                            retest->options->neighbours_max == 0 && !retest->options->records_fix;
    if (trusts_fix && stated->fixed_run != NULL &&
        strcmp(stated->fixed_run, retest->summary.hash) == 0) {
        evidence->state = FINDING_STILL_FIXED;
        return;
    }

    const uint32_t needed = trusts_fix ? RETEST_FEW : evidence->needed;
    const bool may_decide = passes && needed > 0;
    const struct survey_goal goal = {
        .symptom = stated->failure,
        .runs_max =
            runs_allowed(retest, may_decide && !trusts_fix ? SURVEY_TEST_RUNS : SURVEY_RATING_RUNS),
        .passes = may_decide ? needed : UINT32_MAX,
        .tries_distant = !trusts_fix};
    retest->survey = survey_run(&retest->runner, sketch_text(&retest->sketch), goal);

    evidence->runs = retest->survey.runs + retest->survey.failing_distant;
    evidence->passed = retest->survey.passed;
    if (retest->survey.failed > 0 || retest->survey.failing_distant > 0) {
        evidence->failing_neighbour = evidence->runs;
    } else if (retest->survey.passed < goal.passes) {
        evidence->state = FINDING_UNDECIDED;
    } else {
        evidence->state = trusts_fix ? FINDING_STILL_FIXED : FINDING_FIXED;
    }
}

/* ---- updating the file ---- */

/* Finds among the run's failures the one that the finding is about. That is the one in
 * `finding.failure`; without that key, the one in the file's heading, or else the first. Returns false
 * if the run has no such failure. */
static bool find_own_failure(const struct retest *retest, struct failure *out)
{
    const char *stated = retest->scenario->finding.failure;
    const char *text =
        retest->file_text != NULL ? strstr(retest->file_text, FINDING_FAILURE_LEAD) : NULL;
    bool is_own = false;
    for (uint32_t i = retest->summary.failure_count; i-- > 0 && !is_own;) {
        *out = run_summary_failure(&retest->summary, i);
        is_own = stated != NULL ? failure_has_same_symptom(out->signature, stated) ||
                                      failure_matches(out, stated)
                                : text != NULL && memmem(text, strcspn(text, "\n"), out->message,
                                                         strlen(out->message)) != NULL;
    }
    return is_own || (stated == NULL && retest->summary.failure_count > 0);
}

/* Gives the file anchors and a new rate. Returns false after a message if it cannot be written. */
static bool update_rate(struct retest *retest)
{
    struct trial_verdict verdict = {.run_hash = strtoull(retest->summary.hash, NULL, 16)};
    if (!find_own_failure(retest, &verdict.failure)) {
        report_add(&retest->note, "; it was not rated, since that needs its failure");
        return true;
    }

    const char *stated = retest->scenario->finding.failure;
    const struct failure_parts parts =
        failure_split(stated != NULL ? stated : verdict.failure.signature);
    const bool plan_fails = retest->evidence.failing_neighbour == 0;
    const struct anchors anchors =
        plan_fails ? anchors_add(&retest->runner, &retest->sketch, &verdict) : (struct anchors){0};
    const struct survey survey =
        survey_run(&retest->runner, sketch_text(&retest->sketch),
                   (struct survey_goal){parts.symptom, runs_allowed(retest, SURVEY_TEST_RUNS),
                                        .cost_factor = 1});
    report_add(&retest->note, "; the file now says that ");
    words_add_rate(&retest->note, &survey);

    const struct statement statement = {
        .symptom = stated == NULL ? parts.symptom : NULL,
        .run =
            plan_fails ? arena_print(&retest->sketch.arena, "%016" PRIx64, verdict.run_hash) : NULL,
        .judged = survey.failed + survey.passed,
        .failed = survey.failed,
    };
    return *retest->runner.signal != 0 || rewrite_finding(retest->scenario, retest->file_text,
                                                          &statement, plan_fails ? &anchors : NULL);
}

static bool record_fix(struct retest *retest)
{
    report_add(&retest->note, "; the fix is now recorded");
    return rewrite_finding(retest->scenario, retest->file_text,
                           &(struct statement){.fixed_run = retest->summary.hash,
                                               .fixed_passes = retest->survey.passed},
                           NULL);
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
static void add_project(const struct retest *retest, struct report_text *text)
{
    char file[PATH_MAX];
    const char *project = retest->scenario->finding.source->directory;
    if (project == NULL || project[0] != '/' || realpath(retest->scenario->file, file) == NULL) {
        return;
    }
    const size_t length = strlen(project);
    if (strncmp(file, project, length) != 0 || file[length] != '/') {
        report_add(text, "; the tested files are those of %s", project);
    }
}

static int write_result(struct retest *retest, FILE *out)
{
    struct run_summary *summary = &retest->summary;
    struct report_text text = {0};
    words_add_evidence(&text, &retest->evidence, &retest->survey,
                       summary->status != COMMAND_UNKNOWN);
    report_add(&text, "%s", retest->note.bytes);
    add_project(retest, &text);
    copy_cut(retest->evidence.sentence, sizeof retest->evidence.sentence, &text);

    if (retest->evidence.state == FINDING_UNDECIDED && summary->status == COMMAND_HELD) {
        summary->status = COMMAND_UNKNOWN;
        summary->verdict = RUN_UNKNOWN;
        (void)snprintf(summary->message, sizeof summary->message,
                       "the software has changed, and there is too little evidence of a fix");
    }
    summary->extra =
        arena_copy(&retest->sketch.arena, (const char *)&retest->evidence, sizeof retest->evidence);
    summary->extra_length = sizeof retest->evidence;
    run_summary_write(summary, out);
    return summary->status;
}

/* Decides about a finding whose plan has run, and returns the exit status. */
static int conclude(struct retest *retest, FILE *out)
{
    const struct scenario_finding *stated = &retest->scenario->finding;
    retest->evidence.has_changed =
        stated->run != NULL && strcmp(stated->run, retest->summary.hash) != 0;
    retest->evidence.failed_before = (uint32_t)stated->failed;
    retest->evidence.judged_before = (uint32_t)stated->neighbours;
    retest->evidence.needed =
        decision_passes_needed(retest->evidence.failed_before, retest->evidence.judged_before);

    x86_translator_learn_from_forks();
    if (retest->summary.verdict != RUN_FAIL && stated->failure != NULL) {
        search_nearby(retest);
    } else if (retest->summary.verdict != RUN_FAIL) {
        retest->evidence.state = FINDING_UNDECIDED;
    }

    if (retest->evidence.failing_neighbour > 0 && !show_neighbour(retest)) {
        return COMMAND_WRONG_INPUT;
    }
    if (retest->evidence.failing_neighbour > 0 && retest->summary.verdict != RUN_FAIL) {
        terminal_complain("neighbour %u does not repeat: it failed only the first time",
                          retest->evidence.failing_neighbour);
        return COMMAND_DEFECT;
    }

    if ((retest->options->rates && !update_rate(retest)) ||
        (retest->options->records_fix && retest->evidence.state == FINDING_FIXED &&
         !record_fix(retest))) {
        return COMMAND_WRONG_INPUT;
    }
    return *retest->runner.signal != 0 ? COMMAND_SIGNAL_BASE + *retest->runner.signal
                                       : write_result(retest, out);
}

int retest_finding(const struct test_finding_options *options,
                   const struct run_summary_options *plan, FILE *out)
{
    /* Runs live until the process ends, and so does what they borrow. */
    static volatile sig_atomic_t stopped_by;
    static struct scenario plain;
    static struct retest retest;
    const struct scenario *scenario = plan->run.scenario;
    if (scenario->finding.failure == NULL && !options->rates && !options->records_fix) {
        return run_summary_make(plan, out);
    }

    retest = (struct retest){options, *plan, scenario, .file_text = rewrite_read(scenario),
                             .runner = {.parallel = options->parallel,
                                        .cpu_limit = options->cpu_limit,
                                        .signal = &stopped_by}};
    sketch_from_scenario(&retest.sketch, scenario);
    sketch_set(&retest.sketch, "seed",
               arena_print(&retest.sketch.arena, "%" PRId64, scenario->seed));

    /* The evidence takes the place of the caveat that a single run gets. */
    plain = *scenario;
    plain.finding.source = NULL;
    return run_whole(&retest, &plain) ? conclude(&retest, out) : COMMAND_WRONG_INPUT;
}
