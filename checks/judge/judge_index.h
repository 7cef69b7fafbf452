/* checks/judge/judge_index.h - finds items of the timeline without a walk over all of them.
 *
 * Code that runs for each record or each migration uses these functions, so that its total cost
 * does not grow with the square of the timeline's length. */
#ifndef ORRERY_CHECKS_JUDGE_INDEX_H
#define ORRERY_CHECKS_JUDGE_INDEX_H

#include "checks/judge/judge.h"
#include "language/timeline/scenario_timeline.h"

/* Indices into the timeline. The judge owns them, and they are valid until items are added. */
struct judge_items {
    const uint32_t *items;
    uint32_t count;
};

/* Returns the items of one kind in the timeline's order, without the steps of drains and checkups. */
struct judge_items judge_items_of(const struct judge *judge, enum scenario_action_kind kind);
/* Returns the first of those items whose index is at least `from`, or SIM_NONE. */
uint32_t judge_next_of(const struct judge *judge, enum scenario_action_kind kind, uint32_t from);

/* Returns all migrations that were in progress at some instant from `from` to `until`, inclusive.
 * The list is sorted by `started`, and may hold other migrations too.
 * Call this after judge_finish. */
struct judge_items judge_moves_around(const struct judge *judge, sim_time from, sim_time until);

/* Returns the summed durations of the migrations from and to a node. Call this after judge_finish. */
uint64_t judge_node_migrating_ns(const struct judge *judge, uint32_t node);

#endif
