/* testbed/run/observers/run_samples.h - what links, VMs, nodes and disks did, interval by interval, in the recording.
 *
 *     run_samples_new ─► run to run_samples_next ─► run_samples_take ─► ... ─► run_samples_take at the end ─► run_samples_free
 *
 * Frames, stores and processor time are too many for records of their own. Their counters are read between events, at instants that
 * depend on simulated time alone.
 *
 *  A1. Reading changes nothing: no event, no draw, no hash. A run with samples is the run without.
 *  A2. Samples are bounded, however long the run: the interval doubles after every RUN_SAMPLES_INSTANTS, and after RUN_SAMPLES_RECORDS.
 *  A3. What did not move has no sample. Sums over all samples are the totals of the run. A migration is the exception: it has
 *      samples for as long as it sends pages, and they hold running totals (records/transfer_records.h). */
#ifndef ORRERY_TESTBED_RUN_SAMPLES_H
#define ORRERY_TESTBED_RUN_SAMPLES_H

#include "testbed/world/world.h"

#define RUN_SAMPLES_FIRST_NS (10 * SIM_MS)
#define RUN_SAMPLES_INSTANTS 8192u
#define RUN_SAMPLES_RECORDS  262144u

struct run_samples;

/* Asks the recorder for samples of a world, which is borrowed. At time 0, before anything is powered on. */
struct run_samples *run_samples_new(struct world *world);
void run_samples_free(struct run_samples *samples);
/* The next instant at which they are due. */
sim_time run_samples_next(const struct run_samples *samples);
/* Writes what has moved since the last time. Between events, not after run_samples_next; before it where the run is over. */
void run_samples_take(struct run_samples *samples);

#endif
