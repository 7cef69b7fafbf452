/* Tests that the content hash forgets no byte, and does not depend on a page's representation. */
#include "sim/pages/content_hash.h"

#include "tests/lib/twin_pages.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

static void expect_each_byte_counts(uint8_t *bytes, size_t length)
{
    const struct content_hash whole = content_hash_of(bytes, length);
    size_t forgotten = 0;
    for (size_t at = 0; at < length; at++) {
        bytes[at] ^= 0x80;
        forgotten += content_hash_equal(content_hash_of(bytes, length), whole);
        bytes[at] ^= 0x80;
    }
    cr_assert_eq(forgotten, 0, "%zu of %zu bytes do not count", forgotten, length);
}

/* XXH3 multiplies words of the input after an XOR with words of its secret. These inputs repeat the
 * secret at each alignment, so that each factor is zero in some of them. */
Test(content_hash, a_factor_of_zero_forgets_no_byte)
{
    uint8_t secret[XXH3_SECRET_DEFAULT_SIZE], bytes[PAGE_BYTES];
    XXH3_generateSecret_fromSeed(secret, CONTENT_HASH_SEED);
    for (size_t shift = 0; shift < sizeof secret; shift++) {
        for (size_t i = 0; i < sizeof bytes; i++) {
            bytes[i] = secret[(i + shift) % sizeof secret];
        }
        for (size_t length = 1; length <= 256; length += length < 48 ? 1 : 16) {
            expect_each_byte_counts(bytes, length);
        }
    }

    /* In this page, each stripe of 64 bytes is the part of the secret that it meets. */
    for (size_t stripe = 0; stripe < PAGE_BYTES / 64; stripe++) {
        memcpy(bytes + (64 * stripe), secret + (8 * (stripe % 16)), 64);
    }
    expect_each_byte_counts(bytes, PAGE_BYTES);
}

Test(content_hash, tells_twins_apart)
{
    struct page_pool *pool = page_pool_new();
    for (enum twin_kind kind = 0; kind < TWIN_KINDS; kind++) {
        const struct twins twins = twins_of(kind);
        const struct page a = page_literal(pool, twins.bytes[0], PAGE_BYTES);
        const struct page b = page_literal(pool, twins.bytes[1], PAGE_BYTES);
        cr_expect_not(page_equal(pool, a, b));
        cr_expect_not(
            content_hash_equal(content_hash_of_page(pool, a), content_hash_of_page(pool, b)));
    }
    page_pool_close(pool);
}

Test(content_hash, a_page_has_one_hash_in_each_representation)
{
    struct page_pool *pool = page_pool_new();
    const struct page pages[] = {page_zero(), page_pattern(PAGE_RANDOM, 7),
                                 page_pattern(PAGE_COMPRESSIBLE, 7)};
    for (size_t i = 0; i < sizeof pages / sizeof *pages; i++) {
        uint8_t bytes[PAGE_BYTES];
        page_copy_out(pool, pages[i], 0, PAGE_BYTES, bytes);
        const struct content_hash hash = content_hash_of_page(pool, pages[i]);
        cr_expect(content_hash_equal(
            hash, content_hash_of_page(pool, page_literal(pool, bytes, PAGE_BYTES))));
        bytes[PAGE_BYTES - 1] ^= 1;
        cr_expect_not(content_hash_equal(hash, content_hash_of_page_bytes(pool, bytes)));
    }
    page_pool_close(pool);
}

Test(content_hash, pieces_hash_like_the_whole)
{
    uint8_t bytes[3 * PAGE_BYTES];
    for (size_t i = 0; i < sizeof bytes; i++) {
        bytes[i] = (uint8_t)crc32c(0, &i, sizeof i);
    }

    size_t wrong = 0;
    for (size_t piece = 1; piece <= PAGE_BYTES; piece++) {
        struct content_hasher *hasher = content_hasher_new();
        for (size_t end = piece; end <= sizeof bytes; end += piece) {
            content_hasher_add(hasher, bytes + end - piece, piece);
            wrong += !content_hash_equal(content_hasher_value(hasher), content_hash_of(bytes, end));
        }
        content_hasher_free(hasher);
    }
    cr_expect_eq(wrong, 0);
}
