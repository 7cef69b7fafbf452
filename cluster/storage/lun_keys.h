/* cluster/storage/lun_keys.h - the reservation keys of cluster members (lun_fence.h F1).
 *
 *     63        59 58    48 47                        20 19            0
 *     │ member + 1 │  era  │   incarnation within the era  │    count    │
 *
 * The members from MEMBERS_NARROW on have the wide format (member_set.h S2). Four of them share each of
 * the next values of the first field, and the two highest bits of the incarnation's field tell which
 * it is.
 *
 * The keys of one member grow with time. Nodes outside of clusters have 0 in the first field. */
#ifndef ORRERY_CLUSTER_STORAGE_LUN_KEYS_H
#define ORRERY_CLUSTER_STORAGE_LUN_KEYS_H

#include "cluster/base/member_set.h"
#include "rt/rt.h"

/* An incarnation's bits from this position up are its era. Each forced quorum begins a new era. */
#define FENCE_ERA_SHIFT        28u
#define FENCE_INCARNATION_BITS 39u
#define FENCE_COUNT_BITS       20u
#define FENCE_SHARERS          4u
#define FENCE_SHARER_SHIFT     (FENCE_ERA_SHIFT - 2)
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
    uint64_t field = who.member + 1, incarnation = who.incarnation;
    if (who.member >= MEMBERS_NARROW) {
        field = MEMBERS_NARROW + 1 + ((who.member - MEMBERS_NARROW) / FENCE_SHARERS);
        incarnation |= (uint64_t)(who.member % FENCE_SHARERS) << FENCE_SHARER_SHIFT;
    }
    uint64_t owner = field << FENCE_INCARNATION_BITS | incarnation;
    return owner << FENCE_COUNT_BITS | count;
}

static inline uint32_t fence_key_member(uint64_t key)
{
    const uint32_t field = (uint32_t)(key >> (FENCE_INCARNATION_BITS + FENCE_COUNT_BITS));
    if (field <= MEMBERS_NARROW) {
        return field - 1;
    }
    return MEMBERS_NARROW + ((field - MEMBERS_NARROW - 1) * FENCE_SHARERS) +
           (uint32_t)((key >> (FENCE_SHARER_SHIFT + FENCE_COUNT_BITS)) % FENCE_SHARERS);
}

static inline uint64_t fence_key_incarnation(uint64_t key)
{
    const bool is_wide = key >> (FENCE_INCARNATION_BITS + FENCE_COUNT_BITS) > MEMBERS_NARROW;
    const uint64_t sharer = is_wide ? (uint64_t)(FENCE_SHARERS - 1) << FENCE_SHARER_SHIFT : 0;
    return key >> FENCE_COUNT_BITS & ((UINT64_C(1) << FENCE_INCARNATION_BITS) - 1) & ~sharer;
}

/* Whether `key` is `last`, or an earlier key of the same member. */
static inline bool fence_key_up_to(uint64_t key, uint64_t last)
{
    return key <= last && fence_key_member(key) == fence_key_member(last);
}

#endif
