/* report/caveats/report_versions.h - which versions' defaults a run used, and which defaults
 * decided an outcome. */
#ifndef ORRERY_REPORT_VERSIONS_H
#define ORRERY_REPORT_VERSIONS_H

#include "base/report_text.h"
#include "report/report.h"

/* Returns a sentence that names the versions whose defaults applied. It is empty without a cluster,
 * a replica or a version. */
struct report_text report_versions_text(const struct run_result *result);
/* Writes the same in fewer words into an empty `text`. */
void report_versions_add_list(struct report_text *text, const struct run_result *result);
/* Calls `line` with up to `most` sentences about the defaults that decided an outcome of the run,
 * the most important first. */
void report_versions_tell(const struct run_result *result, uint32_t most,
                          void (*line)(void *context, const char *text), void *context);

#endif
