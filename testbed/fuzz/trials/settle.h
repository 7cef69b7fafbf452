/* testbed/fuzz/trials/settle.h - ends the run of a plan once nothing is left to happen but routine.
 *
 * All has settled when no item is under way or due, nothing new has been seen for a while, no VM is
 * paused, no request or migration is stuck, each replica has had a cycle, no expectation for the end
 * is false, and no oracle waits. Orrery cannot tell that of a user's own service, which so gets the
 * whole recovery time. */
#ifndef ORRERY_TESTBED_SETTLE_H
#define ORRERY_TESTBED_SETTLE_H

#include "testbed/fuzz/trials/guest_scout.h"
#include "testbed/fuzz/trials/observer.h"
#include "testbed/run/run.h"

/* Runs from `from`, a time that the run has not passed, to before its `end`. If all settles, it moves
 * the end to the next instant and returns true. */
bool settle_run(struct run *run, const struct observer *observer, sim_time from, sim_time end);
/* The same among servers, which tell by their answers: once all other items are over, every guest is
 * ready and each workload has had a series of successes, the workloads go on to their lists. */
/* An end at a fixed time leaves room for a checkup. From `end_from` on, it comes when all is well.
 * The scout may be NULL, and stops when the workloads do. */
bool settle_servers(struct run *run, sim_time from, sim_time end_from, struct guest_scout *scout);
bool settle_guests_are_ready(const struct judge *judge, const struct scenario *scenario);

#endif
