/* cpu/x86/long/x86_long_sequences.c - the steps of 64-bit mode, and the functions that run sequences of them. */
#include "cpu/x86/long/x86_long.h"

#include "cpu/x86/x86_joining.h"

#define EACH_STEP(X, p) X86_LONG_STRAIGHT_STEPS(X, p) X86_LONG_JUMPING_STEPS(X, p)
#define LOOK_AHEAD      x86_long_look_ahead

/* MOV and MOVZX of a register, MOV of a constant, LEA, NOP. */
STEP(long_move)
{
    cpu->r[op->b] = x86_long_linear(cpu, op) & op->mask;
    return true;
}

STEP(long_push)
{
    return x86_long_try_push(cpu, x86_long_source(cpu, op, op->b), search);
}

STEP(long_pop)
{
    uint64_t top = cpu->r[X86_ESP];
    if (!x86_hits(cpu, &cpu->stack_hint, top, 8, GUEST_READ, search)) {
        return false;
    }
    cpu->r[X86_ESP] = top + 8;
    cpu->r[op->b] = X86_AT(64, cpu->stack_hint, top);
    return true;
}

#define ACCESS(name, bits, access, statement)                                                      \
    STEP(name)                                                                                     \
    {                                                                                              \
        uint64_t linear = x86_long_linear(cpu, op);                                                \
        X86_LONG_CELL(bits, access, return false);                                                 \
        (statement);                                                                               \
        return true;                                                                               \
    }
#define LOAD_AND_STORE(suffix, bits)                                                               \
    ACCESS(long_load##suffix, bits, GUEST_READ, cpu->r[op->b] = X86_RM(bits))                      \
    ACCESS(long_store##suffix, bits, GUEST_WRITE,                                                  \
           X86_RM(bits) = (uint##bits##_t)x86_long_source(cpu, op, op->b))
LOAD_AND_STORE(, 64)
LOAD_AND_STORE(32, 32)
LOAD_AND_STORE(8, 8)

/* ADD, SUB and CMP, with a displacement of 1 or -1. Here and in long_logic, `base` receives the
 * result and `scale` is the kind of flags. */
STEP(long_sum)
{
    uint64_t a = cpu->r[op->b] & op->mask;
    uint64_t result = (a + x86_long_source(cpu, op, op->a) * x86_displacement(op)) & op->mask;
    if (flags) {
        x86_lazy_set(cpu, op->scale, result, a);
    }
    cpu->r[op->base] = result;
    return true;
}

/* AND, OR, XOR and TEST: the displacement keeps bits that one operand has, and `index` those that both have. */
STEP(long_logic)
{
    uint64_t a = cpu->r[op->b], b = x86_long_source(cpu, op, op->a);
    uint64_t result =
        (((a ^ b) & x86_displacement(op)) | (a & b & x86_long_all_or_none(op->index))) & op->mask;
    if (flags) {
        cpu->lazy_result = result;
        cpu->lazy_kind = op->scale;
    }
    cpu->r[op->base] = result;
    return true;
}

static const uint64_t replace_flags =
    BIT(long_sum) | BIT(long_logic) | BIT(long_if_equal) | BIT(long_if_order);

X86_LONG_STRAIGHT_STEPS(STRAIGHT, _)

/* ---- comparisons with the jump behind them, which are two operations ---- */

LAST(long_if_equal)
{
    uint64_t a = cpu->r[op->b] & op->mask;
    uint64_t result = (a - x86_long_source(cpu, op, op->a)) & op->mask;
    x86_lazy_set(cpu, op->scale, result, a);
    op++;
    X86_LONG_JUMP_IF((result == 0) != op->base);
}

LAST(long_if_order)
{
    bool taken = x86_long_is_taken(cpu, op + 1, cpu->r[op->b] & op->mask,
                                   x86_long_source(cpu, op, op->a) & op->mask, op->mask, op->scale);
    op++;
    X86_LONG_JUMP_IF(taken);
}

/* Defines a comparison with memory. The jump's `a` is all ones if memory is the second operand. */
#define IF_MEMORY(suffix, bits)                                                                    \
    LAST(long_if_memory##suffix)                                                                   \
    {                                                                                              \
        uint64_t linear = x86_long_linear(cpu, op);                                                \
        X86_LONG_CELL(bits, GUEST_READ, X86_LONG_MISS(x86_op_miss));                               \
        uint64_t a = X86_RM(bits), b = (uint##bits##_t)x86_long_source(cpu, op, op->b);            \
        op++;                                                                                      \
        uint64_t swap = (a ^ b) & x86_long_all_or_none(op->a);                                     \
        X86_LONG_JUMP_IF(                                                                          \
            x86_long_is_taken(cpu, op, a ^ swap, b ^ swap, UINT##bits##_MAX, X86_LAZY_SUB##bits)); \
    }
IF_MEMORY(, 64)
IF_MEMORY(32, 32)
IF_MEMORY(8, 8)

/* ---- other jumps ---- */

LAST(long_if_zero)
{
    X86_LONG_JUMP_IF(x86_zero(cpu) != op->base);
}

LAST(long_jump)
{
    X86_LONG_JUMP(0, op->b);
}

/* Base and displacement are the return address. */
LAST(long_call)
{
    X86_UNLESS(x86_long_try_call(cpu, op, cpu->r[op->base] + x86_displacement(op)),
               x86_op_miss_jump);
    X86_LONG_JUMP(0, true);
}

static __attribute__((noinline)) X86_OP(return_elsewhere)
{
    uint64_t target = X86_AT(64, cpu->stack_hint, cpu->r[X86_ESP]);
    X86_UNLESS(guest_is_canonical(target), x86_op_miss_jump);
    **x86_long_return_of(cpu) = X86_RECALL(target);
    cpu->r[X86_ESP] += 8;
    X86_LONG_GOTO(target);
}

LAST(long_ret)
{
    uint64_t top = cpu->r[X86_ESP];
    X86_UNLESS(x86_hits(cpu, &cpu->stack_hint, top, 8, GUEST_READ, true), x86_op_miss_jump);
    struct x86_block *back = **x86_long_return_of(cpu);
    X86_UNLESS(x86_may_enter(cpu, back, X86_AT(64, cpu->stack_hint, top)), return_elsewhere);
    cpu->r[X86_ESP] = top + 8;
    x86_long_follow(cpu, back);
    X86_ENTER_BLOCK(back);
}

X86_LONG_JUMPING_STEPS(JUMPING, _)

PAIRS(long_move)
PAIRS(long_push)
PAIRS(long_pop)
PAIRS(long_sum)
PAIRS(long_logic)
PAIRS(long_load)
PAIRS(long_load32)
PAIRS(long_load8)
PAIRS(long_store)
PAIRS(long_store32)
PAIRS(long_store8)

/* Triples are slow to compile, so only the most profitable ones are generated. */
/* clang-format off */
#define EACH_BEGINNING(X) \
    X(long_move, long_move)  X(long_move, long_load)   X(long_load, long_move) X(long_load, long_load) \
    X(long_load, long_store) X(long_store, long_store) X(long_store, long_move) \
    X(long_push, long_push)  X(long_pop, long_pop)
/* clang-format on */
EACH_BEGINNING(TRIPLES)

SEQUENCE_TABLES(X86_LONG_STRAIGHT_STEPS, EACH_BEGINNING);

void x86_long_join_steps(struct x86_op *ops, uint8_t *steps, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (steps[i] != X86_STEP_NONE) {
            ops[i].run = longest_sequence(&sequences, &steps[i]);
        }
    }
}
