/* testbed/judge/host_pauses.h - which members are paused, from the records of all of them.
 *
 * Several members may tell of one order, and one that lags may do so after the next order. The word
 * of the member that had applied the most of the log counts. */
#ifndef ORRERY_TESTBED_JUDGE_HOST_PAUSES_H
#define ORRERY_TESTBED_JUDGE_HOST_PAUSES_H

#include <stdbool.h>
#include <stdint.h>

/* One for each node. Start with {0}. */
struct host_pause {
    uint64_t applied;  /* the index in its last cluster.applied */
    uint64_t known_at; /* `applied` of the member that has told `is_paused` */
    bool is_paused;
};

static inline void host_pause_hear(struct host_pause *host, const struct host_pause *teller,
                                   bool is_paused)
{
    if (teller->applied >= host->known_at) {
        host->known_at = teller->applied;
        host->is_paused = is_paused;
    }
}

#endif
