/* cli/run/import.c - `orrery import`: writes a scenario from the files of another system. */
#include "base/terminal.h"
#include "base/whole_file.h"
#include "cli/base/command.h"
#include "cli/run/import_files.h"
#include "cli/run/new_from.h"

#include <errno.h>
#include <string.h>

struct import_arguments {
    const char *output; /* NULL if the scenario is named after the first file. */
    bool force, writes_template;
    struct new_from from;
};

enum { OPTION_OUTPUT = 'o', OPTION_FORCE = 'f', OPTION_TEMPLATE = 256 };

static const struct argp_option options[] = {
    {"output", OPTION_OUTPUT, "FILE", 0,
     "write it there instead of naming it after the first file; - for standard output", 0},
    {"force", OPTION_FORCE, NULL, 0, "replace a file that is in the way, and keep a copy of it", 0},
    {"template", OPTION_TEMPLATE, NULL, 0, "write vms.csv, a spreadsheet of VMs to fill in", 0},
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
    case OPTION_TEMPLATE:
        a->writes_template = true;
        return 0;
    case ARGP_KEY_ARG:
        new_from_add_path(&a->from, state, arg);
        return 0;
    case ARGP_KEY_END:
        if (a->writes_template == (a->from.count > 0)) {
            argp_error(state, a->writes_template ? "--template reads no file; -o names its output"
                                                 : "which inventory or Compose file?");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .children = (const struct argp_child[]){{&new_from_parser, 0, NULL, 0}, {0}},
    .args_doc = "FILE...\n--template",
    .doc = "Write a scenario from the inventory of a real cluster, or from a Compose file.\v"
           "An inventory is a spreadsheet of VMs, or what Export-OrreryInventory.ps1, 'Get-VM | "
           "Export-Csv' or RVTools wrote, as JSON, .xlsx or CSV. For Proxmox VE it is the JSON of "
           "'pvesh get "
           "/cluster/resources', a copy of /etc/pve, or both, and copies of /var/log/pve/tasks "
           "give the real times. Another folder stands for its CSV "
           "files. The inventory goes into NAME-imported.yaml. NAME.yaml extends that and is for "
           "your corrections, which a later import leaves alone. A Compose file gives a VM for "
           "each service, and further ones override it.\n\n"
           "Examples:\n"
           "  orrery import prod.json; orrery validate prod.yaml\n"
           "  orrery import compose.yaml -o shop.yaml\n\n"
           "Exit status: 0 written, 1 written but the corrections no longer load, 2 a file that "
           "could not be read or written.",
};

static bool print_template(const void *context, FILE *out)
{
    (void)context;
    return fputs(import_template, out) >= 0;
}

/* Writes the template. It never replaces a file, which the user may have filled in. */
static int write_template(const char *path)
{
    const int error = whole_file_write(path, false, print_template, NULL);
    if (error == EEXIST) {
        terminal_complain("%s: already exists; choose another name with -o", path);
    } else if (error != 0) {
        (void)whole_file_complain(path, error);
    } else if (strcmp(path, "-") != 0) {
        terminal_print(stdout, "wrote %s; replace its rows with your VMs, and import it\n", path);
    }
    return error == 0 ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}

int cmd_import(int argc, char **argv)
{
    struct import_arguments a = {.from.write_inventory = import_files_write};
    if (command_parse(&parser, argc, argv, &a) != 0) {
        return COMMAND_WRONG_INPUT;
    }
    if (a.writes_template) {
        return write_template(a.output != NULL ? a.output : "vms.csv");
    }
    return new_from_write(&a.from, a.output, a.force);
}
