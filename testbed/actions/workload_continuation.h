/* testbed/actions/workload_continuation.h - for how long, and at which pace, a workload goes on after
 * its `for`.
 *
 *     fault            ├─────────────────────────────────────────────┤
 *     operations   ||||||||| |  |   |    |||| |  |   |    |    |  | ||||||| |
 *                  └ for ┘               └ another server takes over
 *
 *  O1. It goes on while an item that `outlasts` names is due or in progress. Adds go on for a second more.
 *      Other changes do not, because a write to a register would hide that the last one was lost.
 *  O2. A *change* is the start or end of such an item, or an operation that ends otherwise than the
 *      previous two of its kind at its server. Operations have their usual pace near a change, and
 *      become rarer with the distance from it. Most of a long fault therefore costs little.
 *  O3. After such an item has ended, a register is read before it is written again. */
#ifndef ORRERY_TESTBED_WORKLOAD_CONTINUATION_H
#define ORRERY_TESTBED_WORKLOAD_CONTINUATION_H

#include "testbed/run/timeline/timeline_item.h"

/* Returns whether one of the items has started. Unlike the other functions, this does not keep plans
 * from forking from the run. */
bool continuation_has_cause(const struct timeline_item *workload);
/* Returns whether operations still begin (O1). */
bool continuation_goes_on(const struct timeline_item *workload);
/* Return the shortest time between two operations, and the present one (O2). */
sim_time continuation_least_gap(const struct timeline_item *workload);
sim_time continuation_gap(const struct timeline_item *workload);
/* Returns whether the next operation on a register has to be a read (O3). */
bool continuation_needs_read(const struct timeline_item *workload);

#endif
