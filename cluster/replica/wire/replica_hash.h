/* cluster/replica/wire/replica_hash.h - the hash by which sites compare pages of real data.
 *
 * A CRC32C is not enough for that: a block that ends with its own CRC32C, as the superblock of ext4
 * does, has the same one in every version. Synthetic pages contain no checksums, and get no hash.
 *
 * Two synthetic pages are compared by their CRC32C alone, on which the oracles do not rely. The
 * primary skips any other page only if the replica has reported the same hash for that page. */
#ifndef ORRERY_CLUSTER_REPLICA_HASH_H
#define ORRERY_CLUSTER_REPLICA_HASH_H

#include "rt/rt.h"

/* {0} stands for no hash. */
struct replica_hash {
    uint64_t high, low;
};

/* Returns the XXH3-128 of the page, or {0} if it is synthetic (rt/synthetic.h). */
struct replica_hash replica_hash_of(struct rt *rt, struct rt_page page);

static inline bool replica_hash_equal(struct replica_hash a, struct replica_hash b)
{
    return a.high == b.high && a.low == b.low;
}

#endif
