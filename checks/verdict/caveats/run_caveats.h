/* checks/verdict/caveats/run_caveats.h - the caveats about what a whole run has suffered or left untested.
 *
 * They come from the record of service (checks/service/run_service.h), the judge's facts and the
 * covers of the expectations. No output of the run has a part in them. */
#ifndef ORRERY_CHECKS_RUN_CAVEATS_H
#define ORRERY_CHECKS_RUN_CAVEATS_H

#include "checks/verdict/run_results.h"

/* Adds them to the results of run_results_gather, before those are weighed. A run that does not pass
 * gets only the caveats about overfilled nodes. */
void run_caveats_add(struct verdict_list *list, const struct run_evidence *run, uint64_t run_hash);

#endif
