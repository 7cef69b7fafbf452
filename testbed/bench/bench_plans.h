/* testbed/bench/bench_plans.h - a campaign among real servers with fixed plans, so that its work stays the same when the planner changes.
 *
 * scenarios/bench/NAME.plans lists them for NAME.yaml, in YAML: each has `from-ns`, where it forks, its `end`, and a `timeline` of
 * its faults. They run as with `orrery fuzz --jobs 1`, and a failure is shrunk and recorded. */
#ifndef ORRERY_TESTBED_BENCH_PLANS_H
#define ORRERY_TESTBED_BENCH_PLANS_H

#include "sim/types.h"

/* Whether the images of that scenario have been built. */
bool bench_plans_has_images(const char *scenario);
/* `finds`: it should find a failure, and ends there; else all plans should pass. Returns what is wrong, or NULL. */
const char *bench_plans_run(const char *scenario, bool finds);

#endif
