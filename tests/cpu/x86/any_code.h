/* tests/cpu/x86/any_code.h - runs arbitrary bytes as a long-mode program in ring 0 or 3, under a
 * kernel that continues after each exception. */
#ifndef ORRERY_TESTS_X86_ANY_CODE_H
#define ORRERY_TESTS_X86_ANY_CODE_H

#include "sim/types.h"

/* The size of the input's header, which selects the processor, its mode and its registers. The
 * code follows the header. */
#define ANY_CODE_HEADER 36u
/* The addresses of the code and of three pages of data. The pages at the same offsets in
 * LONG_WINDOW also map data. */
#define ANY_CODE_AT   0x10000u
#define ANY_CODE_DATA 0x14000u
#define ANY_CODE_FS   0x30u               /* The base of FS. */
#define ANY_CODE_HIGH (UINT64_C(1) << 40) /* The address of a second mapping of all memory. */

struct any_code_counts {
    uint64_t instructions;
    uint64_t translated_runs; /* The minimum over the executions that use the translator. */
};
/* Runs the program whole and in slices, interpreted and translated. Asserts that all runs have
 * the same registers at each interrupt and each output to port E9, and end in the same state,
 * which must be possible on hardware. The engines must also agree after each slice. */
struct any_code_counts any_code_run(const uint8_t *data, size_t size);
/* Returns the name of the processor model that the input's header selects. */
const char *any_code_model(const uint8_t *data);

#endif
