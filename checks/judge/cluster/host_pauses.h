/* checks/judge/cluster/host_pauses.h - tracks which cluster members are paused, from the records of all
 * members.
 *
 * Several members may report the same order, and a lagging member may do so after the next
 * order. The report of the member that had applied the most log entries wins. */
#ifndef ORRERY_CHECKS_JUDGE_HOST_PAUSES_H
#define ORRERY_CHECKS_JUDGE_HOST_PAUSES_H

#include <stdbool.h>
#include <stdint.h>

/* The pause state of one node. Initialize it with {0}. */
struct host_pause {
    uint64_t applied;  /* The log index in the node's last cluster.applied record. */
    uint64_t known_at; /* The `applied` of the member that reported `is_paused`, at that time. */
    bool is_paused;
};

/* Updates `host` from a report by the member `teller`, unless that member's log is behind the
 * last report. */
static inline void host_pause_hear(struct host_pause *host, const struct host_pause *teller,
                                   bool is_paused)
{
    if (teller->applied >= host->known_at) {
        host->known_at = teller->applied;
        host->is_paused = is_paused;
    }
}

#endif
