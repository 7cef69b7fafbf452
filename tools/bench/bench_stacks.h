/* tools/bench/bench_stacks.h - measures the CPU time and memory that the start of a *stack* takes. A
 * stack is a template whose guests have been prepared, such as `kvm`.
 *
 * A stack is *up* when a search would begin its faults. Only the whole run shows when that is, so
 * the run's cost is sampled along the way. The state cache is off. */
#ifndef ORRERY_TOOLS_BENCH_STACKS_H
#define ORRERY_TOOLS_BENCH_STACKS_H

#include "sim/types.h"

struct run;

/* What this process had used by some time of the run. */
struct bench_stack_cost {
    double cpu_s;
    uint64_t peak_rss_bytes;
};

/* Runs to the end, and returns the samples, which the caller frees. */
struct bench_stack_cost *bench_stack_run(struct run *run);
/* Returns the first sample at which the finished run was up. */
struct bench_stack_cost bench_stack_cost_of_start(const struct bench_stack_cost *samples,
                                                  struct run *run);

#endif
