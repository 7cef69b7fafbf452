/* cluster/members/raft/raft.c - terms, roles, and the way of messages into Raft and out of it. */
#include "cluster/members/raft/raft_private.h"

#include "rt/basics.h"

void raft_init(struct raft *raft, const struct raft_options *options, rt_time now)
{
    RT_REQUIRE(options->self < options->node_count && options->node_count <= RAFT_NODES_MAX);
    RT_REQUIRE(options->voters != 0);
    RT_REQUIRE(options->election_ns > options->heartbeat_ns);
    *raft = (struct raft){
        .options = *options,
        .vote = RAFT_NOBODY,
        .log = {.memory = options->memory, .base_voters = options->voters},
        .leader = RAFT_NOBODY,
        .now = now,
        .leader_heard_at = RAFT_LONG_AGO,
        .doubts_at = RT_FOREVER,
        .polls_at = RT_FOREVER,
    };
    for (uint32_t peer = 0; peer < RAFT_PEERS; peer++) {
        raft->heard_at[peer] = RAFT_LONG_AGO;
    }
    /* A pre-vote disturbs no leader, so a node that starts need not wait for a time-out. */
    raft->wake_at = now + raft_election_delay(raft);
}

void raft_close(struct raft *raft)
{
    raft_log_close(&raft->log);
    raft_buffer_close(&raft->log.memory, &raft->incoming);
}

uint32_t raft_count_votes(const struct raft *raft, raft_set set)
{
    return set_size(set) + (set_has(set, RAFT_WITNESS) ? raft->options.extra_votes : 0);
}

bool raft_is_majority(const struct raft *raft, raft_set set, raft_set voters)
{
    return 2 * raft_count_votes(raft, set & voters) > raft_count_votes(raft, voters);
}

raft_set raft_voters(const struct raft *raft)
{
    return raft_log_get(&raft->log, raft_log_last(&raft->log).index).voters;
}

raft_set raft_responsive(const struct raft *raft)
{
    raft_set set = set_of(raft->options.self);
    for (uint32_t peer = 0; peer < RAFT_PEERS; peer = raft_next_peer(raft, peer)) {
        if (raft->now - raft->heard_at[peer] < raft->options.election_ns) {
            set |= set_of(peer);
        }
    }
    return set;
}

/* Returns whether a change of role follows the diagram in raft.h. A candidate begins its term as
 * a follower. */
static bool may_become(enum raft_role from, enum raft_role to)
{
    switch (to) {
    case RAFT_PRE_CANDIDATE:
        return from != RAFT_LEADER;
    case RAFT_CANDIDATE:
        return from == RAFT_FOLLOWER;
    case RAFT_LEADER:
        return from == RAFT_CANDIDATE;
    default:
        return true;
    }
}

void raft_become(struct raft *raft, enum raft_role role)
{
    RT_REQUIRE(may_become(raft->role, role));
    RT_REQUIRE(role < RAFT_CANDIDATE || raft->vote == raft->options.self); /* A1 */
    RT_REQUIRE(role == RAFT_FOLLOWER || !raft->abstains);
    raft->role = role;
    raft->role_since = raft->now;
    raft->leader = role == RAFT_LEADER ? raft->options.self : RAFT_NOBODY;
    raft->due = 0;
    raft->wake_at = raft->now + raft_retry_ns(raft);
}

void raft_enter_term(struct raft *raft, uint64_t term)
{
    RT_REQUIRE(term > raft->term);
    raft->term = term;
    raft->vote = RAFT_NOBODY;
    raft->leader_is_slow = false;
    raft_doubt(raft, RT_FOREVER);
    /* A reply that waits may speak of entries that the new leader replaces before they are stored. */
    raft->replies_due = 0;
    raft_buffer_close(&raft->log.memory, &raft->incoming);
    raft_become(raft, RAFT_FOLLOWER);
}

void raft_abstain(struct raft *raft, bool abstains)
{
    if (abstains && !raft->abstains) {
        raft->replies_due = 0;
        raft_become(raft, RAFT_FOLLOWER);
    }
    raft->abstains = abstains;
}

void raft_doubt(struct raft *raft, rt_time at)
{
    raft->doubts_at = at;
    raft->polls_at = at == RT_FOREVER ? at : at + raft_election_delay(raft);
}

rt_time raft_next_tick(const struct raft *raft)
{
    return min_i64(raft->wake_at, raft->polls_at);
}

void raft_tick(struct raft *raft, rt_time now)
{
    RT_REQUIRE(now >= raft->now);
    raft->now = now;
    if (now >= raft->polls_at) {
        raft_poll(raft);
    }
    if (now < raft->wake_at) {
        return;
    }
    if (raft->role == RAFT_LEADER) {
        raft_leader_tick(raft);
    } else {
        raft_election_tick(raft);
    }
}

struct raft_message raft_reply_to(const struct raft_message *request, uint64_t term)
{
    static const enum raft_message_type replies[RAFT_MESSAGE_TYPES] = {
        [RAFT_PROBE] = RAFT_PROBE_REPLY,     [RAFT_PRE_VOTE] = RAFT_PRE_VOTE_REPLY,
        [RAFT_VOTE] = RAFT_VOTE_REPLY,       [RAFT_APPEND] = RAFT_APPEND_REPLY,
        [RAFT_SNAPSHOT] = RAFT_APPEND_REPLY,
    };
    /* The sender of an old request may lead the present term too, with a clock that has started
     * again. Serial 0 tells it that this reply confirms nothing. */
    return (struct raft_message){
        .type = replies[request->type],
        .from = request->to,
        .to = request->from,
        .urgent = request->urgent,
        .term = term,
        .serial = request->term == term ? request->serial : 0,
        .sent_at = request->sent_at,
    };
}

/* One reply waits for each node: the one to the request that is furthest on in the protocol. */
void raft_queue_reply(struct raft *raft, const struct raft_message *reply)
{
    RT_REQUIRE(reply->to < RAFT_NODES_MAX);
    RT_REQUIRE(reply->type != RAFT_NO_MESSAGE);
    struct raft_message *waiting = &raft->replies[reply->to];
    if (!set_has(raft->replies_due, reply->to) ||
        (reply->type >= waiting->type && reply->serial >= waiting->serial)) {
        *waiting = *reply;
        raft->replies_due |= set_of(reply->to);
    }
}

/* Returns whether the message carries its sender's current term. A pre-vote, and the consent to
 * one, name a term that has not begun. */
static bool has_senders_term(const struct raft_message *message)
{
    return message->type > RAFT_PRE_VOTE_REPLY ||
           (message->type == RAFT_PRE_VOTE_REPLY && !message->accepted);
}

void raft_step(struct raft *raft, const struct raft_message *message)
{
    RT_REQUIRE(message->from < RAFT_PEERS); /* the wire format has no others */
    bool from_node = message->from != RAFT_WITNESS;
    if (message->term > raft->term && has_senders_term(message)) {
        raft_enter_term(raft, message->term);
    }

    switch (message->type) {
    case RAFT_PRE_VOTE:
    case RAFT_VOTE:
        if (from_node && !raft->abstains) {
            raft_take_vote_request(raft, message);
        }
        return;
    case RAFT_APPEND:
    case RAFT_SNAPSHOT:
        if (from_node) {
            raft_follow(raft, message);
        }
        return;
    case RAFT_TAKE_OVER:
        if (message->term == raft->term && message->from == raft->leader && !raft->abstains) {
            raft_stand(raft);
        }
        return;
    case RAFT_PRE_VOTE_REPLY:
    case RAFT_VOTE_REPLY:
        raft_take_vote_reply(raft, message);
        break;
    case RAFT_PROBE_REPLY:
        raft_take_probe_reply(raft, message);
        break;
    case RAFT_APPEND_REPLY:
        raft_take_append_reply(raft, message);
        break;
    default:
        break;
    }

    /* Only a reply shows that messages get through in both directions. */
    raft->heard_at[message->from] = raft->now;
}

void raft_stored(struct raft *raft)
{
    raft->log.stored = raft_log_last(&raft->log).index;
    if (raft->commit < raft->log.base.index) {
        raft->commit = raft->log.base.index;
    }
    RT_REQUIRE(raft->commit <= raft->log.stored);
    if (raft->role == RAFT_LEADER) {
        raft_count_answers(raft);
    }
}

bool raft_next_message(struct raft *raft, struct raft_message *out)
{
    RT_REQUIRE(raft->log.stored == raft_log_last(&raft->log).index);
    if (raft->replies_due != 0) {
        *out = raft->replies[set_first(raft->replies_due)];
        raft->replies_due &= ~set_of(out->to);
        return true;
    }
    *out = (struct raft_message){.from = raft->options.self, .term = raft->term};
    return raft->role == RAFT_LEADER ? raft_leader_message(raft, out)
                                     : raft_election_message(raft, out);
}

void raft_compact(struct raft *raft, uint64_t index, struct raft_buffer *state)
{
    RT_REQUIRE(index > raft->log.base.index);
    RT_REQUIRE(index <= raft->log.stored);
    struct raft_entry entry = raft_log_get(&raft->log, index);
    raft_log_rebase(&raft->log, (struct raft_position){entry.term, index}, entry.voters, state);
}

uint64_t raft_forced_index(const struct raft *raft)
{
    const uint32_t width = members_width(raft->options.node_count);
    uint64_t times_forced = raft_generation(raft->term) / width + 1;
    return (times_forced * width + raft->options.self) << 32;
}

uint32_t raft_forced_by(const struct raft *raft, uint64_t generation)
{
    return (uint32_t)(generation % members_width(raft->options.node_count));
}

/* The new snapshot lies beyond every entry of earlier generations, so all others install it. */
void raft_force(struct raft *raft, struct raft_buffer *state)
{
    uint64_t start = raft_forced_index(raft);
    RT_REQUIRE(raft_generation(start) > raft_generation(raft->term)); /* A5 */
    raft_enter_term(raft, start);
    raft_log_rebase(&raft->log, (struct raft_position){start, start}, set_of(raft->options.self),
                    state);
    raft->commit = start;
    raft_stand(raft);
    RT_REQUIRE(raft_voters(raft) == set_of(raft->options.self));
}
