/* report/caveats/scale_note.h - the note in reports and campaigns that says how their runs were
 * scaled.
 *
 * Reports, cells, sweeps, test suites and searches all keep the scale in this form. The window
 * reads it from the record `part.run`. */
#ifndef ORRERY_REPORT_SCALE_NOTE_H
#define ORRERY_REPORT_SCALE_NOTE_H

#include "base/report_text.h"

#include <stdio.h>

struct json_t;
struct judge;
struct scenario;

/* The scale of one or more runs. It is plain data, so it can be sent to another process. All
 * zero means full size. */
struct scale_note {
    int64_t divisor; /* For several runs, the largest. */
    bool is_auto;    /* `scale: auto` has chosen the scale, or has gone on to the exact run. */
};

struct scale_note scale_note_of(const struct scenario *scenario);
/* Merges `note` into `total`, which keeps the larger divisor. */
void scale_note_join(struct scale_note *total, struct scale_note note);

/* Returns the text of the note, which is empty at full size. If all runs share one scenario,
 * pass it to include its error bounds; otherwise pass NULL. */
struct report_text scale_note_text(struct scale_note note, const struct scenario *scenario);
/* Prints the first sentence of the note, if any, as a line labelled "scaled". */
void scale_note_print(FILE *out, struct scale_note note, const struct scenario *scenario);
/* Returns a sentence that says what the figures of one scaled run rest on. */
struct report_text scale_note_basis(const struct judge *judge);
/* Sets the member `scaled` of a JSON document, unless the runs had full size. */
void scale_note_json(struct json_t *document, struct scale_note note,
                     const struct scenario *scenario);
/* Sets the member `decided_by` of the document of one verdict, unless no scale was asked for. */
void scale_note_json_decider(struct json_t *document, struct scale_note note);
/* The row of that member in the tables of report/report_docs.c. */
#define SCALE_NOTE_DECIDER_FIELD                                                                   \
    {                                                                                              \
        "decided_by", FIELD_TEXT,                                                                  \
            "with a `scale`: the run that gave the verdict, `estimate` or `exact`", NULL, true     \
    }

#endif
