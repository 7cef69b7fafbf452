/* cluster/members/database_state.h - one member's copy of the database: the state machine of Raft.
 *
 * A log entry is a batch of transactions from one member:
 *
 *     member 1 | number 8 | transaction ...
 *     transaction:  count 2 | change ...
 *     change:       operation 1 | key | expected version 8 | length 4 | value
 *
 *  S1. A member has one batch in progress at a time, and numbers its batches upwards, across
 *      reboots. A batch is applied only if its number is higher than the last. So a retry has no
 *      second effect.
 *  S2. The outcomes of each member's last batch are part of the state. So a member learns them even
 *      if it gets a snapshot in place of the entry. */
#ifndef ORRERY_CLUSTER_MEMBERS_DATABASE_STATE_H
#define ORRERY_CLUSTER_MEMBERS_DATABASE_STATE_H

#include "cluster/members/database.h"
#include "cluster/members/raft/raft_log.h"

#define DB_BATCH_HEADER_BYTES     9u
#define DB_BATCH_TRANSACTIONS_MAX 64u
/* The `member` of a batch that the leader has put directly into its own log, and never repeats. */
#define DB_FROM_LEADER RAFT_WITNESS /* which proposes nothing itself */

struct db_batch {
    uint32_t member;
    uint64_t number;
};
struct db_session {
    uint64_t number;
    uint64_t succeeded; /* a bit for each transaction */
};

/* Start with {.rt}. */
struct database {
    struct rt *rt;
    struct db_item **items; /* sorted by key */
    uint32_t count, capacity;
    uint64_t applied;
    uint32_t digest; /* a checksum of all objects, the same for equal copies */
    struct db_session sessions[RAFT_NODES_MAX];
    struct db_watch *watches;
    struct members *members; /* the service that carries out db_commit */
};
void db_close(struct database *db);

void db_encode_batch(struct encoder *out, struct db_batch batch);
void db_encode_transaction(struct encoder *out, const struct db_change *changes, uint32_t count);
/* Whether all of a batch is well-formed. */
bool db_check_batch(struct decoder in, struct db_batch *out);
/* Applies a log entry. An entry that is no batch changes no object. Returns false, with nothing
 * changed, if out of memory. */
bool db_apply(struct database *db, uint64_t index, struct decoder in);

/* Encodes the whole state into a buffer from rt_alloc. Returns false if out of memory. */
bool db_snapshot(const struct database *db, struct raft_buffer *out);
/* Replaces the state with a snapshot. Returns false, with nothing changed, if out of memory or
 * the snapshot is damaged. */
bool db_restore(struct database *db, uint64_t index, struct decoder in);

#endif
