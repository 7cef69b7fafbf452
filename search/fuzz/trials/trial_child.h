/* search/fuzz/trials/trial_child.h - runs one trial in a child process, and parses its result
 * in the parent. */
#ifndef ORRERY_SEARCH_TRIAL_CHILD_H
#define ORRERY_SEARCH_TRIAL_CHILD_H

#include "search/campaign/checkpoint.h"
#include "search/fuzz/trials/observer.h"
#include "search/fuzz/trials/trial.h"

/* Memory that the children share with the parent. Its values are only displayed or polled, so a
 * torn read does no harm. */
struct trial_shared {
    /* The CPU time of all plan jobs, up to the last finished plan of each. */
    _Atomic uint64_t cpu_us;
    uint32_t oldest; /* The oldest unfinished trial, which alone may write `progress`. */
    struct run_progress progress;
    bool is_stopped; /* No more trials are wanted. */
    /* For each variant, the processes that work on it now: its job and its fork. */
    struct trial_worker {
        _Atomic int job_pid, fork_pid; /* 0 for none. */
        _Atomic uint64_t counted_us;   /* The job's CPU time that is already in `cpu_us`. */
    } workers[];
};

/* Which run of a plan is due. The struct is zeroed for the first run, and has no pointers. */
struct trial_rerun {
    enum { RERUN_NONE, RERUN_TO_END /* T2 */, RERUN_UP_TO_STAGE /* T6 */ } kind;
    struct stages stages; /* Only the first run checks the stages. */
};

struct trial_child {
    const struct trial_runner *runner;
    const struct trial_batch *batch;
    struct trial_shared *shared;
    uint32_t index;
    struct ending ending; /* The ending to write into the plan; zeroed if there is none. */
    struct trial_rerun rerun;
    /* The planner, run and observer of the common prefix if the trial has a checkpoint;
     * otherwise zeroed. */
    struct planner *planner;
    struct checkpoint checkpoint;
    struct observer *observer;
    struct signal_watch *signal_watch; /* NULL unless the search keeps an archive. */
    const struct plan *written;        /* Set if the sketch is already this plan. */
};

/* Returns whether cached results suffice for the batch (T4): its variants are not plans, and
 * nothing is recorded. */
static inline bool trial_is_cacheable(const struct trial_batch *batch)
{
    return batch->plans == NULL && batch->record == NULL && batch->artifacts == NULL;
}

struct run_options trial_child_run_options(const struct trial_batch *batch);
/* Sets up the checkpoint of the common prefix. It uses the runner's booted run if there is one;
 * otherwise it writes the parent of draft `child->index` into the sketch and builds its run.
 * With `counts_calls`, the run counts its calls. */
void trial_child_open_prefix(struct trial_child *child, bool counts_calls);
/* Begins to collect the features and signals of the checkpoint's run. */
void trial_child_observe(struct trial_child *child, const struct plan_rules *rules);
/* In the child, builds and runs one variant and writes its result to `out`. Returns the exit
 * status. */
int trial_child_run(struct trial_child *child, FILE *out);
/* In the parent, parses a child's output into a trial that borrows from `end`. A child that
 * crashed or timed out also gets a verdict. */
struct trial trial_child_read(const struct job_end *end);

#endif
