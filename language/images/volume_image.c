/* language/images/volume_image.c - formats, opens and fills a volume in memory. */
#include "language/images/volume_image.h"

#include "base/quantity.h"
#include "rt/wire_bytes.h"
#include "san/scsi/scsi_device.h"
#include "san/vhd/vhd_file.h"
#include "san/vhd/vhd_format.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#define SECTOR_BYTES 512u

/* Derives a 16-byte identifier from a name. */
static void identify(const char *name, uint8_t identifier[16])
{
    put_be64(identifier, page_digest(name, strlen(name)));
    put_be64(identifier + 8, page_digest(identifier, 8));
}

/* Returns whether `err` is RT_OK. Otherwise writes a message about `what` into image->why,
 * unless the failed call has already written one. */
static bool succeeded(struct volume_image *image, enum rt_error err, const char *what)
{
    if (err != RT_OK && image->why[0] == '\0') {
        const char *reason;
        if (err == RT_NO_SPACE) {
            reason = "the volume is too small for it";
        } else if (err == RT_NOT_FOUND) {
            reason = "a file stands where it needs a directory";
        } else if (err == RT_NO_MEMORY || image->fs == NULL) {
            reason = "there is not enough memory";
        } else {
            reason = ext4_why(image->fs);
        }
        snprintf(image->why, sizeof image->why, "%s%s%s", what, what[0] != '\0' ? ": " : "",
                 reason);
    }
    return err == RT_OK;
}

/* ---- the file system ---- */

static struct vhd_file whole_medium(const struct volume_image *image)
{
    return (struct vhd_file){.medium = image->medium,
                             .bytes = image->medium.info.sectors * SECTOR_BYTES};
}

bool volume_image_format(struct volume_image *image, struct memory_disk *disk, const char *name,
                         const char *label)
{
    const struct scsi_medium medium = memory_disk_medium(disk);
    *image = (struct volume_image){
        .node = offline_node_of(disk->pages.pool), .medium = medium, .disk = disk};
    struct ext4_format_options options = {.label = label};
    identify(name, options.uuid);
    return succeeded(image, ext4_format(&image->node.rt, &medium, &options, image->why, RT_FOREVER),
                     "") &&
           succeeded(image,
                     ext4_mount(&image->node.rt, &medium, &image->fs, image->why, RT_FOREVER), "");
}

/* Adds a hint to image->why if the medium has a format that people mistake for an image of a
 * file system. */
static void explain_other_format(struct volume_image *image)
{
    static const struct {
        uint32_t offset;
        const char *magic, *what;
    } formats[] = {
        {0, "QFI\xfb", "a qcow2 image; `qemu-img convert -O raw` converts it"},
        {0, "conectix", "a VHD; `mke2fs -t ext4 -d FOLDER` makes a volume from a folder of them"},
        {0, "\x1f\x8b", "a compressed file"},
        {3, "NTFS", "NTFS"},
        {510, "\x55\xaa", "a disk with a partition table or a boot sector"},
    };
    uint8_t start[SECTOR_BYTES] = {0};
    const struct vhd_file whole = whole_medium(image);
    if (whole.bytes < sizeof start ||
        vhd_file_read(&image->node.rt, &whole, 0, start, sizeof start, RT_FOREVER) != RT_OK) {
        return;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(formats); i++) {
        if (memcmp(start + formats[i].offset, formats[i].magic, strlen(formats[i].magic)) == 0) {
            size_t length = strlen(image->why);
            snprintf(image->why + length, sizeof image->why - length, "; it looks like %s",
                     formats[i].what);
            return;
        }
    }
}

bool volume_image_open_medium(struct volume_image *image, struct page_pool *pool,
                              struct scsi_medium medium)
{
    *image = (struct volume_image){.node = offline_node_of(pool), .medium = medium};
    struct ext4_info info;
    enum rt_error err = ext4_mount(&image->node.rt, &medium, &image->fs, image->why, RT_FOREVER);
    if (!succeeded(image, err, "")) {
        image->is_blank = err == RT_NOT_FOUND;
        explain_other_format(image);
        return false;
    }
    ext4_info(image->fs, &info);
    return !info.read_only && succeeded(image, ext4_check(image->fs, RT_FOREVER), "");
}

bool volume_image_open(struct volume_image *image, struct memory_disk *disk)
{
    bool is_sound = volume_image_open_medium(image, disk->pages.pool, memory_disk_medium(disk));
    image->disk = disk;
    return is_sound;
}

void volume_image_close(struct volume_image *image)
{
    if (image->fs != NULL) {
        /* If unmounting fails, the journal still holds everything. */
        (void)!ext4_unmount(image->fs, RT_FOREVER);
        ext4_free(image->fs);
        image->fs = NULL;
    }
    SIM_ASSERT(image->node.allocations == 0);
}

bool volume_image_grow(struct volume_image *image)
{
    return succeeded(image, ext4_grow(image->fs, image->disk->bytes / SECTOR_BYTES, RT_FOREVER),
                     "");
}

uint64_t volume_image_free_bytes(const struct volume_image *image)
{
    struct ext4_info info;
    ext4_info(image->fs, &info);
    return info.free_bytes;
}

bool volume_image_has(struct volume_image *image, const char *path)
{
    struct ext4_file file;
    return ext4_lookup(image->fs, path, &file, RT_FOREVER) == RT_OK;
}

bool volume_image_check_zeroes(struct volume_image *image, const char *path)
{
    const struct vhd_file whole = whole_medium(image);
    struct ext4_file file;
    struct ext4_extent extent = {0};
    uint32_t count = 0;
    if (ext4_lookup(image->fs, path, &file, RT_FOREVER) != RT_OK || file.type != EXT4_FILE) {
        return true;
    }
    while (ext4_map(image->fs, file.inode, extent.file_sector + extent.sectors, &extent, 1, &count,
                    RT_FOREVER) == RT_OK &&
           count > 0) {
        uint64_t at = extent.medium_sector * SECTOR_BYTES, bytes = extent.sectors * SECTOR_BYTES,
                 zeroes = 0;
        if (vhd_file_find_data(&image->node.rt, &whole, at, bytes, &zeroes, RT_FOREVER) != RT_OK ||
            zeroes < bytes) {
            snprintf(image->why, sizeof image->why,
                     "block %" PRIu64 " holds data that was never written to its file, %s",
                     (at + zeroes) / PAGE_BYTES, path);
            return false;
        }
    }
    return true;
}

/* ---- a file as the medium of a VHD ---- */

struct file {
    struct volume_image *image;
    struct ext4_file entry; /* After a failed resize, its size is the one that was asked for. */
    struct vhd *vhd;
};

/* Returns false, for a file that could not be made. If it would be larger than any file can be,
 * that becomes the reason in the image's `why`, because a larger volume would not help. */
static bool explain_size(const struct file *file, const char *path)
{
    struct ext4_info info;
    char limit[QUANTITY_TEXT_BYTES];
    ext4_info(file->image->fs, &info);
    if (file->entry.bytes > info.file_bytes_max) {
        snprintf(file->image->why, sizeof file->image->why,
                 "%s: a file on a volume or share must be smaller than %s, its own metadata "
                 "included; split the disk, or put it on a LUN",
                 path,
                 quantity_print(QUANTITY_SIZE, (int64_t)(info.file_bytes_max + info.block_bytes),
                                limit));
    }
    return false;
}

/* Executes the next piece of a request and advances `*done`. A piece is at most a page, within
 * one extent or one hole. Only files without holes may be written. */
static enum rt_error run_piece(struct rt *rt, const struct file *file,
                               struct rt_disk_request *request, uint64_t *done)
{
    uint64_t sector = request->sector + *done, sectors = request->sectors - *done;
    struct ext4_extent extent = {.file_sector = UINT64_MAX};
    uint32_t count;
    enum rt_error err =
        ext4_map(file->image->fs, file->entry.inode, sector, &extent, 1, &count, RT_FOREVER);
    if (err != RT_OK) {
        return err;
    }

    bool is_hole = extent.file_sector > sector;
    uint64_t room = is_hole ? extent.file_sector - sector : extent.sectors;
    uint64_t in_page = (PAGE_BYTES - sector * SECTOR_BYTES % PAGE_BYTES) / SECTOR_BYTES;
    sectors = min_u64(sectors, room);
    sectors = min_u64(sectors, in_page);

    uint8_t bytes[PAGE_BYTES] = {0};
    uint32_t length = (uint32_t)sectors * SECTOR_BYTES;
    if (request->op == RT_DISK_WRITE) {
        scsi_slices_bytes(rt, &request->slices, *done * SECTOR_BYTES, length, bytes);
    }
    *done += sectors;
    if (request->op != RT_DISK_READ) {
        SIM_ASSERT(!is_hole);
        memory_disk_write(file->image->disk, extent.medium_sector * SECTOR_BYTES, bytes, length);
        return RT_OK;
    }

    if (!is_hole) {
        memory_disk_read(file->image->disk, extent.medium_sector * SECTOR_BYTES, bytes, length);
    }
    struct page page = page_literal(file->image->node.pool, bytes, PAGE_BYTES);
    return scsi_slices_add(rt, &request->slices,
                           (struct rt_slice){.page = {page.v}, .length = length});
}

/* Executes a disk request on the file in `context`. A flush does nothing. */
static enum rt_error run_file(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    enum rt_error err = RT_OK;
    (void)deadline;
    SIM_ASSERT(request->op != RT_DISK_BLOCK_STATUS && request->op != RT_DISK_COMPARE_AND_WRITE);
    for (uint64_t done = 0;
         err == RT_OK && request->op != RT_DISK_FLUSH && done < request->sectors;) {
        err = run_piece(rt, context, request, &done);
    }
    return err;
}

static enum rt_error resize_file(struct rt *rt, void *context, uint64_t bytes, rt_time deadline)
{
    struct file *file = context;
    (void)rt;
    SIM_ASSERT(bytes >= file->entry.bytes);
    file->entry.bytes = bytes;
    return ext4_allocate(file->image->fs, file->entry.inode, bytes, deadline);
}

static struct vhd_file medium_of(struct file *file)
{
    return (struct vhd_file){
        .medium = {.run = run_file, .context = file, .block_bytes = SECTOR_BYTES},
        .bytes = file->entry.bytes,
        .resize = resize_file};
}

/* ---- VHDs ---- */

static bool open_vhd(struct file *file, const char *path, bool read_only)
{
    struct volume_image *image = file->image;
    char why[VHD_WHY_BYTES] = "it is not a regular file";
    if (!succeeded(image, ext4_lookup(image->fs, path, &file->entry, RT_FOREVER), path)) {
        return false;
    }
    struct vhd_file medium = medium_of(file);
    medium.medium.info.read_only = read_only;
    if (file->entry.type == EXT4_FILE &&
        vhd_open(&image->node.rt, &medium, NULL, &file->vhd, why, RT_FOREVER) == RT_OK) {
        return true;
    }
    enum vhd_format format;
    (void)vhd_format_of_name(path, &format);
    snprintf(image->why, sizeof image->why, "%s is not a valid %s: %s", path,
             vhd_format_name(format), why);
    return false;
}

static void close_vhd(struct file *file)
{
    if (file->vhd != NULL) {
        vhd_close(&file->image->node.rt, file->vhd);
    }
}

/* Writes the path of a differencing VHD's parent to `out`, trying only the relative paths that the
 * child records. Returns false, with the reason in the image's `why`, if none is on the volume. */
static bool find_parent(const struct file *child, const char *path, char out[FOLDER_PATH_BYTES])
{
    struct volume_image *image = child->image;
    char named[FOLDER_PATH_BYTES];
    struct vhd_info info;
    bool is_relative = false;
    for (uint32_t i = 0; vhd_parent_path(&image->node.rt, child->vhd, i, named, sizeof named,
                                         &is_relative, RT_FOREVER) == RT_OK;
         i++) {
        if (is_relative && folder_beside(path, named, out) && volume_image_has(image, out)) {
            return true;
        }
    }
    vhd_info(child->vhd, &info);
    snprintf(image->why, sizeof image->why,
             "the parent of %s, '%.256s', is not on this volume; put it there, and record its path "
             "with 'orrery vhd reconnect' before the image is made",
             path, info.parent_name);
    return false;
}

/* Opens a child once more, now on its parent, which shows whether the two belong together. */
static bool fits_parent(struct file *child, const char *path, const struct file *parent)
{
    struct volume_image *image = child->image;
    struct vhd_file medium = medium_of(child);
    struct vhd *again = NULL;
    char why[VHD_WHY_BYTES] = "";
    medium.medium.info.read_only = true;
    if (vhd_open(&image->node.rt, &medium, parent->vhd, &again, why, RT_FOREVER) != RT_OK) {
        snprintf(image->why, sizeof image->why, "%s does not fit its parent: %s", path, why);
        return false;
    }
    vhd_close(&image->node.rt, again);
    return true;
}

/* Opens the first link of the chain and all its parents. On return, even after a failure, the
 * first chain->count files are open. */
static bool open_chain(struct volume_image *image, struct file *files, struct volume_chain *chain)
{
    for (struct volume_link *link = chain->links;; link++) {
        struct file *file = &files[chain->count];
        struct vhd_info info;
        *file = (struct file){.image = image};
        if (!open_vhd(file, link->path, true)) {
            return false;
        }
        vhd_info(file->vhd, &info);
        link->inode = file->entry.inode;
        link->bytes = info.bytes;
        if (chain->count++ > 0 && !fits_parent(file - 1, link[-1].path, file)) {
            return false;
        }
        if (info.kind != VHD_DIFFERENCING) {
            return true;
        }
        if (chain->count == VHD_CHAIN_MAX) {
            snprintf(image->why, sizeof image->why,
                     "the chain of %s has more than %u disks, or is a circle", chain->links[0].path,
                     VHD_CHAIN_MAX);
            return false;
        }
        if (!find_parent(file, link->path, link[1].path)) {
            return false;
        }
    }
}

bool volume_image_chain(struct volume_image *image, const char *path, struct volume_chain *out)
{
    struct file files[VHD_CHAIN_MAX];
    out->count = 0;
    snprintf(out->links[0].path, sizeof out->links[0].path, "%s", path);
    bool good = open_chain(image, files, out);
    for (uint32_t i = 0; i < out->count; i++) {
        close_vhd(&files[i]);
    }
    return good;
}

/* Creates an empty file and the directories above it. */
static enum rt_error create_file(struct file *file, const char *path)
{
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        char directory[PATH_MAX];
        snprintf(directory, sizeof directory, "%.*s", (int)(slash - path), path);
        enum rt_error err =
            ext4_create(file->image->fs, directory, EXT4_DIRECTORY, &file->entry, RT_FOREVER);
        if (err != RT_OK && err != RT_IN_USE) {
            return err;
        }
    }
    return ext4_create(file->image->fs, path, EXT4_FILE, &file->entry, RT_FOREVER);
}

static bool create_vhd(struct file *file, const struct volume_vhd *vhd)
{
    struct volume_image *image = file->image;
    struct vhd_create_options options = {
        .format = vhd->format, .kind = vhd->kind, .bytes = vhd->bytes};
    struct file parent = {.image = image};
    char relative[PATH_MAX];
    identify(vhd->path, options.identifier);
    if (vhd->parent != NULL) {
        size_t length = 0;
        for (const char *at = strchr(vhd->path, '/'); at != NULL; at = strchr(at + 1, '/')) {
            length += (size_t)snprintf(relative + length, sizeof relative - length, "../");
        }
        snprintf(relative + length, sizeof relative - length, "%s", vhd->parent);
        if (!open_vhd(&parent, vhd->parent, true)) {
            return false;
        }
        struct vhd_info info;
        vhd_info(parent.vhd, &info);
        options.format = info.format;
        options.bytes = info.bytes;
        options.parent = parent.vhd;
        options.parent_relative_path = relative;
    }
    const struct vhd_file medium = medium_of(file);
    enum rt_error err = vhd_create(&image->node.rt, &medium, &options, image->why, RT_FOREVER);
    close_vhd(&parent);
    return succeeded(image, err, vhd->path);
}

/* Copies `pages`, which are indexed by page of the file, into the file's extents on the volume. */
static bool put_pages(const struct file *file, const struct extent_map *pages)
{
    const uint64_t page_sectors = PAGE_BYTES / SECTOR_BYTES;
    struct volume_image *image = file->image;
    struct ext4_extent extent = {0};
    uint32_t count = 0;
    while (pages->used > 0) {
        if (ext4_map(image->fs, file->entry.inode, extent.file_sector + extent.sectors, &extent, 1,
                     &count, RT_FOREVER) != RT_OK) {
            snprintf(image->why, sizeof image->why, "%s", ext4_why(image->fs));
            return false;
        }
        if (count == 0) {
            break;
        }
        if ((extent.file_sector | extent.medium_sector) % page_sectors != 0) {
            snprintf(image->why, sizeof image->why, "`used` needs a volume with blocks of 4 KiB");
            return false;
        }
        extent_map_overlay(&image->disk->pages, extent.medium_sector / page_sectors, pages,
                           extent.file_sector / page_sectors, extent.sectors / page_sectors);
    }
    return true;
}

static bool write_content(struct file *file, const struct volume_vhd *vhd)
{
    struct volume_image *image = file->image;
    struct rt *rt = &image->node.rt;
    struct extent_map pages;
    extent_map_init(&pages, image->node.pool);
    bool ok = open_vhd(file, vhd->path, false) &&
              succeeded(image, first_content_place_used(rt, file->vhd, &vhd->content, &pages),
                        vhd->path) &&
              put_pages(file, &pages) &&
              succeeded(image, first_content_write_image(rt, file->vhd, &vhd->content), vhd->path);
    close_vhd(file);
    extent_map_close(&pages);
    return ok;
}

/* Extends the file by room for further blocks. The layout is that of cluster/volumes/csv_disk.c:
 * zeroes, and for a VHD a copy of the footer at the end. */
static enum rt_error add_spare_room(struct file *file, uint64_t bytes)
{
    struct rt *rt = &file->image->node.rt;
    struct rt_disk_request footer = {.op = RT_DISK_READ, .sectors = 1};
    uint8_t first[SECTOR_BYTES] = {0};
    enum rt_error err = run_file(rt, file, &footer, RT_FOREVER);
    if (err == RT_OK) {
        scsi_slices_bytes(rt, &footer.slices, 0, sizeof first, first);
    }
    if (err == RT_OK) {
        err = resize_file(rt, file, ((file->entry.bytes + bytes) / PAGE_BYTES + 1) * PAGE_BYTES,
                          RT_FOREVER);
    }
    footer.op = RT_DISK_WRITE;
    footer.sector = file->entry.bytes / SECTOR_BYTES - 1;
    if (err == RT_OK && vhd_is_good_footer(first)) {
        err = run_file(rt, file, &footer, RT_FOREVER);
    }
    rt_release_all(rt, &footer.slices);
    return err;
}

bool volume_image_add_file(struct volume_image *image, const char *path, uint64_t bytes)
{
    struct file file = {.image = image};
    return (succeeded(image, create_file(&file, path), path) &&
            succeeded(image, resize_file(&image->node.rt, &file, bytes, RT_FOREVER), path)) ||
           explain_size(&file, path);
}

bool volume_image_add_vhd(struct volume_image *image, const struct volume_vhd *vhd)
{
    struct file file = {.image = image};
    const bool is_made = succeeded(image, create_file(&file, vhd->path), vhd->path) &&
                         create_vhd(&file, vhd) &&
                         (first_content_is_empty(&vhd->content) || write_content(&file, vhd)) &&
                         (vhd->kind == VHD_FIXED ||
                          succeeded(image, add_spare_room(&file, vhd->spare_bytes), vhd->path));
    return is_made || explain_size(&file, vhd->path);
}
