/* testbed/debug/replay_copy.h - a process that has a copy of a run, and moves it forward as it is told.
 *
 *  Y1. A point of the run is a number of steps that the PC's processors have made together (cpu/x86/x86_watch.h).
 *  Y2. A copy waits for orders wherever it has stopped, which is mostly deep within a slice of the PC.
 *  Y3. Each order is one message on its socket, and so is each answer. When the socket closes, the copy ends.
 *  Y4. If an order names a process, the threads are its own, and only their user mode counts. Else thread 1 is processor 0, and so on. */
#ifndef ORRERY_TESTBED_REPLAY_COPY_H
#define ORRERY_TESTBED_REPLAY_COPY_H

#include "testbed/debug/linux_process.h"
#include "testbed/run/run.h"

#include <sys/types.h>

/* Work is the CPU time that it took to get somewhere, in ns. It decides where copies pause and are parked, and no result. */
#define COPY_PAUSE_WORK (250 * SIM_MS)

struct copy_order {
    enum copy_verb {
        COPY_FORWARD, /* to the next breakpoint, changed value, finished step, signal or end */
        COPY_SCAN,    /* until `goal` steps are made, and tell of the last such thing before that */
        COPY_SEEK,    /* to the instruction that follows `goal` steps */
        /* Those three are answered by a struct copy_state. */
        COPY_REGISTERS, /* of the stepper: struct gdb_registers */
        COPY_READ,    /* `length` bytes at `address`, as the stepper sees them: struct copy_bytes */
        COPY_THREADS, /* of the process: struct linux_threads */
        COPY_FORK,    /* with a socket, on which the new copy sends its struct copy_state */
        COPY_FINISH,  /* a run that is over: its hash in 17 bytes */
    } verb;
    uint64_t goal, address, length;
    bool steps;                /* instructions of `stepper` are stops */
    bool is_content;           /* also with the first of them, which it has not executed yet */
    bool has_begun;            /* after a pause: the stepper may have made its step */
    uint32_t stepper, breaker; /* threads; 0: any */
    struct linux_process process;
    struct gdb_points points;
};

struct copy_state {
    pid_t process;
    uint64_t steps;
    int64_t work;
    sim_time time;
    bool has_paused, is_over;
    bool has_processors;  /* the VM runs somewhere */
    struct gdb_stop stop; /* why it stands; after a scan, what was found */
    uint64_t found_at;    /* by a scan: the steps before that instruction; UINT64_MAX: nothing */
};

struct copy_bytes {
    size_t length;
    uint8_t bytes[GDB_READ_BYTES];
};

/* Counts the steps of a VM in this process. Before the run begins. */
void copy_watch(struct run *run, uint32_t vm);
/* The work of this process so far, with that of those it was copied from. */
int64_t copy_work(void);
/* As fork, and the child keeps that work. */
pid_t copy_fork(void);
/* In a new process, between two calls of run_go: sends its state, and obeys. */
_Noreturn void copy_serve(int socket, bool is_over);

/* `passed` is a descriptor that goes along, or -1. False if the other end is gone. */
bool copy_send(int socket, const void *bytes, size_t length, int passed);
SIM_CHECKED bool copy_receive(int socket, void *bytes, size_t length, int *passed);

#endif
