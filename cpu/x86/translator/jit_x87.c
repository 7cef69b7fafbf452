/* cpu/x86/translator/jit_x87.c - translates the sequence with which compilers clear the x87.
 *
 * With -fzero-call-used-regs=all, each function ends with eight FLDZ and eight FSTP ST(0). Debian 12
 * builds OpenSSH in this way. The sequence counts as one instruction of its block. All other
 * instructions of the x87 are left to their plain function. */
#include "cpu/x86/translator/jit_builder.h"

#include "cpu/float/x87_private.h"

#include <string.h>

#define FLDZ                  "\xd9\xee"
#define FSTP_ST0              "\xdd\xd8"
#define EIGHT_TIMES(code)     code code code code code code code code
#define INSTRUCTION_BYTES     2u
#define SEQUENCE_INSTRUCTIONS 16u
#define SEQUENCE_BYTES        ((size_t)SEQUENCE_INSTRUCTIONS * INSTRUCTION_BYTES)
#define FSTP_ST0_OPCODE       0x5d8u /* The 11 bits that the x87 keeps of its last instruction. */
#define XMM_SCRATCH           0u
#define XMM_BYTES             16u

static void exit_if_any_bit(struct jit_builder *b, const struct jit_instruction *i,
                            struct host_operand byte, uint32_t bits)
{
    emit_test_byte(b->e, byte, bits);
    jit_exit_to_plain(b, i, HOST_IF_NE);
}

static void emit_clearing(struct jit_builder *b, const struct jit_instruction *i)
{
    /* The plain function handles a disabled unit, a pending exception and a stack overflow. */
    jit_free_flags(b);
    exit_if_any_bit(b, i, JIT_FIELD(cpu.cr0), X86_CR0_EM | X86_CR0_TS);
    exit_if_any_bit(b, i, JIT_FIELD(cpu.x87.status), X87_SUMMARY & UINT8_MAX);
    exit_if_any_bit(b, i, JIT_FIELD(cpu.x87.valid), UINT8_MAX);

    /* All registers become zero and stay empty, and the top of the stack makes a full circle. */
    emit_modrm(b->e, HOST_XOR_XMM, 4, XMM_SCRATCH, host_direct(XMM_SCRATCH));
    for (size_t at = 0; at < sizeof(struct x87){0}.registers; at += XMM_BYTES) {
        emit_modrm(b->e, HOST_STORE_XMM, 4, XMM_SCRATCH,
                   jit_field_at(offsetof(struct x86, x87.registers) + at));
    }
    emit_modrm(b->e, HOST_MOVZX16, 4, JIT_T1, JIT_FIELD(cpu.x87.status));
    emit_alu_constant(b->e, HOST_AND, 4, host_direct(JIT_T1), ~(int32_t)X87_C1);
    emit_store(b->e, 2, JIT_FIELD(cpu.x87.status), JIT_T1);

    /* The unit remembers its last instruction, as in x87_note_code. */
    emit_constant(b->e, JIT_T1, FSTP_ST0_OPCODE);
    emit_store(b->e, 2, JIT_FIELD(cpu.x87.opcode), JIT_T1);
    emit_modrm(b->e, HOST_MOVZX16, 4, JIT_T1, JIT_FIELD(cpu.segments[X86_CS].selector));
    emit_store(b->e, 2, JIT_FIELD(cpu.x87.code_selector), JIT_T1);
    emit_constant(b->e, JIT_T1, i->next_eip - INSTRUCTION_BYTES);
    emit_store(b->e, 8, JIT_FIELD(cpu.x87.code_offset), JIT_T1);
}

void jit_join_x87_clearing(struct jit_instruction *i, const uint8_t *code, uint32_t available)
{
    static const char sequence[] = EIGHT_TIMES(FLDZ) EIGHT_TIMES(FSTP_ST0);
    if (i->row->execute != x86_float || available < SEQUENCE_BYTES ||
        memcmp(code, sequence, SEQUENCE_BYTES) != 0) {
        return;
    }

    i->is_sequence = true;
    i->next_eip = i->eip + SEQUENCE_BYTES;
    i->cost *= SEQUENCE_INSTRUCTIONS;
    i->effects = JIT_MAY_EXIT;
    i->emit = emit_clearing;
}
