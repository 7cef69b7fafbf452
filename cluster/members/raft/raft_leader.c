/* cluster/members/raft/raft_leader.c - replicates the log, commits entries and changes the voters.
 *
 * One message with data is in flight to a follower at a time. Heartbeats carry no data, so they
 * get through where large datagrams do not; the reply to a heartbeat shows what has to be sent
 * again. */
#include "cluster/members/raft/raft_private.h"

#include "rt/basics.h"

#define UNCOMMITTED_MAX 64u

static uint64_t last_index(const struct raft *raft)
{
    return raft_log_last(&raft->log).index;
}

static raft_set followers(const struct raft *raft)
{
    return (raft->members | raft_voters(raft)) & ~set_of(raft->options.self);
}

static bool append(struct raft *raft, raft_set voters, const void *bytes, uint32_t length)
{
    RT_REQUIRE(raft->role == RAFT_LEADER || (raft->role == RAFT_CANDIDATE && length == 0));
    RT_REQUIRE(voters != 0);
    RT_REQUIRE(set_size(voters ^ raft_voters(raft)) <= 1);       /* A2 */
    RT_REQUIRE(voters == raft_voters(raft) || raft_leads(raft)); /* A2 */
    if (raft->commit == last_index(raft)) {
        raft->waiting_since = raft->now;
    }
    return raft_log_append(&raft->log, &(struct raft_entry){raft->term, voters, length, bytes});
}

void raft_lead(struct raft *raft)
{
    RT_REQUIRE(raft_is_majority(raft, raft->granted, raft_voters(raft))); /* A1 */
    if (!append(raft, raft_voters(raft), NULL, 0)) {
        raft_become(raft, RAFT_FOLLOWER);
        return;
    }
    raft_become(raft, RAFT_LEADER);
    raft->first_index = last_index(raft);
    raft->round_at = raft->majority_at = raft->waiting_since = raft->now;
    raft->confirmed_at = raft->transfer_until = RAFT_LONG_AGO;
    raft->due = followers(raft) & set_of(RAFT_WITNESS);
    for (uint32_t peer = 0; peer < RAFT_PEERS; peer++) {
        raft->progress[peer] = (struct raft_progress){
            .next = raft->first_index, .urgent = true, .acked = RAFT_LONG_AGO};
    }
}

bool raft_leads(const struct raft *raft)
{
    return raft->role == RAFT_LEADER && raft->commit >= raft->first_index;
}

static bool takes_proposals(const struct raft *raft)
{
    return raft_leads(raft) && raft->now >= raft->transfer_until &&
           last_index(raft) - raft->commit < UNCOMMITTED_MAX;
}

bool raft_propose(struct raft *raft, const void *bytes, uint32_t length)
{
    return takes_proposals(raft) && length <= RAFT_ENTRY_BYTES_MAX &&
           append(raft, raft_voters(raft), bytes, length);
}

bool raft_toggle_voter(struct raft *raft, uint32_t peer)
{
    RT_REQUIRE(peer < RAFT_PEERS);
    raft_set voters = raft_voters(raft);
    return takes_proposals(raft) && raft_log_get(&raft->log, raft->commit).voters == voters &&
           raft->options.extra_votes == 0 && voters != set_of(peer) &&
           append(raft, voters ^ set_of(peer), NULL, 0);
}

bool raft_transfer(struct raft *raft, uint32_t successor)
{
    RT_REQUIRE(successor < RAFT_NODES_MAX);
    /* After a transfer that failed, proposals get their turn before the next one. */
    if (!raft_leads(raft) || raft->now < raft->transfer_until + raft->options.heartbeat_ns ||
        successor == raft->options.self) {
        return false;
    }
    raft->successor = successor;
    raft->transfer_until = raft->now + raft->options.heartbeat_ns;
    raft->take_over_due = true;
    return true;
}

void raft_leader_tick(struct raft *raft)
{
    if (raft->now - raft->majority_at >= raft->options.quorum_ns) {
        raft_become(raft, RAFT_FOLLOWER);
        return;
    }
    raft_set all = followers(raft);
    for (uint32_t peer = 0; peer < RAFT_PEERS; peer = raft_next_peer(raft, peer)) {
        struct raft_progress *progress = &raft->progress[peer];
        progress->urgent = progress->busy || progress->acked < raft->round_at;
        bool worth_retry =
            peer == RAFT_WITNESS
                ? raft->confirmed_at < raft->round_at || raft->commit < last_index(raft)
                : progress->urgent && raft->now - max_i64(raft->heard_at[peer], raft->role_since) <
                                          raft->options.quorum_ns + raft->options.heartbeat_ns;
        if (worth_retry) {
            raft->due |= all & set_of(peer);
        }
    }
    if (raft->now - raft->round_at >= raft->options.heartbeat_ns) {
        raft->round_at = raft->now;
        raft->due = all;
    }
    raft->wake_at =
        min_i64(raft->now + raft_retry_ns(raft), raft->round_at + raft->options.heartbeat_ns);
}

void raft_take_append_reply(struct raft *raft, const struct raft_message *reply)
{
    struct raft_progress *progress = &raft->progress[reply->from];
    if (raft->role != RAFT_LEADER || reply->term != raft->term || reply->serial == 0 ||
        reply->sent_at > raft->now || reply->position.index > last_index(raft)) {
        return;
    }
    progress->acked = max_i64(progress->acked, reply->sent_at);
    if (reply->accepted && reply->position.index > progress->match) {
        progress->match = reply->position.index;
    }
    if (reply->from != RAFT_WITNESS && reply->serial >= progress->awaited) {
        progress->awaited = reply->serial + 1;
        progress->busy = false;
        progress->next = reply->position.index + 1;
        progress->snapshot_offset = reply->offset;
    }
}

/* The highest value that a majority of the voters has reached. */
static int64_t majority_value(const struct raft *raft, const int64_t values[RAFT_PEERS],
                              raft_set voters)
{
    RT_REQUIRE(voters != 0);
    RT_REQUIRE(raft->options.extra_votes <= RAFT_PEERS);
    int64_t sorted[2 * RAFT_PEERS];
    uint32_t count = 0;
    while (count < raft->options.extra_votes && set_has(voters, RAFT_WITNESS)) {
        sorted[count++] = values[RAFT_WITNESS];
    }
    for (; voters != 0; voters &= voters - 1) {
        int64_t value = values[set_first(voters)];
        uint32_t at = count++;
        for (; at > 0 && sorted[at - 1] < value; at--) {
            sorted[at] = sorted[at - 1];
        }
        sorted[at] = value;
    }
    return sorted[RT_PLANTED(minority_commits) ? 0 : count / 2];
}

void raft_count_answers(struct raft *raft)
{
    int64_t matches[RAFT_PEERS] = {0};
    rt_time acks[RAFT_PEERS] = {0};
    raft_set voters = raft_voters(raft);
    raft->progress[raft->options.self].match = raft->log.stored;
    raft->progress[raft->options.self].acked = raft->now;
    for (uint32_t peer = 0; peer < RAFT_PEERS; peer = raft_next_peer(raft, peer)) {
        matches[peer] = (int64_t)raft->progress[peer].match;
        acks[peer] = raft->progress[peer].acked;
    }
    /* An entry of an earlier term is committed only by way of one of this term. */
    uint64_t index = (uint64_t)majority_value(raft, matches, voters);
    if (index > raft->commit && index >= raft->first_index) {
        RT_REQUIRE(raft_log_get(&raft->log, index).term == raft->term); /* A1 */
        raft->commit = index;
        raft->waiting_since = raft->now;
    }
    rt_time confirmed_at = majority_value(raft, acks, voters);
    RT_REQUIRE(confirmed_at <= raft->now); /* A3 */
    if (confirmed_at > raft->confirmed_at) {
        raft->confirmed_at = confirmed_at;
        raft->majority_at = raft->now;
    }
}

rt_time raft_confirmed_with(const struct raft *raft, uint32_t peer, rt_time at)
{
    RT_REQUIRE(raft->role == RAFT_LEADER);
    rt_time acks[RAFT_PEERS] = {0};
    for (uint32_t i = 0; i < RAFT_PEERS; i = raft_next_peer(raft, i)) {
        acks[i] = i == peer ? at : raft->progress[i].acked;
    }
    return max_i64(raft->confirmed_at, majority_value(raft, acks, raft_voters(raft)));
}

/* Returns how far the log would be committed if the witness had all of it, or 0 if not into this
 * term (A4). */
static uint64_t index_for_witness(const struct raft *raft)
{
    int64_t matches[RAFT_PEERS] = {0};
    for (uint32_t peer = 0; peer < RAFT_PEERS; peer = raft_next_peer(raft, peer)) {
        matches[peer] =
            (int64_t)(peer == RAFT_WITNESS ? last_index(raft) : raft->progress[peer].match);
    }
    uint64_t index = (uint64_t)majority_value(raft, matches, raft_voters(raft));
    return index >= raft->first_index ? index : 0;
}

/* Returns whether a commit needs the witness (A4). A node that answers heartbeats but takes no
 * entries is waited for only for an election time-out. */
static bool witness_needs_entries(const struct raft *raft)
{
    return raft->commit < last_index(raft) && raft->commit < index_for_witness(raft) &&
           (!raft_is_majority(raft, raft_responsive(raft) & ~set_of(RAFT_WITNESS),
                              raft_voters(raft)) ||
            raft->now - raft->waiting_since >= raft->options.election_ns);
}

/* Returns the set of nodes whose acknowledgements are not overdue. Just after the election, all
 * nodes count. */
static raft_set punctual_nodes(const struct raft *raft)
{
    raft_set punctual = 0;
    for (uint32_t peer = 0; peer < raft->options.node_count; peer++) {
        rt_time acked =
            max_i64(raft->progress[peer].acked, raft->role_since - raft->options.heartbeat_ns);
        if (raft->now - acked < raft->options.heartbeat_ns + raft_retry_ns(raft) / 2) {
            punctual |= set_of(peer);
        }
    }
    return punctual;
}

/* Fills in the next append or probe for the witness, which gets a log position but no data. Returns
 * false if none is due. */
static bool message_to_witness(struct raft *raft, struct raft_message *out)
{
    struct raft_progress *progress = &raft->progress[RAFT_WITNESS];
    bool votes = set_has(raft_voters(raft), RAFT_WITNESS);
    bool entries = votes && witness_needs_entries(raft);
    uint64_t index = entries ? index_for_witness(raft) : 0;
    if (!set_has(raft->due, RAFT_WITNESS) && progress->next > index) {
        return false;
    }
    raft_set punctual = punctual_nodes(raft);
    bool heartbeat = votes && !raft_is_majority(raft, punctual, raft_voters(raft));
    out->type = entries || heartbeat ? RAFT_APPEND : RAFT_PROBE;
    out->reach = raft->options.extra_votes > 0 ? set_size(punctual & raft_voters(raft)) : 0;
    /* A leader that has no majority even with the witness leaves it to the others at once. */
    if (!raft_is_majority(raft, punctual | set_of(RAFT_WITNESS), raft_voters(raft))) {
        out->overdue_ns = raft->options.election_ns;
    }
    if (entries) {
        RT_REQUIRE(raft->commit < raft->log.stored); /* A4 */
        out->position = (struct raft_position){raft->term, index};
        progress->next = index + 1;
    }
    return true;
}

/* Adds the follower's next entries to `out`, or the next part of the snapshot if they have been
 * compacted. Marks the follower as busy. */
static void add_data(struct raft *raft, struct raft_progress *progress, struct raft_message *out)
{
    RT_REQUIRE(!progress->busy);
    RT_REQUIRE(out->to != RAFT_WITNESS); /* A4 */
    const struct raft_log *log = &raft->log;
    uint32_t bytes_max = raft->options.message_bytes;
    if (progress->next > log->base.index) {
        struct decoder span = raft_log_span(log, progress->next, bytes_max);
        out->bytes = span.bytes;
        out->length = span.length;
    } else {
        out->type = RAFT_SNAPSHOT;
        out->voters = log->base_voters;
        out->total = log->snapshot.length;
        out->offset = progress->snapshot_offset < out->total ? progress->snapshot_offset : 0;
        out->length = out->total - out->offset < bytes_max ? out->total - out->offset : bytes_max;
        out->bytes = log->snapshot.bytes + out->offset;
    }
    progress->busy = true;
    progress->awaited = raft->serial + 1;
}

/* Fills in the next heartbeat, entries or part of a snapshot for `out->to`. Returns false if
 * nothing has to be sent. */
static bool message_to_node(struct raft *raft, uint64_t last, struct raft_message *out)
{
    struct raft_progress *progress = &raft->progress[out->to];
    const struct raft_log *log = &raft->log;
    bool has_data = !progress->busy && progress->next <= last;
    bool has_news = !progress->busy && progress->commit_sent < raft->commit;
    if (!has_data && !has_news && !set_has(raft->due, out->to)) {
        return false;
    }
    uint64_t previous = progress->next > log->base.index ? progress->next - 1 : log->base.index;
    out->type = RAFT_APPEND;
    out->urgent = progress->urgent;
    out->is_slow = raft_leads(raft) && raft->majority_at - raft->confirmed_at >= raft_slow_ns(raft);
    out->position = (struct raft_position){raft_log_get(log, previous).term, previous};
    out->commit = raft->commit;
    progress->commit_sent = raft->commit < previous ? raft->commit : previous;
    if (has_data) {
        add_data(raft, progress, out);
    }
    return true;
}

bool raft_leader_message(struct raft *raft, struct raft_message *out)
{
    uint64_t last = last_index(raft);
    for (raft_set left = followers(raft); left != 0; left &= left - 1) {
        out->to = set_first(left);
        if (out->to == RAFT_WITNESS ? message_to_witness(raft, out)
                                    : message_to_node(raft, last, out)) {
            raft->due &= ~set_of(out->to);
            out->serial = ++raft->serial;
            out->sent_at = raft->now;
            rt_time waited = raft->now - raft->majority_at;
            out->overdue_ns = max_i64(out->overdue_ns, waited - raft->options.heartbeat_ns);
            return true;
        }
    }
    if (raft->now < raft->transfer_until && raft->take_over_due &&
        raft->progress[raft->successor].match == last) {
        raft->take_over_due = false;
        out->type = RAFT_TAKE_OVER;
        out->to = raft->successor;
        out->urgent = true;
        return true;
    }
    return false;
}
