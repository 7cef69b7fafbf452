/* report/caveats/settling.h - says why a harm or a gap has decided the verdict, and gives the lines of a
 * scenario that would settle it.
 *
 *     settle  if that is meant, add:
 *               - db.state == lost    # in expect
 *
 *  S1. A missing input gets its key, with a usual value. An end that came too early gets a later one.
 *  S2. A harm or a failed step gets an expectation, which also limits it. It gets an entry of `accept` if
 *      no expectation can say it, or if there are many.
 *  S3. With all lines, no caveat of this run decides the verdict. A line of S1 changes the run, which
 *      can then fail for what it shows. */
#ifndef ORRERY_REPORT_CAVEATS_SETTLING_H
#define ORRERY_REPORT_CAVEATS_SETTLING_H

#include "base/arena.h"
#include "report/report.h"
#include "report/sections.h"

struct settling_line {
    const char *place; /* The path of the map or list that takes it, as in --set. "" is the top. */
    const char *text;
    bool changes_run; /* It is a line of S1. */
};

struct settling {
    struct arena arena;
    struct settling_line *lines; /* Those of S1 come first. */
    uint32_t count;
};

/* Finds the lines. There are none unless a harm or a gap has decided the verdict. */
struct settling settling_open(const struct run_result *result);
void settling_close(struct settling *settling);
/* Returns the words that stand before line `index`, or NULL if it goes on with the same ones. */
const char *settling_heading(const struct settling *settling, uint32_t index);

/* Returns the sentence with which the report of such a run begins. */
struct report_text settling_reason(const struct run_result *result);
/* Returns that sentence and the first line, for a table or a list of runs. */
struct report_text settling_summary(const struct run_result *result);

/* Sets `settle` in the object, if there are lines. */
void settling_json(struct json_t *object, const struct run_result *result);
extern const struct report_field settling_fields[];

#endif
