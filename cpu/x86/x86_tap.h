/* cpu/x86/x86_tap.h - shows the programs of a 64-bit guest to a hypervisor, which may interrupt them.
 *
 *  T1. A tap that orders no detour changes no bit of a run.
 *  T2. Its events are the same with and without the translator or a debugger. Only a countdown and a
 *      detour are interpreted step by step.
 *  T3. Nothing of it is in a saved state. A guest that moves during a detour has had a spare interrupt. */
#ifndef ORRERY_CPU_X86_TAP_H
#define ORRERY_CPU_X86_TAP_H

#include "cpu/x86/x86.h"

/* Each comes before an instruction of user mode. */
enum x86_tap_event {
    X86_TAP_SYSCALL,
    X86_TAP_RETURN, /* the first after the kernel */
    X86_TAP_COUNTED /* the countdown has reached 0 */
};

/* An interrupt comes before that instruction. If the kernel then calls `function` on this stack before it
 * returns to user mode, it calls `substitute` instead. */
struct x86_detour {
    uint8_t vector; /* 0: there is none */
    uint64_t stack, stack_bytes;
    uint64_t function, substitute, arguments[3];
};

/* What a tap may change. Each processor has its own. */
struct x86_tap_orders {
    uint64_t countdown; /* instructions of user mode; 0: none */
    uint64_t counted;   /* for the tap: whose they are */
    struct x86_detour detour;
};

struct x86_thread {
    struct guest_mmu *memory;
    const uint64_t *general; /* by enum x86_register */
    uint64_t eip, kernel_gs_base;
    struct x86_tap_orders *orders;
};

struct x86_tap {
    void (*sees)(void *context, enum x86_tap_event event, const struct x86_thread *thread);
    void *context;
};

/* Not while it runs. The tap is borrowed. A return that has just happened is not shown. */
void x86_set_tap(struct x86 *cpu, const struct x86_tap *tap);

#endif
