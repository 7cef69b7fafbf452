/* cli/session/session.c - `orrery session FILE`: a run that takes requests. */
#include "cli/session/session.h"

#include "base/terminal.h"
#include "cli/base/command.h"
#include "cli/base/output_check.h"
#include "cli/base/shipped_scenario.h"
#include "cli/session/connections.h"
#include "cli/session/local_socket.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "report/caveats/exact_run.h"
#include "sim/basics.h"
#include "testbed/run/run_input.h"
#include "tools/session/draft.h"

#include <string.h>
#include <unistd.h>

enum {
    OPTION_CELL = 256,
    OPTION_STRICT,
    OPTION_SAVE,
    OPTION_JSON,
    OPTION_JUNIT,
    OPTION_RECORD,
    OPTION_VERBOSE,
    OPTION_SOCKET,
    OPTION_REPLAY,
};

static const struct argp_option shared_options[] = {
    {NULL, 0, NULL, 0, "The scenario:", 1},
    {"cell", OPTION_CELL, "NAME=VALUE,...", 0, "with `vary`: the cell to run", 0},
    {"strict", OPTION_STRICT, NULL, 0,
     "make a PASS UNKNOWN if it has a remark that the scenario does not accept", 0},
    {NULL, 0, NULL, 0, "Output, at the end:", 3},
    {"save", OPTION_SAVE, "OUT", 0, "write a scenario that repeats the run", 0},
    {"json", OPTION_JSON, "OUT", 0, "write the report and all metrics as JSON", 0},
    {"junit", OPTION_JUNIT, "OUT", 0, "write the verdict as JUnit XML", 0},
    {"record", OPTION_RECORD, "OUT", 0, "run it again, and write a recording (.orr)", 0},
    {"verbose", OPTION_VERBOSE, NULL, 0, "put every sentence and table into the report", 0},
    {0},
};

static error_t parse_shared_option(int key, char *arg, struct argp_state *state)
{
    struct session_arguments *a = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &a->scenario;
        state->child_inputs[1] = &a->real;
        return 0;
    case ARGP_KEY_END:
        if (a->real.driver != NULL && (a->replays || a->files.record != NULL)) {
            argp_error(state,
                       "%s runs it all again, which --real cannot; --save writes a scenario "
                       "that can be run and recorded",
                       a->replays ? "--replay" : "--record");
        }
        a->files.with_tgt = a->real.options.tgt;
        return 0;
    case OPTION_CELL:
        a->cell = arg;
        return 0;
    case OPTION_STRICT:
        scenario_arguments_add(&a->scenario, "strict=true");
        return 0;
    case OPTION_SAVE:
        a->files.save = arg;
        return 0;
    case OPTION_JSON:
        a->files.json = arg;
        return 0;
    case OPTION_JUNIT:
        a->files.junit = arg;
        return 0;
    case OPTION_RECORD:
        a->files.record = arg;
        return 0;
    case OPTION_VERBOSE:
        a->is_verbose = true;
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

const struct argp session_parser = {
    .options = shared_options,
    .parser = parse_shared_option,
    .children = (const struct argp_child[]){{&scenario_arguments_session_parser, 0, NULL, 0},
                                            {&real_arguments_parser, 0, NULL, 0},
                                            {0}},
};

/* Returns whether the session may write its output files, and prints the reason if not. None may be
 * "-" or the path of the socket. */
static bool outputs_are_good(const struct session_arguments *a, const struct scenario *scenario)
{
    const char *const paths[] = {a->files.save, a->files.json, a->files.junit, a->files.record};
    const size_t count = ARRAY_LENGTH(paths);
    for (size_t i = 0; i < count; i++) {
        if (paths[i] != NULL && strcmp(paths[i], "-") == 0) {
            terminal_complain(
                "the outputs of a session are files; standard output has its answers");
            return false;
        }
        if (output_check_same(paths[i], a->socket)) {
            terminal_complain("%s: named for two outputs", paths[i]);
            return false;
        }
    }
    if (!output_check_all(paths, count, a->file, scenario)) {
        return false;
    }
    struct report_text why = {0};
    if (a->files.save != NULL && !draft_may_save(a->files.save, &why)) {
        terminal_complain("%s", why.bytes);
        return false;
    }
    return true;
}

/* Says so if `scale: auto` has made the session an estimate, while the user can still stop it. */
static void tell_estimate(const struct session *session)
{
    struct report_text cost = {0};
    if (session_exact_cpu_ns(session) > 0) {
        exact_run_add_cost(&cost, session_exact_cpu_ns(session));
        terminal_complain("this is an estimate at the scale %lld, which may not decide. The exact "
                          "run would take %s, more than `exact-limit`; --scale 1 makes it",
                          (long long)scale_of(session_scenario(session)), cost.bytes);
    }
}

/* Loads the scenario, serves the session, and stores the exit status in `*status`. Returns false
 * if the session could not start. */
static bool serve(const struct session_arguments *a, int listener, int *status)
{
    struct run_input input;
    const struct scenario_options load = {.set = a->scenario.set,
                                          .set_count = a->scenario.set_count};
    if (!run_input_open_cell(&input, a->file, a->cell, &load, stderr)) {
        return false;
    }
    if (!outputs_are_good(a, input.scenario)) {
        run_input_close(&input);
        return false;
    }
    const struct session_options session = {.scenario = input.scenario,
                                            .recording = input.recording,
                                            .version = ORRERY_VERSION,
                                            .driver = a->real.driver,
                                            .is_verbose = a->is_verbose,
                                            .replays = a->replays};
    struct rpc_server server = {.files = a->files};
    struct report_text why = {0};
    bool is_open = rpc_open(&server, session, &why);
    if (is_open) {
        tell_estimate(server.session);
        *status = connections_serve(&server, listener, a->socket);
        rpc_close(&server);
    } else {
        terminal_complain("%s", why.bytes);
    }
    run_input_close(&input);
    return is_open;
}

/* Creates the socket before the world is built, so that a client can connect early. */
int session_serve(const struct session_arguments *a)
{
    int status = COMMAND_WRONG_INPUT;
    if (a->socket == NULL) {
        (void)serve(a, -1, &status);
        return status;
    }
    int listener = local_socket_listen(a->socket);
    if (listener >= 0) {
        if (!serve(a, listener, &status)) {
            unlink(a->socket);
        }
        close(listener);
    }
    return status;
}

static const struct argp_option options[] = {
    {NULL, 0, NULL, 0, "Requests:", 2},
    {"socket", OPTION_SOCKET, "PATH", 0,
     "take requests on this Unix socket, from this user only, instead of standard input", 0},
    {"replay", OPTION_REPLAY, NULL, 0,
     "run again from the start for every order: slower, with the same results", 0},
    {NULL, 0, NULL, 0, "Help:", -1},
    {0},
};

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct session_arguments *a = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = a;
        return 0;
    case OPTION_SOCKET:
        a->socket = arg;
        return 0;
    case OPTION_REPLAY:
        a->replays = true;
        return 0;
    case ARGP_KEY_ARG:
        arg = shipped_scenario(arg);
        if (a->file != NULL) {
            argp_error(state, "one scenario at a time");
        }
        a->file = arg;
        return 0;
    case ARGP_KEY_NO_ARGS:
        argp_error(state, "which scenario?");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .children = (const struct argp_child[]){{&session_parser, 0, NULL, 0}, {0}},
    .args_doc = "FILE|RECORDING",
    .doc = "Run a scenario under remote control.\vRequests and answers are JSON-RPC 2.0, one a "
           "line. Simulated time stands still between them; real time does not. The scenario's "
           "timeline and "
           "expectations stay in force, and the session replaces its end. 'orrery ctl --help' "
           "lists the methods, and docs/guides/runs/sessions.md explains them.\n\n"
           "Example:\n"
           "  orrery session cluster.yaml --socket s --save night.yaml &\n"
           "  orrery ctl s do 'drain: node1'\n"
           "  orrery ctl s run until=drain1.end\n"
           "  orrery ctl s finish\n\n"
           "Exit status: as of orrery run.",
};

int cmd_session(int argc, char **argv)
{
    struct session_arguments a = {0};
    int status =
        command_parse(&parser, argc, argv, &a) == 0 ? session_serve(&a) : COMMAND_WRONG_INPUT;
    scenario_arguments_close(&a.scenario);
    return status;
}
