/* testbed/histories/register_check.h - whether the reads and writes of a history are linearizable.
 *
 * Each key is a register that has no value at first. A compare-and-set that failed says nothing of it.
 * If values are unique, register_unique.h decides. Otherwise the search is that of Wing and Gong, with
 * Lowe's memory of the states that it has been in.
 *
 *  L1. It says `no` only of a history that no order explains, and `yes` only of one that some order
 *      does. When its steps are used up it says `unknown`.
 *  L2. A witness is not linearizable by itself. Only what cannot be to blame has been left out: single
 *      reads, and all operations with some value.
 *  L3. Other histories may have written to the same registers, at any time. That explains only
 *      values which this history does not write itself, and is left out of a witness. */
#ifndef ORRERY_TESTBED_REGISTER_CHECK_H
#define ORRERY_TESTBED_REGISTER_CHECK_H

#include "testbed/histories/history.h"

#define REGISTER_WITNESS_SHOWN 24U

enum register_verdict {
    REGISTER_NOTHING_READ, /* or no write is known to have happened */
    REGISTER_LINEARIZABLE,
    REGISTER_NOT_LINEARIZABLE,
    REGISTER_UNKNOWN,
};

struct register_check {
    enum register_verdict verdict;
    uint32_t witness_count;
    uint32_t witness[REGISTER_WITNESS_SHOWN]; /* its last operations, in the order of the history */
};

/* The verdict takes up to `steps_max` steps, and the witness some more. `all` is as for set_check. */
void register_check(const struct op_history *history, const struct op_history *const *all,
                    uint32_t all_count, uint64_t steps_max, struct register_check *out);

#endif
