/* testbed/run/run_estimate.h - when a run will probably end, for progress lines. */
#ifndef ORRERY_TESTBED_RUN_ESTIMATE_H
#define ORRERY_TESTBED_RUN_ESTIMATE_H

#include "testbed/run/run.h"

/* Returns the simulated time at which the run will end. It is exact with `end: {at: T}`, and
 * otherwise estimated from the sizes and durations of the unfinished items. It is never before
 * now or after the run's limit. */
sim_time run_estimate_end(const struct run *run, const struct scenario *scenario);

#endif
