/* cluster/ext4/ext4_orphans.c - frees the blocks of files, in as many transactions as that takes.
 *
 * An orphan is an inode that may have blocks behind its size, or has no links left. Truncating and
 * deleting only make a file an orphan; what follows is the same code as after a crash. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

void ext4_orphan_push(struct ext4 *fs, struct ext4_inode *inode)
{
    RT_ASSERT(fs->rt, inode->number != 0);
    RT_REACHED("an inode becomes an orphan");
    ext4_set(inode->bytes, INODE_NEXT_ORPHAN, ext4_get(fs->super, SUPER_LAST_ORPHAN));
    ext4_set(fs->super, SUPER_LAST_ORPHAN, inode->number);
}

void ext4_orphan_pop(struct ext4 *fs, struct ext4_inode *inode)
{
    RT_ASSERT(fs->rt, ext4_get(fs->super, SUPER_LAST_ORPHAN) == inode->number);
    ext4_set(fs->super, SUPER_LAST_ORPHAN, ext4_get(inode->bytes, INODE_NEXT_ORPHAN));
    ext4_set(inode->bytes, INODE_NEXT_ORPHAN, 0);
}

/* Frees extents from the end until `keep` blocks of the file are left. */
static bool cut(struct ext4 *fs, struct ext4_inode *inode, struct ext4_tree *tree, uint64_t keep)
{
    bool is_data = ext4_inode_type(inode) == EXT4_FILE;
    while (tree->extents.count > 0) {
        struct ext4_run *last = &tree->extents.items[tree->extents.count - 1];
        if (last->logical + last->count <= keep) {
            break;
        }
        if (ext4_transaction_is_large(fs) &&
            (!ext4_tree_write(fs, inode, tree) || !ext4_commit(fs))) {
            return false;
        }
        uint64_t count = min_u64(last->count, last->logical + last->count - keep);
        last->count -= count;
        tree->extents.count -= last->count == 0;
        uint64_t start = last->start + last->count;
        if (!(is_data ? ext4_release_data(fs, start, count)
                      : ext4_release_metadata(fs, start, count))) {
            return false;
        }
    }
    return (ext4_get(inode->bytes, INODE_FLAGS) & INODE_HAS_EXTENTS) == 0 ||
           ext4_tree_write(fs, inode, tree);
}

static bool read_orphan(struct ext4 *fs, uint32_t number, struct ext4_inode *out)
{
    bool used = false;
    if (ext4_inode_is_ordinary(fs, number) && !ext4_inode_is_used(fs, number, &used)) {
        return false;
    }
    return used ? ext4_inode_read(fs, number, out)
                : EXT4_DAMAGED(fs, "inode %u is listed as an orphan, but is not a file", number);
}

/* Truncates or deletes the first orphan, and takes it off the list. */
static bool finish_first(struct ext4 *fs)
{
    struct ext4_inode inode = {0};
    struct ext4_tree tree = {0};
    if (!read_orphan(fs, ext4_get32(fs->super, SUPER_LAST_ORPHAN), &inode)) {
        return false;
    }
    bool stays = ext4_get(inode.bytes, INODE_LINKS) > 0;
    uint64_t keep = stays ? ext4_divide_up(ext4_get(inode.bytes, INODE_SIZE), fs->block_bytes) : 0;
    bool ok = ext4_tree_read(fs, &inode, &tree) && cut(fs, &inode, &tree, keep);
    ext4_tree_free(fs, &tree);
    ext4_orphan_pop(fs, &inode);
    return ok && (stays ? ext4_inode_write(fs, &inode) : ext4_inode_release(fs, &inode));
}

/* A list with a cycle ends too, since each inode loses its link to the next. */
bool ext4_orphans_finish(struct ext4 *fs)
{
    while (ext4_get(fs->super, SUPER_LAST_ORPHAN) != 0) {
        if (!finish_first(fs) || !ext4_commit(fs)) {
            return false;
        }
    }
    return true;
}

/* ---- the orphan file: Linux prefers it to the list; we only empty it ---- */

/* Truncates or deletes each inode that block `number` of the orphan file lists, and clears its
 * entry. Returns false on an error. */
static bool finish_block(struct ext4 *fs, const struct ext4_inode *file, uint64_t number)
{
    uint32_t tail = fs->block_bytes - ORPHAN_TAIL_BYTES;
    uint32_t seed = ext4_crc_number(fs, ext4_inode_seed(fs, file), number, 8);
    const uint8_t *block = ext4_block_read(fs, number);
    if (block != NULL &&
        (ext4_get(block + tail, ORPHAN_TAIL_MAGIC) != MAGIC_OF_ORPHANS ||
         ext4_get(block + tail, ORPHAN_TAIL_CHECKSUM) != ext4_crc(fs, seed, block, tail))) {
        return EXT4_DAMAGED(fs, "the orphan file (block %" PRIu64 ") has a wrong checksum", number);
    }
    for (uint16_t at = 0; block != NULL && at < tail; at += 4) {
        struct ext4_inode inode;
        uint32_t orphan = ext4_get32(block, FIELD(at, 4));
        if (orphan == 0) {
            continue;
        }
        uint8_t *changed = ext4_block_change(fs, number);
        if (changed == NULL || !read_orphan(fs, orphan, &inode)) {
            return false;
        }
        ext4_set(changed, FIELD(at, 4), 0);
        ext4_set(changed + tail, ORPHAN_TAIL_CHECKSUM, ext4_crc(fs, seed, changed, tail));
        ext4_orphan_push(fs, &inode);
        if (!ext4_inode_write(fs, &inode) || !ext4_orphans_finish(fs)) {
            return false;
        }
        block = ext4_block_read(fs, number);
    }
    return block != NULL;
}

bool ext4_orphan_file_finish(struct ext4 *fs)
{
    struct ext4_inode file;
    struct ext4_runs extents = {0};
    if (!ext4_has(fs, SUPER_RO_COMPAT, RO_COMPAT_ORPHAN_PRESENT)) {
        return true;
    }
    bool ok = ext4_inode_read(fs, ext4_get32(fs->super, SUPER_ORPHAN_FILE), &file) &&
              ext4_extents_read(fs, &file, 0, UINT32_MAX, &extents);
    for (uint32_t i = 0; ok && i < extents.count; i++) {
        for (uint64_t k = 0; ok && k < extents.items[i].count; k++) {
            ok = finish_block(fs, &file, extents.items[i].start + k);
        }
    }
    ext4_runs_free(fs, &extents);
    ext4_clear_flags(fs->super, SUPER_RO_COMPAT, RO_COMPAT_ORPHAN_PRESENT);
    return ok;
}
