/* language/vms/working_set.c - the occupancy formula in fixed point, and its inverses. */
#include "language/vms/working_set.h"

#include "sim/assert.h"

#define ONE (UINT64_C(1) << 60) /* The value 1 in fixed point. */

__extension__ typedef unsigned __int128 wide;

uint64_t working_set_scale(uint64_t a, uint64_t b, uint64_t c)
{
    SIM_ASSERT(c > 0);
    wide result = (wide)a * b / c;
    return result < ONE ? (uint64_t)result : ONE;
}

static uint64_t times(uint64_t a, uint64_t b)
{
    return (uint64_t)((wide)a * b / ONE);
}

/* Returns e^-(t/w) as a fraction of ONE. It evaluates the series for a 1,024th of the exponent,
 * and squares the result ten times. */
static uint64_t decay(uint64_t t, uint64_t w)
{
    SIM_ASSERT(w > 0);
    wide exponent = (wide)t * ONE / w;
    if (exponent > (wide)40 * ONE) {
        return 0;
    }
    uint64_t y = (uint64_t)(exponent >> 10), square = times(y, y);
    uint64_t result = ONE - y + square / 2 - times(square, y) / 6;
    for (int i = 0; i < 10; i++) {
        result = times(result, result);
    }
    return result;
}

uint64_t working_set_distinct(uint64_t set, uint64_t writes)
{
    return set == 0 ? 0 : times(set, ONE - decay(writes, set));
}

uint64_t working_set_writes(uint64_t set, uint64_t distinct)
{
    uint64_t low = 0, high = set * WORKING_SET_PASSES_MAX;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (working_set_distinct(set, middle) < distinct) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

uint64_t working_set_fit(struct working_set_sample shorter, struct working_set_sample longer,
                         uint64_t most)
{
    uint64_t low = shorter.distinct, high = most;
    while (low < high) {
        uint64_t set = low + (high - low) / 2;
        uint64_t writes =
            working_set_scale(working_set_writes(set, shorter.distinct),
                              (uint64_t)longer.interval_ns, (uint64_t)shorter.interval_ns);
        if (working_set_distinct(set, writes) < longer.distinct) {
            low = set + 1;
        } else {
            high = set;
        }
    }
    return high;
}
