/* language/files/blake2b.h - BLAKE2b with a digest of 128 bits and no key, as `b2sum -l 128` computes it.
 *
 * Spec: RFC 7693. */
#ifndef ORRERY_LANGUAGE_BLAKE2B_H
#define ORRERY_LANGUAGE_BLAKE2B_H

#include <stddef.h>
#include <stdint.h>

#define BLAKE2B_BLOCK_BYTES 128U
#define BLAKE2B_DIGITS      32U

/* The state of a hash. A copy goes on independently. */
struct blake2b {
    uint64_t chain[8], hashed_bytes;
    uint8_t block[BLAKE2B_BLOCK_BYTES];
    size_t block_bytes;
};

void blake2b_init(struct blake2b *hash);
void blake2b_add(struct blake2b *hash, const void *bytes, size_t length);
/* Writes the digest in hexadecimal digits, with a final zero. Nothing can be added afterwards. */
void blake2b_end(struct blake2b *hash, char digits[BLAKE2B_DIGITS + 1]);

#endif
