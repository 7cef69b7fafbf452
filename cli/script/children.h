/* cli/script/children.h - the two processes of `orrery script`. Both end when their parent does. */
#ifndef ORRERY_CLI_CHILDREN_H
#define ORRERY_CLI_CHILDREN_H

#include "cli/session/session.h"

#include <jansson.h>
#include <sys/types.h>

struct children {
    pid_t session;
    int socket; /* to the session's standard input and output */
};

/* From now on SIGINT, SIGTERM and SIGHUP end PowerShell and stop simulated time, and no more. */
void children_catch_signals(void);
/* The last such signal, or 0. */
int children_signal(void);

/* Starts a session, and waits until it has built its world. Returns 0,
 * or the exit status with which it has ended instead. */
int children_start_session(struct children *children, const struct session_arguments *arguments);
/* Sends it a request, and takes the reference to `params`. Returns the result; or NULL, and why. */
json_t *children_call(const struct children *children, const char *method, json_t *params,
                      struct report_text *why);
/* Runs a file in PowerShell, and returns its exit status; -1, after a message, if there is no
 * PowerShell. Where the kernel allows it, that process has no network. */
int children_run_powershell(struct children *children, const char *file, char **arguments);
/* Ends the session with these parameters of `finish`, and prints its report. Returns its exit
 * status. */
int children_finish(struct children *children, json_t *params);
/* Ends it without a report or any other output. */
void children_abandon(struct children *children);

#endif
