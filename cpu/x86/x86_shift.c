/* cpu/x86/x86_shift.c - shifts and rotations.
 *
 * Manuals define OF for one place alone. Intel's processors set it as the first place would, however far it goes: so it follows from the operands. But
 * ROL and ROR of a register by an immediate leave it alone, unless that is 1. */
#include "cpu/x86/x86_functions.h"

__extension__ typedef unsigned __int128 wide;

/* ModRM.reg of C0, C1 and D0 to D3; 6 is another name of SHL. */
enum shift { ROL, ROR, RCL, RCR, SHL, SHR, SAL, SAR };

static uint32_t count_of(const struct x86 *cpu, const struct x86_op *op)
{
    uint32_t count = x86_variant(op) == 0   ? op->immediate
                     : x86_variant(op) == 1 ? 1
                                            : X86_R32(X86_ECX);
    return count & (x86_operand_bytes(op) == 8 ? 63 : 31);
}

static uint32_t bit(uint64_t value, uint32_t number)
{
    return (uint32_t)(value >> number) & 1;
}

/* Rotations change CF and OF alone. */
void x86_set_rotated(struct x86 *cpu, uint32_t carry, uint32_t overflow)
{
    x86_set_flags(cpu, (carry != 0 ? X86_CF : 0) | (overflow != 0 ? X86_OF : 0), X86_CF | X86_OF);
}

static uint64_t rotate(struct x86 *cpu, enum shift kind, uint64_t value, uint32_t count,
                       uint32_t bits)
{
    uint32_t by = count % bits;
    if (kind == ROR && by != 0) {
        by = bits - by;
    }
    wide twice = (wide)value << bits | value;
    uint64_t result = (uint64_t)(twice >> (bits - by)) & x86_mask(bits / 8);
    x86_set_rotated(cpu, bit(result, kind == ROL ? 0 : bits - 1),
                    bit(value, bits - 1) ^ bit(value, kind == ROL ? bits - 2 : 0));
    return result;
}

/* A ring of bits + 1, with CF as its highest bit. */
static uint64_t rotate_carry(struct x86 *cpu, enum shift kind, uint64_t value, uint32_t count,
                             uint32_t bits)
{
    uint32_t ring = bits + 1, by = count % ring;
    if (by == 0) {
        return value;
    }
    if (kind == RCR) {
        by = ring - by;
    }
    uint32_t carry_in = x86_carry(cpu);
    wide all = (wide)carry_in << bits | value;
    wide turned = all << by | all >> (ring - by);
    uint32_t carry = (uint32_t)(turned >> bits & 1);
    uint64_t result = (uint64_t)turned & x86_mask(bits / 8);
    x86_set_rotated(cpu, carry,
                    bit(value, bits - 1) ^ (kind == RCL ? bit(value, bits - 2) : carry_in));
    return result;
}

static void set_shifted(struct x86 *cpu, uint64_t result, uint32_t carry, uint32_t overflow,
                        uint32_t bits)
{
    x86_lazy_set(cpu, x86_lazy_sized(X86_LAZY_SET8, bits / 8), result & x86_mask(bits / 8),
                 (carry != 0 ? X86_CF : 0) | (overflow != 0 ? X86_OF : 0));
}

static uint64_t shift(struct x86 *cpu, enum shift kind, uint64_t value, uint32_t count,
                      uint32_t bits)
{
    uint64_t result;
    uint32_t carry, overflow;
    if (kind == SHR) {
        result = value >> count;
        carry = bit(value >> (count - 1), 0);
        overflow = bit(value, bits - 1);
    } else if (kind == SAR) {
        int64_t number = x86_signed(value, bits / 8);
        result = (uint64_t)(number >> count);
        carry = (uint32_t)(number >> (count - 1)) & 1;
        overflow = 0;
    } else {
        wide moved = (wide)value << count;
        result = (uint64_t)moved;
        carry = (uint32_t)(moved >> bits & 1);
        overflow = bit(value, bits - 1) ^ bit(value, bits - 2);
    }
    set_shifted(cpu, result, carry, overflow, bits);
    return result;
}

bool x86_shift_rm(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op), count = count_of(cpu, op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    enum shift kind = (enum shift)x86_digit(op);
    bool overflow = x86_overflow(cpu);
    if (count != 0) {
        value = kind == ROL || kind == ROR   ? rotate(cpu, kind, value, count, bytes * 8)
                : kind == RCL || kind == RCR ? rotate_carry(cpu, kind, value, count, bytes * 8)
                                             : shift(cpu, kind, value, count, bytes * 8);
    }
    x86_put_modified(cpu, op, bytes, value);
    if (kind <= ROR && x86_variant(op) == 0 && count > 1 && (op->form & X86_FORM_MEMORY) == 0) {
        x86_set_flags(cpu, overflow ? X86_OF : 0, X86_OF);
    }
    return true;
}

/* ---- double shifts ------------------------------------------------------------------------------------------------------------------- */

bool x86_shld(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op), bits = bytes * 8, count = count_of(cpu, op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    if (count != 0) {
        uint64_t fill = x86_get(cpu, x86_reg(op), bytes);
        /* With 16 bits, more than 16 places go round: value, fill, value. */
        wide all = bits >= 32 ? (wide)value << bits | fill : value << 32 | fill << 16 | value;
        uint32_t top = bits >= 32 ? 2 * bits : 48;
        uint32_t overflow = bit(value, bits - 1) ^ bit(value, bits - 2);
        value = (uint64_t)(all >> (top - bits - count));
        set_shifted(cpu, value, (uint32_t)(all >> (top - count) & 1), overflow, bits);
    }
    x86_put_modified(cpu, op, bytes, value);
    return true;
}

bool x86_shrd(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t bytes = x86_operand_bytes(op), bits = bytes * 8, count = count_of(cpu, op);
    uint64_t value;
    if (!x86_modify_rm(cpu, op, bytes, &value)) {
        return false;
    }
    if (count != 0) {
        uint64_t fill = x86_get(cpu, x86_reg(op), bytes);
        wide all = bits >= 32 ? (wide)fill << bits | value : value << 32 | fill << 16 | value;
        uint32_t overflow = bit(value, bits - 1) ^ bit(fill, 0);
        value = (uint64_t)(all >> count);
        set_shifted(cpu, value, (uint32_t)(all >> (count - 1) & 1), overflow, bits);
    }
    x86_put_modified(cpu, op, bytes, value);
    return true;
}
