/* search/fuzz/trials/event_watch.h - measures the event that a plan studies (server_pairs.h, Q2). */
#ifndef ORRERY_SEARCH_EVENT_WATCH_H
#define ORRERY_SEARCH_EVENT_WATCH_H

#include "search/fuzz/plans/server_pairs.h"
#include "testbed/run/run.h"

/* Returns what the run shows of a kill or a command, which has become the timeline's item `item`.
 * The result is zeroed if that has not ended. */
struct event_study event_watch_study(const struct run_result *result, uint32_t item,
                                     const struct injection *event);

#endif
