/* cluster/members/log_store.h - Raft's term, vote, snapshot and entries in rt_store.
 *
 *     cluster/boot              how often the service has started
 *     cluster/vote              term and vote
 *     cluster/base              the snapshot's last entry, its length, and the slot that holds it
 *     cluster/state/SLOT/PART   the snapshot, in one of two slots
 *     cluster/log/INDEX         an entry
 *
 *  L1. A crash between any two writes leaves a log without holes: entries are added in order, and
 *      those that a leader replaces are removed from the end.
 *  L2. A snapshot is written to the free slot, and counts once `cluster/base` names it. */
#ifndef ORRERY_CLUSTER_MEMBERS_LOG_STORE_H
#define ORRERY_CLUSTER_MEMBERS_LOG_STORE_H

#include "cluster/members/raft/raft.h"

/* What the store holds. */
struct log_store {
    const char *folder; /* The first part of all keys, which is "cluster" above. */
    uint64_t term, base, last;
    uint32_t vote, slot;
    bool has_garbage; /* there may be entries that the snapshot includes */
};

/* Increments the durable count of starts and puts it in `boot`; the first start is 1. Returns
 * the errors of rt_store_put. */
RT_CHECKED RT_BLOCKS enum rt_error log_store_count_boot(struct rt *rt, const char *folder,
                                                        uint32_t *boot);
/* Loads the stored state into a Raft that is fresh from raft_init. Fails with NO_MEMORY, or with
 * INVALID or NOT_FOUND if the store is damaged. */
RT_CHECKED enum rt_error log_store_load(struct rt *rt, const char *folder, struct log_store *store,
                                        struct raft *raft);
/* Writes what has changed, and calls raft_stored. Nobody may change `raft` meanwhile. After an error
 * of rt_store_put no message of Raft may be sent until a later call has succeeded. */
RT_CHECKED RT_BLOCKS enum rt_error log_store_save(struct rt *rt, struct log_store *store,
                                                  struct raft *raft);
/* Removes one entry that the snapshot includes, or clears `has_garbage`. */
RT_BLOCKS void log_store_sweep(struct rt *rt, struct log_store *store);

#endif
