/* cluster/ext4/ext4_super.c - the superblock: features, geometry and checksum. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

enum feature_set { COMPAT, INCOMPAT, RO_COMPAT, FEATURE_SETS };
enum support { REFUSED, OPTIONAL, REQUIRED };

#define RO_COMPAT_UNINIT_BG 0x10u /* the checksums that metadata_csum has replaced */

/* The names are those of mke2fs -O. */
static const struct feature {
    enum feature_set set;
    uint32_t flag;
    enum support support;
    char name[20];
} features[] = {
    {COMPAT, 0x1, REFUSED, "dir_prealloc"},
    {COMPAT, 0x2, REFUSED, "imagic_inodes"},
    {COMPAT, COMPAT_HAS_JOURNAL, REQUIRED, "has_journal"},
    {COMPAT, COMPAT_EXT_ATTR, OPTIONAL, "ext_attr"},
    {COMPAT, COMPAT_RESIZE_INODE, OPTIONAL, "resize_inode"},
    {COMPAT, COMPAT_DIR_INDEX, OPTIONAL, "dir_index"},
    {COMPAT, COMPAT_SPARSE_SUPER2, OPTIONAL, "sparse_super2"},
    {COMPAT, 0x400, REFUSED, "fast_commit"},
    {COMPAT, 0x800, REFUSED, "stable_inodes"},
    {COMPAT, COMPAT_ORPHAN_FILE, OPTIONAL, "orphan_file"},
    {INCOMPAT, 0x1, REFUSED, "compression"},
    {INCOMPAT, INCOMPAT_FILETYPE, REQUIRED, "filetype"},
    {INCOMPAT, INCOMPAT_RECOVER, OPTIONAL, "needs_recovery"},
    {INCOMPAT, 0x8, REFUSED, "journal_dev"},
    {INCOMPAT, INCOMPAT_META_BG, OPTIONAL, "meta_bg"},
    {INCOMPAT, INCOMPAT_EXTENTS, REQUIRED, "extent"},
    {INCOMPAT, INCOMPAT_64BIT, OPTIONAL, "64bit"},
    {INCOMPAT, 0x100, REFUSED, "mmp"},
    {INCOMPAT, INCOMPAT_FLEX_BG, OPTIONAL, "flex_bg"},
    {INCOMPAT, 0x400, REFUSED, "ea_inode"},
    {INCOMPAT, 0x1000, REFUSED, "dirdata"},
    {INCOMPAT, INCOMPAT_CSUM_SEED, OPTIONAL, "metadata_csum_seed"},
    {INCOMPAT, 0x4000, REFUSED, "large_dir"},
    {INCOMPAT, 0x8000, REFUSED, "inline_data"},
    {INCOMPAT, 0x10000, REFUSED, "encrypt"},
    {INCOMPAT, 0x20000, REFUSED, "casefold"},
    {RO_COMPAT, RO_COMPAT_SPARSE_SUPER, REQUIRED, "sparse_super"},
    {RO_COMPAT, RO_COMPAT_LARGE_FILE, REQUIRED, "large_file"},
    {RO_COMPAT, RO_COMPAT_HUGE_FILE, REQUIRED, "huge_file"},
    {RO_COMPAT, RO_COMPAT_UNINIT_BG, REFUSED, "uninit_bg"},
    {RO_COMPAT, RO_COMPAT_DIR_NLINK, OPTIONAL, "dir_nlink"},
    {RO_COMPAT, RO_COMPAT_EXTRA_ISIZE, OPTIONAL, "extra_isize"},
    {RO_COMPAT, 0x100, REFUSED, "quota"},
    {RO_COMPAT, 0x200, REFUSED, "bigalloc"},
    {RO_COMPAT, RO_COMPAT_METADATA_CSUM, REQUIRED, "metadata_csum"},
    {RO_COMPAT, 0x800, REFUSED, "replica"},
    {RO_COMPAT, 0x1000, REFUSED, "read-only"},
    {RO_COMPAT, 0x2000, REFUSED, "project"},
    {RO_COMPAT, 0x4000, REFUSED, "shared_blocks"},
    {RO_COMPAT, 0x8000, REFUSED, "verity"},
    {RO_COMPAT, RO_COMPAT_ORPHAN_PRESENT, OPTIONAL, "orphan_present"},
};

static void add_name(char list[EXT4_WHY_BYTES], const char *name)
{
    size_t length = strlen(list);
    format_text(list + length, EXT4_WHY_BYTES - length, "%s%s", length > 0 ? ", " : "", name);
}

static bool check_features(struct ext4 *fs)
{
    uint32_t unknown[FEATURE_SETS] = {ext4_get32(fs->super, SUPER_COMPAT),
                                      ext4_get32(fs->super, SUPER_INCOMPAT),
                                      ext4_get32(fs->super, SUPER_RO_COMPAT)};
    char refused[EXT4_WHY_BYTES] = "", missing[EXT4_WHY_BYTES] = "";

    if ((unknown[RO_COMPAT] & RO_COMPAT_METADATA_CSUM) == 0) {
        unknown[RO_COMPAT] &= ~RO_COMPAT_UNINIT_BG; /* adding metadata_csum removes this feature */
    }
    for (size_t i = 0; i < ARRAY_LENGTH(features); i++) {
        const struct feature *feature = &features[i];
        bool present = (unknown[feature->set] & feature->flag) != 0;
        unknown[feature->set] &= ~feature->flag;
        if (feature->support == (present ? REFUSED : REQUIRED)) {
            add_name(present ? refused : missing, feature->name);
        }
    }

    if (refused[0] != '\0') {
        return EXT4_REFUSE(fs, "the file system has ext4 features that are not supported: %s%s%s",
                           refused, missing[0] != '\0' ? "; and it lacks " : "", missing);
    }
    if (strcmp(missing, "metadata_csum") == 0) {
        return EXT4_REFUSE(
            fs,
            "the file system lacks the feature metadata_csum; `tune2fs -O metadata_csum` adds it");
    }
    if (missing[0] != '\0') {
        return EXT4_REFUSE(fs, "the file system lacks features that `mke2fs -t ext4` gives it: %s",
                           missing);
    }
    if ((unknown[COMPAT] | unknown[INCOMPAT] | unknown[RO_COMPAT]) != 0) {
        return EXT4_REFUSE(
            fs, "the file system has unknown features: compat 0x%x, incompat 0x%x, ro_compat 0x%x",
            unknown[COMPAT], unknown[INCOMPAT], unknown[RO_COMPAT]);
    }
    return ext4_get(fs->super, SUPER_JOURNAL_INODE) != 0 ||
           EXT4_REFUSE(fs, "an external journal (journal_dev) is not supported");
}

static bool wrong_field(struct ext4 *fs, struct ext4_field field, const char *name)
{
    return EXT4_DAMAGED(fs, "the superblock gives %" PRIu64 " as %s (byte %u)",
                        ext4_get(fs->super, field), name, SUPER_OFFSET + field.at);
}

static bool check_range(struct ext4 *fs, struct ext4_field field, uint64_t low, uint64_t high,
                        const char *name)
{
    uint64_t value = ext4_get(fs->super, field);
    return (value >= low && value <= high) || wrong_field(fs, field, name);
}

/* Checks every field that ext4_super_derive shifts or divides by. */
static bool check_units(struct ext4 *fs)
{
    if (!check_range(fs, SUPER_LOG_BLOCK_KIB, 0, 6, "the logarithm of the block size")) {
        return false;
    }
    uint32_t block_bytes = 1024u << ext4_get(fs->super, SUPER_LOG_BLOCK_KIB);
    uint32_t bits = 8 * block_bytes, first_block = SUPER_OFFSET / block_bytes;
    uint32_t inode_bytes = ext4_get32(fs->super, SUPER_INODE_BYTES);
    if (block_bytes > BLOCK_BYTES_MAX || block_bytes < fs->medium.block_bytes) {
        return EXT4_REFUSE(
            fs, "blocks of %u bytes are not supported on this disk; use `mke2fs -b 4096`",
            block_bytes);
    }
    if (fs->block_bytes != 0 && fs->block_bytes != block_bytes) {
        return EXT4_DAMAGED(fs, "the superblock in the journal has another block size");
    }
    if (inode_bytes < INODE_BYTES_MIN || inode_bytes > INODE_BYTES_MAX ||
        (inode_bytes & (inode_bytes - 1)) != 0) {
        return EXT4_REFUSE(fs, "inodes of %u bytes are not supported", inode_bytes);
    }
    return check_range(fs, SUPER_REVISION, 1, 1, "its revision") &&
           check_range(fs, SUPER_FIRST_BLOCK, first_block, first_block, "the first block") &&
           check_range(fs, SUPER_GROUP_BLOCKS, 256, bits, "the blocks per group") &&
           check_range(fs, SUPER_GROUP_INODES, 8, bits, "the inodes per group") &&
           check_range(fs, SUPER_BLOCKS, 64, UINT64_C(1) << 39, "the number of blocks") &&
           (!ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_64BIT) ||
            check_range(fs, SUPER_DESCRIPTOR_BYTES, GROUP_BYTES, GROUP_BYTES,
                        "the size of a group descriptor"));
}

static bool check_geometry(struct ext4 *fs)
{
    uint64_t inodes = (uint64_t)fs->groups * fs->group_inodes;
    if (ext4_sectors(fs, fs->blocks) > fs->medium.info.sectors) {
        return EXT4_REFUSE(
            fs, "the file system has %" PRIu64 " bytes, but the disk ends after %" PRIu64,
            fs->blocks * fs->block_bytes, fs->medium.info.sectors * SECTOR_BYTES);
    }
    return check_range(fs, SUPER_INODES, inodes, inodes, "the number of inodes") &&
           check_range(fs, SUPER_FIRST_INODE, FIRST_INODE, inodes, "the first inode") &&
           check_range(fs, SUPER_FIRST_META_GROUP, 0,
                       ext4_divide_up(fs->groups, fs->descriptors_per_block),
                       "the first meta block group") &&
           (ext4_group_overhead(fs, 0) <= ext4_group_size(fs, 0) ||
            wrong_field(fs, SUPER_RESERVED_TABLE, "the blocks reserved for descriptors"));
}

void ext4_super_derive(struct ext4 *fs)
{
    const uint8_t *super = fs->super;
    fs->block_bytes = 1024u << ext4_get(super, SUPER_LOG_BLOCK_KIB);
    fs->blocks = ext4_get(super, SUPER_BLOCKS);
    fs->first_block = ext4_get32(super, SUPER_FIRST_BLOCK);
    fs->group_blocks = ext4_get32(super, SUPER_GROUP_BLOCKS);
    fs->group_inodes = ext4_get32(super, SUPER_GROUP_INODES);
    fs->groups = (uint32_t)ext4_divide_up(fs->blocks - fs->first_block, fs->group_blocks);
    fs->inode_bytes = ext4_get32(super, SUPER_INODE_BYTES);
    fs->inode_table_blocks =
        (uint32_t)ext4_divide_up((uint64_t)fs->group_inodes * fs->inode_bytes, fs->block_bytes);
    fs->descriptor_bytes =
        ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_64BIT) ? GROUP_BYTES : GROUP_BYTES / 2;
    fs->descriptors_per_block = fs->block_bytes / fs->descriptor_bytes;
    fs->table_blocks = ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_META_BG)
                           ? ext4_get32(super, SUPER_FIRST_META_GROUP)
                           : (uint32_t)ext4_divide_up(fs->groups, fs->descriptors_per_block);
    fs->seed = ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_CSUM_SEED)
                   ? ext4_get32(super, SUPER_CHECKSUM_SEED)
                   : ext4_crc(fs, UINT32_MAX, super + SUPER_UUID_AT, UUID_BYTES);
}

bool ext4_super_load(struct ext4 *fs, const uint8_t *bytes)
{
    memcpy(fs->super, bytes, SUPER_BYTES);
    memcpy(fs->committed_super, bytes, SUPER_BYTES);
    if (ext4_get(bytes, SUPER_MAGIC) != MAGIC_OF_SUPER) {
        return EXT4_REFUSE(
            fs, "this is not an ext4 file system: byte %u does not hold the magic number",
            SUPER_OFFSET + SUPER_MAGIC.at);
    }
    if (!check_features(fs) || !check_units(fs)) {
        return false;
    }
    ext4_super_derive(fs);
    return check_geometry(fs);
}

static uint32_t checksum(const struct ext4 *fs, const uint8_t *super)
{
    return ext4_crc(fs, UINT32_MAX, super, SUPER_CHECKSUM.at);
}

/* Mounting and unmounting write the flag needs_recovery past the journal. It lies in the first
 * sector and the checksum in the second, so after a torn write the checksum is that of the other
 * value of the flag. */
bool ext4_super_verify(struct ext4 *fs)
{
    uint8_t other[SUPER_BYTES];
    uint32_t stored = ext4_get32(fs->super, SUPER_CHECKSUM);
    memcpy(other, fs->super, SUPER_BYTES);
    ext4_set(other, SUPER_INCOMPAT, ext4_get(other, SUPER_INCOMPAT) ^ INCOMPAT_RECOVER);
    return stored == checksum(fs, fs->super) || stored == checksum(fs, other) ||
           EXT4_DAMAGED(fs, "the superblock (byte %u) has a wrong checksum", SUPER_OFFSET);
}

void ext4_super_seal(const struct ext4 *fs, uint8_t *super)
{
    ext4_set(super, SUPER_CHECKSUM, checksum(fs, super));
}

/* Copies the superblock, with a new checksum, into its cached block as a pending change. Returns
 * that block, or NULL after an error. */
static const uint8_t *stage(struct ext4 *fs)
{
    uint8_t *block = ext4_block_change(fs, fs->first_block);
    if (block != NULL) {
        ext4_super_seal(fs, fs->super);
        memcpy(block + SUPER_OFFSET % fs->block_bytes, fs->super, SUPER_BYTES);
    }
    return block;
}

bool ext4_super_stage(struct ext4 *fs)
{
    return stage(fs) != NULL;
}

bool ext4_super_write(struct ext4 *fs)
{
    RT_ASSERT(fs->rt, fs->transaction.changed == NULL);
    const uint8_t *block = stage(fs);
    if (block == NULL || !ext4_write_durably(fs, (uint64_t)fs->first_block * fs->block_bytes, block,
                                             fs->block_bytes)) {
        return false;
    }
    memcpy(fs->committed_super, fs->super, SUPER_BYTES);
    ext4_cache_commit(fs);
    return true;
}
