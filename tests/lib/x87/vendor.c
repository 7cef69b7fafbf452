/* The x87 operands for which an AMD EPYC differs from Intel's processors, which our emulation
 * follows. */
#include "tests/lib/x87/vendor.h"

#include "cpu/float/float80.h"
#include "cpu/little_endian.h"

#include <stddef.h>

#define INTEGER_BIT      (UINT64_C(1) << 63)
#define ROUNDING_CONTROL 0x0c00u

enum {
    FPATAN = 0xd9f3,
    FPREM1 = 0xd9f5,
    FPREM = 0xd9f8,
    FSINCOS = 0xd9fb,
    FSCALE = 0xd9fd,
    FSIN = 0xd9fe
};

/* Returns the absolute value of ST(i). */
static struct float80 magnitude(const uint8_t *state, size_t i)
{
    const uint8_t *bytes = state + 28 + 10 * i;
    return (struct float80){.significand = get_le64(bytes),
                            .exponent = get_le16(bytes + 8) & 0x7fff};
}

/* The sine and the arctangent of a tiny x are x on Intel. With directed rounding AMD may give the
 * next number towards zero. That is within the tolerance, but the underflow flag or the tag differs
 * too if x is the smallest normal or the smallest denormal number. */
static bool may_change_class(uint16_t control, struct float80 x)
{
    bool smallest_normal = x.exponent <= 1 && x.significand == INTEGER_BIT;
    bool smallest_denormal = x.exponent == 0 && x.significand == 1;
    return (control & ROUNDING_CONTROL) != 0 && (smallest_normal || smallest_denormal);
}

/* A denormal x stays as it is modulo infinity, or scaled by zero. If underflow is unmasked, AMD
 * raises it for this result and Intel does not. */
static bool may_underflow(uint16_t control, struct float80 x)
{
    bool denormal = x.exponent == 0 && x.significand != 0 && x.significand < INTEGER_BIT;
    return (control & FLOAT80_UNDERFLOW) == 0 && denormal;
}

bool unit_differs_by_vendor(uint8_t opcode, uint8_t modrm, const uint8_t *state)
{
    if (host_is_intel())
        return false;
    struct float80_environment environment = {.masked = 0x3f, .precision = FLOAT80_EXTENDED};
    uint16_t control = get_le16(state);
    struct float80 x = magnitude(state, 0);
    struct float80 y = magnitude(state, 1);
    switch (opcode << 8 | modrm) {
    case FSIN:
    case FSINCOS:
        return may_change_class(control, x);
    case FPATAN:
        return may_change_class(control, float80_divide(&environment, y, x));
    case FPREM:
    case FPREM1:
        return y.exponent == 0x7fff && y.significand == INTEGER_BIT && may_underflow(control, x);
    case FSCALE:
        return y.exponent == 0 && y.significand == 0 && may_underflow(control, x);
    default:
        return false;
    }
}
