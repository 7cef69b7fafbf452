/* testbed/histories/history.h - the operations of one workload, in Jepsen's terms.
 *
 * A process invokes an operation, which later completes as `ok`, as `fail` (it had no effect) or as
 * `info` (it may have one, at any later time).
 *
 *  H1. Events are in the order in which they happened. That order decides, and not their times.
 *  H2. An operation that never completes, or whose process invokes another, counts as `info`.
 *  H3. A completion that fits no invocation is counted, and else ignored. */
#ifndef ORRERY_TESTBED_HISTORY_H
#define ORRERY_TESTBED_HISTORY_H

#include "sim/types.h"
#include "words/arena.h"

#define HISTORY_OPEN_MAX 1024U /* operations at a time; the oldest of more is `info` */
#define HISTORY_NEVER    UINT32_MAX

/* Recordings have these numbers. */
enum operation_type {
    OPERATION_INVOKE,
    OPERATION_OK,
    OPERATION_FAIL,
    OPERATION_INFO,
    OPERATION_TYPES
};
enum operation_f {
    OPERATION_ADD,
    OPERATION_LIST,
    OPERATION_WRITE,
    OPERATION_READ,
    OPERATION_CAS,
    OPERATION_TXN,
    OPERATION_FS
};
extern const char *const operation_type_words[OPERATION_TYPES];
extern const char *const operation_f_words[OPERATION_FS];

struct operation_event {
    int64_t process;
    enum operation_type type;
    enum operation_f f;
    int64_t key;    /* of a register */
    bool has_value; /* a register that was never written has none */
    int64_t value;
    const char *server; /* may be empty */
    sim_time at;
};

/* A transaction appends to the list `key`, or reads it. The one step of a compare-and-set reads
 * the value that it expects. */
struct operation_step {
    bool appends, has_value;
    int64_t key, value;
    uint32_t first_listed, listed_count; /* in history.listed, in the order of the list */
};

struct operation {
    struct operation_event
        is; /* its invocation, with the type of its completion and what it read */
    uint32_t invoked, completed; /* H1, from 0; HISTORY_NEVER if there was no completion */
    sim_time completed_at;
    uint32_t first_listed, listed_count; /* of a list: in history.listed, sorted */
    uint32_t first_step, step_count;     /* in history.steps */
    bool changes, reads;                 /* if it succeeds */
    bool is_checkup; /* it was asked for after the workload, to see whether the servers work */
};

/* All zero is empty. */
struct op_history {
    struct arena arena;
    struct operation *operations; /* in the order of their invocations */
    uint32_t count, capacity;
    int64_t *listed;
    uint32_t listed_count, listed_capacity, listed_taken;
    struct operation_step *steps;
    uint32_t step_count, step_capacity, steps_taken;
    uint32_t open[HISTORY_OPEN_MAX], open_count;
    uint32_t events, strays;
    bool is_in_checkup; /* the operations from now on are */
};

/* Returns the operation that it completes, or NULL. That is borrowed until the next call. */
const struct operation *op_history_add(struct op_history *history,
                                       const struct operation_event *event);
/* Values that the next event or step has read. */
void op_history_add_listed(struct op_history *history, int64_t first, int64_t last);
/* A step of the next event. */
void op_history_add_step(struct op_history *history, struct operation_step step);
void op_history_close(struct op_history *history);

/* The reads and the changes that have completed, and those of them that succeeded. */
struct op_tally {
    uint32_t reads, reads_ok, changes, changes_ok;
};
/* Of the operations that were invoked from `from` on and before `until`. `server` may be NULL. */
struct op_tally op_history_tally(const struct op_history *history, sim_time from, sim_time until,
                                 const char *server);

/* For the checkers: `count` items and one more, all zero. Never NULL. */
void *op_history_array(size_t count, size_t item_bytes);
/* For qsort and bsearch of values. */
int op_history_compare_values(const void *left, const void *right);

#endif
