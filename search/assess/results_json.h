/* search/assess/results_json.h - the sentences of an assessment's JSON that only a page has room for. */
#ifndef ORRERY_SEARCH_ASSESS_RESULTS_JSON_H
#define ORRERY_SEARCH_ASSESS_RESULTS_JSON_H

#include "search/assess/assessment.h"

/* Returns the words and the grade of what an event of the base does, or null if it has not run. */
json_t *results_of_event(const struct assessment *a, const struct assess_event *event);
/* Returns what a finding's VMs suffer today and with its remedy, in its worst event of each kind. */
json_t *results_of_finding(const struct assessment *a, const struct assess_finding *finding);
/* Returns a sentence on which runs a remedy's result rests, or NULL if it has not been run. */
const char *results_evidence(const struct assessment *a, const struct remedy *remedy);
/* Returns a sentence on what the loss of a site costs. The event has run. */
const char *results_of_plan(const struct assessment *a, const struct assess_event *event);
/* Returns a sentence on what has changed, or NULL without an earlier assessment. */
const char *results_of_changes(const struct assessment *a);

#endif
