/* search/fuzz/trials/leader_watch.h - finds the server that leads in a run without faults.
 *
 * A leader sends its log and its heartbeats to each follower, and a follower answers only the
 * leader. So the leader is taken to be the server that sends clearly the most TCP segments with data
 * to other servers. The watch changes nothing in the run. */
#ifndef ORRERY_SEARCH_LEADER_WATCH_H
#define ORRERY_SEARCH_LEADER_WATCH_H

#include "testbed/run/run.h"

struct leader_watch;

/* Starts counting the run's segments. Returns NULL if the servers are not replicated. The watch
 * lives as long as the run. */
struct leader_watch *leader_watch_new(struct run *run);
/* Returns the VM that first held the scenario's first resource, or else the one that leads by its
 * segments, or SIM_NONE. `watch` may be NULL. */
uint32_t leader_watch_result(const struct leader_watch *watch, const struct run_result *result);

#endif
