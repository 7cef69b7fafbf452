/* testbed/run/default_end.h - decides whether a run without `end` goes on for a pending reaction.
 *
 * A cluster may react minutes after a fault. So at the default end, copies of the process judge
 * the expectations twice: at once, and when the world has settled. The run itself is not touched.
 *
 *  D1. The run goes on only if that changes the result of an expectation that denies a harm.
 *      Otherwise it keeps the figures and the hash of the early end.
 *  D2. It does not go on if the file expects a harm that is there now.
 *  D3. A figure that changes only because the run is longer is no reason to go on.
 *  D4. If a copy gives no answer, the run goes on for the longest wait, and so meets what stopped
 *      the copy. */
#ifndef ORRERY_TESTBED_DEFAULT_END_H
#define ORRERY_TESTBED_DEFAULT_END_H

#include "sim/types.h"

struct run;

/* Returns the later end of a run that has just reached its default end, or SIM_NEVER if it is
 * over. */
sim_time default_end_later(struct run *run);

#endif
