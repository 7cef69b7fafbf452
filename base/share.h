/* base/share.h - a fraction of a whole number, multiplied before it is divided. */
#ifndef ORRERY_BASE_SHARE_H
#define ORRERY_BASE_SHARE_H

#include <stdint.h>

/* Returns value * numerator / denominator, rounded down once, and at most INT64_MAX. No argument
 * is negative, and the denominator is not 0. */
static inline int64_t share_of(int64_t value, int64_t numerator, int64_t denominator)
{
    __extension__ const __int128 share = (__int128)value * numerator / denominator;
    return share < INT64_MAX ? (int64_t)share : INT64_MAX;
}

#endif
