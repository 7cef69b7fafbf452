/* Runs random bytes as long-mode programs. tests/fuzz/fuzz_x86_64.c uses the same rig with
 * libFuzzer. */
#include "sim/chance.h"
#include "tests/cpu/x86/any_code.h"

#include <criterion/criterion.h>
#include <stdlib.h>

/* Fills `out` with random bytes, biased towards prefixes and opcode escapes. Uniform bytes would
 * rarely form runs of prefixes or the longer opcodes. */
static void write_bytes(uint32_t seed, uint8_t *out, size_t size)
{
    static const uint8_t leads[] = {0x0f, 0x0f, 0x0f, 0x0f, 0x48, 0x4d, 0x41, 0x66,
                                    0x66, 0x67, 0xf2, 0xf3, 0x65, 0x38, 0x3a, 0x01};
    for (size_t i = 0; i < size; i++) {
        uint64_t bits = chance_identifier((struct chance){seed}, i);
        bool leads_on = i >= ANY_CODE_HEADER && (bits >> 8 & 7) < seed % 4;
        out[i] = leads_on ? leads[(bits >> 16) % sizeof leads] : (uint8_t)bits;
    }
}

Test(x86_any_code, fails_only_the_guest_and_does_the_same_however_it_is_cut)
{
    uint32_t count = getenv("ORRERY_TEST_LONG") != NULL ? 4000 : 100;
    uint64_t instructions = 0;
    for (uint32_t seed = 0; seed < count; seed++) {
        uint8_t bytes[ANY_CODE_HEADER + 4096];
        write_bytes(seed, bytes, sizeof bytes);
        instructions += any_code_run(bytes, sizeof bytes).instructions;
    }
    cr_assert_gt(instructions / count, 2000, "the programs end too soon to show anything");
}
