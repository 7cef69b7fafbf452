/* testbed/run/control_run.h - finds out whether an order has failed because of the scenario's faults.
 *
 * For example, two nodes without a witness cannot be patched, whether or not a link is slow meanwhile. So if
 * an order has failed in a run with faults, a copy of the process runs the scenario again. In that *control
 * run*, each fault starts and ends on time, but does nothing. checks/verdict/caveats/disturbance.h judges by
 * the result.
 *
 *  C1. An order *fails alike* if it has the same outcome and cause in both runs, or ends in neither within
 *      the time that the run with faults has left it.
 *  C2. What is broken at the start is broken in the control run too.
 *  C3. An item may wait for something that only a fault brings about. The control run starts it when the
 *      other run did, or later, as soon as no order is under way that it might be waiting for.
 *  C4. A plan and a sweep get no control run, because their search has a run without its faults.
 *  C5. An order that fails there in another way has no excuse either, unless it may be the answer to a
 *      fault, such as a retry, or the start of a VM that has crashed. That is so if the control run
 *      refuses it for the state of its subject or for a rival order, or if an earlier order has succeeded
 *      in only one of the runs. */
#ifndef ORRERY_TESTBED_CONTROL_RUN_H
#define ORRERY_TESTBED_CONTROL_RUN_H

#include "testbed/run/run.h"

/* Tells the judge of a run that is over, but not finished, how its failed orders end without the faults. */
void control_run_mark_orders(struct run *run);

#endif
