/* search/fuzz/trials/curing_restart.h - finds a server that worked again only after a restart.
 *
 * A plan restarts a server some time after a fault of its storage, so the checkup cannot tell whether it
 * would have recovered by itself. The operations between the two can (judge_recovery.h). */
#ifndef ORRERY_SEARCH_CURING_RESTART_H
#define ORRERY_SEARCH_CURING_RESTART_H

#include "checks/judge/judge.h"
#include "language/yaml/name_range.h"

/* The struct has no pointers, so it can be sent through a pipe. */
struct curing_restart {
    char workload[NAME_BYTES_MAX + 1]; /* "" if there was no such restart. */
    char since[64];                    /* As in struct missed_recovery. */
};

/* Looks for a workload without `recovers-within` whose changes all failed until such a restart, and
 * succeeded again after it. */
struct curing_restart curing_restart_find(const struct scenario *scenario,
                                          const struct judge *judge);

#endif
