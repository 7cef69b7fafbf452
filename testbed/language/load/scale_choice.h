/* testbed/language/load/scale_choice.h - what `scale: auto` becomes. It depends on the file alone. */
#ifndef ORRERY_TESTBED_SCALE_CHOICE_H
#define ORRERY_TESTBED_SCALE_CHOICE_H

#include "testbed/language/scenario.h"

/* The smallest scale at which its run takes some seconds, as far as the scenario bears that. */
int64_t scale_choose(const struct scenario *scenario);
/* The largest one that it bears; 1 if it cannot be scaled. */
int64_t scale_largest(const struct scenario *scenario);
int64_t scale_at_most(const struct scenario *scenario, int64_t most);

#endif
