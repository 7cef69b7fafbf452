/* report/cluster/window_doubts.h - which caveats keep a change request from denying something.
 *
 * An accepted caveat counts too: accepting it changes the verdict, and not what is known. */
#ifndef ORRERY_REPORT_WINDOW_DOUBTS_H
#define ORRERY_REPORT_WINDOW_DOUBTS_H

#include "report/report.h"

/* What a sentence may deny. */
enum denial { DENIES_DOWNTIME = 1 << 0, DENIES_BLOCKERS = 1 << 1, DENIES_RISK = 1 << 2 };

/* Returns how many caveats concern the denial, whether or not they are accepted. */
uint32_t window_doubt_count(const struct run_result *result, enum denial denial);

#endif
