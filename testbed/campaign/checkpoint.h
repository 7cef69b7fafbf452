/* testbed/campaign/checkpoint.h - a run that stands still in a process, and copies of it that go on.
 *
 *     run ───── parked ───────── parked ────► ...
 *               │    │           │
 *             fork  fork        fork: a copy gets further items (run_branch), and runs to its own end
 *
 *  K1. A copy has the run hash of its scenario when that runs from time 0.
 *  K2. The parked run only goes forward, and one copy lives at a time. What a copy breaks is its own.
 *  K3. Nothing here finishes or frees the run: most checkpoints are in a job (jobs.h), and end with it.
 *      Copies would share its outputs, so it has none. */
#ifndef ORRERY_TESTBED_CHECKPOINT_H
#define ORRERY_TESTBED_CHECKPOINT_H

#include "testbed/campaign/jobs.h"
#include "testbed/run/run.h"

struct checkpoint {
    struct scenario *scenario;
    struct run *run; /* NULL: there is none, and copies start at time 0 */
    bool is_over;
};

/* Builds the run of a scenario, which it takes over and may be NULL. */
struct checkpoint checkpoint_open(struct scenario *scenario, struct run_options options);
/* Runs all that comes before `time`, and the instant 0 in any case. */
void checkpoint_advance(struct checkpoint *checkpoint, sim_time time);
/* In a copy: the run as one of `longer`, which the checkpoint's scenario then owns. NULL, with
 * nothing changed, if the further items of `longer` would have changed the past. */
struct run *checkpoint_branch(const struct checkpoint *checkpoint, struct scenario *longer);

/* How the job that has a checkpoint passes the end of a copy on to its own parent. */
void checkpoint_write_end(const struct job_end *end, FILE *out);
/* Returns the number of bytes that it took; 0 if they have not all come. `end` borrows from them. */
size_t checkpoint_read_end(const char *bytes, size_t length, struct job_end *end);

#endif
