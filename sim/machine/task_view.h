/* sim/machine/task_view.h - what a debugger may know of tasks. */
#ifndef ORRERY_SIM_TASK_VIEW_H
#define ORRERY_SIM_TASK_VIEW_H

#include "sim/machine/task.h"

struct task_view {
    const char *name;
    enum task_activity {
        TASK_IS_READY,
        TASK_IS_RUNNING,
        TASK_IS_SLEEPING,
        TASK_IS_WAITING,
        TASK_IS_COMPUTING, /* or waits for a core */
        TASK_IS_RECEIVING, /* by a stand-in */
    } activity;
    sim_time left_ns;      /* until the deadline of its wait; SIM_NEVER: there is none */
    const uint64_t *frame; /* as fiber_frame has it */
};
struct task_view task_view(const struct task *task);
/* The tasks that have not ended, the oldest first. `task` is NULL for the first; so is the result after the last. */
const struct task *task_host_next(const struct task_host *host, const struct task *task);

#endif
