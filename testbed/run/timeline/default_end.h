/* testbed/run/timeline/default_end.h - keeps a run from passing only because it ended before the
 * cluster had reacted to a fault.
 *
 * For example, a node loses its storage, and the cluster turns its VMs off only minutes later. So when
 * a scenario without `end` reaches its default end, two copies of the process judge the
 * expectations: one at once, and one after the world has settled. The copies do not touch the run
 * itself.
 *
 *  D1. The run goes on if the later end changes the result of an expectation that denies a harm, or for
 *      D8. Otherwise the run keeps the figures and the hash of the early end.
 *  D2. The run does not go on if the scenario expects each outage that is there now.
 *  D3. A figure that changes only because the run is longer is no reason to go on.
 *  D4. If a copy gives no answer, the run goes on for the longest wait, and so meets whatever stopped
 *      the copy.
 *  D5. An `end` that the scenario has written is never moved. The copies then only look for a caveat,
 *      so they start no further item, and have a budget of events. Sweeps and emulated PCs get no such
 *      copies.
 *  D6. A world can look settled while a timer of its cluster runs. If no result has changed by then,
 *      another copy waits for that timer.
 *  D7. A copy to a replica, a merge or a repair may outlast the item that has caused it. The copy of the
 *      run awaits such work if an expectation reads what it changes, for as long as it makes progress
 *      (progress.h).
 *  D8. The run also goes on if a VM or a volume that should be in service is not, at either end, and the
 *      scenario does not expect that. It does not if that would spoil an expectation. The copy then tells
 *      a lack that ends from one that stays (checks/verdict/caveats/outlook.h).
 *
 * A copy has settled when the nodes have had time to notice each active fault, and then for 30
 * s, plus any delay of a failback, no VM is down or migrating and no replica is late. It stops
 * after ten minutes plus the longest duration in the expectations, unless a VM is still on its way
 * back, and at a written `at-most`. The budget of D5 is 300,000 events plus a tenth of the run's. A run with `healthy`
 * or with real processes is never extended. */
#ifndef ORRERY_TESTBED_DEFAULT_END_H
#define ORRERY_TESTBED_DEFAULT_END_H

#include "base/report_text.h"
#include "sim/types.h"

struct run;

/* Returns the later end of a run that has just reached its default end, or SIM_NEVER if it is
 * over. In that case `hidden` may get a clause about a later harm, such as "db is down". */
sim_time default_end_later(struct run *run, struct report_text *hidden);

/* Appends such a clause for a run that has just reached its written end (D5). An expectation that
 * no longer holds on the settled world comes first. */
void written_end_examine(struct run *run, struct report_text *hidden);
/* Calls written_end_examine, whose clause it keeps for a caveat, and control_run_mark_orders. A command that
 * reports the verdict of a whole scenario calls this between run_go and run_finish. */
void run_examine_end(struct run *run);

#endif
