/* tests/lib/dice.h - seeded random numbers, and the size of a randomised test. */
#ifndef ORRERY_TESTS_LIB_DICE_H
#define ORRERY_TESTS_LIB_DICE_H

#include <stdint.h>
#include <stdlib.h>

/* Returns a pseudo-random number from 0 to `sides` - 1, and advances `*state`. */
static inline uint32_t dice_roll(uint64_t *state, uint32_t sides)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)((*state >> 32) * sides >> 32);
}

/* Returns the number of seeds to try: `in_long_tests` if ORRERY_TEST_LONG is 1, and `usual`
 * otherwise. */
static inline uint32_t dice_seeds(uint32_t usual, uint32_t in_long_tests)
{
    const char *is_long = getenv("ORRERY_TEST_LONG");
    return is_long != NULL && is_long[0] == '1' ? in_long_tests : usual;
}

#endif
