/* testbed/debug/linux_process.h - the threads, memory and events of one process, read from the memory of its guest's kernel.
 *
 *  L1. A process is one program of one group of threads. Nothing that later gets its ID or its memory is taken for it.
 *  L2. Answers depend on the present state alone, so they hold at any point of a run, and in any copy of it.
 *  L3. A thread that is in the kernel has the registers with which it left user mode.
 *
 * Threads are named by their IDs outside any namespace. 0 means none. */
#ifndef ORRERY_TESTBED_LINUX_PROCESS_H
#define ORRERY_TESTBED_LINUX_PROCESS_H

#include "cpu/board/board.h"
#include "cpu/x86/x86_watch.h"
#include "testbed/agents/linux_kernel.h"
#include "testbed/debug/gdb_server.h"

#define LINUX_THREADS_MAX 4096U

struct linux_process {
    uint32_t id; /* 0: there is none */
    struct linux_kernel kernel;
    uint64_t leader;               /* the task of its first thread */
    uint64_t start, canary, execs; /* L1; the canary is random, and tells boots apart */
};

struct linux_threads {
    uint32_t count;
    struct linux_thread {
        uint32_t id;
        uint32_t processor; /* SIM_NONE: it does not run */
        char name[16];
    } each[LINUX_THREADS_MAX];
};

/* L3. While a processor enters the kernel, its thread's registers are not yet on the stack. So the watch keeps them. */
struct linux_entry {
    bool was_in_user_mode, is_under_way;
    struct x86_registers registers;
};
/* Before each stretch of that processor. */
void linux_entry_follow(struct linux_entry *entry, struct board *board, uint32_t processor,
                        const struct x86_where *where);

/* Completes one that has its ID and its kernel. False if there is no such process. */
SIM_CHECKED bool linux_process_find(struct linux_process *process, struct board *board);

/* Its thread on that processor. */
uint32_t linux_process_current(const struct linux_process *process, struct board *board,
                               uint32_t processor);
void linux_process_threads(const struct linux_process *process, struct board *board,
                           struct linux_threads *out);
/* `entries` has one for each processor. */
void linux_process_registers(const struct linux_process *process, struct board *board,
                             const struct linux_entry *entries, uint32_t thread,
                             struct gdb_registers *out);
/* As guest_peek, whichever process runs. */
size_t linux_process_read(const struct linux_process *process, struct board *board,
                          uint64_t address, void *out, size_t length);

/* The processor is at the entry of the function of that event. False if it means nothing to the process; else `out` is a
 * GDB_SIGNAL that is being sent to it, or its GDB_EXITED or GDB_REPLACED, while it still has its threads and its memory. */
SIM_CHECKED bool linux_process_event(const struct linux_process *process, struct board *board,
                                     uint32_t processor, enum linux_symbol event,
                                     struct gdb_stop *out);

#endif
