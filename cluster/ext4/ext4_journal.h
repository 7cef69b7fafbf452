/* cluster/ext4/ext4_journal.h - the journal's format. Unlike the rest of ext4 it is big-endian.
 *
 *     ┌────────────┬────────────┬────────────────────┬─────┬────────┬────────┬────────────┬───
 *     │ superblock │ descriptor │ a block for each   │ ... │ revoke │ commit │ descriptor │ ...
 *     │            │ with tags  │ of the tags        │     │        │        │            │
 *     └────────────┴────────────┴────────────────────┴─────┴────────┴────────┴────────────┴───
 *                  └──────────────────── one transaction ────────────────────┘
 *
 * Spec: Linux 6.1, "ext4 Data Structures and Algorithms", "Journal (jbd2)". */
#ifndef ORRERY_CLUSTER_EXT4_EXT4_JOURNAL_H
#define ORRERY_CLUSTER_EXT4_EXT4_JOURNAL_H

#include "cluster/ext4/ext4_parts.h"
#include "rt/wire_bytes.h"

#define JOURNAL_MAGIC      0xc03b3998u
#define JOURNAL_BLOCKS_MIN 1024u

enum journal_block_type {
    JOURNAL_DESCRIPTOR = 1,
    JOURNAL_COMMIT = 2,
    JOURNAL_SUPER = 4,
    JOURNAL_REVOKE = 5,
};
enum {
    JOURNAL_HAS_REVOKE = 0x1,
    JOURNAL_HAS_64BIT = 0x2,
    JOURNAL_HAS_ASYNC_COMMIT = 0x4,
    JOURNAL_HAS_CSUM_V2 = 0x8,
    JOURNAL_HAS_CSUM_V3 = 0x10,
    JOURNAL_HAS_CHECKSUMS = JOURNAL_HAS_CSUM_V2 | JOURNAL_HAS_CSUM_V3,
};
enum { TAG_ESCAPED = 1, TAG_SAME_UUID = 2, TAG_LAST = 8 };

/* Offsets in bytes. Descriptor and revoke blocks have their checksum in a tail. */
enum { HEADER_TYPE = 4, HEADER_SEQUENCE = 8, HEADER_BYTES = 12, TAIL_BYTES = 4 };
enum {
    JOURNAL_BLOCK_BYTES = 0x0c,
    JOURNAL_END = 0x10,
    JOURNAL_FIRST = 0x14,
    JOURNAL_SEQUENCE = 0x18,
    JOURNAL_START = 0x1c,
    JOURNAL_ERRNO = 0x20,
    JOURNAL_COMPAT = 0x24,
    JOURNAL_INCOMPAT = 0x28,
    JOURNAL_UUID = 0x30,
    JOURNAL_USERS = 0x40,
    JOURNAL_CHECKSUM_TYPE = 0x50,
    JOURNAL_CHECKSUM = 0xfc,
    JOURNAL_SUPER_BYTES = 1024,
};
enum { TAG_V2_CHECKSUM = 4, TAG_FLAGS = 6, TAG_HIGH = 8, TAG_V3_CHECKSUM = 12, TAG_V3_BYTES = 16 };
enum { REVOKE_USED = 12, REVOKE_RECORDS = 16 };
enum { COMMIT_CHECKSUM = 0x10, COMMIT_SECONDS = 0x30 };

/* Returns the checksum of a block that the transaction fs->journal.sequence logs. `bytes` is the
 * block as stored in the log. */
static inline uint32_t journal_data_checksum(const struct ext4 *fs, const uint8_t *bytes)
{
    uint8_t sequence[4];
    put_be32(sequence, fs->journal.sequence);
    return ext4_crc(fs, ext4_crc(fs, fs->journal.seed, sequence, sizeof sequence), bytes,
                    fs->block_bytes);
}

/* Returns the checksum of one of the journal's own blocks, whose checksum field is at `offset`. */
static inline uint32_t journal_block_checksum(const struct ext4 *fs, const uint8_t *bytes,
                                              uint32_t offset)
{
    return ext4_crc_around(fs, fs->journal.seed, bytes, fs->block_bytes, offset);
}

static inline uint32_t journal_revoke_bytes(const struct ext4 *fs)
{
    return (fs->journal.features & JOURNAL_HAS_64BIT) != 0 ? 8 : 4;
}

#endif
