/* cli/script/children.h - the two processes of `orrery script`. Both end when their parent does. */
#ifndef ORRERY_CLI_CHILDREN_H
#define ORRERY_CLI_CHILDREN_H

#include "cli/session/session.h"

#include <jansson.h>
#include <sys/types.h>

struct children {
    pid_t session;
    int socket; /* The socket that is connected to the session's standard input and output. */
};

/* Installs handlers so that SIGINT, SIGTERM and SIGHUP only end PowerShell and stop simulated
 * time; this process continues. */
void children_catch_signals(void);
/* Returns the last signal that was caught, or 0. */
int children_signal(void);

/* Starts a session, and waits until it has built its world. Returns 0, or the session's exit
 * status if it ended instead. */
int children_start_session(struct children *children, const struct session_arguments *arguments);
/* Sends a request to the session, taking over the reference to `params`. Returns the result, or
 * NULL with the reason in `why`. */
json_t *children_call(const struct children *children, const char *method, json_t *params,
                      struct report_text *why);
/* Runs a file in PowerShell, and returns its exit status; -1, after a message, if there is no
 * PowerShell. Where the kernel allows it, that process has no network. */
int children_run_powershell(struct children *children, const char *file, char **arguments);
/* Ends the session with these parameters of `finish`, and prints its report. Returns its exit
 * status. */
int children_finish(struct children *children, json_t *params);
/* Kills the session, which writes no report or other output. */
void children_abandon(struct children *children);

#endif
