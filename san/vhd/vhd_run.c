#include "san/scsi/scsi_device.h" /* for its slices */
#include "san/vhd/vhd_disk.h"

#include <string.h>

#define STATUS_PIECES 256u /* asked about for one answer */

/* ---- with others, or alone ------------------------------------------------------------------------------------------------------------------------ */

enum rt_error vhd_enter(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    while (vhd->exclusive || vhd->waiting > 0) {
        enum rt_error err = rt_wait(rt, &vhd->idle, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
    vhd->users++;
    return RT_OK;
}

void vhd_leave(struct rt *rt, struct vhd *vhd)
{
    RT_ASSERT(rt, vhd->users > 0);
    RT_ASSERT(rt, !vhd->exclusive);
    if (--vhd->users == 0 && vhd->waiting > 0) {
        rt_signal_all(rt, &vhd->idle);
    }
}

enum rt_error vhd_wait_alone(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    enum rt_error err = RT_OK;
    vhd->waiting++;
    while (err == RT_OK && (vhd->exclusive || vhd->users > 0)) {
        err = rt_wait(rt, &vhd->idle, deadline);
    }
    vhd->waiting--;
    vhd->exclusive = err == RT_OK || vhd->exclusive;
    if (err != RT_OK) {
        rt_signal_all(rt, &vhd->idle);
    }
    return err;
}

void vhd_leave_alone(struct rt *rt, struct vhd *vhd)
{
    RT_ASSERT(rt, vhd->exclusive && vhd->users == 0);
    vhd->exclusive = false;
    rt_signal_all(rt, &vhd->idle);
}

enum rt_error vhd_enter_alone(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    if (vhd->file.medium.info.read_only || vhd->children > 0) {
        return RT_DENIED;
    }
    enum rt_error err = vhd_wait_alone(rt, vhd, deadline);
    if (err != RT_OK) {
        return err;
    }
    err = vhd_settle(rt, vhd, deadline);
    if (err == RT_OK) {
        err = vhd_commit(rt, vhd, deadline);
    }
    if (err != RT_OK) {
        vhd_leave_alone(rt, vhd);
    }
    return err;
}

/* ---- parts of a request --------------------------------------------------------------------------------------------------------------------------------- */

/* The slices that hold `length` bytes behind the first `skip`, borrowed; rt_free the items. */
static enum rt_error cut_slices(struct rt *rt, const struct rt_slices *from, uint64_t skip,
                                uint64_t length, struct rt_slices *out)
{
    *out = (struct rt_slices){.items = rt_alloc(rt, from->count * sizeof *out->items),
                              .capacity = from->count};
    if (out->items == NULL) {
        return RT_NO_MEMORY;
    }
    for (uint32_t i = 0; i < from->count && length > 0; i++) {
        struct rt_slice slice = from->items[i];
        if (skip >= slice.length) {
            skip -= slice.length;
            continue;
        }
        slice.offset += (uint32_t)skip;
        slice.length -= (uint32_t)skip;
        slice.length = slice.length < length ? slice.length : (uint32_t)length;
        length -= slice.length;
        skip = 0;
        out->items[out->count++] = slice;
    }
    RT_ASSERT(rt, length == 0);
    return RT_OK;
}

/* Writes the part of a request's data that belongs to `sectors` sectors behind the first `done`, to sector `at` of the file. */
static enum rt_error write_part(struct rt *rt, struct vhd *vhd,
                                const struct rt_disk_request *request, uint64_t done, uint64_t at,
                                uint64_t sectors, bool fua, rt_time deadline)
{
    struct rt_disk_request part = {
        .op = RT_DISK_WRITE, .fua = fua, .sector = at, .sectors = sectors};
    bool whole = sectors == request->sectors;
    enum rt_error err = RT_OK;
    if (whole) {
        part.slices = request->slices;
    } else {
        err = cut_slices(rt, &request->slices, done * VHD_SECTOR_BYTES, sectors * VHD_SECTOR_BYTES,
                         &part.slices);
    }
    if (err == RT_OK) {
        err = vhd->file.medium.run(rt, vhd->file.medium.context, &part, deadline);
    }
    if (!whole) {
        rt_free(rt, part.slices.items);
    }
    return err;
}

/* ---- reading ---------------------------------------------------------------------------------------------------------------------------------------------- */

static enum rt_error add_zeroes(struct rt *rt, struct vhd *vhd, struct rt_slices *out,
                                uint64_t bytes)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && bytes > 0) {
        struct rt_slice slice = {.page = rt_page_ref(rt, vhd->zero),
                                 .length = bytes < RT_PAGE_BYTES ? (uint32_t)bytes : RT_PAGE_BYTES};
        err = scsi_slices_add(rt, out, slice);
        if (err != RT_OK) {
            rt_page_unref(rt, slice.page);
        }
        bytes -= slice.length;
    }
    return err;
}

static enum rt_error add_read(struct rt *rt, const struct vhd_piece *piece, struct rt_slices *out,
                              rt_time deadline)
{
    const struct scsi_medium *medium = &piece->holder->file.medium;
    struct rt_disk_request part = {
        .op = RT_DISK_READ, .sector = piece->at, .sectors = piece->sectors};
    enum rt_error err = medium->run(rt, medium->context, &part, deadline);
    uint32_t taken = 0;
    while (err == RT_OK && taken < part.slices.count) {
        err = scsi_slices_add(rt, out, part.slices.items[taken]);
        taken += err == RT_OK;
    }
    for (uint32_t i = taken; i < part.slices.count; i++) {
        rt_page_unref(rt, part.slices.items[i].page);
    }
    rt_free(rt, part.slices.items);
    return err;
}

static enum rt_error do_read(struct rt *rt, struct vhd *vhd, struct rt_disk_request *request,
                             rt_time deadline)
{
    struct vhd_piece piece;
    enum rt_error err = vhd_find(rt, vhd, request->sector, request->sectors, &piece, deadline);
    if (err == RT_OK && piece.holder != NULL && piece.sectors == request->sectors) {
        /* All in one place: the medium's answer is ours. */
        struct vhd_file *file = &piece.holder->file;
        uint64_t sector = request->sector;
        request->sector = piece.at;
        err = file->medium.run(rt, file->medium.context, request, deadline);
        request->sector = sector;
        return err;
    }
    uint32_t before = request->slices.count;
    for (uint64_t done = 0; err == RT_OK && done < request->sectors;) {
        err = piece.holder != NULL
                  ? add_read(rt, &piece, &request->slices, deadline)
                  : add_zeroes(rt, vhd, &request->slices, piece.sectors * VHD_SECTOR_BYTES);
        done += piece.sectors;
        if (err == RT_OK && done < request->sectors) {
            err = vhd_find(rt, vhd, request->sector + done, request->sectors - done, &piece,
                           deadline);
        }
    }
    while (err != RT_OK && request->slices.count > before) {
        rt_page_unref(rt, request->slices.items[--request->slices.count].page);
    }
    return err;
}

static enum rt_error do_status(struct rt *rt, struct vhd *vhd, struct rt_disk_request *request,
                               rt_time deadline)
{
    request->allocated_sectors = 0;
    for (uint32_t i = 0; i < STATUS_PIECES && request->allocated_sectors < request->sectors; i++) {
        struct vhd_piece piece;
        uint64_t done = request->allocated_sectors;
        enum rt_error err =
            vhd_find(rt, vhd, request->sector + done, request->sectors - done, &piece, deadline);
        bool allocated = piece.holder != NULL;
        if (err == RT_OK && allocated && piece.holder->file.medium.thin) {
            /* What was unmapped has a place in the file still, but no space on the medium. */
            const struct scsi_medium *medium = &piece.holder->file.medium;
            struct rt_disk_request part = {
                .op = RT_DISK_BLOCK_STATUS, .sector = piece.at, .sectors = piece.sectors};
            err = medium->run(rt, medium->context, &part, deadline);
            allocated = part.allocated;
            piece.sectors =
                part.allocated_sectors < piece.sectors ? part.allocated_sectors : piece.sectors;
        }
        if (err != RT_OK) {
            return err;
        }
        if (done > 0 && allocated != request->allocated) {
            break;
        }
        request->allocated = allocated;
        request->allocated_sectors += piece.sectors;
    }
    return RT_OK;
}

/* ---- writing ---------------------------------------------------------------------------------------------------------------------------------------------------- */

/* Whether a write would hide sectors of the parent. If a remote medium lost it from its cache and
 * the bitmap were written later, zeroes would stand where the parent has durable data. */
static enum rt_error hides_parent(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                                  bool *out, rt_time deadline)
{
    uint64_t alike = sectors;
    bool own = true;
    enum rt_error err =
        vhd->parent != NULL ? vhd->driver->look(rt, vhd, sector, &alike, &own, deadline) : RT_OK;
    *out = !own || alike < sectors;
    return err;
}

/* A write on its way, block by block. */
struct writing {
    const struct rt_disk_request *request;
    uint64_t done;
    bool through; /* all data have FUA */
    bool durable; /* with the data alone */
};

static enum rt_error write_in_block(struct rt *rt, struct vhd *vhd, struct writing *writing,
                                    uint64_t count, rt_time deadline)
{
    uint64_t sector = writing->request->sector + writing->done;
    bool fua = writing->through;
    if (vhd->block_bytes == 0) {
        return write_part(rt, vhd, writing->request, writing->done, sector, count,
                          fua || writing->request->fua, deadline);
    }
    uint32_t block = (uint32_t)(sector / (vhd->block_bytes / VHD_SECTOR_BYTES));
    enum rt_error err = vhd->driver->allocate(rt, vhd, sector, count, deadline);
    if (err == RT_OK && !fua && vhd->file.is_remote) {
        err = hides_parent(rt, vhd, sector, count, &fua, deadline);
        fua = fua || writing->request->fua;
    }
    if (err == RT_OK) {
        uint64_t at = vhd->driver->place_of(vhd, sector);
        RT_ASSERT(rt, at != VHD_NOWHERE);
        writing->durable = writing->durable && !vhd->driver->is_pending(vhd, block);
        err = write_part(rt, vhd, writing->request, writing->done, at, count,
                         fua || writing->durable, deadline);
    }
    return err == RT_OK ? vhd->driver->mark(rt, vhd, sector, count, deadline) : err;
}

/* How many of `count` sectors lie in one block. */
static uint64_t within_block(const struct vhd *vhd, uint64_t sector, uint64_t count)
{
    uint64_t in_block = vhd->block_bytes / VHD_SECTOR_BYTES;
    return vhd->block_bytes == 0 || count < in_block - sector % in_block
               ? count
               : in_block - sector % in_block;
}

static enum rt_error write_blocks(struct rt *rt, struct vhd *vhd, struct writing *writing,
                                  rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && writing->done < writing->request->sectors) {
        uint64_t sector = writing->request->sector + writing->done;
        uint64_t count = within_block(vhd, sector, writing->request->sectors - writing->done);
        struct vhd *target = vhd;
        if (vhd->merges && !writing->through &&
            !vhd->driver->has_block(vhd,
                                    (uint32_t)(sector * VHD_SECTOR_BYTES / vhd->block_bytes))) {
            target = vhd->parent;
            RT_ASSERT(rt, target->children == 1); /* V5 */
            count = within_block(target, sector, count);
        }
        err = write_in_block(rt, target, writing, count, deadline);
        writing->done += count;
    }
    return err;
}

enum rt_error vhd_write_through(struct rt *rt, struct vhd *vhd,
                                const struct rt_disk_request *request, rt_time deadline)
{
    return write_blocks(rt, vhd, &(struct writing){.request = request, .through = true}, deadline);
}

static enum rt_error do_write(struct rt *rt, struct vhd *vhd, struct rt_disk_request *request,
                              rt_time deadline)
{
    struct writing writing = {.request = request, .durable = request->fua};
    enum rt_error err = write_blocks(rt, vhd, &writing, deadline);
    return err == RT_OK && request->fua && !writing.durable ? vhd_commit(rt, vhd, deadline) : err;
}

/* Zeroes for sectors of one block, or of none. A block that nobody has stays so where a parent has nothing either. */
static enum rt_error clear_piece(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t *sectors,
                                 enum rt_disk_op op, rt_time deadline)
{
    uint64_t in_block = vhd->block_bytes / VHD_SECTOR_BYTES;
    struct vhd_piece piece;
    enum rt_error err = vhd_find(rt, vhd, sector, *sectors, &piece, deadline);
    if (err != RT_OK || piece.holder == NULL) {
        *sectors = piece.sectors;
        return err;
    }
    uint64_t left = in_block - sector % in_block;
    *sectors = piece.sectors < left ? piece.sectors : left;
    err = vhd->driver->allocate(rt, vhd, sector, *sectors, deadline);
    if (err == RT_OK) {
        struct rt_disk_request part = {.op = op,
                                       .fua = vhd->file.is_remote,
                                       .sector = vhd->driver->place_of(vhd, sector),
                                       .sectors = *sectors};
        RT_ASSERT(rt, part.sector != VHD_NOWHERE);
        err = vhd->file.medium.run(rt, vhd->file.medium.context, &part, deadline);
    }
    return err == RT_OK ? vhd->driver->mark(rt, vhd, sector, *sectors, deadline) : err;
}

static enum rt_error do_clear(struct rt *rt, struct vhd *vhd, struct rt_disk_request *request,
                              rt_time deadline)
{
    enum rt_disk_op op = vhd->file.medium.thin ? request->op : RT_DISK_WRITE_ZEROES;
    enum rt_error err = RT_OK;
    if (vhd->block_bytes == 0) {
        struct rt_disk_request part = {
            .op = op, .fua = request->fua, .sector = request->sector, .sectors = request->sectors};
        return vhd->file.medium.run(rt, vhd->file.medium.context, &part, deadline);
    }
    for (uint64_t done = 0; err == RT_OK && done < request->sectors;) {
        uint64_t sectors = request->sectors - done;
        err = clear_piece(rt, vhd, request->sector + done, &sectors, op, deadline);
        done += sectors;
    }
    return err == RT_OK && request->fua ? vhd_commit(rt, vhd, deadline) : err;
}

/* Nobody else is in the disk. */
static enum rt_error do_compare_and_write(struct rt *rt, struct vhd *vhd,
                                          struct rt_disk_request *request, rt_time deadline)
{
    uint64_t length = request->sectors * VHD_SECTOR_BYTES;
    struct rt_disk_request part = {
        .op = RT_DISK_READ, .sector = request->sector, .sectors = request->sectors};
    RT_ASSERT(rt, vhd->exclusive);
    enum rt_error err = do_read(rt, vhd, &part, deadline);
    if (err == RT_OK &&
        scsi_slices_compare(rt, &request->slices, 0, &part.slices, 0, length) != length) {
        err = RT_MISCOMPARE;
    }
    rt_release_all(rt, &part.slices);
    if (err != RT_OK) {
        return err;
    }
    part.op = RT_DISK_WRITE;
    part.fua = request->fua;
    err = cut_slices(rt, &request->slices, length, length, &part.slices);
    if (err == RT_OK) {
        err = do_write(rt, vhd, &part, deadline);
    }
    rt_free(rt, part.slices.items);
    return err;
}

/* ---- requests ---------------------------------------------------------------------------------------------------------------------------------------------------- */

static bool changes(const struct rt_disk_request *request)
{
    return request->op != RT_DISK_READ && request->op != RT_DISK_FLUSH &&
           request->op != RT_DISK_BLOCK_STATUS;
}

static bool changes_moving_block(const struct vhd *vhd, const struct rt_disk_request *request)
{
    uint64_t in_block = vhd->block_bytes / VHD_SECTOR_BYTES, first = vhd->merge_at * in_block;
    return vhd->moving > 0 && changes(request) &&
           request->sector < first + vhd->moving * in_block &&
           request->sector + request->sectors > first;
}

enum rt_error vhd_do(struct rt *rt, struct vhd *vhd, struct rt_disk_request *request,
                     rt_time deadline)
{
    while (changes_moving_block(vhd, request)) {
        RT_REACHED("a write waits for the block that a merge is moving");
        enum rt_error err = rt_wait(rt, &vhd->idle, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
    switch (request->op) {
    case RT_DISK_READ:
        return do_read(rt, vhd, request, deadline);
    case RT_DISK_WRITE:
        return do_write(rt, vhd, request, deadline);
    case RT_DISK_FLUSH:
        return vhd_commit(rt, vhd, deadline);
    case RT_DISK_UNMAP:
    case RT_DISK_WRITE_ZEROES:
        return do_clear(rt, vhd, request, deadline);
    case RT_DISK_BLOCK_STATUS:
        return do_status(rt, vhd, request, deadline);
    case RT_DISK_COMPARE_AND_WRITE:
        return do_compare_and_write(rt, vhd, request, deadline);
    }
    return RT_INVALID;
}

static enum rt_error refuse(const struct vhd *vhd, const struct rt_disk_request *request)
{
    uint64_t end = vhd->bytes / VHD_SECTOR_BYTES;
    if (vhd->kind == VHD_DIFFERENCING && vhd->parent == NULL) {
        return RT_WRONG_STATE;
    }
    if (changes(request) && (vhd->children > 0 || vhd->file.medium.info.read_only)) {
        return RT_DENIED;
    }
    bool fits = request->sector <= end && request->sectors <= end - request->sector;
    return request->op == RT_DISK_FLUSH || fits ? RT_OK : RT_INVALID;
}

/* A change of a part of a large sector has to fetch the rest from the parent first. */
static bool reads_before_writing(const struct vhd *vhd, const struct rt_disk_request *request)
{
    uint64_t part =
        (request->sector | request->sectors) & (vhd->sector_bytes / VHD_SECTOR_BYTES - 1);
    return request->op == RT_DISK_COMPARE_AND_WRITE ||
           (part != 0 && vhd->parent != NULL && changes(request));
}

static enum rt_error run_alone(struct rt *rt, struct vhd *vhd, struct rt_disk_request *request,
                               rt_time deadline)
{
    enum rt_error err = vhd_wait_alone(rt, vhd, deadline);
    if (err == RT_OK) {
        err = vhd_do(rt, vhd, request, deadline);
        vhd_leave_alone(rt, vhd);
    }
    return err;
}

enum rt_error vhd_run(struct rt *rt, struct vhd *vhd, struct rt_disk_request *request,
                      rt_time deadline)
{
    enum rt_error err = refuse(vhd, request);
    if (err != RT_OK || (request->sectors == 0 && request->op != RT_DISK_FLUSH)) {
        return err;
    }
    if (vhd->unsettled && request->op != RT_DISK_READ && request->op != RT_DISK_BLOCK_STATUS &&
        !vhd->file.medium.info.read_only) {
        err = vhd_settle(rt, vhd, deadline);
    }
    if (err == RT_OK && reads_before_writing(vhd, request)) {
        return run_alone(rt, vhd, request, deadline);
    }
    if (err == RT_OK) {
        err = vhd_enter(rt, vhd, deadline);
    }
    if (err == RT_OK) {
        err = vhd_do(rt, vhd, request, deadline);
        vhd_leave(rt, vhd);
    }
    return err;
}

static enum rt_error run_as_medium(struct rt *rt, void *context, struct rt_disk_request *request,
                                   rt_time deadline)
{
    return vhd_run(rt, context, request, deadline);
}

struct scsi_medium vhd_medium(struct vhd *vhd)
{
    const struct scsi_medium *below = &vhd->file.medium;
    return (struct scsi_medium){
        .run = run_as_medium,
        .context = vhd,
        .info = {.sectors = vhd->bytes / VHD_SECTOR_BYTES,
                 .physical_sector_bytes = vhd->physical_sector_bytes != 0
                                              ? vhd->physical_sector_bytes
                                              : below->info.physical_sector_bytes,
                 .read_only = below->info.read_only},
        .block_bytes = vhd->sector_bytes,
        .thin = vhd->kind != VHD_FIXED || below->thin,
    };
}

enum rt_error vhd_extent(struct rt *rt, struct vhd *vhd, uint64_t offset, struct vhd_extent *out,
                         rt_time deadline)
{
    struct vhd_piece piece;
    uint64_t sector = offset / VHD_SECTOR_BYTES, end = vhd->bytes / VHD_SECTOR_BYTES;
    if (offset % VHD_SECTOR_BYTES != 0 || sector >= end) {
        return RT_INVALID;
    }
    enum rt_error err = vhd_enter(rt, vhd, deadline);
    if (err == RT_OK) {
        err = vhd_find(rt, vhd, sector, end - sector, &piece, deadline);
        vhd_leave(rt, vhd);
    }
    if (err == RT_OK) {
        *out = (struct vhd_extent){.offset = offset,
                                   .bytes = piece.sectors * VHD_SECTOR_BYTES,
                                   .allocated = piece.holder != NULL,
                                   .level = piece.level,
                                   .file_offset = piece.at * VHD_SECTOR_BYTES};
    }
    return err;
}
