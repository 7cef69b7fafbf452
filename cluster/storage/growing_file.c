/* cluster/storage/growing_file.c - grows a file in the background, and keeps its trailer. */
#include "cluster/storage/growing_file.h"

#include "rt/basics.h"
#include "san/vhd/vhd_file.h"
#include "san/vhd/vhd_format.h"

#include <string.h>

#define STEP_BYTES_MAX     (UINT64_C(1) << 30)
#define FAST_GROWTH_NS     (10 * RT_S) /* a step that is used up sooner is doubled */
#define SCALED_STEP_BLOCKS UINT64_C(4)
#define GROWTH_NS          (5 * RT_S)
#define SETTLE_WAIT_NS     (RT_S / 10) /* How long settling waits for a growth in progress. */

static enum rt_error run_file(struct rt *rt, void *context, struct rt_disk_request *request,
                              rt_time deadline)
{
    const struct growing_file *growing = context;
    return growing->file->kind->run(rt, growing->file, request, deadline);
}

static enum rt_error resize_file(struct rt *rt, void *context, uint64_t bytes, rt_time deadline);

struct vhd_file growing_file_view(struct growing_file *growing)
{
    return (struct vhd_file){
        .medium = {.run = run_file, .context = growing, .block_bytes = 512, .thin = true},
        .bytes = growing->file->bytes,
        .resize = resize_file,
        .is_remote = growing->file->is_remote};
}

/* ---- growth --------------------------------------------------------------------------------- */

RT_BLOCKS static enum rt_error write_trailer(struct rt *rt, struct growing_file *growing,
                                             rt_time deadline)
{
    const struct vhd_file file = growing_file_view(growing);
    return vhd_file_write(rt, &file, file.bytes - VHD_FOOTER_BYTES, growing->trailer,
                          VHD_FOOTER_BYTES, deadline);
}

/* Grows the file to hold `room_bytes`, plus a reserve that doubles while growth is frequent, and
 * moves any trailer to the new end. The caller must have set GROWTH_ASKING. */
RT_BLOCKS static enum rt_error grow(struct rt *rt, struct growing_file *growing,
                                    uint64_t room_bytes, rt_time deadline)
{
    static const uint8_t zeroes[VHD_FOOTER_BYTES];
    RT_ASSERT(rt, growing->growth == GROWTH_ASKING);
    bool is_fast = growing->grown_at != 0 && rt_now(rt) - growing->grown_at < FAST_GROWTH_NS;
    growing->step_bytes =
        is_fast ? min_u64(2 * growing->step_bytes, STEP_BYTES_MAX) : growing->step_bytes_min;
    growing->grown_at = rt_now(rt);
    enum rt_error err = growing->file->kind->grow(
        growing->file, room_bytes + growing->trailer_bytes,
        min_u64(room_bytes + growing->step_bytes, growing->bytes_max), deadline);
    const struct vhd_file file = growing_file_view(growing);
    if (err == RT_OK && growing->trailer_bytes == 0) {
        growing->room_bytes = file.bytes;
    } else if (err == RT_OK && !growing->settled &&
               file.bytes > growing->room_bytes + VHD_FOOTER_BYTES) {
        growing->growth = GROWTH_WRITING;
        err = write_trailer(rt, growing, deadline);
        if (err == RT_OK) {
            err = vhd_file_write(rt, &file, growing->room_bytes, zeroes, sizeof zeroes, deadline);
        }
        growing->room_bytes = err == RT_OK ? file.bytes - VHD_FOOTER_BYTES : growing->room_bytes;
    }
    RT_ASSERT(rt, growing->growth != GROWTH_IDLE); /* one task grows it at a time */
    RT_ASSERT(rt, growing->room_bytes + growing->trailer_bytes <= growing->file->bytes);
    growing->growth = GROWTH_IDLE;
    rt_signal_all(rt, &growing->grown);
    return err;
}

RT_BLOCKS static void grow_in_background(struct rt *rt, void *context)
{
    struct growing_file *growing = context;
    /* If it fails, the write that needs the room asks again. */
    (void)!grow(rt, growing, growing->room_bytes, rt_now(rt) + GROWTH_NS);
}

/* Starts a background growth when the spare room is down to three quarters of a step. */
static void keep_ahead(struct rt *rt, struct growing_file *growing)
{
    if (growing->growth != GROWTH_IDLE ||
        growing->file->bytes + RT_PAGE_BYTES > growing->bytes_max ||
        growing->used_bytes + growing->step_bytes / 4 * 3 < growing->room_bytes) {
        return;
    }
    if (growing->grower != NULL) {
        rt_detach(rt, growing->grower);
        growing->grower = NULL;
    }
    if (rt_spawn(rt, "volume growth", grow_in_background, growing, &growing->grower) == RT_OK) {
        growing->growth = GROWTH_ASKING;
    }
}

/* Grows the file, or waits for the task that does, until it can hold `bytes` in total. Returns
 * CANCELLED if growth is suspended. */
RT_BLOCKS static enum rt_error await_room(struct rt *rt, struct growing_file *growing,
                                          uint64_t bytes, rt_time deadline)
{
    rt_time began = rt_now(rt);
    enum rt_error err = RT_OK;
    while (growing->room_bytes < bytes && err == RT_OK) {
        if (growing->settled) {
            err = RT_CANCELLED;
        } else if (growing->growth != GROWTH_IDLE) {
            err = rt_wait(rt, &growing->grown, deadline);
        } else {
            growing->growth = GROWTH_ASKING;
            err = grow(rt, growing, bytes, deadline);
        }
    }
    if (growing->file->kind->waited != NULL && err != RT_NO_SPACE) {
        growing->file->kind->waited(growing->file, rt_now(rt) - began);
    }
    return err;
}

/* The resize callback of the VHD library, which calls it from one task at a time. */
static enum rt_error resize_file(struct rt *rt, void *context, uint64_t bytes, rt_time deadline)
{
    struct growing_file *growing = context;
    if (!growing->grows_ahead) {
        return bytes > growing->file->bytes
                   ? growing->file->kind->grow(growing->file, bytes, bytes, deadline)
                   : RT_OK;
    }
    enum rt_error err = RT_OK;
    if (!growing->room_is_zero && growing->used_bytes < growing->room_bytes) {
        const struct vhd_file file = growing_file_view(growing);
        err = vhd_file_clear(rt, &file, growing->used_bytes,
                             growing->room_bytes - growing->used_bytes, deadline);
    }
    growing->room_is_zero = err == RT_OK && bytes >= growing->used_bytes;
    if (err == RT_OK && bytes > growing->room_bytes) {
        err = await_room(rt, growing, bytes, deadline);
    }
    if (err == RT_OK) {
        RT_ASSERT(rt, bytes <= growing->room_bytes); /* no block covers the trailer */
        growing->used_bytes = bytes;
        keep_ahead(rt, growing);
    }
    return err;
}

/* ---- opening and closing -------------------------------------------------------------------- */

static bool is_zero(const uint8_t sector[VHD_FOOTER_BYTES])
{
    return sector[0] == 0 && memcmp(sector, sector + 1, VHD_FOOTER_BYTES - 1) == 0;
}

enum rt_error growing_file_seal(struct rt *rt, struct growing_file *growing, rt_time deadline)
{
    const struct vhd_file file = growing_file_view(growing);
    enum rt_error err =
        vhd_file_read(rt, &file, 0, growing->trailer, sizeof growing->trailer, deadline);
    if (err != RT_OK || is_zero(growing->trailer)) {
        return err != RT_OK ? err : RT_NOT_FOUND;
    }
    return vhd_is_good_footer(growing->trailer) ? write_trailer(rt, growing, deadline) : RT_OK;
}

enum rt_error growing_file_mend(struct rt *rt, struct growing_file *growing, rt_time deadline)
{
    uint8_t last[VHD_FOOTER_BYTES];
    const struct vhd_file file = growing_file_view(growing);
    if (file.bytes == 0) {
        return RT_NOT_FOUND;
    }
    if (file.bytes % VHD_FOOTER_BYTES != 0) {
        return RT_OK; /* vhd_open names the damage */
    }
    enum rt_error err =
        vhd_file_read(rt, &file, file.bytes - sizeof last, last, sizeof last, deadline);
    err = err == RT_OK && is_zero(last) ? growing_file_seal(rt, growing, deadline) : err;
    /* A fixed VHD has zeroes at both ends, too, if its file has grown and its footer not moved. */
    uint64_t at = 0;
    return err == RT_NOT_FOUND ? vhd_find_old_footer(rt, &file, last, &at, deadline) : err;
}

/* Returns the minimum growth step. It is smaller in a scaled run, where spare room counts N
 * times in free space and in copy time. */
static uint64_t least_step(const struct rt *rt, const struct vhd *vhd)
{
    struct vhd_info info;
    vhd_info(vhd, &info);
    return rt_is_scaled(rt) ? min_u64(SCALED_STEP_BLOCKS * info.block_bytes, GROWING_STEP_BYTES_MIN)
                            : GROWING_STEP_BYTES_MIN;
}

enum rt_error growing_file_adopt(struct rt *rt, struct growing_file *growing, struct vhd *vhd)
{
    struct vhd_room room;
    enum rt_error err = vhd_disown_spare_room(rt, vhd, &room);
    memcpy(growing->trailer, room.footer, sizeof growing->trailer);
    growing->grows_ahead = true;
    growing->trailer_bytes = room.footer_bytes;
    growing->room_bytes = growing->file->bytes - room.footer_bytes;
    growing->step_bytes = growing->step_bytes_min = least_step(rt, vhd);
    growing->used_bytes = room.used_bytes;
    growing->bytes_max = room.full_bytes + VHD_BLOCK_BYTES;
    return err;
}

enum rt_error growing_file_settle(struct rt *rt, struct growing_file *growing, rt_time deadline)
{
    struct folder_file *file = growing->file;
    enum rt_error err = RT_OK;
    if (growing->growth == GROWTH_ASKING) {
        rt_time soon = rt_now(rt) + SETTLE_WAIT_NS;
        (void)!rt_wait(rt, &growing->grown, soon < deadline ? soon : deadline);
    }
    growing->settled = true;
    while (growing->growth == GROWTH_WRITING && err == RT_OK) {
        err = rt_wait(rt, &growing->grown, deadline);
    }
    return err == RT_OK && file->kind->settle != NULL ? file->kind->settle(file, deadline) : err;
}

bool growing_file_stop(struct rt *rt, struct growing_file *growing)
{
    growing->settled = true;
    bool grows = growing->grower != NULL && growing->growth == GROWTH_ASKING;
    RT_SOMETIMES(grows && growing->file->kind->grows_here, "a local file is closed while it grows");
    if (grows && !growing->file->kind->grows_here) {
        rt_cancel(rt, growing->grower);
    }
    /* The grower has a deadline. */
    return growing->grower == NULL || rt_join(rt, growing->grower, RT_FOREVER) == RT_OK;
}
