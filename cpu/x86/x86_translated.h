/* cpu/x86/x86_translated.h - the interpreter's interface to translator/jit_run.c. */
#ifndef ORRERY_CPU_X86_TRANSLATED_H
#define ORRERY_CPU_X86_TRANSLATED_H

#include "cpu/x86/x86_blocks.h"

/* Returns whether the run ends at the current cycle. A string instruction does not begin then,
 * even if it has just been fetched. */
static inline bool x86_ends_now(const struct x86 *cpu)
{
    return cpu->budget >> X86_BUDGET_SHIFT == 0 && cpu->armed == cpu->limit;
}

/* Allocates a zeroed processor, which the caller frees with free(). Its `translates` says
 * whether the functions below apply. */
struct x86 *jit_new_processor(bool has_64_bit_mode);

enum jit_outcome {
    JIT_RAN,           /* the run loop should check for events and for cpu->faulted */
    JIT_INTERPRET_ONE, /* the interpreter must run the next instruction, whose page has been fetched */
    JIT_INTERPRET,     /* as JIT_INTERPRET_ONE, but the interpreter may continue afterwards */
};
/* Runs translated code. It requires x86_may_translate and at least one cycle of budget. */
enum jit_outcome jit_run(struct x86 *cpu);
/* Notifies the translator that a frame has changed. The frame's note must have a content. */
void jit_frame_changed(struct x86 *cpu, uint32_t frame, struct x86_frame_note *note);

#endif
