/* testbed/run/timeline_calls.h - items that start at a call, and the faults of calls and stores.
 *
 *  L1. A fault of the call itself starts within it. Any other item starts in an event of its own,
 *      so a crash comes before a call that blocks has had its effect, and after one that does not.
 *  L2. Calls are counted from time 0 if any item waits for one.
 *  L3. A guest's calls are counted from the item's `from`. Without a delay, it acts before the call does.
 *  L4. The time of that call decides what disks keep in a power cut. Runs with one seed would else all tear alike. */
#ifndef ORRERY_TESTBED_TIMELINE_CALLS_H
#define ORRERY_TESTBED_TIMELINE_CALLS_H

#include "testbed/calls/call_census.h"

struct timeline;
struct timeline_item;

/* Taps all machines, unless that has been done. */
struct call_census *timeline_calls_census(struct timeline *timeline);
/* For each item, when the timeline gets it. */
void timeline_calls_add(struct timeline_item *item);
/* No item will be added: the taps go once neither an item nor a watcher needs them. */
void timeline_calls_wind_down(struct timeline *timeline);
/* Whether calls were counted, and the one that such an item would wait for is yet to come. */
bool timeline_calls_is_ahead(const struct timeline *timeline, const struct scenario_item *item);

#endif
