/* search/assess/trials.h - runs the events and checks that have been asked for, in jobs. */
#ifndef ORRERY_SEARCH_ASSESS_TRIALS_H
#define ORRERY_SEARCH_ASSESS_TRIALS_H

#include "search/assess/assessment.h"

/* Asks for the variant's events of these families, or of these kinds. */
void trials_ask(struct variant *variant, family_list families);
void trials_ask_kinds(struct variant *variant, uint32_t kinds);
/* Runs what has been asked for in all variants, and has not run yet. `stage` names it in the progress.
 * Returns false if a signal has interrupted the assessment. */
bool trials_run(struct assessment *a, const char *stage);
/* As trials_run, but runs no check, and only the events of these kinds and the one without a fault. */
bool trials_run_kinds(struct assessment *a, const char *stage, uint32_t kinds);
/* Returns why an event that was asked for is no answer, as a sentence, or NULL. */
const char *trials_doubt(const struct assessment *a, const struct assess_event *event);

#endif
