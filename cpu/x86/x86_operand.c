/* cpu/x86/x86_operand.c - registers, addresses and the stack, for plain functions and for whatever is not flat. */
#include "cpu/x86/x86_op.h"

#include "cpu/x86/x86_descriptor.h"

uint64_t x86_get(const struct x86 *cpu, uint32_t number, uint32_t bytes)
{
    if (bytes == 1) {
        return ((const uint8_t *)cpu->r)[x86_byte_offset(number)];
    }
    return cpu->r[number % X86_REGISTERS] & x86_mask(bytes);
}

void x86_put(struct x86 *cpu, uint32_t number, uint32_t bytes, uint64_t value)
{
    uint64_t *to = &cpu->r[number % X86_REGISTERS];
    if (bytes >= 4) {
        *to = bytes == 4 ? (uint32_t)value : value;
    } else if (bytes == 2) {
        *to = *to >> 16 << 16 | (uint16_t)value;
    } else {
        *x86_byte(cpu, x86_byte_offset(number)) = (uint8_t)value;
    }
}

/* ---- memory ------------------------------------------------------------------------------------------------------------------------ */

uint64_t x86_offset(const struct x86 *cpu, const struct x86_op *op)
{
    uint64_t offset =
        cpu->r[op->base] + (cpu->r[op->index] << (op->scale & 3)) + x86_displacement(op);
    return offset & x86_mask(x86_address_bytes(cpu, op));
}

struct x86_op x86_operand_at(struct x86 *cpu, const struct x86_op *op, uint64_t offset)
{
    struct x86_op moved = *op;
    cpu->r[X86_SCRATCH] = offset;
    moved.form |= X86_FORM_MEMORY;
    moved.base = X86_SCRATCH;
    moved.index = X86_ZERO;
    moved.displacement = 0;
    return moved;
}

inline bool x86_address(struct x86 *cpu, const struct x86_op *op, uint32_t bytes,
                        enum guest_access access)
{
    enum x86_segment_register segment = (enum x86_segment_register)(op->scale >> X86_SEGMENT_SHIFT);
    cpu->linear = x86_offset(cpu, op);
    /* A flat block runs without breakpoints and alignment checks, so only an address that is not canonical can fail here. */
    if ((cpu->run_mode & X86_MODE_FLAT) != 0 && (segment == X86_DS || segment == X86_SS) &&
        cpu->linear + (UINT64_C(1) << 47) <= (UINT64_C(1) << 48) - bytes) {
        return true;
    }
    return x86_segment_address(cpu, segment, cpu->linear, bytes, access, &cpu->linear);
}

bool x86_get_rm(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint64_t *out)
{
    if ((op->form & X86_FORM_MEMORY) == 0) {
        *out = x86_get(cpu, x86_rm(op), bytes);
        return true;
    }
    return x86_address(cpu, op, bytes, GUEST_READ) &&
           x86_read(cpu, cpu->linear, bytes, cpu->cpl == 3, out);
}

bool x86_get_behind(struct x86 *cpu, const struct x86_op *op, uint32_t first, uint32_t bytes,
                    uint64_t *out)
{
    struct x86_op second = x86_operand_at(cpu, op, x86_offset(cpu, op) + first);
    return x86_get_rm(cpu, &second, bytes, out);
}

bool x86_put_rm(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint64_t value)
{
    if ((op->form & X86_FORM_MEMORY) == 0) {
        x86_put(cpu, x86_rm(op), bytes, value);
        return true;
    }
    return x86_address(cpu, op, bytes, GUEST_WRITE) &&
           x86_write(cpu, cpu->linear, bytes, cpu->cpl == 3, value);
}

bool x86_modify_rm(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint64_t *out)
{
    if ((op->form & X86_FORM_MEMORY) == 0) {
        *out = x86_get(cpu, x86_rm(op), bytes);
        return true;
    }
    bool user = cpu->cpl == 3;
    /* A read across two pages may walk again, and replace a stale entry that the probe has relied on. */
    return x86_address(cpu, op, bytes, GUEST_WRITE) &&
           x86_probe(cpu, cpu->linear, bytes, GUEST_WRITE, user) &&
           x86_read(cpu, cpu->linear, bytes, user, out) &&
           (cpu->linear % MMU_PAGE_BYTES + bytes <= MMU_PAGE_BYTES ||
            x86_probe(cpu, cpu->linear, bytes, GUEST_WRITE, user));
}

void x86_put_modified(struct x86 *cpu, const struct x86_op *op, uint32_t bytes, uint64_t value)
{
    if ((op->form & X86_FORM_MEMORY) == 0) {
        x86_put(cpu, x86_rm(op), bytes, value);
        return;
    }
    x86_write_probed(cpu, cpu->linear, bytes, cpu->cpl == 3, value);
}

/* ---- the stack ----------------------------------------------------------------------------------------------------------------------- */

static uint64_t stack_offset(const struct x86 *cpu, uint64_t offset)
{
    return offset & x86_mask(x86_stack_bytes(cpu));
}

static void set_stack_pointer(struct x86 *cpu, uint64_t offset)
{
    x86_put(cpu, X86_ESP, x86_stack_bytes(cpu), offset);
}

bool x86_push(struct x86 *cpu, uint32_t bytes, uint64_t value)
{
    uint64_t offset = stack_offset(cpu, cpu->r[X86_ESP] - bytes), linear;
    if (!x86_segment_address(cpu, X86_SS, offset, bytes, GUEST_WRITE, &linear) ||
        !x86_write(cpu, linear, bytes, cpu->cpl == 3, value)) {
        return false;
    }
    set_stack_pointer(cpu, offset);
    return true;
}

bool x86_pop(struct x86 *cpu, uint32_t at, uint32_t bytes, uint64_t *out)
{
    uint64_t offset = stack_offset(cpu, cpu->r[X86_ESP] + at), linear;
    return x86_segment_address(cpu, X86_SS, offset, bytes, GUEST_READ, &linear) &&
           x86_read(cpu, linear, bytes, cpu->cpl == 3, out);
}

void x86_release(struct x86 *cpu, uint64_t bytes)
{
    set_stack_pointer(cpu, cpu->r[X86_ESP] + bytes);
}
