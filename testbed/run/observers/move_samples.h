/* testbed/run/observers/move_samples.h - records what else used the links and cores of a migration.
 *
 * As in run_samples.h, counters are read between events, so the run and its hash do not change.
 * These samples are taken with or without a recording, because the report needs them. They cover
 * pre-copy, except for its first and last fraction of a second. */
#ifndef ORRERY_TESTBED_MOVE_SAMPLES_H
#define ORRERY_TESTBED_MOVE_SAMPLES_H

#include "checks/judge/judge.h"
#include "testbed/world/world.h"

struct move_samples;

/* Creates the sampler, which borrows both arguments. Call it before the run starts. */
struct move_samples *move_samples_new(struct world *world, const struct judge *judge);
void move_samples_free(struct move_samples *samples);
/* Returns when move_samples_take is due next, or SIM_NEVER if the timeline can have no live
 * migration. */
sim_time move_samples_next(const struct move_samples *samples);
void move_samples_take(struct move_samples *samples);

#endif
