/* san/vhd/vhd_disk.h - what the files of the VHD library share (san/vhd/vhd.h is for everybody else).
 *
 *     vhd_driver.c   which format a file has; calls that differ by format
 *     vhd_format.c   structures as bytes, what may be wrong with them
 *     vhd_file.c     bytes to and from the file, its growth
 *     vhd_create.c   an empty disk; how a disk names its parent
 *     vhd_open.c     from a file to a struct vhd
 *     vhd_blocks.c   which sectors a disk has, new blocks, what becomes durable when
 *     vhd_run.c      requests
 *     vhd_space.c    compact; what is common to all that moves blocks
 *     vhd_resize.c   resize
 *     vhd_merge.c    merge
 *     vhd_check.c    looks for damage
 *
 * Changes that are not durable yet. A write goes to its block at once. What names it, a bit in a bitmap or an entry of the table, changes in
 * memory and reaches the file with the next vhd_commit:
 *
 *     flush: data, footer and bitmaps of new blocks are there ─► bitmaps and table ─► flush
 *
 *  B1. No bit and no entry is in the file before what it names is durable.
 *  B2. Whoever changes tables or bitmaps in the file, or makes it longer, holds `busy`. Reading them in memory needs nothing, up to the
 *      next call that may block. */
#ifndef ORRERY_SAN_VHD_DISK_H
#define ORRERY_SAN_VHD_DISK_H

#include "san/vhd/vhd_driver.h"
#include "san/vhd/vhd_file.h"

#define VHD_PENDING_MAX 32u   /* new blocks whose entries are not durable */
#define VHD_BITMAPS     1024u /* kept in memory */
#define VHD_DATA_ALIGN  4096u

/* Which sectors of a block are its own; the highest bit of the first byte is the first sector. */
struct vhd_bitmap {
    uint32_t block;
    bool dirty;
    uint8_t bits[];
};

struct vhd {
    const struct vhd_driver *driver;
    void *state; /* of a driver in another folder */
    struct vhd_file file;
    struct vhd *parent;
    uint32_t children; /* that are open on it */
    uint32_t depth;
    enum vhd_kind kind;
    uint64_t bytes;
    uint32_t sector_bytes, physical_sector_bytes;
    uint8_t footer[VHD_FOOTER_BYTES];
    bool unsettled; /* a crash came between two footers: they are written before anything else */
    struct rt_page zero;
    bool is_flat;

    /* Dynamic and differencing. */
    uint8_t header[VHD_HEADER_BYTES];
    uint32_t block_bytes, bitmap_bytes, block_count;
    uint32_t *table; /* for each block the sector of its bitmap, or VHD_NO_BLOCK */
    bool *full;      /* all its sectors are its own: nobody needs its bitmap */
    struct vhd_bitmap *bitmaps[VHD_BITMAPS];
    uint32_t dirty_bitmaps;
    uint64_t dirty_slots[VHD_BITMAPS / 64]; /* a bit for each of those */
    uint32_t pending[VHD_PENDING_MAX], pending_count;

    /* vhd_merge_block has been called. It is moving so many blocks from `merge_at` on. */
    bool merges;
    uint32_t merge_at, moving;

    uint32_t users, waiting; /* requests; those who want the disk for themselves */
    bool exclusive;
    struct rt_condition idle;
    bool busy;
    struct rt_condition not_busy;
    struct rt_serial serial;
};

static inline uint64_t vhd_footer_at(const struct vhd *vhd)
{
    return vhd->file.bytes - VHD_FOOTER_BYTES;
}
static inline uint64_t vhd_table_at(const struct vhd *vhd)
{
    return get_be64(vhd->header + VHD_HEADER_TABLE);
}
static inline uint64_t vhd_table_bytes(uint64_t entries)
{
    return (entries + VHD_ENTRIES - 1) / VHD_ENTRIES * VHD_SECTOR_BYTES;
}
/* From the bitmap to the end of the data. */
static inline uint64_t vhd_stride(const struct vhd *vhd)
{
    return (uint64_t)vhd->bitmap_bytes + vhd->block_bytes;
}
static inline uint64_t vhd_bitmap_at(const struct vhd *vhd, uint32_t block)
{
    return (uint64_t)vhd->table[block] * VHD_SECTOR_BYTES;
}
/* Where a block's bitmap goes in space that is free from `offset` on: its data begins on a boundary (V2). */
static inline uint64_t vhd_place(uint64_t offset, uint32_t bitmap_bytes)
{
    uint64_t data = offset + bitmap_bytes + VHD_DATA_ALIGN - 1;
    return data - data % VHD_DATA_ALIGN - bitmap_bytes;
}

/* ---- vhd_driver.c ---- */
/* NULL, or why no disk of that format can be built on the parent. */
const char *vhd_wrong_parent(enum vhd_format format, const struct vhd *parent);
/* All that was written is durable, with what names it; during a merge in the parent too. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_commit(struct rt *rt, struct vhd *vhd, rt_time deadline);

/* ---- members of vhd1_driver ---- */
enum rt_error vhd1_create(struct rt *rt, const struct vhd_file *file,
                          const struct vhd_create_options *options, char why[VHD_WHY_BYTES],
                          rt_time deadline);
enum rt_error vhd1_rewrite_header(struct rt *rt, const struct vhd_file *file,
                                  const struct vhd_create_options *options, rt_time deadline);
enum rt_error vhd1_check(struct rt *rt, const struct vhd_file *file, bool repair,
                         void (*found)(void *context, const struct vhd_damage *damage),
                         void *context, rt_time deadline);
enum rt_error vhd1_look(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t *sectors,
                        bool *own, rt_time deadline);
uint64_t vhd1_place_of(const struct vhd *vhd, uint64_t sector);
bool vhd1_has_block(const struct vhd *vhd, uint32_t block);
bool vhd1_is_pending(const struct vhd *vhd, uint32_t block);
enum rt_error vhd1_allocate(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                            rt_time deadline);
enum rt_error vhd1_mark(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                        rt_time deadline);
enum rt_error vhd1_drop(struct rt *rt, struct vhd *vhd, uint32_t first, uint32_t count,
                        rt_time deadline);
enum rt_error vhd1_commit(struct rt *rt, struct vhd *vhd, rt_time deadline);
enum rt_error vhd1_resize(struct rt *rt, struct vhd *vhd, uint64_t bytes, char why[VHD_WHY_BYTES],
                          rt_time deadline);
enum rt_error vhd1_compact(struct rt *rt, struct vhd *vhd, uint64_t *freed_bytes, rt_time deadline);
enum rt_error vhd1_reconnect(struct rt *rt, struct vhd *vhd,
                             const struct vhd_create_options *options, char why[VHD_WHY_BYTES],
                             rt_time deadline);
enum rt_error vhd1_disown_spare_room(struct rt *rt, struct vhd *vhd, struct vhd_room *out);

/* ---- vhd_open.c ---- */
/* A path as this side of the world writes it: "./disks\base.vhd" becomes "disks/base.vhd". */
void vhd_use_slashes(char *path);
/* With its file, and nothing known of it yet. */
RT_CHECKED enum rt_error vhd_new(struct rt *rt, const struct vhd_file *file, struct vhd **out);
void vhd_free(struct rt *rt, struct vhd *vhd);
/* Whether the file is a fixed disk whose resize was interrupted: `last`, its last sector, gives a
 * smaller size, and nothing but zeroes and that same footer lies beyond that size. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_was_resizing(struct rt *rt, const struct vhd_file *file,
                                                    const uint8_t *last, bool *out,
                                                    rt_time deadline);
/* The same footer, but for the size: a resize was under way. */
bool vhd_differ_in_size_only(const uint8_t *a, const uint8_t *b);
/* Reads the table, and tells of those that lead outside the file or into its structures. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_load_table(struct rt *rt, struct vhd *vhd,
                                                  struct vhd_findings *findings, rt_time deadline);

/* ---- vhd_blocks.c ---- */
/* Who has the sectors from `sector` on: the longest piece with one answer, at most `sectors`. */
struct vhd_piece {
    struct vhd *holder; /* NULL: nobody, they are zero */
    const struct vhd
        *cleared_by; /* without a holder: who says so, and hides its parents; or NULL */
    uint32_t level;
    uint64_t at; /* sector of its file */
    uint64_t sectors;
};
RT_CHECKED RT_BLOCKS enum rt_error vhd_find(struct rt *rt, struct vhd *vhd, uint64_t sector,
                                            uint64_t sectors, struct vhd_piece *out,
                                            rt_time deadline);
/* The block's bitmap in memory, until the next call that may block; NULL where the block is full or was dropped meanwhile. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_bitmap(struct rt *rt, struct vhd *vhd, uint32_t block,
                                              struct vhd_bitmap **out, rt_time deadline);
/* A commit by who holds `busy`. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_commit_busy(struct rt *rt, struct vhd *vhd,
                                                   rt_time deadline);
/* Makes room for a block at the end of the file, behind which the footer is already written; holds `busy`. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_grow(struct rt *rt, struct vhd *vhd, uint64_t *bitmap_at,
                                            rt_time deadline);
/* Writes the table's sectors that hold the entries from `first` on. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_write_table(struct rt *rt, struct vhd *vhd, uint32_t first,
                                                   uint32_t count, rt_time deadline);
void vhd_forget_bitmaps(struct rt *rt, struct vhd *vhd);
/* Finishes what a crash interrupted; before the first change. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_settle(struct rt *rt, struct vhd *vhd, rt_time deadline);

/* ---- vhd_run.c ---- */
/* With others who make requests, or alone: then no request is under way, and what was written is durable. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_enter(struct rt *rt, struct vhd *vhd, rt_time deadline);
void vhd_leave(struct rt *rt, struct vhd *vhd);
RT_CHECKED RT_BLOCKS enum rt_error vhd_enter_alone(struct rt *rt, struct vhd *vhd,
                                                   rt_time deadline);
void vhd_leave_alone(struct rt *rt, struct vhd *vhd);
/* Alone, without writing anything. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_wait_alone(struct rt *rt, struct vhd *vhd, rt_time deadline);
/* A write whose data have FUA, and whose bitmaps and table wait for the next commit. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_write_through(struct rt *rt, struct vhd *vhd,
                                                     const struct rt_disk_request *request,
                                                     rt_time deadline);
/* A request of who has entered. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_do(struct rt *rt, struct vhd *vhd,
                                          struct rt_disk_request *request, rt_time deadline);

/* ---- vhd_create.c ---- */
/* Copies a path, its folders parted as the formats part them: ".\disks\base.vhd". Returns its units of UTF-16; UINT32_MAX: it cannot. */
uint32_t vhd_put_path(const char *path, bool relative, uint8_t *out, uint32_t capacity);

/* ---- vhd_resize.c ---- */
/* INVALID, and `why`, if the disk holds data beyond `bytes`. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_check_rest_is_zero(struct rt *rt, struct vhd *vhd,
                                                          uint64_t bytes, char why[VHD_WHY_BYTES],
                                                          rt_time deadline);

/* ---- vhd_space.c ---- */
void vhd_sort(uint64_t *items, uint32_t count);
/* Whether the disk reads the same without a block that it has. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_is_spare(struct rt *rt, struct vhd *vhd, uint32_t block,
                                                bool *spare, rt_time deadline);
/* All that is in the file but the footer at its end, in its order: the sector in the high 32 bits, in the low ones the number of a block, or
 * what is no block: from VHD_REGION_COPY on. NULL without memory; rt_free it. */
#define VHD_REGION_COPY    0xffffff00u /* of the footer */
#define VHD_REGION_HEADER  0xffffff01u
#define VHD_REGION_TABLE   0xffffff02u
#define VHD_REGION_LOCATOR 0xffffff03u /* and the seven after it */
uint64_t *vhd_regions(struct rt *rt, const struct vhd *vhd, uint32_t *count);
static inline uint32_t vhd_region_number(uint64_t region)
{
    return (uint32_t)region;
}
static inline uint64_t vhd_region_at(uint64_t region)
{
    return (region >> 32) * VHD_SECTOR_BYTES;
}
uint64_t vhd_region_end(const struct vhd *vhd, uint64_t region);
enum rt_error vhd1_claim(struct rt *rt, struct vhd *vhd, uint32_t first, struct vhd_claim *out,
                         rt_time deadline);
/* Moves blocks into gaps that others left, and ends the file behind the last one. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_pack(struct rt *rt, struct vhd *vhd, rt_time deadline);
/* Ends the file behind the last thing in it. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_cut(struct rt *rt, struct vhd *vhd, rt_time deadline);

#endif
