/* cluster/ext4/ext4_inodes.c - reads, writes, allocates and frees inodes. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

struct place {
    struct ext4_group group;
    uint32_t index; /* the inode's index in the group */
    uint64_t block;
    uint32_t offset;
};

/* Finds the group, block and offset of inode `number`. Returns false on an error; a number out of
 * range counts as damage. */
static bool locate(struct ext4 *fs, uint32_t number, struct place *out)
{
    if (number == 0 || number > ext4_get(fs->super, SUPER_INODES)) {
        return EXT4_DAMAGED(fs, "it refers to inode %u, which does not exist", number);
    }
    if (!ext4_group_read(fs, (number - 1) / fs->group_inodes, &out->group)) {
        return false;
    }
    out->index = (number - 1) % fs->group_inodes;
    uint32_t offset = out->index * fs->inode_bytes;
    out->block = ext4_get(out->group.bytes, GROUP_INODE_TABLE) + offset / fs->block_bytes;
    out->offset = offset % fs->block_bytes;
    return true;
}

enum ext4_type ext4_inode_type(const struct ext4_inode *inode)
{
    switch (ext4_get(inode->bytes, INODE_MODE) & MODE_TYPE) {
    case MODE_FILE:
        return EXT4_FILE;
    case MODE_DIRECTORY:
        return EXT4_DIRECTORY;
    default:
        return EXT4_OTHER;
    }
}

uint32_t ext4_inode_seed(const struct ext4 *fs, const struct ext4_inode *inode)
{
    uint32_t crc = ext4_crc_number(fs, fs->seed, inode->number, 4);
    return ext4_crc_number(fs, crc, ext4_get(inode->bytes, INODE_GENERATION), 4);
}

/* Updates the inode's checksum. */
static void seal(const struct ext4 *fs, struct ext4_inode *inode)
{
    bool is_long = fs->inode_bytes > INODE_BYTES_MIN && ext4_get(inode->bytes, INODE_EXTRA) >= 4;
    struct ext4_field field = is_long ? INODE_CHECKSUM : INODE_SHORT_CHECKSUM;
    ext4_set(inode->bytes, field, 0);
    ext4_set(inode->bytes, field,
             ext4_crc(fs, ext4_inode_seed(fs, inode), inode->bytes, fs->inode_bytes));
}

bool ext4_inode_is_ordinary(const struct ext4 *fs, uint32_t number)
{
    return number >= ext4_get(fs->super, SUPER_FIRST_INODE) &&
           number <= ext4_get(fs->super, SUPER_INODES) &&
           number != ext4_get(fs->super, SUPER_ORPHAN_FILE) &&
           number != ext4_get(fs->super, SUPER_JOURNAL_INODE);
}

bool ext4_inode_is_used(struct ext4 *fs, uint32_t number, bool *used)
{
    struct place place;
    uint8_t bits[BLOCK_BYTES_MAX];
    if (!locate(fs, number, &place) || !ext4_bitmap_read(fs, &place.group, INODE_BITMAP, bits)) {
        return false;
    }
    *used = ext4_bits_find(bits, place.index, place.index + 1, true) == place.index;
    return true;
}

bool ext4_inode_read(struct ext4 *fs, uint32_t number, struct ext4_inode *out)
{
    struct place place;
    const uint8_t *block = locate(fs, number, &place) ? ext4_block_read(fs, place.block) : NULL;
    if (block == NULL) {
        return false;
    }
    out->number = number;
    memcpy(out->bytes, block + place.offset, fs->inode_bytes);
    seal(fs, out);
    bool intact = memcmp(out->bytes, block + place.offset, fs->inode_bytes) == 0;
    return (intact &&
            ext4_get(out->bytes, INODE_SIZE) <= (uint64_t)FILE_BLOCKS_MAX * fs->block_bytes) ||
           EXT4_DAMAGED(fs, "inode %u (block %" PRIu64 ") has %s", number, place.block,
                        intact ? "an impossible size" : "a wrong checksum");
}

bool ext4_inode_write(struct ext4 *fs, struct ext4_inode *inode)
{
    struct place place;
    uint8_t *block = locate(fs, inode->number, &place) ? ext4_block_change(fs, place.block) : NULL;
    if (block == NULL) {
        return false;
    }
    uint32_t now = ext4_now_seconds(fs);
    ext4_set(inode->bytes, INODE_CHANGED, now);
    ext4_set(inode->bytes, INODE_MODIFIED, now);
    seal(fs, inode);
    memcpy(block + place.offset, inode->bytes, fs->inode_bytes);
    return true;
}

/* Finds a free inode, starting at the group `fs->inode_cursor`, without marking it as used. Fails
 * with RT_NO_SPACE if there is none. */
static bool find_free(struct ext4 *fs, uint32_t *number)
{
    for (uint32_t i = 0; i < fs->groups; i++) {
        struct ext4_group group;
        uint8_t bits[BLOCK_BYTES_MAX];
        if (!ext4_group_read(fs, fs->inode_cursor, &group) ||
            !ext4_bitmap_read(fs, &group, INODE_BITMAP, bits)) {
            return false;
        }
        uint32_t index = ext4_bits_find(bits, 0, fs->group_inodes, false);
        if (index < fs->group_inodes) {
            *number = group.number * fs->group_inodes + index + 1;
            /* Only formatting takes reserved inodes. */
            return !fs->journal.started || ext4_inode_is_ordinary(fs, *number) ||
                   EXT4_DAMAGED(fs, "the reserved inode %u is marked as free", *number);
        }
        fs->inode_cursor = (fs->inode_cursor + 1) % fs->groups;
    }
    return ext4_fail(fs, RT_NO_SPACE);
}

bool ext4_inode_take(struct ext4 *fs, uint32_t mode, struct ext4_inode *out)
{
    struct place place;
    *out = (struct ext4_inode){0};
    if (!find_free(fs, &out->number) || !locate(fs, out->number, &place)) {
        return false;
    }
    /* The end of the table that was never used may hold anything. */
    if (place.index >= fs->group_inodes - ext4_get(place.group.bytes, GROUP_UNUSED_INODES)) {
        ext4_set(place.group.bytes, GROUP_UNUSED_INODES, fs->group_inodes - place.index - 1);
        if (place.offset == 0 && ext4_block_new(fs, place.block) == NULL) {
            return false;
        }
    }
    ext4_set(out->bytes, INODE_MODE, mode);
    ext4_set(out->bytes, INODE_LINKS, 1);
    ext4_set(out->bytes, INODE_FLAGS, INODE_HAS_EXTENTS);
    ext4_set(out->bytes, INODE_ACCESSED, ext4_now_seconds(fs));
    ext4_set(out->bytes, INODE_GENERATION, fs->journal.sequence);
    ext4_set(out->bytes, INODE_EXTRA, INODE_EXTRA_BYTES);
    ext4_set(out->bytes + INODE_ROOT_AT, NODE_MAGIC, MAGIC_OF_NODE);
    ext4_set(out->bytes + INODE_ROOT_AT, NODE_CAPACITY, INODE_ROOT_BYTES / NODE_ENTRY_BYTES - 1);
    ext4_add(place.group.bytes, GROUP_DIRECTORIES, ext4_inode_type(out) == EXT4_DIRECTORY);
    return ext4_bitmap_mark(fs, &place.group, INODE_BITMAP, place.index, 1, true);
}

static uint32_t attributes_checksum(const struct ext4 *fs, uint64_t number, const uint8_t *block)
{
    return ext4_crc_around(fs, ext4_crc_number(fs, fs->seed, number, 8), block, fs->block_bytes,
                           ATTRIBUTES_CHECKSUM.at);
}

/* Drops the inode's reference to its block of extended attributes, which several inodes may
 * share. The last reference frees the block. */
static bool release_attributes(struct ext4 *fs, const struct ext4_inode *inode)
{
    uint64_t number = ext4_get(inode->bytes, INODE_ATTRIBUTES);
    if (number == 0) {
        return true;
    }
    uint8_t *block = ext4_block_change(fs, number);
    if (block == NULL) {
        return false;
    }
    if (ext4_get(block, ATTRIBUTES_MAGIC) != MAGIC_OF_ATTRIBUTES ||
        ext4_get(block, ATTRIBUTES_CHECKSUM) != attributes_checksum(fs, number, block)) {
        return EXT4_DAMAGED(fs,
                            "the extended attributes of inode %u (block %" PRIu64 ") are not valid",
                            inode->number, number);
    }
    ext4_add(block, ATTRIBUTES_REFERENCES, -1);
    ext4_set(block, ATTRIBUTES_CHECKSUM, attributes_checksum(fs, number, block));
    return ext4_get(block, ATTRIBUTES_REFERENCES) > 0 || ext4_release_metadata(fs, number, 1);
}

bool ext4_inode_release(struct ext4 *fs, struct ext4_inode *inode)
{
    struct place place;
    if (!release_attributes(fs, inode) || !locate(fs, inode->number, &place)) {
        return false;
    }
    ext4_add(place.group.bytes, GROUP_DIRECTORIES, -(ext4_inode_type(inode) == EXT4_DIRECTORY));
    fs->inode_cursor = (uint32_t)min_u64(fs->inode_cursor, place.group.number);
    memset(inode->bytes, 0, sizeof inode->bytes);
    return ext4_bitmap_mark(fs, &place.group, INODE_BITMAP, place.index, 1, false) &&
           ext4_inode_write(fs, inode);
}
