/* testbed/fuzz/trials/trial_child.h - one trial in its process, and how the parent reads what came of it. */
#ifndef ORRERY_TESTBED_TRIAL_CHILD_H
#define ORRERY_TESTBED_TRIAL_CHILD_H

#include "testbed/campaign/checkpoint.h"
#include "testbed/fuzz/trials/observer.h"
#include "testbed/fuzz/trials/trial.h"

/* Memory that children share with the parent. It is only shown or asked, so a torn read does no harm. */
struct trial_board {
    _Atomic uint64_t spent_us; /* CPU time of all jobs of plans, up to the last plan of each */
    uint32_t oldest;           /* the trial that may write */
    struct run_progress progress;
    bool is_stopped; /* no more trials are wanted */
};

struct trial_child {
    const struct trial_runner *runner;
    const struct trial_batch *batch;
    struct trial_board *board;
    uint32_t index;
    struct ending ending; /* to be written into the plan; zero: none */
    bool runs_to_end;
    /* Of the stem, if the trial has a checkpoint; else zero. */
    struct planner *planner;
    struct checkpoint checkpoint;
    struct observer *observer;
};

/* Nothing but their verdicts is wanted of its variants. */
static inline bool trial_is_plain(const struct trial_batch *batch)
{
    return batch->plans == NULL && batch->record == NULL && batch->artifacts == NULL;
}

struct run_options trial_child_run_options(const struct trial_batch *batch);
/* Takes the runner's booted run; or writes the stem of draft `index` into the sketch, and builds its run. */
void trial_child_open_stem(struct trial_child *child, bool counts_calls);
/* The work of a job. */
int trial_child_work(struct trial_child *child, FILE *out);
/* In the parent. */
struct trial trial_child_read(const struct job_end *end);

#endif
