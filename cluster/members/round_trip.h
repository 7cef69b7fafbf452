/* cluster/members/round_trip.h - the measured round trip of a cluster, for timeouts that follow it. */
#ifndef ORRERY_CLUSTER_MEMBERS_ROUND_TRIP_H
#define ORRERY_CLUSTER_MEMBERS_ROUND_TRIP_H

#include "cluster/members/members.h"

/* Returns the longest round trip that a commit from this node may depend on, as last measured by
 * the renewal of leases. It is at most one lease, and 0 before the first measurement. */
rt_time members_round_trip_ns(const struct members *members);

#endif
