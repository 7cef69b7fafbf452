/* search/fuzz/plans/server_members.h - hands the servers that answer in the run without faults on to
 * all plans, as the `members` of their workloads. A plan's file so repeats its verdict. */
#ifndef ORRERY_SEARCH_SERVER_MEMBERS_H
#define ORRERY_SEARCH_SERVER_MEMBERS_H

#include "search/fuzz/plans/servers.h"

struct run_result;

/* Notes in the window which servers have answered each workload at the end of a run. */
void server_members_measure(struct servers_window *window, const struct run_result *result);
/* Gives these servers to each workload that names no `members`: in the sketch, and in `booted`, the
 * scenario of the run from which plans fork. That may be NULL. */
void server_members_name(struct sketch *sketch, struct scenario *booted,
                         const struct servers_window *window);

#endif
