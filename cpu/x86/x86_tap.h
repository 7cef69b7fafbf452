/* cpu/x86/x86_tap.h - lets a hypervisor observe and interrupt the user programs of a 64-bit
 * guest.
 *
 *  T1. A tap that orders no detour changes no bit of a run.
 *  T2. A tap gets the same events with and without the translator or a debugger. Only a
 *      countdown and a detour are interpreted step by step.
 *  T3. A tap is not part of saved state. A guest that migrates during a detour merely gets a
 *      spurious interrupt.
 *  T4. Each return from the kernel that reaches user code is reported. One that ends x86_run is
 *      X86_TAP_RETURNED, and also X86_TAP_RETURN in the next run unless the tap is set anew. */
#ifndef ORRERY_CPU_X86_TAP_H
#define ORRERY_CPU_X86_TAP_H

#include "cpu/x86/x86.h"

/* Each event but the last three is reported before a user-mode instruction executes. */
enum x86_tap_event {
    X86_TAP_SYSCALL,
    X86_TAP_RETURN,   /* the first instruction after a return from the kernel */
    X86_TAP_RETURNED, /* a return from the kernel has ended x86_run; the tap only looks (T4) */
    X86_TAP_COUNTED,  /* the countdown has reached 0 */
    X86_TAP_TRAPPED,  /* the kernel has called the function of a trap */
    X86_TAP_ENTERS,   /* the kernel enters a nested guest anew (N2 of x86_nested.h) */
    X86_TAP_FAULTS    /* a user-mode instruction has caused an exception; the tap only looks */
};

/* What an exception has refused. Only a page fault has an access and an address. */
struct x86_tap_fault {
    enum x86_tap_access {
        X86_TAP_NO_ACCESS,
        X86_TAP_READS,
        X86_TAP_WRITES,
        X86_TAP_FETCHES
    } access;
    uint64_t address;
};

/* A trap is a detour without an interrupt. The tap sets it at a system call, and chooses at
 * X86_TAP_TRAPPED what happens instead of the function. Any return to user mode removes it. */
enum x86_trap {
    X86_TRAP_NONE,
    X86_TRAP_SET,
    X86_TRAP_CALLS,  /* `substitute` is called with the arguments. */
    X86_TRAP_RETURNS /* The function returns the first argument, to the address `substitute`. */
};

/* A detour injects an interrupt before the reported instruction. If the kernel then calls
 * `function` on `stack` before it returns to user mode, `substitute` is called instead. */
struct x86_detour {
    uint8_t vector; /* The interrupt to inject, or 0 for no detour. */
    uint8_t trap;   /* enum x86_trap */
    uint64_t stack, stack_bytes;
    uint64_t function, substitute, arguments[3];
};

/* What a tap may change. Each processor has its own. */
struct x86_tap_orders {
    uint64_t countdown; /* User-mode instructions until X86_TAP_COUNTED, or 0 for none. */
    uint64_t counted;   /* For the tap's own use: whose instructions are counted. */
    struct x86_detour detour;
};

struct x86_thread {
    struct guest_mmu *memory;
    const uint64_t *general; /* by enum x86_register */
    uint64_t eip, kernel_gs_base;
    struct x86_tap_orders *orders;
    uint64_t tables;            /* The frame of the top page table, which tells processes apart. */
    struct x86_tap_fault fault; /* Only with X86_TAP_FAULTS. */
};

struct x86_tap {
    void (*sees)(void *context, enum x86_tap_event event, const struct x86_thread *thread);
    void *context;
};

/* Installs a borrowed tap on a processor that is not running. A return to user mode that has
 * just happened is not reported again (T4). */
void x86_set_tap(struct x86 *cpu, const struct x86_tap *tap);
/* Makes a processor that is not running report to its tap after its next user-mode instruction. */
void x86_tap_count_one(struct x86 *cpu);

#endif
