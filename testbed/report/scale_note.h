/* testbed/report/scale_note.h - what reports and campaigns keep and say of the scale of their runs. */
#ifndef ORRERY_TESTBED_SCALE_NOTE_H
#define ORRERY_TESTBED_SCALE_NOTE_H

#include "words/report_text.h"

#include <stdio.h>

struct json_t;
struct scenario;

/* Plain data, so it may cross to another process. All zero stands for full size. */
struct scale_note {
    int64_t by;      /* of several runs, the largest */
    uint32_t doubts; /* testbed/language/scale_doubts.h */
};

struct scale_note scale_note_of(const struct scenario *scenario);
void scale_note_join(struct scale_note *all, struct scale_note one);

/* These say nothing at full size. With `only`, the scenario of all the runs, they give its margins. */
struct report_text scale_note_text(struct scale_note note, const struct scenario *only);
/* A paragraph behind the word "scaled". */
void scale_note_print(FILE *out, struct scale_note note, const struct scenario *only);
/* The member `scaled`. */
void scale_note_json(struct json_t *document, struct scale_note note, const struct scenario *only);

#endif
