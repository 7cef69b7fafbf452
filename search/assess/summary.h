/* search/assess/summary.h - the verdict and the sentences that all outputs of an assessment share. */
#ifndef ORRERY_SEARCH_ASSESS_SUMMARY_H
#define ORRERY_SEARCH_ASSESS_SUMMARY_H

#include "search/assess/assessment.h"

/* What happens in one kind of event. */
struct event_answer {
    enum event_kind kind;
    const char *question, *answer;
    enum answer_grade { GRADE_GOOD, GRADE_PASSING_HARM, GRADE_UNKNOWN, GRADE_LASTING_HARM } grade;
    text_list guesses; /* The letters of the guesses on which it rests. */
    bool has_plan;     /* It tells what a recovery plan achieves. */
};
typedef LIST_OF(struct event_answer) answer_list;

/* Returns "PASS", "FAIL" or "UNKNOWN". */
const char *summary_verdict(const struct assessment *a);
/* Returns the sentences that follow the verdict. */
const char *summary_headline(const struct assessment *a);
/* Returns a sentence on what was run. */
const char *summary_basis(const struct assessment *a);
answer_list summary_answers(const struct assessment *a);
/* Returns a few words for what the runs have shown of a remedy, such as "helps in part". */
const char *summary_result(const struct remedy *remedy);
/* Returns a clause such as "if guess A is right", or NULL for no letters. */
const char *summary_guesses(const struct assessment *a, text_list letters);
/* Returns the steps of a site's recovery plan by their start. */
struct rescue_step *summary_steps(const struct assessment *a, const struct assess_event *event);
/* Returns the VMs that do not work at the end of an event. */
index_list summary_left_down(const struct assessment *a, const struct assess_event *event);
/* Returns a clause about the VMs that the plan starts without a disk, or NULL. */
const char *summary_plan_gaps(const struct assessment *a, const struct assess_event *event);

#endif
