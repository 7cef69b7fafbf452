/* cli/run/validate.c - `orrery validate FILE`: is this configuration fit for a failover cluster? */
#include <argp.h>
#include <stdlib.h>
#include <string.h>

#include "base/program.h"
#include "base/stop_signal.h"
#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/output_check.h"
#include "cli/base/shipped_scenario.h"
#include "cli/run/validate_status.h"
#include "language/load/cells.h"
#include "language/load/scenario_tree.h"
#include "search/campaign/output_write.h"
#include "search/validate/since.h"
#include "search/validate/validation.h"
#include "testbed/run/run_input.h"

struct validate_arguments {
    struct validation_options options;
    struct arena arena;
    const char **set;
    const char *cell, *json, *html, *since;
    struct command_line_scale scale;
    bool strict, quiet, verbose;
};

enum {
    OPTION_SET = 's',
    OPTION_QUIET = 'q',
    OPTION_CELL = 256,
    OPTION_NODES,
    OPTION_ONLY,
    OPTION_SCALE,
    OPTION_JSON,
    OPTION_HTML,
    OPTION_JOBS,
    OPTION_SINCE,
    OPTION_VERBOSE,
    OPTION_STRICT
};

static const struct argp_option options[] = {
    {"nodes", OPTION_NODES, "NAME,...", 0,
     "test these nodes as a future cluster; * stands for any letters", 0},
    {"only", OPTION_ONLY, "CHECK", 0, "run one check (network.mtu) or one group (storage)", 0},
    {"set", OPTION_SET, "PATH=VALUE", 0, "override one value; may be repeated", 0},
    {"scale", OPTION_SCALE, "N", 0, COMMAND_LINE_KEPT_SCALE_HELP, 0},
    {"cell", OPTION_CELL, "NAME=VALUE,...", 0, "with `vary`: the cell to test (default: the first)",
     0},
    {"json", OPTION_JSON, "OUT", 0, "write the report as JSON; - is standard output", 0},
    {"html", OPTION_HTML, "OUT", 0, "write the report as a web page", 0},
    {"since", OPTION_SINCE, "JSON", 0, "begin with what has changed since an earlier --json", 0},
    {"strict", OPTION_STRICT, NULL, 0, "exit with 1 after a warning, too", 0},
    {"jobs", OPTION_JOBS, "N", 0,
     "try N single failures at once; default: as many as there are processors", 0},
    {"verbose", OPTION_VERBOSE, NULL, 0, "print each check, each failure and the whole inventory",
     0},
    {"quiet", OPTION_QUIET, NULL, 0, "do not print the report", 0},
    {0},
};

/* Converts comma-separated names to a YAML list: a,b* becomes ['a','b*']. */
static const char *as_yaml_list(struct arena *arena, const char *names)
{
    char *list = arena_alloc(arena, 3 * strlen(names) + 1), *end = list;
    for (; *names != 0; names++) {
        if (*names == ',' || *names == '\'') {
            end = stpcpy(end, *names == ',' ? "','" : "''");
        } else if (*names != ' ') {
            *end++ = *names;
        }
    }
    return arena_print(arena, "['%s']", list);
}

static uint32_t parse_jobs(struct argp_state *state, const char *arg)
{
    const uint64_t jobs = (uint64_t)command_line_count(state, "jobs", arg);
    if (jobs == 0 || jobs > 1024) {
        argp_error(state, "--jobs %s: a whole number from 1 to 1024 is expected", arg);
    }
    return (uint32_t)jobs;
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct validate_arguments *arguments = state->input;
    switch (key) {
    case OPTION_NODES:
        arguments->options.nodes = as_yaml_list(&arguments->arena, arg);
        return 0;
    case OPTION_ONLY:
        arguments->options.only = arg;
        return 0;
    case OPTION_SET:
        arguments->set[arguments->options.scenario.set_count++] = arg;
        return 0;
    case OPTION_SCALE:
        arguments->scale = command_line_scale(state, arg);
        arguments->set[arguments->options.scenario.set_count++] = arguments->scale.assignment;
        return 0;
    case OPTION_CELL:
        arguments->cell = arg;
        return 0;
    case OPTION_JSON:
        arguments->json = arg;
        return 0;
    case OPTION_HTML:
        arguments->html = arg;
        return 0;
    case OPTION_SINCE:
        arguments->since = arg;
        return 0;
    case OPTION_STRICT:
        arguments->strict = true;
        return 0;
    case OPTION_JOBS:
        arguments->options.jobs = parse_jobs(state, arg);
        return 0;
    case OPTION_VERBOSE:
        arguments->verbose = true;
        return 0;
    case OPTION_QUIET:
        arguments->quiet = true;
        return 0;
    case ARGP_KEY_ARG:
        arg = shipped_scenario(arg);
        if (arguments->options.file != NULL) {
            argp_error(state, "one scenario at a time; '%s' is a second", arg);
        }
        arguments->options.file = arg;
        return 0;
    case ARGP_KEY_NO_ARGS:
        argp_error(state, "which scenario?");
        return EINVAL;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .args_doc = "FILE",
    .doc = "Test whether a configuration is fit for a failover cluster.\vNetworks, storage and "
           "failover are tried out in short simulations, and each problem comes with what to "
           "change. If the file has no cluster, its nodes are tested as if they formed one. The "
           "checks are described in docs/guides/cluster/check-a-cluster.md.\n\nExample:\n  orrery "
           "validate "
           "scenarios/cluster/well-built.yaml\n\nExit status: 0 passed, perhaps with "
           "warnings, 1 a check failed, 2 wrong input or usage, 4 a check could not run, 130 or "
           "143 stopped by SIGINT or SIGTERM, with what was done until then in all outputs.",
};

static volatile sig_atomic_t signal_seen;

static void on_signal(int number)
{
    signal_seen = number;
}

/* ---- outputs ---- */

static bool is_stdout(const char *path)
{
    return path != NULL && strcmp(path, "-") == 0;
}

static bool outputs_are_good(const struct validate_arguments *arguments)
{
    const char *json = arguments->json, *html = arguments->html;
    if (is_stdout(json) && is_stdout(html)) {
        terminal_complain("standard output: named for two outputs");
        return false;
    }
    const char *const files[] = {is_stdout(json) ? NULL : json, is_stdout(html) ? NULL : html};
    return output_check_all(files, 2, arguments->options.file, NULL);
}

struct text_report {
    const struct validation *validation;
    enum validation_detail detail;
};

static bool print_text(const void *context, FILE *out)
{
    const struct text_report *text = context;
    return validation_print(text->validation, text->detail, out);
}

static bool print_json(const void *validation, FILE *out)
{
    return validation_json(validation, out);
}

static bool print_html(const void *validation, FILE *out)
{
    return validation_html(validation, out);
}

/* Writes the report to all outputs, and returns the exit status. */
static int report(const struct validate_arguments *arguments, const struct validation *validation)
{
    bool quiet = arguments->quiet || is_stdout(arguments->json) || is_stdout(arguments->html);
    bool written = arguments->json == NULL || output_write(arguments->json, print_json, validation);
    written &= arguments->html == NULL || output_write(arguments->html, print_html, validation);
    const struct text_report text = {validation, arguments->verbose ? VALIDATION_VERBOSE
                                                 : arguments->options.only != NULL
                                                     ? VALIDATION_WITH_CHECKS
                                                     : VALIDATION_SHORT};
    written &= quiet || output_write("-", print_text, &text);
    if (validation->was_interrupted) {
        return 128 + signal_seen;
    }
    if (validation->result == CHECK_WARNING && arguments->strict) {
        return COMMAND_FAILED;
    }
    return command_worse(verdict_exit_status(&validation->results),
                         written ? COMMAND_HELD : COMMAND_WRONG_INPUT);
}

/* ---- the input ---- */

/* Sets `input->cell` to the first cell that matches --cell. Returns false if the file or the
 * choice is invalid. */
static bool choose_cell(struct validation_options *input, const char *choice,
                        struct diagnostics *diagnostics)
{
    struct scenario_cells *cells = scenario_cells_load_text(input->file, input->text, input->length,
                                                            &input->scenario, diagnostics);
    if (cells == NULL) {
        return false;
    }
    const char *refusal = scenario_cells_refuse(cells, choice);
    bool found = refusal == NULL;
    if (!found) {
        terminal_complain("--cell %s: %s", choice, refusal);
    }
    while (found && !scenario_cell_matches(cells, input->cell, choice)) {
        input->cell++;
    }
    for (uint32_t i = 0; found && i < scenario_cells_count(cells); i++) {
        input->chosen_cells += scenario_cell_matches(cells, i, choice);
    }
    scenario_cells_free(cells);
    return found;
}

static int validate_file(const struct validate_arguments *arguments)
{
    struct validation_options input = arguments->options;
    if (run_input_is_recording(input.file)) {
        terminal_complain("%s is a recording; `%s check --resolved` prints its scenario",
                          input.file, program_name());
        return COMMAND_WRONG_INPUT;
    }

    struct diagnostics *diagnostics = diagnostics_new();
    char *text = scenario_tree_text(input.file, &input.length, diagnostics);
    char *directory = scenario_tree_directory(input.file);
    struct validation *validation = NULL;
    int status = COMMAND_WRONG_INPUT;
    input.text = text;
    input.on_progress = arguments->quiet ? NULL : validate_status_look;
    input.scenario.directory = directory;
    input.scenario.set = arguments->set;

    if (text != NULL &&
        (arguments->cell == NULL || choose_cell(&input, arguments->cell, diagnostics))) {
        struct validate_status shown;
        validate_status_init(&shown);
        input.progress_context = &shown;
        input.signal = &signal_seen;
        stop_signal_catch(on_signal);
        validation = validation_run(&input, stderr);
        validate_status_close(&shown);
    }

    diagnostics_print(diagnostics, stderr);
    if (validation != NULL) {
        status = report(arguments, validation);
        validation_free(validation);
    }

    diagnostics_free(diagnostics);
    free(directory);
    free(text);
    return status;
}

/* Returns the JSON of an earlier validation, or NULL after a complaint. */
static json_t *read_earlier(const char *path)
{
    json_error_t error;
    json_t *document = json_load_file(path, 0, &error);
    if (document == NULL && error.line > 0) {
        terminal_complain("--since %s:%d: it is not JSON", path, error.line);
    } else if (document == NULL) {
        terminal_complain("--since %s: it cannot be read", path);
    } else if (!since_is_validation(document)) {
        terminal_complain("--since %s: `validate --json` has not written it", path);
        json_decref(document);
        return NULL;
    }
    return document;
}

int cmd_validate(int argc, char **argv)
{
    struct validate_arguments arguments = {0};
    arena_init(&arguments.arena);
    arguments.set = (const char **)arena_alloc(&arguments.arena, (size_t)argc * sizeof(char *));
    bool good = command_parse(&parser, argc, argv, &arguments) == 0 && outputs_are_good(&arguments);
    json_t *earlier = good && arguments.since != NULL ? read_earlier(arguments.since) : NULL;
    arguments.options.since = earlier;
    good = good && (arguments.since == NULL || earlier != NULL);
    int status = good ? validate_file(&arguments) : COMMAND_WRONG_INPUT;
    json_decref(earlier);
    arena_close(&arguments.arena);
    return status;
}
