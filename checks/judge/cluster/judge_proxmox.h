/* checks/judge/cluster/judge_proxmox.h - nodes that were overfilled, and migrations that met the
 * lock of a backup job. */
#ifndef ORRERY_CHECKS_JUDGE_PROXMOX_H
#define ORRERY_CHECKS_JUDGE_PROXMOX_H

#include "checks/judge/judge.h"

/* The highest use of the memory of a node that overcommits, its reserve included. */
struct memory_peak {
    int64_t bytes;
    uint32_t vm; /* The guest whose arrival or start caused it. */
};
/* Returns the node's peak if that exceeds its memory, and otherwise NULL. */
const struct memory_peak *judge_overfill(const struct judge *judge, uint32_t node);

struct lock_wait {
    const struct lock_wait *earlier;
    uint32_t vm, node;
    sim_time from, left_ns; /* `left_ns` is how much longer the lock was to last. */
};
/* Returns the latest wait, or NULL. */
const struct lock_wait *judge_lock_waits(const struct judge *judge);

#endif
