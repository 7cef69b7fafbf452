/* cluster/ext4/ext4_groups.c - block groups: where they lie, their descriptors and their bitmaps. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

#define READ_AHEAD_BLOCKS 32u

uint64_t ext4_group_start(const struct ext4 *fs, uint32_t group)
{
    return fs->first_block + (uint64_t)group * fs->group_blocks;
}

uint32_t ext4_group_size(const struct ext4 *fs, uint32_t group)
{
    return (uint32_t)min_u64(fs->group_blocks, fs->blocks - ext4_group_start(fs, group));
}

uint32_t ext4_group_of(const struct ext4 *fs, uint64_t block)
{
    return (uint32_t)((block - fs->first_block) / fs->group_blocks);
}

static uint64_t power_above(uint32_t base, uint32_t number)
{
    uint64_t power = 1;
    while (power <= number) {
        power *= base;
    }
    return power;
}

uint32_t ext4_next_backup(const struct ext4 *fs, uint32_t group)
{
    if (ext4_has(fs, SUPER_COMPAT, COMPAT_SPARSE_SUPER2)) {
        uint32_t a = ext4_get32(fs->super, SUPER_BACKUP_GROUP_1);
        uint32_t b = ext4_get32(fs->super, SUPER_BACKUP_GROUP_2);
        return (uint32_t)min_u64(a > group ? a : UINT32_MAX, b > group ? b : UINT32_MAX);
    }
    return (uint32_t)min_u64(min_u64(power_above(3, group), power_above(5, group)),
                             min_u64(power_above(7, group), UINT32_MAX));
}

bool ext4_group_has_super(const struct ext4 *fs, uint32_t group)
{
    return group == 0 || ext4_next_backup(fs, group - 1) == group;
}

/* "Meta Block Groups": the groups that one block of descriptors describes keep that block
 * themselves, in the first, the second and the last of them. */
uint32_t ext4_group_overhead(const struct ext4 *fs, uint32_t group)
{
    uint32_t super = ext4_group_has_super(fs, group), place = group % fs->descriptors_per_block;
    if (group / fs->descriptors_per_block < fs->table_blocks) {
        return super * (1 + fs->table_blocks + ext4_get32(fs->super, SUPER_RESERVED_TABLE));
    }
    return super + (place <= 1 || place == fs->descriptors_per_block - 1);
}

uint64_t ext4_descriptor_block(const struct ext4 *fs, uint32_t group)
{
    uint32_t index = group / fs->descriptors_per_block, first = index * fs->descriptors_per_block;
    if (index < fs->table_blocks) {
        return fs->first_block + 1 + index;
    }
    return ext4_group_start(fs, first) + ext4_group_has_super(fs, first);
}

/* ---- descriptors ---- */

static uint32_t descriptor_offset(const struct ext4 *fs, uint32_t group)
{
    return group % fs->descriptors_per_block * fs->descriptor_bytes;
}

/* Updates the checksum of a group descriptor. */
static void seal(const struct ext4 *fs, struct ext4_group *group)
{
    uint32_t seed = ext4_crc_number(fs, fs->seed, group->number, 4);
    ext4_set(group->bytes, GROUP_CHECKSUM, 0);
    ext4_set(group->bytes, GROUP_CHECKSUM, ext4_crc(fs, seed, group->bytes, fs->descriptor_bytes));
}

/* Returns whether a descriptor's numbers are in range. The bounds are loose because, before a
 * replay, the descriptor may reflect a growth that the superblock does not. */
static bool is_plausible(const struct ext4 *fs, const struct ext4_group *group)
{
    const uint8_t *bytes = group->bytes;
    return ext4_contains(fs, ext4_get(bytes, GROUP_BLOCK_BITMAP), 1) &&
           ext4_contains(fs, ext4_get(bytes, GROUP_INODE_BITMAP), 1) &&
           ext4_contains(fs, ext4_get(bytes, GROUP_INODE_TABLE), fs->inode_table_blocks) &&
           ext4_get(bytes, GROUP_FREE_BLOCKS) <= fs->group_blocks &&
           ext4_get(bytes, GROUP_FREE_INODES) <= fs->group_inodes &&
           ext4_get(bytes, GROUP_UNUSED_INODES) <= fs->group_inodes;
}

bool ext4_group_read(struct ext4 *fs, uint32_t number, struct ext4_group *out)
{
    RT_ASSERT(fs->rt, number < fs->groups);
    uint32_t index = number / fs->descriptors_per_block;
    uint64_t ahead =
        index < fs->table_blocks ? min_u64(fs->table_blocks - index, READ_AHEAD_BLOCKS) : 1;
    uint64_t home = ext4_descriptor_block(fs, number);
    const uint8_t *block = ext4_block_read_ahead(fs, home, (uint32_t)ahead);
    if (block == NULL) {
        return false;
    }
    const uint8_t *stored = block + descriptor_offset(fs, number);
    *out = (struct ext4_group){.number = number};
    memcpy(out->bytes, stored, fs->descriptor_bytes);
    seal(fs, out);
    bool intact = ext4_get(stored, GROUP_CHECKSUM) == ext4_get(out->bytes, GROUP_CHECKSUM);
    return (intact && is_plausible(fs, out)) ||
           EXT4_DAMAGED(fs, "the descriptor of group %u (block %" PRIu64 ") has %s", number, home,
                        intact ? "a number that is out of range" : "a wrong checksum");
}

bool ext4_group_write(struct ext4 *fs, struct ext4_group *group)
{
    uint8_t *block = ext4_block_change(fs, ext4_descriptor_block(fs, group->number));
    if (block == NULL) {
        return false;
    }
    seal(fs, group);
    memcpy(block + descriptor_offset(fs, group->number), group->bytes, fs->descriptor_bytes);
    return true;
}

/* ---- bits ---- */

uint32_t ext4_bits_find(const uint8_t *bits, uint32_t from, uint32_t end, bool value)
{
    const uint64_t others = value ? 0 : UINT64_MAX;
    uint8_t other = (uint8_t)others;
    if (from >= end || ext4_is_filled(bits + from / 8, (end + 7) / 8 - from / 8, other)) {
        return end;
    }
    while (from < end && (bits[from / 8] >> from % 8 & 1) != value) {
        from = bits[from / 8] == other ? (from | 7) + 1 : from + 1;
        while (from % 64 == 0 && from + 64 <= end && memcmp(bits + from / 8, &others, 8) == 0) {
            from += 64;
        }
    }
    return from < end ? from : end;
}

static void set_bits(uint8_t *bits, uint32_t from, uint32_t end, bool value)
{
    while (from < end) {
        if (from % 8 == 0 && end - from >= 8) {
            memset(bits + from / 8, value ? 0xff : 0, (end - from) / 8);
            from = end - end % 8;
        } else {
            uint32_t mask = 1u << from % 8;
            bits[from / 8] = (uint8_t)(value ? bits[from / 8] | mask : bits[from / 8] & ~mask);
            from++;
        }
    }
}

static uint32_t count_free(const uint8_t *bits, uint32_t end)
{
    uint32_t count = 0;
    for (uint32_t at = 0; at < end;) {
        uint32_t first = ext4_bits_find(bits, at, end, false);
        at = ext4_bits_find(bits, first, end, true);
        count += at - first;
    }
    return count;
}

/* ---- bitmaps ---- */

/* What differs between the two bitmaps of a group. */
struct bitmap {
    const char *name;
    uint64_t home, first; /* `first`: the block or inode of bit 0 */
    uint32_t bits, checksum_bytes, uninit_flag;
    struct ext4_field checksum, free, total_free;
};

/* Returns the location and size of a group's block or inode bitmap, and the descriptor and
 * superblock fields that belong to it. */
static struct bitmap describe(const struct ext4 *fs, const struct ext4_group *group,
                              enum ext4_bitmap which)
{
    if (which == BLOCK_BITMAP) {
        return (struct bitmap){.name = "block",
                               .home = ext4_get(group->bytes, GROUP_BLOCK_BITMAP),
                               .first = ext4_group_start(fs, group->number),
                               .bits = ext4_group_size(fs, group->number),
                               .checksum_bytes = fs->group_blocks / 8,
                               .uninit_flag = GROUP_BLOCK_UNINIT,
                               .checksum = GROUP_BLOCK_BITMAP_CHECKSUM,
                               .free = GROUP_FREE_BLOCKS,
                               .total_free = SUPER_FREE_BLOCKS};
    }
    return (struct bitmap){.name = "inode",
                           .home = ext4_get(group->bytes, GROUP_INODE_BITMAP),
                           .first = (uint64_t)group->number * fs->group_inodes + 1,
                           .bits = fs->group_inodes,
                           .checksum_bytes = fs->group_inodes / 8,
                           .uninit_flag = GROUP_INODE_UNINIT,
                           .checksum = GROUP_INODE_BITMAP_CHECKSUM,
                           .free = GROUP_FREE_INODES,
                           .total_free = SUPER_FREE_INODES};
}

static uint32_t bitmap_checksum(const struct ext4 *fs, const struct bitmap *bitmap,
                                const uint8_t *bits)
{
    uint32_t crc = ext4_crc(fs, fs->seed, bits, bitmap->checksum_bytes);
    return fs->descriptor_bytes == GROUP_BYTES ? crc : crc & 0xffff;
}

static void mark_if_inside(const struct bitmap *bitmap, uint8_t *bits, uint64_t start,
                           uint32_t count)
{
    if (start >= bitmap->first && start - bitmap->first < bitmap->bits) {
        uint32_t from = (uint32_t)(start - bitmap->first);
        set_bits(bits, from, (uint32_t)min_u64(from + count, bitmap->bits), true);
    }
}

/* Computes the bitmap of an uninitialised group, in which everything is free but the group's own
 * metadata. */
static void compute(const struct ext4 *fs, const struct ext4_group *group,
                    const struct bitmap *bitmap, uint8_t *bits)
{
    memset(bits, 0, fs->block_bytes);
    set_bits(bits, bitmap->bits, 8 * fs->block_bytes, true);
    if (bitmap->uninit_flag == GROUP_BLOCK_UNINIT) {
        mark_if_inside(bitmap, bits, bitmap->first, ext4_group_overhead(fs, group->number));
        mark_if_inside(bitmap, bits, bitmap->home, 1);
        mark_if_inside(bitmap, bits, ext4_get(group->bytes, GROUP_INODE_BITMAP), 1);
        mark_if_inside(bitmap, bits, ext4_get(group->bytes, GROUP_INODE_TABLE),
                       fs->inode_table_blocks);
    }
}

bool ext4_bitmap_read(struct ext4 *fs, const struct ext4_group *group, enum ext4_bitmap which,
                      uint8_t *out)
{
    struct bitmap bitmap = describe(fs, group, which);
    const char *wrong = NULL;
    if ((ext4_get(group->bytes, GROUP_FLAGS) & bitmap.uninit_flag) != 0) {
        compute(fs, group, &bitmap, out);
    } else if (ext4_get(group->bytes, bitmap.free) == 0) {
        memset(out, 0xff, fs->block_bytes); /* so a large file is freed without a read */
    } else {
        const uint8_t *stored = ext4_block_read(fs, bitmap.home);
        if (stored == NULL) {
            return false;
        }
        memcpy(out, stored, fs->block_bytes);
        if (bitmap_checksum(fs, &bitmap, out) != ext4_get(group->bytes, bitmap.checksum)) {
            wrong = "has a wrong checksum";
        }
    }
    if (wrong == NULL && count_free(out, bitmap.bits) != ext4_get(group->bytes, bitmap.free)) {
        wrong = "does not agree with the group's free count";
    }
    return wrong == NULL || EXT4_DAMAGED(fs, "the %s bitmap of group %u (block %" PRIu64 ") %s",
                                         bitmap.name, group->number, bitmap.home, wrong);
}

bool ext4_bitmap_mark(struct ext4 *fs, struct ext4_group *group, enum ext4_bitmap which,
                      uint32_t first, uint32_t count, bool used)
{
    struct bitmap bitmap = describe(fs, group, which);
    uint8_t bits[BLOCK_BYTES_MAX];
    RT_ASSERT(fs->rt, first + count <= bitmap.bits);
    if (!ext4_bitmap_read(fs, group, which, bits)) {
        return false;
    }
    uint32_t same = ext4_bits_find(bits, first, first + count, used);
    if (same < first + count) {
        return EXT4_DAMAGED(fs, "the bitmap of group %u is wrong about %s %" PRIu64, group->number,
                            bitmap.name, bitmap.first + same);
    }
    bool is_new = (ext4_get(group->bytes, GROUP_FLAGS) & bitmap.uninit_flag) != 0;
    uint8_t *block =
        is_new ? ext4_block_new_unreferenced(fs, bitmap.home) : ext4_block_new(fs, bitmap.home);
    if (block == NULL) {
        return false;
    }
    set_bits(bits, first, first + count, used);
    memcpy(block, bits, fs->block_bytes);
    int64_t freed = used ? -(int64_t)count : count;
    ext4_add(group->bytes, bitmap.free, freed);
    ext4_add(fs->super, bitmap.total_free, freed);
    ext4_clear_flags(group->bytes, GROUP_FLAGS, bitmap.uninit_flag);
    ext4_set(group->bytes, bitmap.checksum, bitmap_checksum(fs, &bitmap, bits));
    return ext4_group_write(fs, group);
}
