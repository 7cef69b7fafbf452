/* cluster/members/round_trip.c - derives the cluster's round trip from the renewal of leases. */
#include "cluster/members/round_trip.h"

#include "cluster/members/members_private.h"
#include "rt/basics.h"

rt_time members_round_trip_ns(const struct members *members)
{
    const struct raft *raft = &members->raft;
    rt_time longest_ns = raft->role == RAFT_FOLLOWER ? members->lease.round_trip_ns : 0;
    raft_set asked = raft->role == RAFT_LEADER ? raft_responsive(raft) & raft_voters(raft) : 0;
    for (uint32_t i = 0; i < members->settings->node_count; i++) {
        const struct clock_sample *sample = &members->peers[i].supervision.latest;
        longest_ns = max_i64(longest_ns, set_has(asked, i) ? sample->before - sample->after : 0);
    }
    if (raft_leads(raft)) { /* the majority may include a slow witness */
        longest_ns = max_i64(longest_ns, raft->majority_at - raft->confirmed_at);
    }
    return min_i64(longest_ns, members->lease_ns);
}
