/* search/fuzz/trials/settle.h - ends the run of a plan early, once only routine activity
 * remains.
 *
 * A run has settled when no item is in progress or due, no new feature has been reached for a
 * while, no VM is paused, no request or migration is stuck, each replica has completed a cycle,
 * no expectation for the end is false, and no oracle is waiting. Orrery cannot tell whether a
 * user's own service has settled, so a run with such a service gets the whole recovery time. */
#ifndef ORRERY_SEARCH_SETTLE_H
#define ORRERY_SEARCH_SETTLE_H

#include "search/fuzz/plans/plan.h"
#include "search/fuzz/trials/guest_tracer.h"
#include "search/fuzz/trials/observer.h"
#include "testbed/run/run.h"

/* Advances the run and polls it from `from`, which it must not have passed, until before `end`.
 * If the run settles, moves its end to the next instant and returns true. */
bool settle_run(struct run *run, const struct observer *observer, sim_time from, sim_time end);
/* Runs a world with servers to its end, and returns whether the run was shortened. Servers show
 * by their answers that they have settled: once all other items are over, every guest is ready
 * and each workload has had a series of successes, the workloads skip to their final lists.
 *
 * The time that a plan adds to the scenario's own end is left out once the run is healthy, and either
 * has had its recovery time since `healed_at` or is steady. It is steady when for 10 s no item has
 * started or ended, all guests have been ready, and each resource has kept its holder. `tracer` may
 * be NULL, and is stopped together with the workloads. */
bool settle_servers(struct run *run, const struct plan_rules *rules, sim_time from,
                    sim_time healed_at, struct guest_tracer *tracer);
/* Returns whether every guest that boots an image is ready. */
bool settle_guests_are_ready(const struct judge *judge, const struct scenario *scenario);

#endif
