/* search/assess/outcome.h - runs one event, and reads from the record of service what it has done to
 * each VM.
 *
 *  O1. A wait of less than a minute is no harm. A restart is one, however short.
 *  O2. Of the effects that keep a VM from its work, it has only the gravest. */
#ifndef ORRERY_SEARCH_ASSESS_OUTCOME_H
#define ORRERY_SEARCH_ASSESS_OUTCOME_H

#include "search/assess/assessment.h"
#include "search/campaign/checkpoint.h"

/* Returns the world of a fault's event, run up to the first instant at which a fault may strike. All
 * faults of the variant can go on from there. */
struct checkpoint event_start_world(const struct assessment *a, const struct variant *variant,
                                    const struct assess_event *event);
/* Runs the event and writes its outcome to `out`. The run goes on from `start` if that has a run which
 * can take the event. This is the work of a job, and frees nothing. */
void event_outcome_write(const struct assessment *a, const struct variant *variant,
                         const struct assess_event *event, const struct checkpoint *start,
                         FILE *out);
/* Returns a copy of what event_outcome_write has written, or NULL if that is incomplete. */
struct assess_outcome *event_outcome_read(struct arena *arena, const char *bytes, size_t length);

#endif
