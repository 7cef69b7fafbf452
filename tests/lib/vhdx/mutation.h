/* tests/lib/vhdx/mutation.h - a good VHDX with bytes changed, for the fuzzer and for a seeded test.
 *
 * The first byte of an input chooses the kind of disk, and whether checksums are recomputed
 * afterwards. Each further group of four bytes changes one byte of the file: it gives the
 * structure, the offset in it (two bytes), and the new value.
 *
 * For every input, no assertion may fail and nothing may leak. A refusal must give a reason and
 * an offset. A file that opens can be read, written, resized and compacted, and a repaired file
 * must pass the check. */
#ifndef ORRERY_TESTS_VHDX_MUTATION_H
#define ORRERY_TESTS_VHDX_MUTATION_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Runs one input. Returns whether the mutated file could be opened. */
bool vhdx_try_mutation(const uint8_t *input, size_t length);

#endif
