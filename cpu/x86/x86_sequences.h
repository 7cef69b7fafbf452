/* cpu/x86/x86_sequences.h - several frequent instructions in one dispatch.
 *
 * The indirect jump between two operations costs more than most operations do. So the most frequent
 * instructions are reduced to a few general *steps*, and there is a function for each pair of steps
 * and for the common triples.
 *
 *     mov 8(%ebp),%eax   sub $4,%eax   cmp $9,%eax   jb 1f
 *     load               advance       if_range                all in one function
 *
 *  Q1. Each instruction keeps its own operation, and each operation runs the longest sequence
 *      that begins with it. So a block can resume after any instruction that missed the TLB.
 *  Q2. Within a sequence a step tries only its hint (x86_op.h O6). If that fails, the step changes
 *      nothing and runs again alone.
 *  Q3. A step sets no flags if the next one of its sequence sets all of them and cannot miss. */
#ifndef ORRERY_CPU_X86_SEQUENCES_H
#define ORRERY_CPU_X86_SEQUENCES_H

#include "cpu/x86/x86_fast.h"

/* clang-format off */
/* Steps that another one can follow, and steps that end a sequence. `p` is passed through. */
#define X86_STRAIGHT_STEPS(X, p) \
    X(p, move) X(p, address) X(p, extend) X(p, push) X(p, pop) \
    X(p, load) X(p, load_indexed) X(p, load_byte) X(p, store) X(p, store_indexed) X(p, store_byte) \
    X(p, add) X(p, advance) X(p, subtract) X(p, exclusive) X(p, mask) X(p, multiply) \
    X(p, shift_left) X(p, shift_right) X(p, rotate)
#define X86_JUMPING_STEPS(X, p) \
    X(p, if_range) X(p, if_equal) X(p, if_unequal) X(p, if_below) X(p, if_not_below) \
    X(p, if_zero) X(p, if_not_zero) X(p, jump) X(p, call) X(p, ret) \
    X(p, loop_if_range) X(p, loop_if_unequal) X(p, loop_if_not_zero)
#define X86_EACH_STEP(X, p) X86_STRAIGHT_STEPS(X, p) X86_JUMPING_STEPS(X, p)

/* The steps of 64-bit mode (cpu/x86/long/x86_long.h). */
#define X86_LONG_STRAIGHT_STEPS(X, p) \
    X(p, long_move) X(p, long_push) X(p, long_pop) X(p, long_sum) X(p, long_logic) \
    X(p, long_load) X(p, long_load32) X(p, long_load8) X(p, long_store) X(p, long_store32) X(p, long_store8)
#define X86_LONG_JUMPING_STEPS(X, p) \
    X(p, long_if_equal) X(p, long_if_order) X(p, long_if_memory) X(p, long_if_memory32) X(p, long_if_memory8) \
    X(p, long_if_zero) X(p, long_jump) X(p, long_call) X(p, long_ret)
/* clang-format on */

#define X86_STEP_NAME(prefix, name) prefix##name,
enum x86_step {
    X86_STEP_NONE,
    X86_EACH_STEP(X86_STEP_NAME, X86_STEP_) X86_LONG_STRAIGHT_STEPS(X86_STEP_NAME, X86_STEP_)
        X86_LONG_JUMPING_STEPS(X86_STEP_NAME, X86_STEP_) X86_STEPS
};

/* ---- x86_steps.c ---- */

/* Returns the instruction's step and sets the step's operands in `op`. If it returns
 * X86_STEP_NONE, `op` is unchanged. */
enum x86_step x86_select_step(const struct x86_instruction *instruction, struct x86_op *op);
/* Returns the step for a conditional jump within its page, or X86_STEP_NONE. */
enum x86_step x86_jcc_step(uint32_t condition);
/* Fuses the comparison `op` with the conditional jump after it: returns a step, or else sets
 * op->run. */
enum x86_step x86_fuse(const struct x86_comparison *comparison, struct x86_op *op,
                       uint32_t condition);

/* ---- x86_sequences.c ---- */

/* Sets `run` of each operation that is a step. The last operation is a jump. */
void x86_join_steps(struct x86_op *ops, uint8_t *steps, uint32_t count);

/* ---- the same for 64-bit mode: long/x86_long_select.c ---- */

/* Returns the instruction's step, or else sets op->run, and sets the operands in `op`. If it
 * does neither, the instruction has no fast form. */
enum x86_step x86_long_select(const struct x86_instruction *instruction, struct x86_op *op);
/* Makes the last of `count` operations a conditional jump, and joins it with a comparison before it. */
void x86_long_branch(struct x86_op *ops, uint8_t *steps, uint32_t count, uint32_t condition);

/* ---- long/x86_long_sequences.c ---- */

void x86_long_join_steps(struct x86_op *ops, uint8_t *steps, uint32_t count);

#endif
