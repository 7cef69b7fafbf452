/* cluster/base/tasks.h - tasks that nobody waits for. */
#ifndef ORRERY_CLUSTER_BASE_TASKS_H
#define ORRERY_CLUSTER_BASE_TASKS_H

#include "rt/rt.h"

/* Spawns a task and detaches it. Returns false if the node has no memory for the task. */
static inline bool spawn_detached(struct rt *rt, const char *name,
                                  void (*body)(struct rt *, void *), void *context)
{
    struct rt_task *task = NULL;
    if (rt_spawn(rt, name, body, context, &task) != RT_OK) {
        return false;
    }
    rt_detach(rt, task);
    return true;
}

/* Waits a moment before a call that lacked memory is repeated. False if the task is cancelled. */
RT_BLOCKS static inline bool wait_for_memory(struct rt *rt)
{
    return rt_sleep_until(rt, rt_now(rt) + INT64_C(100000000)) == RT_OK;
}

/* Spawns a detached task that a service cannot do without, retrying until there is memory.
 * Returns false if the calling task is cancelled. */
RT_BLOCKS static inline bool spawn_eventually(struct rt *rt, const char *name,
                                              void (*body)(struct rt *, void *), void *context)
{
    while (!spawn_detached(rt, name, body, context)) {
        if (!wait_for_memory(rt)) {
            return false;
        }
    }
    return true;
}

/* Allocates memory, retrying until it succeeds. Returns NULL if the task is cancelled. */
RT_BLOCKS static inline void *alloc_eventually(struct rt *rt, size_t bytes)
{
    void *memory = rt_alloc(rt, bytes);
    while (memory == NULL && wait_for_memory(rt)) {
        memory = rt_alloc(rt, bytes);
    }
    return memory;
}

#endif
