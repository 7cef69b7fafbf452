#include "cpu/x86/x86_descriptor.h"

#include "cpu/little_endian.h"
#include "cpu/x86/x86_op.h"
#include "sim/assert.h"

bool x86_fault_selector(struct x86 *cpu, enum x86_vector vector, uint16_t selector,
                        uint32_t external)
{
    return x86_fault_code(cpu, vector, (selector & 0xfffcu) | external);
}

bool x86_descriptor_fetch(struct x86 *cpu, struct x86_descriptor *descriptor)
{
    const uint8_t *known = x86_known(cpu, descriptor->linear, 8, GUEST_READ, false);
    descriptor->upper = 0;
    if (known != NULL) {
        descriptor->low = get_le32(known);
        descriptor->high = get_le32(known + 4);
        return true;
    }
    return x86_read32(cpu, descriptor->linear, 4, false, &descriptor->low) &&
           x86_read32(cpu, descriptor->linear + 4, 4, false, &descriptor->high);
}

bool x86_descriptor_find(struct x86 *cpu, uint16_t selector, bool *inside,
                         struct x86_descriptor *out)
{
    uint64_t base = cpu->gdt.base;
    uint32_t limit = cpu->gdt.limit;
    bool usable = true;
    if (x86_selector_local(selector)) {
        const struct x86_segment *ldt = &cpu->segments[X86_LDTR];
        base = ldt->base;
        limit = ldt->limit;
        usable = (ldt->attributes & X86_SEGMENT_PRESENT) != 0;
    }
    uint32_t offset = selector & 0xfff8u;
    *inside = usable && offset + 7 <= limit;
    if (!*inside) {
        return true;
    }
    out->selector = selector;
    out->linear = (base + offset) & cpu->linear_mask;
    return x86_descriptor_fetch(cpu, out);
}

bool x86_descriptor_read(struct x86 *cpu, uint16_t selector, enum x86_vector vector,
                         uint32_t external, struct x86_descriptor *out)
{
    bool inside;
    if (!x86_descriptor_find(cpu, selector, &inside, out)) {
        return false;
    }
    return inside || x86_fault_selector(cpu, vector, selector, external);
}

bool x86_descriptor_read_upper(struct x86 *cpu, struct x86_descriptor *descriptor)
{
    struct x86_descriptor second;
    bool inside = false;
    if (!x86_in_long_mode(cpu)) {
        return true;
    }
    if (descriptor->selector < 0xfff8 &&
        !x86_descriptor_find(cpu, descriptor->selector + 8, &inside, &second)) {
        return false;
    }
    if (!inside || x86_descriptor_type(&second) != 0 ||
        !guest_is_canonical((uint64_t)second.low << 32)) {
        return x86_fault_selector(cpu, X86_GP, descriptor->selector, 0);
    }
    descriptor->upper = second.low;
    return true;
}

bool x86_descriptor_can_mark(struct x86 *cpu, const struct x86_descriptor *descriptor)
{
    bool marked = x86_descriptor_type(descriptor) >= X86_SEGMENT_MEMORY &&
                  x86_descriptor_has(descriptor, X86_SEGMENT_ACCESSED);
    return marked || x86_probe(cpu, descriptor->linear + 5, 1, GUEST_WRITE, false);
}

static void write_type(struct x86 *cpu, struct x86_descriptor *descriptor, uint32_t high)
{
    descriptor->high = high;
    x86_write_probed(cpu, descriptor->linear + 5, 1, false, high >> 8 & 0xff);
}

void x86_descriptor_mark(struct x86 *cpu, struct x86_descriptor *descriptor)
{
    SIM_ASSERT(x86_descriptor_has(descriptor, X86_SEGMENT_MEMORY));
    if (!x86_descriptor_has(descriptor, X86_SEGMENT_ACCESSED)) {
        write_type(cpu, descriptor, descriptor->high | X86_SEGMENT_ACCESSED << 8);
        const uint8_t *known = x86_known(cpu, descriptor->linear, 8, GUEST_READ, false);
        if (known != NULL && (known[5] & X86_SEGMENT_ACCESSED) == 0) {
            cpu->fixed_descriptor = known;
        }
    }
}

void x86_descriptor_set_busy(struct x86 *cpu, struct x86_descriptor *descriptor, bool busy)
{
    uint32_t bit = X86_TYPE_BUSY << 8;
    write_type(cpu, descriptor, busy ? descriptor->high | bit : descriptor->high & ~bit);
}

void x86_descriptor_expand(const struct x86_descriptor *descriptor, uint16_t selector,
                           struct x86_segment *out)
{
    uint32_t attributes = x86_descriptor_attributes(descriptor);
    out->base = (uint64_t)descriptor->upper << 32 | descriptor->low >> 16 |
                (descriptor->high & 0xff) << 16 | (descriptor->high & 0xff000000);
    out->limit = x86_descriptor_limit(descriptor);
    out->selector = selector;
    out->attributes = (uint16_t)(attributes & X86_SEGMENT_MEMORY ? attributes | X86_SEGMENT_ACCESSED
                                                                 : attributes);
}

void x86_segment_set_real(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector)
{
    struct x86_segment *target = &cpu->segments[segment];
    target->selector = selector;
    target->base = (uint32_t)selector << 4;
    uint32_t kept = target->attributes & (X86_SEGMENT_BIG | X86_SEGMENT_GRANULAR);
    target->attributes = (uint16_t)(kept | X86_SEGMENT_PRESENT | X86_SEGMENT_MEMORY |
                                    X86_SEGMENT_WRITABLE | X86_SEGMENT_ACCESSED);
}

void x86_segment_set_vm86(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector)
{
    cpu->segments[segment] = (struct x86_segment){
        .base = (uint32_t)selector << 4,
        .limit = 0xffff,
        .selector = selector,
        .attributes = X86_SEGMENT_PRESENT | X86_SEGMENT_DPL | X86_SEGMENT_MEMORY |
                      X86_SEGMENT_WRITABLE | X86_SEGMENT_ACCESSED,
    };
}

void x86_segment_set_null(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector)
{
    cpu->segments[segment].selector = selector;
    cpu->segments[segment].attributes = 0;
}

struct x86_segment x86_segment_flat(uint32_t selector, uint32_t kind)
{
    uint32_t attributes = X86_SEGMENT_PRESENT | X86_SEGMENT_MEMORY | X86_SEGMENT_ACCESSED |
                          X86_SEGMENT_WRITABLE | X86_SEGMENT_GRANULAR | kind | (selector & 3) << 5;
    return (struct x86_segment){0, UINT32_MAX, (uint16_t)selector, (uint16_t)attributes};
}

bool x86_segment_holds(const struct x86_segment *segment, uint32_t offset, uint32_t bytes)
{
    uint32_t last = offset + bytes - 1;
    if (last < offset || !(segment->attributes & X86_SEGMENT_PRESENT)) {
        return false;
    }
    uint32_t kind = segment->attributes & (X86_SEGMENT_CODE | X86_SEGMENT_EXPAND_DOWN);
    if (kind != X86_SEGMENT_EXPAND_DOWN) {
        return last <= segment->limit;
    }
    return offset > segment->limit &&
           last <= (segment->attributes & X86_SEGMENT_BIG ? UINT32_MAX : 0xffff);
}

void x86_enter_paragraph(struct x86 *cpu, uint16_t selector, uint64_t eip)
{
    if (cpu->eflags & X86_VM) {
        x86_segment_set_vm86(cpu, X86_CS, selector);
    } else {
        x86_segment_set_real(cpu, X86_CS, selector);
    }
    cpu->eip = eip;
    x86_update_mode(cpu);
}

/* ---- stacks ------------------------------------------------------------------------------------------------------------ */

static uint64_t stack_mask(const struct x86_stack *stack)
{
    return stack->is_64                                  ? UINT64_MAX
           : stack->segment.attributes & X86_SEGMENT_BIG ? UINT32_MAX
                                                         : 0xffff;
}

static uint64_t stack_linear(const struct x86_stack *stack, uint64_t offset)
{
    return stack->is_64 ? offset : (uint32_t)(stack->segment.base + offset);
}

struct x86_stack x86_stack_present(const struct x86 *cpu, uint32_t external)
{
    return (struct x86_stack){
        .segment = cpu->segments[X86_SS],
        .esp = cpu->r[X86_ESP],
        .is_64 = x86_in_64_bit_mode(cpu),
        .cpl = cpu->cpl,
        .code = external,
    };
}

struct x86_segment x86_stack_null(uint32_t cpl)
{
    return (struct x86_segment){.selector = (uint16_t)cpl, .attributes = (uint16_t)(cpl << 5)};
}

void x86_stack_switch(struct x86 *cpu, struct x86_stack *stack)
{
    if (!x86_selector_null(stack->segment.selector)) {
        x86_descriptor_mark(cpu, &stack->descriptor);
    }
    cpu->segments[X86_SS] = stack->segment;
}

/* SDM Vol. 3, "Task Management in 64-bit Mode": RSP0 is at offset 4, IST1 at 36. */
bool x86_stack_of_long_gate(struct x86 *cpu, uint32_t cpl, uint32_t ist, uint32_t external,
                            struct x86_stack *out)
{
    const struct x86_segment *task = &cpu->segments[X86_TR];
    uint32_t offset = ist != 0 ? 28 + 8 * ist : 4 + 8 * cpl;
    *out = x86_stack_present(cpu, external);
    out->is_64 = true;
    if (cpl < cpu->cpl) {
        out->segment = x86_stack_null(cpl);
        out->cpl = cpl;
    } else if (ist == 0) {
        out->esp &= x86_in_64_bit_mode(cpu) ? UINT64_MAX : UINT32_MAX;
        return true;
    }
    if (!(task->attributes & X86_SEGMENT_PRESENT) || offset + 7 > task->limit) {
        return x86_fault_selector(cpu, X86_TS, task->selector, external);
    }
    return x86_read(cpu, task->base + offset, 8, false, &out->esp);
}

/* ESP and SS of the ring: of 32 bits from offset 4 on, of 16 bits from offset 2 on. */
static bool read_stack_pointer(struct x86 *cpu, uint32_t cpl, uint32_t external, uint64_t *esp,
                               uint32_t *selector)
{
    const struct x86_segment *task = &cpu->segments[X86_TR];
    uint32_t bytes = task->attributes & X86_TYPE_32 ? 4 : 2;
    uint32_t offset = bytes + cpl * 2 * bytes;
    if (!(task->attributes & X86_SEGMENT_PRESENT) || offset + bytes + 1 > task->limit) {
        return x86_fault_selector(cpu, X86_TS, task->selector, external);
    }
    return x86_read(cpu, task->base + offset, bytes, false, esp) &&
           x86_read32(cpu, task->base + offset + bytes, 2, false, selector);
}

bool x86_stack_of_ring(struct x86 *cpu, uint32_t cpl, uint32_t external, struct x86_stack *out)
{
    uint32_t selector;
    if (!read_stack_pointer(cpu, cpl, external, &out->esp, &selector)) {
        return false;
    }
    uint16_t ss = (uint16_t)selector;
    if (x86_selector_null(ss)) {
        return x86_fault_code(cpu, X86_TS, external);
    }
    if (!x86_descriptor_read(cpu, ss, X86_TS, external, &out->descriptor)) {
        return false;
    }
    if (x86_selector_rpl(ss) != cpl || x86_descriptor_dpl(&out->descriptor) != cpl ||
        !x86_descriptor_is_writable(&out->descriptor)) {
        return x86_fault_selector(cpu, X86_TS, ss, external);
    }
    if (!x86_descriptor_has(&out->descriptor, X86_SEGMENT_PRESENT)) {
        return x86_fault_selector(cpu, X86_SS_FAULT, ss, external);
    }
    x86_descriptor_expand(&out->descriptor, ss, &out->segment);
    out->cpl = cpl;
    out->code = (ss & 0xfffcu) | external;
    return x86_descriptor_can_mark(cpu, &out->descriptor);
}

static bool has_room(struct x86 *cpu, const struct x86_stack *stack, uint64_t offset,
                     uint32_t bytes)
{
    if (stack->is_64 ? !guest_is_canonical(offset) || !guest_is_canonical(offset + bytes - 1)
                     : !x86_segment_holds(&stack->segment, (uint32_t)offset, bytes)) {
        return x86_fault_code(cpu, X86_SS_FAULT, stack->code);
    }
    return x86_probe(cpu, stack_linear(stack, offset), bytes, GUEST_WRITE, stack->cpl == 3);
}

bool x86_frame_fits(struct x86 *cpu, const struct x86_stack *stack, const struct x86_frame *frame)
{
    SIM_ASSERT(frame->count > 0 && frame->count <= X86_FRAME_VALUES);
    uint32_t bytes = frame->count * frame->bytes;
    uint64_t mask = stack_mask(stack);
    uint64_t last = (stack->esp - 1) & mask, first = (stack->esp - bytes) & mask;
    if (last - first == bytes - 1) {
        return has_room(cpu, stack, first, bytes);
    }
    /* The stack pointer passes 0 within the frame: each value has to fit by itself. */
    for (uint32_t i = 1; i <= frame->count; i++) {
        if (!has_room(cpu, stack, (stack->esp - i * frame->bytes) & mask, frame->bytes)) {
            return false;
        }
    }
    return true;
}

void x86_frame_push(struct x86 *cpu, struct x86_stack *stack, const struct x86_frame *frame)
{
    uint64_t mask = stack_mask(stack), top = stack->esp & mask;
    for (uint32_t i = 0; i < frame->count; i++) {
        top = (top - frame->bytes) & mask;
        x86_write_probed(cpu, stack_linear(stack, top), frame->bytes, stack->cpl == 3,
                         frame->values[i]);
    }
    stack->esp = (stack->esp & ~mask) | top;
}

bool x86_stack_peek(struct x86 *cpu, uint32_t above, uint32_t bytes, uint32_t count,
                    uint64_t *values)
{
    for (uint32_t i = 0; i < count; i++) {
        if (!x86_pop(cpu, above + i * bytes, bytes, &values[i])) {
            return false;
        }
    }
    return true;
}

/* ---- code -------------------------------------------------------------------------------------------------------------- */

bool x86_target_ready(struct x86 *cpu, const struct x86_target *target, uint32_t external)
{
    const struct x86_descriptor *code = &target->descriptor;
    bool is_64 = x86_descriptor_is_64(cpu, code);
    if (x86_in_long_mode(cpu) && x86_descriptor_has(code, X86_SEGMENT_LONG) && !is_64) {
        return x86_fault_selector(cpu, X86_GP, code->selector, external);
    }
    if (is_64 ? !guest_is_canonical(target->eip) : target->eip > x86_descriptor_limit(code)) {
        return x86_fault_code(cpu, X86_GP, external);
    }
    return x86_descriptor_can_mark(cpu, &target->descriptor);
}

void x86_target_enter(struct x86 *cpu, struct x86_target *target)
{
    SIM_ASSERT(x86_descriptor_is_code(&target->descriptor));
    x86_descriptor_mark(cpu, &target->descriptor);
    uint16_t selector = (uint16_t)((target->descriptor.selector & 0xfffcu) | target->cpl);
    x86_descriptor_expand(&target->descriptor, selector, &cpu->segments[X86_CS]);
    cpu->cpl = (uint8_t)target->cpl;
    cpu->eip = target->eip;
    x86_update_mode(cpu);
}
