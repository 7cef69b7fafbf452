/* cpu/x86/x86_bits.c - single bits: tested, changed, searched, counted; bytes turned round. */
#include "cpu/x86/x86_functions.h"

enum { BT, BTS, BTR, BTC };

static uint64_t changed(uint64_t value, uint64_t bit, uint32_t variant)
{
    return variant == BTS   ? value | bit
           : variant == BTR ? value & ~bit
           : variant == BTC ? value ^ bit
                            : value;
}

bool x86_bit_rm_imm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t variant = x86_variant(op), bytes = x86_operand_bytes(op);
    uint64_t value, bit = UINT64_C(1) << (op->immediate & (bytes * 8 - 1));
    if (variant == BT ? !x86_get_rm(cpu, op, bytes, &value)
                      : !x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    if (variant != BT) {
        x86_put_modified(cpu, op, bytes, changed(value, bit, variant));
    }
    x86_set_carry(cpu, (value & bit) != 0);
    return true;
}

/* In memory the number is signed and goes beyond the operand: the word that holds the bit is meant. */
bool x86_bit_rm_reg(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t number = x86_get(cpu, x86_reg(op), bytes);
    struct x86_op word = *op;
    if ((op->form & X86_FORM_MEMORY) != 0) {
        uint64_t distance = (uint64_t)(x86_signed(number, bytes) >> 3) & ~(uint64_t)(bytes - 1);
        word = x86_operand_at(cpu, op, x86_offset(cpu, op) + distance);
    }
    word.immediate = (uint32_t)number;
    return x86_bit_rm_imm(cpu, &word);
}

/* Nothing found: ZF, and the destination stays. The other flags, which manuals leave undefined, are as Intel's processors set them: PF for the number. */
static bool search(struct x86 *cpu, const struct x86_op *op, bool reverse)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_get_rm(cpu, op, bytes, &value)) {
        return false;
    }
    if (value == 0) {
        x86_set_arithmetic_flags(cpu, X86_ZF | X86_PF);
        return true;
    }
    uint32_t found = (uint32_t)(reverse ? 63 - __builtin_clzll(value) : __builtin_ctzll(value));
    x86_put(cpu, x86_reg(op), bytes, found);
    x86_set_arithmetic_flags(cpu, __builtin_parity(found) ? 0 : X86_PF);
    return true;
}

bool x86_bsf(struct x86 *cpu, const struct x86_op *op)
{
    return search(cpu, op, false);
}

bool x86_bsr(struct x86 *cpu, const struct x86_op *op)
{
    return search(cpu, op, true);
}

bool x86_popcnt(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (!x86_get_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put(cpu, x86_reg(op), bytes, (uint32_t)__builtin_popcountll(value));
    x86_set_arithmetic_flags(cpu, value == 0 ? X86_ZF : 0);
    return true;
}

static uint64_t turned(uint64_t value, uint32_t bytes)
{
    return __builtin_bswap64(value) >> (64 - 8 * bytes);
}

/* MOVBE; the variant says whether it stores. */
bool x86_movbe(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op);
    uint64_t value;
    if (x86_variant(op) != 0) {
        return x86_put_rm(cpu, op, bytes, turned(x86_get(cpu, x86_reg(op), bytes), bytes));
    }
    if (!x86_get_rm(cpu, op, bytes, &value)) {
        return false;
    }
    x86_put(cpu, x86_reg(op), bytes, turned(value, bytes));
    return true;
}
