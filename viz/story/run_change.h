/* viz/story/run_change.h - the first entry in which the lists of harms of two runs differ. */
#ifndef ORRERY_VIZ_STORY_RUN_CHANGE_H
#define ORRERY_VIZ_STORY_RUN_CHANGE_H

#include "base/report_text.h"
#include "viz/history/history.h"

/* Adds "In A, web was down for 20.0 s. In B, there was no outage." to `text`, as further sentences.
 * Returns false, and adds nothing, if both lists read the same or a run has none. */
bool run_change_add_figure(struct report_text *text, const struct history *a,
                           const struct history *b);
/* Returns "Before: PASS, web was down for 2.00 s. Now: FAIL, web was down for 20.0 s." */
struct report_text run_change_line(const struct history *before, const struct history *now);

#endif
