/* base/child_process.h - starts child processes. No other file of the program calls fork.
 *
 *  C1. All streams are flushed first, so that the child does not write their buffers again.
 *  C2. A child gets its `orphan_signal` when the thread that started it ends. If that has happened
 *      before the child could ask for the signal, the child exits at once. */
#ifndef ORRERY_BASE_CHILD_PROCESS_H
#define ORRERY_BASE_CHILD_PROCESS_H

#include <signal.h>
#include <stdbool.h>
#include <sys/types.h>

/* The `orphan_signal` of a child that may outlive its parent. Most children have SIGKILL. */
#define CHILD_PROCESS_OUTLIVES 0

/* Returns 0 in the child and its ID in the parent, or -1 with errno. */
pid_t child_process_start(int orphan_signal);
/* Does the same, and prints a message if it fails. */
pid_t child_process_start_or_complain(int orphan_signal);
/* In a child, sends to /dev/null whatever it writes to the files and pipes that it has inherited.
 * Returns false if it cannot. */
bool child_process_mute(void);
/* Waits until the child has ended. Returns its exit status, 128 plus the signal that killed it, or
 * -1 if there is no such child. */
int child_process_wait(pid_t child);

#endif
