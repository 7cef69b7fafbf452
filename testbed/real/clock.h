/* testbed/real/clock.h - keeps the world's simulation kernel, on which the guests run, in step
 * with real time.
 *
 *  C1. The kernel runs in time slices. Before each slice, the leases are checked against the
 *      real clock.
 *  C2. Time that cannot be caught up is dropped: the host is frozen for that time, so that no
 *      guest runs but the hypervisor's watchdog does. This happens when a lease is due, when a
 *      guest is too fast for this computer, and after SIGSTOP.
 *  C3. The kernel runs only while every task of node software waits, or is in a call that may block. */
#ifndef ORRERY_TESTBED_REAL_CLOCK_H
#define ORRERY_TESTBED_REAL_CLOCK_H

#include "testbed/real/process.h"

/* Advances the kernel to the current real time, which becomes the machine's start time. */
void clock_open(struct process *process);
/* Runs as the task that keeps the kernel in step with real time. `context` is the process. */
void clock_follow(struct rt *rt, void *context);
/* Wakes the task of clock_follow after an event has been armed. */
void clock_stir(struct process *process);
/* Advances the kernel to the current real time, unless the kernel is already running. */
void clock_catch_up(struct process *process);
/* Catches up like clock_catch_up, and then calls `callback` as the kernel would call an event. */
void clock_call(struct process *process, sim_callback *callback, void *context);
/* Reports to the supervisor until when a VM instance may run (roll.h). */
void clock_tell_lease(const struct process *process, struct vm_instance *instance);

#endif
