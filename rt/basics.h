/* rt/basics.h - the small helpers that node software needs: units of time, the length of an array,
 * and the minimum and maximum of two numbers. For example:
 *
 *     deadline = min_i64(deadline, rt_now(rt) + 5 * RT_S);
 *
 * All other code includes sim/basics.h, which includes this header. */
#ifndef ORRERY_RT_BASICS_H
#define ORRERY_RT_BASICS_H

#include <stdint.h>

/* Units of an rt_time, which counts nanoseconds. */
#define RT_MS   INT64_C(1000000)
#define RT_S    INT64_C(1000000000)
#define RT_HOUR (3600 * RT_S)

/* The number of elements of an array. The compilers warn if the argument is a pointer. */
#define ARRAY_LENGTH(array) (sizeof(array) / sizeof((array)[0]))

/* Minimum and maximum are functions and not macros, so each argument is evaluated once and the
 * compiler warns of mixed signs. Times are of the type int64_t. */

static inline int32_t min_i32(int32_t a, int32_t b)
{
    return a < b ? a : b;
}

static inline int32_t max_i32(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

static inline uint32_t min_u32(uint32_t a, uint32_t b)
{
    return a < b ? a : b;
}

static inline uint32_t max_u32(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

static inline int64_t min_i64(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static inline int64_t max_i64(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static inline uint64_t min_u64(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static inline uint64_t max_u64(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

#endif
