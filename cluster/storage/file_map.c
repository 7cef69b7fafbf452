/* cluster/storage/file_map.c - splits a request at the ends of extents. */
#include "cluster/storage/file_map.h"

#include "rt/basics.h"
#include "san/iscsi/iscsi_pdu.h"

#define HOLE UINT64_MAX

enum rt_error file_map_read(struct rt *rt, struct ext4 *fs, uint32_t inode, struct file_map *map,
                            rt_time deadline)
{
    for (uint32_t capacity = map->count + 16;; capacity *= 2) {
        uint32_t count = 0;
        struct ext4_extent *extents = rt_alloc(rt, capacity * sizeof *extents);
        enum rt_error err = extents == NULL
                                ? RT_NO_MEMORY
                                : ext4_map(fs, inode, 0, extents, capacity, &count, deadline);
        if (err == RT_OK && count < capacity) {
            rt_free(rt, map->extents);
            *map = (struct file_map){extents, count};
            return RT_OK;
        }
        rt_free(rt, extents);
        if (err != RT_OK) {
            return err;
        }
    }
}

/* Returns the medium's sector for a sector of the file, or HOLE. Shortens `*sectors` to one
 * extent or hole. */
static uint64_t translate(const struct file_map *map, uint64_t sector, uint64_t *sectors)
{
    uint32_t low = 0, high = map->count;
    while (low < high) { /* Search for the first extent that ends after the sector. */
        uint32_t middle = low + (high - low) / 2;
        if (map->extents[middle].file_sector + map->extents[middle].sectors <= sector) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low == map->count) {
        return HOLE;
    }
    const struct ext4_extent *extent = &map->extents[low];
    if (sector < extent->file_sector) {
        *sectors = min_u64(*sectors, extent->file_sector - sector);
        return HOLE;
    }
    *sectors = min_u64(*sectors, extent->file_sector + extent->sectors - sector);
    return extent->medium_sector + sector - extent->file_sector;
}

/* Answers a request that falls into a hole. Writes are denied, since only files that are open
 * for reading have holes. */
static enum rt_error run_on_hole(struct rt *rt, struct rt_disk_request *piece)
{
    static const uint8_t zeroes[RT_PAGE_BYTES];
    const struct rt_slice source = {.bytes = zeroes, .length = sizeof zeroes};
    piece->allocated = false;
    piece->allocated_sectors = piece->sectors;
    if (piece->op != RT_DISK_READ) {
        return piece->op == RT_DISK_BLOCK_STATUS ? RT_OK : RT_DENIED;
    }
    for (uint64_t left = piece->sectors * 512; left > 0;) {
        struct rt_slice slice = {.length = (uint32_t)min_u64(left, RT_PAGE_BYTES)};
        if (!iscsi_slices_reserve(rt, &piece->slices, 1) ||
            rt_page_make(rt, &source, 1, &slice.page) != RT_OK) {
            return RT_NO_MEMORY;
        }
        piece->slices.items[piece->slices.count++] = slice;
        left -= slice.length;
    }
    return RT_OK;
}

/* Carries out the longest contiguous piece from `*done` sectors into the request. */
RT_BLOCKS static enum rt_error run_piece(struct rt *rt, const struct mapped_file *file,
                                         struct rt_disk_request *request, uint64_t *done,
                                         rt_time deadline)
{
    bool reads = request->op == RT_DISK_READ, writes = request->op == RT_DISK_WRITE;
    struct rt_disk_request piece = {.op = request->op, .fua = request->fua};
    piece.sectors =
        min_u64(request->sectors - *done, reads || writes ? file->sectors_max : UINT64_MAX);
    piece.sector = translate(file->map, request->sector + *done, &piece.sectors);
    RT_ASSERT(rt, piece.sectors > 0 && piece.sectors <= request->sectors - *done);

    bool borrows =
        reads ? request->slices.count == 0 : !writes || piece.sectors == request->sectors;
    if (borrows) {
        piece.slices = request->slices;
    } else if (writes) {
        if (!iscsi_slices_reserve(rt, &piece.slices, request->slices.count)) {
            return RT_NO_MEMORY;
        }
        piece.slices.count = iscsi_slices_part(&request->slices, *done * 512, piece.sectors * 512,
                                               piece.slices.items);
    }

    enum rt_error err = piece.sector == HOLE
                            ? run_on_hole(rt, &piece)
                            : file->medium->run(rt, file->medium->context, &piece, deadline);
    if (borrows) {
        request->slices = piece.slices;
    } else if (writes) {
        rt_free(rt, piece.slices.items);
    } else {
        err = iscsi_slices_move(rt, &request->slices, &piece.slices) ? err : RT_NO_MEMORY;
        rt_release_all(rt, &piece.slices);
    }

    request->allocated = piece.allocated;
    request->allocated_sectors = piece.allocated_sectors;
    *done = request->op == RT_DISK_BLOCK_STATUS ? request->sectors : *done + piece.sectors;
    return err;
}

enum rt_error file_map_run(struct rt *rt, const struct mapped_file *file,
                           struct rt_disk_request *request, rt_time deadline)
{
    uint64_t end = file->bytes / 512;
    enum rt_error err = RT_OK;
    if (request->op == RT_DISK_FLUSH) {
        struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
        err = file->medium->run(rt, file->medium->context, &flush, deadline);
    } else if (request->op == RT_DISK_COMPARE_AND_WRITE || request->sector > end ||
               request->sectors > end - request->sector) {
        err = RT_INVALID;
    } else {
        for (uint64_t done = 0; done < request->sectors && err == RT_OK;) {
            err = run_piece(rt, file, request, &done, deadline);
        }
    }
    if (err != RT_OK && request->op == RT_DISK_READ) {
        rt_release(rt, &request->slices);
    }
    return err;
}
