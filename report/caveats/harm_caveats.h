/* report/caveats/harm_caveats.h - the caveats for harm that no expectation covers.
 *
 *  H1. If several parts have a harm that is not accepted, they share one caveat without a subject.
 *      Each part whose harm is accepted has a caveat of its own.
 *  H2. A sweep exists to disturb the run. Once its fault has started, only lost data and harm
 *      that lasts until the end give a caveat. */
#ifndef ORRERY_REPORT_HARM_CAVEATS_H
#define ORRERY_REPORT_HARM_CAVEATS_H

#include "report/report.h"

/* Adds them to the results of a run in which everything else has passed, and then the known
 * differences that bear on its expectations. */
void harm_caveats_add(struct run_result *result);
/* Adds those about overfilled nodes, which a run has whatever its verdict. */
void harm_caveats_add_overfills(struct run_result *result);

#endif
