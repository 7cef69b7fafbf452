/* search/fuzz/regression/words.h - writes the sentences that say how reliably a finding fails and
 * whether it is fixed, such as "6 of 10 neighbours failed before, and 0 of 12 now". A neighbour is a
 * small variation of the finding (neighbours.h). */
#ifndef ORRERY_SEARCH_WORDS_H
#define ORRERY_SEARCH_WORDS_H

#include "search/campaign/test_finding.h"
#include "search/fuzz/regression/survey.h"

/* Appends how many neighbours have failed, and what it takes to show a fix. */
void words_add_rate(struct report_text *text, const struct survey *rate);
/* Appends what a test has found. `is_plan_judged` says whether the finding's own run had a verdict. */
void words_add_evidence(struct report_text *text, const struct finding_evidence *evidence,
                        const struct survey *survey, bool is_plan_judged);

#endif
