/* sim/machine/task_view.h - a debugger's view of tasks. */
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
        TASK_IS_COMPUTING, /* It is using a core or waiting for one. */
        TASK_IS_RECEIVING, /* A stand-in receives on its behalf. */
    } activity;
    sim_time left_ns;      /* The time until its wait times out, or SIM_NEVER. */
    const uint64_t *frame; /* Its saved registers, from fiber_frame. */
};
struct task_view task_view(const struct task *task);
/* Iterates over the live tasks, oldest first. Pass NULL to get the first. Returns NULL after the
 * last. */
const struct task *task_host_next(const struct task_host *host, const struct task *task);

#endif
