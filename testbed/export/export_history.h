/* testbed/export/export_history.h - the history of a workload, for other checkers. docs/software.md has the formats. */
#ifndef ORRERY_TESTBED_EXPORT_HISTORY_H
#define ORRERY_TESTBED_EXPORT_HISTORY_H

#include "testbed/export/export.h"

/* The name of the workload `wanted`, or for NULL of the first, if it has operations; else NULL.
 * `other` becomes that of a second one, where none is wanted. Both are the recording's. */
const char *export_history_find(struct recording *recording, const char *wanted,
                                const char **other);
void export_for_elle(FILE *out, struct recording *recording, const struct export_options *options,
                     struct export_count *count);
void export_for_porcupine(FILE *out, struct recording *recording,
                          const struct export_options *options, struct export_count *count);

#endif
