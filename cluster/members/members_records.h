/* cluster/members/members_records.h - what the members of a cluster record. */
#ifndef ORRERY_CLUSTER_MEMBERS_MEMBERS_RECORDS_H
#define ORRERY_CLUSTER_MEMBERS_MEMBERS_RECORDS_H

#include "cluster/base/member_set.h"
#include "rt/record_list.h"
#include "rt/rt.h"

/* clang-format off */
#define MEMBERS_RECORD_LIST(KIND, FIELD)                                                           \
    KIND(CLUSTER_STARTED, cluster_started, "cluster.started",                                      \
         FIELD(member, NUMBER) FIELD(boot, COUNT) FIELD(nodes, COUNT) FIELD(lease, NS),            \
         "The cluster service of a node has started. In other records a set of members has bit "   \
         "N for member N. With up to 16 `nodes`, bit 16 stands for the witness.",                  \
         .text = "cluster")                                                                        \
    KIND(CLUSTER_NETWORK, cluster_network, "cluster.network",                                      \
         FIELD(network, NUMBER) FIELD(role, NUMBER) FIELD(metric, COUNT) FIELD(used, FLAG),        \
         "Whether a node uses a network for the cluster.", .text = "network")                      \
    KIND(CLUSTER_LINK, cluster_link, "cluster.link",                                               \
         FIELD(member, NUMBER) FIELD(network, NUMBER) FIELD(up, FLAG) FIELD(route, NUMBER),        \
         "A node has lost the heartbeats of a member on one network, or hears them again. "        \
         "`route` is the network that it now prefers for that member, or -1.", .text = "network")  \
    KIND(CLUSTER_VIEW, cluster_view, "cluster.view", FIELD(members, NUMBER) FIELD(count, COUNT),   \
         "The set of members that a node hears, itself included, has changed.")                    \
    KIND(CLUSTER_ELECTED, cluster_elected, "cluster.elected",                                      \
         FIELD(term, NUMBER) FIELD(votes, NUMBER) FIELD(last_term, NUMBER)                         \
         FIELD(last_index, NUMBER),                                                                \
         "A node has won an election with these votes and this last log entry.")                   \
    KIND(CLUSTER_LEADER, cluster_leader, "cluster.leader",                                         \
         FIELD(term, NUMBER) FIELD(member, NUMBER),                                                \
         "A node knows of another leader, or of none.", .text = "leader")                          \
    KIND(CLUSTER_VOTES, cluster_votes, "cluster.votes",                                            \
         FIELD(voters, NUMBER) FIELD(count, COUNT) FIELD(forced, FLAG) FIELD(term, NUMBER),        \
         "The leader has committed a set of voters. `count` includes the witness's votes.")        \
    KIND(CLUSTER_WITNESS, cluster_witness, "cluster.witness", FIELD(online, FLAG),                 \
         "The leader has lost the witness, or reaches it.", .text = "witness")                     \
    KIND(CLUSTER_ADOPTED, cluster_adopted, "cluster.adopted",                                      \
         FIELD(last_term, NUMBER) FIELD(last_index, NUMBER),                                       \
         "A node has taken a newer copy of the database from the disk witness.")                   \
    KIND(CLUSTER_QUORUM, cluster_quorum, "cluster.quorum",                                         \
         FIELD(has, FLAG) FIELD(incarnation, NUMBER) FIELD(late, NS),                              \
         "A node has gained or lost quorum. It noticed the loss `late` after its last renewal "    \
         "had run out.")                                                                           \
    KIND(CLUSTER_LEASE, cluster_lease, "cluster.lease", FIELD(renewed, FLAG) FIELD(left, NS),      \
         "The lease of a node has missed a renewal, or is being renewed again. Regular "           \
         "renewals are not recorded.")                                                             \
    KIND(CLUSTER_MEMBER, cluster_member, "cluster.member",                                         \
         FIELD(member, NUMBER) FIELD(state, NUMBER) FIELD(reason, NUMBER)                          \
         FIELD(incarnation, NUMBER) FIELD(version, NUMBER),                                        \
         "The leader has committed the state of a member. A later leader may repeat a version.",   \
         .text = "member and state")                                                               \
    KIND(CLUSTER_FENCE_FAILED, cluster_fence_failed, "cluster.fence-failed",                       \
         FIELD(member, NUMBER),                                                                    \
         "A node could not preempt the keys of a member on all LUNs. It keeps trying.",            \
         .text = "member")                                                                         \
    KIND(CLUSTER_APPLIED, cluster_applied, "cluster.applied",                                      \
         FIELD(index, NUMBER) FIELD(entry_term, NUMBER) FIELD(term, NUMBER)                        \
         FIELD(digest, NUMBER) FIELD(snapshot, FLAG),                                              \
         "A node has applied the log up to an entry. `digest` stands for its whole database.",     \
         .text = "first object written")                                                           \
    KIND(CLUSTER_FORCED, cluster_forced, "cluster.forced",                                         \
         FIELD(last_index, NUMBER) FIELD(new_index, NUMBER),                                       \
         "An administrator has forced quorum on a node whose log ended at `last_index`.")          \
    KIND(CLUSTER_CLOCK, cluster_clock, "cluster.clock",                                            \
         FIELD(member, NUMBER) FIELD(ppm, COUNT) FIELD(faster, FLAG),                              \
         "The rates of the clocks of the leader and a member differ by more than `clock-error` "   \
         "allows.", .text = "member")                                                              \
    KIND(CLUSTER_REFUSED, cluster_refused, "cluster.refused",                                      \
         FIELD(address, NUMBER) FIELD(count, COUNT),                                               \
         "A message was refused. Of each reason the 1st, 2nd, 4th, 8th and so on are recorded.",   \
         .text = "reason")                                                                         \
    KIND(CLUSTER_STALLED, cluster_stalled, "cluster.stalled", /* no fields */,                     \
         "The cluster service cannot read or store its state, and is silent until it can.",        \
         .text = "error")                                                                          \
    KIND(CLUSTER_UNFENCED, cluster_unfenced, "cluster.unfenced",                                   \
         FIELD(member, NUMBER) FIELD(luns, COUNT) FIELD(index, NUMBER),                            \
         "The leader has committed on how many LUNs a member that was given up is not fenced "     \
         "yet. No node uses such a LUN before it has fenced the member there.",                    \
         .text = "first such LUN")                                                                 \
    KIND(CLUSTER_SERVICE, cluster_service, "cluster.service",                                      \
         FIELD(runs, FLAG) FIELD(only_joins, FLAG),                                                \
         "The cluster service of a node has died or started again, or `prevent-quorum` has "       \
         "begun or ended.")
/* clang-format on */

enum members_record { RECORD_CONSTANTS(MEMBERS_RECORD_LIST) MEMBERS_RECORDS };
RECORD_STRUCTS(MEMBERS_RECORD_LIST)
extern const struct rt_record_kind members_record_kinds[MEMBERS_RECORDS];

/* Returns the nodes among the voters that a record of a cluster with `nodes` nodes names. */
static inline member_set recorded_voting_nodes(int64_t voters, uint32_t nodes)
{
    return (member_set)voters & member_set_below(members_width(nodes));
}

/* Returns whether the witness is among these voters. In a wide cluster only the `count` of their
 * votes shows that. */
static inline bool recorded_voting_witness(int64_t voters, uint32_t nodes, int64_t count)
{
    return nodes <= MEMBERS_NARROW ? member_set_has((member_set)voters, MEMBERS_NARROW)
                                   : count > member_set_size((member_set)voters);
}

/* The states of members.h in finer steps. The numbers are stored and recorded. */
enum member_phase {
    PHASE_ABSENT,
    PHASE_UP,
    PHASE_ISOLATED, /* IN, but silent */
    PHASE_OUT,
    PHASE_EXPIRED, /* OUT, and its lease has certainly ended */
    PHASE_FENCED,
    PHASE_QUARANTINED, /* FENCED, and kept out for a time */
    PHASE_EVICTED,     /* FENCED, and kept out until it is added again */
    MEMBER_PHASES
};
const char *member_phase_name(enum member_phase phase);

enum out_reason {
    OUT_NO_REASON,
    OUT_SILENT,
    OUT_REBOOTED,
    OUT_LEFT,
    OUT_EVICTED,
    OUT_FORCED,
    OUT_UNRELIABLE, /* it is still IN, but in quarantine: it was isolated too often */
    OUT_REASONS
};

#endif
