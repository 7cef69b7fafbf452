/* cli/run/assess.c - `orrery assess FILE...`: what will break in this cluster, and what mends it? */
#include "search/assess/assess.h"

#include "base/json_output.h"
#include "base/terminal.h"
#include "base/whole_file.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/output_check.h"
#include "cli/run/new_from.h"
#include "language/load/scenario_tree.h"
#include "language/scale/scale.h"
#include "search/assess/assess_html.h"
#include "search/campaign/json_file.h"
#include "search/campaign/output_write.h"
#include "search/campaign/wall_clock.h"
#include "sim/basics.h"
#include "testbed/run/run_input.h"

#include <argp.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define JOBS_MAX         1024U
#define PROGRESS_COLUMNS 60
/* A file gets a line of progress at most this often. */
#define PROGRESS_SECONDS 10.0

struct assess_arguments {
    struct assess_options options;
    struct arena arena;
    struct new_from from;
    const char **sets, **answers, **accepted;
    const char *since, *json, *html, *scenarios;
    bool is_quiet, is_verbose, prints_stages;
    double shown_seconds; /* When the progress was last printed. */
};

enum {
    OPTION_SET = 's',
    OPTION_QUIET = 'q',
    OPTION_FINDING = 256,
    OPTION_PROVE,
    OPTION_QUICK,
    OPTION_ANSWER,
    OPTION_ACCEPT,
    OPTION_SINCE,
    OPTION_JSON,
    OPTION_STAGES,
    OPTION_HTML,
    OPTION_SCENARIOS,
    OPTION_CLUSTER,
    OPTION_SCALE,
    OPTION_JOBS,
    OPTION_VERBOSE
};

static const struct argp_option options[] = {
    {"finding", OPTION_FINDING, "N", 0,
     "show one finding with its commands, and run its remedy on all events and at full size", 0},
    {"prove", OPTION_PROVE, NULL, 0, "run every remedy on all events and at full size", 0},
    {"quick", OPTION_QUICK, NULL, 0, "only find and rank; try no remedies and no guesses", 0},
    {"answer", OPTION_ANSWER, "A=VALUE", 0, "correct a guess; may be repeated", 0},
    {"accept", OPTION_ACCEPT, "N", 0,
     "live with a finding, so that it no longer fails the assessment; may be repeated", 0},
    {"since", OPTION_SINCE, "JSON", 0,
     "compare with an earlier --json, and keep its answers and accepted findings", 0},
    {"json", OPTION_JSON, "OUT", 0, "write the report as JSON; - is standard output", 0},
    {"stages", OPTION_STAGES, NULL, 0,
     "print the JSON on one line after each stage, instead of the report", 0},
    {"html", OPTION_HTML, "OUT", 0, "write the report as a web page", 0},
    {"scenarios", OPTION_SCENARIOS, "FOLDER", 0,
     "write a scenario that repeats each finding, and one with its remedy", 0},
    {"cluster", OPTION_CLUSTER, "NAME", 0, "with an export: assess only this cluster", 0},
    {"set", OPTION_SET, "PATH=VALUE", 0, "override one value; may be repeated", 0},
    {"scale", OPTION_SCALE, "N", 0,
     "run at most at this scale; 1 runs all at full size, patch nights too", 0},
    {"jobs", OPTION_JOBS, "N", 0, "run N events at once; default: one for each processor", 0},
    {"verbose", OPTION_VERBOSE, NULL, 0, "print every finding, the whole plan and the limits", 0},
    {"quiet", OPTION_QUIET, NULL, 0, "print neither the report nor the progress", 0},
    {},
};

static bool parse_flag(int key, struct assess_arguments *a)
{
    switch (key) {
    case OPTION_PROVE:
        a->options.depth = ASSESS_PROOFS;
        return true;
    case OPTION_QUICK:
        a->options.depth = ASSESS_FINDINGS;
        return true;
    case OPTION_STAGES:
        a->prints_stages = true;
        return true;
    case OPTION_VERBOSE:
        a->is_verbose = true;
        return true;
    case OPTION_QUIET:
        a->is_quiet = true;
        return true;
    default:
        return false;
    }
}

static uint32_t parse_jobs(struct argp_state *state, const char *arg)
{
    const uint64_t jobs = (uint64_t)command_line_count(state, "jobs", arg);
    if (jobs == 0 || jobs > JOBS_MAX) {
        argp_error(state, "--jobs %s: a whole number from 1 to %u is expected", arg, JOBS_MAX);
    }
    return (uint32_t)jobs;
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct assess_arguments *a = state->input;
    switch (key) {
    case OPTION_FINDING:
        a->options.opened = arg;
        return 0;
    case OPTION_ANSWER:
        a->answers[a->options.answer_count++] = arg;
        return 0;
    case OPTION_ACCEPT:
        a->accepted[a->options.accepted_count++] = arg;
        return 0;
    case OPTION_SET:
        a->sets[a->options.scenario.set_count++] = arg;
        return 0;
    case OPTION_SINCE:
        a->since = arg;
        return 0;
    case OPTION_JSON:
        a->json = arg;
        return 0;
    case OPTION_HTML:
        a->html = arg;
        return 0;
    case OPTION_SCENARIOS:
        a->scenarios = arg;
        return 0;
    case OPTION_CLUSTER:
        a->from.cluster = arg;
        return 0;
    case OPTION_SCALE:
        a->options.scale = command_line_scale(state, arg).value;
        if (a->options.scale == SCALE_AUTO) {
            a->options.scale = 0;
        }
        return 0;
    case OPTION_JOBS:
        a->options.jobs = parse_jobs(state, arg);
        return 0;
    case ARGP_KEY_ARG:
        new_from_add_path(&a->from, state, arg);
        return 0;
    case ARGP_KEY_NO_ARGS:
        argp_error(state, "which export or scenario?");
        return EINVAL;
    default:
        return parse_flag(key, a) ? 0 : ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .args_doc = "EXPORT...\nSCENARIO",
    .doc =
        "Tell what will break in a cluster, and what mends it.\vIt takes the files that `orrery "
        "import` takes, or a scenario. It simulates patch night, each single failure, and the "
        "loss of each array and site. It groups the harms by their cause, ranks them, and runs "
        "each remedy. It never contacts a cluster. docs/guides/cluster/assess.md explains the "
        "report.\n\n"
        "Examples:\n"
        "  orrery assess prod.json dr.json --json january.json\n"
        "  orrery assess prod.json dr.json --finding 1\n\n"
        "Exit status: 0 no finding needs a person, 1 one does and has not been accepted, 2 wrong "
        "input or usage, 4 an event could not be judged, 130 or 143 stopped by SIGINT or SIGTERM.",
};

/* ---- progress ---- */

static void show_progress(void *context, const char *stage, uint32_t done, uint32_t count)
{
    struct assess_arguments *a = context;
    char line[PROGRESS_COLUMNS] = "";
    if (done < count) {
        (void)snprintf(line, sizeof line, "%s: %u of %u", stage, done, count);
    }
    if (a->prints_stages) {
        printf("{\"progress\": \"%s\", \"done\": %u, \"count\": %u}\n", stage, done, count);
        (void)fflush(stdout);
    } else if (isatty(STDERR_FILENO) != 0) {
        (void)fprintf(stderr, "%-*s\r", PROGRESS_COLUMNS, line);
    } else if (done < count && wall_clock_seconds() - a->shown_seconds >= PROGRESS_SECONDS) {
        a->shown_seconds = wall_clock_seconds();
        (void)fprintf(stderr, "%s\n", line);
    }
}

static void print_stage(void *, const struct assessment *assessment)
{
    json_t *document = assess_json(assessment, false);
    (void)json_output_dump(document, stdout, JSON_COMPACT);
    (void)putchar('\n');
    (void)fflush(stdout);
    json_decref(document);
}

/* ---- outputs ---- */

static bool is_stdout(const char *path)
{
    return path != NULL && strcmp(path, "-") == 0;
}

/* The JSON may replace the file of --since, which has been read by then. */
static bool outputs_are_good(const struct assess_arguments *a)
{
    if (is_stdout(a->json) + is_stdout(a->html) + a->prints_stages > 1) {
        terminal_complain("standard output: named for two outputs");
        return false;
    }
    const char *const files[] = {is_stdout(a->json) ? NULL : a->json,
                                 is_stdout(a->html) ? NULL : a->html};
    bool are_good = output_check_all(files, ARRAY_LENGTH(files), NULL, NULL) &&
                    (a->since == NULL || output_check_apart(files[1], a->since, NULL));
    for (uint32_t i = 0; i < a->from.count * ARRAY_LENGTH(files) && are_good; i++) {
        are_good = output_check_apart(files[i % ARRAY_LENGTH(files)],
                                      a->from.paths[i / ARRAY_LENGTH(files)], NULL);
    }
    return are_good && (a->scenarios == NULL || output_check_folder(a->scenarios));
}

struct text_report {
    const struct assessment *assessment;
    bool is_verbose;
};

static bool print_report(const void *context, FILE *out)
{
    const struct text_report *report = context;
    return assess_print(report->assessment, report->is_verbose, out);
}

static bool print_html(const void *assessment, FILE *out)
{
    return assess_html(assessment, out);
}

static bool print_text(const void *text, FILE *out)
{
    return fputs(text, out) >= 0;
}

/* A file that is there may have been edited, and so is not replaced. */
static bool write_scenario(void *context, const char *name, const char *text)
{
    struct assess_arguments *a = context;
    const char *path = arena_print(&a->arena, "%s/%s", a->scenarios, name);
    const int error = whole_file_write(path, false, print_text, text);
    if (error == EEXIST) {
        terminal_complain("%s: already exists; name another folder with --scenarios", path);
    } else if (error != 0) {
        (void)whole_file_complain(path, error);
    }
    return error == 0;
}

static int report(struct assess_arguments *a, const struct assessment *assessment)
{
    const int status = assess_exit_status(assessment);
    bool is_written = true;
    /* An interrupted assessment must not replace a whole one, with its answers and acceptances. */
    if (a->json != NULL && (status < COMMAND_SIGNAL_BASE || access(a->json, F_OK) != 0)) {
        json_t *document = assess_json(assessment, true);
        is_written = json_file_write(a->json, document);
        json_decref(document);
    }
    is_written &= a->html == NULL || output_write(a->html, print_html, assessment);
    is_written &= a->scenarios == NULL || assess_each_scenario(assessment, write_scenario, a);
    if (!a->is_quiet && !a->prints_stages && !is_stdout(a->json) && !is_stdout(a->html)) {
        is_written &=
            output_write("-", print_report, &(struct text_report){assessment, a->is_verbose});
    }
    return is_written || status >= COMMAND_SIGNAL_BASE ? status : COMMAND_WRONG_INPUT;
}

/* ---- inputs ---- */

/* Returns the text of the scenario, or of the import of the exports, or NULL after a message. */
static char *read_input(struct assess_arguments *a)
{
    const char *first = a->from.paths[0];
    a->options.name = first;
    if (run_input_is_recording(first)) {
        terminal_complain("%s is a recording; `check --resolved` prints its scenario", first);
        return NULL;
    }
    if (fnmatch("*.y?(a)ml", first, FNM_EXTMATCH | FNM_CASEFOLD) != 0) {
        char *text = new_from_import(&a->from);
        a->options.is_import = true;
        a->options.length = text != NULL ? strlen(text) : 0;
        return text;
    }
    if (a->from.count > 1 || a->from.cluster != NULL) {
        terminal_complain("%s is a scenario, which takes no second file and no --cluster", first);
        return NULL;
    }

    struct diagnostics *diagnostics = diagnostics_new();
    char *text = scenario_tree_text(first, &a->options.length, diagnostics);
    char *directory = scenario_tree_directory(first);
    a->options.scenario.directory = arena_print(&a->arena, "%s", directory);
    diagnostics_print(diagnostics, stderr);
    diagnostics_free(diagnostics);
    free(directory);
    return text;
}

static json_t *read_earlier(const char *path)
{
    json_t *document = json_file_read(path);
    const char *refusal = document != NULL ? assess_check_earlier(document) : NULL;
    if (refusal != NULL) {
        terminal_complain("--since %s: %s", path, refusal);
        json_decref(document);
    }
    return refusal == NULL ? document : NULL;
}

static int assess_input(struct assess_arguments *a)
{
    json_t *earlier = a->since != NULL ? read_earlier(a->since) : NULL;
    char *text = a->since == NULL || earlier != NULL ? read_input(a) : NULL;
    a->options.text = text;
    a->options.earlier = earlier;
    a->options.on_progress = a->is_quiet ? NULL : show_progress;
    a->options.on_stage = a->prints_stages ? print_stage : NULL;
    a->options.context = a;
    a->shown_seconds = wall_clock_seconds();

    struct assessment *assessment = text != NULL ? assess_run(&a->options, stderr) : NULL;
    const int status = assessment != NULL ? report(a, assessment) : COMMAND_WRONG_INPUT;
    assess_free(assessment);
    json_decref(earlier);
    free(text);
    return status;
}

int cmd_assess(int argc, char **argv)
{
    struct assess_arguments a = {.options.depth = ASSESS_REMEDIES};
    const size_t list_bytes = (size_t)argc * sizeof(char *);
    arena_init(&a.arena);
    a.options.scenario.set = a.sets = (const char **)arena_alloc(&a.arena, list_bytes);
    a.options.answers = a.answers = (const char **)arena_alloc(&a.arena, list_bytes);
    a.options.accepted = a.accepted = (const char **)arena_alloc(&a.arena, list_bytes);

    const bool is_good = command_parse(&parser, argc, argv, &a) == 0 && outputs_are_good(&a);
    const int status = is_good ? assess_input(&a) : COMMAND_WRONG_INPUT;
    arena_close(&a.arena);
    return status;
}
