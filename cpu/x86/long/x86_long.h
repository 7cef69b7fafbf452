/* cpu/x86/long/x86_long.h - the fast operations and steps of 64-bit mode.
 *
 * They obey the rules of cpu/x86/x86_fast.h and x86_sequences.h, and the same plain functions define them. There are fewer of them, because
 * their operands are more general:
 *
 *  G1. A source is a register plus the immediate; one of the two is 0.
 *  G2. Between registers the operand size is data: `mask` has its bits, and `scale` its logarithm. In memory it is part of the function.
 *  G3. Segments have no limits, so the base of FS or GS takes the place of a register that the address does not use.
 *  G4. A direct jump stores in `b` whether it leads into another page. A conditional jump stores
 *      in `base` whether its condition is negated, and in its other fields the parameters of the
 *      preceding comparison (x86_long_is_taken).
 *  G5. Only the stack has a hint (x86_op.h O6). The operands of large programs change their page
 *      too often for a hint to pay off.
 *
 * `b` is the destination, or the register beside an operand in memory; `a` is the source between registers. */
#ifndef ORRERY_CPU_X86_LONG_H
#define ORRERY_CPU_X86_LONG_H

#include "cpu/x86/x86_blocks.h"
#include "cpu/x86/x86_sequences.h"

/* ---- x86_long_ops.c; tables are indexed by log2 of the size, and NULL means no handler ---- */

enum x86_alu_operation { X86_ADD, X86_OR, X86_ADC, X86_SBB, X86_AND, X86_SUB, X86_XOR };
/* Indexed first by operation, including X86_CMP and X86_TEST. */
extern x86_handler *const x86_long_alu_from_memory[9][4], *const x86_long_alu_to_memory[9][4];
/* Indexed by condition, without the bit that negates it. */
extern x86_handler *const x86_long_branches[8];
x86_handler x86_long_add_carry, x86_long_subtract_borrow, x86_long_enable_interrupts;
extern x86_handler *const x86_long_signed_loads[4], *const x86_long_counts[4];
extern x86_handler *const x86_long_exchanges[4], *const x86_long_compare_exchanges[4],
                                                     *const x86_long_exchange_adds[4];
extern x86_handler *const x86_long_shifts[8], *const x86_long_cmovs[8];
x86_handler x86_long_load16, x86_long_store16, x86_long_sign_extend, x86_long_count, x86_long_not,
    x86_long_negate;
x86_handler x86_long_multiply, x86_long_multiply_wide, x86_long_bit_test, x86_long_rotate,
    x86_long_swap_bytes;
x86_handler x86_long_leave, x86_long_push_memory, x86_long_jump_register, x86_long_jump_memory;
x86_handler x86_long_call_register, x86_long_call_memory;

/* ---- x86_long_vector.c; returns NULL if there is no fast form ---- */
x86_handler *x86_long_select_vector(const struct x86_instruction *instruction, struct x86_op *op);

/* ---- helpers for the operations ---- */

static X86_INLINE uint64_t x86_long_linear(const struct x86 *cpu, const struct x86_op *op)
{
    return cpu->r[op->base] + (cpu->r[op->index] << (op->scale & 3)) + x86_displacement(op);
}

/* Returns a source operand: the register plus the immediate (G1). */
static X86_INLINE uint64_t x86_long_source(const struct x86 *cpu, const struct x86_op *op,
                                           uint8_t name)
{
    return cpu->r[name] + x86_immediate(op);
}

/* Computes an ALU operation other than ADC and SBB on zero-extended operands. */
static X86_INLINE uint64_t x86_long_compute(struct x86 *cpu, uint32_t operation, uint64_t a,
                                            uint64_t b, uint64_t mask, uint32_t size, bool flags)
{
    bool subtracts = operation == X86_SUB || operation == X86_CMP;
    uint64_t result = operation == X86_ADD   ? (a + b) & mask
                      : subtracts            ? (a - b) & mask
                      : operation == X86_OR  ? a | b
                      : operation == X86_XOR ? a ^ b
                                             : a & b;
    if (flags && (subtracts || operation == X86_ADD)) {
        x86_lazy_set(cpu, (subtracts ? X86_LAZY_SUB8 : X86_LAZY_ADD8) + size, result, a);
    } else if (flags) {
        cpu->lazy_result = result;
        cpu->lazy_kind = X86_LAZY_LOGIC8 + size;
    }
    return result;
}

/* Sign-extends a byte of 0 or 0xff to a 64-bit mask. */
static X86_INLINE uint64_t x86_long_all_or_none(uint8_t field)
{
    return (uint64_t)(int8_t)field;
}

/* The outcome of a comparison. It indexes a bit in the jump's immediate, which says whether the
 * jump is taken. */
enum { X86_LONG_BELOW = 1, X86_LONG_EQUAL = 2, X86_LONG_SIGNS_DIFFER = 4 };

/* Sets the flags of a comparison, and returns whether the jump after it is taken. The jump's
 * `index` is all ones for CMP and 0 for TEST, which compares `a & b` with 0. */
static X86_INLINE bool x86_long_is_taken(struct x86 *cpu, const struct x86_op *jump, uint64_t a,
                                         uint64_t b, uint64_t mask, enum x86_lazy kind)
{
    a &= b | x86_long_all_or_none(jump->index);
    b &= x86_long_all_or_none(jump->index);
    x86_lazy_set(cpu, kind, (a - b) & mask, a);
    uint32_t order = (uint32_t)(a < b) + 2u * (a == b) + 4u * ((a ^ b) > mask >> 1);
    return (jump->immediate >> order & 1) != 0;
}

/* Records that `next` is entered, and prefetches the block predicted two jumps ahead
 * (x86_blocks.h B6). */
static X86_INLINE void x86_long_follow(struct x86 *cpu, struct x86_block *next)
{
    cpu->entered[1]->ahead = (int32_t)((char *)next - (char *)cpu->entered[1]);
    cpu->entered[1] = cpu->entered[0];
    cpu->entered[0] = next;
    const struct x86_op *ops = ((struct x86_block *)(void *)((char *)next + next->ahead))->ops;
    __builtin_prefetch(ops);
    __builtin_prefetch(ops + 2);
    __builtin_prefetch(ops + 4);
    __builtin_prefetch(ops + 6);
}

/* Prefetches later operations of the current block, beyond those of x86_long_follow. */
static X86_INLINE void x86_long_look_ahead(const struct x86_op *op)
{
    __builtin_prefetch(op + 8);
}

/* Takes a direct jump. It is the 64-bit form of X86_JUMP_REST and X86_JUMP_ACROSS. */
#define X86_LONG_JUMP(rest, across)                                                                \
    do {                                                                                           \
        struct x86_block *next_ = op->next;                                                        \
        int64_t left_ = cpu->budget + (rest)-next_->cost;                                          \
        X86_UNLESS(left_ >= 0 && (!(across) || x86_is_mapped(cpu, next_)), x86_leave_jump);        \
        cpu->budget = left_;                                                                       \
        x86_long_follow(cpu, next_);                                                               \
        X86_GO(next_->ops);                                                                        \
    } while (0)
#define X86_LONG_JUMP_IF(condition)                                                                \
    do {                                                                                           \
        if (condition) {                                                                           \
            X86_LONG_JUMP(op->displacement, op->b);                                                \
        }                                                                                          \
        x86_long_look_ahead(op);                                                                   \
        X86_NEXT;                                                                                  \
    } while (0)

/* Takes an indirect jump. It is the 64-bit form of X86_GOTO. */
#define X86_LONG_GOTO(target)                                                                      \
    do {                                                                                           \
        struct x86_block *next_ = X86_RECALL(target);                                              \
        if (SIM_UNLIKELY(!x86_may_enter(cpu, next_, target))) {                                    \
            return x86_leave(cpu, op, target);                                                     \
        }                                                                                          \
        x86_long_follow(cpu, next_);                                                               \
        X86_ENTER_BLOCK(next_);                                                                    \
    } while (0)

/* Declares `cell`, the operand at `linear`, or runs `otherwise` on a TLB miss (G5). */
#define X86_LONG_CELL(bits, access, otherwise)                                                     \
    const struct guest_tlb_entry *entry = &cpu->tlb[guest_tlb_index(cpu->tlb_shape, linear)];      \
    if (SIM_UNLIKELY(                                                                              \
            !X86_HIT((access) == GUEST_WRITE ? entry->write : entry->read, linear, (bits) / 8))) { \
        otherwise;                                                                                 \
    }                                                                                              \
    union x86_cell *cell = x86_cell_at(entry, linear)
#define X86_LONG_MISS(handler) X86_TAIL return handler(cpu, op)

static X86_INLINE bool x86_long_try_push(struct x86 *cpu, uint64_t value, bool search)
{
    uint64_t top = cpu->r[X86_ESP] - 8;
    if (!x86_hits(cpu, &cpu->stack_hint, top, 8, GUEST_WRITE, search)) {
        return false;
    }
    X86_AT(64, cpu->stack_hint, top) = value;
    cpu->r[X86_ESP] = top;
    return true;
}

/* Returns the return-prediction slot for the top of the stack (x86_blocks.h B5). */
static X86_INLINE struct x86_block ***x86_long_return_of(const struct x86 *cpu)
{
    return &cpu->blocks->returns[cpu->r[X86_ESP] / 8 % X86_RETURNS];
}

static X86_INLINE bool x86_long_try_call(struct x86 *cpu, struct x86_op *op, uint64_t back)
{
    if (!x86_long_try_push(cpu, back, true)) {
        return false;
    }
    *x86_long_return_of(cpu) = &op[1].next;
    __builtin_prefetch(op[1].next->ops);
    return true;
}

#endif
