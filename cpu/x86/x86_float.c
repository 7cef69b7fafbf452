/* cpu/x86/x86_float.c - floating-point instructions in flat segments. Operands stay where they lie in the guest's memory, if the TLB knows the page.
 *
 * What is not so easy (a miss, an exception that waits, CR0.TS) goes to x86_float, which is the definition of all of them. */
#include "cpu/x86/x86_fast.h"

static inline bool is_easy(const struct x86 *cpu)
{
    return (cpu->cr0 & (X86_CR0_EM | X86_CR0_TS)) == 0 && !x87_pending(&cpu->x87);
}

static inline uint8_t opcode_of(const struct x86_op *op)
{
    return (uint8_t)(op->immediate >> 8);
}

static inline void note(struct x86 *cpu, struct x86_op *op)
{
    x87_note_code(&cpu->x87, opcode_of(op), (uint8_t)op->immediate, cpu->segments[X86_CS].selector,
                  x86_eip_in(x86_block_of(op), op->start));
}

static inline void note_memory(struct x86 *cpu, struct x86_op *op, uint32_t offset)
{
    note(cpu, op);
    x87_note_data(&cpu->x87, cpu->segments[op->scale >> X86_SEGMENT_SHIFT].selector, offset);
}

static const struct x87_mode flat_mode = {.wide = true, .protected_mode = true};

/* `a` holds the operand's size, less 1. */
#define FLOAT_READ(name, LINEAR)                                                                   \
    static X86_OP(name)                                                                            \
    {                                                                                              \
        LINEAR;                                                                                    \
        const struct guest_tlb_entry *entry = &cpu->tlb[guest_tlb_index(cpu->tlb_shape, linear)];  \
        if (SIM_UNLIKELY(!X86_HIT(entry->read, linear, op->a + 1u) || !is_easy(cpu))) {            \
            return x86_op_call(cpu, op);                                                           \
        }                                                                                          \
        note_memory(cpu, op, linear);                                                              \
        (void)!x87_execute_memory(&cpu->x87, opcode_of(op), (uint8_t)op->immediate, flat_mode,     \
                                  (uint8_t *)(entry->host + linear));                              \
        X86_NEXT;                                                                                  \
    }
FLOAT_READ(read_base, X86_LINEAR_BASE)
FLOAT_READ(read_index, X86_LINEAR_INDEX)

#define FLOAT_WRITE(name, LINEAR)                                                                  \
    static X86_OP(name)                                                                            \
    {                                                                                              \
        LINEAR;                                                                                    \
        const struct guest_tlb_entry *entry = &cpu->tlb[guest_tlb_index(cpu->tlb_shape, linear)];  \
        if (SIM_UNLIKELY(!X86_HIT(entry->write, linear, op->a + 1u) || !is_easy(cpu))) {           \
            return x86_op_call(cpu, op);                                                           \
        }                                                                                          \
        note_memory(cpu, op, linear);                                                              \
        if (x87_execute_memory(&cpu->x87, opcode_of(op), (uint8_t)op->immediate, flat_mode,        \
                               (uint8_t *)(entry->host + linear))) {                               \
            x87_commit(&cpu->x87, opcode_of(op), (uint8_t)op->immediate);                          \
        }                                                                                          \
        X86_NEXT;                                                                                  \
    }
FLOAT_WRITE(write_base, X86_LINEAR_BASE)
FLOAT_WRITE(write_index, X86_LINEAR_INDEX)

/* Those that concern nothing but the unit. */
static X86_OP(between_registers)
{
    if (SIM_UNLIKELY(!is_easy(cpu))) {
        return x86_op_call(cpu, op);
    }
    note(cpu, op);
    (void)x87_execute_register(&cpu->x87, opcode_of(op), (uint8_t)op->immediate, NULL);
    X86_NEXT;
}

x86_handler *x86_select_float(struct x86_op *op)
{
    uint8_t opcode = opcode_of(op), modrm = (uint8_t)op->immediate;
    if (!x87_is_defined(opcode, modrm) || !x87_is_noted(opcode, modrm)) {
        return NULL;
    }
    if ((op->form & X86_FORM_MEMORY) == 0) {
        return x87_is_alone(opcode, modrm) ? between_registers : NULL;
    }
    struct x87_operand operand = x87_memory_operand(opcode, modrm, true);
    op->a = (uint8_t)(operand.bytes - 1);
    bool index = op->index != X86_ZERO;
    return operand.stored ? (index ? write_index : write_base) : index ? read_index : read_base;
}
