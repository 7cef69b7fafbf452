/* language/images/stored_disk.c - unpacks files and VHDs, extent by extent. */
#include "language/images/stored_disk.h"

#include "rt/wire_bytes.h"
#include "sim/basics.h"

#define SECTOR_BYTES 512u

/* Copies a range of bytes between disks, stopping at the end of either disk. */
static void copy(struct memory_disk *to, uint64_t at, const struct memory_disk *from,
                 uint64_t from_at, uint64_t bytes)
{
    uint8_t buffer[PAGE_BYTES];
    uint64_t done = 0;
    if (at >= to->bytes || from_at >= from->bytes) {
        return;
    }
    bytes = min_u64(bytes, min_u64(to->bytes - at, from->bytes - from_at));
    if ((at | from_at) % PAGE_BYTES == 0) {
        extent_map_copy(&to->pages, at / PAGE_BYTES, &from->pages, from_at / PAGE_BYTES,
                        bytes / PAGE_BYTES);
        done = bytes - bytes % PAGE_BYTES;
    }
    for (; done < bytes; done += PAGE_BYTES) {
        memory_disk_read(from, from_at + done, buffer, min_u64(bytes - done, PAGE_BYTES));
        memory_disk_write(to, at + done, buffer, min_u64(bytes - done, PAGE_BYTES));
    }
}

/* Copies the allocated data of the VHD in `file` into `content`. Returns false if the VHD is
 * unreadable. */
static bool unpack_vhd(struct memory_disk *file, struct memory_disk *content, bool *needs_parent)
{
    struct offline_node node = offline_node_of(file->pages.pool);
    struct vhd_file medium = {.medium = memory_disk_medium(file), .bytes = file->bytes};
    struct vhd *vhd = NULL;
    struct vhd_info info;
    struct vhd_extent extent = {0};
    char why[VHD_WHY_BYTES];
    medium.medium.info.read_only = true;
    if (vhd_open(&node.rt, &medium, NULL, &vhd, why, RT_FOREVER) != RT_OK &&
        vhd_open_damaged(&node.rt, &medium, NULL, &vhd, why, RT_FOREVER) != RT_OK) {
        return false;
    }
    vhd_info(vhd, &info);
    *needs_parent = info.kind == VHD_DIFFERENCING;
    uint64_t at = 0;
    for (; at < content->bytes && vhd_extent(&node.rt, vhd, at, &extent, RT_FOREVER) == RT_OK;
         at += extent.bytes) {
        if (extent.allocated) {
            copy(content, at, file, extent.file_offset, min_u64(extent.bytes, content->bytes - at));
        }
    }
    vhd_close(&node.rt, vhd);
    return at >= content->bytes;
}

bool stored_disk_from_area(const struct memory_disk *area, struct memory_disk *content)
{
    uint8_t length[8];
    struct memory_disk file;
    bool needs_parent = false;
    memory_disk_read(area, 8, length, sizeof length);
    if (get_be64(length) == 0 || get_be64(length) > area->bytes) {
        return false;
    }
    memory_disk_init(&file, area->pages.pool, get_be64(length));
    copy(&file, 0, area, PAGE_BYTES, file.bytes);
    bool read = unpack_vhd(&file, content, &needs_parent);
    memory_disk_close(&file);
    return read && !needs_parent;
}

/* ---- files on a volume ---- */

#define EXTENTS_AT_ONCE 512u

/* An iterator over the extents of a file. Initialize only `image` and `inode`. */
struct extent_walk {
    struct volume_image *image;
    uint32_t inode, count, next;
    uint64_t end; /* The sector of the file that follows the extents returned so far. */
    struct ext4_extent extents[EXTENTS_AT_ONCE];
};

/* Returns the file's next extent, or NULL after the last one or on an error. */
static const struct ext4_extent *next_extent(struct extent_walk *walk)
{
    if (walk->next == walk->count) {
        walk->next = 0;
        if (ext4_map(walk->image->fs, walk->inode, walk->end, walk->extents, EXTENTS_AT_ONCE,
                     &walk->count, RT_FOREVER) != RT_OK ||
            walk->count == 0) {
            return NULL;
        }
    }
    const struct ext4_extent *extent = &walk->extents[walk->next++];
    walk->end = extent->file_sector + extent->sectors;
    return extent;
}

/* Reads a file of the volume into `out`. Returns false if the file is missing or empty; `out`
 * then needs no closing. */
static bool read_file(struct volume_image *image, const char *path, struct ext4_file *entry,
                      struct memory_disk *out)
{
    if (ext4_lookup(image->fs, path, entry, RT_FOREVER) != RT_OK || entry->bytes == 0) {
        return false;
    }
    memory_disk_init(out, image->disk->pages.pool, entry->bytes);
    struct extent_walk walk = {.image = image, .inode = entry->inode};
    for (const struct ext4_extent *extent; (extent = next_extent(&walk)) != NULL;) {
        copy(out, extent->file_sector * SECTOR_BYTES, image->disk,
             extent->medium_sector * SECTOR_BYTES, extent->sectors * SECTOR_BYTES);
    }
    return true;
}

bool stored_disk_from_file(struct volume_image *image, const char *path,
                           struct memory_disk *content, bool *needs_parent)
{
    struct ext4_file entry;
    struct memory_disk file;
    if (!read_file(image, path, &entry, &file)) {
        return false;
    }
    bool read = unpack_vhd(&file, content, needs_parent);
    memory_disk_close(&file);
    return read;
}

uint64_t stored_disk_next_data(struct volume_image *image, const char *path, uint64_t bytes,
                               uint64_t from)
{
    struct memory_disk content;
    bool needs_parent = false;
    memory_disk_init(&content, image->disk->pages.pool, bytes);
    bool read = stored_disk_from_file(image, path, &content, &needs_parent);
    uint64_t page = memory_disk_next_data(&content, from / PAGE_BYTES, (bytes / PAGE_BYTES) + 1);
    memory_disk_close(&content);
    return read ? min_u64(page * PAGE_BYTES, bytes) : from;
}

struct stored_layout stored_disk_layout(struct volume_image *image, const char *path)
{
    struct ext4_file entry = {0};
    struct stored_layout layout = {0};
    if (ext4_lookup(image->fs, path, &entry, RT_FOREVER) != RT_OK) {
        return layout;
    }
    layout.hole_bytes = entry.bytes;
    struct extent_walk walk = {.image = image, .inode = entry.inode};
    for (const struct ext4_extent *extent; (extent = next_extent(&walk)) != NULL;
         layout.extents++) {
        layout.hole_bytes -= min_u64(layout.hole_bytes, extent->sectors * SECTOR_BYTES);
    }
    return layout;
}

bool stored_disk_rewrite(struct volume_image *image, const char *path)
{
    struct ext4_file entry;
    struct memory_disk file;
    if (!read_file(image, path, &entry, &file)) {
        return false;
    }
    bool good = ext4_truncate(image->fs, entry.inode, 0, RT_FOREVER) == RT_OK &&
                ext4_allocate(image->fs, entry.inode, entry.bytes, RT_FOREVER) == RT_OK;
    struct extent_walk walk = {.image = image, .inode = entry.inode};
    for (const struct ext4_extent *extent; good && (extent = next_extent(&walk)) != NULL;) {
        copy(image->disk, extent->medium_sector * SECTOR_BYTES, &file,
             extent->file_sector * SECTOR_BYTES, extent->sectors * SECTOR_BYTES);
    }
    memory_disk_close(&file);
    return good;
}
