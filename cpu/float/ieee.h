/* cpu/float/ieee.h - arithmetic in single and double precision, as SSE does it.
 *
 * Numbers are passed as bit patterns. `bytes` is their size: 4 or 8, and for ieee_convert also
 * 2.
 *
 *  I1. All arithmetic uses integers, so every compiler and host gives the same bits.
 *  I2. Exceptions accumulate in `raised`. A function returns what SSE stores when they are
 *      masked.
 *  I3. Of two NaNs the first one is the result, made quiet. Tininess is detected after rounding.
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
/* Compares two numbers. With `signals`, a quiet NaN also raises IEEE_INVALID. */
enum ieee_order ieee_compare(struct ieee *e, uint32_t bytes, uint64_t a, uint64_t b, bool signals);
/* Implements MIN and MAX: returns `a` if comparing it with `b` gives `order`, and otherwise `b`. */
uint64_t ieee_choose(struct ieee *e, uint32_t bytes, uint64_t a, uint64_t b, enum ieee_order order);
/* Estimates 1/a or 1/sqrt(a) in single precision, rounded to 12 fraction bits. Real processors
 * differ in these results. */
uint64_t ieee_estimate(uint64_t a, bool of_root);

/* Converts a number to the format that is `other` bytes wide. */
uint64_t ieee_convert(struct ieee *e, uint32_t bytes, uint64_t a, uint32_t other);
uint64_t ieee_from_integer(struct ieee *e, uint32_t bytes, int64_t value);
/* Converts to a signed integer. A value that does not fit raises IEEE_INVALID and gives the most
 * negative integer. */
uint64_t ieee_to_integer(struct ieee *e, uint32_t bytes, uint64_t a, uint32_t integer_bytes,
                         enum ieee_rounding rounding);
/* Rounds to a whole number in the same format. */
uint64_t ieee_round(struct ieee *e, uint32_t bytes, uint64_t a, enum ieee_rounding rounding);

#endif
