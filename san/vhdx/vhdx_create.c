/* san/vhdx/vhdx_create.c - creates an empty disk: log, metadata and table, in this order from 1
 * MiB on. */
#include "san/vhdx/vhdx.h"

#include <string.h>

#define CHILD_BLOCK_BYTES (2u << 20)
#define CHILD_BLOCKS_MAX                                                                           \
    (4u << 20) /* A child with more blocks gets larger blocks, to keep its table short. */

const char *vhdx_wrong_size(uint64_t bytes, uint32_t sector_bytes)
{
    if (bytes == 0 || bytes % sector_bytes != 0) {
        return sector_bytes == 512
                   ? "the size is not a multiple of 512 bytes, or 0"
                   : "the size is not a multiple of its sectors of 4096 bytes, or 0";
    }
    return bytes > VHDX_BYTES_MAX ? "the size is more than 64 TiB, the most that a VHDX can have"
                                  : NULL;
}

static uint32_t usual_block_bytes(const struct vhd_create_options *options)
{
    uint32_t bytes = options->parent != NULL ? CHILD_BLOCK_BYTES : VHDX_BLOCK_BYTES;
    while (bytes < VHDX_BLOCK_BYTES && options->bytes / bytes > CHILD_BLOCKS_MAX) {
        bytes *= 2;
    }
    return bytes;
}

/* Returns the VHDX whose virtual disk identity the new file inherits: the parent of a child, or
 * the original of a copy. Returns NULL for a new disk. */
static const struct vhdx *same_disk(const struct vhd_create_options *options)
{
    const struct vhd *other = options->parent != NULL ? options->parent : options->original;
    return other != NULL && other->driver == &vhdx_driver ? other->state : NULL;
}

/* Derives the metadata from the options. Returns what is wrong with them, or NULL. */
static const char *describe(const struct vhd_create_options *options, const struct vhdx *same,
                            struct vhdx_metadata *out)
{
    *out = (struct vhdx_metadata){.sector_bytes = 512, .physical_sector_bytes = 4096};
    if (same != NULL) {
        *out = same->metadata;
        out->locator = NULL;
    }
    if (same == NULL || options->renews_disk_identifier) {
        vhdx_turn_guid(out->disk_guid, options->identifier);
    }

    uint32_t block = out->block_bytes =
        options->block_bytes != 0 ? options->block_bytes : usual_block_bytes(options);
    out->flags = options->kind == VHD_FIXED          ? VHDX_STAYS_ALLOCATED
                 : options->kind == VHD_DIFFERENCING ? VHDX_HAS_PARENT
                                                     : 0;
    out->bytes = options->bytes;
    out->sector_bytes = options->sector_bytes != 0 ? options->sector_bytes : out->sector_bytes;
    if (options->parent == NULL && out->physical_sector_bytes < out->sector_bytes) {
        out->physical_sector_bytes = out->sector_bytes;
    }

    if ((options->kind == VHD_DIFFERENCING) != (options->parent != NULL)) {
        return "a differencing disk has a parent, and no other has";
    }
    if (out->sector_bytes != 512 && out->sector_bytes != 4096) {
        return "the sector size is not 512 or 4096 bytes";
    }
    if (block < VHDX_MIB || block > VHDX_BLOCK_BYTES_MAX || (block & (block - 1)) != 0) {
        return "the block size is not a power of two from 1 MiB to 256 MiB";
    }
    return vhdx_wrong_size(out->bytes, out->sector_bytes);
}

/* Writes the BAT of a fixed disk, whose blocks follow the table in order. */
RT_BLOCKS static enum rt_error write_fixed_table(struct vhdx *x, uint8_t *buffer, rt_time deadline)
{
    uint32_t count = vhdx_entry_count(x, x->vhd->block_count), step = VHDX_DIRECTORY_BYTES / 8;
    uint64_t at = x->table_region.at + x->table_region.bytes;
    enum rt_error err = RT_OK;
    for (uint32_t first = 0; err == RT_OK && first < count; first += step) {
        for (uint32_t i = 0; i < step; i++) {
            bool is_block = first + i < count && !vhdx_is_bitmap_index(x, first + i);
            vhdx_put64(buffer + (size_t)i * 8, is_block ? at | VHDX_PRESENT : 0);
            at += is_block ? x->vhd->block_bytes : 0;
        }
        err = vhd_file_write(x->rt, &x->vhd->file, x->table_region.at + (uint64_t)first * 8, buffer,
                             VHDX_DIRECTORY_BYTES, deadline);
    }
    RT_ASSERT(x->rt, err != RT_OK || at == x->end);
    return err;
}

/* Writes all structures of a new file. The file identifier comes last, so that an incomplete
 * file is not a valid disk. */
RT_BLOCKS static enum rt_error write_structures(struct vhdx *x, const struct vhdx_items *items,
                                                uint8_t *buffer, rt_time deadline)
{
    struct vhd_file *file = &x->vhd->file;
    enum rt_error err = file->bytes > 0 ? vhd_file_resize(x->rt, file, 0, deadline) : RT_OK;
    err = err != RT_OK ? err : vhd_file_resize(x->rt, file, x->end, deadline);
    vhdx_make_regions(x, buffer);
    for (uint32_t copy = 0; err == RT_OK && copy < 2; copy++) {
        err = vhd_file_write(x->rt, file, VHDX_REGIONS_AT(copy), buffer, VHDX_DIRECTORY_BYTES,
                             deadline);
    }
    err = err != RT_OK ? err
                       : vhd_file_write(x->rt, file, x->metadata_region.at, items->bytes,
                                        items->length, deadline);
    if (err == RT_OK && x->vhd->kind == VHD_FIXED) {
        err = write_fixed_table(x, buffer, deadline);
    }
    err = err != RT_OK ? err : vhdx_store_header(x, deadline);
    memset(buffer, 0, VHDX_PAGE_BYTES);
    vhdx_sign(buffer, "vhdxfile");
    (void)vhd_utf16_put("Orrery", true, buffer + VHDX_CREATOR, VHDX_CREATOR_UNITS);
    return err != RT_OK ? err : vhdx_write_durably(x, 0, buffer, VHDX_PAGE_BYTES, deadline);
}

/* Chooses the GUIDs and region offsets of a new file. */
static void lay_out(struct vhdx *x, const struct vhd_create_options *options, uint32_t items_bytes)
{
    const struct vhd *vhd = x->vhd;
    vhdx_derive(x);
    vhdx_turn_guid(x->header.data_guid, options->identifier);
    vhdx_draw_guid(x, "vhdx file", x->header.file_guid);
    x->header.copy = 1;
    x->header.log = (struct vhdx_span){VHDX_MIB, VHDX_MIB};
    x->metadata_region = (struct vhdx_span){2 * VHDX_MIB, vhdx_round_up(items_bytes, VHDX_MIB)};
    x->table_region.at = x->metadata_region.at + x->metadata_region.bytes;
    x->table_region.bytes =
        vhdx_round_up((uint64_t)vhdx_entry_count(x, vhd->block_count) * 8, VHDX_MIB);
    x->end = x->table_region.at + x->table_region.bytes;
    x->end += vhd->kind == VHD_FIXED ? (uint64_t)vhd->block_count * vhd->block_bytes : 0;
}

enum rt_error vhdx_create(struct rt *rt, const struct vhd_file *file,
                          const struct vhd_create_options *options, char why[VHD_WHY_BYTES],
                          rt_time deadline)
{
    struct {
        struct vhd vhd;
        struct vhdx x;
        uint8_t buffer[VHDX_DIRECTORY_BYTES];
    } *made = rt_alloc(rt, sizeof *made);
    why[0] = 0;
    if (made == NULL) {
        return RT_NO_MEMORY;
    }

    struct vhdx *x = &made->x;
    struct vhdx_items items = {.known = &x->metadata, .of_disk = same_disk(options)};
    made->vhd.file = *file;
    x->rt = rt;
    x->vhd = &made->vhd;

    const char *wrong = describe(options, items.of_disk, &x->metadata);
    vhd_words(why, wrong != NULL ? wrong : "", NULL);
    enum rt_error err = wrong != NULL ? RT_INVALID : RT_OK;
    if (err == RT_OK && options->parent != NULL) {
        err = vhdx_make_locator(rt, options, &x->metadata, why);
    }

    err = err != RT_OK ? err : vhdx_make_metadata(rt, &items, deadline);
    if (err == RT_OK) {
        lay_out(x, options, items.length);
        err = write_structures(x, &items, made->buffer, deadline);
    }

    rt_free(rt, items.bytes);
    rt_free(rt, x->metadata.locator);
    rt_free(rt, made);
    return err;
}
