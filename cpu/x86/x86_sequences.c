/* cpu/x86/x86_sequences.c - what each step does, and the functions that run sequences of them. */
#include "cpu/x86/x86_joining.h"

#define EACH_STEP      X86_EACH_STEP
#define LOOK_AHEAD(op) (void)(op)

/* ---- straight steps: a miss returns false and changes nothing; `search` is for x86_hits ---- */

/* MOV of a register or a constant, LEA without an index, NOP. */
STEP(move)
{
    cpu->r[op->b] = X86_R32(op->base) + op->displacement;
    return true;
}

STEP(address)
{
    X86_LINEAR_INDEX;
    cpu->r[op->b] = linear;
    return true;
}

/* MOVZX of a register. */
STEP(extend)
{
    cpu->r[op->b] = X86_R32(op->a) & op->immediate;
    return true;
}

STEP(push)
{
    return x86_try_push(cpu, X86_R32(op->b), search);
}

STEP(pop)
{
    uint32_t top = X86_R32(X86_ESP);
    if (!x86_hits(cpu, &cpu->stack_hint, top, 4, GUEST_READ, search)) {
        return false;
    }
    cpu->r[X86_ESP] = top + 4;
    cpu->r[op->b] = X86_AT(32, cpu->stack_hint, top);
    return true;
}

/* Defines a load and a store. The stored value is register plus immediate, one of which is 0. */
#define LOAD_AND_STORE(load, store, bits, address)                                                 \
    STEP(load)                                                                                     \
    {                                                                                              \
        address;                                                                                   \
        if (!x86_hits(cpu, &op->hint, linear, (bits) / 8, GUEST_READ, search)) {                   \
            return false;                                                                          \
        }                                                                                          \
        cpu->r[op->b] = X86_AT(bits, op->hint, linear);                                            \
        return true;                                                                               \
    }                                                                                              \
    STEP(store)                                                                                    \
    {                                                                                              \
        address;                                                                                   \
        if (!x86_hits(cpu, &op->hint, linear, (bits) / 8, GUEST_WRITE, search)) {                  \
            return false;                                                                          \
        }                                                                                          \
        X86_AT(bits, op->hint, linear) = (uint##bits##_t)(X86_R32(op->b) + op->immediate);         \
        return true;                                                                               \
    }
LOAD_AND_STORE(load, store, 32, X86_LINEAR_BASE)
LOAD_AND_STORE(load_indexed, store_indexed, 32, X86_LINEAR_INDEX)
LOAD_AND_STORE(load_byte, store_byte, 8, X86_LINEAR_INDEX)

static X86_INLINE bool put_result(struct x86 *cpu, const struct x86_op *op, uint32_t result,
                                  enum x86_lazy kind, bool flags)
{
    uint32_t before = X86_R32(op->b);
    cpu->r[op->b] = result;
    if (flags) {
        x86_lazy_set(cpu, kind, result, before);
    }
    return true;
}

STEP(add)
{
    return put_result(cpu, op, X86_R32(op->b) + X86_R32(op->a), X86_LAZY_ADD32, flags);
}

/* ADD and SUB of a constant. The displacement is the kind of flags. */
STEP(advance)
{
    return put_result(cpu, op, X86_R32(op->b) + op->immediate, (enum x86_lazy)op->displacement,
                      flags);
}

STEP(subtract)
{
    return put_result(cpu, op, X86_R32(op->b) - X86_R32(op->a), X86_LAZY_SUB32, flags);
}

STEP(exclusive)
{
    return put_result(cpu, op, X86_R32(op->b) ^ X86_R32(op->a), X86_LAZY_LOGIC32, flags);
}

/* AND, OR and XOR with a constant. */
STEP(mask)
{
    return put_result(cpu, op, (X86_R32(op->b) & op->immediate) ^ op->displacement,
                      X86_LAZY_LOGIC32, flags);
}

STEP(multiply)
{
    uint32_t to = op->b;
    cpu->r[to] = x86_multiplied(cpu, X86_R32(to), X86_R32(op->a), flags);
    return true;
}

STEP(shift_left)
{
    uint32_t to = op->b;
    cpu->r[to] = x86_shifted_left(cpu, X86_R32(to), op->immediate, flags);
    return true;
}

STEP(shift_right)
{
    uint32_t to = op->b;
    cpu->r[to] = x86_shifted_right(cpu, X86_R32(to), op->immediate, flags);
    return true;
}

/* ROL and ROR by more than 1, as a rotation to the left. The displacement is the bit that CF takes. */
STEP(rotate)
{
    uint32_t value = X86_R32(op->b),
             result = value << op->immediate | value >> (32 - op->immediate);
    cpu->r[op->b] = result;
    if (flags) {
        x86_set_carry(cpu, (result & op->displacement) != 0);
    }
    return true;
}

/* ---- steps as the last one of a sequence, and alone ---- */

/* The steps that set all flags and cannot miss (Q3). */

static const uint64_t replace_flags =
    BIT(add) | BIT(advance) | BIT(subtract) | BIT(exclusive) | BIT(mask) | BIT(multiply) |
    BIT(shift_left) | BIT(shift_right) | BIT(if_range) | BIT(if_equal) | BIT(if_unequal) |
    BIT(if_below) | BIT(if_not_below) | BIT(loop_if_range) | BIT(loop_if_unequal) |
    BIT(loop_if_not_zero);

X86_STRAIGHT_STEPS(STRAIGHT, _)

/* Defines a step for two operations: a CMP and the jump after it. x86_fuse explains the
 * conditions. */
#define COMPARE(name, right, holds)                                                                \
    LAST(name)                                                                                     \
    {                                                                                              \
        uint32_t a = X86_R32(op->b), b = (right);                                                  \
        bool taken = (holds);                                                                      \
        x86_lazy_set(cpu, X86_LAZY_SUB32, a - b, a);                                               \
        op++;                                                                                      \
        if (taken) {                                                                               \
            X86_JUMP;                                                                              \
        }                                                                                          \
        X86_NEXT;                                                                                  \
    }
COMPARE(if_range, op->immediate, a - op->displacement < op[1].immediate)
COMPARE(if_equal, X86_R32(op->a), a == b)
COMPARE(if_unequal, X86_R32(op->a), a != b)
COMPARE(if_below, X86_R32(op->a), (a ^ op->immediate) < (b ^ op->immediate))
COMPARE(if_not_below, X86_R32(op->a), (a ^ op->immediate) >= (b ^ op->immediate))

LAST(if_zero)
{
    if (x86_zero(cpu)) {
        X86_JUMP;
    }
    X86_NEXT;
}

LAST(if_not_zero)
{
    if (!x86_zero(cpu)) {
        X86_JUMP;
    }
    X86_NEXT;
}

LAST(jump)
{
    X86_JUMP_END;
}

/* The usual ends of loops count as one step, so that more of a short loop fits into one sequence. */
#define LOOP(test)                                                                                 \
    LAST(loop_##test)                                                                              \
    {                                                                                              \
        RUN(advance, test);                                                                        \
        X86_TAIL return last_##test(cpu, op);                                                      \
    }
LOOP(if_range)
LOOP(if_unequal)
LOOP(if_not_zero)
static const uint8_t loops[X86_STEPS] = {
    [X86_STEP_if_range] = X86_STEP_loop_if_range,
    [X86_STEP_if_unequal] = X86_STEP_loop_if_unequal,
    [X86_STEP_if_not_zero] = X86_STEP_loop_if_not_zero,
};

/* The displacement is the return address. */
LAST(call)
{
    X86_UNLESS(x86_try_push(cpu, op->displacement, true), x86_op_miss_jump);
    X86_JUMP_ACROSS(0);
}

/* The immediate is the number of bytes to release beside the address. */
LAST(ret)
{
    uint32_t top = X86_R32(X86_ESP);
    X86_UNLESS(x86_hits(cpu, &cpu->stack_hint, top, 4, GUEST_READ, true), x86_op_miss_jump);
    cpu->r[X86_ESP] = top + 4 + op->immediate;
    X86_GOTO(X86_AT(32, cpu->stack_hint, top));
}

X86_JUMPING_STEPS(JUMPING, _)

/* ---- sequences: for each beginning, a row with a function for each last step ---- */

/* A macro cannot be expanded within itself, so the straight steps are listed again. */
PAIRS(move)
PAIRS(address)
PAIRS(extend)
PAIRS(push)
PAIRS(pop)
PAIRS(load)
PAIRS(load_indexed)
PAIRS(load_byte)
PAIRS(store)
PAIRS(store_indexed)
PAIRS(store_byte)
PAIRS(add)
PAIRS(advance)
PAIRS(subtract)
PAIRS(exclusive)
PAIRS(mask)
PAIRS(multiply)
PAIRS(shift_left)
PAIRS(shift_right)
PAIRS(rotate)

/* Triples begin with two of the most frequent steps, or with a function's pushes or pops. */
/* clang-format off */
#define EACH_BEGINNING(X) \
    X(move, move)  X(move, load)  X(move, store)  X(move, advance) \
    X(load, move)  X(load, load)  X(load, store)  X(advance, advance) \
    X(store, load) X(store, store) X(store, advance) X(load, advance) \
    X(push, push)  X(push, move)  X(pop, pop)
/* clang-format on */

EACH_BEGINNING(TRIPLES)

SEQUENCE_TABLES(X86_STRAIGHT_STEPS, EACH_BEGINNING);

void x86_join_steps(struct x86_op *ops, uint8_t *steps, uint32_t count)
{
    for (uint32_t i = count; i-- > 0;) {
        if (steps[i] == X86_STEP_advance && loops[steps[i + 1]] != X86_STEP_NONE) {
            steps[i] = loops[steps[i + 1]];
        }
        if (steps[i] != X86_STEP_NONE) {
            ops[i].run = longest_sequence(&sequences, &steps[i]);
        }
    }
}
