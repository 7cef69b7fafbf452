/* testbed/campaign/run_progress.h - runs in steps, so that somebody can say how far it is. The steps
 * change no result. */
#ifndef ORRERY_TESTBED_RUN_PROGRESS_H
#define ORRERY_TESTBED_RUN_PROGRESS_H

#include "testbed/run/run.h"

/* A line for a file, where a terminal gets one that overwrites itself. */
#define RUN_PROGRESS_LINE_SECONDS 30.0

struct run_progress {
    sim_time now, end; /* the second is run_estimate_end */
    uint64_t events;
    double wall_seconds, cpu_seconds; /* since it began */
};
typedef void run_progress_look(void *context, const struct run_progress *progress);

/* run_go to the end. Calls `look` about five times a second. */
enum run_state run_progress_go(struct run *run, const struct scenario *scenario,
                               run_progress_look *look, void *context);
/* The CPU time that it takes, at its pace so far, to simulate so long. */
double run_progress_cost(const struct run_progress *progress, sim_time simulated_ns);

#endif
