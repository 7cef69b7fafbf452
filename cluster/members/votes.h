/* cluster/members/votes.h - who should have a vote: the rules of static and dynamic quorum.
 *
 * These are pure functions over sets of raft_log.h. They decide availability alone: Raft is safe
 * with any voters.
 *
 * With `dynamic-nodes`, as in Windows Server 2012, the witness never loses its vote. Votes are
 * reassigned only while the cluster has quorum.
 *
 * A cluster notices a dead witness as quickly as a dead node. Dynamic quorum then assigns the
 * votes as if there were no witness, so in a two-node cluster one node loses its vote. From then
 * on, the cluster survives a crash of the node that has no vote, but stops if the voting node
 * crashes.
 *
 * With dynamic quorum, two nodes and a witness keep all three votes while one node is down. To
 * avoid a tie, the cluster takes the vote of a node other than its leader, unless `loses-ties`
 * is set. With `dynamic-nodes`, it does so only when two nodes are left. */
#ifndef ORRERY_CLUSTER_MEMBERS_VOTES_H
#define ORRERY_CLUSTER_MEMBERS_VOTES_H

#include "cluster/members/members_settings.h"
#include "cluster/members/raft/raft_log.h"

struct electorate {
    raft_set members; /* the nodes that belong to the cluster, and the witness if there is one */
    raft_set alive;   /* the members that take part */
    raft_set voters;  /* the present voters */
    uint32_t leader;
};

/* Returns the set of members of a new cluster, including the witness. */
raft_set votes_founders(const struct members_settings *settings);
/* Returns the set of voters of a new cluster. */
raft_set votes_initial(const struct members_settings *settings);
/* Those of `members` that have a vote by the settings. */
raft_set votes_configured(const struct members_settings *settings, raft_set members);
raft_set votes_wanted(const struct members_settings *settings, const struct electorate *now);
/* Returns the peer whose vote to give or take next on the way to `wanted`, such that `answering`
 * stays a majority, or RAFT_NOBODY if there is no such step. Peers in `steady` get their votes
 * first and lose them last: of two voters both are needed, and a node that has just come back is
 * the most likely to fail again. */
uint32_t votes_next_change(raft_set voters, raft_set wanted, raft_set answering, raft_set steady);

/* Whether members that are down lose their votes. */
bool votes_are_dynamic(const struct members_settings *settings);

#endif
