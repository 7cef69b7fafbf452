/* cpu/x86/long/x86_long.h - the fast operations and steps of 64-bit mode.
 *
 * They obey the rules of cpu/x86/x86_fast.h and x86_sequences.h, and the same plain functions define them. There are fewer of them, because
 * their operands are more general:
 *
 *  G1. A source is a register plus the immediate; one of the two is 0.
 *  G2. Between registers the operand size is data: `mask` has its bits, and `scale` its logarithm. In memory it is part of the function.
 *  G3. Segments have no limits, so the base of FS or GS takes the place of a register that the address does not use.
 *
 * `b` is the destination, or the register beside an operand in memory; `a` is the source between registers. */
#ifndef ORRERY_CPU_X86_LONG_H
#define ORRERY_CPU_X86_LONG_H

#include "cpu/x86/x86_blocks.h"
#include "cpu/x86/x86_sequences.h"

/* ---- x86_long_ops.c; tables are by the logarithm of the size, and NULL means none ---- */

enum x86_alu_operation { X86_ADD, X86_OR, X86_ADC, X86_SBB, X86_AND, X86_SUB, X86_XOR };
/* By operation, X86_CMP and X86_TEST included. */
extern x86_handler *const x86_long_alu[9], *const x86_long_alu_from_memory[9][4],
                                               *const x86_long_alu_to_memory[9][4];
/* Those that compare or test, with the jump behind them. */
extern x86_handler *const x86_long_if_from_memory[4], *const x86_long_if_to_memory[4],
                                                          *const x86_long_if_bits_in_memory[4];
extern x86_handler *const x86_long_stores[4], *const x86_long_signed_loads[4],
                                                  *const x86_long_counts[4];
extern x86_handler *const x86_long_exchanges[4], *const x86_long_compare_exchanges[4],
                                                     *const x86_long_exchange_adds[4];
extern x86_handler *const x86_long_shifts[8], *const x86_long_cmovs[8];
x86_handler x86_long_load16, x86_long_sign_extend, x86_long_count, x86_long_not, x86_long_negate;
x86_handler x86_long_multiply, x86_long_multiply_wide, x86_long_bit_test, x86_long_rotate,
    x86_long_swap_bytes;
x86_handler x86_long_leave, x86_long_push_memory, x86_long_jump_register, x86_long_jump_memory;
x86_handler x86_long_call_register, x86_long_call_memory;

/* ---- x86_long_vector.c; NULL: none ---- */
x86_handler *x86_long_select_vector(const struct x86_instruction *instruction, struct x86_op *op);

/* ---- what they are made of ---- */

static X86_INLINE uint64_t x86_long_linear(const struct x86 *cpu, const struct x86_op *op)
{
    return cpu->r[op->base] + (cpu->r[op->index] << (op->scale & 3)) + x86_displacement(op);
}

/* G1 */
static X86_INLINE uint64_t x86_long_source(const struct x86 *cpu, const struct x86_op *op,
                                           uint8_t name)
{
    return cpu->r[name] + x86_immediate(op);
}

/* One of the operations without a carry, on zero-extended operands. */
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

static X86_INLINE uint64_t x86_long_between_registers(struct x86 *cpu, const struct x86_op *op,
                                                      uint32_t operation, bool flags)
{
    return x86_long_compute(cpu, operation, cpu->r[op->b] & op->mask,
                            x86_long_source(cpu, op, op->a) & op->mask, op->mask, op->scale, flags);
}

/* How two numbers compare, as the number of a bit in the immediate of a fused jump: that says whether it is taken. */
enum { X86_LONG_BELOW = 1, X86_LONG_EQUAL = 2, X86_LONG_SIGNS_DIFFER = 4 };
static X86_INLINE bool x86_long_is_taken(const struct x86_op *jump, uint64_t a, uint64_t b,
                                         uint64_t mask)
{
    uint32_t order = (uint32_t)(a < b) + 2u * (a == b) + 4u * ((a ^ b) > mask >> 1);
    return (jump->immediate >> order & 1) != 0;
}

/* Behind a comparison: goes on with the jump that follows it. */
#define X86_LONG_BRANCH(condition)                                                                 \
    do {                                                                                           \
        bool taken_ = (condition);                                                                 \
        op++;                                                                                      \
        if (taken_) {                                                                              \
            X86_JUMP;                                                                              \
        }                                                                                          \
        X86_NEXT;                                                                                  \
    } while (0)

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

/* x86_blocks.h B5, for the return address on top of the stack. */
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
