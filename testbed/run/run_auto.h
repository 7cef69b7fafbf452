/* testbed/run/run_auto.h - implements `scale: auto`: if a cheap, scaled estimate cannot decide the
 * verdict, a finer estimate or the exact run follows.
 *
 * For example, the estimate gives a downtime of 290 ms with a margin of 40 ms, and the limit is 300 ms.
 * After each run the caller calls run_auto_follow. While that returns true, it has changed the options,
 * and the caller runs again with them.
 *
 * The exact run is an ordinary run at the scale 1. Its outputs replace those of the estimate, and its
 * recording and its `repeat` command have the scale 1. report/caveats/exact_run.h decides whether it is
 * needed. */
#ifndef ORRERY_TESTBED_RUN_AUTO_H
#define ORRERY_TESTBED_RUN_AUTO_H

#include "testbed/run/run.h"

/* Owns the scenario and the text that changed options point to. Initialize it with {0}. */
struct run_auto {
    /* Shallow copies, which borrow from the scenario of the first estimate. They take turns, because
     * a finished run still uses its own. `next` is the one that the options have. */
    struct scenario copies[2], *next;
    char *repeat;
    sim_time cpu_ns; /* The predicted processor time. */
};

/* Returns whether these options describe an estimate that the exact run may follow. */
bool run_auto_is_estimate(const struct run_options *options);
/* Changes the options of such an estimate to those of the exact run. */
void run_auto_go_exact(struct run_auto *state, struct run_options *options);
/* If the finished run does not decide, changes the options to those of a finer estimate or of the
 * exact run, and returns true. That run has to fit the scenario's `exact-limit`. */
bool run_auto_follow(struct run_auto *state, struct run_options *options,
                     const struct run_result *result);
/* Makes estimates without outputs until the options have their final scale, and returns whether they
 * have changed. This is for callers that cannot replace their outputs, or that make many runs. For a
 * whole sweep, `exact-limit` applies to all points together. */
bool run_auto_settle(struct run_auto *state, struct run_options *options);
/* Predicts the processor time of an exact run that has to be chosen before it begins, because it
 * cannot be repeated. The prediction is for the scenario's own timeline and end, or for an hour if
 * it has neither. It makes an estimate only if the file alone predicts more than `exact-limit`. */
sim_time run_auto_exact_cpu_ns(const struct run_options *options);
void run_auto_close(struct run_auto *state);

#endif
