/* language/load/scale_choice.h - chooses the scale for `scale: auto`, from the scenario
 * file alone. */
#ifndef ORRERY_LANGUAGE_SCALE_CHOICE_H
#define ORRERY_LANGUAGE_SCALE_CHOICE_H

#include "language/scenario.h"

/* Returns the scenario's `estimate-scale`, or else the smallest scale at which the run takes only a
 * few seconds, limited to the scales that the scenario tolerates. */
int64_t scale_choose(const struct scenario *scenario);
/* Returns the largest scale that the scenario tolerates, or 1 if it cannot be scaled. */
int64_t scale_largest(const struct scenario *scenario);
/* Returns the largest scale up to `most` that the scenario tolerates, or 1 if there is none. */
int64_t scale_at_most(const struct scenario *scenario, int64_t most);

#endif
