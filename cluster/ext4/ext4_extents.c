/* cluster/ext4/ext4_extents.c - extent trees of any depth, as flat lists.
 *
 * A tree is not edited in place. It is read into a list, the list is changed, and a tree with full
 * nodes is built from it, bottom-up and in the blocks of the old one. Only nodes that come out
 * different join the transaction: at the end of a file, where VHDs change, these are a few. So
 * there is no splitting or merging, and a truncation never needs a new block. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

static uint32_t capacity_of(uint32_t node_bytes)
{
    return node_bytes / NODE_ENTRY_BYTES - 1;
}

/* Returns the offset of an entry in a node. The node's checksum follows the last possible entry. */
static size_t entry_offset(uint32_t index)
{
    return (size_t)(index + 1) * NODE_ENTRY_BYTES;
}

/* ---- reading ---- */

struct level {
    const uint8_t *node;
    uint64_t block; /* 0: the root, in the inode */
    uint32_t next, entries;
};

struct walk {
    struct ext4 *fs;
    const struct ext4_inode *inode;
    uint64_t from;
    uint32_t count_max;
    bool with_unwritten;
    uint64_t end; /* the file block that the walk has reached; this also stops cycles */
    struct level levels[NODE_DEPTH_MAX + 1];
    struct ext4_runs *extents;
    struct ext4_runs nodes[NODE_DEPTH_MAX];
};

/* Reports damage in the extent tree, and returns false. A `block` of 0 means the root in the
 * inode. */
static bool damaged(const struct walk *walk, uint64_t block, const char *what)
{
    if (block == 0) {
        return EXT4_DAMAGED(walk->fs, "the extent tree of inode %u has %s", walk->inode->number,
                            what);
    }
    return EXT4_DAMAGED(walk->fs, "the extent tree of inode %u (block %" PRIu64 ") has %s",
                        walk->inode->number, block, what);
}

/* Reads and checks a tree node, and makes it the walk's current node at `depth`. A `block` of 0
 * means the root in the inode. */
static bool enter_node(struct walk *walk, uint32_t depth, uint64_t block)
{
    struct ext4 *fs = walk->fs;
    const uint8_t *node =
        block != 0 ? ext4_block_read(fs, block) : walk->inode->bytes + INODE_ROOT_AT;
    if (node == NULL) {
        return false;
    }
    uint32_t entries = ext4_get32(node, NODE_ENTRIES), capacity = ext4_get32(node, NODE_CAPACITY);
    if (ext4_get(node, NODE_MAGIC) != MAGIC_OF_NODE || ext4_get(node, NODE_DEPTH) != depth ||
        depth > NODE_DEPTH_MAX || entries > capacity ||
        capacity > capacity_of(block != 0 ? fs->block_bytes : INODE_ROOT_BYTES) ||
        (entries == 0 && depth > 0)) {
        return damaged(walk, block, "a header that is not valid");
    }
    walk->levels[depth] = (struct level){.node = node, .block = block, .entries = entries};
    if (block == 0) {
        return true;
    }
    size_t tail = entry_offset(capacity);
    if (ext4_get(node + tail, FIELD(0, 4)) !=
        ext4_crc(fs, ext4_inode_seed(fs, walk->inode), node, tail)) {
        return damaged(walk, block, "a wrong checksum");
    }
    walk->end += entries == 0; /* an empty leaf makes progress too */
    return ext4_runs_add(fs, &walk->nodes[depth], (struct ext4_run){.start = block, .count = 1});
}

/* Checks a leaf entry and collects its extent, unless that lies before `walk->from` or is unwritten
 * and `with_unwritten` is false. Returns false on an error. */
static bool take_extent(struct walk *walk, const uint8_t *entry)
{
    struct ext4_run run = {.start = ext4_get(entry, EXTENT_START),
                           .count = ext4_get(entry, EXTENT_LENGTH),
                           .logical = ext4_get32(entry, EXTENT_LOGICAL)};
    if (run.count > EXTENT_BLOCKS_MAX) {
        run.count -= EXTENT_BLOCKS_MAX;
        run.unwritten = true;
    }
    walk->end = run.logical + run.count;
    if (run.count == 0 || walk->end > FILE_BLOCKS_MAX ||
        !ext4_contains(walk->fs, run.start, run.count)) {
        return damaged(walk, walk->levels[0].block, "an extent that is out of range");
    }
    return walk->end <= walk->from || (run.unwritten && !walk->with_unwritten) ||
           ext4_runs_add(walk->fs, walk->extents, run);
}

/* Takes the next entry of the node at `*depth`, or goes up or down. */
static bool step(struct walk *walk, uint32_t *depth)
{
    struct level *level = &walk->levels[*depth];
    if (level->next == level->entries) {
        ++*depth;
        return true;
    }
    const uint8_t *entry = level->node + entry_offset(level->next++);
    if (ext4_get(entry, EXTENT_LOGICAL) < walk->end) {
        return damaged(walk, level->block, "entries that overlap or are out of order");
    }
    if (*depth == 0) {
        return take_extent(walk, entry);
    }
    walk->end = ext4_get(entry, EXTENT_LOGICAL);
    if (level->next < level->entries &&
        ext4_get(entry + NODE_ENTRY_BYTES, EXTENT_LOGICAL) < walk->from) {
        return true;
    }
    uint64_t child = ext4_get(entry, EXTENT_CHILD);
    if (!ext4_contains(walk->fs, child, 1)) {
        return damaged(walk, level->block, "a node that is out of range");
    }
    return enter_node(walk, --*depth, child);
}

/* Refuses an inode that has indirect blocks, with advice on converting it. e2fsck converts the
 * blocks of files, but not those of the journal. */
static bool refuse_indirect_blocks(struct ext4 *fs, uint32_t inode)
{
    if (inode == ext4_get(fs->super, SUPER_JOURNAL_INODE)) {
        return EXT4_REFUSE(fs, "the journal has indirect blocks, which are not supported; `tune2fs "
                               "-O ^has_journal` and then `tune2fs -j` make a new one");
    }
    return EXT4_REFUSE(fs,
                       "inode %u has indirect blocks, which are not supported; `e2fsck -fy -E "
                       "bmap2extent` converts them",
                       inode);
}

/* Collects up to `count_max` extents, and appends the blocks of the visited tree nodes to `nodes`,
 * leaves first, unless that is NULL. Returns false on an error. */
static bool walk_tree(struct walk *walk, struct ext4_runs *nodes)
{
    struct ext4 *fs = walk->fs;
    const uint8_t *inode = walk->inode->bytes;
    if ((ext4_get(inode, INODE_FLAGS) & INODE_HAS_EXTENTS) == 0) {
        /* Devices and short symbolic links have no blocks at all. */
        return ext4_get(inode, INODE_SECTORS) ==
                   ext4_sectors(fs, ext4_get(inode, INODE_ATTRIBUTES) != 0) ||
               refuse_indirect_blocks(fs, walk->inode->number);
    }
    uint32_t top = ext4_get32(inode + INODE_ROOT_AT, NODE_DEPTH);
    bool ok = enter_node(walk, top, 0);
    for (uint32_t depth = top; ok && depth <= top && walk->extents->count < walk->count_max;) {
        ok = step(walk, &depth);
    }
    for (uint32_t depth = 0; depth < NODE_DEPTH_MAX; depth++) {
        for (uint32_t i = 0; ok && nodes != NULL && i < walk->nodes[depth].count; i++) {
            ok = ext4_runs_add(fs, nodes, walk->nodes[depth].items[i]);
        }
        ext4_runs_free(fs, &walk->nodes[depth]);
    }
    return ok;
}

bool ext4_tree_read(struct ext4 *fs, const struct ext4_inode *inode, struct ext4_tree *out)
{
    struct walk walk = {.fs = fs,
                        .inode = inode,
                        .count_max = UINT32_MAX,
                        .with_unwritten = true,
                        .extents = &out->extents};
    return walk_tree(&walk, &out->nodes);
}

bool ext4_extents_read(struct ext4 *fs, const struct ext4_inode *inode, uint64_t from,
                       uint32_t count, struct ext4_runs *out)
{
    struct walk walk = {.fs = fs, .inode = inode, .from = from, .count_max = count, .extents = out};
    return walk_tree(&walk, NULL);
}

void ext4_tree_free(const struct ext4 *fs, struct ext4_tree *tree)
{
    ext4_runs_free(fs, &tree->extents);
    ext4_runs_free(fs, &tree->nodes);
}

/* ---- writing ---- */

bool ext4_extents_add(struct ext4 *fs, struct ext4_runs *extents, struct ext4_run run)
{
    RT_ASSERT(fs->rt, run.count <= EXTENT_BLOCKS_MAX);
    if (extents->count > 0) {
        struct ext4_run *last = &extents->items[extents->count - 1];
        RT_ASSERT(fs->rt, last->logical + last->count <= run.logical);
        if (!last->unwritten && !run.unwritten && last->start + last->count == run.start &&
            last->logical + last->count == run.logical) {
            uint32_t moved = (uint32_t)min_u64(run.count, EXTENT_BLOCKS_MAX - last->count);
            last->count += moved;
            run.start += moved;
            run.logical += moved;
            run.count -= moved;
        }
    }
    return run.count == 0 || ext4_runs_add(fs, extents, run);
}

/* Fills a node with the entries from `first` on: extents at depth 0, nodes above. */
static void encode_node(uint8_t *node, uint32_t node_bytes, uint32_t depth,
                        const struct ext4_runs *entries, uint32_t first)
{
    uint32_t count = (uint32_t)min_u64(entries->count - first, capacity_of(node_bytes));
    memset(node, 0, node_bytes);
    ext4_set(node, NODE_MAGIC, MAGIC_OF_NODE);
    ext4_set(node, NODE_ENTRIES, count);
    ext4_set(node, NODE_CAPACITY, capacity_of(node_bytes));
    ext4_set(node, NODE_DEPTH, depth);
    for (uint32_t i = 0; i < count; i++) {
        const struct ext4_run *run = &entries->items[first + i];
        uint8_t *entry = node + entry_offset(i);
        ext4_set(entry, EXTENT_LOGICAL, run->logical);
        if (depth > 0) {
            ext4_set(entry, EXTENT_CHILD, run->start);
        } else {
            ext4_set(entry, EXTENT_START, run->start);
            ext4_set(entry, EXTENT_LENGTH, run->count + (run->unwritten ? EXTENT_BLOCKS_MAX : 0));
        }
    }
}

/* Takes or frees blocks until the tree has as many as its extents need. */
static bool fit_nodes(struct ext4 *fs, struct ext4_tree *tree)
{
    uint64_t needed = 0;
    for (uint64_t entries = tree->extents.count; entries > capacity_of(INODE_ROOT_BYTES);) {
        entries = ext4_divide_up(entries, capacity_of(fs->block_bytes));
        needed += entries;
    }
    bool ok = true;
    while (ok && tree->nodes.count < needed) {
        struct ext4_run node = {.count = 1};
        ok = ext4_take_metadata(fs, &node.start) && ext4_block_new(fs, node.start) != NULL &&
             ext4_runs_add(fs, &tree->nodes, node);
    }
    while (ok && tree->nodes.count > needed) {
        ok = ext4_release_metadata(fs, tree->nodes.items[--tree->nodes.count].start, 1);
    }
    return ok;
}

/* Sets the checksum of `node` and copies it into block `number`, unless the block already has that
 * content. Returns false on an error. */
static bool store_node(struct ext4 *fs, const struct ext4_inode *inode, uint64_t number,
                       uint8_t *node)
{
    size_t tail = entry_offset(capacity_of(fs->block_bytes));
    ext4_set(node + tail, FIELD(0, 4), ext4_crc(fs, ext4_inode_seed(fs, inode), node, tail));
    const uint8_t *old = ext4_block_read(fs, number);
    if (old == NULL || memcmp(old, node, fs->block_bytes) == 0) {
        return old != NULL;
    }
    uint8_t *block = ext4_block_change(fs, number);
    if (block != NULL) {
        memcpy(block, node, fs->block_bytes);
    }
    return block != NULL;
}

bool ext4_tree_write(struct ext4 *fs, struct ext4_inode *inode, struct ext4_tree *tree)
{
    if (!fit_nodes(fs, tree)) {
        return false;
    }
    struct ext4_runs entries = tree->extents;
    uint32_t depth = 0, used = 0;
    for (; entries.count > capacity_of(INODE_ROOT_BYTES); depth++) {
        struct ext4_runs level = {.items = tree->nodes.items + used};
        for (uint32_t first = 0; first < entries.count; first += capacity_of(fs->block_bytes)) {
            uint8_t node[BLOCK_BYTES_MAX];
            struct ext4_run *home = &level.items[level.count++];
            home->logical = entries.items[first].logical;
            encode_node(node, fs->block_bytes, depth, &entries, first);
            if (!store_node(fs, inode, home->start, node)) {
                return false;
            }
        }
        used += level.count;
        entries = level;
    }
    RT_ASSERT(fs->rt, used == tree->nodes.count);
    encode_node(inode->bytes + INODE_ROOT_AT, INODE_ROOT_BYTES, depth, &entries, 0);

    uint64_t blocks = used + (ext4_get(inode->bytes, INODE_ATTRIBUTES) != 0);
    for (uint32_t i = 0; i < tree->extents.count; i++) {
        blocks += tree->extents.items[i].count;
    }
    ext4_set(inode->bytes, INODE_SECTORS, ext4_sectors(fs, blocks));
    ext4_clear_flags(inode->bytes, INODE_FLAGS, INODE_IS_HUGE);
    ext4_set_flags(inode->bytes, INODE_FLAGS, INODE_HAS_EXTENTS);
    return ext4_inode_write(fs, inode);
}
