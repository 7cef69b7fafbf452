/* testbed/real/hypervisor.h - implements the VM calls of rt.h on a POSIX node with the
 * simulator's hypervisor.
 *
 * vm/runtime is used unchanged. It is called on the node's own tasks, where it charges no time
 * and waits on the node's conditions. Pages, bytes and disk requests are copied between the two
 * runtimes. */
#ifndef ORRERY_TESTBED_REAL_HYPERVISOR_H
#define ORRERY_TESTBED_REAL_HYPERVISOR_H

#include "testbed/real/process.h"

void hypervisor_attach(struct process *process);
/* Reserves numbers for the next `count` VM instances of this process, so that they are unique
 * across all processes. */
void hypervisor_take_numbers(const struct process *process, uint32_t count);

#endif
