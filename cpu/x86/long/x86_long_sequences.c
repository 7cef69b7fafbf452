/* cpu/x86/long/x86_long_sequences.c - the steps of 64-bit mode, and the functions that run sequences of them. */
#include "cpu/x86/long/x86_long.h"

#include "cpu/x86/x86_joining.h"

#define JUMPING_STEPS(X, p) X86_LONG_JUMPING_STEPS(X, p) X(p, if_zero) X(p, if_not_zero) X(p, jump)
#define EACH_STEP(X, p)     X86_LONG_STRAIGHT_STEPS(X, p) JUMPING_STEPS(X, p)

#define BASE    (cpu->r[op->base] + x86_displacement(op))
#define INDEXED x86_long_linear(cpu, op)

/* MOV and MOVZX of a register, MOV of a constant, LEA without an index, NOP. */
STEP(long_move)
{
    cpu->r[op->b] = BASE & op->mask;
    return true;
}

STEP(long_address)
{
    cpu->r[op->b] = INDEXED & op->mask;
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

#define ACCESS(name, bits, address, access, statement)                                             \
    STEP(name)                                                                                     \
    {                                                                                              \
        uint64_t linear = (address);                                                               \
        if (!x86_hits(cpu, &op->hint, linear, (bits) / 8, access, search)) {                       \
            return false;                                                                          \
        }                                                                                          \
        (statement);                                                                               \
        return true;                                                                               \
    }
#define LOAD(name, bits, address)                                                                  \
    ACCESS(name, bits, address, GUEST_READ, cpu->r[op->b] = X86_AT(bits, op->hint, linear))
#define STORE(name, bits, address)                                                                 \
    ACCESS(name, bits, address, GUEST_WRITE,                                                       \
           X86_AT(bits, op->hint, linear) = (uint##bits##_t)x86_long_source(cpu, op, op->b))
LOAD(long_load, 64, BASE)
LOAD(long_load_indexed, 64, INDEXED)
LOAD(long_load32, 32, INDEXED)
LOAD(long_load_byte, 8, INDEXED)
STORE(long_store, 64, BASE)
STORE(long_store32, 32, INDEXED)

#define ARITHMETIC(name, operation)                                                                \
    STEP(name)                                                                                     \
    {                                                                                              \
        cpu->r[op->b] = x86_long_between_registers(cpu, op, operation, flags);                     \
        return true;                                                                               \
    }
ARITHMETIC(long_add, X86_ADD)
ARITHMETIC(long_subtract, X86_SUB)
ARITHMETIC(long_and, X86_AND)
ARITHMETIC(long_exclusive, X86_XOR)

static const uint64_t replace_flags = BIT(long_add) | BIT(long_subtract) | BIT(long_and) |
                                      BIT(long_exclusive) | BIT(long_if_equal) |
                                      BIT(long_if_order) | BIT(long_if_bits);

X86_LONG_STRAIGHT_STEPS(STRAIGHT, _)

/* The immediate of the jump says whether a result of 0 takes it. */
LAST(long_if_equal)
{
    X86_LONG_BRANCH((x86_long_between_registers(cpu, op, X86_CMP, true) == 0) == op[1].immediate);
}

LAST(long_if_bits)
{
    X86_LONG_BRANCH((x86_long_between_registers(cpu, op, X86_TEST, true) == 0) == op[1].immediate);
}

LAST(long_if_order)
{
    uint64_t mask = op->mask, a = cpu->r[op->b] & mask, b = x86_long_source(cpu, op, op->a) & mask;
    (void)x86_long_compute(cpu, X86_CMP, a, b, mask, op->scale, true);
    X86_LONG_BRANCH(x86_long_is_taken(op + 1, a, b, mask));
}

/* Base and displacement are the return address. */
LAST(long_call)
{
    X86_UNLESS(x86_long_try_call(cpu, op, BASE), x86_op_miss_jump);
    X86_JUMP_ACROSS(0);
}

static __attribute__((noinline)) X86_OP(return_elsewhere)
{
    uint64_t target = X86_AT(64, cpu->stack_hint, cpu->r[X86_ESP]);
    X86_UNLESS(guest_is_canonical(target), x86_op_miss_jump);
    **x86_long_return_of(cpu) = X86_RECALL(target);
    cpu->r[X86_ESP] += 8;
    X86_GOTO(target);
}

LAST(long_ret)
{
    uint64_t top = cpu->r[X86_ESP];
    X86_UNLESS(x86_hits(cpu, &cpu->stack_hint, top, 8, GUEST_READ, true), x86_op_miss_jump);
    struct x86_block *back = **x86_long_return_of(cpu);
    X86_UNLESS(x86_may_enter(cpu, back, X86_AT(64, cpu->stack_hint, top)), return_elsewhere);
    cpu->r[X86_ESP] = top + 8;
    X86_ENTER_BLOCK(back);
}

JUMPING_STEPS(JUMPING, _)

PAIRS(long_move)
PAIRS(long_address)
PAIRS(long_push)
PAIRS(long_pop)
PAIRS(long_load)
PAIRS(long_load_indexed)
PAIRS(long_load32)
PAIRS(long_load_byte)
PAIRS(long_store)
PAIRS(long_store32)
PAIRS(long_add)
PAIRS(long_subtract)
PAIRS(long_and)
PAIRS(long_exclusive)

/* Triples are dear to compile, so there are only those that save most. */
#define EACH_BEGINNING(X) X(long_move, long_move) X(long_push, long_push) X(long_pop, long_pop)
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
