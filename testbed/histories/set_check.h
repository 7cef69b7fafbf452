/* testbed/histories/set_check.h - holds the lists of a history against what was added. */
#ifndef ORRERY_TESTBED_SET_CHECK_H
#define ORRERY_TESTBED_SET_CHECK_H

#include "testbed/histories/history.h"

#define SET_CHECK_SHOWN 256U

struct set_values {
    uint32_t count;
    int64_t values[SET_CHECK_SHOWN]; /* the first of them */
};

struct set_check {
    uint32_t list_count;     /* of those that succeeded */
    uint32_t list;           /* the operation of the last; HISTORY_NEVER: no list has succeeded */
    uint32_t owed;           /* adds that were acknowledged before it began */
    uint32_t later;          /* adds that were acknowledged afterwards */
    struct set_values lost;  /* of the owed, what it lacks; in the order of the history */
    struct set_values stale; /* what it has, but an earlier list owed and lacked */
    struct set_values invented;   /* what any list has, though no add could have had that effect */
    struct set_values duplicated; /* what any list has more often than it was added */
    struct set_values vanished; /* what it lacks and does not owe, though an earlier list had it */
    uint32_t vanished_from;     /* such a list, for the first of them */
    int64_t first_extra;        /* an invented or duplicated value */
    uint32_t extra_list;        /* a list that has it so */
    uint32_t first_lost, last_lost;   /* operations */
    uint32_t first_stale, stale_list; /* an add, and a list that lacked it */
};

/* The adds of `all` histories, of which `history` is one, may show in its lists. NULL ones are skipped.
 * Servers may lag during a checkup, so only one of its lists owes anything, and counts as the last:
 * the operation `decisive`, or the first if that is HISTORY_NEVER. */
void set_check(const struct op_history *history, const struct op_history *const *all,
               uint32_t count, uint32_t decisive, struct set_check *out);
/* How many values a list owes and lacks. */
uint32_t set_check_lacking(const struct op_history *history, uint32_t list);

#endif
