/* testbed/actions/workload_run.h - drives a workload.
 *
 *     operations, for `for` ──► the last of them end ──► the other items end ──► the checkup
 *
 *  D1. An operation is invoked when it is ordered, and completes when its command has ended. So what
 *      is recorded includes the time in which it really took place.
 *  D2. No two adds or writes of a run have the same value. */
#ifndef ORRERY_TESTBED_WORKLOAD_RUN_H
#define ORRERY_TESTBED_WORKLOAD_RUN_H

#include "testbed/run/timeline_item.h"

/* As struct action has them. */
void workload_start(struct timeline_item *item);
void workload_go_on(struct timeline_item *item);
bool workload_cut_short(struct timeline_item *item);
void workload_close(struct timeline_item *item);

/* Its next operations begin now, and so far apart. Nothing happens unless it begins any. */
void workload_burst(struct timeline_item *item, int64_t operations, sim_time every_ns);

#endif
