/* Tests that the parser handles an instruction that a page boundary cuts off at any byte. */
#include "cpu/x86/x86_parse.h"

#include <criterion/criterion.h>

/* Returns whether the parser asks for more bytes for each truncation of the instruction. Also
 * returns true if the whole instruction is invalid. */
static bool waits_for_the_rest(const uint8_t code[X86_INSTRUCTION_BYTES], uint32_t mode)
{
    struct x86_instruction whole, part;
    bool waits = true;
    if (x86_parse(code, X86_INSTRUCTION_BYTES, mode, UINT64_MAX, &whole) == X86_PARSED) {
        for (uint32_t bytes = 1; bytes < whole.bytes; bytes++) {
            waits = waits && x86_parse(code, bytes, mode, UINT64_MAX, &part) == X86_PARSE_SHORT;
        }
    }
    return waits;
}

Test(parse, no_beginning_of_an_instruction_is_undefined)
{
    static const uint8_t prefixes[] = {0x3e, 0x66, 0xf2, 0xf3};
    static const uint8_t escapes[][2] = {{0x3e, 0x3e}, {0x3e, 0x0f}, {0x0f, 0x38}, {0x0f, 0x3a}};
    for (uint32_t i = 0; i < 4 * 4 * 256 * 16; i++) {
        uint32_t modrm = (i >> 12 & 7) << 3 | (i >> 15) * 0xc0;
        const uint8_t code[X86_INSTRUCTION_BYTES] = {prefixes[i & 3], escapes[i >> 2 & 3][0],
                                                     escapes[i >> 2 & 3][1], (uint8_t)(i >> 4),
                                                     (uint8_t)modrm};
        if (!waits_for_the_rest(code, X86_MODE_CODE32) ||
            !waits_for_the_rest(code, X86_MODE_CODE32 | X86_MODE_64)) {
            cr_assert_fail("%02x %02x %02x %02x %02x", code[0], code[1], code[2], code[3], code[4]);
        }
    }
}

Test(parse, nor_is_one_with_a_vex_prefix)
{
    for (uint32_t i = 0; i < 3 * 256 * 64; i++) {
        const uint8_t code[X86_INSTRUCTION_BYTES] = {
            0xc4, (uint8_t)(0xe1 + (i >> 14)), (uint8_t)(0x70 | (i & 15) | (i & 16) << 3),
            (uint8_t)(i >> 6), (i & 32) != 0 ? 0xf0 : 0x14};
        if (!waits_for_the_rest(code, X86_MODE_CODE32 | X86_MODE_PROTECTED) ||
            !waits_for_the_rest(code, X86_MODE_CODE32 | X86_MODE_64)) {
            cr_assert_fail("c4 %02x %02x %02x %02x", code[1], code[2], code[3], code[4]);
        }
    }
}
