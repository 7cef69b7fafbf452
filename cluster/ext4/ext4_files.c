/* cluster/ext4/ext4_files.c - the calls on the blocks of a file: allocate, truncate, map. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

/* Reads the inode of a regular file, not its data. Fails with RT_NOT_FOUND if the inode is not in
 * use, and refuses other file types. */
static bool read_file(struct ext4 *fs, uint32_t number, struct ext4_inode *out)
{
    bool used = false;
    if (ext4_inode_is_ordinary(fs, number) && !ext4_inode_is_used(fs, number, &used)) {
        return false;
    }
    if (!used) {
        return ext4_fail(fs, RT_NOT_FOUND);
    }
    return ext4_inode_read(fs, number, out) &&
           (ext4_inode_type(out) == EXT4_FILE ||
            EXT4_REFUSE(fs, "inode %u is not a regular file", number));
}

/* Zeroes the last block beyond the end of the file, where a truncation may have left old data.
 * Other nodes may be writing the file, so the sectors before its end are left alone. */
static bool zero_behind_end(struct ext4 *fs, const struct ext4_inode *inode)
{
    uint64_t size = ext4_get(inode->bytes, INODE_SIZE), logical = size / fs->block_bytes;
    uint32_t used = (uint32_t)(size % fs->block_bytes);
    struct ext4_runs extents = {0};
    bool ok = used == 0 || ext4_extents_read(fs, inode, logical, 1, &extents);
    struct ext4_run last = ext4_runs_at(&extents, logical);
    ext4_runs_free(fs, &extents);
    if (!ok || last.count == 0) {
        return ok;
    }
    uint8_t bytes[BLOCK_BYTES_MAX] = {0};
    uint32_t kept = used % fs->medium.block_bytes, length = fs->block_bytes - (used - kept);
    uint64_t offset = last.start * fs->block_bytes + used - kept;
    if (kept > 0 && !ext4_read(fs, offset, bytes, fs->medium.block_bytes)) {
        return false;
    }
    memset(bytes + kept, 0, length - kept);
    return ext4_write_durably(fs, offset, bytes, length);
}

static bool prepare_size(struct ext4 *fs, const struct ext4_inode *inode, uint64_t bytes)
{
    if (bytes > (uint64_t)FILE_BLOCKS_MAX * fs->block_bytes) {
        return ext4_fail(fs, RT_NO_SPACE);
    }
    return bytes <= ext4_get(inode->bytes, INODE_SIZE) || zero_behind_end(fs, inode);
}

/* ---- allocating ---- */

/* One transaction's pass over a file's extents, which copies them and fills what lies between. */
struct pass {
    struct ext4 *fs;
    uint64_t done, end; /* blocks of the file: all before `done` are initialised */
    struct ext4_runs extents, to_zero;
};

static bool add_zeroed(struct pass *pass, struct ext4_run run)
{
    RT_ASSERT(pass->fs->rt, run.logical == (uint32_t)pass->done);
    RT_ASSERT(pass->fs->rt, run.count <= pass->end - pass->done); /* E2 */
    RT_ASSERT(pass->fs->rt, !run.unwritten);
    pass->done += run.count;
    return ext4_extents_add(pass->fs, &pass->extents, run) &&
           ext4_runs_join(pass->fs, &pass->to_zero, run.start, run.count);
}

/* Allocates blocks up to the file block `end`, and lists them for zeroing. Stops early, and still
 * returns true, when the transaction has grown large. */
static bool fill_hole(struct pass *pass, uint64_t end)
{
    while (pass->done < end && !ext4_transaction_is_large(pass->fs)) {
        struct ext4_run wanted = {.count = end - pass->done, .logical = (uint32_t)pass->done}, got;
        if (pass->extents.count > 0) {
            const struct ext4_run *last = &pass->extents.items[pass->extents.count - 1];
            wanted.start = last->start + last->count;
        }
        if (!ext4_take_data(pass->fs, wanted, &got) || !add_zeroed(pass, got)) {
            return false;
        }
    }
    return true;
}

/* Adds an existing extent to the pass, and advances `done` if the extent starts there. Unwritten
 * blocks that `done` passes become written, and are listed for zeroing. */
static bool copy_extent(struct pass *pass, struct ext4_run run)
{
    if (run.logical == pass->done && pass->done < pass->end) {
        struct ext4_run head = {.start = run.start,
                                .count = min_u64(run.count, pass->end - pass->done),
                                .logical = run.logical};
        if (!run.unwritten) {
            pass->done += head.count;
        } else if (add_zeroed(pass, head)) {
            run.start += head.count;
            run.logical += (uint32_t)head.count;
            run.count -= head.count;
        } else {
            return false;
        }
    }
    return ext4_extents_add(pass->fs, &pass->extents, run);
}

/* Allocates and zeroes as many of the file's first `blocks` blocks as fit into one transaction.
 * The flush before the commit block makes the zeroes durable (E2). */
static bool fill_some(struct ext4 *fs, struct ext4_tree *tree, uint64_t blocks, bool *complete)
{
    struct pass pass = {.fs = fs, .end = blocks};
    bool ok = true;
    for (uint32_t i = 0; ok && i < tree->extents.count; i++) {
        struct ext4_run run = tree->extents.items[i];
        ok = fill_hole(&pass, min_u64(run.logical, blocks)) && copy_extent(&pass, run);
    }
    ok = ok && fill_hole(&pass, blocks) &&
         (RT_PLANTED(ext4_blocks_not_zeroed) || ext4_zero_runs(fs, &pass.to_zero));
    ext4_runs_free(fs, &pass.to_zero);
    ext4_runs_free(fs, &tree->extents);
    tree->extents = pass.extents;
    *complete = pass.done == blocks;
    return ok;
}

static uint64_t count_blocks(const struct ext4_runs *extents, uint64_t end, bool unwritten)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < extents->count && extents->items[i].logical < end; i++) {
        const struct ext4_run *run = &extents->items[i];
        count += run->unwritten == unwritten ? min_u64(run->count, end - run->logical) : 0;
    }
    return count;
}

/* Allocates the file up to `bytes`, in as many transactions as needed. The file is an orphan of
 * its old size until the last transaction, so a crash undoes the growth. */
static bool fill_tree(struct ext4 *fs, struct ext4_inode *inode, struct ext4_tree *tree,
                      uint64_t bytes)
{
    RT_ASSERT(fs->rt, bytes >= ext4_get(inode->bytes, INODE_SIZE));
    uint64_t blocks = ext4_divide_up(bytes, fs->block_bytes);
    uint64_t missing = blocks - count_blocks(&tree->extents, blocks, false);
    if (missing == 0 && bytes == ext4_get(inode->bytes, INODE_SIZE)) {
        return true;
    }
    if (missing - count_blocks(&tree->extents, blocks, true) >
        ext4_get(fs->super, SUPER_FREE_BLOCKS)) {
        return ext4_fail(fs, RT_NO_SPACE);
    }
    ext4_orphan_push(fs, inode);
    for (bool complete = false; !complete;) {
        if (!fill_some(fs, tree, blocks, &complete)) {
            return false;
        }
        if (complete) {
            ext4_orphan_pop(fs, inode);
            ext4_set(inode->bytes, INODE_SIZE, bytes);
        }
        if (!ext4_tree_write(fs, inode, tree) || !ext4_commit(fs)) {
            return false;
        }
    }
    return true;
}

bool ext4_fill(struct ext4 *fs, struct ext4_inode *inode, uint64_t bytes)
{
    struct ext4_tree tree = {0};
    uint64_t size = ext4_get(inode->bytes, INODE_SIZE);
    bool ok = prepare_size(fs, inode, bytes) && ext4_tree_read(fs, inode, &tree) &&
              fill_tree(fs, inode, &tree, bytes > size ? bytes : size);
    ext4_tree_free(fs, &tree);
    return ok;
}

static bool allocate_file(struct ext4 *fs, uint32_t number, uint64_t bytes)
{
    struct ext4_inode inode;
    if (read_file(fs, number, &inode) && ext4_fill(fs, &inode, bytes)) {
        return true;
    }
    if (fs->error != RT_NO_SPACE || fs->failed) {
        return false;
    }
    /* The data may have fitted, but not its extent tree: what was committed is given back. */
    ext4_abort(fs);
    fs->error = RT_OK;
    return ext4_orphans_finish(fs) && ext4_fail(fs, RT_NO_SPACE);
}

enum rt_error ext4_allocate(struct ext4 *fs, uint32_t inode, uint64_t bytes, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_CHANGES, deadline);
    return err != RT_OK ? err : ext4_leave(fs, allocate_file(fs, inode, bytes));
}

/* ---- truncating ---- */

static bool truncate_file(struct ext4 *fs, uint32_t number, uint64_t bytes)
{
    struct ext4_inode inode;
    if (!read_file(fs, number, &inode) || !prepare_size(fs, &inode, bytes)) {
        return false;
    }
    ext4_set(inode.bytes, INODE_SIZE, bytes);
    ext4_orphan_push(fs, &inode);
    return ext4_inode_write(fs, &inode) && ext4_orphans_finish(fs);
}

enum rt_error ext4_truncate(struct ext4 *fs, uint32_t inode, uint64_t bytes, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_CHANGES, deadline);
    return err != RT_OK ? err : ext4_leave(fs, truncate_file(fs, inode, bytes));
}

/* ---- mapping ---- */

#define MAP_STEP_EXTENTS 512u

struct map {
    uint64_t next, end; /* sectors of the file */
    struct ext4_extent *extents;
    uint32_t count, capacity;
};

/* Appends a run to the map, joining it to the last extent if they are adjacent. Returns whether
 * the map can take more. */
static bool add_to_map(const struct ext4 *fs, struct map *map, const struct ext4_run *run)
{
    uint64_t first = ext4_sectors(fs, run->logical), from = first > map->next ? first : map->next;
    map->next = min_u64(first + ext4_sectors(fs, run->count), map->end);
    if (from >= map->next) {
        return false;
    }
    struct ext4_extent extent = {.file_sector = from,
                                 .medium_sector = ext4_sectors(fs, run->start) + from - first,
                                 .sectors = map->next - from};
    if (map->count > 0) {
        struct ext4_extent *last = &map->extents[map->count - 1];
        if (last->file_sector + last->sectors == extent.file_sector &&
            last->medium_sector + last->sectors == extent.medium_sector) {
            last->sectors += extent.sectors;
            return true;
        }
    }
    if (map->count == map->capacity) {
        return false;
    }
    map->extents[map->count++] = extent;
    return true;
}

/* Fills `map` with the file's written extents from sector `map->next` on, until the map is full or
 * the file ends. Returns false on an error. */
static bool map_file(struct ext4 *fs, uint32_t number, struct map *map)
{
    struct ext4_inode inode;
    if (!read_file(fs, number, &inode)) {
        return false;
    }
    uint32_t unit = fs->medium.block_bytes;
    map->end = ext4_divide_up(ext4_get(inode.bytes, INODE_SIZE), unit) * (unit / SECTOR_BYTES);
    for (bool more = true; more;) {
        struct ext4_runs runs = {0};
        more =
            ext4_extents_read(fs, &inode, map->next / ext4_sectors(fs, 1), MAP_STEP_EXTENTS, &runs);
        for (uint32_t i = 0; more && i < runs.count; i++) {
            more = add_to_map(fs, map, &runs.items[i]);
        }
        more = more && runs.count == MAP_STEP_EXTENTS;
        ext4_runs_free(fs, &runs);
    }
    return fs->error == RT_OK;
}

enum rt_error ext4_map(struct ext4 *fs, uint32_t inode, uint64_t file_sector,
                       struct ext4_extent *out, uint32_t capacity, uint32_t *count,
                       rt_time deadline)
{
    struct map map = {.next = file_sector, .extents = out, .capacity = capacity};
    enum rt_error err = ext4_enter(fs, EXT4_READS, deadline);
    if (err == RT_OK) {
        err = ext4_leave(fs, map_file(fs, inode, &map));
    }
    *count = err == RT_OK ? map.count : 0;
    return err;
}
