/* cluster/migration/migration_sender.h - the way of a batch from the rounds to the wire.
 *
 *      m->batch ─► workers, if it is compressed ─► the policy's rate ─► the node's bandwidth
 *               ─► the one connection, or the streams (migration_streams.h)
 *
 * A call that fails sets the migration's reason for the failure. */
#ifndef ORRERY_CLUSTER_MIGRATION_SENDER_H
#define ORRERY_CLUSTER_MIGRATION_SENDER_H

#include "cluster/migration/migration_internal.h"

/* Starts workers and streams. migration_sender_end follows, whatever the result. */
RT_CHECKED enum rt_error migration_sender_begin(struct migration_source *m);
/* How many pages the next batch should have. */
uint32_t migration_sender_batch_pages(const struct migration_source *m);
/* Sends the full m->batch, or passes it to the compression workers. */
RT_CHECKED RT_BLOCKS enum rt_error migration_sender_put(struct migration_source *m);
/* Sends m->batch, and all that the workers have. */
RT_CHECKED RT_BLOCKS enum rt_error migration_sender_flush(struct migration_source *m);
/* Waits until the policy's rate allows the next batch. */
RT_CHECKED RT_BLOCKS enum rt_error migration_sender_keep_pace(struct migration_source *m);
/* Has the target confirm everything that was sent (live_migration.h M2). */
RT_CHECKED RT_BLOCKS enum rt_error migration_sender_confirm(struct migration_source *m);
/* Waits until `until`, unless the migration is cancelled or reaches its time limit. A target
 * that receives nothing for long takes the source for dead, so it is asked for a confirmation
 * now and then. */
RT_CHECKED RT_BLOCKS enum rt_error migration_sender_wait(struct migration_source *m, rt_time until);
/* Records the streams, once the last page is confirmed or none will be. */
void migration_sender_record(struct migration_source *m);
/* Stops the workers, and records their totals. The streams keep running. */
RT_BLOCKS void migration_sender_end(struct migration_source *m);

/* ---- for the streams ---- */

/* Charges the calling task for sending a batch. */
void migration_sender_charge(const struct migration_source *m, const struct migration_batch *batch,
                             bool by_rdma);
/* Counts bytes against the node's bandwidth, and returns the time at which they may be sent. */
rt_time migration_sender_book(struct migration_service *service, uint64_t bytes);
/* Returns the usage so far of the limits that all streams share. */
struct migration_usage migration_sender_usage(const struct migration_source *m);

#endif
