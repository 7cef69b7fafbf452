/* cli/run/check.c - `orrery check FILE`: is the scenario right, and what does it say in full? */
#include <argp.h>
#include <stdlib.h>
#include <string.h>

#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/shipped_scenario.h"
#include "cpu/boot/boot.h"
#include "language/files/replay_files.h"
#include "language/language_plug.h"
#include "language/load/cells.h"
#include "language/load/resolved.h"
#include "language/load/scenario_divided.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "search/campaign/sweep_command.h"
#include "testbed/run/run_input.h"

struct check_arguments {
    const char *file;
    const char **set;
    uint32_t set_count;
    const char *cell;
    bool resolved, json;
};

enum { OPTION_RESOLVED = 'r', OPTION_SET = 's', OPTION_CELL = 'c', OPTION_JSON = 'j' };

static const struct argp_option options[] = {
    {.name = "resolved",
     .key = OPTION_RESOLVED,
     .doc = "print the scenario with every default and every range written out"},
    {.name = "set",
     .key = OPTION_SET,
     .arg = "PATH=VALUE",
     .doc = "override one value, as in vms.web.memory=2GiB; may be repeated"},
    {.name = "cell",
     .key = OPTION_CELL,
     .arg = "NAME=VALUE,...",
     .doc = "with `vary`: the cell to print"},
    {.name = "json",
     .key = OPTION_JSON,
     .doc = "print the numbers of its cells and VMs, and whether it has a sweep, as JSON"},
    {0}};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct check_arguments *arguments = state->input;
    switch (key) {
    case OPTION_RESOLVED:
        arguments->resolved = true;
        return 0;
    case OPTION_JSON:
        arguments->json = true;
        return 0;
    case OPTION_SET:
        arguments->set[arguments->set_count++] = arg;
        return 0;
    case OPTION_CELL:
        arguments->cell = arg;
        return 0;
    case ARGP_KEY_ARG:
        arg = shipped_scenario(arg);
        if (arguments->file != NULL) {
            argp_error(state, "one scenario at a time; '%s' is a second", arg);
        }
        arguments->file = arg;
        return 0;
    case ARGP_KEY_END:
        if (arguments->file == NULL) {
            argp_error(state, "which scenario, or recording?");
        }
        if (arguments->json && arguments->resolved) {
            argp_error(state, "--json and --resolved both print to standard output; choose one");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .args_doc = "FILE|RECORDING",
    .doc = "Check a scenario without running it.\vPrints every error with its file, line and "
           "column, and exits with 2 if there is one. Page traces and other files that it names "
           "are checked too. Given a recording, it checks the scenario stored in it. The language "
           "is described in docs/reference/scenario.md.",
};

static void print_right(const char *file, const struct scenario *scenario)
{
    const struct {
        const char *one, *many;
        uint32_t count;
    } parts[] = {
        {"network", "networks", scenario->network_count},
        {"node", "nodes", scenario->node_count},
        {"client", "clients", scenario->client_count},
        {"VM", "VMs", scenario->vm_count},
        {"item on the timeline", "items on the timeline",
         scenario->written_count - scenario->state_item_count},
        {"expectation", "expectations", scenario->expect_count},
    };
    terminal_print(stdout, "%s: right: ", file);
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        printf("%s%u %s", i == 0 ? "" : ", ", (unsigned)parts[i].count,
               parts[i].count == 1 ? parts[i].one : parts[i].many);
    }
    printf("\n");
    if (scenario->sweep.source != NULL) {
        sweep_command_describe(scenario, stdout);
    }
}

/* `cell_count` is 0 for a scenario that does not vary. */
static int print_scenario(const struct check_arguments *arguments, const struct scenario *scenario,
                          uint32_t cell_count)
{
    if (arguments->json) {
        printf("{\"schema\": 1, \"cells\": %u, \"vms\": %u, \"sweeps\": %s}\n",
               (unsigned)cell_count, (unsigned)scenario->vm_count,
               sweep_command_wanted(scenario) ? "true" : "false");
        return COMMAND_HELD;
    }
    if (!arguments->resolved) {
        print_right(arguments->file, scenario);
        return COMMAND_HELD;
    }
    resolved_print(scenario, stdout);
    if (fflush(stdout) != 0) {
        perror("orrery: standard output");
        return COMMAND_WRONG_INPUT;
    }
    return COMMAND_HELD;
}

static bool can_be_scaled(const struct scenario *scenario)
{
    char why[1024];
    if (scale_of(scenario) == 1) {
        return true;
    }
    struct scenario *divided = scenario_divided(scenario, why, sizeof why);
    if (divided == NULL) {
        terminal_complain("%s", why);
        return false;
    }
    scenario_free(divided);
    return true;
}

/* What is too large to be kept in the recording has to lie where it was. */
static bool files_are_good(const struct run_input *input)
{
    char why[1024];
    bool good = true;
    const struct page_trace *trace;
    struct boot_options boot;
    struct replay_files *files = replay_files_new(input->recording);
    for (uint32_t i = 0; i < input->scenario->vm_count && good; i++) {
        good = replay_files_trace(files, input->scenario, i, &trace, why, sizeof why) &&
               (!input->scenario->has_servers ||
                language_plug()->get_boot(files, input->scenario, i, &boot, why, sizeof why));
    }
    replay_files_free(files);
    if (!good) {
        terminal_complain("%s", why);
    }
    return good;
}

static int check_recording(const struct check_arguments *arguments,
                           const struct scenario_options *scenario_options)
{
    struct run_input input;
    if (arguments->cell != NULL) {
        terminal_complain("%s is a recording, which has one cell", arguments->file);
        return COMMAND_WRONG_INPUT;
    }
    if (!run_input_open(&input, arguments->file, scenario_options, stderr)) {
        return COMMAND_WRONG_INPUT;
    }
    int status = can_be_scaled(input.scenario) && files_are_good(&input)
                     ? print_scenario(arguments, input.scenario, 0)
                     : COMMAND_WRONG_INPUT;
    run_input_close(&input);
    return status;
}

/* The first cell that is chosen, and in words how many there are. */
static int print_cell(const struct check_arguments *arguments, struct scenario_cells *cells,
                      struct diagnostics *diagnostics)
{
    const char *choice = arguments->cell != NULL ? arguments->cell : "";
    const char *refusal = scenario_cells_refuse(cells, choice);
    if (refusal != NULL) {
        terminal_complain("--cell %s: %s", choice, refusal);
        return COMMAND_WRONG_INPUT;
    }
    uint32_t count = scenario_cells_count(cells), chosen = 0, first = count;
    for (uint32_t cell = 0; cell < count; cell++) {
        bool matches = scenario_cell_matches(cells, cell, choice);
        first = matches && first == count ? cell : first;
        chosen += matches;
    }
    struct scenario *scenario = scenario_cell_load(cells, first, diagnostics);
    if (scenario == NULL) {
        return COMMAND_WRONG_INPUT;
    }
    if (arguments->resolved && scenario_cells_name_count(cells) > 0) {
        terminal_print(stdout, "# %s%s\n", chosen > 1 ? "the first of the cells: " : "",
                       scenario_cell_text(cells, first));
    }
    int status =
        print_scenario(arguments, scenario, scenario_cells_name_count(cells) > 0 ? count : 0);
    if (!arguments->resolved && !arguments->json && scenario_cells_name_count(cells) > 0) {
        terminal_print(stdout, "  %u %s, %s%s\n", (unsigned)count, count == 1 ? "cell" : "cells",
                       chosen > 1 ? "the first is " : "this is ", scenario_cell_text(cells, first));
    }
    scenario_free(scenario);
    return status;
}

static int check_file(const struct check_arguments *arguments,
                      const struct scenario_options *scenario_options)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario_cells *cells =
        scenario_cells_load_file(arguments->file, scenario_options, diagnostics);
    int status = cells == NULL ? COMMAND_WRONG_INPUT : print_cell(arguments, cells, diagnostics);
    diagnostics_print(diagnostics, stderr);
    diagnostics_free(diagnostics);
    scenario_cells_free(cells);
    return status;
}

int cmd_check(int argc, char **argv)
{
    struct check_arguments arguments = {.set = calloc((size_t)argc, sizeof(char *))};
    if (arguments.set == NULL) {
        return COMMAND_WRONG_INPUT;
    }
    if (command_parse(&parser, argc, argv, &arguments) != 0) {
        free(arguments.set);
        return COMMAND_WRONG_INPUT;
    }
    struct scenario_options scenario_options = {
        .set = arguments.set, .set_count = arguments.set_count, .whole_files = true};
    int status = run_input_is_recording(arguments.file)
                     ? check_recording(&arguments, &scenario_options)
                     : check_file(&arguments, &scenario_options);
    free(arguments.set);
    return status;
}
