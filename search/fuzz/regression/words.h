/* search/fuzz/regression/words.h - the sentences about the rate and the test of a finding. */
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
