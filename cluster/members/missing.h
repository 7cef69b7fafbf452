/* cluster/members/missing.h - names a member that a node has missed (rt/rt.h, "causes"). */
#ifndef ORRERY_CLUSTER_MEMBERS_MISSING_H
#define ORRERY_CLUSTER_MEMBERS_MISSING_H

#include "cluster/members/members.h"

/* Calls rt_misses for the member's address on each network on which heartbeats are late in either
 * direction, and for its lease. */
void members_miss(const struct members *members, uint32_t member);
/* Returns whether the member's heartbeats are late on all networks. */
bool members_is_silent(const struct members *members, uint32_t member);
/* Calls rt_misses_by_order for the orders that take a node out of service. */
void members_miss_by_orders(struct rt *rt);
/* Returns the name under which this node's requests to the disk witness are held. */
struct rt_thing missing_disk_witness(struct rt *rt);

#endif
