/* testbed/run/control_run.h - keeps a fault from excusing an order that fails without it too.
 *
 * For example, two nodes without a witness cannot be patched, whether or not a link is slow meanwhile. So if
 * a fault seems to have disturbed an order (checks/verdict/caveats/disturbance.h), a copy of the process
 * runs the scenario again. In that *control run*, each fault starts and ends on time, but does nothing.
 *
 *  C1. An order fails without the faults if it has the same outcome and cause in the control run, or ends
 *      in neither run.
 *  C2. What is broken at the start is broken in the control run too.
 *  C3. A plan and a sweep get no control run, because their search has a run without its faults. */
#ifndef ORRERY_TESTBED_CONTROL_RUN_H
#define ORRERY_TESTBED_CONTROL_RUN_H

#include "testbed/run/run.h"

/* Marks the orders of a run that is over, but not finished, if they fail without the faults. */
void control_run_mark_orders(struct run *run);

#endif
