/* testbed/explain/explain_print.h - a story, and two runs side by side, for a terminal. */
#ifndef ORRERY_TESTBED_EXPLAIN_PRINT_H
#define ORRERY_TESTBED_EXPLAIN_PRINT_H

#include "testbed/explain/explained.h"

#define EXPLAIN_LINES   15u
#define EXPLAIN_COLUMNS 100u

/* At most EXPLAIN_LINES, heading and notes included: the story is shortened until it fits. What
 * the servers in guests did follows behind an empty line. */
void explain_print_story(FILE *out, struct explained *run);
/* How the inputs differ, the steps of both runs, and the first difference that matters. */
void explain_print_comparison(FILE *out, const struct explained *a, const struct explained *b);

#endif
