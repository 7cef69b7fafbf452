/* cluster/ext4/ext4_format.c - makes a file system for few, large files.
 *
 * It has the features of `mke2fs -t ext4`, except that it has one backup of the descriptors instead
 * of dozens (sparse_super2), and no resize inode. The superblock is written last: until then the
 * medium counts as blank. */
#include "cluster/ext4/ext4_journal.h"

#include "rt/basics.h"

#define NEW_INODE_BYTES    256u
#define GROUP_INODES_MIN   16u
#define INODES_WANTED      4096u /* on a volume with few groups */
#define JOURNAL_BLOCKS_MAX 4096u

enum { ON_ERROR_READ_ONLY = 2, HASH_HALF_MD4 = 1, FLAG_UNSIGNED_HASH = 2, CHECKSUM_CRC32C = 1 };

/* Sets the superblock's fields that do not depend on the size, such as the magic number, features,
 * UUID and label. */
static void set_identity(struct ext4 *fs, const struct ext4_format_options *options)
{
    uint8_t *super = fs->super;
    ext4_set(super, SUPER_MAGIC, MAGIC_OF_SUPER);
    ext4_set(super, SUPER_REVISION, 1);
    ext4_set(super, SUPER_STATE, STATE_CLEAN);
    ext4_set(super, SUPER_ON_ERROR, ON_ERROR_READ_ONLY);
    ext4_set(super, SUPER_MOUNTS_MAX, UINT16_MAX);
    ext4_set(super, SUPER_CREATED, ext4_now_seconds(fs));
    ext4_set(super, SUPER_COMPAT,
             COMPAT_HAS_JOURNAL | COMPAT_EXT_ATTR | COMPAT_DIR_INDEX | COMPAT_SPARSE_SUPER2);
    ext4_set(super, SUPER_INCOMPAT,
             INCOMPAT_FILETYPE | INCOMPAT_EXTENTS | INCOMPAT_64BIT | INCOMPAT_FLEX_BG);
    ext4_set(super, SUPER_RO_COMPAT,
             RO_COMPAT_SPARSE_SUPER | RO_COMPAT_LARGE_FILE | RO_COMPAT_HUGE_FILE |
                 RO_COMPAT_DIR_NLINK | RO_COMPAT_EXTRA_ISIZE | RO_COMPAT_METADATA_CSUM);
    ext4_set(super, SUPER_CHECKSUM_TYPE, CHECKSUM_CRC32C);
    ext4_set(super, SUPER_HASH, HASH_HALF_MD4);
    ext4_set(super, SUPER_FLAGS, FLAG_UNSIGNED_HASH);
    memcpy(super + SUPER_UUID_AT, options->uuid, UUID_BYTES);
    memcpy(super + SUPER_HASH_SEED_AT, options->uuid, UUID_BYTES);
    if (options->label != NULL) {
        memcpy(super + SUPER_LABEL_AT, options->label, strnlen(options->label, LABEL_BYTES));
    }
}

static void set_geometry(struct ext4 *fs, uint32_t block_bytes, uint64_t blocks)
{
    uint8_t *super = fs->super;
    uint32_t group_blocks = 8 * block_bytes;
    uint64_t inodes =
        ext4_divide_up(min_u64(INODES_WANTED, blocks / 8), ext4_divide_up(blocks, group_blocks));
    ext4_set(super, SUPER_LOG_BLOCK_KIB, block_bytes == 1024 ? 0 : 2);
    ext4_set(super, SUPER_LOG_CLUSTER_KIB, ext4_get(super, SUPER_LOG_BLOCK_KIB));
    ext4_set(super, SUPER_FIRST_BLOCK, SUPER_OFFSET / block_bytes);
    ext4_set(super, SUPER_GROUP_BLOCKS, group_blocks);
    ext4_set(super, SUPER_GROUP_CLUSTERS, group_blocks);
    ext4_set(super, SUPER_GROUP_INODES,
             ext4_divide_up(inodes, GROUP_INODES_MIN) * GROUP_INODES_MIN);
    ext4_set(super, SUPER_FIRST_INODE, FIRST_INODE);
    ext4_set(super, SUPER_INODE_BYTES, NEW_INODE_BYTES);
    ext4_set(super, SUPER_INODE_EXTRA_MIN, INODE_EXTRA_BYTES);
    ext4_set(super, SUPER_INODE_EXTRA, INODE_EXTRA_BYTES);
    ext4_set(super, SUPER_DESCRIPTOR_BYTES, GROUP_BYTES);
    ext4_set(super, SUPER_LOG_FLEX_GROUPS, FLEX_GROUPS_LOG);
    ext4_set(super, SUPER_BACKUP_GROUP_1, 1);
    ext4_set_size(fs, blocks);
    if (fs->table_blocks > group_blocks / 2) {
        ext4_set(super, SUPER_FIRST_META_GROUP, group_blocks / 2);
        ext4_set_flags(super, SUPER_INCOMPAT, INCOMPAT_META_BG);
    }
    ext4_set_size(fs, ext4_usable_blocks(fs, blocks));
}

static bool make_groups(struct ext4 *fs)
{
    for (uint32_t first = 0; first < fs->groups;) {
        uint32_t end = (uint32_t)min_u64(fs->groups, first + ext4_flex_groups(fs, first));
        if (!ext4_groups_init(fs, first, end) || !ext4_back_up_descriptors(fs, first, end) ||
            !ext4_commit(fs)) {
            return false;
        }
        first = end;
    }
    return true;
}

static bool make_journal(struct ext4 *fs, struct ext4_inode *inode)
{
    uint32_t blocks =
        fs->blocks / 64 < JOURNAL_BLOCKS_MAX ? JOURNAL_BLOCKS_MIN : JOURNAL_BLOCKS_MAX;
    if (!ext4_fill(fs, inode, (uint64_t)blocks * fs->block_bytes) ||
        !ext4_extents_read(fs, inode, 0, UINT32_MAX, &fs->journal.extents)) {
        return false;
    }
    ext4_set(fs->super, SUPER_JOURNAL_INODE, inode->number);
    ext4_set(fs->super, SUPER_HAS_JOURNAL_COPY, 1);
    ext4_set(fs->super, SUPER_JOURNAL_BYTES, ext4_get(inode->bytes, INODE_SIZE));
    memcpy(fs->super + SUPER_JOURNAL_ROOT_AT, inode->bytes + INODE_ROOT_AT, INODE_ROOT_BYTES);
    return ext4_journal_create(fs, blocks);
}

/* Creates the reserved inodes, including the root directory and the journal, and then
 * lost+found. */
static bool make_inodes(struct ext4 *fs)
{
    for (uint32_t number = 1; number < FIRST_INODE; number++) {
        struct ext4_inode inode;
        if (!ext4_inode_take(fs, number == ROOT_INODE ? MODE_DIRECTORY | 0755 : MODE_FILE | 0600,
                             &inode) ||
            (number == ROOT_INODE && !ext4_directory_init(fs, &inode, ROOT_INODE)) ||
            (number == JOURNAL_INODE && !make_journal(fs, &inode))) {
            return false;
        }
    }
    struct ext4_file file;
    return ext4_make(fs, "lost+found", MODE_DIRECTORY | 0700, &file);
}

/* Writes the new superblock. Its second sector goes first, so that a torn write leaves a blank
 * medium or a whole superblock. */
static bool write_super(struct ext4 *fs)
{
    uint8_t block[BLOCK_BYTES_MAX] = {0};
    ext4_super_seal(fs, fs->super);
    memcpy(block + SUPER_OFFSET % fs->block_bytes + SECTOR_BYTES, fs->super + SECTOR_BYTES,
           SECTOR_BYTES);
    return ext4_write_durably(fs, (uint64_t)fs->first_block * fs->block_bytes, block,
                              fs->block_bytes) &&
           ext4_super_write(fs);
}

static bool format(struct ext4 *fs, const struct ext4_format_options *options)
{
    uint32_t block_bytes = options->block_bytes != 0 ? options->block_bytes : BLOCK_BYTES_MAX;
    uint64_t sectors = fs->medium.info.sectors;
    if ((block_bytes != 1024 && block_bytes != 4096) || block_bytes < fs->medium.block_bytes) {
        return EXT4_REFUSE(fs, "blocks of %u bytes are not supported on this disk", block_bytes);
    }
    uint64_t bytes_min = EXT4_BYTES_MIN / BLOCK_BYTES_MAX * block_bytes;
    if (sectors < bytes_min / SECTOR_BYTES) {
        ext4_explain(fs,
                     "the disk has %" PRIu64 " KiB, but a volume needs at least %" PRIu64 " MiB",
                     sectors / 2, bytes_min >> 20);
        return ext4_fail(fs, RT_NO_SPACE);
    }
    if (sectors > EXT4_BYTES_MAX / SECTOR_BYTES) {
        return EXT4_REFUSE(fs, "a volume can have at most %" PRIu64 " TiB", EXT4_BYTES_MAX >> 40);
    }
    if (fs->read_only) {
        ext4_explain(fs, "the disk is write-protected");
        return ext4_fail(fs, RT_DENIED);
    }
    set_identity(fs, options);
    set_geometry(fs, block_bytes, sectors * SECTOR_BYTES / block_bytes);
    return ext4_zero(fs, 0, fs->first_block + 1) && ext4_flush(fs) && make_groups(fs) &&
           make_inodes(fs) && ext4_commit(fs) && ext4_cache_write_logged(fs) &&
           ext4_back_up_super(fs) && write_super(fs);
}

enum rt_error ext4_format(struct rt *rt, const struct scsi_medium *medium,
                          const struct ext4_format_options *options, char why[EXT4_WHY_BYTES],
                          rt_time deadline)
{
    struct ext4 *fs = ext4_new(rt, medium, deadline);
    why[0] = '\0';
    if (fs == NULL) {
        return RT_NO_MEMORY;
    }
    enum rt_error err = format(fs, options) ? RT_OK : fs->error;
    memcpy(why, fs->why, EXT4_WHY_BYTES);
    ext4_free(fs);
    return err;
}
