/* cpu/x86/x86_decimal.c - the accumulator as decimal digits. SDM Vol. 2 has the pseudo-code of each. */
#include "cpu/x86/x86_functions.h"

/* DAA and DAS: each digit that is none, or carried, is corrected by 6. */
static bool adjust_packed(struct x86 *cpu, bool difference)
{
    uint32_t al = (uint32_t)x86_get(cpu, X86_EAX, 1), result = al;
    bool carry = x86_carry(cpu), adjust = x86_adjust(cpu), carry_out = false;
    if ((al & 0xf) > 9 || adjust) {
        result = difference ? result - 6 : result + 6;
        carry_out = carry || (difference ? al < 6 : al > 0xff - 6);
        adjust = true;
    }
    if (al > 0x99 || carry) {
        result = difference ? result - 0x60 : result + 0x60;
        carry_out = true;
    }
    result &= 0xff;
    x86_put(cpu, X86_EAX, 1, result);
    x86_lazy_set(cpu, X86_LAZY_SET8, result, (carry_out ? X86_CF : 0) | (adjust ? X86_AF : 0));
    return true;
}

bool x86_daa(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return adjust_packed(cpu, false);
}

bool x86_das(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return adjust_packed(cpu, true);
}

/* AAA and AAS: one digit in AL, what is too much goes to AH. */
static bool adjust_unpacked(struct x86 *cpu, bool difference)
{
    uint32_t ax = (uint32_t)x86_get(cpu, X86_EAX, 2);
    bool adjust = (ax & 0xf) > 9 || x86_adjust(cpu);
    if (adjust) {
        ax = difference ? ax - 0x106 : ax + 0x106;
    }
    ax &= 0xff0f;
    x86_put(cpu, X86_EAX, 2, ax);
    x86_lazy_set(cpu, X86_LAZY_SET8, ax & 0xff, adjust ? X86_CF | X86_AF : 0);
    return true;
}

bool x86_aaa(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return adjust_unpacked(cpu, false);
}

bool x86_aas(struct x86 *cpu, const struct x86_op *op)
{
    (void)op;
    return adjust_unpacked(cpu, true);
}

bool x86_aam(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t base = op->immediate & 0xff, al = (uint32_t)x86_get(cpu, X86_EAX, 1);
    if (base == 0) {
        return x86_fault(cpu, X86_DE);
    }
    x86_put(cpu, X86_EAX, 2, al / base << 8 | al % base);
    x86_lazy_set(cpu, X86_LAZY_LOGIC8, al % base, 0);
    return true;
}

bool x86_aad(struct x86 *cpu, const struct x86_op *op)
{
    uint32_t ax = (uint32_t)x86_get(cpu, X86_EAX, 2), al = ax & 0xff;
    uint32_t sum = ((ax >> 8) * (op->immediate & 0xff) + al) & 0xff;
    x86_put(cpu, X86_EAX, 2, sum);
    /* It is an addition to AL, and sets all flags like one. */
    x86_lazy_set(cpu, X86_LAZY_ADD8, sum, al);
    return true;
}
