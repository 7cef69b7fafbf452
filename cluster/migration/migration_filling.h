/* cluster/migration/migration_filling.h - the target's connections, while they fill an empty VM.
 *
 * The connection that brought CONFIGURE and those that JOIN are equal. Each has a task that receives,
 * expands and stores what comes on it.
 *
 *  F1. Pages of a pass are dropped once any connection has named a later one. They come from a connection
 *      that the source has given up, and may be older than what is stored (migration_streams.h T2, T3).
 *  F2. The filling ends with PREPARE, SAVED, CANCEL or a wrong message on any connection, or when the last
 *      one breaks and none follows. Exactly one task learns of that, and no other touches the VM afterwards. */
#ifndef ORRERY_CLUSTER_MIGRATION_FILLING_H
#define ORRERY_CLUSTER_MIGRATION_FILLING_H

#include "cluster/migration/migration_internal.h"

struct migration_filled {
    bool is_whole;                         /* everything is here and right, or on the VM's LUN */
    bool stays_paused;                     /* PREPARE had MIGRATION_STAYS_PAUSED */
    uint64_t company;                      /* the argument of SAVED */
    uint64_t objection;                    /* if it is not whole: the argument of DISCARDED */
    struct migration_packer_totals packed; /* what came compressed */
};

/* Serves a connection from its `first` message on: CONFIGURE, or else JOIN or CANCEL while
 * incoming->filling is set. Returns true, with the result in `out`, if this call ended the
 * filling. After false, `incoming` may have been freed. */
RT_CHECKED RT_BLOCKS bool migration_fill(struct migration_incoming *incoming,
                                         struct rt_stream *stream,
                                         const struct migration_message *first,
                                         struct migration_filled *out);

#endif
