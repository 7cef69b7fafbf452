/* cpu/x86/x86_jump.c - jumps, calls and returns, near and far, and interrupts by instruction. */
#include "cpu/x86/x86_functions.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_system.h"

/* SDM Vol. 2, JMP: with 16-bit operands the upper half is cleared; beyond the limit is #GP(0). */
static bool go(struct x86 *cpu, uint64_t eip, const struct x86_op *op)
{
    eip &= x86_mask(x86_operand_bytes(op));
    if (x86_in_64_bit_mode(cpu) ? !guest_is_canonical(eip) : eip > cpu->segments[X86_CS].limit) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    cpu->eip = eip;
    return true;
}

bool x86_jump_near(struct x86 *cpu, const struct x86_op *op)
{
    return go(cpu, cpu->eip + x86_immediate(op), op);
}

bool x86_jump_if(struct x86 *cpu, const struct x86_op *op)
{
    return x86_condition(cpu, x86_variant(op)) ? x86_jump_near(cpu, op) : true;
}

bool x86_jump_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t target;
    return x86_get_rm(cpu, op, x86_operand_bytes(op), &target) && go(cpu, target, op);
}

/* Processors push first, and then look where they go. */
static bool call(struct x86 *cpu, const struct x86_op *op, uint64_t target)
{
    uint64_t stack = cpu->r[X86_ESP];
    if (!x86_push(cpu, x86_operand_bytes(op), cpu->eip)) {
        return false;
    }
    if (!go(cpu, target, op)) {
        cpu->r[X86_ESP] = stack;
        return false;
    }
    return true;
}

bool x86_call_near(struct x86 *cpu, const struct x86_op *op)
{
    return call(cpu, op, cpu->eip + x86_immediate(op));
}

bool x86_call_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t target;
    return x86_get_rm(cpu, op, x86_operand_bytes(op), &target) && call(cpu, op, target);
}

bool x86_return_near(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t target;
    if (!x86_pop(cpu, 0, bytes, &target) || !go(cpu, target, op)) {
        return false;
    }
    x86_release(cpu, bytes + (op->immediate & 0xffff));
    return true;
}

/* ---- by CX -------------------------------------------------------------------------------------------------------------------------- */

bool x86_loop(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_address_bytes(cpu, op);
    uint64_t count = x86_get(cpu, X86_ECX, bytes) - 1;
    bool more = count != 0;
    bool taken = more && (x86_variant(op) == 2 || x86_zero(cpu) == (x86_variant(op) == 1));
    if (taken && !x86_jump_near(cpu, op)) {
        return false;
    }
    x86_put(cpu, X86_ECX, bytes, count);
    return true;
}

bool x86_jump_if_cx_zero(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_address_bytes(cpu, op);
    return x86_get(cpu, X86_ECX, bytes) == 0 ? x86_jump_near(cpu, op) : true;
}

/* ---- far ------------------------------------------------------------------------------------------------------------------------------- */

/* The immediate is the offset, the displacement the selector. */
bool x86_jump_far_imm(struct x86 *cpu, const struct x86_op *op)
{
    return x86_jump_far(cpu, (uint16_t)op->displacement, op->immediate, x86_operand_bytes(op));
}

bool x86_call_far_imm(struct x86 *cpu, const struct x86_op *op)
{
    return x86_call_far(cpu, (uint16_t)op->displacement, op->immediate, x86_operand_bytes(op));
}

static bool read_far(struct x86 *cpu, const struct x86_op *op, uint64_t *selector, uint64_t *offset)
{
    uint32_t bytes = x86_operand_bytes(op);
    return x86_get_rm(cpu, op, bytes, offset) && x86_get_behind(cpu, op, bytes, 2, selector);
}

bool x86_jump_far_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t selector, offset;
    return read_far(cpu, op, &selector, &offset) &&
           x86_jump_far(cpu, (uint16_t)selector, offset, x86_operand_bytes(op));
}

bool x86_call_far_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t selector, offset;
    return read_far(cpu, op, &selector, &offset) &&
           x86_call_far(cpu, (uint16_t)selector, offset, x86_operand_bytes(op));
}

bool x86_return_far_op(struct x86 *cpu, const struct x86_op *op)
{
    return x86_return_far(cpu, x86_operand_bytes(op), (uint16_t)op->immediate);
}

/* ---- interrupts -------------------------------------------------------------------------------------------------------------------------- */

/* A fault on the way may have ended in a shutdown. */
static bool interrupt(struct x86 *cpu, enum x86_event event, uint8_t vector)
{
    uint32_t intercept = event == X86_INT_N   ? SVM_INT_N
                         : event == X86_INT_1 ? SVM_ICEBP
                                              : SVM_EXCEPTION + (uint32_t)vector;
    if (!svm_allows(cpu, intercept)) {
        return false;
    }
    x86_deliver(cpu, event, vector);
    cpu->attention |= cpu->shutdown;
    return true;
}

bool x86_int3(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return interrupt(cpu, X86_INT_3_OR_INTO, X86_BP);
}

bool x86_int_imm(struct x86 *cpu, const struct x86_op *op)
{
    return interrupt(cpu, X86_INT_N, (uint8_t)op->immediate);
}

bool x86_into(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return !x86_overflow(cpu) || interrupt(cpu, X86_INT_3_OR_INTO, X86_OF_TRAP);
}

bool x86_int1(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return interrupt(cpu, X86_INT_1, X86_DB);
}

bool x86_iret_op(struct x86 *cpu, const struct x86_op *op)
{
    bool done = svm_allows(cpu, SVM_IRET) && x86_iret(cpu, x86_operand_bytes(op));
    x86_flags_loaded(cpu);
    return done;
}
