/* rt/posix_threads.h - system calls of the program's own that may wait for a disk. */
#ifndef ORRERY_RT_POSIX_THREADS_H
#define ORRERY_RT_POSIX_THREADS_H

#include "rt/rt.h"

/* Runs `work` on a thread, where it touches nothing of the node, and returns when it has. The
 * calling task is not cancelled. */
RT_BLOCKS void posix_on_thread(struct rt *rt, void (*work)(void *context), void *context);

#endif
