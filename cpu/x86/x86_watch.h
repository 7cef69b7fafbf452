/* cpu/x86/x86_watch.h - a debugger's view of a running processor.
 *
 *     before ──► a stretch of instructions, or a single one ──► after ──► interrupts ──► before ...
 *
 *  V1. A watched processor does in each cycle what an unwatched one does, and at nearly its speed. The
 *      callbacks change nothing of the guest, and may take as long as they like.
 *  V2. A step is an instruction, an iteration of a string instruction, or an attempt that ends in an
 *      exception. Their count names a point of the run, wherever stretches happen to end.
 *  V3. A stretch has at most X86_STRETCH_STEPS steps. It ends before a breakpoint, behind a store to a
 *      guarded page, and behind whatever changes the privilege, CR3 or the base of FS. */
#ifndef ORRERY_CPU_X86_WATCH_H
#define ORRERY_CPU_X86_WATCH_H

#include "cpu/x86/x86.h"
#include "cpu/x86/x86_model.h"

#define X86_STRETCH_STEPS 65536u

/* Of the next instruction. */
struct x86_where {
    uint64_t linear;
    bool is_user, allows_interrupts;
    bool goes_on; /* a string instruction that has begun */
};

/* Processors that take turns may share one, and so may those that follow each other as a VM moves. */
struct x86_watch {
    /* True: the stretch is one step. */
    bool (*before)(struct x86_watch *watch, const struct x86_where *where);
    void (*after)(struct x86_watch *watch);
    bool (*breaks_at)(struct x86_watch *watch, uint64_t linear);
    /* Whether the page of this address is guarded. With `stores`, a store to it is about to happen. */
    bool (*guards)(struct x86_watch *watch, uint64_t linear, bool stores);
    /* NULL, or told of each operand in memory; true ends the stretch behind that step. Only plain functions
     * run meanwhile, which is many times slower. `before` may change it. */
    bool (*touches)(struct x86_watch *watch, uint64_t linear, uint32_t bytes);
    uint32_t edition; /* to be raised when there is a further breakpoint or guarded page */
    /* The processor keeps these. */
    uint64_t steps;
    uint64_t previous; /* the count before the last instruction or iteration */
    bool has_faulted;  /* the last stretch ended in an exception */
    void *bus_context;
};

/* Not while it runs. The watch is borrowed. */
void x86_set_watch(struct x86 *cpu, struct x86_watch *watch);
/* The x87, SSE and AVX registers, as XSAVE stores them in 64-bit mode. */
void x86_get_float_registers(const struct x86 *cpu, uint8_t out[X86_XSAVE_BYTES]);

#endif
