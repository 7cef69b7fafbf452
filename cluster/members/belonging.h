/* cluster/members/belonging.h - evicts members, and lets in those that are new, evicted or quarantined. */
#ifndef ORRERY_CLUSTER_MEMBERS_BELONGING_H
#define ORRERY_CLUSTER_MEMBERS_BELONGING_H

#include "cluster/members/members.h"

/* Whether no voter would be left without it. */
bool members_has_last_vote(const struct members *members, uint32_t member);
/* One transaction, with two other changes. DENIED: it has the last vote. Errors of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error members_set_belonging(struct members *members, uint32_t member,
                                                         bool belongs,
                                                         const struct db_change with[2],
                                                         rt_time deadline);
/* Whether it is up if it belongs to the cluster, and fenced if it does not. */
bool members_has_settled(const struct members *members, uint32_t member);

#endif
