/* cpu/x86/x86_stack.c - PUSH, POP and their relatives in all sizes of operand and stack. */
#include "cpu/x86/x86_functions.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_system.h"

bool x86_push_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    return x86_push(cpu, bytes, x86_get(cpu, x86_rm(op), bytes));
}

bool x86_push_imm(struct x86 *cpu, const struct x86_op *op)
{
    return x86_push(cpu, x86_operand_bytes(op), x86_immediate(op));
}

bool x86_push_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    return x86_get_rm(cpu, op, bytes, &value) && x86_push(cpu, bytes, value);
}

/* Moves the stack by the operand's size, and writes 16 bits: the upper half stays as it was (SDM Vol. 2, PUSH). */
bool x86_push_segment(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t before = cpu->r[X86_ESP];
    uint32_t selector = cpu->segments[x86_variant(op)].selector;
    if (bytes != 4) {
        return x86_push(cpu, bytes, selector);
    }
    x86_release(cpu, (uint64_t)-2);
    if (!x86_push(cpu, 2, selector)) {
        cpu->r[X86_ESP] = before;
        return false;
    }
    return true;
}

bool x86_pop_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_pop(cpu, 0, bytes, &value)) {
        return false;
    }
    x86_release(cpu, bytes);
    x86_put(cpu, x86_rm(op), bytes, value);
    return true;
}

/* An address by ESP is that after the pop (SDM Vol. 2, POP). */
bool x86_pop_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value, before = cpu->r[X86_ESP];
    if (!x86_pop(cpu, 0, bytes, &value)) {
        return false;
    }
    x86_release(cpu, bytes);
    if (!x86_put_rm(cpu, op, bytes, value)) {
        cpu->r[X86_ESP] = before;
        return false;
    }
    return true;
}

bool x86_pop_segment(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t segment = x86_variant(op), stack_bytes = x86_stack_bytes(cpu);
    uint64_t selector, before = cpu->r[X86_ESP];
    if (!x86_pop(cpu, 0, 2, &selector) ||
        !x86_load_segment(cpu, (enum x86_segment_register)segment, (uint16_t)selector)) {
        return false;
    }
    /* The stack that was popped from moves, whatever POP SS has made of it. */
    x86_put(cpu, X86_ESP, stack_bytes, before + x86_operand_bytes(op));
    if (segment == X86_SS) {
        cpu->shadow = cpu->stack_loaded = true;
        cpu->attention = true;
    }
    return true;
}

bool x86_pusha(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t before = cpu->r[X86_ESP];
    for (uint32_t i = 0; i < 8; i++) {
        uint64_t value = i == X86_ESP ? before : cpu->r[i];
        if (!x86_push(cpu, bytes, value)) {
            cpu->r[X86_ESP] = before;
            return false;
        }
    }
    return true;
}

bool x86_popa(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t values[8];
    for (uint32_t i = 0; i < 8; i++) {
        if (!x86_pop(cpu, i * bytes, bytes, &values[7 - i])) {
            return false;
        }
    }
    x86_release(cpu, 8 * bytes);
    for (uint32_t i = 0; i < 8; i++) {
        if (i != X86_ESP) {
            x86_put(cpu, i, bytes, values[i]);
        }
    }
    return true;
}

bool x86_pushf_op(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t value;
    bool wide = (op->form & X86_FORM_WIDE) != 0;
    return svm_allows(cpu, SVM_PUSHF) && x86_pushf(cpu, wide, &value) &&
           x86_push(cpu, x86_operand_bytes(op), value);
}

bool x86_popf_op(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!svm_allows(cpu, SVM_POPF) || !x86_pop(cpu, 0, bytes, &value) ||
        !x86_popf(cpu, bytes >= 4, (uint32_t)value)) {
        return false;
    }
    x86_release(cpu, bytes);
    x86_flags_loaded(cpu);
    return true;
}

/* Frame pointers of the enclosing procedures, from the old frame to the new one. */
static bool copy_frames(struct x86 *cpu, uint32_t bytes, uint32_t levels, uint64_t frame)
{
    uint64_t from = cpu->r[X86_EBP];
    for (uint32_t i = 1; i < levels; i++) {
        uint64_t value, linear;
        from -= bytes;
        uint64_t offset = from & x86_mask(x86_stack_bytes(cpu));
        if (!x86_segment_address(cpu, X86_SS, offset, bytes, GUEST_READ, &linear) ||
            !x86_read(cpu, linear, bytes, cpu->cpl == 3, &value) || !x86_push(cpu, bytes, value)) {
            return false;
        }
    }
    return levels == 0 || x86_push(cpu, bytes, frame);
}

/* The immediate: bytes to reserve in bits 15:0, nesting level in bits 23:16. */
bool x86_enter(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t before = cpu->r[X86_ESP], linear;
    if (!x86_push(cpu, bytes, cpu->r[X86_EBP])) {
        return false;
    }
    uint64_t frame = cpu->r[X86_ESP];
    bool done = copy_frames(cpu, bytes, op->immediate >> 16 & 31, frame);
    if (done) {
        x86_release(cpu, UINT64_C(0) - (op->immediate & 0xffff));
        uint64_t top = x86_get(cpu, X86_ESP, x86_stack_bytes(cpu));
        /* The new top must be a place to write to (SDM Vol. 2, ENTER). */
        done = x86_segment_address(cpu, X86_SS, top, bytes, GUEST_WRITE, &linear) &&
               x86_probe(cpu, linear, bytes, GUEST_WRITE, cpu->cpl == 3);
    }
    if (!done) {
        cpu->r[X86_ESP] = before;
        return false;
    }
    x86_put(cpu, X86_EBP, bytes, frame);
    return true;
}

bool x86_leave_op(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t before = cpu->r[X86_ESP], value;
    x86_put(cpu, X86_ESP, x86_stack_bytes(cpu), cpu->r[X86_EBP]);
    if (!x86_pop(cpu, 0, bytes, &value)) {
        cpu->r[X86_ESP] = before;
        return false;
    }
    x86_release(cpu, bytes);
    x86_put(cpu, X86_EBP, bytes, value);
    return true;
}
