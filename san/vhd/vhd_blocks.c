#include "san/vhd/vhd_disk.h"

#include "rt/require.h"
#include "rt/thresholds.h"

#include <string.h>

static uint32_t block_sectors(const struct vhd *vhd)
{
    return vhd->block_bytes / VHD_SECTOR_BYTES;
}

static bool has_bit(const struct vhd_bitmap *bitmap, uint32_t sector)
{
    return (bitmap->bits[sector / 8] & 0x80u >> sector % 8) != 0;
}

/* The first sector before `end` whose bit differs from that of `first`, or `end`. */
static uint32_t end_of_run(const struct vhd_bitmap *bitmap, uint32_t first, uint32_t end)
{
    uint64_t alike = has_bit(bitmap, first) ? UINT64_MAX : 0;
    uint32_t at = first - first % 64;
    uint64_t others = (get_be64(bitmap->bits + at / 8) ^ alike) & UINT64_MAX >> first % 64;
    while (others == 0 && at + 64 < end) {
        at += 64;
        others = get_be64(bitmap->bits + at / 8) ^ alike;
    }
    at += others != 0 ? (uint32_t)__builtin_clzll(others) : 64;
    return at < end ? at : end;
}

static void make_dirty(struct vhd *vhd, struct vhd_bitmap *bitmap)
{
    vhd->dirty_slots[bitmap->block % VHD_BITMAPS / 64] |= UINT64_C(1) << bitmap->block % 64;
    vhd->dirty_bitmaps += !bitmap->dirty;
    bitmap->dirty = true;
}

/* ---- who changes tables and bitmaps -------------------------------------------------------------------------------------------------------------- */

static enum rt_error take_busy(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    while (vhd->busy) {
        enum rt_error err = rt_wait(rt, &vhd->not_busy, deadline);
        if (err != RT_OK) {
            return err;
        }
    }
    vhd->busy = true;
    rt_serial_enter(rt, &vhd->serial);
    return RT_OK;
}

static void end_busy(struct rt *rt, struct vhd *vhd)
{
    RT_ASSERT(rt, vhd->busy);
    vhd->busy = false;
    rt_serial_leave(rt, &vhd->serial);
    rt_signal(rt, &vhd->not_busy);
}

/* ---- bitmaps ------------------------------------------------------------------------------------------------------------------------------------ */

static bool all_ones(const uint8_t *bits, uint32_t count)
{
    uint32_t i = 0;
    while (i < count / 8 && bits[i] == 0xff) {
        i++;
    }
    return i == count / 8 && (count % 8 == 0 || (bits[i] | 0xffu >> count % 8) == 0xff);
}

static bool needs_no_bitmap(const struct vhd *vhd, uint32_t block)
{
    return vhd->full[block] || vhd->table[block] == VHD_NO_BLOCK;
}

/* Into memory; another one goes for it, after its changes were written. Holds `busy`. */
static enum rt_error load_bitmap(struct rt *rt, struct vhd *vhd, uint32_t block, rt_time deadline)
{
    struct vhd_bitmap **slot = &vhd->bitmaps[block % VHD_BITMAPS];
    enum rt_error err = RT_OK;
    RT_ASSERT(rt, vhd->busy); /* B2 */
    if (needs_no_bitmap(vhd, block) || (*slot != NULL && (*slot)->block == block)) {
        return RT_OK; /* another task was faster */
    }
    if (*slot == NULL) {
        *slot = rt_alloc(rt, sizeof **slot + vhd->bitmap_bytes);
        if (*slot == NULL) {
            return RT_NO_MEMORY;
        }
    } else if ((*slot)->dirty) {
        err = vhd_commit_busy(rt, vhd, deadline);
    }
    /* A sector can become dirty while the commit writes: then this one stays, and the caller comes again. */
    if (err != RT_OK || (*slot)->dirty) {
        return err;
    }
    (*slot)->block = VHD_NO_BLOCK;
    err = vhd_file_read(rt, &vhd->file, vhd_bitmap_at(vhd, block), (*slot)->bits, vhd->bitmap_bytes,
                        deadline);
    if (err == RT_OK) {
        (*slot)->block = block;
        vhd->full[block] = all_ones((*slot)->bits, block_sectors(vhd));
    }
    return err;
}

enum rt_error vhd_bitmap(struct rt *rt, struct vhd *vhd, uint32_t block, struct vhd_bitmap **out,
                         rt_time deadline)
{
    enum rt_error err = RT_OK;
    RT_ASSERT(rt, vhd->table[block] != VHD_NO_BLOCK);
    while (err == RT_OK) {
        struct vhd_bitmap *there = vhd->bitmaps[block % VHD_BITMAPS];
        if (needs_no_bitmap(vhd, block) || (there != NULL && there->block == block)) {
            *out = needs_no_bitmap(vhd, block) ? NULL : there;
            return RT_OK;
        }
        err = take_busy(rt, vhd, deadline);
        if (err == RT_OK) {
            err = load_bitmap(rt, vhd, block, deadline);
            end_busy(rt, vhd);
        }
    }
    return err;
}

void vhd_forget_bitmaps(struct rt *rt, struct vhd *vhd)
{
    RT_ASSERT(rt, vhd->dirty_bitmaps == 0);
    for (uint32_t i = 0; i < VHD_BITMAPS; i++) {
        rt_free(rt, vhd->bitmaps[i]);
        vhd->bitmaps[i] = NULL;
    }
}

enum rt_error vhd1_mark(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                        rt_time deadline)
{
    struct vhd_bitmap *bitmap;
    uint32_t first = (uint32_t)(sector % block_sectors(vhd));
    enum rt_error err =
        vhd_bitmap(rt, vhd, (uint32_t)(sector / block_sectors(vhd)), &bitmap, deadline);
    RT_ASSERT(rt, first + sectors <= block_sectors(vhd));
    if (err != RT_OK || bitmap == NULL) {
        return err;
    }
    for (uint32_t i = first; i < first + sectors; i++) {
        if (!has_bit(bitmap, i)) {
            bitmap->bits[i / 8] |= (uint8_t)(0x80u >> i % 8);
            make_dirty(vhd, bitmap);
        }
    }
    return RT_OK;
}

/* ---- who has a sector --------------------------------------------------------------------------------------------------------------------------- */

enum rt_error vhd1_look(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t *sectors,
                        bool *own, rt_time deadline)
{
    uint32_t in_block = block_sectors(vhd), block = (uint32_t)(sector / in_block);
    uint32_t first = (uint32_t)(sector % in_block);
    uint64_t count = in_block - first;
    struct vhd_bitmap *bitmap = NULL;
    *own = vhd->table[block] != VHD_NO_BLOCK;
    if (!*own) {
        while (count < *sectors && vhd->table[++block] == VHD_NO_BLOCK) {
            count += in_block;
        }
    } else {
        enum rt_error err = vhd_bitmap(rt, vhd, block, &bitmap, deadline);
        if (err != RT_OK) {
            return err;
        }
        *own = vhd->table[block] != VHD_NO_BLOCK;
    }
    *sectors = count < *sectors ? count : *sectors;
    if (bitmap != NULL) {
        *own = has_bit(bitmap, first);
        *sectors = end_of_run(bitmap, first, first + (uint32_t)*sectors) - first;
    }
    return RT_OK;
}

bool vhd1_is_pending(const struct vhd *vhd, uint32_t block)
{
    bool pending = !vhd->full[block];
    for (uint32_t i = 0; i < vhd->pending_count; i++) {
        /* A drop that has failed lists only the first of its blocks. */
        pending = pending || vhd->pending[i] == block || vhd->merges;
    }
    return pending;
}

uint64_t vhd1_place_of(const struct vhd *vhd, uint64_t sector)
{
    uint64_t in_block = vhd->block_bytes / VHD_SECTOR_BYTES;
    RT_REQUIRE(vhd->table[sector / in_block] != VHD_NO_BLOCK);
    return vhd->table[sector / in_block] + vhd->bitmap_bytes / VHD_SECTOR_BYTES + sector % in_block;
}

bool vhd1_has_block(const struct vhd *vhd, uint32_t block)
{
    return vhd->table[block] != VHD_NO_BLOCK;
}

enum rt_error vhd_find(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                       struct vhd_piece *out, rt_time deadline)
{
    *out = (struct vhd_piece){.sectors = sectors};
    RT_ASSERT(rt, sectors > 0);
    for (; vhd != NULL; vhd = vhd->parent, out->level++) {
        uint64_t end = vhd->bytes / VHD_SECTOR_BYTES;
        bool own = true;
        if (sector >= end) {
            return RT_OK; /* a parent may be smaller */
        }
        out->sectors = out->sectors < end - sector ? out->sectors : end - sector;
        out->at = sector;
        if (vhd->block_bytes != 0) {
            enum rt_error err = vhd->driver->look(rt, vhd, sector, &out->sectors, &own, deadline);
            if (err != RT_OK) {
                return err;
            }
            RT_ASSERT(rt, out->sectors > 0 && out->sectors <= sectors);
            out->at = own ? vhd->driver->place_of(vhd, sector) : sector;
        }
        if (out->at == VHD_NOWHERE) {
            out->at = sector;
            out->cleared_by = vhd;
            return RT_OK;
        }
        if (own) {
            out->holder = vhd;
            return RT_OK;
        }
    }
    return RT_OK;
}

/* ---- what becomes durable when ------------------------------------------------------------------------------------------------------------------------- */

enum rt_error vhd_write_table(struct rt *rt, struct vhd *vhd, uint32_t first, uint32_t count,
                              rt_time deadline)
{
    enum rt_error err = RT_OK;
    for (uint32_t at = first - first % VHD_ENTRIES; err == RT_OK && at < first + count;
         at += VHD_ENTRIES) {
        uint8_t sector[VHD_SECTOR_BYTES];
        for (uint32_t i = 0; i < VHD_ENTRIES; i++) {
            put_be32(sector + i * 4, at + i < vhd->block_count ? vhd->table[at + i] : VHD_NO_BLOCK);
        }
        err = vhd_file_write(rt, &vhd->file, vhd_table_at(vhd) + at * UINT64_C(4), sector,
                             sizeof sector, deadline);
    }
    return err;
}

/* Bitmaps as they were when the commit began: sectors that are written meanwhile wait for the next. */
struct snapshot {
    uint32_t count;
    uint32_t *blocks;
    uint8_t *bits;
};

static enum rt_error take_snapshot(struct rt *rt, struct vhd *vhd, struct snapshot *out)
{
    size_t size = vhd->dirty_bitmaps * (sizeof *out->blocks + vhd->bitmap_bytes);
    *out = (struct snapshot){0};
    if (size == 0) {
        return RT_OK;
    }
    out->blocks = rt_alloc(rt, size);
    if (out->blocks == NULL) {
        return RT_NO_MEMORY;
    }
    out->bits = (uint8_t *)(out->blocks + vhd->dirty_bitmaps);
    for (uint32_t i = 0; i < VHD_BITMAPS / 64; i++) {
        for (uint64_t *slots = &vhd->dirty_slots[i]; *slots != 0; *slots &= *slots - 1) {
            struct vhd_bitmap *bitmap = vhd->bitmaps[i * 64 + (uint32_t)__builtin_ctzll(*slots)];
            out->blocks[out->count] = bitmap->block;
            memcpy(out->bits + (size_t)out->count++ * vhd->bitmap_bytes, bitmap->bits,
                   vhd->bitmap_bytes);
            bitmap->dirty = false;
        }
    }
    RT_ASSERT(rt, out->count == vhd->dirty_bitmaps);
    vhd->dirty_bitmaps = 0;
    return RT_OK;
}

/* Nobody replaces bitmaps while `busy` is held: all of the snapshot are still there. */
static void end_snapshot(struct rt *rt, struct vhd *vhd, struct snapshot *snapshot, bool written)
{
    for (uint32_t i = 0; i < snapshot->count; i++) {
        struct vhd_bitmap *bitmap = vhd->bitmaps[snapshot->blocks[i] % VHD_BITMAPS];
        RT_ASSERT(rt, bitmap->block == snapshot->blocks[i]);
        if (!written) {
            make_dirty(vhd, bitmap);
        } else if (!bitmap->dirty) {
            vhd->full[bitmap->block] = all_ones(bitmap->bits, block_sectors(vhd));
        }
    }
    rt_free(rt, snapshot->blocks);
}

static enum rt_error write_names(struct rt *rt, struct vhd *vhd, const struct snapshot *snapshot,
                                 rt_time deadline)
{
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; err == RT_OK && i < snapshot->count; i++) {
        err = vhd_file_write(rt, &vhd->file, vhd_bitmap_at(vhd, snapshot->blocks[i]),
                             snapshot->bits + (size_t)i * vhd->bitmap_bytes, vhd->bitmap_bytes,
                             deadline);
    }
    for (uint32_t i = 0; err == RT_OK && i < vhd->pending_count; i++) {
        uint32_t sector = vhd->pending[i] / VHD_ENTRIES, before = 0;
        while (vhd->pending[before] / VHD_ENTRIES != sector) {
            before++;
        }
        if (before == i) { /* else that sector was written already */
            err = vhd_write_table(rt, vhd, vhd->pending[i], 1, deadline);
        }
    }
    return err;
}

enum rt_error vhd_commit_busy(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    struct snapshot snapshot;
    bool names = vhd->pending_count > 0 || vhd->dirty_bitmaps > 0;
    RT_ASSERT(rt, vhd->busy); /* B2 */
    enum rt_error err = take_snapshot(rt, vhd, &snapshot);
    if (err != RT_OK) {
        return err;
    }
    err = vhd_file_flush(rt, &vhd->file, deadline);
    if (err == RT_OK && names) {
        err = write_names(rt, vhd, &snapshot, deadline);
    }
    if (err == RT_OK && names) {
        err = vhd_file_flush(rt, &vhd->file, deadline);
    }
    end_snapshot(rt, vhd, &snapshot, err == RT_OK);
    vhd->pending_count = err == RT_OK ? 0 : vhd->pending_count;
    return err;
}

enum rt_error vhd1_commit(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    if (!vhd->busy && vhd->pending_count == 0 && vhd->dirty_bitmaps == 0) {
        return vhd_file_flush(rt, &vhd->file, deadline);
    }
    enum rt_error err = take_busy(rt, vhd, deadline);
    if (err == RT_OK) {
        err = vhd_commit_busy(rt, vhd, deadline);
        end_busy(rt, vhd);
    }
    return err;
}

static enum rt_error drop_busy(struct rt *rt, struct vhd *vhd, uint32_t first, uint32_t count,
                               rt_time deadline)
{
    uint32_t entries[VHD_ENTRIES];
    RT_ASSERT(rt, first % VHD_ENTRIES + count <= VHD_ENTRIES);
    RT_ASSERT(rt, first + count <= vhd->block_count);
    RT_ASSERT(rt, vhd->busy);               /* B2 */
    RT_ASSERT(rt, vhd->pending_count == 0); /* B1 */
    for (uint32_t i = 0; i < count; i++) {
        entries[i] = vhd->table[first + i];
        vhd->table[first + i] = VHD_NO_BLOCK;
    }
    enum rt_error err = vhd_write_table(rt, vhd, first, count, deadline);
    err = err != RT_OK ? err : vhd_file_flush(rt, &vhd->file, deadline);
    if (err != RT_OK) { /* the file may have either sector, so the next commit writes it again */
        memcpy(vhd->table + first, entries, count * sizeof *entries);
        vhd->pending[vhd->pending_count++] = first;
        return err;
    }
    for (uint32_t block = first; block < first + count; block++) {
        struct vhd_bitmap *bitmap = vhd->bitmaps[block % VHD_BITMAPS];
        vhd->full[block] = false;
        if (bitmap != NULL && bitmap->block == block) {
            RT_ASSERT(rt, !bitmap->dirty);
            bitmap->block = VHD_NO_BLOCK;
        }
    }
    return RT_OK;
}

enum rt_error vhd1_drop(struct rt *rt, struct vhd *vhd, uint32_t first, uint32_t count,
                        rt_time deadline)
{
    enum rt_error err = take_busy(rt, vhd, deadline);
    if (err != RT_OK) {
        return err;
    }
    if (vhd->pending_count > 0 || vhd->dirty_bitmaps > 0) {
        err = vhd_commit_busy(rt, vhd, deadline); /* B1, for its neighbours in the table */
    }
    err = err != RT_OK ? err : drop_busy(rt, vhd, first, count, deadline);
    end_busy(rt, vhd);
    return err;
}

/* ---- new blocks ------------------------------------------------------------------------------------------------------------------------------------------ */

enum rt_error vhd_grow(struct rt *rt, struct vhd *vhd, uint64_t *bitmap_at, rt_time deadline)
{
    /* Behind the footer, which stays as it is: until the new one is durable a crash finds the old one, if not the new. */
    uint64_t before = vhd->file.bytes, at = vhd_place(before, vhd->bitmap_bytes);
    uint64_t end = at + vhd_stride(vhd);
    if (at / VHD_SECTOR_BYTES >= VHD_NO_BLOCK) {
        return RT_NO_SPACE;
    }
    *bitmap_at = at;
    if (vhd->file.has_spare_room) {
        return vhd_file_resize(rt, &vhd->file, end + VHD_FOOTER_BYTES, deadline);
    }
    enum rt_error err = vhd_file_append(rt, &vhd->file, end, vhd->footer, deadline);
    vhd->unsettled |= err != RT_OK && vhd->file.bytes != before;
    return err;
}

/* A remote medium may have lost the unmap that made the file's new space zero. */
static enum rt_error write_empty_bitmap(struct rt *rt, struct vhd *vhd, uint64_t at,
                                        rt_time deadline)
{
    static const uint8_t zeroes[VHD_SECTOR_BYTES];
    enum rt_error err = RT_OK;
    for (uint32_t done = 0; err == RT_OK && done < vhd->bitmap_bytes; done += VHD_SECTOR_BYTES) {
        err = vhd_file_write(rt, &vhd->file, at + done, zeroes, sizeof zeroes, deadline);
    }
    return err;
}

/* Saves reading it, unless that would cost a commit or memory. */
static void cache_empty_bitmap(struct vhd *vhd, uint32_t block)
{
    struct vhd_bitmap *bitmap = vhd->bitmaps[block % VHD_BITMAPS];
    if (bitmap != NULL && !bitmap->dirty) {
        bitmap->block = block;
        memset(bitmap->bits, 0, vhd->bitmap_bytes);
    }
}

static enum rt_error allocate_busy(struct rt *rt, struct vhd *vhd, uint32_t block, rt_time deadline)
{
    uint64_t at = 0;
    enum rt_error err = RT_OK;
    if (vhd->table[block] != VHD_NO_BLOCK) {
        return RT_OK;
    }
    if (vhd->pending_count >= rt_threshold(rt, RT_THRESHOLD_PENDING_BLOCKS)) {
        err = vhd_commit_busy(rt, vhd, deadline);
    }
    if (err == RT_OK) {
        err = vhd_grow(rt, vhd, &at, deadline);
    }
    /* A bitmap of zeroes is already there, and right where sectors may be a parent's. */
    if (err == RT_OK && vhd->kind == VHD_DYNAMIC) {
        err = vhd_file_write_ones(rt, &vhd->file, at, vhd->bitmap_bytes, deadline);
    } else if (err == RT_OK && vhd->file.is_remote) {
        err = write_empty_bitmap(rt, vhd, at, deadline);
    }
    if (err == RT_OK) {
        RT_ASSERT(rt, vhd->table[block] == VHD_NO_BLOCK); /* B2 */
        RT_ASSERT(rt, vhd->pending_count < VHD_PENDING_MAX);
        RT_ASSERT(rt, at + vhd_stride(vhd) <= vhd_footer_at(vhd));     /* V3 */
        RT_ASSERT(rt, (at + vhd->bitmap_bytes) % VHD_DATA_ALIGN == 0); /* V2 */
        vhd->full[block] = vhd->kind == VHD_DYNAMIC;
        vhd->pending[vhd->pending_count++] = block;
        vhd->table[block] = (uint32_t)(at / VHD_SECTOR_BYTES);
    }
    if (err == RT_OK && vhd->kind == VHD_DIFFERENCING && vhd->file.has_spare_room) {
        cache_empty_bitmap(vhd, block);
    }
    return err;
}

enum rt_error vhd1_allocate(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                            rt_time deadline)
{
    uint32_t block = (uint32_t)(sector / block_sectors(vhd));
    (void)sectors;
    if (vhd->table[block] != VHD_NO_BLOCK) {
        return RT_OK;
    }
    enum rt_error err = take_busy(rt, vhd, deadline);
    if (err == RT_OK) {
        err = allocate_busy(rt, vhd, block, deadline);
        end_busy(rt, vhd);
    }
    return err;
}

/* The header first: with it the copy of the footer fits or the one at the end does, whichever was chosen. */
static enum rt_error settle_blocks(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    struct {
        uint64_t at;
        const uint8_t *bytes;
    } steps[] = {{get_be64(vhd->footer + VHD_FOOTER_HEADER), vhd->header},
                 {vhd_footer_at(vhd), vhd->footer},
                 {0, vhd->footer}};
    enum rt_error err = RT_OK;
    for (uint32_t i = 0; err == RT_OK && i < sizeof steps / sizeof steps[0]; i++) {
        err =
            vhd_file_write(rt, &vhd->file, steps[i].at, steps[i].bytes, VHD_SECTOR_BYTES, deadline);
        if (err == RT_OK) {
            err = vhd_file_flush(rt, &vhd->file, deadline);
        }
    }
    return err;
}

enum rt_error vhd_settle(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    if (!vhd->unsettled) {
        return RT_OK;
    }
    enum rt_error err = take_busy(rt, vhd, deadline);
    if (err != RT_OK) {
        return err;
    }
    if (!vhd->unsettled) { /* another task was faster */
        end_busy(rt, vhd);
        return RT_OK;
    }
    if (vhd->kind == VHD_FIXED) {
        err = vhd_file_end_at(rt, &vhd->file, vhd->bytes, vhd->footer, deadline);
    } else {
        err = settle_blocks(rt, vhd, deadline);
    }
    vhd->unsettled = err != RT_OK;
    end_busy(rt, vhd);
    return err;
}
