/* testbed/run/timeline/health_check.h - repeats the guests' `healthy` at the end of a run until it succeeds.
 *
 *     the scenario's end ──► faults end ──► services are ready ──► a round ──► pause ──► the next round
 *
 *  H1. The check waits for the faults, repairs and items that are due before `at-most`. An end with
 *      `at` waits for none. After that, no item starts.
 *  H2. A round runs the command of each guest. The check holds when all succeed in one round.
 *  H3. It fails when an attempt fails that ends after the command's timeout. An attempt is given up
 *      after half of that timeout. The run outlasts its `at-most` for this.
 *  H4. It gives no verdict where the checkup of a workload gives none (judge_servers.h). */
#ifndef ORRERY_TESTBED_HEALTH_CHECK_H
#define ORRERY_TESTBED_HEALTH_CHECK_H

#include "sim/types.h"

struct health_check;
struct timeline;

/* Returns a check in the world's arena, or NULL if no guest has `healthy`. All other functions accept NULL. */
struct health_check *health_check_new(struct timeline *timeline);
/* Takes the next step. Returns true if there are more; it has then armed the timeline's end event. */
bool health_check_goes_on(struct health_check *check);
/* Returns by how much the run may outlast its `at-most`. */
sim_time health_check_overtime(const struct health_check *check);
/* Ends the check without a verdict, if it has none. */
void health_check_close(struct health_check *check);

#endif
