/* cluster/members/database.h - the cluster database: named objects on which all members agree.
 *
 * Raft orders transactions, and every member applies them to a copy of its own. The database does not know what an object means: each service
 * keeps its objects under a prefix ("member/", "group/", "config/", "volume/", "replica/").
 *
 *  D1. The version of an object is the index of the log entry that last wrote it. An absent object has version 0.
 *  D2. A transaction names the version that it expects of each object. If one differs, it changes nothing. So a proposal that arrives late, or
 *      twice, is harmless.
 *  D3. Reads are local and may be stale. Whoever acts on one holds a lease (members.h M2), or makes it the condition of a transaction.
 *  D4. Nothing is written while nothing changes. */
#ifndef ORRERY_CLUSTER_MEMBERS_DATABASE_H
#define ORRERY_CLUSTER_MEMBERS_DATABASE_H

#include "rt/rt.h"

#define DB_KEY_BYTES             96u
#define DB_TRANSACTION_BYTES_MAX 32768u /* keys and values together */
#define DB_ANY_VERSION           UINT64_MAX

struct database;

/* An object of the database. Pointers to it are valid until the caller next blocks. */
struct db_object {
    const char *key;
    uint64_t version;
    const uint8_t *bytes;
    uint32_t length;
};
/* Returns the object with that key, or NULL if it is absent. */
const struct db_object *db_get(const struct database *db, const char *key);
/* The first object with `prefix` whose key sorts after `after` ("" for the first of all); NULL past the last. */
const struct db_object *db_next(const struct database *db, const char *prefix, const char *after);

enum db_operation { DB_CHECK, DB_PUT, DB_REMOVE };
struct db_change {
    enum db_operation operation;
    const char *key;
    uint64_t expected; /* the version that the object must have (D2), or DB_ANY_VERSION */
    const void *bytes;
    uint32_t length;
};
/* Proposes a transaction, from any member and any number of tasks, and returns when this member has applied it. WRONG_STATE: a version differed and
 * nothing changed. TIMED_OUT, CANCELLED: it may still take effect. INVALID (too large), NO_MEMORY.
 * It waits beyond the deadline if the measured round trips of one commit take longer. */
RT_CHECKED RT_BLOCKS enum rt_error db_commit(struct database *db, const struct db_change *changes,
                                             uint32_t count, rt_time deadline);

/* A subscription to changes, which the caller keeps allocated for as long as the node runs.
 * `changed` is called for each object with the prefix that was written or removed, also by a
 * snapshot, after the whole transaction is applied. It must not block. */
struct db_watch {
    const char *prefix;
    void (*changed)(void *context, const char *key);
    void *context;
    struct db_watch *next;
};
void db_watch(struct database *db, struct db_watch *watch);

#endif
