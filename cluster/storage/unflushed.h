/* cluster/storage/unflushed.h - keeps the writes in an array's volatile cache, to repeat them.
 *
 * Requests outlast a short outage of an array, and the flush that follows finds an empty cache and
 * succeeds. So the node keeps each write until a flush has covered it, as an NFS client keeps those
 * that its server has not committed. The medium has a *verifier*: a number that has grown by the
 * time that a request ends, if the cache may have been lost before.
 *
 *  U1. No read or flush succeeds unless the medium has every write that succeeded before it began.
 *  U2. Only the newest content of a sector is written again, and nothing else is in progress
 *      meanwhile. So rewriting does no harm if nothing was lost, or if the node crashes
 *      half-way.
 *  U3. Writes that overlap take turns: the order of the list is the order at the medium.
 *  U4. The list is bounded: the write that fills it flushes.
 *
 * The node flushes by itself when it holds 1,024 writes or 64 MiB for a disk, and before the VM
 * moves. UNMAP and WRITE SAME have no FUA bit. Where a write would need FUA, the node sends
 * SYNCHRONIZE CACHE after such a command, and repeats both commands if it had to log in again in
 * between. */
#ifndef ORRERY_CLUSTER_STORAGE_UNFLUSHED_H
#define ORRERY_CLUSTER_STORAGE_UNFLUSHED_H

#include "rt/rt.h"

struct unflushed_medium {
    RT_BLOCKS enum rt_error (*run)(struct rt *rt, void *context, struct rt_disk_request *request,
                                   rt_time deadline);
    uint64_t (*verifier)(void *context);
    void *context;
};

/* The unflushed writes of one file, or one part of a LUN. Start with {0}. */
struct unflushed {
    struct kept_write *first, *last; /* The kept writes, in order of completion. */
    struct kept_write *under_way;
    uint32_t count;
    uint64_t sectors;
    uint64_t serial;   /* The serial of the last write that was kept. */
    uint64_t verifier; /* The medium's verifier when the first kept write was sent. */
    bool in_doubt;     /* The kept writes must be repeated, whatever the verifier is now. */
    bool rewriting, making_room;
    uint32_t running, waiting;
    struct rt_condition changed;
};

/* Carries out any request. Several tasks may call it at once. Fails with NO_MEMORY or an error
 * of the medium. */
RT_CHECKED RT_BLOCKS enum rt_error unflushed_run(struct rt *rt, struct unflushed *unflushed,
                                                 const struct unflushed_medium *medium,
                                                 struct rt_disk_request *request, rt_time deadline);
/* Flushes if anything is kept: a node that takes over could not write it again. */
RT_CHECKED RT_BLOCKS enum rt_error unflushed_settle(struct rt *rt, struct unflushed *unflushed,
                                                    const struct unflushed_medium *medium,
                                                    rt_time deadline);
/* Frees the kept writes without sending them. No request may be in progress. */
void unflushed_close(struct rt *rt, struct unflushed *unflushed);

#endif
