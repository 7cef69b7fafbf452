/* rt/posix_threads.h - runs system calls that may block on a disk on a separate thread. */
#ifndef ORRERY_RT_POSIX_THREADS_H
#define ORRERY_RT_POSIX_THREADS_H

#include "rt/rt.h"

/* Runs `work` on another thread, and returns when it has finished. `work` must not touch the
 * node. Cancellation does not end the wait. */
RT_BLOCKS void posix_on_thread(struct rt *rt, void (*work)(void *context), void *context);

#endif
