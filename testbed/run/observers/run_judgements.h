/* testbed/run/observers/run_judgements.h - records how a run was judged, for readers that have only the
 * recording. All are records of detail.
 *
 *  J1. Each expectation and each oracle has a judgement. An oracle with several violations
 *      (checks/oracles/violations.h) has one for each.
 *  J2. What is known about the servers precedes all judgements if at most one has failed. Otherwise
 *      each failed judgement is followed by what is known about that failure. */
#ifndef ORRERY_TESTBED_RUN_JUDGEMENTS_H
#define ORRERY_TESTBED_RUN_JUDGEMENTS_H

#include "report/report.h"
#include "testbed/world/world.h"

/* Call it when the verdict is decided. */
void run_judgements_record(struct world *world, const struct run_result *result);

#endif
