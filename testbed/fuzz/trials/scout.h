/* testbed/fuzz/trials/scout.h - lists points of one run, a few of each kind. It changes nothing in the run.
 *
 * Of each kind on each machine it keeps the first two calls, a random one and the last. It does so anew
 * for each kind of order that is under way, because a guest's write is another matter while its disk
 * moves. */
#ifndef ORRERY_TESTBED_SCOUT_H
#define ORRERY_TESTBED_SCOUT_H

#include "testbed/fuzz/plans/draft.h"
#include "testbed/run/run.h"

struct scout;

/* For the calls in this time, both ends included. The run has counted its calls from time 0. */
struct scout *scout_new(struct run *run, sim_time from, sim_time until);
/* After the run: writes each struct point, returns their number, and frees the scout. */
size_t scout_finish(struct scout *scout, FILE *out);

#endif
