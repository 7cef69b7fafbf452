/* testbed/histories/set_check.h - holds the last list of a history against what was added. */
#ifndef ORRERY_TESTBED_SET_CHECK_H
#define ORRERY_TESTBED_SET_CHECK_H

#include "testbed/histories/history.h"

#define SET_CHECK_SHOWN 256U

struct set_values {
    uint32_t count;
    int64_t values[SET_CHECK_SHOWN]; /* the first of them */
};

struct set_check {
    uint32_t list;                  /* the operation; HISTORY_NEVER: no list has succeeded */
    uint32_t owed;                  /* adds that were acknowledged before it began */
    uint32_t later;                 /* adds that were acknowledged afterwards */
    struct set_values lost;         /* of the owed, what it lacks; in the order of the history */
    struct set_values invented;     /* what it has, though no add could have had that effect */
    struct set_values duplicated;   /* what it has more often than it was added */
    uint32_t first_lost, last_lost; /* operations */
};

/* The adds of `all` histories, of which `history` is one, may show in its list. NULL ones are skipped. */
void set_check(const struct op_history *history, const struct op_history *const *all,
               uint32_t count, struct set_check *out);

#endif
