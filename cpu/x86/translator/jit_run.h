/* cpu/x86/translator/jit_run.h - what a processor knows of the cache.
 *
 *  U1. `places` has, for each page of the cache, where this processor has seen its bytes: a linear page and a frame, as the TLB names
 *      them. Any change to that frame takes the place away, and ends the running block.
 *  U2. Translated code runs only while `cpu->fetch` is the place of its page, and nothing asks for attention.
 *  U3. A frame that keeps getting new bytes is left to the interpreter, for twice as long each time. */
#ifndef ORRERY_CPU_X86_JIT_RUN_H
#define ORRERY_CPU_X86_JIT_RUN_H

#include "cpu/x86/translator/jit_cache.h"
#include "cpu/x86/x86_translated.h"

#define JIT_TARGETS 4096u

/* It follows its processor in memory, so that translated code reaches both by one register. */
struct jit_processor {
    struct x86 cpu;
    uint32_t generation;       /* of the cache, when the tables below were last right */
    bool lacks_sse, lacks_avx; /* CR0, CR4 or XCR0 makes their instructions fault */
    uint8_t outcome;           /* enum jit_outcome, when translated code is left */
    const void *host_stack;    /* when translated code was entered */
    const uint8_t *not_found;  /* the gate of that name */
    uint64_t runs;             /* how often translated code was entered */
    uint64_t sequel; /* the eip behind the last plain function: no block should begin there */
    uint16_t pages[GUEST_TLB_ENTRIES]; /* a guess, by the index of the linear page */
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

#endif
