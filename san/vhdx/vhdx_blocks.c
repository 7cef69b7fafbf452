/* san/vhdx/vhdx_blocks.c - locates and allocates a disk's sectors.
 *
 *     state of a block            reads as                  a write makes it
 *     not present                 the parent's, or zeroes   partly present on a parent, else present
 *     zero, unmapped, undefined   zeroes                    present
 *     partly present              as its bitmap says        present, once all its bits are set
 *     present                     its data */
#include "san/vhdx/vhdx.h"

#include "rt/basics.h"

#include <string.h>

static uint64_t block_sectors(const struct vhd *vhd)
{
    return vhd->block_bytes / VHD_SECTOR_BYTES;
}

/* Returns the number of 512-byte sectors in one logical sector of the disk. */
static uint64_t scale_of(const struct vhd *vhd)
{
    return vhd->sector_bytes / VHD_SECTOR_BYTES;
}

static uint64_t entry_of(const struct vhd *vhd, uint64_t sector)
{
    return vhdx_entry(vhd->state,
                      vhdx_block_index(vhd->state, (uint32_t)(sector / block_sectors(vhd))));
}

static bool is_partial(const struct vhd *vhd, uint64_t sector)
{
    return vhdx_state_of(entry_of(vhd, sector)) == VHDX_PARTLY_PRESENT;
}

static uint64_t file_offset(const struct vhd *vhd, uint64_t sector)
{
    return vhdx_offset_of(entry_of(vhd, sector)) + sector % block_sectors(vhd) * VHD_SECTOR_BYTES;
}

/* ---- lookup ---- */

static bool is_own(const struct vhd *vhd, uint64_t entry)
{
    return vhdx_has_data(entry) ||
           (vhd->kind == VHD_DIFFERENCING && vhdx_state_of(entry) != VHDX_NOT_PRESENT);
}

/* Returns the first block from `block` on that has data or whose ownership differs from `own`.
 * Returns at least `end` if there is none. */
static uint32_t end_of_gap(const struct vhd *vhd, uint32_t block, uint32_t end, bool own)
{
    const struct vhdx *x = vhd->state;
    while (block < end) {
        uint32_t index = vhdx_block_index(x, block);
        uint64_t entry = vhdx_entry(x, index);
        if (vhdx_has_data(entry) || is_own(vhd, entry) != own) {
            break;
        }
        index += x->table[index / VHDX_PAGE_ENTRIES] == NULL
                     ? VHDX_PAGE_ENTRIES - index % VHDX_PAGE_ENTRIES
                     : 1;
        block = index - index / (x->chunk_blocks + 1);
    }
    return block;
}

enum rt_error vhdx_look(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t *sectors,
                        bool *own, rt_time deadline)
{
    uint64_t in_block = block_sectors(vhd), scale = scale_of(vhd);
    uint64_t count = min_u64(*sectors, in_block - sector % in_block);
    uint64_t alike = (sector % scale + count + scale - 1) / scale;
    bool bit = true;
    RT_ASSERT(rt, (sector + *sectors) * VHD_SECTOR_BYTES <= vhd->bytes);
    enum rt_error err = is_partial(vhd, sector)
                            ? vhdx_read_bits(vhd->state, sector / scale, &alike, &bit, deadline)
                            : RT_OK;
    if (err != RT_OK) {
        return err;
    }
    uint64_t entry = entry_of(vhd, sector); /* a merge may have dropped the block meanwhile */
    if (!vhdx_has_data(entry)) {
        uint32_t end = (uint32_t)((sector + *sectors + in_block - 1) / in_block);
        *own = is_own(vhd, entry);
        *sectors =
            min_u64(*sectors,
                    end_of_gap(vhd, (uint32_t)(sector / in_block), end, *own) * in_block - sector);
        return RT_OK;
    }
    uint64_t bytes = min_u64(count, alike * scale - sector % scale) * VHD_SECTOR_BYTES;
    (void)vhdx_replay_clears(vhd->state, file_offset(vhd, sector), &bytes);
    *sectors = bytes / VHD_SECTOR_BYTES;
    *own = bit || vhdx_state_of(entry) == VHDX_PRESENT;
    return RT_OK;
}

uint64_t vhdx_place_of(const struct vhd *vhd, uint64_t sector)
{
    uint64_t at = file_offset(vhd, sector), bytes = VHD_SECTOR_BYTES;
    return vhdx_has_data(entry_of(vhd, sector)) && !vhdx_replay_clears(vhd->state, at, &bytes)
               ? at / VHD_SECTOR_BYTES
               : VHD_NOWHERE;
}

bool vhdx_has_block(const struct vhd *vhd, uint32_t block)
{
    const struct vhdx *x = vhd->state;
    return x->is_dropping ||
           vhdx_state_of(vhdx_entry(x, vhdx_block_index(x, block))) != VHDX_NOT_PRESENT;
}

bool vhdx_is_pending(const struct vhd *vhd, uint32_t block)
{
    const struct vhdx *x = vhd->state;
    uint32_t index = vhdx_block_index(x, block);
    return vhdx_state_of(vhdx_entry(x, index)) != VHDX_PRESENT ||
           x->table[index / VHDX_PAGE_ENTRIES]->is_dirty || x->log.entry != NULL;
}

/* ---- new blocks ---- */

/* Allocates space for an entry at the end of the file. After a failure the space is reused
 * instead of truncated, because a log entry may already record the longer file. */
RT_BLOCKS static enum rt_error append(struct vhdx *x, uint32_t index, enum vhdx_state state,
                                      rt_time deadline)
{
    uint64_t bytes = vhdx_is_bitmap_index(x, index) ? VHDX_MIB : x->vhd->block_bytes;
    RT_ASSERT(x->rt, x->allocating.is_held);
    RT_ASSERT(x->rt, x->end % VHDX_MIB == 0);
    RT_ASSERT(x->rt, !vhdx_has_data(vhdx_entry(x, index)));
    if (x->end + bytes > VHDX_FILE_BYTES_MAX) {
        return RT_NO_SPACE;
    }
    enum rt_error err = x->end + bytes > x->vhd->file.bytes
                            ? vhd_file_resize(x->rt, &x->vhd->file, x->end + bytes, deadline)
                            : RT_OK;
    err = err != RT_OK ? err : vhdx_set_entry(x, index, x->end | state, deadline);
    x->end += err == RT_OK ? bytes : 0;
    return err;
}

/* Allocates a block at the end of the file, unless it already has space. An absent block of a
 * differencing disk becomes partly present, with its sector bitmap cleared. */
RT_BLOCKS static enum rt_error place_block(struct vhdx *x, uint32_t block, rt_time deadline)
{
    uint32_t index = vhdx_block_index(x, block), bitmap = vhdx_bitmap_index(x, block);
    uint64_t entry = vhdx_entry(x, index), bits = x->vhd->block_bytes / x->vhd->sector_bytes;
    if (vhdx_has_data(entry)) {
        return RT_OK; /* another task was faster */
    }
    if (x->vhd->kind != VHD_DIFFERENCING || vhdx_state_of(entry) != VHDX_NOT_PRESENT) {
        return append(x, index, VHDX_PRESENT, deadline);
    }
    enum rt_error err =
        vhdx_has_data(vhdx_entry(x, bitmap)) ? RT_OK : append(x, bitmap, VHDX_PRESENT, deadline);
    /* Clears the block's bits, which are undefined while it is absent and may be stale. */
    err = err != RT_OK ? err : vhdx_write_bits(x, block * bits, bits, false, deadline);
    return err != RT_OK ? err : append(x, index, VHDX_PARTLY_PRESENT, deadline);
}

/* Copies the parent's content into the logical sector at `edge`, if a write begins or ends
 * inside it, because one bit covers the whole sector. The request has exclusive use of the disk. */
RT_BLOCKS static enum rt_error fill_sector(struct rt *rt, struct vhd *vhd, uint64_t edge,
                                           rt_time deadline)
{
    uint8_t bytes[VHDX_PAGE_BYTES];
    uint64_t first = edge - edge % scale_of(vhd);
    struct vhd_piece piece = {0};
    if (first == edge || !is_partial(vhd, edge)) {
        return RT_OK;
    }
    memset(bytes, 0, sizeof bytes);
    for (uint64_t done = 0; done < scale_of(vhd); done += piece.sectors) {
        enum rt_error err = vhd_find(rt, vhd, first + done, scale_of(vhd) - done, &piece, deadline);
        if (err != RT_OK || piece.level == 0) {
            return err;
        }
        if (piece.holder != NULL) {
            err = vhd_file_read(rt, &piece.holder->file, piece.at * VHD_SECTOR_BYTES,
                                bytes + done * VHD_SECTOR_BYTES,
                                (uint32_t)piece.sectors * VHD_SECTOR_BYTES, deadline);
        }
        if (err != RT_OK) {
            return err;
        }
    }
    return vhd_file_write(rt, &vhd->file, file_offset(vhd, first), bytes, sizeof bytes, deadline);
}

enum rt_error vhdx_allocate(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                            rt_time deadline)
{
    struct vhdx *x = vhd->state;
    RT_ASSERT(rt, sector % block_sectors(vhd) + sectors <= block_sectors(vhd));
    enum rt_error err = vhdx_touch(x, VHDX_CHANGES_DATA, deadline);
    if (err == RT_OK && !vhdx_has_data(entry_of(vhd, sector))) {
        err = vhdx_lock(x, &x->allocating, deadline);
        if (err == RT_OK) {
            err = place_block(x, (uint32_t)(sector / block_sectors(vhd)), deadline);
            vhdx_unlock(x, &x->allocating);
        }
    }
    err = err != RT_OK ? err : fill_sector(rt, vhd, sector, deadline);
    return err != RT_OK ? err : fill_sector(rt, vhd, sector + sectors, deadline);
}

enum rt_error vhdx_mark(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                        rt_time deadline)
{
    struct vhdx *x = vhd->state;
    uint32_t block = (uint32_t)(sector / block_sectors(vhd)), index = vhdx_block_index(x, block);
    uint64_t scale = scale_of(vhd), first = sector / scale,
             end = (sector + sectors + scale - 1) / scale;
    uint64_t bits = vhd->block_bytes / vhd->sector_bytes, set = bits;
    bool bit = false;
    RT_ASSERT(rt, vhdx_has_data(vhdx_entry(x, index)));
    RT_ASSERT(rt, x->has_new_data_guid || vhd->file.keeps_identifier); /* X5 */
    if (!is_partial(vhd, sector)) {
        return RT_OK;
    }
    enum rt_error err = vhdx_write_bits(x, first, end - first, true, deadline);
    /* Blocks whose bits fill several pages stay partly present. */
    if (err == RT_OK && bits <= UINT64_C(8) * VHDX_PAGE_BYTES) {
        err = vhdx_read_bits(x, block * bits, &set, &bit, deadline);
    }
    if (err == RT_OK && bit && set == bits) {
        err =
            vhdx_set_entry(x, index, vhdx_offset_of(vhdx_entry(x, index)) | VHDX_PRESENT, deadline);
    }
    return err;
}

enum rt_error vhdx_drop(struct rt *rt, struct vhd *vhd, uint32_t first, uint32_t count,
                        rt_time deadline)
{
    struct vhdx *x = vhd->state;
    RT_ASSERT(rt, vhd->kind == VHD_DIFFERENCING);
    RT_ASSERT(rt, first + count <= vhd->block_count);
    enum rt_error err = vhdx_touch(x, VHDX_CHANGES_FILE, deadline);
    for (uint32_t block = first; err == RT_OK && block < first + count; block++) {
        err = vhdx_set_entry(x, vhdx_block_index(x, block), VHDX_NOT_PRESENT, deadline);
    }
    err = err != RT_OK ? err : vhdx_commit(x, deadline);
    x->is_dropping = err != RT_OK;
    return err;
}
