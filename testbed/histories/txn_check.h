/* testbed/histories/txn_check.h - whether transactions that append to lists keep to an isolation level.
 *
 * Each key is a list that is empty at first. Its longest read gives the order of its appends, and so
 * the dependencies between transactions. The method and the names of anomalies are those of Jepsen's
 * checker Elle (src/elle/consistency_model.clj).
 *
 *  X1. An anomaly is one under every order of the appends that nobody read, and whichever of the
 *      transactions without an answer have committed.
 *  X2. Without an anomaly, some execution at that level explains the history. Under snapshot
 *      isolation that is certain only if each committed append was read. */
#ifndef ORRERY_TESTBED_TXN_CHECK_H
#define ORRERY_TESTBED_TXN_CHECK_H

#include "testbed/histories/history.h"

#define TXN_WITNESS_SHOWN 12U

enum txn_isolation {
    TXN_READ_COMMITTED,
    TXN_SNAPSHOT_ISOLATION,
    TXN_REPEATABLE_READ, /* without predicates the same as the next */
    TXN_SERIALIZABLE,
    TXN_STRICT_SERIALIZABLE,
};

enum txn_verdict {
    TXN_NOTHING_READ, /* or no append is known to have happened */
    TXN_AMBIGUOUS,    /* the client appended a value to a list twice */
    TXN_ISOLATED,
    /* All that follow are anomalies. */
    TXN_INVENTED,
    TXN_DUPLICATED,
    TXN_INTERNAL,
    TXN_INCOMPATIBLE,
    TXN_ABORTED_READ,
    TXN_INTERMEDIATE_READ,
    TXN_LOST_UPDATE,
    TXN_G0,
    TXN_G1C,
    TXN_G_SINGLE,
    TXN_G2_ITEM,
};

/* Why one transaction comes before another. */
enum txn_dependency {
    TXN_NO_DEPENDENCY,
    TXN_WW,        /* the other appended behind its value */
    TXN_WR,        /* the other read its value */
    TXN_RW,        /* it did not see the other's value */
    TXN_REAL_TIME, /* it ended before the other began */
};

struct txn_check {
    enum txn_verdict verdict;
    bool needs_real_time; /* the cycle has such a dependency */
    uint32_t witness_count;
    struct txn_witness {
        uint32_t operation;
        enum txn_dependency dependency; /* of the next on this one; the first follows the last */
        int64_t key;
    } witness[TXN_WITNESS_SHOWN]; /* the first of them */
};

void txn_check(const struct op_history *history, enum txn_isolation isolation,
               struct txn_check *out);

#endif
