/* cluster/ext4/ext4_grow.c - lays out new block groups, for formatting and for growing.
 *
 * New groups are uninitialised: each costs a descriptor and nothing else. The table of descriptors
 * behind the superblock never grows. When it is full, the file system gets the feature meta_bg, with
 * which further groups keep their descriptors themselves. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

#define GROUP_DATA_BLOCKS_MIN 64u

/* Returns the number of blocks that a group's two bitmaps and inode table take. */
static uint32_t table_blocks_per_group(const struct ext4 *fs)
{
    return 2 + fs->inode_table_blocks;
}

uint64_t ext4_usable_blocks(const struct ext4 *fs, uint64_t blocks)
{
    uint32_t last = ext4_group_of(fs, blocks - 1);
    uint64_t start = ext4_group_start(fs, last);
    return blocks - start < ext4_group_overhead(fs, last) + table_blocks_per_group(fs) +
                                GROUP_DATA_BLOCKS_MIN
               ? start
               : blocks;
}

void ext4_set_size(struct ext4 *fs, uint64_t blocks)
{
    ext4_set(fs->super, SUPER_BLOCKS, blocks);
    ext4_super_derive(fs);
    ext4_set(fs->super, SUPER_INODES, (uint64_t)fs->groups * fs->group_inodes);
    ext4_set(fs->super, SUPER_OVERHEAD, 0); /* Linux computes it again */
}

uint32_t ext4_flex_groups(const struct ext4 *fs, uint32_t first)
{
    uint32_t room = fs->group_blocks - ext4_group_overhead(fs, first);
    return (uint32_t)min_u64(room / table_blocks_per_group(fs),
                             ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_FLEX_BG) ? 1u << FLEX_GROUPS_LOG
                                                                            : 1);
}

/* The bitmaps and inode tables of `count` groups, which lie together in the first of them. */
struct flex {
    uint32_t first, count;
    uint64_t block_bitmaps, inode_bitmaps, inode_tables;
};

/* Writes the descriptor of the new, uninitialised group at `index` in `flex`. */
static bool describe_group(struct ext4 *fs, const struct flex *flex, uint32_t index)
{
    struct ext4_group group = {.number = flex->first + index};
    uint32_t free = ext4_group_size(fs, group.number) - ext4_group_overhead(fs, group.number) -
                    (index == 0 ? table_blocks_per_group(fs) : 0);
    if (group.number % fs->descriptors_per_block == 0 &&
        ext4_block_new_unreferenced(fs, ext4_descriptor_block(fs, group.number)) == NULL) {
        return false;
    }
    ext4_set(group.bytes, GROUP_BLOCK_BITMAP, flex->block_bitmaps + index);
    ext4_set(group.bytes, GROUP_INODE_BITMAP, flex->inode_bitmaps + index);
    ext4_set(group.bytes, GROUP_INODE_TABLE,
             flex->inode_tables + (uint64_t)index * fs->inode_table_blocks);
    ext4_set(group.bytes, GROUP_FREE_BLOCKS, free);
    ext4_set(group.bytes, GROUP_FREE_INODES, fs->group_inodes);
    ext4_set(group.bytes, GROUP_UNUSED_INODES, fs->group_inodes);
    ext4_set(group.bytes, GROUP_FLAGS,
             GROUP_BLOCK_UNINIT | GROUP_INODE_UNINIT | (fs->medium.thin ? GROUP_TABLE_ZEROED : 0));
    ext4_add(fs->super, SUPER_FREE_BLOCKS, free);
    ext4_add(fs->super, SUPER_FREE_INODES, fs->group_inodes);
    /* e2fsck wants the last group to have a bitmap, with the bits beyond the end set. */
    return group.number + 1 == fs->groups ? ext4_bitmap_mark(fs, &group, BLOCK_BITMAP, 0, 0, true)
                                          : ext4_group_write(fs, &group);
}

/* Marks the blocks of one kind of table as used, for all groups of `flex` but the first, whose
 * tables are marked from the start. */
static bool mark_tables(struct ext4 *fs, const struct flex *flex, uint64_t start,
                        uint32_t blocks_each)
{
    struct ext4_group group;
    uint32_t bit = (uint32_t)(start - ext4_group_start(fs, flex->first)) + blocks_each;
    return ext4_group_read(fs, flex->first, &group) &&
           ext4_bitmap_mark(fs, &group, BLOCK_BITMAP, bit, (flex->count - 1) * blocks_each, true);
}

bool ext4_groups_init(struct ext4 *fs, uint32_t first, uint32_t end)
{
    struct flex flex = {.first = first, .count = end - first};
    RT_ASSERT(fs->rt, first < end);
    flex.block_bitmaps = ext4_group_start(fs, first) + ext4_group_overhead(fs, first);
    flex.inode_bitmaps = flex.block_bitmaps + flex.count;
    flex.inode_tables = flex.inode_bitmaps + flex.count;
    for (uint32_t i = 0; i < flex.count; i++) {
        if (!describe_group(fs, &flex, i)) {
            return false;
        }
    }
    return mark_tables(fs, &flex, flex.block_bitmaps, 1) &&
           mark_tables(fs, &flex, flex.inode_bitmaps, 1) &&
           mark_tables(fs, &flex, flex.inode_tables, fs->inode_table_blocks) &&
           (!fs->medium.thin ||
            ext4_zero(fs, flex.inode_tables, (uint64_t)flex.count * fs->inode_table_blocks));
}

/* ---- backups, which only e2fsck reads ---- */

static bool copy_descriptors(struct ext4 *fs, uint32_t index, uint64_t to)
{
    struct ext4_group group; /* read for its check, and for the blocks that are read ahead */
    if (!ext4_group_read(fs, index * fs->descriptors_per_block, &group)) {
        return false;
    }
    const uint8_t *block = ext4_block_read(fs, ext4_descriptor_block(fs, group.number));
    return block != NULL && ext4_queue(fs, to, block);
}

bool ext4_back_up_descriptors(struct ext4 *fs, uint32_t first_group, uint32_t end_group)
{
    uint32_t per_block = fs->descriptors_per_block, first = first_group / per_block;
    uint32_t end = (uint32_t)ext4_divide_up(end_group, per_block);
    bool ok = true;
    for (uint32_t group = ext4_next_backup(fs, 0);
         group < fs->groups && group / per_block < fs->table_blocks;
         group = ext4_next_backup(fs, group)) {
        for (uint32_t i = first; ok && i < end && i < fs->table_blocks; i++) {
            ok = copy_descriptors(fs, i, ext4_group_start(fs, group) + 1 + i);
        }
    }
    for (uint32_t i = first > fs->table_blocks ? first : fs->table_blocks; i < end; i++) {
        const uint32_t holders[2] = {i * per_block + 1, (i + 1) * per_block - 1};
        for (uint32_t k = 0; ok && k < 2 && holders[k] < fs->groups; k++) {
            ok = copy_descriptors(
                fs, i, ext4_group_start(fs, holders[k]) + ext4_group_has_super(fs, holders[k]));
        }
    }
    return ok && ext4_send(fs);
}

bool ext4_back_up_super(struct ext4 *fs)
{
    uint8_t block[BLOCK_BYTES_MAX] = {0};
    memcpy(block, fs->super, SUPER_BYTES);
    ext4_clear_flags(block, SUPER_INCOMPAT, INCOMPAT_RECOVER);
    ext4_clear_flags(block, SUPER_STATE, STATE_CLEAN); /* using a backup must force a full check */
    for (uint32_t group = ext4_next_backup(fs, 0); group < fs->groups;
         group = ext4_next_backup(fs, group)) {
        ext4_set(block, SUPER_GROUP_NUMBER, min_u64(group, UINT16_MAX));
        ext4_super_seal(fs, block);
        if (!ext4_queue(fs, ext4_group_start(fs, group), block) || !ext4_send(fs)) {
            return false;
        }
    }
    return ext4_flush(fs);
}

/* ---- growing ---- */

/* Turns on the feature meta_bg. It excludes resize_inode, so the blocks that the resize inode
 * has reserved for descriptors become free. */
static bool switch_to_meta_groups(struct ext4 *fs)
{
    uint32_t reserved = ext4_get32(fs->super, SUPER_RESERVED_TABLE);
    for (uint32_t group = 0; reserved > 0 && group < fs->groups;
         group = ext4_next_backup(fs, group)) {
        if (!ext4_release_metadata(fs, ext4_group_start(fs, group) + 1 + fs->table_blocks,
                                   reserved)) {
            return false;
        }
    }
    if (ext4_has(fs, SUPER_COMPAT, COMPAT_RESIZE_INODE)) {
        struct ext4_inode inode, empty = {.number = RESIZE_INODE};
        if (!ext4_inode_read(fs, RESIZE_INODE, &inode) ||
            !ext4_release_metadata(fs, ext4_get(inode.bytes, INODE_DOUBLE_INDIRECT), 1) ||
            !ext4_inode_write(fs, &empty)) {
            return false;
        }
    }
    ext4_set(fs->super, SUPER_RESERVED_TABLE, 0);
    ext4_clear_flags(fs->super, SUPER_COMPAT, COMPAT_RESIZE_INODE);
    ext4_set(fs->super, SUPER_FIRST_META_GROUP, fs->table_blocks);
    ext4_set_flags(fs->super, SUPER_INCOMPAT, INCOMPAT_META_BG);
    return ext4_commit(fs);
}

static bool fill_last_group(struct ext4 *fs, uint64_t blocks)
{
    struct ext4_group group;
    uint32_t last = fs->groups - 1, size = ext4_group_size(fs, last);
    if (!ext4_group_read(fs, last, &group)) {
        return false;
    }
    ext4_set_size(fs, min_u64(blocks, ext4_group_start(fs, last + 1)));
    return ext4_bitmap_mark(fs, &group, BLOCK_BITMAP, size, ext4_group_size(fs, last) - size,
                            false);
}

/* Grows the file system towards a total of `blocks` by one batch of groups, whose bitmaps and inode
 * tables lie in the first of them, and commits. */
static bool add_groups(struct ext4 *fs, uint64_t blocks)
{
    uint32_t first = fs->groups, count = ext4_flex_groups(fs, first);
    if (count == 0) {
        return EXT4_REFUSE(
            fs, "the file system cannot grow: an inode table does not fit into group %u", first);
    }
    ext4_set_size(fs, min_u64(blocks, ext4_group_start(fs, first + count)));
    /* A new group that holds a backup of the table needs all of it. */
    bool needs_table =
        ext4_next_backup(fs, first - 1) / fs->descriptors_per_block < fs->table_blocks;
    return ext4_groups_init(fs, first, fs->groups) &&
           ext4_back_up_descriptors(fs, needs_table ? 0 : first, fs->groups) && ext4_commit(fs);
}

static bool grow(struct ext4 *fs, uint64_t sectors)
{
    uint64_t blocks = sectors / ext4_sectors(fs, 1);
    uint64_t limit =
        min_u64(ext4_group_start(fs, UINT32_MAX / fs->group_inodes),
                ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_64BIT) ? EXT4_BYTES_MAX / fs->block_bytes
                                                             : UINT32_MAX);

    if (blocks < fs->blocks) {
        return EXT4_REFUSE(fs, "the file system cannot shrink");
    }
    if (blocks > limit) {
        return EXT4_REFUSE(fs, "the file system has no block numbers for that size");
    }

    fs->medium.info.sectors = sectors;
    blocks = ext4_usable_blocks(fs, blocks);
    if (blocks <= fs->blocks) {
        return true;
    }

    /* The resize inode lists the reserved blocks of every backup, and would miss those of a new one. */
    uint32_t last = ext4_group_of(fs, blocks - 1);
    bool fits = last / fs->descriptors_per_block < fs->table_blocks &&
                (!ext4_has(fs, SUPER_COMPAT, COMPAT_RESIZE_INODE) ||
                 ext4_next_backup(fs, fs->groups - 1) > last);
    bool ok =
        (fits || ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_META_BG) || switch_to_meta_groups(fs)) &&
        fill_last_group(fs, blocks);
    while (ok && fs->blocks < blocks) {
        ok = add_groups(fs, blocks);
    }

    fs->fragmented = false;
    return ok && ext4_commit(fs) && ext4_back_up_super(fs);
}

enum rt_error ext4_grow(struct ext4 *fs, uint64_t sectors, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_CHANGES, deadline);
    return err != RT_OK ? err : ext4_leave(fs, grow(fs, sectors));
}
