/* Runs the VHDX fuzz target on seeded random inputs, so that every build exercises it. */
#include "tests/lib/vhdx/file.h"
#include "tests/lib/vhdx/mutation.h"

#include <criterion/criterion.h>

#include <stdlib.h>

Test(mutations, are_refused_or_can_be_used)
{
    uint32_t count = getenv("ORRERY_TEST_LONG") != NULL ? 20000 : 300, opened = 0;
    uint64_t seed = 1;
    for (uint32_t i = 0; i < count; i++) {
        uint8_t input[1 + 4 * 3];
        for (size_t j = 0; j < sizeof input; j++) {
            bool is_small = j > 0 && j % 4 == 0 && test_draw(&seed, 2) == 0;
            input[j] = (uint8_t)test_draw(&seed, is_small ? 8 : 256);
        }
        input[0] &= i % 8 == 0 ? 0xff : 0x1f; /* Only a few files are truncated. */
        opened += vhdx_try_mutation(input, 1 + 4 * (1 + i % 3));
    }
    cr_assert(opened > count / 5 && opened < count - count / 5, "%u of %u opened", opened, count);
}
