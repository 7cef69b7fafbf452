/* cluster/ext4/ext4_check.c - reads all metadata, and checks that a block belongs to one file.
 *
 * Everything that uses blocks claims them. The claims, sorted, must not overlap, and the bitmaps
 * must show them as used. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

/* Owners that are not inodes. */
#define OWNER_GROUPS     0u
#define OWNER_ATTRIBUTES UINT32_MAX

struct check {
    struct ext4 *fs;
    struct ext4_runs claims;
    /* The tables of neighbouring groups are neighbours, so each kind makes few runs. */
    struct ext4_runs block_bitmaps, inode_bitmaps, inode_tables;
    uint32_t group; /* the group whose block bitmap is in `bits` */
    uint8_t bits[BLOCK_BYTES_MAX];
};

static bool claim(struct check *check, uint64_t start, uint64_t count, uint32_t owner)
{
    return count == 0 ||
           ext4_runs_add(check->fs, &check->claims,
                         (struct ext4_run){.start = start, .count = count, .owner = owner});
}

static bool claim_all(struct check *check, const struct ext4_runs *runs, uint32_t owner)
{
    for (uint32_t i = 0; i < runs->count; i++) {
        if (!claim(check, runs->items[i].start, runs->items[i].count, owner)) {
            return false;
        }
    }
    return true;
}

static bool check_entry(struct ext4 *fs, const struct ext4_entry *entry, void *context)
{
    struct ext4_inode inode;
    (void)context;
    return ext4_entry_read(fs, entry, &inode);
}

/* Adds an inode's blocks to `check->claims`, and checks its entries if it is a directory. Returns
 * false on damage or another error. */
static bool check_inode(struct check *check, uint32_t number)
{
    struct ext4 *fs = check->fs;
    struct ext4_inode inode;
    struct ext4_tree tree = {0};
    if (number == RESIZE_INODE && ext4_has(fs, SUPER_COMPAT, COMPAT_RESIZE_INODE)) {
        return ext4_inode_read(fs, number, &inode) &&
               claim(check, ext4_get(inode.bytes, INODE_DOUBLE_INDIRECT), 1, number);
    }
    if (number < ext4_get(fs->super, SUPER_FIRST_INODE) && number != ROOT_INODE &&
        number != JOURNAL_INODE) {
        return true;
    }
    if (!ext4_inode_read(fs, number, &inode)) {
        return false;
    }
    uint64_t attributes = ext4_get(inode.bytes, INODE_ATTRIBUTES);
    bool ok = ext4_tree_read(fs, &inode, &tree) && claim_all(check, &tree.extents, number) &&
              claim_all(check, &tree.nodes, number) &&
              claim(check, attributes, attributes != 0, OWNER_ATTRIBUTES);
    ext4_tree_free(fs, &tree);
    return ok && (ext4_inode_type(&inode) != EXT4_DIRECTORY ||
                  ext4_directory_each(fs, &inode, check_entry, NULL));
}

/* Checks a group's descriptor, bitmaps and used inodes, and collects the blocks that they occupy.
 * Returns false on damage or another error. */
static bool check_group(struct check *check, uint32_t number)
{
    struct ext4 *fs = check->fs;
    struct ext4_group group;
    uint8_t bits[BLOCK_BYTES_MAX];
    if (!ext4_group_read(fs, number, &group) ||
        !claim(check, ext4_group_start(fs, number), ext4_group_overhead(fs, number),
               OWNER_GROUPS) ||
        !ext4_runs_join(fs, &check->block_bitmaps, ext4_get(group.bytes, GROUP_BLOCK_BITMAP), 1) ||
        !ext4_runs_join(fs, &check->inode_bitmaps, ext4_get(group.bytes, GROUP_INODE_BITMAP), 1) ||
        !ext4_runs_join(fs, &check->inode_tables, ext4_get(group.bytes, GROUP_INODE_TABLE),
                        fs->inode_table_blocks)) {
        return false;
    }
    uint64_t flags = ext4_get(group.bytes, GROUP_FLAGS);
    bool ok = (flags & GROUP_BLOCK_UNINIT) != 0 || ext4_bitmap_read(fs, &group, BLOCK_BITMAP, bits);
    if (!ok || (flags & GROUP_INODE_UNINIT) != 0) {
        return ok;
    }
    if (!ext4_bitmap_read(fs, &group, INODE_BITMAP, bits)) {
        return false;
    }
    for (uint32_t i = ext4_bits_find(bits, 0, fs->group_inodes, true); ok && i < fs->group_inodes;
         i = ext4_bits_find(bits, i + 1, fs->group_inodes, true)) {
        ok = check_inode(check, number * fs->group_inodes + i + 1);
    }
    return ok;
}

#define OWNER_TEXT_BYTES 24u

static const char *owner_text(uint32_t owner, char text[OWNER_TEXT_BYTES])
{
    switch (owner) {
    case OWNER_GROUPS:
        return "the metadata of the block groups";
    case OWNER_ATTRIBUTES:
        return "extended attributes";
    default:
        return format_text(text, OWNER_TEXT_BYTES, "inode %u", owner);
    }
}

/* Checks that a claimed run is within the file system and marked as used in the bitmaps. */
static bool check_marked(struct check *check, const struct ext4_run *run)
{
    struct ext4 *fs = check->fs;
    char text[OWNER_TEXT_BYTES];
    uint64_t end = run->start + run->count;
    if (run->start < fs->first_block || end > fs->blocks) {
        return EXT4_DAMAGED(fs, "block %" PRIu64 " belongs to %s, but is out of range", end - 1,
                            owner_text(run->owner, text));
    }
    for (uint64_t at = run->start; at < end;) {
        struct ext4_group group;
        uint32_t number = ext4_group_of(fs, at);
        if (number != check->group && (!ext4_group_read(fs, number, &group) ||
                                       !ext4_bitmap_read(fs, &group, BLOCK_BITMAP, check->bits))) {
            return false;
        }
        check->group = number;
        uint64_t base = ext4_group_start(fs, number);
        uint32_t limit = (uint32_t)min_u64(end - base, fs->group_blocks);
        at = base + ext4_bits_find(check->bits, (uint32_t)(at - base), limit, false);
        if (at < base + limit) {
            return EXT4_DAMAGED(fs, "block %" PRIu64 " belongs to %s, but is marked as free", at,
                                owner_text(run->owner, text));
        }
    }
    return true;
}

/* Checks that two consecutive claims do not overlap. Only blocks of extended attributes may be
 * shared. */
static bool check_apart(struct ext4 *fs, const struct ext4_run *a, const struct ext4_run *b)
{
    char first[OWNER_TEXT_BYTES], second[OWNER_TEXT_BYTES];
    return a->start + a->count <= b->start ||
           (a->owner == OWNER_ATTRIBUTES && b->owner == OWNER_ATTRIBUTES) ||
           EXT4_DAMAGED(fs, "block %" PRIu64 " belongs to both %s and %s", b->start,
                        owner_text(a->owner, first), owner_text(b->owner, second));
}

/* Checks all groups, and then that the blocks in use do not overlap and are marked in the bitmaps.
 * Returns false on damage or another error. */
static bool check_all(struct ext4 *fs)
{
    struct check check = {.fs = fs, .group = UINT32_MAX};
    bool ok = true;
    for (uint32_t group = 0; ok && group < fs->groups; group++) {
        ok = check_group(&check, group);
        ext4_cache_trim(fs);
    }
    ok = ok && claim_all(&check, &check.block_bitmaps, OWNER_GROUPS) &&
         claim_all(&check, &check.inode_bitmaps, OWNER_GROUPS) &&
         claim_all(&check, &check.inode_tables, OWNER_GROUPS);
    ext4_runs_sort(&check.claims);
    for (uint32_t i = 0; ok && i < check.claims.count; i++) {
        const struct ext4_run *run = &check.claims.items[i];
        ok = (i == 0 || check_apart(fs, run - 1, run)) && check_marked(&check, run);
        ext4_cache_trim(fs);
    }
    ext4_runs_free(fs, &check.claims);
    ext4_runs_free(fs, &check.block_bitmaps);
    ext4_runs_free(fs, &check.inode_bitmaps);
    ext4_runs_free(fs, &check.inode_tables);
    return ok;
}

enum rt_error ext4_check(struct ext4 *fs, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_READS, deadline);
    return err != RT_OK ? err : ext4_leave(fs, check_all(fs));
}
