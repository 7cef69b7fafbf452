/* testbed/run/run_auto.h - `scale: auto` goes on from an estimate that does not decide.
 *
 *     options ──► estimate ──► run_auto_follow ──true──► the same options, now exact ──► exact run
 *                    ▲               │ true
 *                    └─ finer scale ─┘
 *
 * The exact run is an ordinary run at the scale 1, with the outputs of the estimate, which it
 * replaces. Its recording and its `repeat` command have that scale. report/caveats/exact_run.h decides
 * whether it is needed. */
#ifndef ORRERY_TESTBED_RUN_AUTO_H
#define ORRERY_TESTBED_RUN_AUTO_H

#include "testbed/run/run.h"

/* What the options of the next run point to. Begin with all zero. */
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
/* The same for callers that cannot replace their outputs, or that make many runs: it makes the
 * estimates itself, without outputs. For a whole sweep, the limit applies to all points together. */
bool run_auto_settle(struct run_auto *state, struct run_options *options);
/* Predicts the processor time of an exact run that has to be chosen before it begins, because it
 * cannot be repeated. The prediction is for the scenario's own timeline and end, or for an hour if
 * it has neither. It makes an estimate only if the file alone predicts more than `exact-limit`. */
sim_time run_auto_exact_cpu_ns(const struct run_options *options);
void run_auto_close(struct run_auto *state);

#endif
