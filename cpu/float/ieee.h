/* cpu/float/ieee.h - arithmetic in single and double precision, as SSE does it.
 *
 * Numbers are their bits, and `bytes` is their size: 4 or 8, and for ieee_convert also 2.
 *
 *  I1. Computed in integers: the same bits with every compiler and on every host.
 *  I2. Exceptions are collected in `raised`. What is returned is what SSE stores where they are masked.
 *  I3. Of two NaNs the first one is the result, made quiet. A result is tiny if it is so after rounding.
 *
 * Spec: IEEE 754; Intel SDM Vol. 1, "MXCSR Control and Status Register", "SSE, SSE2, and SSE3 Exceptions". */
#ifndef ORRERY_CPU_IEEE_H
#define ORRERY_CPU_IEEE_H

#include "sim/types.h"

/* Bits of MXCSR. */
enum {
    IEEE_INVALID = 1 << 0,
    IEEE_DENORMAL = 1 << 1,
    IEEE_BY_ZERO = 1 << 2,
    IEEE_OVERFLOW = 1 << 3,
    IEEE_UNDERFLOW = 1 << 4,
    IEEE_INEXACT = 1 << 5,
    IEEE_DENORMALS_ARE_ZERO = 1 << 6,
    IEEE_FLUSH_TO_ZERO = 1 << 15,
};
#define IEEE_MASKS_SHIFT    7u
#define IEEE_ROUNDING_SHIFT 13u

enum ieee_rounding { IEEE_NEAREST, IEEE_DOWN, IEEE_UP, IEEE_TOWARDS_ZERO };
enum ieee_order { IEEE_LESS, IEEE_EQUAL, IEEE_GREATER, IEEE_UNORDERED };

struct ieee {
    uint32_t control; /* MXCSR */
    uint32_t raised;
};

static inline enum ieee_rounding ieee_rounding(const struct ieee *e)
{
    return e->control >> IEEE_ROUNDING_SHIFT & 3;
}

uint64_t ieee_add(struct ieee *e, uint32_t bytes, uint64_t a, uint64_t b, bool subtracts);
uint64_t ieee_multiply(struct ieee *e, uint32_t bytes, uint64_t a, uint64_t b);
uint64_t ieee_divide(struct ieee *e, uint32_t bytes, uint64_t a, uint64_t b);
uint64_t ieee_root(struct ieee *e, uint32_t bytes, uint64_t a);
/* The product of the first two numbers plus the third, with one rounding. */
struct ieee_terms {
    uint64_t numbers[3];
    bool negates_product, subtracts;
};
uint64_t ieee_fused(struct ieee *e, uint32_t bytes, const struct ieee_terms *terms);
/* `signals`: a quiet NaN is invalid, too. */
enum ieee_order ieee_compare(struct ieee *e, uint32_t bytes, uint64_t a, uint64_t b, bool signals);
/* `a` if it compares so with `b`, else `b`: MIN and MAX. */
uint64_t ieee_choose(struct ieee *e, uint32_t bytes, uint64_t a, uint64_t b, enum ieee_order order);
/* 1/a, or 1/sqrt(a), of a single, rounded to 12 bits behind the point. Processors differ in these. */
uint64_t ieee_estimate(uint64_t a, bool of_root);

/* To the precision of `other` bytes. */
uint64_t ieee_convert(struct ieee *e, uint32_t bytes, uint64_t a, uint32_t other);
uint64_t ieee_from_integer(struct ieee *e, uint32_t bytes, int64_t value);
/* What does not fit into `integer_bytes` is invalid, and becomes the least integer. */
uint64_t ieee_to_integer(struct ieee *e, uint32_t bytes, uint64_t a, uint32_t integer_bytes,
                         enum ieee_rounding rounding);
/* To a whole number of the same format. */
uint64_t ieee_round(struct ieee *e, uint32_t bytes, uint64_t a, enum ieee_rounding rounding);

#endif
