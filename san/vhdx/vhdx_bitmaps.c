/* san/vhdx/vhdx_bitmaps.c - which sectors of a partly present block are the disk's own.
 *
 * A sector bitmap has 1 MiB, and its first sector is the lowest bit of its first byte. Bitmap
 * pages are read on demand into the direct-mapped cache `bitmaps`. */
#include "san/vhdx/vhdx.h"

#include "rt/basics.h"
#include "rt/thresholds.h"

#define PAGE_BITS (UINT64_C(8) * VHDX_PAGE_BYTES)

static bool bit_of(const struct vhdx_page *page, uint64_t index)
{
    return (page->bytes[index / 8] >> index % 8 & 1) != 0;
}

/* Returns how many consecutive bits from `first` equal `bit`, at most `count`. The range is
 * within the page. */
static uint64_t run_length(const struct vhdx_page *page, uint64_t first, uint64_t count, bool bit)
{
    uint64_t alike = bit ? UINT64_MAX : 0, at = first - first % 64;
    uint64_t others = (vhdx_get64(page->bytes + at / 8) ^ alike) & UINT64_MAX << first % 64;
    while (others == 0 && at + 64 < first + count) {
        at += 64;
        others = vhdx_get64(page->bytes + at / 8) ^ alike;
    }
    at += others != 0 ? (uint64_t)__builtin_ctzll(others) : 64;
    return min_u64(at - first, count);
}

/* Reads a bitmap page into its slot, committing first if the old page is dirty. If that page
 * becomes dirty again during the commit, it stays and the caller retries. The caller holds
 * `writing`. */
RT_BLOCKS static enum rt_error fetch(struct vhdx *x, struct vhdx_page **slot, uint64_t at,
                                     rt_time deadline)
{
    if (*slot == NULL) {
        *slot = rt_alloc(x->rt, sizeof **slot);
    }
    struct vhdx_page *page = *slot;
    if (page == NULL || page->at == at) {
        return page != NULL ? RT_OK : RT_NO_MEMORY;
    }
    enum rt_error err =
        page->is_dirty || x->log.entry != NULL ? vhdx_commit_held(x, deadline) : RT_OK;
    if (err != RT_OK || page->is_dirty) {
        return err;
    }
    page->at = 0;
    err = vhdx_read(x, at, page->bytes, VHDX_PAGE_BYTES, deadline);
    page->at = err == RT_OK ? at : 0;
    return err;
}

/* Finds the bitmap page with the sector's bit. The page is valid until the next call that may
 * block. */
RT_BLOCKS static enum rt_error find_page(struct vhdx *x, uint64_t sector, rt_time deadline,
                                         struct vhdx_page **out)
{
    uint64_t kept = min_u64(VHDX_BITMAP_PAGES, rt_threshold(x->rt, RT_THRESHOLD_BITMAP_PAGES));
    struct vhdx_page **slot = &x->bitmaps[sector / PAGE_BITS % kept];
    uint32_t block = (uint32_t)(sector * x->vhd->sector_bytes / x->vhd->block_bytes);
    uint64_t entry = vhdx_entry(x, vhdx_bitmap_index(x, block));
    uint64_t at = vhdx_offset_of(entry) + sector % VHDX_CHUNK_SECTORS / PAGE_BITS * VHDX_PAGE_BYTES;
    enum rt_error err = RT_OK;
    RT_ASSERT(x->rt, vhdx_state_of(entry) == VHDX_PRESENT);
    while (err == RT_OK && (*slot == NULL || (*slot)->at != at)) {
        err = vhdx_lock(x, &x->writing, deadline);
        if (err == RT_OK) {
            err = fetch(x, slot, at, deadline);
            vhdx_unlock(x, &x->writing);
        }
    }
    *out = *slot;
    return err;
}

enum rt_error vhdx_read_bits(struct vhdx *x, uint64_t sector, uint64_t *count, bool *bit,
                             rt_time deadline)
{
    struct vhdx_page *page = NULL;
    uint64_t first = sector % PAGE_BITS;
    RT_ASSERT(x->rt, *count > 0);
    enum rt_error err = find_page(x, sector, deadline, &page);
    if (err == RT_OK) {
        *bit = bit_of(page, first);
        *count = run_length(page, first, min_u64(*count, PAGE_BITS - first), *bit);
    }
    return err;
}

enum rt_error vhdx_write_bits(struct vhdx *x, uint64_t sector, uint64_t count, bool bit,
                              rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && count > 0) {
        struct vhdx_page *page = NULL;
        uint64_t first = sector % PAGE_BITS, part = min_u64(count, PAGE_BITS - first);
        err = find_page(x, sector, deadline, &page);
        /* Zeroes are logged even if the bits read as zero, because a remote medium may still
         * lose them. */
        if (err == RT_OK && (!bit || run_length(page, first, part, true) < part)) {
            if (!vhdx_may_change(x, page)) {
                err = vhdx_commit(x, deadline);
                continue;
            }
            for (uint64_t i = first; i < first + part; i++) {
                page->bytes[i / 8] ^= (uint8_t)((bit_of(page, i) != bit) << i % 8);
            }
            vhdx_make_dirty(x, page);
        }
        sector += part;
        count -= part;
    }
    return err;
}

void vhdx_forget_bitmaps(struct vhdx *x)
{
    for (uint32_t i = 0; i < VHDX_BITMAP_PAGES; i++) {
        RT_ASSERT(x->rt, x->bitmaps[i] == NULL || !x->bitmaps[i]->is_dirty);
        rt_free(x->rt, x->bitmaps[i]);
        x->bitmaps[i] = NULL;
    }
}
