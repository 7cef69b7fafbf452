/* cluster/storage/lun_keys.h - the reservation keys of cluster members (lun_fence.h F1).
 *
 *     63        59 58    48 47                        20 19            0
 *     │ member + 1 │  era  │   incarnation within the era  │    count    │
 *
 * The keys of one member grow with time. Nodes outside of clusters have 0 in the first field. */
#ifndef ORRERY_CLUSTER_STORAGE_LUN_KEYS_H
#define ORRERY_CLUSTER_STORAGE_LUN_KEYS_H

#include "rt/rt.h"

/* An incarnation's bits from this position up are its era. Each forced quorum begins a new era. */
#define FENCE_ERA_SHIFT        28u
#define FENCE_INCARNATION_BITS 39u
#define FENCE_COUNT_BITS       20u
#define FENCE_MEMBERS_MAX      16u
#define FENCE_COUNT_MAX        ((1u << FENCE_COUNT_BITS) - 1)

struct fence_identity {
    uint32_t member;
    uint64_t incarnation; /* never 0 */
};

struct fence_authority {
    /* Confirms the node's incarnation, and may block. RT_OK means that at some instant during
     * the call the cluster had not yet decided to fence it, and DENIED that it has. Also fails
     * with TIMED_OUT or CANCELLED. */
    enum rt_error (*confirm)(void *context, uint64_t incarnation, rt_time deadline);
    /* The last incarnation of a member that the cluster has given up although its keys may still
     * be on the LUN of that number; 0 if there is none. */
    uint64_t (*unfenced)(void *context, uint32_t lun, uint32_t member);
    /* Called when this node has applied a fence that a LUN had missed. */
    void (*caught_up)(void *context);
    /* Asks another member to preempt and abort this node's `key` and its earlier keys on the
     * LUN, and waits. After any result but RT_OK that may still happen. */
    enum rt_error (*revoke)(void *context, uint32_t lun, uint64_t key, rt_time deadline);
    void *context;
};

static inline uint64_t fence_key(struct fence_identity who, uint32_t count)
{
    uint64_t owner = (uint64_t)(who.member + 1) << FENCE_INCARNATION_BITS | who.incarnation;
    return owner << FENCE_COUNT_BITS | count;
}

static inline uint32_t fence_key_member(uint64_t key)
{
    return (uint32_t)(key >> (FENCE_INCARNATION_BITS + FENCE_COUNT_BITS)) - 1;
}

static inline uint64_t fence_key_incarnation(uint64_t key)
{
    return key >> FENCE_COUNT_BITS & ((UINT64_C(1) << FENCE_INCARNATION_BITS) - 1);
}

/* Whether `key` is `last`, or an earlier key of the same member. */
static inline bool fence_key_up_to(uint64_t key, uint64_t last)
{
    return key <= last && fence_key_member(key) == fence_key_member(last);
}

#endif
