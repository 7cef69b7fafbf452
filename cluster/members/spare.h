/* cluster/members/spare.h - whether a cluster can do without a member. */
#ifndef ORRERY_CLUSTER_MEMBERS_SPARE_H
#define ORRERY_CLUSTER_MEMBERS_SPARE_H

#include "cluster/members/members.h"

/* Returns whether `member` belongs to the cluster: it was a founder or has joined, and was not
 * evicted. */
bool members_has(struct members *members, uint32_t member);
/* On the leader: whether the others keep their quorum if the member leaves in order now. */
bool members_can_spare(struct members *members, uint32_t member);

#endif
