/* testbed/fuzz/trials/guest_scout.h - lists points within the servers of one run. It changes nothing in the run.
 *
 * A kind of point is a call with an effect, its service, its object without numbers, and what came before
 * it: the last such call of its process, or for a disk request the guest's last sync and the requests
 * since. Of each kind in each guest it keeps a few at random. */
#ifndef ORRERY_TESTBED_GUEST_SCOUT_H
#define ORRERY_TESTBED_GUEST_SCOUT_H

#include "testbed/fuzz/plans/draft.h"
#include "testbed/run/run.h"

struct guest_scout;

/* Does once what each fork of the run would have to do before it scouts, strikes or preempts. */
void guest_scout_prepare(struct run *run);

struct guest_scout *guest_scout_new(struct run *run, sim_time from, sim_time until);
/* The run departs from its text, so that no other would have its further calls. Takes NULL. */
void guest_scout_stop(struct guest_scout *scout);
/* After the run: writes each struct point, returns their number, and frees the scout. */
size_t guest_scout_finish(struct guest_scout *scout, FILE *out);

#endif
