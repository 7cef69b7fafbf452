/* cluster/ext4/ext4_directory.c - the entries of directories.
 *
 * Directories are read and written as linear ones. The blocks of a hash index look like linear
 * blocks whose last entry is padded to the end, over the place of the checksum. Before the first
 * change of such a directory they get that checksum, and the index is gone. */
#include "cluster/ext4/ext4_parts.h"

#include "cluster/ext4/ext4_hints.h"

#define SLOTS_PER_NAME 128u

/* Where searches of the root directory go on after its first block, as indices of its blocks. */
struct ext4_hints {
    uint32_t first_with_room[UINT8_MAX + 1]; /* By the length of a name. */
    uint32_t slot_count;
    uint32_t first_with_name[]; /* By the hash of a name; UINT32_MAX if no block has it. */
};

/* Goes through the records of a directory, the unused ones too. */
struct cursor {
    struct ext4 *fs;
    const struct ext4_inode *directory;
    struct ext4_tree tree;
    uint32_t extent, next_in_extent;
    uint32_t passed;  /* how many blocks have been read or skipped */
    uint32_t skip_to; /* the index of the block to read after the first, or 0 */
    uint64_t number;  /* the number of the current block */
    const uint8_t *block;
    uint32_t end;                  /* the offset at which the block's records end */
    uint32_t previous, at, length; /* the previous record's offset; this one's offset and length */
    struct ext4_entry entry;
};

static uint32_t record_bytes(uint32_t name_length)
{
    return (ENTRY_NAME_AT + name_length + 3) & ~3u;
}

static uint32_t tail_offset(const struct ext4 *fs)
{
    return fs->block_bytes - ENTRY_TAIL_BYTES;
}

static bool has_index(const struct ext4_inode *directory)
{
    return (ext4_get(directory->bytes, INODE_FLAGS) & INODE_HAS_INDEX) != 0;
}

static uint32_t checksum(const struct cursor *cursor, const uint8_t *block)
{
    const struct ext4 *fs = cursor->fs;
    return ext4_crc(fs, ext4_inode_seed(fs, cursor->directory), block, tail_offset(fs));
}

static bool damaged(const struct cursor *cursor, const char *what)
{
    return EXT4_DAMAGED(cursor->fs, "the directory with inode %u (block %" PRIu64 ") has %s",
                        cursor->directory->number, cursor->number, what);
}

/* ---- hints ---- */

void ext4_keep_hints(struct ext4 *fs, uint32_t name_count)
{
    const uint32_t slot_count = name_count * SLOTS_PER_NAME + 1;
    fs->hints = rt_alloc(fs->rt, sizeof *fs->hints + slot_count * sizeof(uint32_t));
    if (fs->hints != NULL) {
        *fs->hints = (struct ext4_hints){.slot_count = slot_count};
        memset(fs->hints->first_with_name, UINT8_MAX, slot_count * sizeof(uint32_t));
    }
}

static bool has_hints(const struct ext4 *fs, const struct ext4_inode *directory)
{
    return fs->hints != NULL && directory->number == ROOT_INODE;
}

static uint32_t *hint_for_name(const struct ext4 *fs, const struct ext4_entry *entry)
{
    const uint32_t hash = ext4_crc(fs, 0, entry->name, entry->name_length);
    return &fs->hints->first_with_name[hash % fs->hints->slot_count];
}

/* Notes that `entry` goes into the block with this index, the first that has room for it. */
static void note_hints(const struct cursor *cursor, const struct ext4_entry *entry, uint32_t index)
{
    if (has_hints(cursor->fs, cursor->directory)) {
        uint32_t *first = hint_for_name(cursor->fs, entry);
        *first = index < *first ? index : *first;
        cursor->fs->hints->first_with_room[entry->name_length] = index;
    }
}

/* ---- reading ---- */

static bool open_cursor(struct cursor *cursor, struct ext4 *fs, const struct ext4_inode *directory)
{
    *cursor = (struct cursor){.fs = fs, .directory = directory};
    return ext4_tree_read(fs, directory, &cursor->tree);
}

/* Frees the cursor. Returns whether the current call is still without an error. */
static bool close_cursor(struct cursor *cursor)
{
    ext4_tree_free(cursor->fs, &cursor->tree);
    return cursor->fs->error == RT_OK;
}

static void pass_block(struct cursor *cursor)
{
    cursor->passed++;
    if (++cursor->next_in_extent == cursor->tree.extents.items[cursor->extent].count) {
        cursor->extent++;
        cursor->next_in_extent = 0;
    }
}

/* Moves the cursor to the directory's next block, and verifies its checksum unless it is an index
 * block. Returns false at the end or on an error, which sets `fs->error`. */
static bool next_block(struct cursor *cursor)
{
    struct ext4 *fs = cursor->fs;
    while (cursor->passed > 0 && cursor->passed < cursor->skip_to &&
           cursor->extent < cursor->tree.extents.count) {
        pass_block(cursor);
    }
    if (cursor->extent == cursor->tree.extents.count) {
        return false;
    }
    const struct ext4_run *extent = &cursor->tree.extents.items[cursor->extent];
    bool is_first = extent->logical + cursor->next_in_extent == 0;
    cursor->number = extent->start + cursor->next_in_extent;
    pass_block(cursor);
    cursor->block = ext4_block_read(fs, cursor->number);
    if (cursor->block == NULL) {
        return false;
    }
    cursor->at = cursor->length = 0;
    if (has_index(cursor->directory) &&
        (is_first || ext4_get(cursor->block, ENTRY_LENGTH) == fs->block_bytes)) {
        cursor->end = fs->block_bytes;
        return true;
    }
    cursor->end = tail_offset(fs);
    return ext4_get(cursor->block + cursor->end, ENTRY_TAIL_CHECKSUM) ==
               checksum(cursor, cursor->block) ||
           damaged(cursor, "a wrong checksum");
}

/* Returns whether the entry at the cursor has a valid length, fits into its block and, if it is in
 * use, has a legal name. */
static bool is_valid(const struct cursor *cursor)
{
    const struct ext4_entry *entry = &cursor->entry;
    uint32_t used = record_bytes(entry->name_length);
    if (cursor->length % 4 != 0 || cursor->length < used ||
        cursor->length > cursor->end - cursor->at || cursor->at + used > tail_offset(cursor->fs)) {
        return false;
    }
    return entry->inode == 0 ||
           (entry->name_length > 0 && memchr(entry->name, '\0', entry->name_length) == NULL &&
            memchr(entry->name, '/', entry->name_length) == NULL);
}

/* Advances to the next record. Returns false on an error or at the end of the directory. */
static bool next_record(struct cursor *cursor)
{
    if (cursor->at + cursor->length == cursor->end && !next_block(cursor)) {
        return false;
    }
    cursor->previous = cursor->at;
    cursor->at += cursor->length;
    if (cursor->end - cursor->at < ENTRY_NAME_AT) {
        return damaged(cursor, "an entry that is cut off");
    }
    const uint8_t *record = cursor->block + cursor->at;
    cursor->length = ext4_get32(record, ENTRY_LENGTH);
    cursor->entry = (struct ext4_entry){.name = (const char *)record + ENTRY_NAME_AT,
                                        .name_length = ext4_get32(record, ENTRY_NAME_LENGTH),
                                        .inode = ext4_get32(record, ENTRY_INODE),
                                        .type = ext4_get32(record, ENTRY_TYPE)};
    return is_valid(cursor) || damaged(cursor, "an entry that is not valid");
}

/* Advances the cursor to the entry with the name of `wanted`. Returns false if there is none or on
 * an error, which sets `fs->error`. */
static bool seek_name(struct cursor *cursor, const struct ext4_entry *wanted)
{
    const struct ext4_entry *entry = &cursor->entry;
    if (has_hints(cursor->fs, cursor->directory)) {
        cursor->skip_to = *hint_for_name(cursor->fs, wanted);
    }
    while (next_record(cursor)) {
        if (entry->inode != 0 && entry->name_length == wanted->name_length &&
            memcmp(entry->name, wanted->name, wanted->name_length) == 0) {
            return true;
        }
    }
    return false;
}

bool ext4_entry_is_dots(const struct ext4_entry *entry)
{
    return entry->name_length <= 2 && memcmp(entry->name, "..", entry->name_length) == 0;
}

bool ext4_entry_read(struct ext4 *fs, const struct ext4_entry *entry, struct ext4_inode *out)
{
    bool used = false;
    if (ext4_inode_is_ordinary(fs, entry->inode) && !ext4_inode_is_used(fs, entry->inode, &used)) {
        return false;
    }
    if (used && !ext4_inode_read(fs, entry->inode, out)) {
        return false;
    }
    return (used && ext4_get(out->bytes, INODE_LINKS) > 0) ||
           EXT4_DAMAGED(fs, "a directory entry names inode %u, which is deleted or reserved",
                        entry->inode);
}

bool ext4_directory_each(struct ext4 *fs, const struct ext4_inode *directory,
                         bool (*visit)(struct ext4 *fs, const struct ext4_entry *entry,
                                       void *context),
                         void *context)
{
    struct cursor cursor;
    bool ok = open_cursor(&cursor, fs, directory);
    while (ok && next_record(&cursor)) {
        ok = cursor.entry.inode == 0 || ext4_entry_is_dots(&cursor.entry) ||
             visit(fs, &cursor.entry, context);
    }
    return close_cursor(&cursor);
}

bool ext4_directory_find(struct ext4 *fs, const struct ext4_inode *directory,
                         struct ext4_entry *entry)
{
    struct cursor cursor;
    bool found = open_cursor(&cursor, fs, directory) && seek_name(&cursor, entry);
    entry->inode = found ? cursor.entry.inode : 0;
    entry->type = cursor.entry.type;
    return close_cursor(&cursor);
}

/* ---- writing ---- */

static void put_record(uint8_t *record, uint32_t length, const struct ext4_entry *entry)
{
    memset(record, 0, length);
    ext4_set(record, ENTRY_INODE, entry->inode);
    ext4_set(record, ENTRY_LENGTH, length);
    ext4_set(record, ENTRY_NAME_LENGTH, entry->name_length);
    ext4_set(record, ENTRY_TYPE, entry->type);
    memcpy(record + ENTRY_NAME_AT, entry->name, entry->name_length);
}

/* Writes the tail record of a directory block, with the block's checksum. */
static void seal(const struct cursor *cursor, uint8_t *block)
{
    uint8_t *tail = block + tail_offset(cursor->fs);
    put_record(tail, ENTRY_TAIL_BYTES, &(struct ext4_entry){.name = "", .type = ENTRY_IS_TAIL});
    ext4_set(tail, ENTRY_TAIL_CHECKSUM, checksum(cursor, block));
}

/* Converts a directory with a hash index into a linear directory. */
static bool drop_index(struct ext4 *fs, struct ext4_inode *directory)
{
    struct cursor cursor;
    if (!has_index(directory)) {
        return true;
    }
    bool ok = open_cursor(&cursor, fs, directory);
    while (ok && next_record(&cursor)) {
        if (cursor.at + cursor.length == fs->block_bytes) {
            uint8_t *block = ext4_block_change(fs, cursor.number);
            if (block == NULL) {
                break;
            }
            ext4_set(block + cursor.at, ENTRY_LENGTH, tail_offset(fs) - cursor.at);
            seal(&cursor, block);
        }
    }
    ext4_clear_flags(directory->bytes, INODE_FLAGS, INODE_HAS_INDEX);
    return close_cursor(&cursor);
}

static bool add_in_new_block(struct cursor *cursor, struct ext4_inode *directory,
                             const struct ext4_entry *entry)
{
    struct ext4 *fs = cursor->fs;
    struct ext4_runs *extents = &cursor->tree.extents;
    struct ext4_run run = {.count = 1};
    if (extents->count > 0) {
        const struct ext4_run *last = &extents->items[extents->count - 1];
        run.logical = (uint32_t)(last->logical + last->count);
    }
    uint64_t bytes = (run.logical + run.count) * fs->block_bytes;
    if (bytes > INT32_MAX) {
        return ext4_fail(fs, RT_NO_SPACE);
    }
    uint8_t *block = ext4_take_metadata(fs, &run.start) ? ext4_block_new(fs, run.start) : NULL;
    if (block == NULL) {
        return false;
    }
    put_record(block, tail_offset(fs), entry);
    seal(cursor, block);
    ext4_set(directory->bytes, INODE_SIZE, bytes);
    return ext4_extents_add(fs, extents, run) && ext4_tree_write(fs, directory, &cursor->tree);
}

/* Inserts `entry` into the first gap that is large enough, or else into a new block. Returns false
 * on an error. */
static bool add(struct cursor *cursor, struct ext4_inode *directory, const struct ext4_entry *entry)
{
    if (has_hints(cursor->fs, directory)) {
        cursor->skip_to = cursor->fs->hints->first_with_room[entry->name_length];
    }
    while (next_record(cursor)) {
        uint32_t used = cursor->entry.inode != 0 ? record_bytes(cursor->entry.name_length) : 0;
        if (cursor->length - used < record_bytes(entry->name_length)) {
            continue;
        }
        uint8_t *block = ext4_block_change(cursor->fs, cursor->number);
        if (block == NULL) {
            return false;
        }
        ext4_set(block + cursor->at, ENTRY_LENGTH, used);
        put_record(block + cursor->at + used, cursor->length - used, entry);
        seal(cursor, block);
        note_hints(cursor, entry, cursor->passed - 1);
        return ext4_inode_write(cursor->fs, directory);
    }
    note_hints(cursor, entry, cursor->passed);
    return cursor->fs->error == RT_OK && add_in_new_block(cursor, directory, entry);
}

bool ext4_directory_add(struct ext4 *fs, struct ext4_inode *directory,
                        const struct ext4_entry *entry)
{
    struct cursor cursor = {.fs = fs};
    bool ok = drop_index(fs, directory) && open_cursor(&cursor, fs, directory) &&
              add(&cursor, directory, entry);
    return close_cursor(&cursor) && ok;
}

bool ext4_directory_init(struct ext4 *fs, struct ext4_inode *directory, uint32_t parent)
{
    const struct ext4_entry self = {".", 1, directory->number, ENTRY_IS_DIRECTORY};
    const struct ext4_entry up = {"..", 2, parent, ENTRY_IS_DIRECTORY};
    ext4_set(directory->bytes, INODE_LINKS, 2);
    return ext4_directory_add(fs, directory, &self) && ext4_directory_add(fs, directory, &up);
}

/* Points the existing entry of this name to `entry->inode`, or removes it if that is 0. Returns
 * false on an error; a missing entry counts as damage. */
static bool set(struct cursor *cursor, const struct ext4_entry *entry)
{
    if (!seek_name(cursor, entry)) {
        return cursor->fs->error == RT_OK && damaged(cursor, "lost an entry");
    }
    uint8_t *block = ext4_block_change(cursor->fs, cursor->number);
    if (block == NULL) {
        return false;
    }
    ext4_set(block + cursor->at, ENTRY_INODE, entry->inode);
    if (entry->inode == 0 && cursor->at > 0) {
        ext4_add(block + cursor->previous, ENTRY_LENGTH, cursor->length);
    }
    seal(cursor, block);
    return true;
}

bool ext4_directory_set(struct ext4 *fs, struct ext4_inode *directory,
                        const struct ext4_entry *entry)
{
    struct cursor cursor = {.fs = fs};
    if (has_hints(fs, directory)) {
        rt_free(fs->rt, fs->hints);
        fs->hints = NULL;
    }
    bool ok =
        drop_index(fs, directory) && open_cursor(&cursor, fs, directory) && set(&cursor, entry);
    return close_cursor(&cursor) && ok && ext4_inode_write(fs, directory);
}
