/* cluster/members/belonging.h - evicts members, and lets in those that are new, evicted or quarantined. */
#ifndef ORRERY_CLUSTER_MEMBERS_BELONGING_H
#define ORRERY_CLUSTER_MEMBERS_BELONGING_H

#include "cluster/members/members.h"

/* Tells a node which members have run VMs since before the cluster formed. As a leader, it admits
 * them even if it never hears them, so that their loss takes the usual course. */
void members_presume_up(struct members *members, member_set set);
/* Returns whether the cluster would have no voter left without `member`. */
bool members_has_last_vote(const struct members *members, uint32_t member);
/* Adds or evicts a member, in one transaction with two other changes. Returns DENIED if the
 * member to evict has the last vote, and otherwise the result of db_commit. */
RT_CHECKED RT_BLOCKS enum rt_error members_set_belonging(struct members *members, uint32_t member,
                                                         bool belongs,
                                                         const struct db_change with[2],
                                                         rt_time deadline);
/* Returns whether a join or eviction is complete: the member is up if it belongs to the cluster,
 * and fenced if it does not. */
bool members_has_settled(const struct members *members, uint32_t member);

#endif
