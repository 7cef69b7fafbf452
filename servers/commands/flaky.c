/* servers/commands/flaky.c - `orrery flaky`: makes a flaky test fail, by pausing its threads, and by changing its
 * date and addresses.
 *
 * The command writes a scenario, and hands it to `orrery image` and to the search of `orrery fuzz`. */
#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/output_check.h"
#include "cli/run/scenario_file.h"
#include "servers/flaky/project_scenario.h"
#include "sim/basics.h"
#include "sim/durable_name.h"

#include <string.h>
#include <sys/stat.h>

#define DEFAULT_CPU_TIME   "2min"
#define DEFAULT_TIMEOUT_NS (10 * SIM_MINUTE)

/* A list that ends with NULL. */
struct word_list {
    const char **items;
    int count;
};

struct flaky_arguments {
    struct arena arena;
    struct project_request project;
    struct word_list packages, results, exclusions, outputs;
    struct word_list for_image, for_search; /* The command lines of those two steps. */
    const char *file;
    const char *project_option; /* The name of an option that needs a command, or NULL. */
    bool has_limit;
};

enum {
    OPTION_JOBS = 'j',
    /* These describe the scenario. */
    OPTION_DEBIAN = 256,
    OPTION_OCI,
    OPTION_BUILD,
    OPTION_RESULTS,
    OPTION_EXCLUDE,
    OPTION_TIMEOUT,
    OPTION_RANDOMIZE,
    OPTION_NO_TAP,
    /* These are passed on to the search. */
    OPTION_CPU_TIME,
    OPTION_RUNS,
    OPTION_FAIL_FAST,
    OPTION_SEED,
    OPTION_SET,
    OPTION_CPU_LIMIT,
    OPTION_ARTIFACTS,
    OPTION_NEIGHBOURS,
    OPTION_JUNIT,
    OPTION_JSON,
};

static const struct argp_option options[] = {
    {NULL, 0, NULL, 0, "With a command:", 1},
    {"debian", OPTION_DEBIAN, "LIST", 0, "the packages that it needs, as in make,gcc", 0},
    {"oci", OPTION_OCI, "ARCHIVE", 0, "run it in this image instead, as `docker save` wrote it", 0},
    {"build", OPTION_BUILD, "COMMAND", 0, "run this first, without pauses", 0},
    {"results", OPTION_RESULTS, "PATTERN", 0,
     "fetch the files that it writes there, and judge JUnit XML and *.tap; may be repeated", 0},
    {"exclude", OPTION_EXCLUDE, "PATTERN", 0,
     "do not copy these files, as in '*.key' or /build; may be repeated", 0},
    {"timeout", OPTION_TIMEOUT, "T", 0,
     "it hangs if it needs more simulated time, without the pauses; default: 10min", 0},
    {"randomize-addresses", OPTION_RANDOMIZE, NULL, 0,
     "give its programs random addresses (ASLR) in every run", 0},
    {"no-tap", OPTION_NO_TAP, NULL, 0, "do not read its output as TAP", 0},
    {NULL, 0, NULL, 0, "Search, as for orrery fuzz:", 2},
    {"cpu-time", OPTION_CPU_TIME, "T", 0,
     "search for this much CPU time; shrinking takes extra time; default: " DEFAULT_CPU_TIME, 0},
    {"runs", OPTION_RUNS, "N", 0, "run N plans instead", 0},
    {"fail-fast", OPTION_FAIL_FAST, NULL, 0, "end the search at its first failure", 0},
    {"seed", OPTION_SEED, "N", 0, "another seed gives other plans; default: 1", 0},
    {"jobs", OPTION_JOBS, "N", 0, "run N at once; default: as many as there are processors", 0},
    {"cpu-limit", OPTION_CPU_LIMIT, "T", 0, "a run that needs more CPU time is a finding", 0},
    {"set", OPTION_SET, "PATH=VALUE", 0, "change a value of the scenario, as in vms.box.vcpus=4",
     0},
    {NULL, 0, NULL, 0, "Output:", 3},
    {"artifacts", OPTION_ARTIFACTS, "DIR", 0,
     "write the scenario and the findings below DIR; default: findings", 0},
    {"neighbours", OPTION_NEIGHBOURS, "N", 0,
     "rate each finding with at most N similar plans; default: 32", 0},
    {"junit", OPTION_JUNIT, "OUT", 0, "write JUnit XML", 0},
    {"json", OPTION_JSON, "OUT", 0, "write the findings as JSON", 0},
    {NULL, 0, NULL, 0, "Help:", -1},
    {0},
};

static void append(struct arena *arena, struct word_list *list, const char *word)
{
    const char **items =
        (const char **)arena_alloc(arena, ((size_t)list->count + 2) * sizeof *items);
    for (int i = 0; i < list->count; i++) {
        items[i] = list->items[i];
    }
    items[list->count++] = word;
    list->items = items;
}

static const char *const *words_of(const struct word_list *list)
{
    static const char *const none[] = {NULL};
    return list->count > 0 ? list->items : none;
}

static const char *name_of(int key)
{
    const struct argp_option *option = options;
    while (option->key != key) {
        option++;
    }
    return option->name;
}

static void parse_project_option(int key, char *arg, struct argp_state *state)
{
    struct flaky_arguments *a = state->input;
    a->project_option = name_of(key);
    if (arg != NULL && (arg[0] == '\0' || (key != OPTION_BUILD && strchr(arg, '\n') != NULL))) {
        argp_error(state, "--%s: expected one line that is not empty", name_of(key));
    }

    if (key == OPTION_DEBIAN) {
        for (char *rest = arena_print(&a->arena, "%s", arg); rest != NULL;) {
            append(&a->arena, &a->packages, strsep(&rest, ","));
        }
    } else if (key == OPTION_OCI) {
        a->project.oci = arg;
    } else if (key == OPTION_BUILD) {
        a->project.build = arg;
    } else if (key == OPTION_TIMEOUT) {
        a->project.timeout_ns = command_line_time(state, "timeout", arg);
    } else if (key == OPTION_RANDOMIZE) {
        a->project.randomizes_addresses = true;
    } else if (key == OPTION_NO_TAP) {
        a->project.ignores_tap = true;
    } else {
        append(&a->arena, key == OPTION_RESULTS ? &a->results : &a->exclusions, arg);
    }
}

static void parse_search_option(int key, const char *arg, struct argp_state *state)
{
    struct flaky_arguments *a = state->input;
    const char *word = arena_print(&a->arena, "--%s%s%s", name_of(key), arg != NULL ? "=" : "",
                                   arg != NULL ? arg : "");
    append(&a->arena, &a->for_search, word);
    a->has_limit |= key == OPTION_CPU_TIME || key == OPTION_RUNS;

    if (key == OPTION_SET) {
        append(&a->arena, &a->for_image, word);
    } else if (key == OPTION_ARTIFACTS) {
        a->project.folder = arg;
    } else if ((key == OPTION_JUNIT || key == OPTION_JSON) && arg != NULL) {
        if (strcmp(arg, "-") == 0) {
            argp_error(state, "--%s: name a file, because standard output has the report",
                       name_of(key));
        }
        append(&a->arena, &a->outputs, arg);
    }
}

static void check_together(struct argp_state *state, const struct flaky_arguments *a)
{
    const bool has_command = a->project.command != NULL && a->project.command[0] != NULL;
    if (has_command == (a->file != NULL)) {
        argp_error(state, "give either a command after --, as in -- make check, or one scenario");
    }
    if (!has_command && a->project_option != NULL) {
        argp_error(state, "--%s needs a command after --", a->project_option);
    }
    if (a->project.oci != NULL && a->packages.count > 0) {
        argp_error(state, "--debian and --oci exclude each other");
    }
    if (a->project.timeout_ns < SIM_MS || a->project.timeout_ns > 1000 * SIM_HOUR) {
        argp_error(state, "--timeout: must be from 1ms to 1000h");
    }
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct flaky_arguments *a = state->input;
    if (key >= OPTION_DEBIAN && key < OPTION_CPU_TIME) {
        parse_project_option(key, arg, state);
    } else if (key == OPTION_JOBS || (key >= OPTION_CPU_TIME && key <= OPTION_JSON)) {
        parse_search_option(key, arg, state);
    } else if (key == ARGP_KEY_ARG && a->file == NULL) {
        a->file = arg;
    } else if (key == ARGP_KEY_ARG) {
        argp_error(state, "'%s' is a second scenario; a command needs -- before it", arg);
    } else if (key == ARGP_KEY_END) {
        check_together(state, a);
    } else {
        return ARGP_ERR_UNKNOWN;
    }
    return 0;
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .args_doc = "-- COMMAND...\nFILE",
    .doc =
        "Make a flaky test fail, in a way that repeats.\v"
        "It copies the present folder to /project in a guest, and runs COMMAND there: once "
        "undisturbed, and then again and again while threads pause, or with another date, time of "
        "day or addresses. FILE is instead a scenario with a judged `exec`. See "
        "docs/guides/testing/flaky.md.\n\n"
        "Example:\n"
        "  orrery flaky --debian make,gcc,libc6-dev --build make -- make check\n\n"
        "Exit status: 0 nothing was found, 1 an expectation or the build failed, 2 wrong input, "
        "3 a defect of Orrery, 4 nothing was judged or a run reached its limit, 5 a test failed. "
        "130 or 143 stopped by SIGINT or SIGTERM.",
};

/* Sets `file` to the first of flaky.yaml, flaky-2.yaml and so on that has this text or does not exist, and
 * writes it if necessary. A finding is named after its scenario, so it never replaces that of another
 * command. Returns false after a message. */
static bool place_scenario(struct flaky_arguments *a, const char *text)
{
    a->file = arena_print(&a->arena, "%s/flaky.yaml", a->project.folder);
    for (uint32_t number = 2; lstat(a->file, &(struct stat){0}) == 0; number++) {
        if (!scenario_file_is_stream(a->file) && scenario_file_has(a->file, text)) {
            return true;
        }
        a->file = arena_print(&a->arena, "%s/flaky-%u.yaml", a->project.folder, number);
    }
    return scenario_file_write(a->file, text, false);
}

/* Writes and prints the scenario for the command, and sets `file`. Returns false after a message. */
static bool write_scenario(struct flaky_arguments *a)
{
    if (!output_check_folder(a->project.folder)) {
        terminal_complain("--artifacts names another folder for the scenario and the findings");
        return false;
    }
    (void)durable_name_make_folder(a->project.folder, 0777);
    a->project.packages = words_of(&a->packages);
    a->project.results = words_of(&a->results);
    a->project.exclusions = words_of(&a->exclusions);
    a->project.outputs = words_of(&a->outputs);
    const struct project_scenario scenario = project_scenario_write(&a->arena, &a->project);
    if (scenario.error != NULL) {
        terminal_complain("%s", scenario.error);
        return false;
    }

    if (!place_scenario(a, scenario.text)) {
        return false;
    }
    terminal_print(stdout, "the scenario is %s:\n", a->file);
    for (char *rest = arena_print(&a->arena, "%s", scenario.text); *rest != '\0';) {
        terminal_print(stdout, "  %s\n", strsep(&rest, "\n"));
    }
    terminal_print(stdout, "%s\n", scenario.summary);
    fflush(stdout);
    return true;
}

/* Runs another command on the scenario, and returns its exit status. */
static int run_step(struct flaky_arguments *a, struct word_list *words,
                    int (*command)(int argc, char **argv))
{
    append(&a->arena, words,
           arena_print(&a->arena, "%s%s", a->file[0] == '-' ? "./" : "", a->file));
    return command(words->count, (char **)words->items);
}

int cmd_flaky(int argc, char **argv)
{
    struct flaky_arguments a = {
        .project = {.folder = "findings", .timeout_ns = DEFAULT_TIMEOUT_NS}};
    append(&a.arena, &a.for_image, argv[0]);
    append(&a.arena, &a.for_search, argv[0]);
    int option_count = 0;
    while (option_count < argc && strcmp(argv[option_count], "--") != 0) {
        option_count++;
    }
    if (option_count < argc) {
        a.project.command = (const char *const *)argv + option_count + 1;
    }

    int status = COMMAND_WRONG_INPUT;
    if (command_parse(&parser, option_count, argv, &a) == 0 &&
        (a.file != NULL || write_scenario(&a))) {
        status = run_step(&a, &a.for_image, cmd_image);
    }
    if (status == COMMAND_HELD) {
        if (!a.has_limit) {
            append(&a.arena, &a.for_search, "--cpu-time=" DEFAULT_CPU_TIME);
        }
        status = run_step(&a, &a.for_search, cmd_fuzz_pauses);
    }
    arena_close(&a.arena);
    return status;
}
