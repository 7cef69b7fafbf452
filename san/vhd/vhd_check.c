/* Looks for damage, structure by structure; what is mended is mended before it is told.
 *
 *     copy of the footer ─► header ─► table ─► where blocks are ─► footer at the end ─► bitmaps ─► space that nobody uses
 *
 * What can be known without guessing: a footer from its copy; fields that have one value only; the file's end from the last thing in it;
 * that space which no table names is nobody's (V3). Where the table itself is damaged nothing is written any more. */
#include "san/vhd/vhd_disk.h"

#include <string.h>

#define TAIL_BYTES (1u << 20) /* searched for the footer of a fixed disk */

struct check {
    struct rt *rt;
    bool repair;
    struct vhd_findings findings;
    struct vhd *vhd;
    uint8_t first[VHD_SECTOR_BYTES], last[VHD_SECTOR_BYTES];
    rt_time deadline;
};

static struct vhd_subject subject_of(struct check *check, const char *name, uint64_t offset,
                                     bool repairable)
{
    return (struct vhd_subject){.findings = &check->findings,
                                .name = name,
                                .offset = offset,
                                .repairable = repairable,
                                .repaired = repairable && check->repair};
}

/* The file's end: `footer` at `at`, and nothing behind it. */
static enum rt_error mend_end(struct check *check, const uint8_t *footer, uint64_t at)
{
    return vhd_file_end_at(check->rt, &check->vhd->file, at, footer, check->deadline);
}

/* ---- fixed ---------------------------------------------------------------------------------------------------------------------------------------------- */

static bool is_fixed_footer_at(const uint8_t *sector, uint64_t at)
{
    return vhd_is_good_footer(sector) && get_be32(sector + VHD_FOOTER_KIND) == VHD_FIXED &&
           get_be64(sector + VHD_FOOTER_BYTES_NOW) == at;
}

/* A footer that says itself where it is, with something behind it. */
static enum rt_error find_fixed_footer(struct check *check, uint8_t footer[VHD_FOOTER_BYTES],
                                       uint64_t *at)
{
    const struct vhd_file *file = &check->vhd->file;
    uint64_t end = file->bytes - file->bytes % VHD_SECTOR_BYTES;
    uint32_t length = end < TAIL_BYTES ? (uint32_t)end : TAIL_BYTES;
    uint8_t *tail = rt_alloc(check->rt, length);
    enum rt_error err =
        tail == NULL ? RT_NO_MEMORY
                     : vhd_file_read(check->rt, file, end - length, tail, length, check->deadline);
    bool found = false;
    for (uint32_t i = length; err == RT_OK && !found && i > 0; i -= VHD_SECTOR_BYTES) {
        *at = end - length + i - VHD_SECTOR_BYTES;
        memcpy(footer, tail + i - VHD_SECTOR_BYTES, VHD_FOOTER_BYTES);
        found = is_fixed_footer_at(footer, *at);
    }
    rt_free(check->rt, tail);
    if (err != RT_OK || found) {
        return err;
    }
    return vhd_find_old_footer(check->rt, file, footer, at, check->deadline);
}

static enum rt_error check_fixed(struct check *check)
{
    uint8_t footer[VHD_FOOTER_BYTES];
    uint64_t at = 0, bytes = check->vhd->file.bytes;
    if (bytes % VHD_SECTOR_BYTES == 0 &&
        is_fixed_footer_at(check->last, bytes - VHD_FOOTER_BYTES)) {
        return RT_OK;
    }
    bool was_resizing = false;
    enum rt_error err =
        vhd_was_resizing(check->rt, &check->vhd->file, check->last, &was_resizing, check->deadline);
    if (was_resizing) {
        memcpy(footer, check->last, sizeof footer);
        at = get_be64(footer + VHD_FOOTER_BYTES_NOW);
    } else if (err == RT_OK) {
        err = find_fixed_footer(check, footer, &at);
    }
    if (err == RT_NOT_FOUND) {
        struct vhd_subject last =
            subject_of(check, "footer", vhd_footer_at(check->vhd) / VHD_SECTOR_BYTES * 512, false);
        uint64_t size = get_be64(check->last + VHD_FOOTER_BYTES_NOW);
        if (vhd_judge_footer(&last, check->last)) {
            vhd_find_fault(&last, VHD_FOOTER_BYTES_NOW,
                           "current size is # bytes, and # bytes are before the footer",
                           VHD_VALUES(size, last.offset));
        }
        return RT_OK;
    }
    if (err == RT_OK) {
        struct vhd_subject found = subject_of(check, "footer", at, true);
        uint64_t behind = bytes - at - VHD_FOOTER_BYTES;
        err = check->repair ? mend_end(check, footer, at) : RT_OK;
        if (err == RT_OK) {
            vhd_find_fault(&found, 0, "# bytes are behind it, which are no part of the disk",
                           &behind);
        }
    }
    return err;
}

/* ---- footer and header of a disk in blocks ---------------------------------------------------------------------------------------------------------------------- */

/* Chooses the footer to go on with: the copy, if it is good. False: there is none. */
static enum rt_error check_copy(struct check *check, bool *usable)
{
    bool good = vhd_is_good_footer(check->first), other = vhd_is_good_footer(check->last);
    struct vhd_subject copy = subject_of(check, "copy of the footer", 0, other);
    struct vhd *vhd = check->vhd;
    enum rt_error err = RT_OK;
    *usable = good || other;
    memcpy(vhd->footer, good ? check->first : check->last, VHD_FOOTER_BYTES);
    if (!good && other && check->repair) {
        err = vhd_file_write(check->rt, &vhd->file, 0, check->last, VHD_FOOTER_BYTES,
                             check->deadline);
    }
    if (!good && err == RT_OK) {
        vhd_judge_footer(&copy, check->first);
    }
    if (!good && !other) {
        struct vhd_subject footer = subject_of(
            check, "footer", vhd_footer_at(vhd) / VHD_SECTOR_BYTES * VHD_SECTOR_BYTES, false);
        vhd_judge_footer(&footer, check->last);
    }
    return err;
}

/* Fields that can have one value only. */
static void mend_header(uint8_t header[VHD_HEADER_BYTES])
{
    if (vhd_checksum(header, VHD_HEADER_BYTES, VHD_HEADER_CHECKSUM) !=
        get_be32(header + VHD_HEADER_CHECKSUM)) {
        return; /* who knows which field is wrong */
    }
    put_be64(header + VHD_HEADER_NEXT, VHD_NOWHERE);
    vhd_header_seal(header);
}

static bool judge_header(const struct vhd_subject *subject, const struct vhd *vhd,
                         const uint8_t *header)
{
    uint32_t before = subject->findings->count;
    uint64_t bytes = get_be64(vhd->footer + VHD_FOOTER_BYTES_NOW);
    uint64_t block = get_be32(header + VHD_HEADER_BLOCK_BYTES);
    uint64_t entries = get_be32(header + VHD_HEADER_ENTRIES);
    if (vhd_judge_header(subject, header, vhd->file.bytes) || block > 0) {
        uint64_t wanted = vhd_blocks_of(bytes, (uint32_t)block);
        if (memcmp(header, "cxsparse", 8) == 0 && entries < wanted) {
            vhd_find_fault(subject, VHD_HEADER_ENTRIES,
                           "the table has # entries; a disk of # bytes in blocks of # takes #",
                           VHD_VALUES(entries, bytes, block, wanted));
        }
    }
    return subject->findings->count == before;
}

static void ignore(void *context, const struct vhd_damage *damage)
{
    (void)context, (void)damage;
}

/* A crash during a resize left the footers with different sizes: the one that fits the header counts. */
static enum rt_error check_size(struct check *check)
{
    struct vhd *vhd = check->vhd;
    uint32_t block = get_be32(vhd->header + VHD_HEADER_BLOCK_BYTES);
    uint32_t entries = get_be32(vhd->header + VHD_HEADER_ENTRIES);
    if (block == 0 || !vhd_is_good_footer(check->last) ||
        !vhd_differ_in_size_only(vhd->footer, check->last) ||
        vhd_blocks_of(get_be64(vhd->footer + VHD_FOOTER_BYTES_NOW), block) == entries ||
        vhd_blocks_of(get_be64(check->last + VHD_FOOTER_BYTES_NOW), block) != entries) {
        return RT_OK;
    }
    memcpy(vhd->footer, check->last, VHD_FOOTER_BYTES);
    enum rt_error err = check->repair ? vhd_file_write(check->rt, &vhd->file, 0, check->last,
                                                       VHD_FOOTER_BYTES, check->deadline)
                                      : RT_OK;
    if (err == RT_OK) {
        struct vhd_subject copy = subject_of(check, "copy of the footer", 0, true);
        vhd_find_fault(&copy, VHD_FOOTER_BYTES_NOW,
                       "its size is not the one of the footer: a resize was interrupted", NULL);
    }
    return err;
}

static enum rt_error check_header(struct check *check, bool *usable)
{
    struct vhd *vhd = check->vhd;
    uint64_t at = get_be64(vhd->footer + VHD_FOOTER_HEADER);
    struct vhd_findings silent = {.found = ignore};
    struct vhd_subject unheard = {.findings = &silent, .name = ""};
    uint8_t mended[VHD_HEADER_BYTES];
    *usable = false;
    if (at > vhd->file.bytes || vhd->file.bytes - at < VHD_HEADER_BYTES) {
        struct vhd_subject copy = subject_of(check, "copy of the footer", 0, false);
        vhd_find_fault(&copy, VHD_FOOTER_HEADER,
                       "the header would be at $, beyond the end of the file", &at);
        return RT_OK;
    }
    enum rt_error err =
        vhd_file_read(check->rt, &vhd->file, at, vhd->header, VHD_HEADER_BYTES, check->deadline);
    if (err != RT_OK) {
        return err;
    }
    err = check_size(check);
    if (err != RT_OK) {
        return err;
    }
    memcpy(mended, vhd->header, sizeof mended);
    if (!judge_header(&unheard, vhd, mended)) {
        mend_header(mended);
    }
    *usable = judge_header(&unheard, vhd, mended);
    struct vhd_subject header = subject_of(check, "dynamic disk header", at, *usable);
    if (*usable && check->repair && memcmp(mended, vhd->header, sizeof mended) != 0) {
        err = vhd_file_write(check->rt, &vhd->file, at, mended, sizeof mended, check->deadline);
    }
    if (err == RT_OK) {
        judge_header(&header, vhd, vhd->header);
        memcpy(vhd->header, mended, sizeof mended);
    }
    return err;
}

/* ---- the table, and where blocks are ---------------------------------------------------------------------------------------------------------------------------------- */

static void check_overlaps(struct check *check, const uint64_t *regions, uint32_t count)
{
    struct vhd_subject file = subject_of(check, "block", 0, false);
    uint64_t end = 0, before = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t at = vhd_region_at(regions[i]), number = vhd_region_number(regions[i]);
        if (at < end && number < VHD_REGION_COPY) {
            file.offset = at;
            vhd_find_fault(&file, 0,
                           before < VHD_REGION_COPY
                               ? "block # begins within block #, and both are in the table"
                               : "block # begins within a structure of the file",
                           VHD_VALUES(number, before));
        } else if (at < end) {
            file.offset = at;
            vhd_find_fault(&file, 0, "a structure of the file begins where # bytes are in use",
                           VHD_VALUES(end - at));
        }
        if (vhd_region_end(check->vhd, regions[i]) > end) {
            end = vhd_region_end(check->vhd, regions[i]);
            before = number;
        }
    }
}

/* ---- the footer at the end -------------------------------------------------------------------------------------------------------------------------------------------------- */

/* `end`: of the last thing before it. */
static enum rt_error check_last(struct check *check, uint64_t end)
{
    struct vhd *vhd = check->vhd;
    uint64_t bytes = vhd->file.bytes, at = (bytes - VHD_FOOTER_BYTES) / 512 * 512;
    uint8_t there[VHD_FOOTER_BYTES] = {0};
    struct vhd_subject footer = subject_of(check, "footer", at, true);
    bool whole = bytes % VHD_SECTOR_BYTES == 0, good = vhd_is_good_footer(check->last);
    if (whole && memcmp(check->last, vhd->footer, VHD_FOOTER_BYTES) == 0) {
        return RT_OK;
    }
    if (whole && good && !vhd_differ_in_size_only(check->last, vhd->footer)) {
        footer.repairable = footer.repaired = false;
        vhd_find_fault(&footer, 0, "is good, and not the same as its good copy", NULL);
        return RT_OK;
    }
    enum rt_error err = RT_OK;
    if (end + VHD_FOOTER_BYTES < bytes) {
        err = vhd_file_read(check->rt, &vhd->file, end, there, sizeof there, check->deadline);
    }
    if (err == RT_OK && check->repair) {
        err = mend_end(check, vhd->footer, end);
    }
    if (err != RT_OK) {
        return err;
    }
    if (memcmp(there, vhd->footer, VHD_FOOTER_BYTES) == 0) {
        footer.offset = end;
        vhd_find_fault(&footer, 0, "# bytes are behind it, which are no part of the disk",
                       VHD_VALUES(bytes - end - VHD_FOOTER_BYTES));
    } else if (vhd_judge_footer(&footer, check->last)) {
        vhd_find_fault(&footer, VHD_FOOTER_BYTES_NOW,
                       "its size is not the one of its copy: a resize was interrupted", NULL);
    }
    return RT_OK;
}

/* ---- bitmaps ----------------------------------------------------------------------------------------------------------------------------------------------------------------- */

/* Sectors that a disk without a parent does not call its own are zero, and readers that look at bitmaps and those that do not agree. */
static enum rt_error check_bitmap(struct check *check, uint32_t block)
{
    struct vhd *vhd = check->vhd;
    uint64_t in_block = vhd->block_bytes / VHD_SECTOR_BYTES, first = block * in_block;
    uint64_t end = vhd->bytes / VHD_SECTOR_BYTES, data_at = vhd_bitmap_at(vhd, block);
    struct vhd_subject bitmap = subject_of(check, "block bitmap", data_at, false);
    data_at += vhd->bitmap_bytes;
    end = end < first + in_block ? end : first + in_block;
    for (uint64_t at = first; at < end;) {
        struct vhd_piece piece;
        enum rt_error err = vhd_find(check->rt, vhd, at, end - at, &piece, check->deadline);
        uint64_t length = piece.sectors * VHD_SECTOR_BYTES, data = length;
        if (err == RT_OK && piece.holder == NULL) {
            err =
                vhd_file_find_data(check->rt, &vhd->file, data_at + (at - first) * VHD_SECTOR_BYTES,
                                   length, &data, check->deadline);
        }
        if (err != RT_OK) {
            return err;
        }
        if (data < length) {
            vhd_find_fault(&bitmap, (uint32_t)((at - first) / 8),
                           "a sector of block # holds data, but counts as never written",
                           VHD_VALUES(block));
            return RT_OK;
        }
        at += piece.sectors;
    }
    return RT_OK;
}

/* ---- space that nobody uses ------------------------------------------------------------------------------------------------------------------------------------------------------ */

/* A file that has grown ahead of need has zeroes between an old footer and its last one. */
static bool is_spare_room(const struct check *check, uint64_t from, uint64_t to)
{
    uint64_t found = 0;
    from += VHD_FOOTER_BYTES;
    return vhd_file_find_data(check->rt, &check->vhd->file, from, to - from, &found,
                              check->deadline) == RT_OK &&
           found == to - from;
}

static enum rt_error check_space(struct check *check, const uint64_t *regions, uint32_t count,
                                 uint64_t file_end)
{
    uint64_t end = 0, lost = 0, first = 0;
    for (uint32_t i = 0; i <= count; i++) {
        uint64_t at = i < count ? vhd_region_at(regions[i]) : file_end;
        /* Less than a block takes is nobody's loss. */
        if (vhd_place(end, check->vhd->bitmap_bytes) + vhd_stride(check->vhd) <= at &&
            (i < count || !is_spare_room(check, end, at))) {
            first = lost == 0 ? end : first;
            lost += at - end;
        }
        if (i < count && vhd_region_end(check->vhd, regions[i]) > end) {
            end = vhd_region_end(check->vhd, regions[i]);
        }
    }
    if (lost == 0) {
        return RT_OK;
    }
    enum rt_error err = check->repair ? vhd_pack(check->rt, check->vhd, check->deadline) : RT_OK;
    if (err == RT_OK) {
        struct vhd_subject file = subject_of(check, "file", first, true);
        vhd_find_fault(&file, 0, "# bytes, the first of them here, are in no block's use", &lost);
    }
    return err;
}

/* ---- all of it ------------------------------------------------------------------------------------------------------------------------------------------------------------------------ */

/* Each block has its own place: now what is in the places counts. `regions` are in the file's order, the last thing ends at `end`. */
static enum rt_error check_places(struct check *check, const uint64_t *regions, uint32_t count,
                                  uint64_t end)
{
    struct vhd *vhd = check->vhd;
    uint32_t before = check->findings.count;
    enum rt_error err = check_last(check, end);
    /* What is behind the last thing was told with the footer, if that is not where it should be. */
    /* Room before the footer is no damage: some writers grow a file ahead of need. */
    uint64_t file_end = check->repair && check->findings.count == before ? vhd_footer_at(vhd) : end;
    for (uint32_t i = 0; err == RT_OK && vhd->kind == VHD_DYNAMIC && i < vhd->block_count; i++) {
        err = vhd->table[i] != VHD_NO_BLOCK ? check_bitmap(check, i) : RT_OK;
    }
    return err == RT_OK ? check_space(check, regions, count, file_end) : err;
}

static enum rt_error check_contents(struct check *check)
{
    struct vhd *vhd = check->vhd;
    uint32_t count, before = check->findings.count;
    uint64_t *regions = vhd_regions(check->rt, vhd, &count), end = 0;
    if (regions == NULL) {
        return RT_NO_MEMORY;
    }
    for (uint32_t i = 0; i < count; i++) {
        uint64_t region_end = vhd_region_end(vhd, regions[i]);
        end = region_end > end ? region_end : end;
    }
    check_overlaps(check, regions, count);
    enum rt_error err =
        check->findings.count == before ? check_places(check, regions, count, end) : RT_OK;
    rt_free(check->rt, regions);
    return err;
}

static enum rt_error check_blocks(struct check *check)
{
    struct vhd *vhd = check->vhd;
    bool usable;
    enum rt_error err = check_copy(check, &usable);
    if (err == RT_OK && usable) {
        err = check_header(check, &usable);
    }
    if (err != RT_OK || !usable) {
        return err;
    }
    vhd->kind = (enum vhd_kind)get_be32(vhd->footer + VHD_FOOTER_KIND);
    vhd->bytes = get_be64(vhd->footer + VHD_FOOTER_BYTES_NOW);
    vhd->block_bytes = get_be32(vhd->header + VHD_HEADER_BLOCK_BYTES);
    vhd->bitmap_bytes = vhd_bitmap_bytes(vhd->block_bytes);
    vhd->block_count = (uint32_t)vhd_blocks_of(vhd->bytes, vhd->block_bytes);
    /* Where the footer is missing, the table and the blocks may reach to the end of the last whole sector. */
    uint64_t bytes = vhd->file.bytes;
    if (!vhd_is_good_footer(check->last)) {
        vhd->file.bytes = bytes - bytes % VHD_SECTOR_BYTES + VHD_FOOTER_BYTES;
    }
    err = vhd_load_table(check->rt, vhd, &check->findings, check->deadline);
    vhd->file.bytes = bytes;
    if (err != RT_OK) {
        return err == RT_INVALID ? RT_OK : err;
    }
    return check_contents(check);
}

static enum rt_error check_file(struct check *check)
{
    struct vhd *vhd = check->vhd;
    uint64_t bytes = vhd->file.bytes, last = bytes / VHD_SECTOR_BYTES * VHD_SECTOR_BYTES;
    if (bytes < VHD_FOOTER_BYTES) {
        struct vhd_subject file = subject_of(check, "file", 0, false);
        vhd_find_fault(&file, 0, "# bytes are too few for a footer", &bytes);
        return RT_OK;
    }
    enum rt_error err = vhd_file_read(check->rt, &vhd->file, last - VHD_SECTOR_BYTES, check->last,
                                      VHD_SECTOR_BYTES, check->deadline);
    if (err == RT_OK) {
        err = vhd_file_read(check->rt, &vhd->file, 0, check->first, VHD_SECTOR_BYTES,
                            check->deadline);
    }
    if (err != RT_OK) {
        return err;
    }
    bool last_is_fixed = is_fixed_footer_at(check->last, last - VHD_SECTOR_BYTES);
    bool in_blocks =
        memcmp(check->first, "conectix", 8) == 0 ||
        (vhd_is_good_footer(check->last) && get_be32(check->last + VHD_FOOTER_KIND) != VHD_FIXED);
    return in_blocks && !last_is_fixed ? check_blocks(check) : check_fixed(check);
}

enum rt_error vhd1_check(struct rt *rt, const struct vhd_file *file, bool repair,
                         void (*found)(void *context, const struct vhd_damage *damage),
                         void *context, rt_time deadline)
{
    struct check *check = rt_alloc(rt, sizeof *check);
    if (check == NULL) {
        return RT_NO_MEMORY;
    }
    *check = (struct check){.rt = rt,
                            .repair = repair && !file->medium.info.read_only,
                            .findings = {.found = found, .context = context},
                            .deadline = deadline};
    enum rt_error err = vhd_new(rt, file, &check->vhd);
    if (err == RT_OK) {
        err = check_file(check);
        if (err == RT_OK && check->repair && check->findings.count > 0) {
            err = vhd_file_flush(rt, &check->vhd->file, deadline);
        }
        vhd_free(rt, check->vhd);
    }
    rt_free(rt, check);
    return err;
}
