/* search/campaign/command_results.h - the results of a command that makes many runs, and the exit
 * status that follows from them.
 *
 * The verdict is that of checks/verdict/verdict.h. A result of such a command stands for whole runs,
 * so it also brings their exit status, which tells an oracle from an expectation, and wrong input
 * from a defect.
 *
 *  R1. The exit status is 0 exactly if the verdict is PASS. */
#ifndef ORRERY_SEARCH_COMMAND_RESULTS_H
#define ORRERY_SEARCH_COMMAND_RESULTS_H

#include "checks/verdict/verdict.h"
#include "search/campaign/command_status.h"

/* A zeroed struct has no results. Close `list` with verdict_list_close. */
struct command_results {
    struct verdict_list list;
    int worst; /* The most severe exit status of an obstacle. */
};

/* Returns the state of a result that stands for runs with this exit status. */
enum verdict_state command_results_state(int status);
/* Appends a required result in the state that belongs to `status`. Of `result`, only the kind,
 * `is_evidence` and `seen` are read. */
void command_results_require(struct command_results *results, struct verdict_result result,
                             int status, const char *name, const char *reason);
/* Returns the exit status of the command, unless a signal has stopped it. */
int command_results_status(const struct command_results *results);

#endif
