#include "cpu/x86/x86_descriptor.h"
#include "cpu/x86/x86_system.h"

#include "sim/assert.h"

/* Code that may not be read cannot be in a data register. */
static bool is_readable(const struct x86_descriptor *descriptor)
{
    return x86_descriptor_has(descriptor, X86_SEGMENT_MEMORY) &&
           (!x86_descriptor_is_code(descriptor) ||
            x86_descriptor_has(descriptor, X86_SEGMENT_READABLE));
}

/* Data and non-conforming code ask for the ring's right; conforming code is everybody's. */
static bool is_allowed(const struct x86_descriptor *descriptor, uint32_t cpl)
{
    if (x86_descriptor_is_code(descriptor) &&
        x86_descriptor_has(descriptor, X86_SEGMENT_CONFORMING)) {
        return true;
    }
    uint32_t dpl = x86_descriptor_dpl(descriptor);
    return cpl <= dpl && x86_selector_rpl(descriptor->selector) <= dpl;
}

/* May the register hold this segment? SDM Vol. 2, MOV, "Loading a segment register while in protected mode"; for CS, which only task switches load in this
 * way, Vol. 3, table "Exception Conditions Checked During a Task Switch". */
static bool is_fitting(enum x86_segment_register segment, const struct x86_descriptor *descriptor,
                       uint32_t cpl)
{
    uint32_t dpl = x86_descriptor_dpl(descriptor), rpl = x86_selector_rpl(descriptor->selector);
    switch (segment) {
    case X86_CS:
        return x86_descriptor_is_code(descriptor) &&
               (x86_descriptor_has(descriptor, X86_SEGMENT_CONFORMING) ? dpl <= cpl : dpl == cpl);
    case X86_SS:
        return x86_descriptor_is_writable(descriptor) && rpl == cpl && dpl == cpl;
    default:
        return is_readable(descriptor) && is_allowed(descriptor, cpl);
    }
}

bool x86_segment_load(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector,
                      enum x86_vector vector, uint32_t external)
{
    struct x86_descriptor descriptor;
    if (x86_selector_null(selector)) {
        return x86_fault_code(cpu, vector, external);
    }
    if (!x86_descriptor_read(cpu, selector, vector, external, &descriptor)) {
        return false;
    }
    if (!is_fitting(segment, &descriptor, cpu->cpl)) {
        return x86_fault_selector(cpu, vector, selector, external);
    }
    if (!x86_descriptor_has(&descriptor, X86_SEGMENT_PRESENT)) {
        return x86_fault_selector(cpu, segment == X86_SS ? X86_SS_FAULT : X86_NP, selector,
                                  external);
    }
    if (!x86_descriptor_can_mark(cpu, &descriptor)) {
        return false;
    }
    x86_descriptor_mark(cpu, &descriptor);
    x86_descriptor_expand(&descriptor, selector, &cpu->segments[segment]);
    return true;
}

bool x86_load_segment(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector)
{
    SIM_ASSERT(segment <= X86_GS && segment != X86_CS);
    if (cpu->eflags & X86_VM) {
        x86_segment_set_vm86(cpu, segment, selector);
    } else if (!(cpu->cr0 & X86_CR0_PE)) {
        x86_segment_set_real(cpu, segment, selector);
    } else if (segment != X86_SS && x86_selector_null(selector)) {
        x86_segment_set_null(cpu, segment, selector);
        /* As on Intel's processors; in 64-bit mode a null FS or GS can still be used. */
        cpu->segments[segment].base = x86_in_long_mode(cpu) ? 0 : cpu->segments[segment].base;
    } else if (x86_in_64_bit_mode(cpu) && cpu->cpl != 3 && selector == cpu->cpl) {
        cpu->segments[X86_SS] = x86_stack_null(cpu->cpl);
    } else if (!x86_segment_load(cpu, segment, selector, X86_GP, 0)) {
        return false;
    }
    x86_update_mode(cpu);
    return true;
}

/* ---- LDTR and TR ------------------------------------------------------------------------------------------------------- */

/* These instructions exist in protected mode alone, for ring 0 (LLDT, LTR) or for all. */
static bool in_protected_mode(struct x86 *cpu)
{
    bool real_or_vm86 = !(cpu->cr0 & X86_CR0_PE) || (cpu->eflags & X86_VM);
    return !real_or_vm86 || x86_fault(cpu, X86_UD);
}

static bool in_ring_0(struct x86 *cpu)
{
    return in_protected_mode(cpu) && (cpu->cpl == 0 || x86_fault_code(cpu, X86_GP, 0));
}

/* A descriptor of the GDT, of one of the types in `types` (a bit for each), present. */
static bool read_system(struct x86 *cpu, uint16_t selector, uint32_t types,
                        struct x86_descriptor *descriptor)
{
    if (x86_selector_local(selector)) {
        return x86_fault_selector(cpu, X86_GP, selector, 0);
    }
    if (!x86_descriptor_read(cpu, selector, X86_GP, 0, descriptor)) {
        return false;
    }
    if (!(types >> x86_descriptor_type(descriptor) & 1)) {
        return x86_fault_selector(cpu, X86_GP, selector, 0);
    }
    return x86_descriptor_has(descriptor, X86_SEGMENT_PRESENT)
               ? x86_descriptor_read_upper(cpu, descriptor)
               : x86_fault_selector(cpu, X86_NP, selector, 0);
}

bool x86_lldt(struct x86 *cpu, uint16_t selector)
{
    struct x86_descriptor descriptor;
    if (!in_ring_0(cpu)) {
        return false;
    }
    if (x86_selector_null(selector)) {
        x86_segment_set_null(cpu, X86_LDTR, selector);
        return true;
    }
    if (!read_system(cpu, selector, 1u << X86_TYPE_LDT, &descriptor)) {
        return false;
    }
    x86_descriptor_expand(&descriptor, selector, &cpu->segments[X86_LDTR]);
    return true;
}

bool x86_ltr(struct x86 *cpu, uint16_t selector)
{
    struct x86_descriptor descriptor;
    if (!in_ring_0(cpu)) {
        return false;
    }
    if (x86_selector_null(selector)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (!read_system(cpu, selector,
                     (x86_in_long_mode(cpu) ? 0 : 1u << X86_TYPE_TSS16) | 1u << X86_TYPE_TSS32,
                     &descriptor) ||
        !x86_descriptor_can_mark(cpu, &descriptor)) {
        return false;
    }
    x86_descriptor_set_busy(cpu, &descriptor, true);
    x86_descriptor_expand(&descriptor, selector, &cpu->segments[X86_TR]);
    return true;
}

/* ---- LAR, LSL, VERR, VERW ---------------------------------------------------------------------------------------------- */

/* System descriptors that each of them knows. SDM Vol. 2, tables of valid types of LAR and LSL. */
static const uint32_t known_types[] = {
    [X86_LAR] = 1u << X86_TYPE_TSS16 | 1u << X86_TYPE_LDT | 1u << X86_TYPE_TSS16_BUSY |
                1u << X86_TYPE_CALL16 | 1u << X86_TYPE_TASK_GATE | 1u << X86_TYPE_TSS32 |
                1u << X86_TYPE_TSS32_BUSY | 1u << X86_TYPE_CALL32,
    [X86_LSL] = 1u << X86_TYPE_TSS16 | 1u << X86_TYPE_LDT | 1u << X86_TYPE_TSS16_BUSY |
                1u << X86_TYPE_TSS32 | 1u << X86_TYPE_TSS32_BUSY,
    [X86_VERR] = 0,
    [X86_VERW] = 0,
};

static bool answers(enum x86_query query, const struct x86_descriptor *descriptor,
                    const struct x86 *cpu)
{
    uint32_t type = x86_descriptor_type(descriptor);
    bool is_gone = x86_in_long_mode(cpu) && type < X86_TYPE_32 && type != X86_TYPE_LDT;
    if (type < X86_SEGMENT_MEMORY && (is_gone || !(known_types[query] >> type & 1))) {
        return false;
    }
    if ((query == X86_VERR && !is_readable(descriptor)) ||
        (query == X86_VERW && !x86_descriptor_is_writable(descriptor))) {
        return false;
    }
    return is_allowed(descriptor, cpu->cpl);
}

bool x86_query_selector(struct x86 *cpu, enum x86_query query, uint16_t selector, bool *found,
                        uint32_t *out)
{
    struct x86_descriptor descriptor;
    *found = false;
    if (!in_protected_mode(cpu)) {
        return false;
    }
    if (x86_selector_null(selector)) {
        return true;
    }
    bool inside;
    if (!x86_descriptor_find(cpu, selector, &inside, &descriptor)) {
        return false;
    }
    *found = inside && answers(query, &descriptor, cpu);
    if (*found && query == X86_LAR) {
        *out = descriptor.high & 0xf0ff00;
    } else if (*found && query == X86_LSL) {
        *out = x86_descriptor_limit(&descriptor);
    }
    return true;
}
