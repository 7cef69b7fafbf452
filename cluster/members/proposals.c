/* cluster/members/proposals.c - db_commit: collects transactions, and gets them to the leader.
 *
 * What the tasks of a node propose while a batch is in progress forms the next batch. A batch is
 * sent again until it is applied (database_state.h S1), or until nobody waits for it. */
#include "cluster/members/members_private.h"

#include "cluster/members/round_trip.h"
#include "rt/thresholds.h"

#include <string.h>

/* A batch takes up to three round trips: one to the leader and back, one for the entries that are
 * already in flight, and one for itself. A transaction may first wait for the batch before it. */
#define COMMIT_ROUND_TRIPS 6

/* A proposed transaction, stored on the stack of the task that waits for it. */
struct proposal {
    struct proposal *next;
    struct encoder transaction;
    uint64_t bit; /* its bit in the current batch; 0 while it waits for the next */
    bool done, succeeded;
    struct rt_condition finished;
};

/* Returns whether no key is empty or too long, and the changes fit into one transaction. */
static bool is_valid(const struct db_change *changes, uint32_t count)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < count; i++) {
        size_t key_length = strlen(changes[i].key);
        if (key_length == 0 || key_length >= DB_KEY_BYTES) {
            return false;
        }
        bytes += key_length + changes[i].length;
    }
    return bytes <= DB_TRANSACTION_BYTES_MAX;
}

static struct proposal **link_to(struct proposals *all, const struct proposal *proposal)
{
    struct proposal **link = &all->first;
    while (*link != NULL && *link != proposal) {
        link = &(*link)->next;
    }
    return link;
}

enum rt_error db_commit(struct database *db, const struct db_change *changes, uint32_t count,
                        rt_time deadline)
{
    struct members *m = db->members;
    struct encoder measure = {0};
    db_encode_transaction(&measure, changes, count);
    if (!is_valid(changes, count) ||
        measure.length > RAFT_ENTRY_BYTES_MAX - DB_BATCH_HEADER_BYTES) {
        return RT_INVALID;
    }

    /* A copy, because the changes may point into objects that are replaced while this task waits. */
    struct proposal proposal = {
        .transaction = {.bytes = rt_alloc(m->rt, measure.length), .capacity = measure.length}};
    if (proposal.transaction.bytes == NULL) {
        return RT_NO_MEMORY;
    }
    db_encode_transaction(&proposal.transaction, changes, count);

    *link_to(&m->proposals, NULL) = &proposal;
    members_wake(m);
    const rt_time began = rt_now(m->rt);
    enum rt_error err = rt_wait(m->rt, &proposal.finished, deadline);
    if (err == RT_TIMED_OUT && !proposal.done && deadline > began) {
        /* Without time for its round trips, no attempt would ever succeed on a slow network. */
        deadline = began + COMMIT_ROUND_TRIPS * members_round_trip_ns(m);
        err = deadline > rt_now(m->rt) ? rt_wait(m->rt, &proposal.finished, deadline) : err;
    }

    rt_free(m->rt, proposal.transaction.bytes);
    if (proposal.done) {
        return proposal.succeeded ? RT_OK : RT_WRONG_STATE;
    }
    RT_ASSERT(m->rt, err != RT_OK);
    *link_to(&m->proposals, &proposal) = proposal.next;
    return err;
}

bool proposals_take(struct members *m, struct decoder batch)
{
    struct db_batch header;
    if (!supervisor_leads(m) || !db_check_batch(batch, &header)) {
        return false;
    }
    RT_ASSERT(m->rt, header.member < RAFT_NODES_MAX);
    struct peer *peer = &m->peers[header.member];
    /* After a forced quorum members_unchanged would hold until the member's entry is written. */
    if (raft_generation(peer->entry.version) < raft_generation(m->db.applied)) {
        RT_REACHED("a proposal comes from before a forced quorum");
        return false;
    }
    if (header.number > peer->supervision.proposed &&
        raft_propose(&m->raft, batch.bytes, batch.length)) {
        peer->supervision.proposed = header.number;
    }
    return header.number <= peer->supervision.proposed;
}

/* Gives the proposals of the pending batch their results and wakes their callers, if the database
 * has applied that batch. */
static void finish_batch(struct members *m)
{
    struct proposals *all = &m->proposals;
    const struct db_session *session = &m->db.sessions[m->self];
    while (session->number == all->number && all->first != NULL && all->first->bit != 0) {
        struct proposal *proposal = all->first;
        all->first = proposal->next;
        RT_ASSERT(m->rt, !proposal->done);
        proposal->done = true;
        proposal->succeeded = (session->succeeded & proposal->bit) != 0;
        rt_signal(m->rt, &proposal->finished);
    }
}

/* Encodes as many waiting transactions as fit into a new batch, without sending it. */
static void begin_batch(struct members *m)
{
    struct proposals *all = &m->proposals;
    struct encoder out = {.bytes = all->bytes, .capacity = sizeof all->bytes};
    RT_ASSERT(m->rt, all->first->bit == 0); /* S1 */
    db_encode_batch(&out, (struct db_batch){m->self, ++all->number});
    struct proposal *proposal = all->first;
    for (uint32_t i = 0;
         i < rt_threshold(m->rt, RT_THRESHOLD_BATCH_TRANSACTIONS) && proposal != NULL &&
         proposal->transaction.length <= out.capacity - out.length;
         i++) {
        encode_bytes(&out, proposal->transaction.bytes, proposal->transaction.length);
        proposal->bit = UINT64_C(1) << i;
        proposal = proposal->next;
    }
    all->length = out.length;
    all->sent_in_term = 0;
    RT_ASSERT(m->rt, !out.failed);
    RT_ASSERT(m->rt, proposal != all->first); /* the first always fits */
}

void proposals_turn(struct members *m)
{
    struct proposals *all = &m->proposals;
    const struct raft *raft = &m->raft;
    finish_batch(m);
    /* A leader takes proposals once it has committed an entry of its term. */
    if (all->first == NULL || raft->leader == RAFT_NOBODY ||
        raft_log_get(&raft->log, raft->commit).term != raft->term) {
        return;
    }
    if (all->first->bit == 0) {
        begin_batch(m);
    }
    bool again = all->sent_in_term == raft->term;
    if (again && !members_is_due(m, all->retry_at)) {
        return;
    }
    struct members_datagram datagram = {.kind = DATAGRAM_PROPOSAL,
                                        .to = raft->leader,
                                        .proposal = {.bytes = all->bytes, .length = all->length}};
    if (raft->leader != m->self) {
        transport_send(m, &datagram, again);
    } else if (!proposals_take(m, datagram.proposal)) {
        return;
    }
    all->sent_in_term = raft->term;
    all->retry_at = raft->now + m->interval_ns / 4;
    members_wake_by(m, all->retry_at);
}
