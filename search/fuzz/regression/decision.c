#include "search/fuzz/regression/decision.h"

#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

#define RATE_ONE        (UINT64_C(1) << 20) /* The unit of rates. */
#define CERTAIN         (UINT64_C(1) << 40) /* The unit of probabilities. */
#define BOUND_PERCENT   90U
#define MISS_PERCENT    1U
#define CAUTION_DIVISOR 2U

/* Returns the probability that fewer than `failed` of `judged` neighbours fail at this rate. */
static uint64_t chance_of_fewer(uint32_t failed, uint32_t judged, uint64_t rate)
{
    uint64_t *exactly = checked_calloc(failed, sizeof *exactly);
    exactly[0] = CERTAIN;
    for (uint32_t i = 0; i < judged; i++) {
        for (uint32_t k = failed; k-- > 0;) {
            exactly[k] =
                ((exactly[k] * (RATE_ONE - rate)) + (k > 0 ? exactly[k - 1] * rate : 0)) / RATE_ONE;
        }
    }

    uint64_t sum = 0;
    for (uint32_t k = 0; k < failed; k++) {
        sum += exactly[k];
    }
    free(exactly);
    return sum;
}

/* Returns the bound of D1, which it finds bit by bit. */
static uint64_t lower_bound(uint32_t failed, uint32_t judged)
{
    uint64_t rate = 0;
    for (uint64_t bit = RATE_ONE / 2; bit > 0; bit /= 2) {
        if (100 * chance_of_fewer(failed, judged, rate + bit) >= BOUND_PERCENT * CERTAIN) {
            rate += bit;
        }
    }
    return rate;
}

uint32_t decision_passes_needed(uint32_t failed, uint32_t judged)
{
    SIM_ASSERT(failed <= judged);
    const uint64_t rate = failed > 0 ? lower_bound(failed, judged) / CAUTION_DIVISOR : 0;
    uint32_t passes = 0;
    for (uint64_t missed = CERTAIN; rate > 0 && 100 * missed > MISS_PERCENT * CERTAIN; passes++) {
        missed -= missed * rate / RATE_ONE;
    }
    return passes;
}
