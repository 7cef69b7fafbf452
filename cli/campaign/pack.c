/* cli/campaign/pack.c - `orrery pack` and `orrery unpack`: a finding as one file that can be
 * reproduced on another machine. */
#include "tools/pack/pack.h"
#include "base/host_folder.h"
#include "base/report_text.h"
#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/scenario_arguments.h"
#include "search/campaign/repeat_command.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { OPTION_OUTPUT = 'o', OPTION_FORCE = 'f', OPTION_CELL = 256 };

struct arguments {
    struct pack_request request;
    struct scenario_arguments *scenario; /* NULL for `orrery unpack`. */
};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    struct pack_request *request = &arguments->request;
    if (key == ARGP_KEY_INIT && arguments->scenario != NULL) {
        state->child_inputs[0] = arguments->scenario;
    } else if (key == ARGP_KEY_NO_ARGS || (key == ARGP_KEY_ARG && request->input != NULL)) {
        argp_error(state, "give one %s", arguments->scenario != NULL ? "finding" : "pack");
    } else if (key == ARGP_KEY_ARG) {
        request->input = arg;
    } else if (key == OPTION_OUTPUT && strcmp(arg, "-") == 0) {
        argp_error(state, "--output cannot be standard output");
    } else if (key == OPTION_OUTPUT) {
        request->output = arg;
    } else if (key == OPTION_CELL) {
        request->cell = arg;
    } else if (key == OPTION_FORCE) {
        request->replaces = true;
    } else {
        return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

static const struct argp pack_parser = {
    .options =
        (const struct argp_option[]){
            {"output", OPTION_OUTPUT, "FILE", 0, "write it there instead of to FINDING.zip", 0},
            {"force", OPTION_FORCE, NULL, 0, "overwrite an existing file", 0},
            {"cell", OPTION_CELL, "NAME=VALUE,...", 0, "of a scenario that varies: this cell", 0},
            {0}},
    .parser = parse_option,
    .args_doc = "FINDING",
    .children = (const struct argp_child[]){{&scenario_arguments_parser, 0, NULL, 0}, {0}},
    .doc = "Pack a finding with its images and files, so that it repeats on another "
           "machine.\vFINDING is a folder that 'orrery fuzz' wrote, a scenario, or a recording. "
           "The pack holds all that the guests see, also passwords and keys. It is written only if "
           "it repeats the recorded run, which takes the time of that run.\n\n"
           "Example:\n"
           "  orrery pack findings/redis-cell1-seed1-plan3 -o lost.zip\n\n"
           "Exit status: 0 written, 2 wrong input, or a scenario, image or file is no longer as it "
           "was.",
};

static const struct argp unpack_parser = {
    .options = (const struct argp_option[]){{"output", OPTION_OUTPUT, "FOLDER", 0,
                                             "make this folder instead of one named as PACK", 0},
                                            {0}},
    .parser = parse_option,
    .args_doc = "PACK",
    .doc = "Check what 'orrery pack' wrote, and unpack it into a new folder.\vIts scenarios run "
           "from there, with no cache of images and no download.\n\n"
           "Example:\n"
           "  orrery unpack lost.zip && orrery run lost/minimal.yaml\n\n"
           "Exit status: 0 unpacked, 2 the pack is damaged, or the folder cannot be made.",
};

static const char *own_version(struct arena *arena)
{
    return arena_print(arena, "%s (commit %s)", ORRERY_VERSION, orrery_commit);
}

/* Returns the file name without its folder and extension: "a/lost.zip" gives "lost". An empty or
 * hidden name gives "finding". */
static const char *stem_of(struct arena *arena, const char *path)
{
    const char *name = basename(host_folder_join(arena, "/", path)), *dot = strrchr(name, '.');
    if (name[0] == '\0' || name[0] == '.') {
        return "finding";
    }
    if (dot != NULL) {
        return arena_copy(arena, name, (size_t)(dot - name));
    }
    return name;
}

/* Prints the command that the user is likely to run next. */
static void print_next(const char *command, const char *file)
{
    char *line = repeat_command_new(
        &(struct repeat_options){.command = command, .file = file, .no_seed = true});
    terminal_print(stdout, "next: %s\n", line);
    free(line);
}

int cmd_pack(int argc, char **argv)
{
    struct scenario_arguments scenario = {0};
    struct arguments arguments = {.scenario = &scenario};
    struct pack_request *request = &arguments.request;
    struct arena arena;
    struct stat file;
    char size[REPORT_FIGURE_BYTES];
    if (command_parse(&pack_parser, argc, argv, &arguments) != 0) {
        return COMMAND_WRONG_INPUT;
    }
    arena_init(&arena);
    request->load = (struct scenario_options){.set = scenario.set, .set_count = scenario.set_count};
    request->version = ORRERY_VERSION;
    request->orrery = own_version(&arena);
    if (request->output == NULL) {
        request->output = arena_print(&arena, "%s.zip", stem_of(&arena, request->input));
    }
    bool good = pack_write(&arena, request);
    if (good && stat(request->output, &file) == 0) {
        terminal_print(stdout, "wrote %s, %s\n", request->output,
                       report_size((uint64_t)file.st_size, size));
        print_next("unpack", request->output);
    }
    scenario_arguments_close(&scenario);
    arena_close(&arena);
    return good ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}

int cmd_unpack(int argc, char **argv)
{
    struct arguments arguments = {0};
    struct pack_label label;
    struct arena arena;
    if (command_parse(&unpack_parser, argc, argv, &arguments) != 0) {
        return COMMAND_WRONG_INPUT;
    }
    arena_init(&arena);
    const char *pack = arguments.request.input, *given = arguments.request.output;
    const char *folder =
        given != NULL ? host_folder_join(&arena, ".", given) : stem_of(&arena, pack);
    bool good = pack_unpack(&arena, pack, folder, &label);
    if (good) {
        terminal_print(stdout, "unpacked into %s%s%s\n", folder,
                       label.hash[0] != '\0' ? "; the recorded run has the hash " : "", label.hash);
        if (strcmp(label.orrery, own_version(&arena)) != 0) {
            terminal_complain(
                "warning: it was packed by Orrery %s; another version may run it differently",
                label.orrery);
        }
        print_next("run", host_folder_join(&arena, folder, label.scenario));
    }
    arena_close(&arena);
    return good ? COMMAND_HELD : COMMAND_WRONG_INPUT;
}
