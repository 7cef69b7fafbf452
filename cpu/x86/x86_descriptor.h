/* cpu/x86/x86_descriptor.h - descriptors as they stand in memory, and frames on their way to a stack: what segment loads, gates and tasks share.
 *
 *     31            24 23   22  21  20 19   16 15 14 13 12 11   8 7             0
 *     ┌───────────────┬───┬───┬───┬───┬───────┬──┬─────┬──┬──────┬───────────────┐
 *     │ base 31:24    │ G │D/B│   │AVL│ limit │ P│ DPL │ S│ type │ base 23:16    │  high
 *     ├───────────────┴───┴───┴───┴───┴───────┼──┴─────┴──┴──────┴───────────────┤      of a gate: offset 31:16, P, DPL, type, count 4:0
 *     │ base 15:0                             │ limit 15:0                       │  low   of a gate: selector, offset 15:0
 *     └───────────────────────────────────────┴──────────────────────────────────┘
 *
 * In long mode, gates and the descriptors of LDT and TSS have 16 bytes; the third doubleword has bits 63:32 of the offset or base.
 *
 * Each operation has two halves. The first checks, reads and probes, and may fault; the second writes and cannot (cpu/x86/x86.h P3). Names say which: what
 * returns bool belongs to the first, what returns nothing to the second.
 *
 * `external` is the EXT bit of error codes: 1 while an event is delivered that the program did not ask for, else 0.
 *
 * Spec: Intel SDM Vol. 3, "Segment Descriptors", "System Descriptor Types", "Error Code". */
#ifndef ORRERY_CPU_X86_DESCRIPTOR_H
#define ORRERY_CPU_X86_DESCRIPTOR_H

#include "cpu/x86/x86_private.h"

/* Types of system descriptors. Bit 3: of 32 bits; TSS, bit 1: busy. */
enum x86_system_type {
    X86_TYPE_TSS16 = 1,
    X86_TYPE_LDT = 2,
    X86_TYPE_TSS16_BUSY = 3,
    X86_TYPE_CALL16 = 4,
    X86_TYPE_TASK_GATE = 5,
    X86_TYPE_INTERRUPT16 = 6,
    X86_TYPE_TRAP16 = 7,
    X86_TYPE_TSS32 = 9,
    X86_TYPE_TSS32_BUSY = 11,
    X86_TYPE_CALL32 = 12,
    X86_TYPE_INTERRUPT32 = 14,
    X86_TYPE_TRAP32 = 15,
};
#define X86_TYPE_BUSY 2u /* of a TSS */
#define X86_TYPE_32   8u /* of a gate or TSS */

struct x86_descriptor {
    uint32_t low, high;
    uint32_t upper;  /* the third doubleword, or 0 */
    uint64_t linear; /* where it stands */
    uint16_t selector;
};

static inline bool x86_selector_null(uint32_t selector)
{
    return (selector & 0xfffc) == 0;
}
static inline uint32_t x86_selector_rpl(uint32_t selector)
{
    return selector & 3;
}
static inline bool x86_selector_local(uint32_t selector)
{
    return (selector & 4) != 0;
}

/* As struct x86_segment has them. */
static inline uint32_t x86_descriptor_attributes(const struct x86_descriptor *descriptor)
{
    return descriptor->high >> 8 & 0xf0ff;
}
static inline bool x86_descriptor_has(const struct x86_descriptor *descriptor, uint32_t attribute)
{
    return (descriptor->high >> 8 & attribute) != 0;
}
static inline uint32_t x86_descriptor_dpl(const struct x86_descriptor *descriptor)
{
    return descriptor->high >> 13 & 3;
}
/* 0 to 15, an enum x86_system_type; 16 and more for code and data. */
static inline uint32_t x86_descriptor_type(const struct x86_descriptor *descriptor)
{
    return descriptor->high >> 8 & 31;
}
static inline bool x86_descriptor_is_code(const struct x86_descriptor *descriptor)
{
    return x86_descriptor_type(descriptor) >= (X86_SEGMENT_MEMORY | X86_SEGMENT_CODE);
}
static inline bool x86_descriptor_is_writable(const struct x86_descriptor *descriptor)
{
    return (x86_descriptor_type(descriptor) & ~5u) == (X86_SEGMENT_MEMORY | X86_SEGMENT_WRITABLE);
}
/* Of a segment. */
static inline uint32_t x86_descriptor_limit(const struct x86_descriptor *descriptor)
{
    uint32_t limit = (descriptor->low & 0xffff) | (descriptor->high & 0xf0000);
    return x86_descriptor_has(descriptor, X86_SEGMENT_GRANULAR) ? limit << 12 | 0xfff : limit;
}
/* Of a gate. */
static inline uint16_t x86_gate_selector(const struct x86_descriptor *gate)
{
    return (uint16_t)(gate->low >> 16);
}
static inline uint64_t x86_gate_offset(const struct x86_descriptor *gate)
{
    uint32_t offset = gate->low & 0xffff;
    return x86_descriptor_has(gate, X86_TYPE_32)
               ? (uint64_t)gate->upper << 32 | offset | (gate->high & 0xffff0000)
               : offset;
}

/* Code of 64-bit mode. L and D together are reserved. */
static inline bool x86_descriptor_is_64(const struct x86 *cpu, const struct x86_descriptor *code)
{
    return x86_in_long_mode(cpu) && (x86_descriptor_attributes(code) &
                                     (X86_SEGMENT_LONG | X86_SEGMENT_BIG)) == X86_SEGMENT_LONG;
}

/* Reads a descriptor from the GDT or LDT. `inside`: the table is that long. False: a page fault. */
SIM_CHECKED bool x86_descriptor_find(struct x86 *cpu, uint16_t selector, bool *inside,
                                     struct x86_descriptor *out);
/* The same; outside of its table is a fault with the selector as error code. */
SIM_CHECKED bool x86_descriptor_read(struct x86 *cpu, uint16_t selector, enum x86_vector vector,
                                     uint32_t external, struct x86_descriptor *out);
/* In long mode, reads the second half of a system descriptor that was read so, and checks it. */
SIM_CHECKED bool x86_descriptor_read_upper(struct x86 *cpu, struct x86_descriptor *descriptor);
/* The fault that names a selector. */
SIM_CHECKED bool x86_fault_selector(struct x86 *cpu, enum x86_vector vector, uint16_t selector,
                                    uint32_t external);
/* Could the descriptor's type be written? Asked before a segment that was not accessed yet is loaded, and before a TSS changes hands. */
SIM_CHECKED bool x86_descriptor_can_mark(struct x86 *cpu, const struct x86_descriptor *descriptor);
/* Sets the accessed bit in memory, if it is clear. */
void x86_descriptor_mark(struct x86 *cpu, struct x86_descriptor *descriptor);
void x86_descriptor_set_busy(struct x86 *cpu, struct x86_descriptor *descriptor, bool busy);
/* Fills in the segment register that the descriptor makes; an accessed one, for code and data. */
void x86_descriptor_expand(const struct x86_descriptor *descriptor, uint16_t selector,
                           struct x86_segment *out);

/* Loads a segment register in protected mode, with all checks; not with a null selector where that is allowed. The fault for a selector that does not fit is
 * #GP, or in a task switch #TS (x86_segment.c). The caller updates the mode. */
SIM_CHECKED bool x86_segment_load(struct x86 *cpu, enum x86_segment_register segment,
                                  uint16_t selector, enum x86_vector vector, uint32_t external);
/* A register in real and VM86 mode. Real mode keeps the limit and size that protected mode has left, in CS too ("unreal mode"). */
void x86_segment_set_real(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector);
void x86_segment_set_vm86(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector);
/* CS and EIP there. */
void x86_enter_paragraph(struct x86 *cpu, uint16_t selector, uint64_t eip);
/* Cannot be used until it is loaded. Base and limit stay. */
void x86_segment_set_null(struct x86 *cpu, enum x86_segment_register segment, uint16_t selector);
/* What SYSENTER, SYSCALL and their returns load without looking at any descriptor. `kind`: CODE, and BIG or LONG. */
struct x86_segment x86_segment_flat(uint32_t selector, uint32_t kind);
/* Do all the bytes lie within the segment? */
bool x86_segment_holds(const struct x86_segment *segment, uint32_t offset, uint32_t bytes);

/* Where bytes are that the TLB knows, all of them in one page. NULL: x86_read or x86_write has to be asked. */
static inline uint8_t *x86_known(const struct x86 *cpu, uint64_t linear, uint32_t bytes,
                                 enum guest_access access, bool user)
{
    const struct guest_tlb *tlb = (const struct guest_tlb *)(const void *)cpu->memory;
    const struct guest_tlb_entry *entry =
        &(user ? tlb->user : tlb->supervisor)[guest_tlb_index(cpu->tlb_shape, linear)];
    uint64_t page = access == GUEST_WRITE ? entry->write : entry->read;
    bool known = page == ((linear + bytes - 1) & ~(uint64_t)(MMU_PAGE_BYTES - 1));
    return known ? (uint8_t *)(entry->host + linear) : NULL;
}
/* The two doublewords of a descriptor. */
SIM_CHECKED bool x86_descriptor_fetch(struct x86 *cpu, struct x86_descriptor *descriptor);

/* Stores what x86_probe has allowed. Where the store before has changed the very page tables that lead here, nothing may be stored; hardware would
 * have gone on with its old translation, or not. */
static inline void x86_write_probed(struct x86 *cpu, uint64_t linear, uint32_t bytes, bool user,
                                    uint64_t value)
{
    bool stored = x86_write(cpu, linear, bytes, user, value);
    (void)stored;
}

/* ---- stacks ---- */

/* Where a frame goes: the present stack, or that of another ring. */
struct x86_stack {
    struct x86_segment segment;
    uint64_t esp;
    bool is_64;                       /* its segment has neither base nor limit, and may be null */
    uint32_t cpl;                     /* the ring that it belongs to */
    uint32_t code;                    /* error code of #SS if it has no room */
    struct x86_descriptor descriptor; /* of an inner ring's */
};
/* An inner ring's as the TSS has it, with all checks. SDM Vol. 3, "Stack Switching". */
SIM_CHECKED bool x86_stack_of_ring(struct x86 *cpu, uint32_t cpl, uint32_t external,
                                   struct x86_stack *out);
struct x86_stack x86_stack_present(const struct x86 *cpu, uint32_t external);
/* Where a gate of long mode leads: to entry `ist` of the interrupt stack table, or with 0 to the stack of the ring. */
SIM_CHECKED bool x86_stack_of_long_gate(struct x86 *cpu, uint32_t cpl, uint32_t ist,
                                        uint32_t external, struct x86_stack *out);
/* The null selector as SS of a ring. */
struct x86_segment x86_stack_null(uint32_t cpl);
/* Loads SS with it. */
void x86_stack_switch(struct x86 *cpu, struct x86_stack *stack);

/* Values in the order in which they are pushed. The longest frame: a call gate's, 31 parameters and 4. */
#define X86_FRAME_VALUES 36u
struct x86_frame {
    uint32_t count;
    uint32_t bytes; /* of each: 2, 4 or 8 */
    uint64_t values[X86_FRAME_VALUES];
};
static inline void x86_frame_begin(struct x86_frame *frame, uint32_t bytes)
{
    frame->count = 0;
    frame->bytes = bytes;
}
static inline void x86_frame_add(struct x86_frame *frame, uint64_t value)
{
    frame->values[frame->count++] = value;
}
SIM_CHECKED bool x86_frame_fits(struct x86 *cpu, const struct x86_stack *stack,
                                const struct x86_frame *frame);
/* Writes the frame and moves stack->esp. */
void x86_frame_push(struct x86 *cpu, struct x86_stack *stack, const struct x86_frame *frame);
/* Reads `count` values of 2, 4 or 8 bytes that lie `above` bytes over the top of the present stack. */
SIM_CHECKED bool x86_stack_peek(struct x86 *cpu, uint32_t above, uint32_t bytes, uint32_t count,
                                uint64_t *values);

/* ---- code ---- */

/* A ring's code that a transfer goes to, checked and ready. */
struct x86_target {
    struct x86_descriptor descriptor;
    uint64_t eip;
    uint32_t cpl;
};
/* The offset lies within the segment, and the segment can be marked as accessed: the last checks of every transfer. */
SIM_CHECKED bool x86_target_ready(struct x86 *cpu, const struct x86_target *target,
                                  uint32_t external);
/* Loads CS and EIP and changes the ring. */
void x86_target_enter(struct x86 *cpu, struct x86_target *target);

/* RETF and IRET to protected mode: the same ring or an outer one (x86_transfer.c). */
struct x86_return {
    struct x86_target target;
    uint32_t bytes; /* of each value on the stack: 2, 4 or 8 */
    uint32_t above; /* where the outer ring's ESP and SS stand, over the top of the stack */
    bool outer;
    bool pops_stack;        /* within a ring, too: IRET in 64-bit mode */
    struct x86_stack stack; /* the outer ring's */
};
/* With `bytes` and `above` filled in. */
SIM_CHECKED bool x86_return_check(struct x86 *cpu, struct x86_return *back, uint16_t selector,
                                  uint64_t eip);
/* `release_bytes`: parameters on the outer stack. */
void x86_return_enter(struct x86 *cpu, struct x86_return *back, uint32_t release_bytes);

#endif
