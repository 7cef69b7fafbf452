/* report/summary/teller.h - how actions and sections add sentences to what the report says
 * happened. Text, HTML and JSON all get them. A sentence has no full stop. */
#ifndef ORRERY_REPORT_TELLER_H
#define ORRERY_REPORT_TELLER_H

#include "base/report_text.h"
#include "report/report.h"
#include "report/summary/sentences.h"

struct drain_series; /* report/migration/report_drains.h */
struct harms;        /* report/summary/harms.h */

struct teller {
    const struct run_result *result;
    const struct scenario *scenario;
    const struct judge *judge;
    struct sentences *sentences;
    struct sentence_traits traits; /* The traits that teller_say gives a sentence. */
    /* Sums over the timeline, which would be too costly to find again for each item. */
    const struct drain_series *drains;
    uint32_t migration_count;
    const sim_time *last_ordered_at; /* For each VM, the start of its last migration, or -1. */
    struct harms *harms;
};

void teller_say(const struct teller *teller, const struct report_text *text);
/* Adds a sentence with its own traits. Use it for a sentence that reports harm, or that may be
 * joined with others. */
void teller_say_as(const struct teller *teller, const struct report_text *text,
                   struct sentence_traits traits);
/* Sets the short forms of the last sentence: NAME and `of_one`, or a number of VMs and `of_many`.
 * Each predicate is followed by the time `ns` and by `after`. */
void teller_set_gist(const struct teller *teller, const char *name, const char *of_one,
                     const char *of_many, sim_time ns, const char *after);
/* Sets the clause that stands for the last sentence behind a worse harm of its subject. */
void teller_set_predicate(const struct teller *teller, const char *predicate);
/* Notes that the last sentence explains these properties of the part or item `name`. Both strings
 * are borrowed. */
void teller_explain(const struct teller *teller, const char *name, const char *properties);
/* Works like teller_explain for properties whose values stand in the sentence's gist. */
void teller_explain_by_gist(const struct teller *teller, const char *name, const char *properties);
/* Works like teller_explain for properties whose values stand in `clause`, which begins with a
 * name or a figure. */
void teller_explain_by(const struct teller *teller, const char *name, const char *properties,
                       const struct report_text *clause);
/* Notes that the last sentence states a downtime of a VM, and claims it. `lead` stands before the figure in a
 * headline, as in "had the longest downtime,". */
void teller_state_downtime(const struct teller *teller, uint32_t vm, const char *lead, sim_time ns);
/* Returns a numeric property of an item, or 0 if the property is unknown or negative. */
uint64_t teller_number(const struct teller *teller, uint32_t item, const char *property);
/* Returns the display name of a node, or "?" for an invalid index. */
const char *teller_node(const struct teller *teller, uint32_t node);
/* Returns the display name of any part. */
const char *teller_part(const struct teller *teller, struct scenario_part part);

/* Returns an instant of the run, as precise as a reader needs it. A run of up to a minute has
 * milliseconds. A longer one has tenths of a second for its first two minutes, and then seconds.
 * Lists of records, which must show the order of events, use report_moment. */
const char *report_when(const struct run_result *result, sim_time at,
                        char out[REPORT_FIGURE_BYTES]);

#endif
