#include "sim/pages/content_hash.h"

#include <stdlib.h>
#include <string.h>

/* The library is compiled in, so programs that link liborrery need no further one. */
#define XXH_INLINE_ALL
#include <xxhash.h>

#define FIRST_LOOK_BYTES 64U

struct content_hasher {
    XXH3_state_t state;
};

struct content_hash content_hash_of(const void *bytes, size_t length)
{
    const XXH128_hash_t hash = XXH3_128bits_withSeed(bytes, length, CONTENT_HASH_SEED);
    return (struct content_hash){hash.low64, hash.high64};
}

struct content_hash content_hash_chain(struct content_hash earlier, const void *bytes,
                                       size_t length)
{
    const struct content_hash both[] = {earlier, content_hash_of(bytes, length)};
    return content_hash_of(both, sizeof both);
}

/* ---- pages ---- */

static bool begins_like(const struct page_pool *pool, struct page page, const uint8_t *bytes,
                        uint32_t length)
{
    uint8_t made[PAGE_BYTES];
    page_copy_out(pool, page, 0, length, made);
    return memcmp(made, bytes, length) == 0;
}

static struct content_hash hash_of_literal(const uint8_t *bytes, uint32_t length)
{
    struct content_hash hash = content_hash_of(bytes, length);
    hash.high += hash.high == 0;
    return hash;
}

struct content_hash content_hash_of_page_bytes(const struct page_pool *pool,
                                               const uint8_t bytes[PAGE_BYTES])
{
    /* The zero page and the patterns begin with their handle (P2 of page.h). */
    struct page named = {0};
    for (size_t i = 0; i < sizeof named.v; i++) {
        named.v |= (uint64_t)bytes[i] << (8 * i);
    }

    if (!page_is_literal(named) && begins_like(pool, named, bytes, FIRST_LOOK_BYTES) &&
        begins_like(pool, named, bytes, PAGE_BYTES)) {
        return (struct content_hash){named.v, 0};
    }
    return hash_of_literal(bytes, PAGE_BYTES);
}

struct content_hash content_hash_of_page(const struct page_pool *pool, struct page page)
{
    if (!page_is_literal(page)) {
        return (struct content_hash){page.v, 0};
    }
    const struct page_literal *literal = page_literal_of(pool, page);
    return literal->length == PAGE_BYTES ? content_hash_of_page_bytes(pool, literal->bytes)
                                         : hash_of_literal(literal->bytes, literal->length);
}

/* ---- pieces ---- */

struct content_hasher *content_hasher_new(void)
{
    struct content_hasher *hasher = aligned_alloc(_Alignof(struct content_hasher), sizeof *hasher);
    SIM_ASSERT(hasher != NULL);
    memset(hasher, 0, sizeof *hasher);
    (void)XXH3_128bits_reset_withSeed(&hasher->state, CONTENT_HASH_SEED);
    return hasher;
}

void content_hasher_add(struct content_hasher *hasher, const void *bytes, size_t length)
{
    (void)XXH3_128bits_update(&hasher->state, bytes, length);
}

struct content_hash content_hasher_value(const struct content_hasher *hasher)
{
    const XXH128_hash_t hash = XXH3_128bits_digest(&hasher->state);
    return (struct content_hash){hash.low64, hash.high64};
}

void content_hasher_free(struct content_hasher *hasher)
{
    free(hasher);
}
