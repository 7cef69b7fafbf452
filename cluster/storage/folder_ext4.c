/* cluster/storage/folder_ext4.c - a folder in a file system that this node has mounted itself. */
#include "cluster/base/mutex.h"
#include "cluster/base/requests.h"
#include "cluster/ext4/ext4.h"
#include "cluster/storage/file_map.h"
#include "cluster/storage/folder.h"
#include "rt/wire_bytes.h"

#include <string.h>

#define SPARE_SHARE 16u /* Growth ahead of need takes at most 1/N of the free space. */
/* NFS clears a file by writing all of it, so a removal gets half a minute more for each 256 MiB. */
#define CLEAR_SECTORS (UINT64_C(1) << 19)
#define CLEAR_NS      INT64_C(30000000000)
/* While the medium answers, the next requests get this many round trips, up to GRACE_NS_MAX. */
#define GRACE_ROUND_TRIPS 32
#define GRACE_NS_MAX      INT64_C(60000000000)

struct mounted {
    struct folder folder;
    struct rt *rt;
    struct scsi_medium medium;
    bool is_remote;
    const char *path;
    struct ext4 *fs; /* NULL until it is needed, and after a failed write */
    struct mutex turn;
    bool removes;
    uint64_t cleared_sectors; /* The sectors that the current removal has unmapped. */
    rt_time last_request_ns;  /* How long the file system's last successful request took. */
    rt_time grace_until;      /* No request times out before this. */
};

struct file {
    struct folder_file file;
    struct mounted *in;
    uint32_t inode;
    struct file_map map;
};

/* ---- the file system ---- */

/* Notes that a request of the file system has succeeded after `took_ns`. Formatting and a
 * transaction take many requests in a row, so on a slow link their deadline has to follow their
 * progress. The shorter of two samples counts, so that one stall is not taken for distance. */
static void note_progress(struct mounted *in, rt_time took_ns)
{
    const rt_time grace_ns =
        GRACE_ROUND_TRIPS * (took_ns < in->last_request_ns ? took_ns : in->last_request_ns);
    in->last_request_ns = took_ns;
    in->grace_until = rt_now(in->rt) + (grace_ns < GRACE_NS_MAX ? grace_ns : GRACE_NS_MAX);
}

static rt_time with_grace(const struct mounted *in, rt_time deadline)
{
    return deadline > in->grace_until ? deadline : in->grace_until;
}

/* Runs a request of the file system, with extra time during a removal. Remote writes use FUA,
 * because a flush does not reveal that an array has lost its cache in a short outage. */
static enum rt_error run_metadata(struct rt *rt, void *context, struct rt_disk_request *request,
                                  rt_time deadline)
{
    struct mounted *in = context;
    request->fua |= in->is_remote && request_changes_blocks(request);
    if (in->removes && in->is_remote && request->op == RT_DISK_UNMAP) {
        in->cleared_sectors += request->sectors;
    }
    const rt_time more_ns = (rt_time)(in->cleared_sectors / CLEAR_SECTORS) * CLEAR_NS;
    const rt_time began = rt_now(rt);
    deadline = with_grace(in, deadline < RT_FOREVER - more_ns ? deadline + more_ns : RT_FOREVER);
    const enum rt_error err = in->medium.run(rt, in->medium.context, request, deadline);
    if (err == RT_OK && rt_now(rt) > began) {
        note_progress(in, rt_now(rt) - began);
    }
    return err;
}

/* Locks the file system and mounts it if necessary. With `formats`, a blank medium is formatted
 * first. After RT_OK the caller must call `leave`. */
RT_BLOCKS static enum rt_error enter(struct mounted *in, bool formats, rt_time deadline)
{
    char why[EXT4_WHY_BYTES];
    enum rt_error err = mutex_take(in->rt, &in->turn, deadline);
    if (err != RT_OK || in->fs != NULL) {
        return err;
    }
    struct scsi_medium metadata = in->medium;
    metadata.run = run_metadata;
    metadata.context = in;
    err = ext4_mount(in->rt, &metadata, &in->fs, why, deadline);
    if (err == RT_NOT_FOUND && formats) {
        struct ext4_format_options options = {.label = "snapshots"};
        put_be64(options.uuid, rt_draw(in->rt, "folder", (uint64_t)rt_now(in->rt)));
        err = ext4_format(in->rt, &metadata, &options, why, deadline);
        err = err != RT_OK ? err : ext4_mount(in->rt, &metadata, &in->fs, why, deadline);
    }
    if (err != RT_OK) {
        mutex_release(in->rt, &in->turn);
    }
    return err;
}

/* Unlocks the file system, and unmounts it if it has failed. */
static void leave(struct mounted *in)
{
    struct ext4_info info;
    RT_ASSERT(in->rt, in->turn.held);
    ext4_info(in->fs, &info);
    if (info.failed) {
        ext4_free(in->fs);
        in->fs = NULL;
    }
    mutex_release(in->rt, &in->turn);
}

/* ---- files ---- */

RT_BLOCKS static enum rt_error read_map(struct file *file, rt_time deadline)
{
    struct rt *rt = file->in->rt;
    RT_ASSERT(rt, file->in->turn.held);
    return file_map_read(rt, file->in->fs, file->inode, &file->map, deadline);
}

static enum rt_error run_file(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    const struct file *file = context;
    const struct mapped_file mapped = {&file->map, file->file.bytes, &file->in->medium, UINT64_MAX};
    return file_map_run(rt, &mapped, request, with_grace(file->in, deadline));
}

/* Grows the file to at least `bytes`, and towards `wanted_bytes` as far as a fraction of the free
 * space allows. */
static enum rt_error grow_file(struct folder_file *base, uint64_t bytes, uint64_t wanted_bytes,
                               rt_time deadline)
{
    struct file *file = (struct file *)base;
    struct ext4_info info;
    enum rt_error err = enter(file->in, false, deadline);
    if (err != RT_OK) {
        return err;
    }
    ext4_info(file->in->fs, &info);
    uint64_t ample = base->bytes + info.free_bytes / SPARE_SHARE;
    ample = (wanted_bytes < ample ? wanted_bytes : ample) / RT_PAGE_BYTES * RT_PAGE_BYTES;
    bytes = ample > bytes ? ample : bytes;
    err = ext4_allocate(file->in->fs, file->inode, bytes, deadline);
    err = err != RT_OK ? err : read_map(file, deadline);
    if (err == RT_OK && bytes > base->bytes) {
        base->bytes = bytes;
    }
    leave(file->in);
    return err;
}

static enum rt_error settle_file(struct folder_file *base, rt_time deadline)
{
    struct mounted *in = ((struct file *)base)->in;
    enum rt_error err = mutex_take(in->rt, &in->turn, deadline);
    if (err == RT_OK) {
        mutex_release(in->rt, &in->turn);
    }
    return err;
}

static void close_file(struct folder_file *base)
{
    struct file *file = (struct file *)base;
    rt_free(file->in->rt, file->map.extents);
    rt_free(file->in->rt, file);
}

/* ---- the folder ---- */

/* Looks up `name`, and fills in the file's inode, size and extent map. If `writes` is set, creates
 * a missing file and its directory. */
RT_BLOCKS static enum rt_error find_file(struct file *file, const char *name, bool writes,
                                         rt_time deadline)
{
    struct ext4 *fs = file->in->fs;
    struct ext4_file entry = {0};
    char path[FOLDER_PATH_BYTES];
    if (!folder_join(file->in->path, name, path)) {
        return RT_NOT_FOUND;
    }
    enum rt_error err = ext4_lookup(fs, path, &entry, deadline);
    if (err == RT_NOT_FOUND && writes) {
        size_t slash = strlen(path);
        while (slash > 0 && path[slash] != '/') {
            slash--;
        }
        err = RT_OK;
        if (slash > 0) {
            path[slash] = 0;
            err = ext4_create(fs, path, EXT4_DIRECTORY, &entry, deadline);
            path[slash] = '/';
        }
        if (err == RT_OK || err == RT_IN_USE) {
            err = ext4_create(fs, path, EXT4_FILE, &entry, deadline);
        }
    }
    file->inode = entry.inode;
    file->file.bytes = entry.bytes;
    return err != RT_OK ? err : read_map(file, deadline);
}

static enum rt_error open_file(struct folder *folder, const char *name, bool writes,
                               rt_time deadline, struct folder_file **out)
{
    static const struct folder_file_kind kind = {.run = run_file,
                                                 .grow = grow_file,
                                                 .settle = settle_file,
                                                 .close = close_file,
                                                 .grows_here = true};
    struct mounted *in = (struct mounted *)folder;
    struct file *file = rt_alloc(in->rt, sizeof *file);
    enum rt_error err = file != NULL ? enter(in, writes, deadline) : RT_NO_MEMORY;
    if (err == RT_OK) {
        *file = (struct file){.file = {.kind = &kind, .is_remote = in->is_remote}, .in = in};
        err = find_file(file, name, writes, deadline);
        leave(in);
    }
    if (err != RT_OK) {
        rt_free(in->rt, file);
        return err;
    }
    *out = &file->file;
    return RT_OK;
}

/* Deletes a file. A missing file counts as success. */
static enum rt_error remove_file(struct folder *folder, const char *name, rt_time deadline)
{
    struct mounted *in = (struct mounted *)folder;
    char path[FOLDER_PATH_BYTES];
    enum rt_error err =
        folder_join(in->path, name, path) ? enter(in, false, deadline) : RT_NOT_FOUND;
    if (err == RT_OK) {
        in->removes = true;
        err = ext4_delete(in->fs, path, deadline);
        in->removes = false;
        in->cleared_sectors = 0;
        leave(in);
    }
    return err == RT_NOT_FOUND ? RT_OK : err;
}

static void close_folder(struct folder *folder)
{
    struct mounted *in = (struct mounted *)folder;
    RT_ASSERT(in->rt, !in->turn.held);
    if (in->fs != NULL) {
        ext4_free(in->fs);
    }
    rt_free(in->rt, in);
}

struct folder *folder_on_medium(struct rt *rt, const struct scsi_medium *medium, bool is_remote,
                                const char *path)
{
    static const struct folder_kind kind = {open_file, remove_file, close_folder,
                                            .grows_slowly = true};
    struct mounted *in = rt_alloc(rt, sizeof *in);
    if (in == NULL) {
        return NULL;
    }
    *in = (struct mounted){
        .folder = {&kind}, .rt = rt, .medium = *medium, .is_remote = is_remote, .path = path};
    return &in->folder;
}
