/* checks/verdict/caveats/run_caveats.h - warns of harm that no expectation asks about, and of things
 * that a run has left untested. For example, a run passes although its cluster had no quorum for 40 s.
 *
 * The caveats follow from the record of service (checks/service/run_service.h), the judge's facts, and
 * the properties that the expectations cover. They do not depend on which outputs the run writes.
 *
 * A sweep gets the caveat `unexposed` only if the fault missed the servers in all its runs. A
 * saved finding gets no caveat about the timing of its faults, and no `unread-damage`, because
 * its failure has shown that the faults have an effect.
 *
 * A harm or a gap decides the verdict (caveat.h, C4), except where it counts as a remark:
 *
 *  G1. In a plan of a search, only `wrong-answers` decides, because an added fault may rightly keep a VM
 *      down or break an order. language/timeline/added_items.h says what a plan is.
 *  G2. The fault of a sweep may keep other items from happening. The run without it shows that they do.
 *  G3. With --until, the user has asked about an instant at which not all has happened yet.
 *  G4. An item with `outcome: any` may fail or miss its call, and an expected failure may be timed. */
#ifndef ORRERY_CHECKS_RUN_CAVEATS_H
#define ORRERY_CHECKS_RUN_CAVEATS_H

#include "checks/verdict/run_results.h"

/* Adds the caveats to the results of run_results_gather. Call it before run_caveats_weigh. A run that
 * does not pass gets only the caveats about harm and about overfilled nodes. */
void run_caveats_add(struct verdict_list *list, const struct run_evidence *run, uint64_t run_hash);
/* Applies `accept`, `strict` and the classes to the caveats of a run. It may be called again. */
void run_caveats_weigh(struct verdict_list *list, const struct run_evidence *run);

#endif
