/* cluster/ext4/ext4_names.c - the calls that take paths: look up, list, create, rename, delete. */
#include "cluster/ext4/ext4_parts.h"

/* Where a path leads. entry.inode is 0 if its last name does not exist; the root has no name. */
struct target {
    struct ext4_inode parent, inode;
    struct ext4_entry entry;
};

/* Takes the next name off a path. Returns false if no name is left. */
static bool next_name(const char **path, struct ext4_entry *out)
{
    const char *name = *path;
    while (*name == '/') {
        name++;
    }
    const char *slash = strchr(name, '/');
    size_t length = slash != NULL ? (size_t)(slash - name) : strlen(name);
    *path = name + length;
    *out = (struct ext4_entry){.name = name, .name_length = (uint32_t)length};
    return length > 0;
}

/* Resolves a path, whose last name need not exist. The path must not lead through the directory
 * with inode `moved`, unless `moved` is 0. */
static bool resolve(struct ext4 *fs, const char *path, uint32_t moved, struct target *out)
{
    out->entry = (struct ext4_entry){.name = "", .inode = ROOT_INODE};
    if (!ext4_inode_read(fs, ROOT_INODE, &out->inode)) {
        return false;
    }
    out->parent = out->inode;
    for (struct ext4_entry name; next_name(&path, &name);) {
        if (name.name_length > ENTRY_NAME_MAX || ext4_entry_is_dots(&name)) {
            return EXT4_REFUSE(fs, "a name has at most %u bytes, and is neither \".\" nor \"..\"",
                               ENTRY_NAME_MAX);
        }
        if (out->entry.inode == 0 || ext4_inode_type(&out->inode) != EXT4_DIRECTORY) {
            return ext4_fail(fs, RT_NOT_FOUND);
        }
        if (out->entry.inode == moved) {
            return EXT4_REFUSE(fs, "a directory cannot be moved into itself");
        }
        out->parent = out->inode;
        out->entry = name;
        if (!ext4_directory_find(fs, &out->parent, &out->entry) ||
            (out->entry.inode != 0 && !ext4_entry_read(fs, &out->entry, &out->inode))) {
            return false;
        }
    }
    return true;
}

static bool resolve_existing(struct ext4 *fs, const char *path, struct target *out)
{
    return resolve(fs, path, 0, out) && (out->entry.inode != 0 || ext4_fail(fs, RT_NOT_FOUND));
}

static bool resolve_new(struct ext4 *fs, const char *path, uint32_t moved, struct target *out)
{
    return resolve(fs, path, moved, out) && (out->entry.inode == 0 || ext4_fail(fs, RT_IN_USE));
}

static struct ext4_file file_of(const struct ext4_inode *inode)
{
    return (struct ext4_file){.inode = inode->number,
                              .type = ext4_inode_type(inode),
                              .bytes = ext4_get(inode->bytes, INODE_SIZE),
                              .generation = (uint32_t)ext4_get(inode->bytes, INODE_GENERATION)};
}

/* ---- reading ---- */

enum rt_error ext4_lookup(struct ext4 *fs, const char *path, struct ext4_file *out,
                          rt_time deadline)
{
    struct target target;
    enum rt_error err = ext4_enter(fs, EXT4_READS, deadline);
    if (err != RT_OK) {
        return err;
    }
    bool found = resolve_existing(fs, path, &target);
    if (found) {
        *out = file_of(&target.inode);
    }
    return ext4_leave(fs, found);
}

struct listing {
    void (*found)(void *context, const char *name, const struct ext4_file *file);
    void *context;
};

static bool list_entry(struct ext4 *fs, const struct ext4_entry *entry, void *context)
{
    const struct listing *listing = context;
    struct ext4_inode inode;
    char name[ENTRY_NAME_MAX + 1] = "";
    if (!ext4_entry_read(fs, entry, &inode)) {
        return false;
    }
    struct ext4_file file = file_of(&inode);
    memcpy(name, entry->name, entry->name_length);
    listing->found(listing->context, name, &file);
    return true;
}

static bool list(struct ext4 *fs, const char *path, struct listing *listing)
{
    struct target target;
    return resolve_existing(fs, path, &target) &&
           (ext4_inode_type(&target.inode) == EXT4_DIRECTORY || ext4_fail(fs, RT_NOT_FOUND)) &&
           ext4_directory_each(fs, &target.inode, list_entry, listing);
}

enum rt_error ext4_list(struct ext4 *fs, const char *path,
                        void (*found)(void *context, const char *name,
                                      const struct ext4_file *file),
                        void *context, rt_time deadline)
{
    struct listing listing = {found, context};
    enum rt_error err = ext4_enter(fs, EXT4_READS, deadline);
    return err != RT_OK ? err : ext4_leave(fs, list(fs, path, &listing));
}

/* ---- changing ---- */

/* Returns whether the target counts among its parent's links, as the ".." of a subdirectory
 * does. A link count of 1 means "too many to count". */
static bool counts_in_parent(const struct target *target)
{
    return ext4_inode_type(&target->inode) == EXT4_DIRECTORY &&
           ext4_get(target->parent.bytes, INODE_LINKS) > 1;
}

/* Adds the target's entry to its parent directory. Adjusts the parent's link count, but not the
 * target's. */
static bool add_name(struct ext4 *fs, struct target *target)
{
    if (counts_in_parent(target)) {
        if (ext4_get(target->parent.bytes, INODE_LINKS) >= INODE_LINKS_MAX) {
            return ext4_fail(fs, RT_NO_SPACE);
        }
        ext4_add(target->parent.bytes, INODE_LINKS, 1);
    }
    target->entry.inode = target->inode.number;
    return ext4_directory_add(fs, &target->parent, &target->entry);
}

/* Removes the target's entry from its parent directory, and refuses the root. Adjusts the parent's
 * link count, but not the target's. */
static bool remove_name(struct ext4 *fs, struct target *target)
{
    if (target->entry.inode == ROOT_INODE) {
        return EXT4_REFUSE(fs, "the root directory cannot be renamed or deleted");
    }
    if (counts_in_parent(target)) {
        ext4_add(target->parent.bytes, INODE_LINKS, -1);
    }
    target->entry.inode = 0;
    return ext4_directory_set(fs, &target->parent, &target->entry);
}

bool ext4_make(struct ext4 *fs, const char *path, uint32_t mode, struct ext4_file *out)
{
    struct target target;
    if (!resolve_new(fs, path, 0, &target) || !ext4_inode_take(fs, mode, &target.inode)) {
        return false;
    }
    bool is_directory = ext4_inode_type(&target.inode) == EXT4_DIRECTORY;
    if (!(is_directory ? ext4_directory_init(fs, &target.inode, target.parent.number)
                       : ext4_inode_write(fs, &target.inode))) {
        return false;
    }
    *out = file_of(&target.inode);
    target.entry.type = is_directory ? ENTRY_IS_DIRECTORY : ENTRY_IS_FILE;
    return add_name(fs, &target);
}

enum rt_error ext4_create(struct ext4 *fs, const char *path, enum ext4_type type,
                          struct ext4_file *out, rt_time deadline)
{
    RT_ASSERT(fs->rt, type != EXT4_OTHER);
    uint32_t mode = type == EXT4_DIRECTORY ? MODE_DIRECTORY | 0755 : MODE_FILE | 0644;
    enum rt_error err = ext4_enter(fs, EXT4_CHANGES, deadline);
    return err != RT_OK ? err : ext4_leave(fs, ext4_make(fs, path, mode, out));
}

static bool rename_path(struct ext4 *fs, const char *from_path, const char *to_path)
{
    struct target from, to;
    if (!resolve_existing(fs, from_path, &from) ||
        !resolve_new(fs, to_path, from.inode.number, &to) || !remove_name(fs, &from)) {
        return false;
    }
    const struct ext4_entry up = {"..", 2, to.parent.number, ENTRY_IS_DIRECTORY};
    if (to.parent.number == from.parent.number) {
        to.parent = from.parent;
    } else if (ext4_inode_type(&from.inode) == EXT4_DIRECTORY &&
               !ext4_directory_set(fs, &from.inode, &up)) {
        return false;
    }
    to.inode = from.inode;
    to.entry.type = from.entry.type;
    return add_name(fs, &to);
}

enum rt_error ext4_rename(struct ext4 *fs, const char *from, const char *to, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_CHANGES, deadline);
    return err != RT_OK ? err : ext4_leave(fs, rename_path(fs, from, to));
}

static bool fail_as_not_empty(struct ext4 *fs, const struct ext4_entry *entry, void *context)
{
    (void)entry, (void)context;
    return ext4_fail(fs, RT_IN_USE);
}

/* Removes a name. A file that has no other one becomes an orphan. */
static bool unlink_path(struct ext4 *fs, const char *path)
{
    struct target target;
    struct ext4_inode *inode = &target.inode;
    if (!resolve_existing(fs, path, &target) || !remove_name(fs, &target)) {
        return false;
    }
    bool is_directory = ext4_inode_type(inode) == EXT4_DIRECTORY;
    if (is_directory && !ext4_directory_each(fs, inode, fail_as_not_empty, NULL)) {
        return false;
    }
    uint64_t links = is_directory ? 0 : ext4_get(inode->bytes, INODE_LINKS) - 1;
    ext4_set(inode->bytes, INODE_LINKS, links);
    if (links == 0) {
        ext4_orphan_push(fs, inode);
    }
    return ext4_inode_write(fs, inode);
}

enum rt_error ext4_delete(struct ext4 *fs, const char *path, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_CHANGES, deadline);
    return err != RT_OK ? err : ext4_leave(fs, unlink_path(fs, path) && ext4_orphans_finish(fs));
}

enum rt_error ext4_replace(struct ext4 *fs, const char *from, const char *to, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_CHANGES, deadline);
    return err != RT_OK ? err
                        : ext4_leave(fs, unlink_path(fs, to) && rename_path(fs, from, to) &&
                                             ext4_orphans_finish(fs));
}
