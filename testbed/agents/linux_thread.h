/* testbed/agents/linux_thread.h - inspects the Linux thread that a processor is running in user
 * mode.
 *
 * All functions except linux_thread_suspend only read guest memory, whose content may be
 * arbitrary. */
#ifndef ORRERY_TESTBED_LINUX_THREAD_H
#define ORRERY_TESTBED_LINUX_THREAD_H

#include "cpu/x86/x86_tap.h"
#include "testbed/agents/guest_calls.h"
#include "testbed/agents/linux_kernel.h"

#define LINUX_NAME_BYTES 16U

struct running_thread {
    const struct linux_kernel *kernel;
    const struct x86_thread *on;
    uint64_t task;
    uint32_t id; /* The global thread id, outside any PID namespace. */
};

struct running_thread linux_thread_on(const struct linux_kernel *kernel,
                                      const struct x86_thread *on);
const char *linux_thread_name(const struct running_thread *thread, char out[LINUX_NAME_BYTES]);
/* Writes the name of the thread's process. Returns false for a thread of the kernel. */
bool linux_thread_program(const struct running_thread *thread, char out[LINUX_NAME_BYTES]);
/* Returns the number of the service whose control group contains the thread, or SIM_NONE. */
uint32_t linux_thread_service(const struct running_thread *thread);
/* Fills in the process, the object and the effect of the system call that the thread is about to
 * make. */
void linux_thread_describe(const struct running_thread *thread, const struct guest_call_row *row,
                           struct guest_call *call);
/* Preempts the thread before its next instruction, for about `for_ns`. The program can notice
 * this only by reading the clock. */
void linux_thread_suspend(const struct running_thread *thread, sim_time for_ns);

#endif
