#include "san/vhd/vhd_disk.h"

#include "rt/thresholds.h"
#include "san/vhd/copy_pieces.h"

#define STEP_SECTORS   (1u << 11) /* 1 MiB */
#define STATUS_SECTORS (1u << 17) /* 64 MiB */

/* Sectors that are the child's own, from one file to the other: pages stay the pages they are, and zeroes take no space. */
static enum rt_error move_down(struct rt *rt, struct vhd *vhd, uint64_t sector,
                               uint64_t file_sector, uint64_t sectors, rt_time deadline)
{
    const struct scsi_medium *medium = &vhd->file.medium;
    uint64_t data;
    enum rt_error err = vhd_file_find_data(rt, &vhd->file, file_sector * VHD_SECTOR_BYTES,
                                           sectors * VHD_SECTOR_BYTES, &data, deadline);
    struct rt_disk_request write = {
        .op = RT_DISK_WRITE_ZEROES, .sector = sector, .sectors = sectors};
    if (err != RT_OK || data == sectors * VHD_SECTOR_BYTES) {
        return err == RT_OK ? vhd_do(rt, vhd->parent, &write, deadline) : err;
    }
    struct rt_disk_request read = {.op = RT_DISK_READ, .sector = file_sector, .sectors = sectors};
    err = medium->run(rt, medium->context, &read, deadline);
    if (err == RT_OK) {
        write.op = RT_DISK_WRITE;
        write.slices = read.slices;
        err = vhd_do(rt, vhd->parent, &write, deadline);
    }
    rt_release_all(rt, &read.slices);
    return err;
}

static enum rt_error merge_all(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    uint64_t end = vhd->bytes / VHD_SECTOR_BYTES;
    enum rt_error err = RT_OK;
    RT_ASSERT(rt, vhd->exclusive && vhd->parent->exclusive); /* V5 */
    RT_ASSERT(rt, vhd->parent->bytes >= vhd->bytes);
    for (uint64_t at = 0; err == RT_OK && at < end;) {
        struct vhd_piece piece;
        err = vhd_find(rt, vhd, at, end - at, &piece, deadline);
        if (err == RT_OK && piece.holder == vhd) {
            piece.sectors = piece.sectors < STEP_SECTORS ? piece.sectors : STEP_SECTORS;
            err = move_down(rt, vhd, at, piece.at, piece.sectors, deadline);
        } else if (err == RT_OK && piece.cleared_by == vhd) {
            struct rt_disk_request clear = {
                .op = RT_DISK_WRITE_ZEROES, .sector = at, .sectors = piece.sectors};
            err = vhd_do(rt, vhd->parent, &clear, deadline);
        }
        at += piece.sectors;
    }
    return err == RT_OK ? vhd_commit(rt, vhd->parent, deadline) : err;
}

static enum rt_error begin_merge(struct vhd *vhd, rt_time deadline)
{
    return vhd->driver->begin_merge != NULL && !vhd->merges
               ? vhd->driver->begin_merge(vhd, deadline)
               : RT_OK;
}

enum rt_error vhd_merge(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    char why[VHD_WHY_BYTES];
    struct vhd *parent = vhd->parent;
    if (parent == NULL) {
        return RT_WRONG_STATE;
    }
    if (parent->children != 1) {
        return RT_DENIED;
    }
    enum rt_error err = vhd_enter_alone(rt, vhd, deadline);
    if (err != RT_OK) {
        return err;
    }
    /* While this disk stands still nobody else looks at the parent, which may change then (V5). */
    parent->children = 0;
    err = begin_merge(vhd, deadline);
    if (err == RT_OK && parent->bytes < vhd->bytes) {
        err = vhd_resize(rt, parent, vhd->bytes, why, deadline);
    }
    if (err == RT_OK) {
        err = vhd_enter_alone(rt, parent, deadline);
    }
    if (err == RT_OK) {
        err = merge_all(rt, vhd, deadline);
        vhd_leave_alone(rt, parent);
    }
    parent->children = 1;
    vhd_leave_alone(rt, vhd);
    return err;
}

/* ---- while the disk is in use ---- */

/* The piece at `sector`, of at most `*sectors`, and whether the disk itself has data there. */
static enum rt_error find_own(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t *sectors,
                              bool *own, rt_time deadline)
{
    if (vhd->parent != NULL) {
        return vhd->driver->look(rt, vhd, sector, sectors, own, deadline);
    }
    struct rt_disk_request status = {.op = RT_DISK_BLOCK_STATUS,
                                     .sector = sector,
                                     .sectors =
                                         *sectors < STATUS_SECTORS ? *sectors : STATUS_SECTORS};
    enum rt_error err = vhd_do(rt, vhd, &status, deadline);
    *own = status.allocated;
    *sectors = status.allocated_sectors;
    return err;
}

struct copying {
    struct vhd *from, *to;
    rt_time deadline;
};

static enum rt_error copy_piece(struct rt *rt, void *context, struct copy_piece piece)
{
    const struct copying *copying = context;
    struct rt_disk_request request = {
        .op = RT_DISK_READ, .sector = piece.sector, .sectors = piece.sectors};
    enum rt_error err = vhd_do(rt, copying->from, &request, copying->deadline);
    err = err != RT_OK ? err : vhd_write_through(rt, copying->to, &request, copying->deadline);
    rt_release_all(rt, &request.slices);
    return err;
}

/* Looks past at most one hole for each piece, so that it keeps its deadline in an empty disk. */
static enum rt_error copy_step(struct rt *rt, struct copying copying, uint64_t *sector,
                               uint64_t end, struct vhd_moved *moved)
{
    struct copy_pieces pieces = {.copy = copy_piece, .context = &copying};
    enum rt_error err = RT_OK;
    for (uint32_t holes = 0; err == RT_OK && *sector < end && holes <= pieces.count &&
                             !copy_pieces_are_full(rt, &pieces);) {
        struct copy_piece range = {*sector, end - *sector};
        bool own = false;
        err = find_own(rt, copying.from, *sector, &range.sectors, &own, copying.deadline);
        holes += !own;
        *sector +=
            err == RT_OK && own ? copy_pieces_add(rt, &pieces, range, STEP_SECTORS) : range.sectors;
    }
    moved->bytes += pieces.bytes;
    moved->pieces += pieces.count;
    return err != RT_OK ? err : copy_pieces_run(rt, &pieces);
}

enum rt_error vhd_copy_next(struct rt *rt, struct vhd *from, struct vhd *to, uint64_t *sector,
                            uint64_t *bytes, rt_time deadline)
{
    RT_ASSERT(rt, from->bytes <= to->bytes);
    struct vhd_moved moved = {0};
    enum rt_error err = copy_step(rt, (struct copying){from, to, deadline}, sector,
                                  from->bytes / VHD_SECTOR_BYTES, &moved);
    *bytes = moved.bytes;
    return err;
}

static enum rt_error copy_block(struct rt *rt, struct vhd *vhd, uint32_t block,
                                struct vhd_moved *out, rt_time deadline)
{
    uint64_t in_block = vhd->block_bytes / VHD_SECTOR_BYTES, sector = block * in_block;
    uint64_t last = vhd->bytes / VHD_SECTOR_BYTES,
             end = sector + in_block < last ? sector + in_block : last;
    RT_ASSERT(rt, block < vhd->block_count);
    enum rt_error err = vhd_settle(rt, vhd->parent, deadline);
    while (err == RT_OK && sector < end) {
        err = copy_step(rt, (struct copying){vhd, vhd->parent, deadline}, &sector, end, out);
    }
    out->blocks++;
    return err;
}

/* Adds the next block to those that move, if one write of the table can drop them all. A request
 * under way might be writing to that block, or be waiting for the step to end. */
static bool extend_step(struct rt *rt, struct vhd *vhd, const struct vhd_moved *moved)
{
    if (vhd->users > 0 || vhd->exclusive ||
        moved->pieces >= rt_threshold(rt, RT_THRESHOLD_MERGE_PIECES) ||
        moved->bytes / VHD_SECTOR_BYTES >= STEP_SECTORS) {
        return false;
    }
    for (uint32_t block = vhd->merge_at + vhd->moving;
         block % VHD_ENTRIES != 0 && block < vhd->block_count; block++) {
        if (vhd->driver->has_block(vhd, block)) {
            vhd->moving = block + 1 - vhd->merge_at;
            return true;
        }
    }
    return false;
}

static enum rt_error move_blocks(struct rt *rt, struct vhd *vhd, bool may_extend,
                                 struct vhd_moved *out, rt_time deadline)
{
    enum rt_error err;
    do {
        err = copy_block(rt, vhd, vhd->merge_at + vhd->moving - 1, out, deadline);
    } while (err == RT_OK && may_extend && extend_step(rt, vhd, out));
    if (err == RT_OK && !RT_PLANTED(merge_drops_early)) {
        err = vhd_write_back(rt, vhd->parent, deadline);
    }
    return err != RT_OK ? err : vhd->driver->drop(rt, vhd, vhd->merge_at, vhd->moving, deadline);
}

enum rt_error vhd_merge_block(struct rt *rt, struct vhd *vhd, struct vhd_moved *out,
                              rt_time deadline)
{
    RT_ASSERT(rt, vhd->parent != NULL && vhd->parent->children == 1 && vhd->moving == 0);
    RT_ASSERT(rt, vhd->parent->bytes >= vhd->bytes);
    *out = (struct vhd_moved){0};
    /* Writes under way end first; later ones see which block moves. */
    enum rt_error err = vhd_wait_alone(rt, vhd, deadline);
    if (err != RT_OK) {
        return err;
    }
    err = begin_merge(vhd, deadline);
    if (err != RT_OK) {
        vhd_leave_alone(rt, vhd);
        return err == RT_NOT_FOUND ? RT_UNREACHABLE : err;
    }
    for (uint32_t i = 0; i < vhd->block_count && !vhd->driver->has_block(vhd, vhd->merge_at); i++) {
        vhd->merge_at = vhd->merge_at + 1 < vhd->block_count ? vhd->merge_at + 1 : 0;
    }
    /* A scaled run counts the first step once, so that must not move much. */
    const bool may_extend = vhd->merges || !rt_is_scaled(rt);
    vhd->merges = true;
    vhd->moving = vhd->driver->has_block(vhd, vhd->merge_at);
    vhd_leave_alone(rt, vhd);
    if (vhd->moving == 0) {
        return RT_NOT_FOUND;
    }
    err = move_blocks(rt, vhd, may_extend, out, deadline);
    vhd->moving = 0;
    rt_signal_all(rt, &vhd->idle);
    /* To the caller NOT_FOUND means that all is merged, so a missing medium must not say it. */
    return err == RT_NOT_FOUND ? RT_UNREACHABLE : err;
}
