/* report/cluster/window_doubts.h - keeps a change request from promising more than the run has shown.
 *
 * A change request has sentences that deny trouble, such as that no VM goes down. If the scenario only
 * guesses where VMs may run, that denial is in doubt, and this module counts the caveats that say so. A
 * caveat that the scenario accepts counts too, because accepting it changes only the verdict. */
#ifndef ORRERY_REPORT_WINDOW_DOUBTS_H
#define ORRERY_REPORT_WINDOW_DOUBTS_H

#include "report/report.h"

/* What a sentence may deny. */
enum denial { DENIES_DOWNTIME = 1 << 0, DENIES_BLOCKERS = 1 << 1, DENIES_RISK = 1 << 2 };

/* Returns how many caveats concern the denial, whether or not they are accepted. */
uint32_t window_doubt_count(const struct run_result *result, enum denial denial);

#endif
