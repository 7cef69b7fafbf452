#include "cpu/x86/x86_descriptor.h"
#include "cpu/x86/x86_op.h"
#include "cpu/x86/x86_system.h"

#include "sim/assert.h"

static bool has_descriptors(const struct x86 *cpu)
{
    return (cpu->cr0 & X86_CR0_PE) && !(cpu->eflags & X86_VM);
}

/* ---- real and VM86 mode -------------------------------------------------------------------------------------------------- */

static bool paragraph_target(struct x86 *cpu, uint64_t eip)
{
    return eip <= cpu->segments[X86_CS].limit || x86_fault_code(cpu, X86_GP, 0);
}

/* ---- jumps and calls through descriptors --------------------------------------------------------------------------------- */

/* What a far jump or call is about to do. */
struct far_transfer {
    bool call, by_long_gate;
    uint32_t bytes;      /* of what is pushed */
    uint32_t parameters; /* a call gate's count */
    struct x86_target target;
};

/* SDM Vol. 2, CALL and JMP, CONFORMING-CODE-SEGMENT and NONCONFORMING-CODE-SEGMENT: without a gate the ring stays. */
static bool check_direct(struct x86 *cpu, const struct x86_descriptor *code)
{
    uint16_t selector = code->selector;
    uint32_t dpl = x86_descriptor_dpl(code);
    bool allowed = x86_descriptor_has(code, X86_SEGMENT_CONFORMING)
                       ? dpl <= cpu->cpl
                       : dpl == cpu->cpl && x86_selector_rpl(selector) <= cpu->cpl;
    if (!x86_descriptor_is_code(code) || !allowed) {
        return x86_fault_selector(cpu, X86_GP, selector, 0);
    }
    return x86_descriptor_has(code, X86_SEGMENT_PRESENT) ||
           x86_fault_selector(cpu, X86_NP, selector, 0);
}

/* Gates and TSSs are used by those whose CPL and RPL their DPL allows. */
static bool check_gate(struct x86 *cpu, const struct x86_descriptor *gate)
{
    uint32_t dpl = x86_descriptor_dpl(gate);
    if (dpl < cpu->cpl || dpl < x86_selector_rpl(gate->selector)) {
        return x86_fault_selector(cpu, X86_GP, gate->selector, 0);
    }
    return x86_descriptor_has(gate, X86_SEGMENT_PRESENT) ||
           x86_fault_selector(cpu, X86_NP, gate->selector, 0);
}

/* The same, CALL-GATE: the code that the gate leads to. */
static bool check_behind_gate(struct x86 *cpu, struct far_transfer *transfer,
                              const struct x86_descriptor *gate)
{
    struct x86_descriptor *code = &transfer->target.descriptor;
    uint16_t selector = x86_gate_selector(gate);
    if (x86_selector_null(selector)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!x86_descriptor_read(cpu, selector, X86_GP, 0, code)) {
        return false;
    }
    uint32_t dpl = x86_descriptor_dpl(code);
    bool is_long = x86_in_long_mode(cpu),
         conforming = x86_descriptor_has(code, X86_SEGMENT_CONFORMING);
    bool allowed = transfer->call || conforming ? dpl <= cpu->cpl : dpl == cpu->cpl;
    if (!x86_descriptor_is_code(code) || !allowed ||
        (is_long && !x86_descriptor_is_64(cpu, code))) {
        return x86_fault_selector(cpu, X86_GP, selector, 0);
    }
    if (!x86_descriptor_has(code, X86_SEGMENT_PRESENT)) {
        return x86_fault_selector(cpu, X86_NP, selector, 0);
    }
    transfer->by_long_gate = is_long;
    transfer->bytes = is_long ? 8 : x86_descriptor_has(gate, X86_TYPE_32) ? 4 : 2;
    transfer->parameters = is_long ? 0 : gate->high & 31;
    transfer->target.eip = x86_gate_offset(gate);
    transfer->target.cpl = conforming ? cpu->cpl : dpl;
    return true;
}

/* An inner ring's frame: old SS and ESP, then the parameters as they lie on the old stack. */
static bool add_parameters(struct x86 *cpu, const struct far_transfer *transfer,
                           struct x86_frame *frame)
{
    x86_frame_add(frame, cpu->segments[X86_SS].selector);
    x86_frame_add(frame, cpu->r[X86_ESP]);
    for (uint32_t i = transfer->parameters; i > 0; i--) {
        uint64_t value;
        if (!x86_stack_peek(cpu, (i - 1) * transfer->bytes, transfer->bytes, 1, &value)) {
            return false;
        }
        x86_frame_add(frame, value);
    }
    return true;
}

static bool enter_code(struct x86 *cpu, struct far_transfer *transfer)
{
    struct x86_target *target = &transfer->target;
    if (!transfer->call) {
        if (!x86_target_ready(cpu, target, 0)) {
            return false;
        }
        x86_target_enter(cpu, target);
        return true;
    }
    struct x86_frame frame;
    x86_frame_begin(&frame, transfer->bytes);
    struct x86_stack stack = x86_stack_present(cpu, 0);
    bool inner = target->cpl < cpu->cpl;
    bool has_stack = transfer->by_long_gate
                         ? x86_stack_of_long_gate(cpu, target->cpl, 0, 0, &stack)
                         : !inner || x86_stack_of_ring(cpu, target->cpl, 0, &stack);
    if (!has_stack || (inner && !add_parameters(cpu, transfer, &frame))) {
        return false;
    }
    x86_frame_add(&frame, cpu->segments[X86_CS].selector);
    x86_frame_add(&frame, cpu->eip);
    if (!x86_frame_fits(cpu, &stack, &frame) || !x86_target_ready(cpu, target, 0)) {
        return false;
    }
    x86_frame_push(cpu, &stack, &frame);
    if (inner) {
        x86_stack_switch(cpu, &stack);
    }
    cpu->r[X86_ESP] = stack.esp;
    x86_target_enter(cpu, target);
    return true;
}

static bool switch_task(struct x86 *cpu, uint16_t selector, bool call)
{
    return x86_switch_task(cpu, selector, call ? X86_TASK_CALL : X86_TASK_JUMP, false, 0);
}

static bool transfer_far(struct x86 *cpu, uint16_t selector, uint64_t offset, uint32_t bytes,
                         bool call)
{
    struct x86_descriptor named;
    if (x86_selector_null(selector)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!x86_descriptor_read(cpu, selector, X86_GP, 0, &named)) {
        return false;
    }
    struct far_transfer transfer = {.call = call};
    uint32_t type = x86_descriptor_type(&named);
    if (x86_in_long_mode(cpu) && type < X86_SEGMENT_MEMORY && type != X86_TYPE_CALL32) {
        return x86_fault_selector(cpu, X86_GP, selector, 0);
    }
    switch (type) {
    case X86_TYPE_CALL16:
    case X86_TYPE_CALL32:
        return check_gate(cpu, &named) && x86_descriptor_read_upper(cpu, &named) &&
               check_behind_gate(cpu, &transfer, &named) && enter_code(cpu, &transfer);
    case X86_TYPE_TASK_GATE:
        return check_gate(cpu, &named) && switch_task(cpu, x86_gate_selector(&named), call);
    case X86_TYPE_TSS16:
    case X86_TYPE_TSS32:
        return check_gate(cpu, &named) && switch_task(cpu, selector, call);
    default:
        transfer.bytes = bytes;
        transfer.target = (struct x86_target){named, offset, cpu->cpl};
        return check_direct(cpu, &named) && enter_code(cpu, &transfer);
    }
}

bool x86_jump_far(struct x86 *cpu, uint16_t selector, uint64_t offset, uint32_t bytes)
{
    uint64_t eip = offset & x86_mask(bytes);
    if (has_descriptors(cpu)) {
        return transfer_far(cpu, selector, eip, bytes, false);
    }
    if (!paragraph_target(cpu, eip)) {
        return false;
    }
    x86_enter_paragraph(cpu, selector, eip);
    return true;
}

bool x86_call_far(struct x86 *cpu, uint16_t selector, uint64_t offset, uint32_t bytes)
{
    uint64_t eip = offset & x86_mask(bytes);
    if (has_descriptors(cpu)) {
        return transfer_far(cpu, selector, eip, bytes, true);
    }
    struct x86_stack stack = x86_stack_present(cpu, 0);
    struct x86_frame frame;
    x86_frame_begin(&frame, bytes);
    x86_frame_add(&frame, cpu->segments[X86_CS].selector);
    x86_frame_add(&frame, cpu->eip);
    if (!x86_frame_fits(cpu, &stack, &frame) || !paragraph_target(cpu, eip)) {
        return false;
    }
    x86_frame_push(cpu, &stack, &frame);
    cpu->r[X86_ESP] = stack.esp;
    x86_enter_paragraph(cpu, selector, eip);
    return true;
}

/* ---- returns ------------------------------------------------------------------------------------------------------------- */

/* SDM Vol. 2, RET and IRET: the code that is returned to. Its ring is the selector's RPL, never an inner one. */
static bool check_return_code(struct x86 *cpu, uint16_t selector, struct x86_descriptor *code)
{
    if (x86_selector_null(selector)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!x86_descriptor_read(cpu, selector, X86_GP, 0, code)) {
        return false;
    }
    uint32_t rpl = x86_selector_rpl(selector), dpl = x86_descriptor_dpl(code);
    bool allowed = x86_descriptor_has(code, X86_SEGMENT_CONFORMING) ? dpl <= rpl : dpl == rpl;
    if (!x86_descriptor_is_code(code) || rpl < cpu->cpl || !allowed) {
        return x86_fault_selector(cpu, X86_GP, selector, 0);
    }
    return x86_descriptor_has(code, X86_SEGMENT_PRESENT) ||
           x86_fault_selector(cpu, X86_NP, selector, 0);
}

/* The same, RETURN-TO-OUTER-PRIVILEGE-LEVEL: the stack that is returned to. */
static bool check_return_stack(struct x86 *cpu, struct x86_return *back)
{
    uint64_t values[2];
    uint32_t rpl = back->target.cpl;
    struct x86_stack *stack = &back->stack;
    struct x86_descriptor *descriptor = &stack->descriptor;
    if (!x86_stack_peek(cpu, back->above, back->bytes, 2, values)) {
        return false;
    }
    uint16_t ss = (uint16_t)values[1];
    stack->esp = values[0];
    stack->is_64 = x86_descriptor_is_64(cpu, &back->target.descriptor);
    if (x86_selector_null(ss)) {
        stack->segment = x86_stack_null(rpl);
        return (stack->is_64 && rpl != 3 && ss == rpl) || x86_fault_code(cpu, X86_GP, 0);
    }
    if (!x86_descriptor_read(cpu, ss, X86_GP, 0, descriptor)) {
        return false;
    }
    if (x86_selector_rpl(ss) != rpl || x86_descriptor_dpl(descriptor) != rpl ||
        !x86_descriptor_is_writable(descriptor)) {
        return x86_fault_selector(cpu, X86_GP, ss, 0);
    }
    if (!x86_descriptor_has(descriptor, X86_SEGMENT_PRESENT)) {
        return x86_fault_selector(cpu, X86_SS_FAULT, ss, 0);
    }
    x86_descriptor_expand(descriptor, ss, &stack->segment);
    return x86_descriptor_can_mark(cpu, descriptor);
}

bool x86_return_check(struct x86 *cpu, struct x86_return *back, uint16_t selector, uint64_t eip)
{
    if (!check_return_code(cpu, selector, &back->target.descriptor)) {
        return false;
    }
    back->target.eip = eip;
    back->target.cpl = x86_selector_rpl(selector);
    back->outer = back->target.cpl > cpu->cpl;
    back->pops_stack |= back->outer;
    return (!back->pops_stack || check_return_stack(cpu, back)) &&
           x86_target_ready(cpu, &back->target, 0);
}

/* An outer ring must not keep segments that it could not have loaded. Null selectors lose their RPL, too. */
static void drop_inner_segments(struct x86 *cpu)
{
    static const enum x86_segment_register data[] = {X86_ES, X86_DS, X86_FS, X86_GS};
    for (uint32_t i = 0; i < 4; i++) {
        uint32_t attributes = cpu->segments[data[i]].attributes;
        uint32_t conforming = X86_SEGMENT_CODE | X86_SEGMENT_CONFORMING;
        if ((attributes & conforming) != conforming && (attributes >> 5 & 3) < cpu->cpl) {
            x86_segment_set_null(cpu, data[i], 0);
        }
    }
}

void x86_return_enter(struct x86 *cpu, struct x86_return *back, uint32_t release_bytes)
{
    if (!back->pops_stack) {
        x86_release(cpu, back->above);
        x86_target_enter(cpu, &back->target);
        return;
    }
    x86_stack_switch(cpu, &back->stack);
    uint64_t esp = back->stack.esp + release_bytes;
    /* To a 16-bit stack only SP returns; the rest of ESP stays the inner ring's. */
    x86_put(cpu, X86_ESP,
            back->stack.is_64                                  ? 8
            : back->stack.segment.attributes & X86_SEGMENT_BIG ? 4
                                                               : 2,
            esp);
    cpu->cpl = (uint8_t)back->target.cpl;
    if (back->outer) {
        drop_inner_segments(cpu);
    }
    x86_target_enter(cpu, &back->target);
}

bool x86_return_far(struct x86 *cpu, uint32_t bytes, uint16_t release_bytes)
{
    uint64_t values[2];
    if (!x86_stack_peek(cpu, 0, bytes, 2, values)) {
        return false;
    }
    uint64_t eip = values[0];
    uint16_t selector = (uint16_t)values[1];
    uint32_t above = 2 * bytes + release_bytes;
    if (has_descriptors(cpu)) {
        struct x86_return back = {.bytes = bytes, .above = above};
        if (!x86_return_check(cpu, &back, selector, eip)) {
            return false;
        }
        x86_return_enter(cpu, &back, release_bytes);
        return true;
    }
    if (!paragraph_target(cpu, eip)) {
        return false;
    }
    x86_release(cpu, above);
    x86_enter_paragraph(cpu, selector, eip);
    return true;
}

/* ---- SYSENTER and SYSEXIT ------------------------------------------------------------------------------------------------ */

static void enter_flat(struct x86 *cpu, uint32_t code, bool is_64, uint64_t eip, uint64_t esp)
{
    cpu->segments[X86_CS] =
        x86_segment_flat(code, X86_SEGMENT_CODE | (is_64 ? X86_SEGMENT_LONG : X86_SEGMENT_BIG));
    cpu->segments[X86_SS] = x86_segment_flat(code + 8, X86_SEGMENT_BIG);
    cpu->cpl = (uint8_t)(code & 3);
    cpu->eip = is_64 ? eip : (uint32_t)eip;
    cpu->r[X86_ESP] = is_64 ? esp : (uint32_t)esp;
    x86_update_mode(cpu);
}

/* AMD's processors have neither of them in long mode. */
static bool has_sysenter(struct x86 *cpu)
{
    if (!(cpu->model->features & X86_HAS_SEP) ||
        (x86_in_long_mode(cpu) && cpu->model->maker == X86_AMD)) {
        return x86_fault(cpu, X86_UD);
    }
    return ((cpu->cr0 & X86_CR0_PE) && !x86_selector_null((uint32_t)cpu->sysenter_cs)) ||
           x86_fault_code(cpu, X86_GP, 0);
}

bool x86_sysenter(struct x86 *cpu)
{
    if (!has_sysenter(cpu)) {
        return false;
    }
    x86_set_flags(cpu, 0, X86_VM | X86_IF | X86_RF);
    enter_flat(cpu, cpu->sysenter_cs & 0xfffc, x86_in_long_mode(cpu), cpu->sysenter_eip,
               cpu->sysenter_esp);
    return true;
}

bool x86_sysexit(struct x86 *cpu, bool to_64_bits)
{
    uint64_t eip = cpu->r[X86_EDX], esp = cpu->r[X86_ECX];
    if (!has_sysenter(cpu)) {
        return false;
    }
    if (cpu->cpl != 0 || (to_64_bits && !(guest_is_canonical(eip) && guest_is_canonical(esp)))) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    enter_flat(cpu, ((uint32_t)cpu->sysenter_cs + (to_64_bits ? 32 : 16)) | 3, to_64_bits, eip,
               esp);
    return true;
}
