/* sim/pages/content_hash.h - a hash of 128 bits, for where equal hashes are taken for equal bytes.
 *
 * It is XXH3-128 of the xxHash library. The two other sums of the model cannot stand for content.
 * page_digest forgets all that precedes certain words, and is kept because run hashes and stored
 * identities have its values. CRC32C is the same for all blocks that end with their own CRC32C, as
 * the superblock of ext4 does.
 *
 *  H1. It is not cryptographic: it tells apart what differs by accident.
 *  H2. No value goes into a run hash, or into a file outside the cache. */
#ifndef ORRERY_SIM_CONTENT_HASH_H
#define ORRERY_SIM_CONTENT_HASH_H

#include "sim/pages/page.h"

/* XXH3 is weakest on input that repeats the words of its secret. Guests have the default secret in
 * their memory, with the library, so this arbitrary seed derives another. */
#define CONTENT_HASH_SEED UINT64_C(0xd3a1f6c85b2e4797)

struct content_hash {
    uint64_t low, high;
};

static inline bool content_hash_equal(struct content_hash a, struct content_hash b)
{
    return a.low == b.low && a.high == b.high;
}

struct content_hash content_hash_of(const void *bytes, size_t length);
/* Returns a hash of `earlier` and of these bytes. It depends on how the bytes are divided. */
struct content_hash content_hash_chain(struct content_hash earlier, const void *bytes,
                                       size_t length);

/* Returns a hash of a page that does not depend on its representation. With the bytes of the zero
 * page or of a pattern, `low` is that handle and `high` is 0. Otherwise `high` is never 0. */
struct content_hash content_hash_of_page(const struct page_pool *pool, struct page page);
struct content_hash content_hash_of_page_bytes(const struct page_pool *pool,
                                               const uint8_t bytes[PAGE_BYTES]);

/* Hashes bytes that come in pieces. The value does not depend on how they are divided. */
struct content_hasher;

struct content_hasher *content_hasher_new(void);
void content_hasher_add(struct content_hasher *hasher, const void *bytes, size_t length);
/* Returns the hash of the bytes so far. More may be added afterwards. */
struct content_hash content_hasher_value(const struct content_hasher *hasher);
/* Does nothing with NULL. */
void content_hasher_free(struct content_hasher *hasher);

#endif
