/* report/caveats/model_notes.h - the lines at the end of a report that say how far its figures can be trusted.
 *
 * Without --verbose they are at most MODEL_NOTE_LINES. A note that needs more has a short form. */
#ifndef ORRERY_REPORT_MODEL_NOTES_H
#define ORRERY_REPORT_MODEL_NOTES_H

#include "report/report.h"

#define MODEL_NOTE_LINES 3U

/* Prints the notes, with `caveats` below the one on the model unless that is NULL.
 * Returns whether --verbose would add to them. */
bool model_notes_print(FILE *out, const struct run_result *result, const char *caveats);

#endif
