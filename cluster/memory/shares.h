/* cluster/memory/shares.h - divides a host's memory among its VMs. Pure: no clock, no I/O.
 *
 * Each VM has three levels, all between its minimum and its maximum:
 *
 *     floor (its minimum)  <=  need (its demand)  <=  wish (its demand and its buffer)
 *
 *  S1. No VM gets more than its wish or less than its floor.
 *  S2. The shares add up to the budget, as far as S1 allows.
 *  S3. No VM gets less than its need while another keeps any of its buffer.
 *  S4. VMs of equal priority lose the same fraction of their memory, so their pressure is equal.
 *      Otherwise that fraction is inversely proportional to priority + 1.
 *
 * Source of the buffer and of S3: Microsoft, "Hyper-V Dynamic Memory Overview". It does not say how
 * priorities are weighed; S4 is ours. */
#ifndef ORRERY_CLUSTER_MEMORY_SHARES_H
#define ORRERY_CLUSTER_MEMORY_SHARES_H

#include "rt/rt.h"

#define SHARES_PRIORITY_MAX 100u

enum share_level { SHARE_FLOOR, SHARE_NEED, SHARE_WISH, SHARE_LEVELS };

/* A VM's levels and its resulting share, in pages. Each is at most 2^32. */
struct share {
    uint64_t levels[SHARE_LEVELS];
    uint32_t priority;
    uint64_t pages; /* the result */
};

/* Computes the levels of a VM. For a VM that cannot give memory back, the floor is its assigned
 * memory. */
struct share share_of(const struct rt_vm_memory *vm);
uint64_t shares_sum(const struct share *shares, uint32_t count, enum share_level level);
/* Divides `budget` pages by S1 to S4, setting each share's `pages`. */
void shares_divide(struct share *shares, uint32_t count, uint64_t budget);

#endif
