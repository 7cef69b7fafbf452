/* cli/campaign/test.c - `orrery test PATH...`: runs scenarios and folders of them, each run in a process of its own, for people and for CI. */
#include <argp.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/output_check.h"
#include "cli/base/shipped_scenario.h"
#include "cli/campaign/campaign_options.h"
#include "language/schema/schema_finding.h"
#include "search/campaign/player_output.h"
#include "search/campaign/test_documents.h"
#include "search/campaign/test_print.h"
#include "search/campaign/wall_clock.h"
#include "search/fuzz/regression/retest.h"
#include "sim/assert.h"

struct test_arguments {
    struct test_suite_options suite;
    struct scenario_files files;
    const char *junit, *json, *artifacts, *baseline, *write_baseline;
    struct tolerance *tolerances;
    uint32_t tolerance_count;
    bool tap, player;
    bool bad_path;       /* one of the arguments is not there */
    const char *shipped; /* the first argument that stands for shipped examples, or NULL */
};

enum {
    OPTION_JOBS = 'j',
    OPTION_SEEDS = 256,
    OPTION_JUNIT,
    OPTION_TAP,
    OPTION_JSON,
    OPTION_ARTIFACTS,
    OPTION_PLAYER,
    OPTION_SHARD,
    OPTION_WALL_LIMIT,
    OPTION_CPU_LIMIT,
    OPTION_FILTER,
    OPTION_SCALE,
    OPTION_BASELINE,
    OPTION_WRITE_BASELINE,
    OPTION_TOLERANCE,
    OPTION_STRICT,
    OPTION_NEIGHBOURS,
    OPTION_RATE,
    OPTION_RECORD_FIX,
};

static const struct argp_option options[] = {
    {NULL, 0, NULL, 0, "Input:", 1},
    {"seeds", OPTION_SEEDS, "A..B", 0,
     "run each scenario with the seeds A to B; one without randomness runs once", 0},
    {"scale", OPTION_SCALE, "N", 0, COMMAND_LINE_SCALE_HELP, 0},
    {"filter", OPTION_FILTER, "GLOB", 0,
     "only scenarios whose name matches, with or without its folder, as in 'drain*'", 0},
    {"shard", OPTION_SHARD, "I/N", 0, "run only the I-th of N shards, for parallel CI jobs", 0},
    {"jobs", OPTION_JOBS, "N", 0, "run N at once; default: as many as there are processors", 0},
    {"cpu-limit", OPTION_CPU_LIMIT, "T", 0,
     "stop a run after this much CPU time, as in 60s; its verdict is UNKNOWN", 0},
    {"wall-limit", OPTION_WALL_LIMIT, "T", 0,
     "the same for elapsed time, which depends on the load of the machine", 0},
    {"strict", OPTION_STRICT, NULL, 0,
     "make a PASS UNKNOWN if it has a remark that its scenario does not accept", 0},
    {NULL, 0, NULL, 0, "Output:", 2},
    {"tap", OPTION_TAP, NULL, 0, "print TAP version 13 instead of the usual lines", 0},
    {"junit", OPTION_JUNIT, "OUT", 0, "write JUnit XML", 0},
    {"json", OPTION_JSON, "OUT", 0, "write results and all metrics as JSON", 0},
    {"artifacts", OPTION_ARTIFACTS, "DIR", 0,
     "repeat each run that does not pass, with recording, captures and reports in a folder of its "
     "own below DIR",
     0},
    {"player", OPTION_PLAYER, NULL, 0,
     "with --artifacts: add a page that plays the run in a browser, and holds the whole scenario",
     0},
    {NULL, 0, NULL, 0, "Metrics over time:", 3},
    {"baseline", OPTION_BASELINE, "FILE", 0,
     "list the metrics that differ from the baseline FILE, and accept its known failures", 0},
    {"tolerance", OPTION_TOLERANCE, "[METRIC=]LIMIT", 0,
     "fail a run whose metric has moved further from the baseline, as in 10%, '*.away=5%' or "
     "move.downtime=20ms; may be repeated",
     0},
    {"write-baseline", OPTION_WRITE_BASELINE, "FILE", 0,
     "write all metrics to FILE; with --filter or --shard its other runs stay", 0},
    {NULL, 0, NULL, 0, "Saved findings:", 4},
    {"neighbours", OPTION_NEIGHBOURS, "N", 0,
     "run at most N similar plans to decide whether a finding is fixed, even if a fix is recorded; "
     "default: 200",
     0},
    {"rate", OPTION_RATE, NULL, 0,
     "update the file of each finding that fails: tie its faults to the software's progress, and "
     "count its failing neighbours",
     0},
    {"record-fix", OPTION_RECORD_FIX, NULL, 0,
     "note in the file of each fixed finding that it is, so that later tests run few neighbours",
     0},
    {NULL, 0, NULL, 0, "Help:", -1},
    {0},
};

/* ---- options ------------------------------------------------------------------------------------------------------------------- */

static void take_tolerance(struct argp_state *state, struct test_arguments *a, const char *text)
{
    char why[QUANTITY_ERROR_BYTES];
    if (!tolerance_parse(text, &a->tolerances[a->tolerance_count++], why)) {
        argp_error(state, "--tolerance %s: %s", text, why);
    }
}

static error_t parse_finding_option(int key, const char *arg, struct argp_state *state,
                                    struct test_finding_options *findings)
{
    if (key == OPTION_NEIGHBOURS) {
        const uint64_t count = command_line_count(state, "neighbours", arg);
        if (count < 1 || count > FINDING_NEIGHBOURS_MAX) {
            argp_error(state, "--neighbours %s: must be from 1 to %d", arg, FINDING_NEIGHBOURS_MAX);
        }
        findings->neighbours_max = (uint32_t)count;
    } else if (key == OPTION_RATE) {
        findings->rates = true;
    } else if (key == OPTION_RECORD_FIX) {
        findings->records_fix = true;
    } else {
        return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

static void check_together(struct argp_state *state, const struct test_arguments *a)
{
    const struct test_finding_options *findings = &a->suite.findings;
    if (a->tolerance_count > 0 && a->baseline == NULL) {
        argp_error(state, "--tolerance goes with --baseline FILE");
    }
    if (a->player && a->artifacts == NULL) {
        argp_error(state, "--player goes with --artifacts DIR");
    }
    if ((findings->rates || findings->records_fix) &&
        (a->suite.has_seeds || a->artifacts != NULL)) {
        argp_error(state, "--rate and --record-fix go with neither --seeds nor --artifacts");
    }
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct test_arguments *a = state->input;
    switch (key) {
    case OPTION_JOBS:
        a->suite.parallel = campaign_options_jobs(state, arg);
        return 0;
    case OPTION_SEEDS:
        campaign_options_seeds(state, arg, &a->suite.seed_first, &a->suite.seed_last);
        a->suite.has_seeds = true;
        return 0;
    case OPTION_SCALE:
        a->suite.scale = command_line_scale(state, arg).value;
        return 0;
    case OPTION_SHARD:
        campaign_options_shard(state, arg, &a->suite.shard, &a->suite.shard_count);
        return 0;
    case OPTION_WALL_LIMIT:
        a->suite.wall_limit = campaign_options_seconds(state, "wall-limit", arg);
        return 0;
    case OPTION_CPU_LIMIT:
        a->suite.cpu_limit = campaign_options_seconds(state, "cpu-limit", arg);
        return 0;
    case OPTION_FILTER:
        a->suite.filter = arg;
        return 0;
    case OPTION_JUNIT:
        a->junit = arg;
        return 0;
    case OPTION_STRICT:
        a->suite.is_strict = true;
        return 0;
    case OPTION_TAP:
        a->tap = true;
        return 0;
    case OPTION_JSON:
        a->json = arg;
        return 0;
    case OPTION_ARTIFACTS:
        a->artifacts = arg;
        return 0;
    case OPTION_PLAYER:
        a->player = true;
        return 0;
    case OPTION_BASELINE:
        a->baseline = arg;
        return 0;
    case OPTION_WRITE_BASELINE:
        a->write_baseline = arg;
        return 0;
    case OPTION_TOLERANCE:
        take_tolerance(state, a, arg);
        return 0;
    case ARGP_KEY_ARG:
        arg = shipped_scenario_or_folder(arg, &a->shipped);
        if (!scenario_files_add(&a->files, arg)) {
            a->bad_path = true;
        }
        return 0;
    case ARGP_KEY_END:
        if (a->files.count == 0 && !a->bad_path) {
            argp_error(state, "which scenarios, or folders of scenarios?");
        }
        check_together(state, a);
        return 0;
    default:
        return parse_finding_option(key, arg, state, &a->suite.findings);
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .args_doc = "PATH...",
    .doc = "Run scenarios, and every *.yaml below folders, each run in a process of its own.\vA "
           "scenario that varies is run in each of its cells. Files in folders that have neither a "
           "timeline nor expectations, such as profiles, are skipped. The full reports of failures "
           "are printed last. A finding of `orrery fuzz` that no longer fails passes only if "
           "enough similar plans do; see docs/guides/testing/regressions.md.\n\n"
           "Examples:\n"
           "  mkdir -p scenarios; orrery new two-node -o scenarios/first.yaml\n"
           "  orrery test scenarios/\n"
           "  orrery test scenarios/ --seeds 1..5 --cpu-limit 60s\n"
           "  orrery test scenarios/ --junit out.xml --artifacts failed --shard 1/4\n\n"
           "Exit status: 0 passed, 1 an expectation or a tolerance failed, 2 wrong input or an "
           "output that could "
           "not be written, 3 a defect of Orrery or a run that does not repeat, 4 something is "
           "unknown, 5 an oracle failed; where several apply the first of 3, 5, 1, 2, 4. 130 or "
           "143 stopped by SIGINT or SIGTERM, with what was done until then in all outputs.",
};

/* ---- before the runs ------------------------------------------------------------------------------------------------------------- */

static bool complain(const char *path, int error)
{
    terminal_complain("%s: %s", path, strerror(error));
    return false;
}

static bool outputs_are_good(const struct test_arguments *a)
{
    const char *const outputs[] = {a->junit, a->json, a->write_baseline};
    bool good = campaign_options_outputs(outputs, sizeof outputs / sizeof outputs[0], &a->files);
    if (good && a->write_baseline != NULL) {
        struct test_baseline *old = test_baseline_open(a->write_baseline);
        good = old != NULL;
        test_baseline_free(old);
    }
    return (a->artifacts == NULL || output_check_folder(a->artifacts)) && good;
}

/* ---- the command ------------------------------------------------------------------------------------------------------------------ */

/* The file is read only now, because other shards may have written to it meanwhile. */
static bool write_baseline(const struct test_arguments *a, const struct test_suite *suite)
{
    struct test_baseline *baseline = test_baseline_open(a->write_baseline);
    if (baseline == NULL) {
        return false;
    }
    test_baseline_take(baseline, suite);
    bool good = test_baseline_save(baseline);
    test_baseline_free(baseline);
    return good;
}

/* Whatever there is goes into the outputs, however the runs ended. */
static int conclude(const struct test_arguments *a, struct test_print *print,
                    struct test_suite *suite, struct test_baseline *baseline, int signal_number)
{
    struct command_results results = test_suite_results(suite, signal_number);
    if (baseline != NULL && !test_baseline_conclude(baseline, suite)) {
        command_results_require(&results, (struct verdict_result){.kind = VERDICT_COMMAND},
                                COMMAND_UNKNOWN, "",
                                "the baseline has none of the runs that --tolerance is to compare");
    }
    struct test_document document = {
        .suite = suite,
        .results = &results.list,
        .status = signal_number != 0 ? COMMAND_SIGNAL_BASE + signal_number
                                     : command_results_status(&results),
        .wall_seconds = wall_clock_seconds() - print->began,
        .began = (int64_t)time(NULL) - (int64_t)(wall_clock_seconds() - print->began),
        .baseline = baseline,
    };
    bool good = true;
    test_print_end(print, suite, &results.list, signal_number);
    if (baseline != NULL && !a->tap) {
        test_baseline_print(baseline, print->out);
    }
    if (fflush(stdout) != 0 || ferror(stdout)) {
        good = complain("standard output", errno != 0 ? errno : EIO);
    }
    for (uint32_t i = 0; a->player && i < suite->run_count; i++) {
        const char *folder = suite->runs[i].artifacts;
        good = (folder == NULL || player_output_in_folder(folder)) && good;
    }
    /* A baseline of half a suite would say that the rest is gone. */
    if (a->write_baseline != NULL && signal_number == 0) {
        good = write_baseline(a, suite) && good;
    }
    good = (a->junit == NULL || test_document_junit(&document, a->junit)) && good;
    good = (a->json == NULL || test_document_json(&document, a->json)) && good;
    verdict_list_close(&results.list);
    return good ? document.status : command_worse(document.status, COMMAND_WRONG_INPUT);
}

static int nothing_to_run(const struct test_arguments *a, const struct test_suite *suite)
{
    if (suite->other_shards > 0) {
        terminal_complain("shard %u/%u has nothing to run: the other shards have all scenarios",
                          a->suite.shard + 1, a->suite.shard_count);
        return COMMAND_HELD;
    }
    terminal_complain("--filter %s: matches none of the %u scenarios", a->suite.filter,
                      suite->filtered);
    return COMMAND_WRONG_INPUT;
}

static bool is_standard_output(const char *path)
{
    return path != NULL && strcmp(path, "-") == 0;
}

static int test_all(struct test_arguments *a)
{
    bool is_taken = is_standard_output(a->junit) || is_standard_output(a->json) ||
                    is_standard_output(a->write_baseline);
    struct test_print print = {.out = is_taken ? stderr : stdout,
                               .tap = a->tap,
                               .shipped = a->shipped,
                               .color = !a->tap && command_line_wants_color(),
                               .progress = isatty(STDERR_FILENO) != 0};
    struct test_baseline *baseline = NULL;
    struct test_suite suite;
    a->suite.files = &a->files;
    a->suite.artifacts = a->artifacts;
    a->suite.metrics = a->json != NULL || a->baseline != NULL || a->write_baseline != NULL;
    /* Only a terminal gets results out of turn. In a pipe or a file, wall time decides no order. */
    a->suite.strict_order = a->tap || isatty(fileno(print.out)) == 0;
    a->suite.item_done = test_print_item;
    a->suite.run_done = test_print_progress;
    a->suite.context = &print;
    if (a->baseline != NULL && (baseline = test_baseline_read(a->baseline)) == NULL) {
        return COMMAND_WRONG_INPUT;
    }
    if (baseline != NULL && !test_baseline_tolerate(baseline, a->tolerances, a->tolerance_count)) {
        test_baseline_free(baseline);
        return COMMAND_WRONG_INPUT;
    }
    a->suite.baseline = baseline;
    int signal_number = test_suite_plan(&suite, &a->suite);
    int status = suite.item_count == 0 && signal_number == 0 ? nothing_to_run(a, &suite) : 0;
    if (status == COMMAND_HELD) {
        test_print_begin(&print, &suite);
        signal_number = signal_number != 0 ? signal_number : test_suite_run(&suite);
        status = conclude(a, &print, &suite, baseline, signal_number);
    }
    test_suite_free(&suite);
    test_baseline_free(baseline);
    return status;
}

int cmd_test(int argc, char **argv)
{
    struct test_arguments a = {.suite = {.shard_count = 1, .findings.run = retest_finding},
                               .tolerances = calloc((size_t)argc, sizeof *a.tolerances)};
    SIM_ASSERT(a.tolerances != NULL);
    int status = COMMAND_WRONG_INPUT;
    if (command_parse(&parser, argc, argv, &a) == 0 && !a.bad_path &&
        (!a.player || player_output_is_built())) {
        scenario_files_sort(&a.files);
        if (outputs_are_good(&a)) {
            status = test_all(&a);
        }
    }
    scenario_files_free(&a.files);
    free(a.tolerances);
    return status;
}
