/* report/report_results.h - the list of a run's results in its report. */
#ifndef ORRERY_REPORT_RESULTS_H
#define ORRERY_REPORT_RESULTS_H

#include "report/sections.h"

/* The most lines that report_results_tell gives. */
#define REPORT_RESULTS_LINES 4U

/* Calls `line` with a sentence for each result that keeps the run from passing. It leaves out
 * expectations, oracles, scripts and an interruption, which have sentences of their own. If there
 * are too many, the last line counts the rest, and the section's table has them. 
 * It leaves out `except`, which may be NULL. */
void report_results_tell(const struct run_result *result, const struct verdict_result *except,
                         void (*line)(void *context, const char *text), void *context);

/* The fields of an entry of `results` in any JSON document. */
extern const struct report_field report_result_fields[];

#endif
