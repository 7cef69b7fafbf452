/* testbed/histories/register_unique.h - linearizability in time n log n, if no value is written twice.
 *
 * Each read then names its write. A write, its reads, the compare-and-set that replaces its value,
 * the reads of that one and so on form a block, which no other operation can interrupt. An order
 * exists unless a block contradicts real time within itself, or two blocks each have an operation
 * that completes before one of the other is invoked. */
#ifndef ORRERY_TESTBED_REGISTER_UNIQUE_H
#define ORRERY_TESTBED_REGISTER_UNIQUE_H

#include "testbed/histories/register_check.h"

#define REGISTER_NO_VALUE 0U

/* An operation that counts: a read that succeeded, or a write that may have. */
struct register_step {
    uint32_t operation;   /* HISTORY_NEVER: of another history (L3) */
    int64_t key, written; /* as the history has them */
    bool has_value, writes;
    bool is_kept;
    uint32_t value; /* the same number for the same value, from 1; or REGISTER_NO_VALUE */
    uint32_t invoked, completed; /* HISTORY_NEVER: it may take effect at any later time, or never */
    /* Of a compare-and-set: what it expects, the number of that, and the first step with that value. */
    const struct operation_step *condition;
    uint32_t expected;
    const struct register_step *source; /* or NULL */
};

/* L2. A compare-and-set whose expected value is left out is a plain write. */
static inline bool register_step_compares(const struct register_step *step)
{
    return step->condition != NULL && (step->source == NULL || step->source->is_kept);
}

/* Of the steps that are kept. Their values are at most `count` + 1. Unknown if one is written twice. */
enum register_verdict register_unique_check(const struct register_step *steps, uint32_t count);

#endif
