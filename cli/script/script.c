/* cli/script/script.c - `orrery script FILE SCRIPT.ps1`: a PowerShell script drives a session. */
#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/output_check.h"
#include "cli/base/shipped_scenario.h"
#include "cli/script/script_run.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

struct arguments {
    struct session_arguments session;
    struct script_options script;
};

enum { OPTION_DRIVE = 256, OPTION_TO_END };

static const struct argp_option options[] = {
    {"to-end", OPTION_TO_END, NULL, 0, "go on at least to the fixed end of the scenario", 1},
    {"drive", OPTION_DRIVE, "FOLDER", 0, "keep the script's drive C: in this folder", 3},
    {NULL, 0, NULL, 0, "Help:", -1},
    {0},
};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct arguments *a = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &a->session;
        state->child_inputs[1] = &a->script;
        return 0;
    case OPTION_TO_END:
        a->script.runs_to_end = true;
        return 0;
    case OPTION_DRIVE:
        a->script.drive = arg;
        return 0;
    case ARGP_KEY_ARG:
        arg = shipped_scenario(arg);
        *(a->session.file == NULL ? &a->session.file : &a->script.name) = arg;
        return 0;
    case ARGP_KEY_END:
        if (state->arg_num != 2) {
            argp_error(state, "name a scenario and a script");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .children = (const struct argp_child[]){{&session_parser, 0, NULL, 0},
                                            {&script_parser, 0, NULL, 0},
                                            {0}},
    .args_doc = "FILE SCRIPT.ps1 [ARGUMENT...]",
    .doc = "Run a PowerShell script against a scenario, in simulated time.\vThe script finds the "
           "modules FailoverClusters and Hyper-V, and needs PowerShell 7.4 or later as `pwsh`. "
           "Options of two dashes are Orrery's, up to `--`; all else is for the script. "
           "docs/guides/cluster/powershell.md has the cmdlets.\n\n"
           "Example:\n"
           "  orrery script prod.yaml Update-Cluster.ps1 -Cluster prod --save night.yaml\n\n"
           "Exit status: as of orrery run. If that is 0: 4 if the script needs something that is "
           "not simulated, else the script's own.",
};

static bool takes_value(const char *option)
{
    return strchr(option, '=') == NULL && strcmp(option, "--real") != 0 &&
           strcmp(option, "--tgt") != 0 && strcmp(option, "--to-end") != 0;
}

/* Moves the script's own arguments to `a->script.arguments`. Returns the number of arguments
 * that remain in `argv` for argp. */
static int take_script_arguments(struct arguments *a, int argc, char **argv)
{
    int ours = 1, own = 0, names = 0;
    bool are_own = false;
    for (int i = 1; i < argc; i++) {
        bool is_option = !are_own && strncmp(argv[i], "--", 2) == 0;
        if (is_option && argv[i][2] == '\0') {
            are_own = true;
        } else if (is_option || names < 2) {
            bool has_value = is_option && takes_value(argv[i]) && i + 1 < argc;
            names += !is_option;
            argv[ours++] = argv[i];
            if (has_value) {
                argv[ours++] = argv[++i];
            }
        } else {
            a->script.arguments[own++] = argv[i];
        }
    }
    return ours;
}

/* Checks that no output would overwrite the script. Prints a message and returns false
 * otherwise. */
static bool spares_script(const struct arguments *a)
{
    const struct outcome_files *files = &a->session.files;
    const char *const outputs[] = {files->save, files->json, files->junit, files->record};
    for (size_t i = 0; i < ARRAY_LENGTH(outputs); i++) {
        if (output_check_same(outputs[i], a->script.path)) {
            terminal_complain("%s: is the script, and cannot be written", outputs[i]);
            return false;
        }
    }
    return true;
}

int cmd_script(int argc, char **argv)
{
    struct arguments a = {.script.arguments =
                              (char **)checked_calloc((size_t)argc, sizeof(char *))};
    int status = COMMAND_WRONG_INPUT;
    if (command_parse(&parser, take_script_arguments(&a, argc, argv), argv, &a) == 0 &&
        script_find(&a.script) && spares_script(&a)) {
        status = script_run(&a.script, &a.session);
    }
    scenario_arguments_close(&a.session.scenario);
    free((void *)a.script.arguments);
    return status;
}
