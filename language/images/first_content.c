#include "language/images/first_content.h"

#include "language/images/image_reader.h"

#include <string.h>

#define SECTOR_BYTES 512u

/* Maps `count` pages of the disk, starting at `first`, to their place in the file, and fills
 * them with consecutive patterns starting at `base`. If blocks have bitmaps, full bitmaps go
 * between the blocks. */
static void lay_out(struct extent_map *file_pages, const struct vhd_claim *claim, uint64_t first,
                    uint64_t count, struct page base)
{
    /* The pages before `first` in its block. */
    uint64_t before = first - claim->offset / PAGE_BYTES;
    struct extent extent = {.first = claim->file_offset / PAGE_BYTES + before,
                            .count = count,
                            .shape = EXTENT_RUN,
                            .page = base};
    if (claim->bitmap_bytes > 0 && count > 0) {
        uint8_t gap[PAGE_BYTES] = {0};
        memset(gap + PAGE_BYTES - claim->bitmap_bytes, 0xff, claim->bitmap_bytes);
        extent.shape = EXTENT_STRIPES;
        extent.stripe_pages = claim->block_bytes / PAGE_BYTES;
        extent.count += (before + count - 1) / extent.stripe_pages;
        extent.page.v -= before;
        extent.skipped = 1 + before;
        extent.gap = page_literal(file_pages->pool, gap, PAGE_BYTES);
    }
    extent_map_set(file_pages, extent);
    page_unref(file_pages->pool, extent.gap);
}

/* Lays out the `used` pages, and then overwrites the first `stale_pages` of them with other
 * patterns. */
static void lay_out_used(struct extent_map *file_pages, const struct vhd_claim *claim,
                         const struct first_content *content)
{
    const struct block_fill *used = &content->used;
    lay_out(file_pages, claim, used->first, used->count, used->base);
    lay_out(file_pages, claim, used->first, content->stale_pages,
            (struct page){used->base.v + used->count});
}

enum rt_error first_content_place_used(struct rt *rt, struct vhd *vhd,
                                       const struct first_content *content,
                                       struct extent_map *file_pages)
{
    struct vhd_info info;
    struct vhd_extent extent = {0};
    struct vhd_claim claim = {.offset = content->used.first * PAGE_BYTES};
    enum rt_error err = RT_OK;
    if (content->used.count == 0) {
        return RT_OK;
    }
    vhd_info(vhd, &info);
    if (info.kind == VHD_FIXED) { /* A new fixed disk has its blocks in order. */
        err = vhd_extent(rt, vhd, claim.offset, &extent, RT_FOREVER);
        claim.file_offset = extent.file_offset;
    } else {
        err = vhd_claim_from(rt, vhd, claim.offset, &claim, RT_FOREVER);
    }
    if (err == RT_OK) {
        SIM_ASSERT(claim.file_offset % PAGE_BYTES == 0);
        lay_out_used(file_pages, &claim, content);
    }
    return err;
}

static enum rt_error write_image(struct rt *rt, struct scsi_medium medium,
                                 const struct first_content *content)
{
    struct image_reader reader;
    uint8_t bytes[PAGE_BYTES];
    enum rt_error err = RT_OK;
    if (content->image.bytes == NULL) {
        return RT_OK;
    }
    bool is_open = image_reader_open(&reader, content->image);
    SIM_ASSERT(is_open);
    for (uint64_t at; err == RT_OK && image_reader_next(&reader, &at, bytes);) {
        struct rt_slice slice = {.bytes = bytes, .length = PAGE_BYTES};
        struct rt_disk_request request = {.op = RT_DISK_WRITE,
                                          .sector = at / SECTOR_BYTES,
                                          .sectors = PAGE_BYTES / SECTOR_BYTES,
                                          .slices = {&slice, 1, 1}};
        err = medium.run(rt, medium.context, &request, RT_FOREVER);
    }
    image_reader_close(&reader);
    return err;
}

enum rt_error first_content_write_image(struct rt *rt, struct vhd *vhd,
                                        const struct first_content *content)
{
    return write_image(rt, vhd_medium(vhd), content);
}

enum rt_error first_content_fill_area(struct memory_disk *area, struct storage_vhd_shape shape,
                                      const struct first_content *content)
{
    struct offline_node node = offline_node_of(area->pages.pool);
    const struct scsi_medium medium = memory_disk_medium(area);
    struct storage_vhd *file = NULL;
    struct extent_map file_pages;
    if (shape.kind == 0) {
        lay_out_used(&area->pages, &(struct vhd_claim){0}, content);
        return write_image(&node.rt, medium, content);
    }
    enum rt_error err = storage_vhd_open(&node.rt, &medium, false, shape, RT_FOREVER, &file);
    if (err != RT_OK) {
        return err;
    }
    extent_map_init(&file_pages, area->pages.pool);
    err = first_content_place_used(&node.rt, storage_vhd_disk(file), content, &file_pages);
    extent_map_overlay(&area->pages, 1, &file_pages, 0, memory_disk_page_count(area) - 1);
    extent_map_close(&file_pages);
    if (err == RT_OK) {
        err = first_content_write_image(&node.rt, storage_vhd_disk(file), content);
    }
    if (err == RT_OK) {
        err = storage_vhd_settle(&node.rt, file, RT_FOREVER);
    }
    storage_vhd_close(&node.rt, file);
    return err;
}
