/* report/caveats/model_notes.h - the lines at the end of a report that say how far its figures can be trusted.
 *
 * Without --verbose they are at most MODEL_NOTE_LINES. A note that needs more has a short form. */
#ifndef ORRERY_REPORT_MODEL_NOTES_H
#define ORRERY_REPORT_MODEL_NOTES_H

#include "report/report.h"

#define MODEL_NOTE_LINES 3U

/* Prints the notes on the version, the model and the scale. `caveats`, which may be NULL, goes below
 * the note on the model. Returns whether a note was shortened. */
bool model_notes_print(FILE *out, const struct run_result *result, const char *caveats);

#endif
