/* search/fuzz/trials/settle.h - ends the run of a plan early, once only routine activity
 * remains.
 *
 * A run has settled when no item is in progress or due, all that a fault has delayed has arrived,
 * no new feature has been reached for a while, no VM is paused, no request or migration is stuck,
 * each replica has completed a cycle, no expectation for the end is false, and no oracle is waiting.
 * Orrery cannot tell whether a user's own service has settled, so a run with such a service gets the
 * whole recovery time. */
#ifndef ORRERY_SEARCH_SETTLE_H
#define ORRERY_SEARCH_SETTLE_H

#include "search/fuzz/plans/plan.h"
#include "search/fuzz/trials/observer.h"
#include "servers/trials/guest_tracer.h"
#include "testbed/run/run.h"

/* The polling interval. It is not a round number, because paced guests would always be busy at
 * round times. */
#define SETTLE_POLL_NS (INT64_C(331) * SIM_MS)
/* Servers have to work for this long after an item has started or ended, to count as recovered. */
#define SETTLE_WORK_NS SIM_S

/* Advances the run and polls it from `from`, which it must not have passed, until before `end`.
 * If the run settles, moves its end to the next instant and returns true. */
bool settle_run(struct run *run, const struct observer *observer, sim_time from, sim_time end);
/* Lets a run that is about to end go on, if an expectation for the end is false only because a VM is still
 * on its way back. A copy of the process tries that first, so a run that fails keeps its written end. */
void settle_await_returns(struct run *run);
/* Runs a world with real servers to its end, and returns whether the run was shortened.
 *
 * The run is polled from `from` on, and is shortened only while it is healthy: every guest is ready,
 * and no oracle or expectation for the end is false. There are two ways to save time:
 *
 *  1. The workloads stop issuing operations once all other items are over and each workload has
 *     had a series of successes. `tracer`, which may be NULL, stops at the same time.
 *  2. A plan extends the scenario so that the servers can recover. The rest of that extension is
 *     skipped once the run is steady: for 10 s it has been healthy, and no item, service or holder of
 *     a resource has changed. A run is not steady while an oracle waits, or if its world has long
 *     timeouts, such as a watchdog's, or an array's after a fault that may have disturbed it. A run
 *     with a fixed end also skips the rest once `rules->recovery_ns` has passed since `healed_at`. */
bool settle_servers(struct run *run, const struct plan_rules *rules, sim_time from,
                    sim_time healed_at, struct guest_tracer *tracer);
/* Returns whether every guest that boots an image is ready. */
bool settle_guests_are_ready(const struct judge *judge, const struct scenario *scenario);
/* Returns whether an oracle has failed so far. */
bool settle_has_violation(const struct run *run);
/* Returns whether the run may pass if it ends now: every guest is ready, and no oracle or expectation
 * for the end is false. */
bool settle_is_healthy(const struct run *run);
/* Returns when a timeline item last started or ended. */
sim_time settle_last_disruption(const struct judge *judge);

#endif
