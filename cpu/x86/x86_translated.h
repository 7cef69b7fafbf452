/* cpu/x86/x86_translated.h - what the interpreter asks of translator/jit_run.c. */
#ifndef ORRERY_CPU_X86_TRANSLATED_H
#define ORRERY_CPU_X86_TRANSLATED_H

#include "cpu/x86/x86_blocks.h"

/* The run ends at this very cycle. A string instruction does not begin then, even if it has just been fetched. */
static inline bool x86_ends_now(const struct x86 *cpu)
{
    return cpu->budget >> X86_BUDGET_SHIFT == 0 && cpu->armed == cpu->limit;
}

/* A zeroed processor, to be given to free(). Its `translates` says whether the functions below apply. */
struct x86 *jit_new_processor(bool has_64_bit_mode);

enum jit_outcome {
    JIT_RAN,           /* the loop should look around, and at cpu->faulted */
    JIT_INTERPRET_ONE, /* the interpreter must run the next instruction, whose page has been fetched */
    JIT_INTERPRET,     /* the same, and it may go on */
};
/* Only if x86_may_translate, and with a cycle of budget. */
enum jit_outcome jit_run(struct x86 *cpu);
/* The frame has a content. */
void jit_frame_changed(struct x86 *cpu, uint32_t frame, struct x86_frame_note *note);

#endif
