/* checks/histories/queue_check.h - checks that what was enqueued is dequeued once, in any order.
 *
 *  Q1. The queue is empty at first, and only this history uses it.
 *  Q2. Losses are judged only if the queue was drained: a dequeue that began after the last
 *      acknowledged enqueue found it empty, and no dequeue that began later found a value. What a
 *      checkup enqueues does not count for that, and cannot be lost.
 *  Q3. A dequeue with an unknown outcome may have removed the value that it names, or any one value
 *      if it names none. The number of lost values is the least that this leaves.
 *  Q4. A value is also invented if its dequeue ended before any enqueue of it began. */
#ifndef ORRERY_CHECKS_QUEUE_CHECK_H
#define ORRERY_CHECKS_QUEUE_CHECK_H

#include "checks/histories/set_check.h"

/* Gives the result as that of a set, whose last list is the dequeue of Q2. `lost.values` has all
 * missing values, of which there are `lost.count` + `excused`. */
void queue_check(const struct op_history *history, struct set_check *out);

#endif
