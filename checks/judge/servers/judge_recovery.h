/* checks/judge/servers/judge_recovery.h - whether servers accept changes again by themselves once a fault of
 * their storage has ended.
 *
 *     a change succeeds ── the fault ──┬── changes fail ── the limit ── a change fails ──┬── a restart
 *                                      └──────────────── the quiet period ───────────────┘
 *
 * Only a lack of space counts, since it is right to stop after an I/O error. The quiet period lasts until
 * the next fault or command. Nothing is concluded unless a change has succeeded since the previous one. */
#ifndef ORRERY_CHECKS_JUDGE_RECOVERY_H
#define ORRERY_CHECKS_JUDGE_RECOVERY_H

#include "checks/judge/judge.h"

/* The limit of a workload without `recovers-within`, beyond which a search has a caveat. */
#define RECOVERY_GRACE_NS SIM_S

enum recovery_demand {
    RECOVERY_AT_ALL, /* Some change succeeds in the quiet period, however late. */
    RECOVERY_IN_TIME, /* It does so before any fails after the limit, and does not take that long itself. */
};

/* A quiet period in which the servers have not met the demand. */
struct missed_recovery {
    const char *since; /* A clause about the fault's end, or NULL if there is no such period. */
    uint32_t fault;    /* The fault's index in the timeline. */
    sim_time until;    /* SIM_NEVER if the period has not ended. */
};

/* Returns the first such period. One that has no change after `limit_ns` shows nothing. */
struct missed_recovery judge_missed_recovery(const struct judge *judge, uint32_t workload,
                                             sim_time limit_ns, enum recovery_demand demand);

#endif
