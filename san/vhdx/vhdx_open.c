/* san/vhdx/vhdx_open.c - opens, checks and repairs VHDX files, and defines the driver. */
#include "san/vhdx/vhdx.h"

#include "rt/basics.h"

#include <string.h>

void vhdx_derive(struct vhdx *x)
{
    const struct vhdx_metadata *metadata = &x->metadata;
    struct vhd *vhd = x->vhd;
    vhd->kind = (metadata->flags & VHDX_HAS_PARENT) != 0        ? VHD_DIFFERENCING
                : (metadata->flags & VHDX_STAYS_ALLOCATED) != 0 ? VHD_FIXED
                                                                : VHD_DYNAMIC;
    vhd->bytes = metadata->bytes;
    vhd->sector_bytes = metadata->sector_bytes;
    vhd->physical_sector_bytes =
        (uint32_t)max_u64(metadata->physical_sector_bytes, metadata->sector_bytes);
    vhd->block_bytes = metadata->block_bytes;
    vhd->block_count = (uint32_t)vhd_blocks_of(metadata->bytes, metadata->block_bytes);
    x->chunk_blocks =
        (uint32_t)(VHDX_CHUNK_SECTORS * metadata->sector_bytes / metadata->block_bytes);
}

/* ---- opening and closing ---- */

/* Checks the file's signature and size, and reads its creator from `first`, the start of the file.
 * Returns RT_INVALID after reporting a defect. */
static enum rt_error load_identifier(struct vhdx *x, const uint8_t *first,
                                     struct vhd_findings *findings)
{
    const struct vhd_subject file = vhdx_subject(findings, "file", 0);
    uint64_t bytes = x->vhd->file.bytes;
    if (memcmp(first, "vhdxfile", 8) != 0) {
        vhd_find_fault(&file, 0, "has the headers of a VHDX, but does not begin with 'vhdxfile'",
                       NULL);
        return RT_INVALID;
    }
    if (bytes < VHDX_MIB || bytes > VHDX_FILE_BYTES_MAX) {
        vhd_find_fault(&file, 0,
                       bytes < VHDX_MIB ? "ends after # bytes, within the headers of a VHDX"
                                        : "has # bytes; the limit for a VHDX is 128 TiB",
                       &bytes);
        return RT_INVALID;
    }
    /* The creator is only displayed, so its longest valid prefix that fits is used. */
    uint32_t units = sizeof x->creator - 1;
    while (!vhd_utf16_get(first + VHDX_CREATOR, units, true, x->creator, sizeof x->creator)) {
        units--;
    }
    return RT_OK;
}

/* Reads and validates all structures of the file. The log comes right after the headers, because
 * it may change any other structure (2.3.3). */
RT_BLOCKS static enum rt_error read_structures(struct vhd *vhd, struct rt *rt,
                                               const struct vhd_ends *ends, bool is_damaged,
                                               struct vhd_findings *findings, rt_time deadline)
{
    struct vhdx *x = vhd->state = rt_alloc(rt, sizeof *x);
    if (x == NULL) {
        return RT_NO_MEMORY;
    }
    x->rt = rt;
    x->vhd = vhd;
    enum rt_error err = load_identifier(x, ends->first, findings);
    err = err != RT_OK ? err : vhdx_load_header(x, findings, deadline);
    err = err != RT_OK ? err : vhdx_load_log(x, is_damaged, findings, deadline);
    err = err != RT_OK ? err : vhdx_load_regions(x, findings, deadline);
    err = err != RT_OK ? err : vhdx_load_metadata(x, findings, deadline);
    if (err != RT_OK) {
        return err;
    }
    vhdx_derive(x);
    err = vhdx_load_table(x, findings, deadline);
    return err != RT_OK ? err : vhdx_judge_space(x, findings);
}

static enum rt_error load(struct rt *rt, struct vhd *vhd, const struct vhd_ends *ends,
                          bool is_damaged, struct vhd_findings *findings, rt_time deadline)
{
    vhd->file.medium.info.read_only |= is_damaged;
    return read_structures(vhd, rt, ends, is_damaged, findings, deadline);
}

/* Frees the driver's state of a file, if any. Dirty pages are discarded without being written. */
static void unload(struct rt *rt, struct vhd *vhd)
{
    struct vhdx *x = vhd->state;
    if (x == NULL) {
        return;
    }
    for (uint32_t i = 0; i < x->log.dirty_count; i++) {
        RT_ASSERT(rt, !x->log.dirty[i]->is_loose);
        x->log.dirty[i]->is_dirty = false;
    }
    vhdx_forget_bitmaps(x);
    for (uint32_t i = 0; i < x->table_pages; i++) {
        rt_free(rt, x->table[i]);
    }
    rt_free(rt, x->table);
    rt_free(rt, x->fills);
    rt_free(rt, x->other_regions);
    rt_free(rt, x->metadata.locator);
    rt_free(rt, x->replay.updates);
    rt_free(rt, x->replay.log);
    rt_free(rt, x->log.entry);
    rt_free(rt, x);
}

static void info(const struct vhd *vhd, struct vhd_info *out)
{
    const struct vhdx *x = vhd->state;
    bool relative = false;
    vhdx_turn_guid(out->identifier, x->header.data_guid);
    vhdx_turn_guid(out->parent_identifier, x->linkages[0]);
    vhdx_turn_guid(out->disk_identifier, x->metadata.disk_guid);
    memcpy(out->creator, x->creator, sizeof out->creator);
    out->log_entries = x->replay.entries;
    out->data_alignment = VHDX_MIB;
    for (uint32_t index = vhdx_next_entry(x, 0); index != UINT32_MAX;
         index = vhdx_next_entry(x, index + 1)) {
        out->allocated_blocks +=
            vhdx_has_data(vhdx_entry(x, index)) && !vhdx_is_bitmap_index(x, index);
    }
    if (vhdx_parent_path(x->rt, vhd, 0, out->parent_name, sizeof out->parent_name, &relative, 0) !=
        RT_OK) {
        out->parent_name[0] = 0;
    }
}

static enum rt_error commit(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    (void)rt;
    return vhdx_commit(vhd->state, deadline);
}

static enum rt_error write_back(struct rt *rt, struct vhd *vhd, rt_time deadline)
{
    (void)rt;
    return vhdx_empty_log(vhd->state, deadline);
}

/* Opens the file and reconnects it. The open works even after a crash, because the log keeps a
 * locator from being torn. */
static enum rt_error rewrite_header(struct rt *rt, const struct vhd_file *file,
                                    const struct vhd_create_options *options, rt_time deadline)
{
    char why[VHD_WHY_BYTES];
    struct vhd *vhd = NULL;
    enum rt_error err = vhd_open(rt, file, NULL, &vhd, why, deadline);
    if (err == RT_OK) {
        err = vhd_reconnect(rt, vhd, options, why, deadline);
        vhd_abandon(rt, vhd);
    }
    return err;
}

/* ---- checking ---- */

/* Repairs the file: vhdx_touch replays the log and writes both headers, and then both region
 * tables are rewritten. */
RT_BLOCKS static enum rt_error mend(struct vhdx *x, rt_time deadline)
{
    enum rt_error err = vhdx_touch(x, VHDX_CHANGES_FILE, deadline);
    err = err != RT_OK ? err : vhdx_store_regions(x, x->table_region, deadline);
    return err != RT_OK ? err : vhdx_empty_log(x, deadline);
}

/* Checks a file, and optionally repairs it. An unreplayed log is not damage, but a repair
 * replays it for other readers. */
static enum rt_error check(struct rt *rt, const struct vhd_file *file, bool repair,
                           void (*found)(void *context, const struct vhd_damage *damage),
                           void *context, rt_time deadline)
{
    struct vhd_findings findings = {.found = found, .context = context};
    struct vhd_ends ends;
    struct vhd *vhd = NULL;
    enum rt_error err = vhd_new(rt, file, &vhd);
    if (err != RT_OK) {
        return err;
    }
    err = vhd_recognise(rt, file, &ends, &vhd->driver, deadline);
    err = err != RT_OK ? err : read_structures(vhd, rt, &ends, true, &findings, deadline);
    struct vhdx *x = vhd->state;
    bool opens = err == RT_OK;
    bool mends = opens && repair && !file->medium.info.read_only &&
                 (x->flaw_count > 0 || x->replay.entries > 0);
    if (mends) {
        err = mend(x, deadline);
    }
    for (uint32_t i = 0; x != NULL && i < x->flaw_count; i++) {
        x->flaws[i].repairable = opens;
        x->flaws[i].repaired = mends && err == RT_OK;
        found(context, &x->flaws[i]);
    }
    vhd_free(rt, vhd);
    return findings.count > 0 && err == RT_INVALID ? RT_OK : err;
}

const struct vhd_driver vhdx_driver = {
    .format = VHD_FORMAT_VHDX,
    .create = vhdx_create,
    .rewrite_header = rewrite_header,
    .check = check,
    .load = load,
    .unload = unload,
    .info = info,
    .judge_parent = vhdx_judge_parent,
    .parent_path = vhdx_parent_path,
    .begin_merge = vhdx_begin_merge,
    .look = vhdx_look,
    .place_of = vhdx_place_of,
    .has_block = vhdx_has_block,
    .is_pending = vhdx_is_pending,
    .allocate = vhdx_allocate,
    .mark = vhdx_mark,
    .drop = vhdx_drop,
    .commit = commit,
    .write_back = write_back,
    .resize = vhdx_resize,
    .compact = vhdx_compact,
    .claim = vhdx_claim,
    .reconnect = vhdx_reconnect,
    .disown_spare_room = vhdx_disown_spare_room,
};
