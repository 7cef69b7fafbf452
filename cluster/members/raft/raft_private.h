/* cluster/members/raft/raft_private.h - what the files of Raft call of each other. */
#ifndef ORRERY_CLUSTER_MEMBERS_RAFT_RAFT_PRIVATE_H
#define ORRERY_CLUSTER_MEMBERS_RAFT_RAFT_PRIVATE_H

#include "cluster/members/raft/raft.h"

/* A request that has no answer is repeated after this time. */
static inline rt_time raft_retry_ns(const struct raft *raft)
{
    return raft->options.heartbeat_ns / 4;
}

/* A leader whose majority answers this late is slow (A6). One retry is normal, because only that turns
 * to the witness. */
static inline rt_time raft_slow_ns(const struct raft *raft)
{
    return 2 * raft_retry_ns(raft);
}

/* raft.c */
void raft_become(struct raft *raft, enum raft_role role);
void raft_enter_term(struct raft *raft, uint64_t term);
/* Returns a reply that refuses `request`, from a peer whose term is `term`. */
struct raft_message raft_reply_to(const struct raft_message *request, uint64_t term);
void raft_queue_reply(struct raft *raft, const struct raft_message *reply);

/* raft_election.c */
rt_time raft_election_delay(const struct raft *raft);
void raft_election_tick(struct raft *raft);
/* Asks the other voters whether they doubt the leader too (A6). */
void raft_poll(struct raft *raft);
/* Stands for election at once, without a pre-vote. */
void raft_stand(struct raft *raft);
void raft_take_vote_request(struct raft *raft, const struct raft_message *request);
void raft_take_vote_reply(struct raft *raft, const struct raft_message *reply);
void raft_take_probe_reply(struct raft *raft, const struct raft_message *reply);
bool raft_election_message(struct raft *raft, struct raft_message *out);

/* raft_follower.c */
void raft_follow(struct raft *raft, const struct raft_message *request);

/* raft_leader.c */
void raft_lead(struct raft *raft);
void raft_leader_tick(struct raft *raft);
void raft_take_append_reply(struct raft *raft, const struct raft_message *reply);
/* Advances `commit` and `confirmed_at` to what a majority has acknowledged. */
void raft_count_answers(struct raft *raft);
bool raft_leader_message(struct raft *raft, struct raft_message *out);

#endif
