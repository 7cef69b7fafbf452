/* cluster/members/raft/raft_follower.c - takes entries and snapshots from a leader or a witness. */
#include "cluster/members/raft/raft_private.h"

#include "rt/basics.h"

static void commit_up_to(struct raft *raft, uint64_t index)
{
    if (index > raft->commit) {
        raft->commit = index;
        RT_REQUIRE(index <= raft_log_last(&raft->log).index);
    }
}

/* Adds the entries that follow `index`, at which both logs agree. Returns how far they agree then. */
static uint64_t merge(struct raft *raft, uint64_t index, struct decoder entries)
{
    struct raft_log *log = &raft->log;
    for (struct raft_entry entry; raft_entry_decode(&entries, &entry); index++) {
        if (index < raft->commit ||
            raft_log_has(log, (struct raft_position){entry.term, index + 1})) {
            continue;
        }
        RT_SOMETIMES(index < raft_log_last(log).index, "a leader replaces a follower's entry");
        if (RT_PLANTED(conflicting_entry_kept) && index < raft_log_last(log).index) {
            continue;
        }
        RT_REQUIRE(index >= raft->commit); /* A1 */
        RT_REQUIRE(raft->role != RAFT_LEADER);
        raft_log_truncate(log, index);
        if (!raft_log_append(log, &entry)) {
            break;
        }
    }
    return index;
}

/* Merges the request's entries into the log and advances the commit index. If the log lacks the
 * preceding entry, `reply` instead gets the index after which to resend. */
static void take_entries(struct raft *raft, const struct raft_message *request,
                         struct raft_message *reply)
{
    if (request->position.index > raft->commit && !raft_log_has(&raft->log, request->position)) {
        uint64_t last = raft_log_last(&raft->log).index;
        reply->position.index = request->position.index > last ? last : raft->commit;
        return;
    }
    uint64_t match = merge(raft, request->position.index,
                           (struct decoder){.bytes = request->bytes, .length = request->length});
    commit_up_to(raft, request->commit < match ? request->commit : match);
    reply->accepted = true;
    reply->position.index = match;
}

/* Adds a piece to the incoming snapshot. Returns whether the snapshot is complete. */
static bool collect(struct raft *raft, const struct raft_message *request)
{
    if (raft->incoming_index != request->position.index) {
        raft->incoming_index = request->position.index;
        raft->incoming.length = 0;
    }
    return request->offset == raft->incoming.length &&
           raft_buffer_add(&raft->log.memory, &raft->incoming, request->bytes, request->length) &&
           raft->incoming.length == request->total;
}

/* Receives a part of a snapshot, and installs the snapshot once it is complete. `reply` is accepted
 * only then, or if the log already covers it. */
static void take_snapshot(struct raft *raft, const struct raft_message *request,
                          struct raft_message *reply)
{
    RT_REACHED("a follower is sent a snapshot");
    if (request->position.index > raft->commit && !raft_log_has(&raft->log, request->position)) {
        if (!collect(raft, request)) {
            reply->position.index = raft->commit;
            return;
        }
        RT_REQUIRE(raft->role != RAFT_LEADER);
        raft_log_rebase(&raft->log, request->position, request->voters, &raft->incoming);
    }
    commit_up_to(raft, request->position.index);
    reply->accepted = true;
    reply->position.index = request->position.index;
}

/* Follows the sender as leader, and notes that it was heard `overdue_ns` ago. A pre-candidate stays
 * one if the election timeout has passed even so. */
static void hear_leader(struct raft *raft, const struct raft_message *request)
{
    raft->leader_heard_at = max_i64(raft->leader_heard_at, raft->now - request->overdue_ns);
    if (raft->role == RAFT_PRE_CANDIDATE &&
        raft->now - raft->leader_heard_at >= raft->options.election_ns) {
        return;
    }
    raft_become(raft, RAFT_FOLLOWER);
    raft->leader = request->from;
    raft->leader_is_slow = request->is_slow || request->overdue_ns >= raft_slow_ns(raft);
    raft->wake_at = raft->leader_heard_at + raft->options.heartbeat_ns + raft_retry_ns(raft);
}

void raft_follow(struct raft *raft, const struct raft_message *request)
{
    RT_REQUIRE(request->term <= raft->term);
    struct raft_message reply = raft_reply_to(request, raft->term);
    if (request->term == raft->term) {
        hear_leader(raft, request);
        if (request->type == RAFT_APPEND) {
            take_entries(raft, request, &reply);
        } else {
            take_snapshot(raft, request, &reply);
        }
        reply.offset = raft->incoming.length;
    }
    raft_queue_reply(raft, &reply);
}

bool raft_adopt(struct raft *raft, struct raft_log *copy, uint64_t term)
{
    struct raft_log *log = &raft->log;
    struct raft_position committed = {raft_log_get(log, raft->commit).term, raft->commit};
    if (raft->role != RAFT_PRE_CANDIDATE ||
        !raft_is_newer(raft_log_last(copy), raft_log_last(log)) ||
        (copy->base.index <= committed.index && !raft_log_has(copy, committed))) {
        return false;
    }
    if (term > raft->term) {
        RT_REACHED("a node adopts a later term from the disk witness");
        raft_enter_term(raft, term);
    }
    raft->replies_due = 0;
    raft_become(raft, RAFT_FOLLOWER);
    raft->wake_at = raft->now;
    if (copy->base.index > raft->commit && !raft_log_has(log, copy->base)) {
        raft_log_rebase(log, copy->base, copy->base_voters, &copy->snapshot);
    }
    commit_up_to(raft, copy->base.index);
    merge(raft, copy->base.index,
          (struct decoder){.bytes = copy->entries.bytes, .length = copy->entries.length});
    return true;
}
