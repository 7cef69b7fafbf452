/* cluster/members/raft/raft_election.c - pre-votes and votes, of nodes and of the witness. */
#include "cluster/members/raft/raft_private.h"

#include "rt/basics.h"

/* Nodes stand in the order of their numbers, voters first, so that votes are seldom split. */
rt_time raft_election_delay(const struct raft *raft)
{
    uint32_t self = raft->options.self;
    raft_set voters = raft_voters(raft) & ~set_of(RAFT_WITNESS);
    uint32_t rank =
        set_has(voters, self) ? set_size(voters & (set_of(self) - 1)) : set_size(voters) + self;
    /* The last node of a wide cluster waits no longer than that of a narrow one. */
    const rt_time step = 20 * MEMBERS_NARROW / members_width(raft->options.node_count);
    return raft->options.heartbeat_ns / 1000 * (1 + step * (rt_time)rank);
}

/* Retries come at random times, from a linear congruential generator. */
static void retry_later(struct raft *raft)
{
    raft->options.seed = raft->options.seed * UINT64_C(6364136223846793005) + 1;
    rt_time half = raft_retry_ns(raft) / 2;
    raft->wake_at = raft->now + half + half * (rt_time)(raft->options.seed >> 56) / 256;
}

/* Takes the role of pre-candidate or candidate, and schedules the requests for votes. The
 * witness is slow to ask, so the first attempt leaves it out unless it is known to be needed. */
static void canvass(struct raft *raft, enum raft_role role)
{
    raft_set voters = raft_voters(raft);
    raft_set nodes = voters & ~set_of(RAFT_WITNESS);
    raft_set expected = raft->role == RAFT_PRE_CANDIDATE ? raft->granted & nodes : nodes;
    if (role == RAFT_CANDIDATE) {
        raft_enter_term(raft, raft->term + 1);
        raft->vote = raft->options.self;
        RT_SOMETIMES(raft->term > 1, "a node stands in a later term");
    }
    raft_become(raft, role);
    raft->granted = set_of(raft->options.self);
    raft->refused = 0;
    raft->due = (raft_is_majority(raft, expected, voters) ? nodes : voters) & ~raft->granted;
    retry_later(raft);
    RT_REQUIRE(!set_has(raft->due, raft->options.self));
}

/* Makes a pre-candidate that has a majority a candidate, and a candidate that has a majority the
 * leader. */
static void count_votes(struct raft *raft)
{
    raft_set voters = raft_voters(raft);
    if (raft->role == RAFT_PRE_CANDIDATE && raft_is_majority(raft, raft->granted, voters)) {
        canvass(raft, RAFT_CANDIDATE);
    }
    if (raft->role == RAFT_CANDIDATE && raft_is_majority(raft, raft->granted, voters)) {
        raft_lead(raft);
    }
}

void raft_stand(struct raft *raft)
{
    canvass(raft, RAFT_CANDIDATE);
    count_votes(raft);
}

/* Returns whether this node may stand for election. A node may do so until the loss of its vote
 * is committed, since no other node's log may be new enough. */
static bool may_stand(const struct raft *raft)
{
    uint64_t commit = raft->commit > raft->log.base.index ? raft->commit : raft->log.base.index;
    raft_set eligible = raft->members | raft_voters(raft) | raft_log_get(&raft->log, commit).voters;
    return !raft->abstains && set_has(eligible, raft->options.self) &&
           raft_generation(raft_log_last(&raft->log).term) == raft_generation(raft->term);
}

/* A6. Only answers that come before the next poll count. */
void raft_poll(struct raft *raft)
{
    raft->polls_at = raft->now + raft_retry_ns(raft);
    if (raft->role == RAFT_FOLLOWER && raft->leader != RAFT_NOBODY && may_stand(raft)) {
        raft->polled_at = raft->now;
        raft->granted = set_of(raft->options.self);
        raft->due |=
            raft_voters(raft) & ~(raft->granted | set_of(raft->leader) | set_of(RAFT_WITNESS));
        raft->due |= raft->leader_is_slow ? raft_voters(raft) & set_of(RAFT_WITNESS) : 0;
    }
}

/* Counts a reply that agrees to replace the leader, if it answers the last poll. Stands for election
 * if enough voters agree. */
static void count_agreement(struct raft *raft, const struct raft_message *reply)
{
    if (reply->sent_at != raft->polled_at || raft->now < raft->doubts_at || !may_stand(raft)) {
        return;
    }
    raft->granted |= set_of(reply->from);
    if (raft_is_majority(raft, raft->granted, raft_voters(raft) & ~set_of(RAFT_WITNESS))) {
        RT_REACHED("followers replace a slow leader");
        raft->leader_heard_at = RAFT_LONG_AGO;
        raft_stand(raft);
    } else if (raft_is_majority(raft, raft->granted, raft_voters(raft))) {
        RT_REACHED("a follower replaces a slow leader with the help of the witness");
        raft->leader_heard_at = RAFT_LONG_AGO;
        raft_stand(raft);
        raft->due |= set_of(RAFT_WITNESS);
    }
}

void raft_take_probe_reply(struct raft *raft, const struct raft_message *reply)
{
    if (raft->role == RAFT_FOLLOWER && raft->leader_is_slow && reply->term <= raft->term &&
        raft->now - reply->sent_at < raft_retry_ns(raft)) {
        count_agreement(raft, reply);
    }
}

void raft_election_tick(struct raft *raft)
{
    RT_REQUIRE(raft->role != RAFT_LEADER);
    if (raft->role == RAFT_FOLLOWER) {
        rt_time stand_at =
            raft->leader_heard_at + raft->options.election_ns + raft_election_delay(raft);
        if (raft->now < stand_at) {
            /* It takes two reads to see that nobody defends a disk witness. This is the first. */
            raft->due |= raft_voters(raft) & set_of(RAFT_WITNESS);
            raft->wake_at = stand_at;
            return;
        }
        if (!may_stand(raft)) {
            raft_become(raft, RAFT_FOLLOWER);
            return;
        }
    } else if (raft->now - raft->role_since < raft->options.quorum_ns &&
               (raft->role == RAFT_PRE_CANDIDATE || raft->refused == 0)) {
        RT_SOMETIMES(raft->role == RAFT_CANDIDATE, "a candidate asks again for votes");
        raft->due = raft_voters(raft) & ~raft->granted;
        retry_later(raft);
        return;
    }
    canvass(raft, RAFT_PRE_CANDIDATE);
    count_votes(raft);
}

bool raft_election_message(struct raft *raft, struct raft_message *out)
{
    RT_REQUIRE(raft->role != RAFT_LEADER);
    static const enum raft_message_type requests[] = {
        [RAFT_FOLLOWER] = RAFT_PRE_VOTE,
        [RAFT_PRE_CANDIDATE] = RAFT_PRE_VOTE,
        [RAFT_CANDIDATE] = RAFT_VOTE,
    };
    if (raft->due == 0) {
        return false;
    }
    out->to = set_first(raft->due);
    out->type = requests[raft->role];
    if (raft->role == RAFT_FOLLOWER && out->to == RAFT_WITNESS) {
        out->type = RAFT_PROBE;
    }
    if (raft->role == RAFT_FOLLOWER) {
        out->sent_at = raft->polled_at;
    }
    if (out->to == RAFT_WITNESS && raft->options.extra_votes > 0) {
        out->reach = set_size(raft->granted & raft_voters(raft));
    }
    out->urgent = true;
    out->term = out->type == RAFT_PRE_VOTE ? raft->term + 1 : raft->term;
    out->position = raft_log_last(&raft->log);
    raft->due &= ~set_of(out->to);
    return true;
}

/* Answers a request for a vote or pre-vote. Nodes and witnesses use the same rule. */
static struct raft_message decide(struct raft_witness *voter, const struct raft_message *request,
                                  bool quiet)
{
    RT_REQUIRE(request->type == RAFT_PRE_VOTE ||
               request->term <= voter->term); /* its term is entered first */
    struct raft_message reply = raft_reply_to(request, voter->term);
    if (raft_is_newer(voter->last, request->position) && !RT_PLANTED(vote_for_stale_log)) {
        RT_REACHED("a candidate with an older log is refused");
        return reply;
    }
    RT_SOMETIMES(request->type == RAFT_VOTE && request->term == voter->term &&
                     voter->vote != RAFT_NOBODY && voter->vote != request->from,
                 "two candidates ask for one vote");
    if (request->type == RAFT_PRE_VOTE) {
        reply.accepted = quiet && request->term > voter->term;
        reply.term = reply.accepted ? request->term : voter->term;
    } else if (request->term == voter->term &&
               (voter->vote == RAFT_NOBODY || voter->vote == request->from ||
                RT_PLANTED(vote_given_twice))) {
        reply.accepted = true;
        voter->vote = request->from;
    }
    return reply;
}

/* Returns whether this node has no leader to protect. A vote that it has cast is protected like
 * a leader, except against the candidate that got it: if that candidate asks again, the votes
 * were split. */
static bool is_quiet(const struct raft *raft, uint32_t asker)
{
    rt_time soon = raft->now + raft_retry_ns(raft);
    return raft->role != RAFT_LEADER &&
           (soon - raft->leader_heard_at >= raft->options.election_ns || soon >= raft->doubts_at ||
            (raft->leader == RAFT_NOBODY && raft->vote == asker));
}

void raft_take_vote_request(struct raft *raft, const struct raft_message *request)
{
    struct raft_witness voter = {raft->term, raft->vote, raft_log_last(&raft->log)};
    struct raft_message reply = decide(&voter, request, is_quiet(raft, request->from));
    if (voter.vote != raft->vote) {
        RT_REQUIRE(raft->vote == RAFT_NOBODY || RT_PLANTED(vote_given_twice)); /* A1 */
        raft->vote = voter.vote;
        raft->leader_heard_at = raft->now;
        raft_become(raft, RAFT_FOLLOWER);
    }
    raft_queue_reply(raft, &reply);
}

/* Notes that a voter refuses. Where a round trip takes longer than a retry, rivals would split the
 * votes again and again. So a candidate waits a round trip for each rival that comes before it. */
static void take_refusal(struct raft *raft, const struct raft_message *reply)
{
    rt_time round_trip_ns = min_i64(raft->now - raft->role_since, raft->options.quorum_ns);
    if (raft->role == RAFT_CANDIDATE && round_trip_ns > raft_retry_ns(raft) &&
        reply->from < raft->options.self && !set_has(raft->refused, reply->from)) {
        RT_REACHED("a candidate lets a distant rival go first");
        raft->wake_at += round_trip_ns;
    }
    raft->refused |= set_of(reply->from);
}

void raft_take_vote_reply(struct raft *raft, const struct raft_message *reply)
{
    bool current = reply->type == RAFT_VOTE_REPLY
                       ? raft->role == RAFT_CANDIDATE && reply->term == raft->term
                       : raft->role == RAFT_PRE_CANDIDATE && reply->term == raft->term + 1;
    if (current && reply->accepted) {
        raft->granted |= set_of(reply->from);
        count_votes(raft);
    } else if (current) {
        take_refusal(raft, reply);
    } else if (raft->role == RAFT_FOLLOWER && reply->type == RAFT_PRE_VOTE_REPLY &&
               reply->accepted && reply->term == raft->term + 1) {
        count_agreement(raft, reply);
    }
}

struct raft_witness_result raft_witness_step(struct raft_witness *witness,
                                             const struct raft_message *request, bool quiet)
{
    struct raft_witness before = *witness;
    if ((request->type == RAFT_VOTE || request->type == RAFT_APPEND) &&
        request->term > witness->term) {
        witness->term = request->term;
        witness->vote = RAFT_NOBODY;
    }
    struct raft_witness_result result = {.reply = raft_reply_to(request, witness->term)};
    if (request->type == RAFT_PRE_VOTE || request->type == RAFT_VOTE) {
        result.reply = decide(witness, request, quiet);
        result.defended = request->type == RAFT_VOTE && result.reply.accepted;
    } else if (request->type == RAFT_APPEND && request->term == witness->term) {
        if (raft_is_newer(request->position, witness->last) &&
            !RT_PLANTED(witness_forgets_entries)) {
            witness->last = request->position;
        }
        result.reply.accepted = true;
        result.reply.position = request->position;
        result.defended = true;
    }
    RT_REQUIRE(witness->term >= before.term);
    RT_REQUIRE(!raft_is_newer(before.last, witness->last)); /* A1 */
    result.changed = witness->term != before.term || witness->vote != before.vote ||
                     raft_is_newer(witness->last, before.last);
    return result;
}
