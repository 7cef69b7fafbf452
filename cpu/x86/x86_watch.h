/* cpu/x86/x86_watch.h - a debugger's view of a running processor.
 *
 *     before ──► a stretch of instructions, or a single one ──► after ──► interrupts ──► before ...
 *
 *  V1. A watched processor does in each cycle what an unwatched one does, and at nearly its speed. The
 *      callbacks change nothing of the guest, and may take as long as they like.
 *  V2. A step is an instruction, an iteration of a string instruction, or an attempt that ends
 *      in an exception. The step count identifies a point of the run, wherever stretches happen
 *      to end.
 *  V3. A stretch has at most X86_STRETCH_STEPS steps. It ends before a breakpoint, after a store
 *      to a guarded page, and after any change of privilege, CR3 or the base of FS. */
#ifndef ORRERY_CPU_X86_WATCH_H
#define ORRERY_CPU_X86_WATCH_H

#include "cpu/x86/x86.h"
#include "cpu/x86/x86_model.h"

#define X86_STRETCH_STEPS 65536u

/* The address and context of the next instruction. */
struct x86_where {
    uint64_t linear;
    bool is_user, allows_interrupts;
    bool goes_on; /* It is a string instruction that has already begun. */
};

/* A debugger's callbacks. The processors of a board may share a watch, and so may their
 * successors when the VM migrates. */
struct x86_watch {
    /* Called before each stretch. Returns true to limit the stretch to one step. */
    bool (*before)(struct x86_watch *watch, const struct x86_where *where);
    void (*after)(struct x86_watch *watch);
    bool (*breaks_at)(struct x86_watch *watch, uint64_t linear);
    /* Whether the page of this address is guarded. With `stores`, a store to it is about to happen. */
    bool (*guards)(struct x86_watch *watch, uint64_t linear, bool stores);
    /* If not NULL, it is called for each memory operand, and returns true to end the stretch
     * after that step. While it is set only plain functions run, which is many times slower.
     * `before` may change it. */
    bool (*touches)(struct x86_watch *watch, uint64_t linear, uint32_t bytes);
    uint32_t edition; /* Increment it after adding a breakpoint or a guarded page. */
    /* The processor updates the following fields. */
    uint64_t steps;
    uint64_t previous; /* the count before the last instruction or iteration */
    bool has_faulted;  /* the last stretch ended in an exception */
    void *bus_context;
};

/* Installs a borrowed watch on a processor that is not running. */
void x86_set_watch(struct x86 *cpu, struct x86_watch *watch);
/* The x87, SSE and AVX registers, as XSAVE stores them in 64-bit mode. */
void x86_get_float_registers(const struct x86 *cpu, uint8_t out[X86_XSAVE_BYTES]);

#endif
