#include "san/scsi/scsi_device.h" /* for its slices */
#include "san/vhd/vhd_disk.h"

#include <string.h>

#define STEP_BYTES  (1u << 20) /* copied, or looked at, in one request */
#define ONES_SLICES 64u

static enum rt_error run(struct rt *rt, const struct vhd_file *file,
                         struct rt_disk_request *request, rt_time deadline)
{
    RT_ASSERT(rt, (request->sector + request->sectors) * VHD_SECTOR_BYTES <= file->bytes);
    return file->medium.run(rt, file->medium.context, request, deadline);
}

static struct rt_disk_request request_of(struct rt *rt, enum rt_disk_op op, uint64_t offset,
                                         uint64_t length)
{
    RT_ASSERT(rt, offset % VHD_SECTOR_BYTES == 0);
    RT_ASSERT(rt, length % VHD_SECTOR_BYTES == 0);
    return (struct rt_disk_request){
        .op = op, .sector = offset / VHD_SECTOR_BYTES, .sectors = length / VHD_SECTOR_BYTES};
}

enum rt_error vhd_file_read(struct rt *rt, const struct vhd_file *file, uint64_t offset,
                            void *bytes, uint32_t length, rt_time deadline)
{
    uint32_t skip = (uint32_t)(offset % VHD_SECTOR_BYTES);
    uint64_t sectors = ((uint64_t)skip + length + VHD_SECTOR_BYTES - 1) / VHD_SECTOR_BYTES;
    struct rt_disk_request request =
        request_of(rt, RT_DISK_READ, offset - skip, sectors * VHD_SECTOR_BYTES);
    enum rt_error err = run(rt, file, &request, deadline);
    if (err == RT_OK) {
        scsi_slices_bytes(rt, &request.slices, skip, length, bytes);
    }
    rt_release_all(rt, &request.slices);
    return err;
}

enum rt_error vhd_file_write(struct rt *rt, const struct vhd_file *file, uint64_t offset,
                             const void *bytes, uint32_t length, rt_time deadline)
{
    struct rt_slice slice = {.bytes = bytes, .length = length};
    struct rt_disk_request request = request_of(rt, RT_DISK_WRITE, offset, length);
    request.slices = (struct rt_slices){&slice, 1, 1};
    request.fua = file->is_remote;
    return run(rt, file, &request, deadline);
}

enum rt_error vhd_file_write_ones(struct rt *rt, const struct vhd_file *file, uint64_t offset,
                                  uint64_t length, rt_time deadline)
{
    uint8_t ones[VHD_SECTOR_BYTES];
    struct rt_slice slices[ONES_SLICES];
    enum rt_error err = RT_OK;
    memset(ones, 0xff, sizeof ones);
    for (uint32_t i = 0; i < ONES_SLICES; i++) {
        slices[i] = (struct rt_slice){.bytes = ones, .length = sizeof ones};
    }
    while (err == RT_OK && length > 0) {
        uint64_t sectors = length / sizeof ones;
        uint32_t count = sectors < ONES_SLICES ? (uint32_t)sectors : ONES_SLICES;
        struct rt_disk_request request = request_of(rt, RT_DISK_WRITE, offset, count * sizeof ones);
        request.slices = (struct rt_slices){slices, count, count};
        request.fua = file->is_remote;
        err = run(rt, file, &request, deadline);
        offset += count * sizeof ones;
        length -= count * sizeof ones;
    }
    return err;
}

enum rt_error vhd_file_flush(struct rt *rt, const struct vhd_file *file, rt_time deadline)
{
    struct rt_disk_request request = {.op = RT_DISK_FLUSH};
    return run(rt, file, &request, deadline);
}

enum rt_error vhd_file_resize(struct rt *rt, struct vhd_file *file, uint64_t bytes,
                              rt_time deadline)
{
    if (file->resize == NULL) {
        return RT_NO_SPACE;
    }
    enum rt_error err = file->resize(rt, file->medium.context, bytes, deadline);
    if (err == RT_OK) {
        file->bytes = bytes;
    }
    return err;
}

enum rt_error vhd_file_append(struct rt *rt, struct vhd_file *file, uint64_t at,
                              const uint8_t *footer, rt_time deadline)
{
    uint64_t before = file->bytes;
    enum rt_error err = RT_OK;
    if (file->append != NULL) {
        err = file->append(rt, file->medium.context, at, footer);
        file->bytes = err == RT_OK ? at + VHD_FOOTER_BYTES : before;
        return err;
    }
    err = vhd_file_resize(rt, file, at + VHD_FOOTER_BYTES, deadline);
    if (err != RT_OK) {
        return err;
    }
    err = vhd_file_write(rt, file, at, footer, VHD_FOOTER_BYTES, deadline);
    if (err != RT_OK) {
        (void)!vhd_file_resize(rt, file, before, deadline);
    }
    return err;
}

enum rt_error vhd_file_end_at(struct rt *rt, struct vhd_file *file, uint64_t at,
                              const uint8_t *footer, rt_time deadline)
{
    enum rt_error err = file->bytes < at + VHD_FOOTER_BYTES
                            ? vhd_file_append(rt, file, at, footer, deadline)
                            : vhd_file_write(rt, file, at, footer, VHD_FOOTER_BYTES, deadline);
    if (err == RT_OK) {
        err = vhd_file_flush(rt, file, deadline);
    }
    if (err == RT_OK && file->bytes > at + VHD_FOOTER_BYTES) {
        err = vhd_file_resize(rt, file, at + VHD_FOOTER_BYTES, deadline);
    }
    return err == RT_OK ? vhd_file_flush(rt, file, deadline) : err;
}

enum rt_error vhd_file_clear(struct rt *rt, const struct vhd_file *file, uint64_t offset,
                             uint64_t length, rt_time deadline)
{
    enum rt_disk_op op = file->medium.thin ? RT_DISK_UNMAP : RT_DISK_WRITE_ZEROES;
    struct rt_disk_request request = request_of(rt, op, offset, length);
    request.fua = file->is_remote;
    return length > 0 ? run(rt, file, &request, deadline) : RT_OK;
}

/* ---- looking for data ------------------------------------------------------------------------------------------------------------------------ */

static bool is_zero(struct rt *rt, const struct rt_slice *slice, uint32_t offset, uint32_t length)
{
    static const uint8_t zeroes[VHD_SECTOR_BYTES];
    uint8_t bytes[VHD_SECTOR_BYTES];
    if (slice->bytes != NULL) {
        return memcmp((const uint8_t *)slice->bytes + slice->offset + offset, zeroes, length) == 0;
    }
    rt_page_bytes(rt, slice->page, slice->offset + offset, length, bytes);
    return memcmp(bytes, zeroes, length) == 0;
}

/* The first byte's sector that is not zero, in bytes from the beginning of the slices; their length where there is none. */
static uint64_t first_data(struct rt *rt, const struct rt_slices *slices)
{
    uint64_t at = 0;
    for (uint32_t i = 0; i < slices->count; i++) {
        const struct rt_slice *slice = &slices->items[i];
        if (slice->bytes == NULL && rt_page_is_zero(rt, slice->page)) {
            at += slice->length;
            continue;
        }
        for (uint32_t offset = 0; offset < slice->length;) {
            uint32_t room = VHD_SECTOR_BYTES - (uint32_t)(at % VHD_SECTOR_BYTES);
            uint32_t piece = slice->length - offset < room ? slice->length - offset : room;
            if (!is_zero(rt, slice, offset, piece)) {
                return at - at % VHD_SECTOR_BYTES;
            }
            offset += piece;
            at += piece;
        }
    }
    return at;
}

/* How much of a range the medium says nothing is stored in. */
static enum rt_error find_hole(struct rt *rt, const struct vhd_file *file, uint64_t offset,
                               uint64_t length, uint64_t *hole, rt_time deadline)
{
    struct rt_disk_request request = request_of(rt, RT_DISK_BLOCK_STATUS, offset, length);
    *hole = 0;
    if (!file->medium.thin) {
        return RT_OK;
    }
    enum rt_error err = run(rt, file, &request, deadline);
    if (err == RT_OK && !request.allocated) {
        *hole = request.allocated_sectors * VHD_SECTOR_BYTES;
        *hole = *hole < length ? *hole : length;
    }
    return err;
}

enum rt_error vhd_file_find_data(struct rt *rt, const struct vhd_file *file, uint64_t offset,
                                 uint64_t length, uint64_t *found, rt_time deadline)
{
    struct rt_slices spare = {0};
    enum rt_error err = RT_OK;
    uint64_t at = 0;
    while (err == RT_OK && at < length) {
        uint64_t hole, piece;
        err = find_hole(rt, file, offset + at, length - at, &hole, deadline);
        at += hole;
        if (err != RT_OK || hole > 0) {
            continue;
        }
        piece = length - at < STEP_BYTES ? length - at : STEP_BYTES;
        struct rt_disk_request request = request_of(rt, RT_DISK_READ, offset + at, piece);
        request.slices = spare;
        err = run(rt, file, &request, deadline);
        uint64_t data = err == RT_OK ? first_data(rt, &request.slices) : 0;
        rt_release(rt, &request.slices);
        spare = request.slices;
        at += data;
        if (data < piece) {
            break;
        }
    }
    rt_release_all(rt, &spare);
    *found = at;
    return err;
}

enum rt_error vhd_file_copy(struct rt *rt, const struct vhd_file *file, uint64_t from, uint64_t to,
                            uint64_t length, rt_time deadline)
{
    struct rt_slices spare = {0};
    enum rt_error err = RT_OK;
    while (err == RT_OK && length > 0) {
        uint64_t piece = length < STEP_BYTES ? length : STEP_BYTES;
        struct rt_disk_request request = request_of(rt, RT_DISK_READ, from, piece);
        request.slices = spare;
        err = run(rt, file, &request, deadline);
        if (err == RT_OK && first_data(rt, &request.slices) == piece) {
            err = vhd_file_clear(rt, file, to, piece, deadline);
        } else if (err == RT_OK) {
            struct rt_disk_request write = request_of(rt, RT_DISK_WRITE, to, piece);
            write.slices = request.slices;
            err = run(rt, file, &write, deadline);
        }
        rt_release(rt, &request.slices);
        spare = request.slices;
        from += piece;
        to += piece;
        length -= piece;
    }
    rt_release_all(rt, &spare);
    return err;
}
