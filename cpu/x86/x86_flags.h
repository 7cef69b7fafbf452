/* cpu/x86/x86_flags.h - arithmetic flags that are worked out when somebody looks.
 *
 * Most flags are overwritten unread. An instruction leaves its result, one operand and a kind; the questions below answer from these.
 *
 *     kind          CF                        OF                          AF
 *     ADD           result < a                from a, b = result - a      bit 4 of a ^ b ^ result
 *     SUB           result > a                from a, b = a - result      bit 4 of a ^ b ^ result
 *     LOGIC         0                         0                           0
 *     INC, DEC      bit 0 of a                result is the extreme       low digit of the result
 *     SET           bits of a, in the places of EFLAGS
 *     EXPLICIT      all six flags are bits of a
 *
 *  L1. lazy_result is 0 if and only if ZF is set, whatever the kind. ZF never needs the kind.
 *  L2. But for EXPLICIT, SF is the highest bit of the result, by the kind's size, and PF the parity of its low byte.
 *  L3. Of sums and differences, the result and `a` are zero-extended from the operand's size.
 *  L4. An instruction that changes only CF sets X86_LAZY_CARRY_GIVEN beside the kind. */
#ifndef ORRERY_CPU_X86_FLAGS_H
#define ORRERY_CPU_X86_FLAGS_H

#include "cpu/x86/x86_private.h"

/* For the parts of fast operations. Unoptimised and sanitized builds compile faster without it. */
#if defined(__OPTIMIZE__) && !defined(__SANITIZE_ADDRESS__)
#define X86_INLINE inline __attribute__((always_inline))
#else
#define X86_INLINE inline
#endif

/* The lowest two bits are the size. */
#define X86_LAZY_SIZES(name) name##8, name##16, name##32, name##64
enum x86_lazy {
    X86_LAZY_EXPLICIT = 3,
    X86_LAZY_SIZES(X86_LAZY_SET),
    X86_LAZY_SIZES(X86_LAZY_LOGIC),
    X86_LAZY_SIZES(X86_LAZY_ADD),
    X86_LAZY_SIZES(X86_LAZY_SUB),
    X86_LAZY_SIZES(X86_LAZY_INC),
    X86_LAZY_SIZES(X86_LAZY_DEC),
};

/* `kind` is that of 8 bits. */
static inline enum x86_lazy x86_lazy_sized(enum x86_lazy kind, uint32_t bytes)
{
    return kind + (uint32_t)__builtin_ctz(bytes);
}

static inline void x86_lazy_set(struct x86 *cpu, enum x86_lazy kind, uint64_t result, uint64_t a)
{
    cpu->lazy_result = result;
    cpu->lazy_a = a;
    cpu->lazy_kind = kind;
}

#define X86_LAZY_CARRY_GIVEN 0x100u
#define X86_LAZY_CARRY_SHIFT 9u /* where CF is then */

static inline enum x86_lazy x86_lazy_kind(const struct x86 *cpu)
{
    return (enum x86_lazy)(cpu->lazy_kind & 0xff);
}

static inline void x86_set_carry(struct x86 *cpu, bool carry)
{
    cpu->lazy_kind =
        x86_lazy_kind(cpu) | X86_LAZY_CARRY_GIVEN | (uint32_t)carry << X86_LAZY_CARRY_SHIFT;
}

/* A product clears ZF even if it is 0; 0x100 has the same SF and PF. */
static inline void x86_set_product_flags(struct x86 *cpu, uint64_t low, uint32_t bytes,
                                         bool too_long)
{
    x86_lazy_set(cpu, x86_lazy_sized(X86_LAZY_SET8, bytes), low | 0x100,
                 too_long ? X86_CF | X86_OF : 0);
}

/* This is no switch, because hosts predict these branches better than a jump through a table. */
static inline bool x86_carry(const struct x86 *cpu)
{
    uint32_t kind = cpu->lazy_kind & ~3u;
    if (kind == X86_LAZY_SUB8) {
        return cpu->lazy_result > cpu->lazy_a;
    }
    if (kind == X86_LAZY_ADD8) {
        return cpu->lazy_result < cpu->lazy_a;
    }
    if ((kind & X86_LAZY_CARRY_GIVEN) != 0) {
        return kind >> X86_LAZY_CARRY_SHIFT != 0;
    }
    return kind != X86_LAZY_LOGIC8 && (cpu->lazy_a & X86_CF) != 0;
}

static inline uint64_t x86_lazy_sign_bit(const struct x86 *cpu)
{
    return UINT64_C(1) << ((8u << (cpu->lazy_kind & 3)) - 1);
}

static inline bool x86_zero(const struct x86 *cpu)
{
    return cpu->lazy_result == 0;
}

static inline bool x86_sign(const struct x86 *cpu)
{
    return x86_lazy_kind(cpu) == X86_LAZY_EXPLICIT
               ? (cpu->lazy_a & X86_SF) != 0
               : (cpu->lazy_result & x86_lazy_sign_bit(cpu)) != 0;
}

static inline bool x86_parity(const struct x86 *cpu)
{
    return x86_lazy_kind(cpu) == X86_LAZY_EXPLICIT ? (cpu->lazy_a & X86_PF) != 0
                                                   : !__builtin_parity((uint8_t)cpu->lazy_result);
}

/* OF of a sum or difference: the operands' signs say that the result's is wrong. */
static inline bool x86_overflow_of(uint64_t a, uint64_t b, uint64_t result, bool difference,
                                   uint64_t sign_bit)
{
    uint64_t wrong = difference ? (a ^ b) & (a ^ result) : ~(a ^ b) & (a ^ result);
    return (wrong & sign_bit) != 0;
}

static inline bool x86_overflow(const struct x86 *cpu)
{
    uint64_t result = cpu->lazy_result, a = cpu->lazy_a, sign = x86_lazy_sign_bit(cpu);
    uint32_t kind = x86_lazy_kind(cpu) & ~3u;
    if (kind == X86_LAZY_SUB8) {
        return x86_overflow_of(a, a - result, result, true, sign);
    }
    if (kind == X86_LAZY_ADD8) {
        return x86_overflow_of(a, result - a, result, false, sign);
    }
    if (kind >= X86_LAZY_INC8) {
        return result == (kind == X86_LAZY_INC8 ? sign : sign - 1);
    }
    return kind != X86_LAZY_LOGIC8 && (a & X86_OF) != 0;
}

static inline bool x86_adjust(const struct x86 *cpu)
{
    uint64_t result = cpu->lazy_result, a = cpu->lazy_a;
    switch (x86_lazy_kind(cpu) & ~3u) {
    case X86_LAZY_SUB8:
        return ((a ^ (a - result) ^ result) & 0x10) != 0;
    case X86_LAZY_ADD8:
        return ((a ^ (result - a) ^ result) & 0x10) != 0;
    case X86_LAZY_INC8:
        return (result & 0xf) == 0;
    case X86_LAZY_DEC8:
        return (result & 0xf) == 0xf;
    case X86_LAZY_LOGIC8:
        return false;
    default:
        return (a & X86_AF) != 0;
    }
}

/* The six arithmetic flags as bits of EFLAGS. */
static inline uint32_t x86_arithmetic_flags(const struct x86 *cpu)
{
    return (x86_carry(cpu) ? X86_CF : 0) | (x86_parity(cpu) ? X86_PF : 0) |
           (x86_adjust(cpu) ? X86_AF : 0) | (x86_zero(cpu) ? X86_ZF : 0) |
           (x86_sign(cpu) ? X86_SF : 0) | (x86_overflow(cpu) ? X86_OF : 0);
}

static inline void x86_set_arithmetic_flags(struct x86 *cpu, uint32_t flags)
{
    x86_lazy_set(cpu, X86_LAZY_EXPLICIT, (flags & X86_ZF) != 0 ? 0 : 1, flags & X86_ARITHMETIC);
}

/* Conditions as Jcc, SETcc and CMOVcc number them. With a constant `code` little of it is left. */
static X86_INLINE bool x86_condition(const struct x86 *cpu, uint32_t code)
{
    bool holds = false;
    switch (code >> 1 & 7) {
    case 0:
        holds = x86_overflow(cpu);
        break;
    case 1:
        holds = x86_carry(cpu);
        break;
    case 2:
        holds = x86_zero(cpu);
        break;
    case 3:
        holds = x86_zero(cpu) || x86_carry(cpu);
        break;
    case 4:
        holds = x86_sign(cpu);
        break;
    case 5:
        holds = x86_parity(cpu);
        break;
    case 6:
        holds = x86_sign(cpu) != x86_overflow(cpu);
        break;
    default:
        holds = x86_zero(cpu) || x86_sign(cpu) != x86_overflow(cpu);
        break;
    }
    return holds != ((code & 1) != 0);
}

#endif
