/* cluster/base/mutex.h - lets tasks take turns at work that blocks. Start with {0}. */
#ifndef ORRERY_CLUSTER_BASE_MUTEX_H
#define ORRERY_CLUSTER_BASE_MUTEX_H

#include "rt/rt.h"

struct mutex {
    bool held;
    uint32_t waiting;
    struct rt_condition released;
    struct rt_serial serial;
};

/* Waits until the mutex is free and takes it. Errors: TIMED_OUT, CANCELLED. */
RT_CHECKED RT_BLOCKS static inline enum rt_error mutex_take(struct rt *rt, struct mutex *mutex,
                                                            rt_time deadline)
{
    enum rt_error err = RT_OK;
    mutex->waiting++;
    while (mutex->held && err == RT_OK) {
        err = rt_wait(rt, &mutex->released, deadline);
    }
    mutex->waiting--;
    if (err == RT_OK) {
        mutex->held = true;
        rt_serial_enter(rt, &mutex->serial);
    }
    return err;
}

static inline void mutex_release(struct rt *rt, struct mutex *mutex)
{
    RT_ASSERT(rt, mutex->held);
    mutex->held = false;
    rt_serial_leave(rt, &mutex->serial);
    rt_signal_all(rt, &mutex->released);
}

#endif
