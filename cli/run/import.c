/* cli/run/import.c - `orrery import`: writes a scenario from the files of another system. */
#include "cli/base/command.h"
#include "cli/run/new_from.h"

struct import_arguments {
    const char *output; /* NULL if the scenario is named after the first file. */
    bool force;
    struct new_from from;
};

enum { OPTION_OUTPUT = 'o', OPTION_FORCE = 'f' };

static const struct argp_option options[] = {
    {"output", OPTION_OUTPUT, "FILE", 0,
     "write it there instead of naming it after the first file; - for standard output", 0},
    {"force", OPTION_FORCE, NULL, 0, "overwrite an existing file", 0},
    {0},
};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct import_arguments *a = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &a->from;
        return 0;
    case OPTION_OUTPUT:
        a->output = arg;
        return 0;
    case OPTION_FORCE:
        a->force = true;
        return 0;
    case ARGP_KEY_ARG:
        new_from_add_path(&a->from, state, arg);
        return 0;
    case ARGP_KEY_NO_ARGS:
        argp_error(state, "which inventory or Compose file?");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .children = (const struct argp_child[]){{&new_from_parser, 0, NULL, 0}, {0}},
    .args_doc = "FILE...",
    .doc = "Write a scenario from the inventory of a real cluster, or from a Compose file.\v"
           "An inventory is what Export-OrreryInventory.ps1, 'Get-VM | Export-Csv' or RVTools "
           "wrote, as JSON, .xlsx or CSV. A folder stands for its CSV files. A Compose file gives "
           "a VM for each service, and further ones override it. 'orrery new --from' does the "
           "same.\n\n"
           "Examples:\n"
           "  orrery import prod.json; orrery validate prod.yaml\n"
           "  orrery import compose.yaml -o shop.yaml\n\n"
           "Exit status: 0 written, 2 a file that could not be read or written.",
};

int cmd_import(int argc, char **argv)
{
    struct import_arguments a = {0};
    if (argp_parse(&parser, argc, argv, 0, NULL, &a) != 0) {
        return COMMAND_WRONG_INPUT;
    }
    return new_from_write(&a.from, a.output, a.force);
}
