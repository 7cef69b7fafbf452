#include "cli/script/script_run.h"

#include "base/arena.h"
#include "base/json_output.h"
#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/script/children.h"
#include "cli/script/scratch.h"
#include "language/vms/shipped_traces.h"
#include "sim/basics.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* The script that runs a user's script: where it is installed, and where the source tree has it. */
#define RUNNER        "powershell/Start-OrreryScript.ps1"
#define RUNNER_SOURCE "tools/" RUNNER

/* ---- options ---------------------------------------------------------------------------------- */

enum { OPTION_LIMIT = 2048, OPTION_REBOOT, OPTION_ON, OPTION_START };

static const struct argp_option options[] = {
    {NULL, 0, NULL, 0, "The script:", 2},
    {"on", OPTION_ON, "NAME", 0, "the node or client that it runs on; by default the first node",
     0},
    {"start", OPTION_START, "WHEN", 0,
     "start it at this time or condition; by default when the clusters have formed", 0},
    {"limit", OPTION_LIMIT, "TIME", 0, "end it after this much simulated time; by default 8h", 0},
    {"reboot-time", OPTION_REBOOT, "TIME", 0, "how long a host takes to restart; by default 3min",
     0},
    {0},
};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct script_options *script = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        script->computer = "";
        script->limit_ns = SCRIPT_LIMIT_NS;
        script->reboot_ns = SCRIPT_REBOOT_NS;
        return 0;
    case OPTION_LIMIT:
        script->limit_ns = command_line_time(state, "limit", arg);
        return 0;
    case OPTION_REBOOT:
        script->reboot_ns = command_line_time(state, "reboot-time", arg);
        return 0;
    case OPTION_ON:
        script->computer = arg;
        return 0;
    case OPTION_START:
        script->start = arg;
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

const struct argp script_parser = {.options = options, .parser = parse_option};

/* ---- the script's surroundings ---------------------------------------------------------------- */

bool script_find(struct script_options *script)
{
    char shipped[PATH_MAX];
    struct stat status;
    const char *path = script->name;
    if (access(path, F_OK) != 0 && strncmp(path, "scenarios/", strlen("scenarios/")) == 0 &&
        shipped_file_path(path, shipped, sizeof shipped)) {
        path = shipped;
    }
    if (realpath(path, script->path) == NULL || stat(script->path, &status) != 0) {
        terminal_complain("%s: %s", script->name, strerror(errno));
        return false;
    }
    const char *ending = strrchr(script->path, '.');
    if (!S_ISREG(status.st_mode) || ending == NULL || strcasecmp(ending, ".ps1") != 0) {
        terminal_complain("%s: a script is a file whose name ends in .ps1", script->name);
        return false;
    }
    bool has_runner = shipped_file_path(RUNNER, shipped, sizeof shipped) ||
                      shipped_file_path(RUNNER_SOURCE, shipped, sizeof shipped);
    if (!has_runner || realpath(shipped, script->runner) == NULL) {
        terminal_complain("%s is not installed beside the program", RUNNER);
        return false;
    }
    return true;
}

struct attempt {
    const struct script_options *script;
    const struct session_arguments *session;
    struct children children;
    struct arena arena;
    const char *scratch, *notes;
    json_t *ending; /* the parameters of `finish` */
    json_t *needs;  /* The array of unsupported features inside `ending`. */
};

/* Sets the environment variables that configure PowerShell and Orrery's modules. */
static void describe_run(struct attempt *attempt)
{
    struct arena *arena = &attempt->arena;
    const struct script_options *script = attempt->script;
    const char *runner = script->runner;
    const char *home = arena_copy(arena, runner, (size_t)(strrchr(runner, '/') + 1 - runner));
    const char *seed = strchr(attempt->session->scenario.seed, '=');
    const char *modules = getenv("PSModulePath");

    const char *const variables[][2] = {
        {"ORRERY_SCRIPT_FILE", script->path},
        {"ORRERY_SCRIPT_HOME", home},
        {"ORRERY_SCRIPT_NOTES", attempt->notes},
        {"ORRERY_SCRIPT_DRIVE",
         script->drive != NULL ? script->drive : arena_print(arena, "%s/C", attempt->scratch)},
        {"ORRERY_SCRIPT_COMPUTER", script->computer},
        {"ORRERY_SCRIPT_START", script->start != NULL ? script->start : ""},
        {"ORRERY_SCRIPT_SEED", seed != NULL ? seed + 1 : "1"},
        {"ORRERY_SCRIPT_LIMIT_NS", arena_print(arena, "%" PRId64, script->limit_ns)},
        {"ORRERY_SCRIPT_REBOOT_NS", arena_print(arena, "%" PRId64, script->reboot_ns)},
        {"PSModulePath", arena_print(arena, "%sModules%s%s", home, modules != NULL ? ":" : "",
                                     modules != NULL ? modules : "")},
        {"TMPDIR", attempt->scratch},
        {"POWERSHELL_TELEMETRY_OPTOUT", "1"},
        {"POWERSHELL_UPDATECHECK", "Off"},
        {"DOTNET_EnableDiagnostics", "0"},
        /* A script is short, and .NET would spend more on optimising PowerShell than that gains. */
        {"DOTNET_TieredPGO", "0"},
        {"DOTNET_TC_CallCountThreshold", "2000"},
    };

    for (size_t i = 0; i < ARRAY_LENGTH(variables); i++) {
        setenv(variables[i][0], variables[i][1], 1);
    }
    if (!command_line_wants_color()) {
        setenv("NO_COLOR", "1", 1);
    }
}

/* ---- how the script ended -------------------------------------------------------------------- */

/* Records a reason why the script could not run in full, in the list of unsupported features. */
static void add_need(struct attempt *attempt, const char *what, const char *detail)
{
    json_array_append_new(attempt->needs,
                          json_output_text(arena_print(&attempt->arena, "%s: %s%s",
                                                       attempt->script->name, what, detail)));
}

/* Adds a line of the notes to `attempt->ending`. Its first word is the member of the ending that
 * takes the rest: a list, or the text `error`, which counts only if the script has failed. */
static void take_note(struct attempt *attempt, char *line, int status)
{
    char *text = strchr(line, ' ');
    if (text == NULL) {
        return;
    }
    *text++ = '\0';
    json_t *list = json_object_get(attempt->ending, line);
    if (json_is_array(list)) {
        json_array_append_new(list, json_output_text(text));
    } else if (strcmp(line, "error") == 0 && status != 0) {
        json_object_set_new(attempt->ending, "error", json_output_text(text));
    }
}

/* Adds the script's exit status and notes to `attempt->ending`. */
static void read_notes(struct attempt *attempt, int status)
{
    char *line = NULL;
    size_t capacity = 0;
    json_object_set_new(attempt->ending, "status", json_integer(status));
    FILE *notes = fopen(attempt->notes, "re");
    if (notes == NULL) {
        return;
    }
    while (getline(&line, &capacity, notes) > 0) {
        line[strcspn(line, "\n")] = '\0';
        take_note(attempt, line, status);
    }
    free(line);
    fclose(notes);
    /* The error of the last command was listed when it was printed, but the script did not go on. */
    json_t *errors = json_object_get(attempt->ending, "errors");
    const size_t last = json_array_size(errors) - 1;
    if (json_equal(json_array_get(errors, last), json_object_get(attempt->ending, "error"))) {
        json_array_remove(errors, last);
    }
}

/* Prints the unsupported features, and the script's exit status unless it is 0. */
static void tell_ending(const struct attempt *attempt)
{
    json_int_t status = json_integer_value(json_object_get(attempt->ending, "status"));
    for (size_t i = 0; i < json_array_size(attempt->needs); i++) {
        terminal_complain("%s", json_string_value(json_array_get(attempt->needs, i)));
    }
    if (json_array_size(attempt->needs) > 0) {
        terminal_complain("so a real cluster may take the script another way");
    }
    if (status != 0) {
        terminal_complain("%s ended with exit status %d", attempt->script->name, (int)status);
    }
}

/* ---- the run ---------------------------------------------------------------------------------- */

static json_t *limit_of(const struct attempt *attempt)
{
    return json_sprintf("%" PRId64 "ns", attempt->script->limit_ns);
}

static bool has_stopped_at(const json_t *result, const char *word)
{
    const char *stopped = json_string_value(json_object_get(result, "stopped"));
    return stopped != NULL && strcmp(stopped, word) == 0;
}

/* Runs the session until the time or condition of --start. Prints a message and returns false if
 * --start is invalid. A start that never comes is recorded like an unsupported feature. */
static bool wait_for_start(struct attempt *attempt)
{
    const char *start = attempt->script->start;
    char ignored[QUANTITY_ERROR_BYTES];
    int64_t time = 0;
    json_t *params =
        quantity_parse(QUANTITY_TIME, start, &time, ignored)
            ? json_pack("{so}", "to", json_output_text(start))
            : json_pack("{soso}", "until", json_output_text(start), "limit", limit_of(attempt));
    struct report_text why = {0};
    json_t *result = children_call(&attempt->children, "run", params, &why);
    if (result == NULL) {
        terminal_complain("--start: %s", why.bytes);
        return false;
    }
    if (has_stopped_at(result, "limit") || has_stopped_at(result, "end")) {
        add_need(attempt, "it never started, for this did not come within the --limit: ", start);
    }
    json_decref(result);
    return true;
}

/* Lets the run settle after the script, and records what is still unfinished at the limit. */
static void wait_for_aftermath(struct attempt *attempt)
{
    struct report_text ignored = {0};
    json_t *result = children_call(
        &attempt->children, "settle",
        json_pack("{sosb}", "limit", limit_of(attempt), "whole", attempt->script->runs_to_end),
        &ignored);
    const char *open = json_string_value(json_object_get(result, "open"));
    if (open != NULL && open[0] != '\0' && !has_stopped_at(result, "pause")) {
        add_need(attempt, "when the --limit had passed behind it, ", open);
    }
    json_decref(result);
}

/* Waits for the start, runs the script, and lets the run settle. Returns false if no report
 * should be written. */
static bool drive(struct attempt *attempt)
{
    if (attempt->script->start != NULL && !wait_for_start(attempt)) {
        return false;
    }
    if (json_array_size(attempt->needs) == 0 && children_signal() == 0) {
        describe_run(attempt);
        int status = children_run_powershell(&attempt->children, attempt->script->runner,
                                             attempt->script->arguments);
        if (status < 0) {
            return false;
        }
        read_notes(attempt, status);
    }
    if (children_signal() == 0) {
        wait_for_aftermath(attempt);
    }
    if (children_signal() != 0) {
        add_need(attempt, "it was interrupted", "");
    }
    return true;
}

/* Starts the session process, runs the script against it, and ends the session. Returns the exit
 * status. */
static int run_children(struct attempt *attempt)
{
    int status = children_start_session(&attempt->children, attempt->session);
    if (status != COMMAND_HELD) {
        return status;
    }
    if (!drive(attempt)) {
        children_abandon(&attempt->children);
        return COMMAND_WRONG_INPUT;
    }
    status = children_finish(&attempt->children, attempt->ending);
    tell_ending(attempt);
    return status;
}

int script_run(const struct script_options *script, const struct session_arguments *session)
{
    struct attempt attempt = {.script = script, .session = session, .needs = json_array()};
    int status = COMMAND_WRONG_INPUT;
    arena_init(&attempt.arena);
    attempt.ending = json_pack("{sosos[]s[]}", "script", json_output_text(script->name), "needs",
                               attempt.needs, "errors", "notes");
    children_catch_signals();
    attempt.scratch = scratch_new(&attempt.arena);
    if (attempt.scratch != NULL) {
        attempt.notes = arena_print(&attempt.arena, "%s/notes", attempt.scratch);
        status = run_children(&attempt);
        scratch_remove(attempt.scratch);
    }
    json_decref(attempt.ending);
    arena_close(&attempt.arena);
    return children_signal() != 0 ? 128 + children_signal() : status;
}
