/* testbed/world/replica_losses.h - counts what the failovers of a VM have lost.
 *
 * The history of a VM's disks is a tree. A boot from a cut begins a branch, and so does a snapshot
 * that is applied. Along each branch the bytes written to each disk and the records confirmed by
 * each ledger are counted on from where it began.
 *
 *                   cut                       the old primary runs on
 *     ───────────────●───────────────────────►  lost
 *                     ╲
 *                      ●─────────────────────►  the new primary
 *
 *  L1. A failover loses what the former primary's branch has, and the new one does not begin with.
 *  L2. Of a disk that the new site lacks, that is all since the VM last ran there.
 *  L3. The loss grows while the former primary runs on, until it yields or the run ends.
 *  L4. A failover that has to yield to an earlier one loses its own branch instead.
 *  L5. Of a disk that is not replicated each site keeps its own. A failover that is not planned
 *      loses all of one that was added later. Other such writes are recorded as left behind.
 *  L6. What a later failover boots with is no longer lost, be it a newer copy or the disks of a site that
 *      takes the VM back. If it is lost again, that counts for the failover that loses it then.
 *  L7. A planned failover that an unplanned one has overtaken counts as the earlier of the two. */
#ifndef ORRERY_TESTBED_REPLICA_LOSSES_H
#define ORRERY_TESTBED_REPLICA_LOSSES_H

#include "testbed/world/world_replicas.h"

struct replica_losses;
struct replica_mark; /* a place in the tree */

/* All lie in the world's arena. */
struct replica_losses *replica_losses_new(const struct world_replica *replica);
/* Where the site stands now; NULL if the VM has never run there. */
const struct replica_mark *replica_losses_mark(struct replica_losses *losses, uint32_t site);

/* `life` has the values of a REPLICA_LIFE; `lacking` is by disk, or NULL. Before `primary` changes
 * with it, and before the site's receipts do. A test only records what it would lose. */
void replica_losses_fail_over(struct replica_losses *losses, const int64_t *life,
                              const struct replica_mark *cut, const bool *lacking);
bool replica_losses_knows(const struct replica_losses *losses, int64_t request);
bool replica_losses_is_overtaken(const struct replica_losses *losses, int64_t request); /* L7 */
/* The site's receipts have been set for the failover. */
void replica_losses_boot(struct replica_losses *losses, uint32_t site);
/* They have gone back to a snapshot, since `before`. */
void replica_losses_go_back(struct replica_losses *losses, uint32_t site,
                            const struct replica_mark *before);
/* This too before `primary` changes. */
void replica_losses_cancel(struct replica_losses *losses, uint32_t site);
/* The primary yields to an earlier failover. */
void replica_losses_yield(struct replica_losses *losses, uint32_t site);
/* Records the losses that have changed. */
void replica_losses_record(struct replica_losses *losses);

#endif
