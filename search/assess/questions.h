/* search/assess/questions.h - turns the guesses that matter into questions.
 *
 *  Q1. Each guess is tried with another plausible value, on the events of its part. It becomes a
 *      question if a harm comes or goes, or a time changes by more than 3 %.
 *  Q2. A guess has its letter whether or not it matters, so an answer needs no earlier run. Its key
 *      also holds for next month's export. */
#ifndef ORRERY_SEARCH_ASSESS_QUESTIONS_H
#define ORRERY_SEARCH_ASSESS_QUESTIONS_H

#include "search/assess/assessment.h"

/* Lists the guesses of the scenario, and makes the base with the earlier and the given answers.
 * Returns false after printing why an answer cannot be used. */
bool questions_open(struct assessment *a, FILE *errors);
/* Runs the open guesses with their other values, and marks the findings that rest on them. */
void questions_try(struct assessment *a);
/* Returns the letters of the guesses without which these events would end differently. */
text_list questions_behind(const struct assessment *a, family_list families);

#endif
