/* cpu/x86/x86_plain.c - what moves and converts data, and single flags. */
#include "cpu/x86/x86_functions.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_system.h"

/* ---- MOV ------------------------------------------------------------------------------------------------------------------------- */

bool x86_mov_rm_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    return x86_put_rm(cpu, op, bytes, x86_get(cpu, x86_reg(op), bytes));
}

bool x86_mov_reg_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_get_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put(cpu, x86_reg(op), bytes, value);
    return true;
}

bool x86_mov_rm_imm(struct x86 *cpu, const struct x86_op *op)
{
    return x86_put_rm(cpu, op, x86_operand_bytes(op), x86_immediate(op));
}

/* The upper half of 64 bits stands in the displacement. */
bool x86_mov_reg_imm(struct x86 *cpu, const struct x86_op *op)
{
    x86_put(cpu, x86_rm(op), x86_operand_bytes(op),
            (uint64_t)op->displacement << 32 | op->immediate);
    return true;
}

/* The upper half of an offset of 64 bits stands in the immediate. */
static struct x86_op accumulator_and_offset(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t high = x86_in_64_bit_mode(cpu) ? op->immediate : 0;
    return x86_operand_at(cpu, op, high << 32 | op->displacement);
}

bool x86_mov_a_offset(struct x86 *cpu, const struct x86_op *op)
{
    struct x86_op move = accumulator_and_offset(cpu, op);
    return x86_mov_reg_rm(cpu, &move);
}

bool x86_mov_offset_a(struct x86 *cpu, const struct x86_op *op)
{
    struct x86_op move = accumulator_and_offset(cpu, op);
    return x86_mov_rm_reg(cpu, &move);
}

/* ---- segment registers --------------------------------------------------------------------------------------------------------------- */

bool x86_mov_segment_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t selector;
    uint32_t segment = x86_digit(op);
    if (segment == X86_CS || segment > X86_GS) {
        return x86_fault(cpu, X86_UD);
    }
    if (!x86_get_rm(cpu, op, 2, &selector) ||
        !x86_load_segment(cpu, (enum x86_segment_register)segment, (uint16_t)selector)) {
        return false;
    }
    if (segment == X86_SS) {
        cpu->shadow = cpu->stack_loaded = true;
        cpu->attention = true;
    }
    return true;
}

bool x86_mov_rm_segment(struct x86 *cpu, const struct x86_op *op)
{
    if (x86_digit(op) > X86_GS) {
        return x86_fault(cpu, X86_UD);
    }
    uint32_t bytes = (op->form & X86_FORM_MEMORY) != 0 ? 2 : x86_operand_bytes(op);
    return x86_put_rm(cpu, op, bytes, cpu->segments[x86_digit(op)].selector);
}

/* LES, LDS, LSS, LFS, LGS; the variant is the segment register. */
bool x86_load_far(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t offset, selector;
    if (!x86_get_rm(cpu, op, bytes, &offset) || !x86_get_behind(cpu, op, bytes, 2, &selector) ||
        !x86_load_segment(cpu, (enum x86_segment_register)x86_variant(op), (uint16_t)selector)) {
        return false;
    }
    x86_put(cpu, x86_reg(op), bytes, offset);
    return true;
}

/* ---- addresses, exchanges, conversions ----------------------------------------------------------------------------------------------- */

bool x86_lea(struct x86 *cpu, const struct x86_op *op)
{
    x86_put(cpu, x86_reg(op), x86_operand_bytes(op), x86_offset(cpu, op));
    return true;
}

bool x86_xchg_rm_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put_modified(cpu, op, bytes, x86_get(cpu, x86_reg(op), bytes));
    x86_put(cpu, x86_reg(op), bytes, value);
    return true;
}

bool x86_xchg_a(struct x86 *cpu, const struct x86_op *op)
{
    if (op->b == X86_EAX) {
        return true; /* NOP, which leaves the upper half alone */
    }
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value = x86_get(cpu, x86_rm(op), bytes);
    x86_put(cpu, x86_rm(op), bytes, x86_get(cpu, X86_EAX, bytes));
    x86_put(cpu, X86_EAX, bytes, value);
    return true;
}

bool x86_nop(struct x86 *cpu, const struct x86_op *op)
{
    (void)cpu;
    (void)op;
    return true;
}

bool x86_movzx(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    if (!x86_get_rm(cpu, op, x86_variant(op), &value)) {
        return false;
    }
    x86_put(cpu, x86_reg(op), x86_operand_bytes(op), value);
    return true;
}

bool x86_movsx(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    if (!x86_get_rm(cpu, op, x86_variant(op), &value)) {
        return false;
    }
    x86_put(cpu, x86_reg(op), x86_operand_bytes(op), (uint64_t)x86_signed(value, x86_variant(op)));
    return true;
}

bool x86_movsxd(struct x86 *cpu, const struct x86_op *op)
{
    return x86_operand_bytes(op) == 8 ? x86_movsx(cpu, op) : x86_mov_reg_rm(cpu, op);
}

/* CBW, CWDE, CDQE. */
bool x86_cbw(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    x86_put(cpu, X86_EAX, bytes, (uint64_t)x86_signed(cpu->r[X86_EAX], bytes > 2 ? bytes / 2 : 1));
    return true;
}

/* CWD, CDQ, CQO. */
bool x86_cwd(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    x86_put(cpu, X86_EDX, bytes, x86_signed(cpu->r[X86_EAX], bytes) < 0 ? UINT64_MAX : 0);
    return true;
}

bool x86_xlat(struct x86 *cpu, const struct x86_op *op)
{
    uint64_t value;
    struct x86_op entry = x86_operand_at(cpu, op, cpu->r[X86_EBX] + (uint8_t)cpu->r[X86_EAX]);
    if (!x86_get_rm(cpu, &entry, 1, &value)) {
        return false;
    }
    x86_put(cpu, X86_EAX, 1, value);
    return true;
}

/* The operand is read, and the destination written, whatever the condition. */
bool x86_cmov(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_get_rm(cpu, op, bytes, &value)) {
        return false;
    }
    bool holds = x86_condition(cpu, x86_variant(op));
    x86_put(cpu, x86_reg(op), bytes, holds ? value : x86_get(cpu, x86_reg(op), bytes));
    return true;
}

bool x86_set(struct x86 *cpu, const struct x86_op *op)
{
    return x86_put_rm(cpu, op, 1, x86_condition(cpu, x86_variant(op)));
}

/* With 16 bits undefined; the processors that docs/internals/cpu.md names clear them. */
bool x86_bswap(struct x86 *cpu, const struct x86_op *op)
{
    if ((op->form & X86_FORM_WIDE) != 0) {
        cpu->r[op->b] = __builtin_bswap64(cpu->r[op->b]) >> (64 - 8 * x86_operand_bytes(op));
    } else {
        x86_put(cpu, x86_rm(op), 2, 0);
    }
    return true;
}

/* #BR where the index lies outside of the pair of signed bounds. */
bool x86_bound(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t lower, upper;
    if (!x86_get_rm(cpu, op, bytes, &lower) || !x86_get_behind(cpu, op, bytes, bytes, &upper)) {
        return false;
    }
    int64_t i = x86_signed(x86_get(cpu, x86_reg(op), bytes), bytes);
    int64_t low = x86_signed(lower, bytes), high = x86_signed(upper, bytes);
    return i < low || i > high ? svm_allows(cpu, SVM_EXCEPTION + X86_BR) && x86_fault(cpu, X86_BR)
                               : true;
}

/* CLFLUSH. Caches hold nothing that memory does not, but the address is checked as that of a load. */
bool x86_flush_line(struct x86 *cpu, const struct x86_op *op)
{
    return x86_address(cpu, op, 1, GUEST_READ) &&
           x86_probe(cpu, cpu->linear, 1, GUEST_READ, cpu->cpl == 3);
}

/* It never runs dry. No two instructions have the same cycle. */
bool x86_rdrand(struct x86 *cpu, const struct x86_op *op)
{
    x86_put(cpu, x86_rm(op), x86_operand_bytes(op), chance_at(cpu->entropy, x86_cycles(cpu)));
    x86_set_arithmetic_flags(cpu, X86_CF);
    return true;
}

/* Displacement and immediate are the halves of the features that it would need. */
bool x86_undefined(struct x86 *cpu, const struct x86_op *op)
{
    const char *extension = x86_feature_name((uint64_t)op->displacement << 32 | op->immediate);
    if (extension != NULL) {
        cpu->missed = (struct x86_missed){extension, cpu->eip_start, cpu->missed.count + 1};
    }
    return x86_fault(cpu, X86_UD);
}

/* ---- flags --------------------------------------------------------------------------------------------------------------------------------- */

bool x86_lahf(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    x86_put(cpu, 4 /* AH */, 1, (x86_flags(cpu) & 0xff) | 2);
    return true;
}

bool x86_sahf(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    x86_set_flags(cpu, (uint32_t)x86_get(cpu, 4, 1), X86_SF | X86_ZF | X86_AF | X86_PF | X86_CF);
    return true;
}

/* D6, which no manual has and every processor does: AL = CF ? FF : 00. */
bool x86_salc(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    x86_put(cpu, X86_EAX, 1, x86_carry(cpu) ? 0xff : 0);
    return true;
}

bool x86_clc(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    x86_set_flags(cpu, 0, X86_CF);
    return true;
}

bool x86_stc(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    x86_set_flags(cpu, X86_CF, X86_CF);
    return true;
}

bool x86_cmc(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    x86_set_flags(cpu, x86_carry(cpu) ? 0 : X86_CF, X86_CF);
    return true;
}

bool x86_cld(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    cpu->eflags &= ~X86_DF;
    return true;
}

bool x86_std(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    cpu->eflags |= X86_DF;
    return true;
}
