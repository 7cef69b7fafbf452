#include "rt/posix_disks.h"

#include "sim/file_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#define SECTOR_BYTES  512u
#define TELL_AGAIN_NS (600 * 1000 * POSIX_NS_PER_MS)

/* ---- opening --------------------------------------------------------------------------------------------------------------------- */

static enum rt_error explain(struct posix_node *node, enum rt_error err, const char *why)
{
    snprintf(node->disk_why, sizeof node->disk_why, "%s", why);
    return err;
}

const char *posix_disk_why(struct rt *rt)
{
    return posix_node_of(rt)->disk_why;
}

/* For reading and writing, or for reading where no more is allowed: then the node has the reason. */
static int open_path(struct posix_node *node, const char *path, bool *is_read_only)
{
    int fd = file_lock_open(path, O_RDWR);
    *is_read_only = fd < 0 && (errno == EACCES || errno == EPERM || errno == EROFS);
    if (*is_read_only) {
        (void)explain(node, RT_OK, strerror(errno));
        fd = file_lock_open(path, O_RDONLY);
    }
    return fd;
}

/* What it is, and how large. */
static enum rt_error examine(struct posix_node *node, struct rt_disk *disk)
{
    struct stat status;
    struct statfs system;
    unsigned physical = 0;
    if (fstat(disk->fd, &status) != 0) {
        return explain(node, posix_error_of(errno), strerror(errno));
    }
    disk->is_device = S_ISBLK(status.st_mode);
    if (!disk->is_device && !S_ISREG(status.st_mode)) {
        return explain(node, RT_INVALID, "neither a file nor a block device");
    }
    disk->bytes = (uint64_t)status.st_size;
    disk->physical_sector_bytes = RT_PAGE_BYTES;
    if (disk->is_device && (ioctl(disk->fd, BLKGETSIZE64, &disk->bytes) != 0 ||
                            ioctl(disk->fd, BLKPBSZGET, &physical) != 0)) {
        return explain(node, posix_error_of(errno), strerror(errno));
    }
    if (disk->is_device) {
        disk->physical_sector_bytes = physical;
    } else if (fstatfs(disk->fd, &system) == 0) {
        disk->is_memory = system.f_type == TMPFS_MAGIC || system.f_type == RAMFS_MAGIC;
    }
    return RT_OK;
}

static enum rt_error open_disk(struct rt *rt, const char *name, bool is_read_only,
                               struct rt_disk **out)
{
    struct posix_node *node = posix_node_of(rt);
    node->disk_why[0] = 0;
    int fd = is_read_only ? file_lock_open(name, O_RDONLY) : open_path(node, name, &is_read_only);
    if (fd < 0) {
        enum rt_error err = errno == FILE_LOCK_BUSY ? RT_IN_USE : posix_error_of(errno);
        return explain(node, err, file_lock_why(errno));
    }
    struct rt_disk *disk = posix_alloc(rt, sizeof *disk);
    char *path = posix_alloc(rt, strlen(name) + 1);
    enum rt_error err = RT_NO_MEMORY;
    if (disk != NULL && path != NULL) {
        *disk =
            (struct rt_disk){.node = node, .path = path, .fd = fd, .is_read_only = is_read_only};
        memcpy(path, name, strlen(name));
        err = examine(node, disk);
    }
    if (err != RT_OK) {
        close(fd);
        posix_free(rt, path);
        posix_free(rt, disk);
        return err;
    }
    disk->sync_lock = (pthread_rwlock_t)PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
    disk->next = node->disks;
    disk->link = &node->disks;
    if (node->disks != NULL) {
        node->disks->link = &disk->next;
    }
    node->disks = disk;
    *out = disk;
    return RT_OK;
}

static enum rt_error disks_open(struct rt *rt, const char *name, struct rt_disk **out)
{
    return open_disk(rt, name, false, out);
}

enum rt_error posix_disk_open_to_read(struct rt *rt, const char *path, struct rt_disk **out)
{
    return open_disk(rt, path, true, out);
}

static void disks_info(struct rt *rt, struct rt_disk *disk, struct rt_disk_info *out)
{
    (void)rt;
    *out = (struct rt_disk_info){.sectors = disk->bytes / SECTOR_BYTES,
                                 .physical_sector_bytes = disk->physical_sector_bytes,
                                 .read_only = disk->is_read_only};
}

void posix_disk_keep_space(struct rt_disk *disk)
{
    disk->keeps_space = !disk->is_device;
}

/* Reserves what a file that keeps its space has gained. Returns 0 or an errno. What cannot fit is
 * not tried, because that would fill the file system for a moment. */
static int reserve(const struct rt_disk *disk, uint64_t bytes)
{
    struct statfs system;
    if (!disk->keeps_space || bytes <= disk->bytes) {
        return 0;
    }
    uint64_t gained = bytes - disk->bytes;
    if (fstatfs(disk->fd, &system) == 0 && system.f_blocks > 0 && system.f_bsize > 0 &&
        gained / (uint64_t)system.f_bsize > system.f_bfree) {
        return ENOSPC;
    }
    int error = EINTR;
    while (error == EINTR) {
        error = posix_fallocate(disk->fd, (off_t)disk->bytes, (off_t)gained);
    }
    return error;
}

/* After a call that has made the file so long, or has failed with `error`: then the file gets its old length back. */
static enum rt_error settle_length(struct rt_disk *disk, uint64_t bytes, int error)
{
    error = error != 0 ? error : reserve(disk, bytes);
    if (error != 0) {
        (void)!ftruncate(disk->fd, (off_t)disk->bytes);
        return error == EINVAL ? RT_NO_SPACE : posix_error_of(error);
    }
    disk->bytes = bytes;
    return RT_OK;
}

enum rt_error posix_disk_resize(struct rt *rt, struct rt_disk *disk, uint64_t bytes)
{
    (void)rt;
    if (disk->is_device || bytes > INT64_MAX) {
        return RT_INVALID;
    }
    return settle_length(disk, bytes, ftruncate(disk->fd, (off_t)bytes) == 0 ? 0 : errno);
}

enum rt_error posix_disk_append(struct rt_disk *disk, uint64_t offset, const uint8_t *sector)
{
    enum { BYTES = 512 };
    if (disk->is_device || offset > INT64_MAX - BYTES) {
        return RT_INVALID;
    }
    ssize_t written = pwrite(disk->fd, sector, BYTES, (off_t)offset);
    return settle_length(disk, offset + BYTES,
                         written == BYTES ? 0
                         : written >= 0   ? ENOSPC
                                          : errno);
}

/* ---- requests: preparing ------------------------------------------------------------------------------------------------------------ */

static struct posix_io *io_new(struct rt_disk *disk, struct rt_disk_request *request)
{
    struct posix_io *io = disk->free;
    if (io != NULL) {
        disk->free = io->next;
    } else {
        io = posix_alloc(&disk->node->rt, sizeof *io);
        if (io == NULL) {
            return NULL;
        }
    }
    io->disk = disk;
    io->request = request;
    io->next = NULL;
    io->place_count = 0;
    io->at = 0;
    io->offset = request->sector * SECTOR_BYTES;
    io->first_slice = request->slices.count;
    io->number = 0;
    io->miscompares = false;
    return io;
}

static bool has_places(struct posix_io *io, uint32_t count)
{
    if (count <= io->place_capacity) {
        return true;
    }
    struct rt *rt = &io->disk->node->rt;
    uint32_t capacity = count < 32 ? 32 : count * 2;
    struct iovec *places = posix_alloc(rt, capacity * sizeof *places);
    if (places == NULL) {
        return false;
    }
    posix_free(rt, io->places);
    io->places = places;
    io->place_capacity = capacity;
    return true;
}

/* Neighbours in memory are one place. */
static void add_place(struct posix_io *io, const uint8_t *bytes, uint32_t length)
{
    if (io->place_count > 0) {
        struct iovec *last = &io->places[io->place_count - 1];
        if ((uint8_t *)last->iov_base + last->iov_len == bytes) {
            last->iov_len += length;
            return;
        }
    }
    SIM_ASSERT(io->place_count < io->place_capacity);
    io->places[io->place_count++] = (struct iovec){(void *)(uintptr_t)bytes, length};
}

/* Fresh pages, as the disk has them: a slice lies in its page where it lies on the disk. */
static enum rt_error prepare_read(struct posix_io *io)
{
    struct posix_node *node = io->disk->node;
    uint64_t left = io->request->sectors * SECTOR_BYTES;
    uint32_t offset = (uint32_t)(io->offset % RT_PAGE_BYTES);
    enum rt_error err = has_places(io, (uint32_t)(left / RT_PAGE_BYTES) + 2) ? RT_OK : RT_NO_MEMORY;
    while (left > 0 && err == RT_OK) {
        struct rt_page page = posix_page_new(node);
        uint32_t length = RT_PAGE_BYTES - offset < left ? RT_PAGE_BYTES - offset : (uint32_t)left;
        if (page.v == 0) {
            return RT_NO_MEMORY;
        }
        add_place(io, posix_page_bytes(page) + offset, length);
        err = posix_slices_add(node, &io->request->slices,
                               (struct rt_slice){.page = page, .offset = offset, .length = length});
        left -= length;
        offset = 0;
    }
    return err;
}

/* INVALID where the slices are not as long as the request. */
static enum rt_error prepare_write(struct posix_io *io, uint64_t length)
{
    const struct rt_slices *slices = &io->request->slices;
    uint64_t there = 0;
    if (!has_places(io, slices->count)) {
        return RT_NO_MEMORY;
    }
    for (uint32_t i = 0; i < slices->count; i++) {
        add_place(io, posix_slice_bytes(&slices->items[i]), slices->items[i].length);
        there += slices->items[i].length;
    }
    return there == length ? RT_OK : RT_INVALID;
}

/* Both halves in places of their own, none longer than a page. */
static enum rt_error prepare_compare(struct posix_io *io)
{
    const struct rt_slices *slices = &io->request->slices;
    uint64_t half = io->request->sectors * SECTOR_BYTES, there = 0;
    uint32_t pieces = 1;
    for (uint32_t i = 0; i < slices->count; i++) {
        pieces += slices->items[i].length / RT_PAGE_BYTES + 1;
    }
    if (!has_places(io, pieces)) {
        return RT_NO_MEMORY;
    }
    for (uint32_t i = 0; i < slices->count; i++) {
        const uint8_t *bytes = posix_slice_bytes(&slices->items[i]);
        for (uint32_t left = slices->items[i].length, length; left > 0; left -= length) {
            length = left < RT_PAGE_BYTES ? left : RT_PAGE_BYTES;
            length = there < half && there + length > half ? (uint32_t)(half - there) : length;
            io->places[io->place_count++] = (struct iovec){(void *)(uintptr_t)bytes, length};
            bytes += length;
            there += length;
        }
    }
    return there == 2 * half ? RT_OK : RT_INVALID;
}

static enum rt_error prepare(struct posix_io *io)
{
    const struct rt_disk_request *request = io->request;
    const struct rt_disk *disk = io->disk;
    uint64_t sectors = disk->bytes / SECTOR_BYTES;
    if (request->sector > sectors || request->sectors > sectors - request->sector) {
        return RT_INVALID;
    }
    if (disk->is_read_only && request->op != RT_DISK_READ && request->op != RT_DISK_BLOCK_STATUS &&
        request->op != RT_DISK_FLUSH) {
        return RT_DENIED;
    }
    switch (request->op) {
    case RT_DISK_READ:
        return prepare_read(io);
    case RT_DISK_WRITE:
        return prepare_write(io, request->sectors * SECTOR_BYTES);
    case RT_DISK_COMPARE_AND_WRITE:
        return prepare_compare(io);
    default:
        return RT_OK;
    }
}

/* ---- requests: ending ------------------------------------------------------------------------------------------------------------------ */

/* Now and then: a disk that is full fails thousands of requests. */
static void tell_operator(struct posix_io *io)
{
    struct rt_disk *disk = io->disk;
    bool is_write = io->request->op != RT_DISK_READ && io->request->op != RT_DISK_BLOCK_STATUS;
    if (io->number == 0) {
        return;
    }
    rt_time now = posix_now(&disk->node->rt);
    if (io->number == disk->told[is_write] && now - disk->told_at[is_write] < TELL_AGAIN_NS) {
        return;
    }
    disk->told[is_write] = io->number;
    disk->told_at[is_write] = now;
    if (io->request->op == RT_DISK_FLUSH) {
        posix_log(disk->node,
                  "%s: a flush failed (%s), so writes may be lost; all further flushes fail until "
                  "Orrery is restarted",
                  disk->path, strerror(io->number));
        return;
    }
    posix_log(disk->node, "%s: cannot be %s at byte %llu: %s", disk->path,
              is_write ? "written" : "read", (unsigned long long)io->offset, strerror(io->number));
}

static void release_read(struct posix_io *io)
{
    struct rt_slices *slices = &io->request->slices;
    while (slices->count > io->first_slice) {
        posix_page_unref(io->disk->node, slices->items[--slices->count].page);
    }
}

static void disk_free(struct rt_disk *disk)
{
    struct rt *rt = &disk->node->rt;
    *disk->link = disk->next;
    if (disk->next != NULL) {
        disk->next->link = disk->link;
    }
    while (disk->free != NULL) {
        struct posix_io *io = disk->free;
        disk->free = io->next;
        posix_free(rt, io->places);
        posix_free(rt, io);
    }
    close(disk->fd);
    posix_free(rt, disk->path);
    posix_free(rt, disk);
}

/* Says that the request has ended; the io is free again. */
static void finish(struct posix_io *io, enum rt_error err)
{
    struct rt_disk_request *request = io->request;
    struct rt_disk *disk = io->disk;
    if (err != RT_OK && request->op == RT_DISK_READ) {
        release_read(io);
    }
    io->next = disk->free;
    disk->free = io;
    request->error = err;
    request->done = true;
    if (request->completed != NULL) {
        posix_signal(&disk->node->rt, request->completed, true);
    }
}

static enum rt_error result_of(struct posix_io *io)
{
    tell_operator(io);
    if (io->disk->is_closed) {
        return RT_CANCELLED;
    }
    if (io->miscompares) {
        return RT_MISCOMPARE;
    }
    return io->number == 0 ? RT_OK : posix_error_of(io->number);
}

static void start(struct posix_io *io);
static void start_waiting(struct rt_disk *disk);

static void on_thread(struct posix_work *work)
{
    struct posix_io *io = (struct posix_io *)(void *)work;
    struct rt_disk *disk = io->disk;
    bool flushes = io->request->op == RT_DISK_FLUSH;
    if (!flushes && (!io->request->fua || io->request->op == RT_DISK_READ)) {
        (void)posix_io_perform(io, true);
        return;
    }
    (flushes ? pthread_rwlock_wrlock : pthread_rwlock_rdlock)(&disk->sync_lock);
    (void)posix_io_perform(io, true);
    if (io->number == EIO || (flushes && io->number != 0)) {
        disk->sync_error = io->number;
    } else if (flushes) {
        io->number = disk->sync_error; /* F4 */
    }
    pthread_rwlock_unlock(&disk->sync_lock);
}

/* ---- requests: the status of blocks ------------------------------------------------------------------------------------------------------- */

static bool answers_status(struct posix_io *io)
{
    const struct rt_disk *disk = io->disk;
    if (io->offset < disk->data_begin || io->offset >= disk->data_end) {
        return false;
    }
    uint64_t sectors = (disk->data_end - io->offset) / SECTOR_BYTES;
    io->request->allocated = true;
    io->request->allocated_sectors =
        sectors < io->request->sectors ? sectors : io->request->sectors;
    return true;
}

static void learn_status(struct posix_io *io)
{
    struct rt_disk *disk = io->disk;
    const struct rt_disk_request *request = io->request;
    if (io->number == 0 && request->allocated && io->unmaps == disk->unmaps) {
        disk->data_begin = io->offset;
        disk->data_end = io->offset + request->allocated_sectors * SECTOR_BYTES;
    }
}

static void forget_status(struct rt_disk *disk)
{
    disk->unmaps++;
    disk->data_end = disk->data_begin;
}

/* Those that waited for the answer to another: it may answer them too. */
static void ask_again(struct rt_disk *disk)
{
    struct posix_io *io = disk->to_ask;
    disk->asking = NULL;
    disk->to_ask = NULL;
    while (io != NULL) {
        struct posix_io *next = io->next;
        start(io);
        io = next;
    }
}

/* ---- requests: their turn ----------------------------------------------------------------------------------------------------------------- */

static void after_thread(struct posix_work *work)
{
    struct posix_io *io = (struct posix_io *)(void *)work;
    struct rt_disk *disk = io->disk;
    enum rt_disk_op op = io->request->op;
    disk->running--;
    disk->has_exclusive = false;
    if (op == RT_DISK_UNMAP) {
        forget_status(disk);
    } else if (op == RT_DISK_BLOCK_STATUS) {
        learn_status(io);
    }
    finish(io, result_of(io));
    if (op == RT_DISK_BLOCK_STATUS) {
        ask_again(disk);
    }
    start_waiting(disk);
    if (disk->is_closed && disk->running == 0) {
        disk_free(disk);
    }
}

static bool may_start(const struct rt_disk *disk, const struct posix_io *io)
{
    bool is_exclusive = io->request->op == RT_DISK_COMPARE_AND_WRITE;
    return !disk->has_exclusive && (!is_exclusive || disk->running == 0);
}

static void start(struct posix_io *io)
{
    struct rt_disk *disk = io->disk;
    enum rt_disk_op op = io->request->op;
    if (op == RT_DISK_UNMAP) {
        forget_status(disk);
    }
    if (op == RT_DISK_BLOCK_STATUS && disk->asking != NULL) {
        io->next = disk->to_ask;
        disk->to_ask = io;
        return;
    }
    if (disk->is_closed || (op == RT_DISK_BLOCK_STATUS && answers_status(io)) ||
        posix_io_perform(io, false)) {
        finish(io, result_of(io));
        return;
    }
    disk->running++;
    disk->asking = op == RT_DISK_BLOCK_STATUS ? io : disk->asking;
    io->unmaps = disk->unmaps;
    disk->has_exclusive = io->request->op == RT_DISK_COMPARE_AND_WRITE;
    io->work.work = on_thread;
    io->work.done = after_thread;
    posix_work_start(disk->node->loop, &io->work);
}

static void start_waiting(struct rt_disk *disk)
{
    while (disk->waiting != NULL && may_start(disk, disk->waiting)) {
        struct posix_io *io = disk->waiting;
        disk->waiting = io->next;
        start(io);
    }
}

static void disks_submit(struct rt *rt, struct rt_disk *disk, struct rt_disk_request *request)
{
    (void)rt;
    SIM_ASSERT(!disk->is_closed);
    request->done = false;
    struct posix_io *io = io_new(disk, request);
    if (io == NULL) {
        request->error = RT_NO_MEMORY;
        request->done = true;
        return;
    }
    enum rt_error err = prepare(io);
    if (err != RT_OK) {
        finish(io, err);
    } else if (disk->waiting == NULL && may_start(disk, io)) {
        start(io);
    } else if (disk->waiting == NULL) {
        disk->waiting = io;
        disk->waiting_last = io;
    } else {
        disk->waiting_last->next = io;
        disk->waiting_last = io;
    }
}

static void disks_close(struct rt *rt, struct rt_disk *disk)
{
    (void)rt;
    disk->is_closed = true;
    while (disk->waiting != NULL) {
        struct posix_io *io = disk->waiting;
        disk->waiting = io->next;
        finish(io, RT_CANCELLED);
    }
    if (disk->running == 0) {
        disk_free(disk);
    }
}

void posix_disks_kill(struct posix_node *node)
{
    for (struct rt_disk *disk = node->disks, *next; disk != NULL; disk = next) {
        next = disk->next;
        if (!disk->is_closed) {
            disks_close(&node->rt, disk);
        }
    }
    while (node->disks != NULL) {
        uv_run(&node->loop->uv, UV_RUN_ONCE);
    }
}

const struct rt_disk_table posix_disks_table = {
    .open = disks_open,
    .info = disks_info,
    .submit = disks_submit,
    .close = disks_close,
};
