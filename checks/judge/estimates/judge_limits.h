/* checks/judge/estimates/judge_limits.h - tells whether a scaled run has come near a limit of its
 * hardware, where a small error has large effects. For example, rounding can decide whether a VM still
 * fits on a nearly full host. */
#ifndef ORRERY_CHECKS_JUDGE_LIMITS_H
#define ORRERY_CHECKS_JUDGE_LIMITS_H

#include "checks/judge/judge.h"

/* Returns whether the node's present VMs might not fit it without the rounding of the scale. */
bool judge_memory_is_full(const struct judge *judge, uint32_t node);
/* Returns whether the node's VMs leave too few cores for migrations. A scaled run underrates that
 * contention. */
bool judge_cores_are_busy(const struct judge *judge, uint32_t node);

/* The next two need a finished run. */

/* Returns whether a disk was so busy that it may be saturated, which few samples do not show. */
bool judge_disk_was_busy(const struct judge *judge);
/* Returns whether TCP's window may have limited a migration. A scale makes that window too large. */
bool judge_window_may_limit(const struct judge *judge);
/* Returns whether the network has carried migrations, or the run does not record what it carried. */
bool judge_may_carry_migrations(const struct judge *judge, uint32_t network);

#endif
