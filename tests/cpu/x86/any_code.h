/* tests/cpu/x86/any_code.h - any bytes as a program of long mode, in ring 0 or 3, under a kernel that goes on after each exception. */
#ifndef ORRERY_TESTS_X86_ANY_CODE_H
#define ORRERY_TESTS_X86_ANY_CODE_H

#include "sim/types.h"

/* So many bytes choose the processor, its mode and its registers. Code follows. */
#define ANY_CODE_HEADER 36u
/* Where the code is, and three pages of data. Pages at these offsets in the window are data, too. */
#define ANY_CODE_AT   0x10000u
#define ANY_CODE_DATA 0x14000u
#define ANY_CODE_FS   0x30u               /* its base */
#define ANY_CODE_HIGH (UINT64_C(1) << 40) /* all memory is there once more */

struct any_code_counts {
    uint64_t instructions;
    uint64_t translated_runs; /* the least of all runs with the translator */
};
/* Runs it whole and in slices, interpreted and translated. Asserts that all runs have the same registers at each interrupt and each
 * output to port E9, and end alike, in a state that hardware could be in. The engines also agree after each slice. */
struct any_code_counts any_code_run(const uint8_t *data, size_t size);
/* The processor that a header asks for. */
const char *any_code_model(const uint8_t *data);

#endif
