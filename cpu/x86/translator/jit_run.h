/* cpu/x86/translator/jit_run.h - the translator's state for each processor.
 *
 *  U1. `places` records, for each page of the cache, where this processor has seen its bytes: a
 *      linear page and a frame, encoded as in the TLB. Any change to the frame invalidates the
 *      place, and ends the running block.
 *  U2. Translated code runs only while `cpu->fetch` is the place of its page, and nothing asks for attention.
 *  U3. A frame that keeps getting new bytes is left to the interpreter, for twice as long each time. */
#ifndef ORRERY_CPU_X86_JIT_RUN_H
#define ORRERY_CPU_X86_JIT_RUN_H

#include "cpu/x86/translator/jit_cache.h"
#include "cpu/x86/x86_translated.h"

#define JIT_TARGETS      16384u
#define JIT_LIKELY_PAGES 16384U

/* A processor followed by its translator state, so that translated code reaches both through one
 * register. */
struct jit_processor {
    struct x86 cpu;
    uint32_t generation;       /* The cache generation for which the tables below are valid. */
    bool lacks_sse, lacks_avx; /* CR0, CR4 or XCR0 makes their instructions fault */
    uint8_t outcome;           /* enum jit_outcome, when translated code is left */
    bool is_mxcsr_loaded;      /* The host holds the guest's MXCSR (jit_float.h F2). */
    uint32_t host_mxcsr;       /* Its own from before that. */
    const void *host_stack;    /* The host's RSP at the entry to translated code. */
    const uint8_t *not_found;  /* A copy of the cache's gates.not_found. */
    uint64_t runs;             /* how often translated code was entered */
    uint64_t sequel; /* The eip after the last plain function. No block should begin there. */
    uint16_t pages[JIT_LIKELY_PAGES]; /* The likely cache page, by jit_likely_index. */
    uint64_t places[JIT_PAGES];
    /* Far entries for indirect jumps, by jit_target_index. */
    struct jit_target {
        uint64_t eip;
        const uint8_t *code;
    } targets[JIT_TARGETS];
};
static inline uint32_t jit_target_index(uint64_t eip)
{
    return ((uint32_t)eip ^ (uint32_t)eip >> 12) % JIT_TARGETS;
}
static inline uint32_t jit_likely_index(uint64_t eip)
{
    return (eip >> MMU_PAGE_SHIFT ^ eip >> 26) % JIT_LIKELY_PAGES;
}

#endif
