/* cpu/x86/x86_float_ops.c - what the processor does for its floating-point unit: operands, exceptions, where the last operation was. */
#include "cpu/x86/x86_functions.h"

#include "cpu/little_endian.h"
#include "cpu/x86/x86_svm.h"

#define OPERAND_BYTES_MAX 512u /* FXSAVE */

/* SDM Vol. 3, "Control Registers": EM and TS of CR0; FWAIT looks at MP and TS. */
static bool is_available(struct x86 *cpu, uint32_t bits)
{
    return (cpu->cr0 & bits) == 0 || x86_fault(cpu, X86_NM);
}

/* An exception of an earlier operation: #MF, or the board's affair. */
bool x86_float_is_quiet(struct x86 *cpu)
{
    if (!x87_pending(&cpu->x87)) {
        return true;
    }
    if ((cpu->cr0 & X86_CR0_NE) != 0) {
        return x86_fault(cpu, X86_MF);
    }
    if (svm_intercepts(cpu, SVM_FERR_FREEZE)) {
        return svm_begin_exit(cpu, (struct svm_reason){.code = SVM_FERR_FREEZE});
    }
    if (cpu->bus->float_error != NULL) {
        cpu->bus->float_error(cpu->bus_context);
    }
    return true;
}

bool x86_fwait(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    bool both = (cpu->cr0 & (X86_CR0_MP | X86_CR0_TS)) == (X86_CR0_MP | X86_CR0_TS);
    return (!both || x86_fault(cpu, X86_NM)) && x86_float_is_quiet(cpu);
}

/* ---- operands in memory ------------------------------------------------------------------------------------------------------------- */

static void note(struct x86 *cpu, const struct x86_op *op, uint8_t opcode, uint8_t modrm)
{
    if (!x87_is_noted(opcode, modrm)) {
        return;
    }
    x87_note_code(&cpu->x87, opcode, modrm, cpu->segments[X86_CS].selector, cpu->eip_start);
    if ((op->form & X86_FORM_MEMORY) != 0) {
        x87_note_data(&cpu->x87, cpu->segments[op->scale >> X86_SEGMENT_SHIFT].selector,
                      x86_offset(cpu, op));
    }
}

static bool float_memory(struct x86 *cpu, const struct x86_op *op, uint8_t opcode, uint8_t modrm)
{
    uint8_t operand[OPERAND_BYTES_MAX];
    bool wide = (op->form & X86_FORM_WIDE) != 0;
    struct x87_mode mode = {wide, (cpu->mode & X86_MODE_PROTECTED) != 0};
    struct x87_operand wanted = x87_memory_operand(opcode, modrm, wide);
    if (!wanted.stored) {
        if (!x86_address(cpu, op, wanted.bytes, GUEST_READ) ||
            !x86_read_bytes(cpu, cpu->linear, operand, wanted.bytes)) {
            return false;
        }
        (void)!x87_execute_memory(&cpu->x87, opcode, modrm, mode, operand);
    } else if (x87_execute_memory(&cpu->x87, opcode, modrm, mode, operand)) {
        /* Memory is touched only where there is something to store. */
        if (!x86_address(cpu, op, wanted.bytes, GUEST_WRITE) ||
            !x86_write_bytes(cpu, cpu->linear, operand, wanted.bytes)) {
            return false;
        }
        x87_commit(&cpu->x87, opcode, modrm);
    }
    return true;
}

/* FISTTP is FISTP of the same size, rounding towards zero. */
static bool store_truncated(struct x86 *cpu, const struct x86_op *op, uint8_t opcode)
{
    uint16_t control = cpu->x87.control;
    cpu->x87.control |= 3u << 10;
    bool done = opcode == 0xdd ? float_memory(cpu, op, 0xdf, 7 << 3)
                               : float_memory(cpu, op, opcode, 3 << 3);
    cpu->x87.control = control;
    return done;
}

/* ---- operands in registers ------------------------------------------------------------------------------------------------------------ */

/* FCMOVcc: B, E, BE, U, and their opposites. */
static bool float_condition(const struct x86 *cpu, uint32_t condition)
{
    bool holds = (condition & 3) == 0   ? x86_carry(cpu)
                 : (condition & 3) == 1 ? x86_zero(cpu)
                 : (condition & 3) == 2 ? x86_carry(cpu) || x86_zero(cpu)
                                        : x86_parity(cpu);
    return holds != ((condition & 4) != 0);
}

static void float_register(struct x86 *cpu, uint8_t opcode, uint8_t modrm)
{
    uint32_t value = 0;
    switch (x87_execute_register(&cpu->x87, opcode, modrm, &value)) {
    case X87_STATUS_AX:
        x86_put(cpu, X86_EAX, 2, value);
        break;
    case X87_FLAGS:
        x86_set_arithmetic_flags(cpu, value);
        break;
    case X87_MOVE_IF:
        if (float_condition(cpu, value)) {
            x87_move(&cpu->x87, modrm);
        }
        break;
    case X87_DONE:
        break;
    }
}

/* D8 to DF; the immediate is opcode and ModRM. */
bool x86_float(struct x86 *cpu, const struct x86_op *op)
{
    uint8_t opcode = (uint8_t)(op->immediate >> 8), modrm = (uint8_t)op->immediate;
    bool truncates = (cpu->features & X86_HAS_SSE3) != 0 && modrm < 0xc0 && x86_digit(op) == 1 &&
                     (opcode == 0xdb || opcode == 0xdd || opcode == 0xdf);
    if (!truncates && !x87_is_defined(opcode, modrm)) {
        return x86_fault(cpu, X86_UD);
    }
    if (!is_available(cpu, X86_CR0_EM | X86_CR0_TS) ||
        ((truncates || x87_waits(opcode, modrm)) && !x86_float_is_quiet(cpu))) {
        return false;
    }
    if ((op->form & X86_FORM_MEMORY) == 0) {
        float_register(cpu, opcode, modrm);
    } else if (truncates ? !store_truncated(cpu, op, opcode)
                         : !float_memory(cpu, op, opcode, modrm)) {
        return false;
    }
    note(cpu, op, opcode, modrm);
    return true;
}
