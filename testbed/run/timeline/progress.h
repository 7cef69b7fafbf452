/* testbed/run/timeline/progress.h - limits a run whose scenario has neither `at` nor `at-most`. Such a
 * run is stopped after an hour without progress, and never while its work goes on.
 *
 * For example, a patch of four hosts takes two hours, and runs to its end. A run that waits for a
 * condition which never comes true is stopped an hour after its last item has ended.
 *
 *  P1. Progress is the start or end of an item, a step of a patch, a move that an order begins, and
 *      any advance of a backup, a storage move, a bulk transfer, a repair, or a copy to a replica.
 *  P2. Routine work is no progress, and neither is work that is done again. So between two starts or
 *      ends of items, a copy counts only when it gets further than before. Migrations count until
 *      they have sent the largest VM 32 times each, because a migration may never converge.
 *  P3. The hour begins only after the waits that the scenario describes: an item that is due, the
 *      durations of an item in progress, the tail of the end, and the return of a VM (unrest.h).
 *      The wait of a replica for its copy counts only if a condition waits for that replica.
 *  P4. An order that copies without telling how far it is, such as an export, gets the time that the
 *      oracles allow it.
 *  P5. Watching adds no event and no record, so it changes no run hash. The limit moves only when the
 *      run has reached it, so it does not matter in which slices a caller advances the run. */
#ifndef ORRERY_TESTBED_PROGRESS_H
#define ORRERY_TESTBED_PROGRESS_H

#include "sim/types.h"

struct timeline;

/* Begins to watch the timeline's world, in whose arena the result lies. */
struct progress *progress_new(struct timeline *timeline);
/* Notes that the run waits until `at` on purpose. */
void progress_await(struct progress *progress, sim_time at);
/* Returns the instant at which the run is stopped, unless the limit then moves. */
sim_time progress_limit(const struct progress *progress);
/* Returns until when work that is in progress may go on without further progress (P1, P4). */
sim_time progress_work_end(const struct progress *progress);
/* Moves the limit that the run has just reached. Returns false if an hour has passed without progress. */
bool progress_move_limit(struct progress *progress);

#endif
