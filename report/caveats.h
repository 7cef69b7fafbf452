/* report/caveats.h - the lines at the end of a report that say how far its figures can be trusted.
 *
 * Without --verbose they are at most CAVEAT_LINES. A caveat that needs more has a short form. */
#ifndef ORRERY_REPORT_CAVEATS_H
#define ORRERY_REPORT_CAVEATS_H

#include "report/report.h"

#define CAVEAT_LINES 3U

/* Prints the caveats. Returns whether --verbose would add to them. */
bool caveats_print(FILE *out, const struct run_result *result);

#endif
