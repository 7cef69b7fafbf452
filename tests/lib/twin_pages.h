/* tests/lib/twin_pages.h - pairs of different pages that a weak sum takes for equal. */
#ifndef ORRERY_TESTS_TWIN_PAGES_H
#define ORRERY_TESTS_TWIN_PAGES_H

#include "cpu/little_endian.h"
#include "sim/crc32c.h"
#include "sim/pages/page.h"

#include <criterion/criterion.h>
#include <string.h>

enum twin_kind { TWINS_BY_DIGEST, TWINS_BY_CRC, TWIN_KINDS };

struct twins {
    uint8_t bytes[2][PAGE_BYTES];
};

/* Returns two pages that differ in their first sector. That holds an initial word of SHA-512, or ends
 * with its own CRC32C. */
static inline struct twins twins_of(enum twin_kind kind)
{
    struct twins twins;
    memset(&twins, ' ', sizeof twins);
    for (uint8_t i = 0; i < 2; i++) {
        uint8_t *bytes = twins.bytes[i];
        bytes[16] = i;
        if (kind == TWINS_BY_DIGEST) {
            put_le64(bytes + 88, UINT64_C(0xbb67ae8584caa73b));
        } else {
            put_le32(bytes + 508, crc32c(0, bytes, 508));
        }
    }

    const uint8_t *a = twins.bytes[0], *b = twins.bytes[1];
    cr_assert(kind == TWINS_BY_DIGEST ? page_digest(a, PAGE_BYTES) == page_digest(b, PAGE_BYTES)
                                      : crc32c(0, a, PAGE_BYTES) == crc32c(0, b, PAGE_BYTES));
    return twins;
}

#endif
