/* san/vhdx/vhdx.h - what the files of the VHDX driver share. Everybody else uses san/vhd/vhd.h.
 *
 *     | identifier, 2 headers, 2 region tables | log | metadata | table | block | bitmap | ... |
 *     0                                        1 MiB; from here on in any order, in whole MiB
 *
 * A write goes to its block at once. The pages of the table (the BAT) and of sector bitmaps that
 * name it change in memory, and a commit takes them all to the file in one entry of the log:
 *
 *     flush ─► entry, flush ─► the first time: both headers name the log ─► pages, flush
 *
 *  X1. No entry is written before the data that it names are durable, and no page is written in
 *      place before its entry is.
 *  X2. An entry is applied and durable before the next is written, and never overwrites the one
 *      before it. So a header that names the log always finds a valid entry there.
 *  X3. The pages in memory describe a valid disk whenever their owner blocks, so a commit may come
 *      between any two steps of a change.
 *  X4. Opening writes nothing. A log that is found is replayed in memory, and into the file before
 *      the first change.
 *  X5. The headers get a new FileWriteGuid before the first change, and a new DataWriteGuid before
 *      the first one that the disk's user can see. Children know their parent by the latter.
 *  X6. Regions and metadata items that we do not know are kept.
 *
 * Spec: [MS-VHDX], "Virtual Hard Disk v2 (VHDX) File Format". */
#ifndef ORRERY_SAN_VHDX_H
#define ORRERY_SAN_VHDX_H

#include "san/vhd/vhd_disk.h"
#include "san/vhdx/vhdx_wire.h"

#define VHDX_FILE_BYTES_MAX (UINT64_C(128) << 40)
#define VHDX_DIRTY_MAX      126u /* pages: one sector of the log describes so many */
#define VHDX_BITMAP_PAGES   256u /* kept in memory */
#define VHDX_FLAWS_MAX      3u

struct vhdx_span {
    uint64_t at, bytes;
};

/* 4,096 bytes of the file that change through the log. */
struct vhdx_page {
    uint64_t at;
    bool is_dirty;
    bool is_loose; /* only the list of dirty pages has it */
    uint8_t bytes[VHDX_PAGE_BYTES];
};

struct vhdx_header {
    uint64_t sequence;
    uint8_t file_guid[VHDX_GUID_BYTES], data_guid[VHDX_GUID_BYTES], log_guid[VHDX_GUID_BYTES];
    struct vhdx_span log;
    uint32_t copy; /* the current one */
    bool
        is_unsaved; /* a write of it has failed, so the file may have these values or earlier ones */
};

/* The metadata items that we know. */
struct vhdx_metadata {
    uint32_t block_bytes, flags;
    uint64_t bytes;
    uint32_t sector_bytes, physical_sector_bytes;
    uint8_t disk_guid[VHDX_GUID_BYTES];
    uint8_t *locator; /* NULL without a parent */
    uint32_t locator_bytes;
};

/* The active sequence of a log that was found. */
struct vhdx_replay {
    uint8_t *log;
    struct vhdx_update {
        struct vhdx_span span;
        const uint8_t *page; /* in `log`; NULL: zeroes */
    } * updates;
    uint32_t count, entries;
    uint64_t file_bytes; /* that the file needs afterwards */
};

/* The log that we write. */
struct vhdx_log {
    uint8_t guid[VHDX_GUID_BYTES];
    uint64_t sequence; /* of the last entry; 0: the log is empty */
    bool is_named;     /* by both headers */
    struct vhdx_page *dirty[VHDX_DIRTY_MAX];
    uint32_t dirty_count;
    /* Of a commit that is under way or has failed; the next one finishes it. */
    uint8_t *entry;
};

struct vhdx_lock {
    bool is_held;
    struct rt_condition released;
    struct rt_serial serial;
};

struct vhdx {
    struct rt *rt;
    struct vhd *vhd;
    char creator[128];
    struct vhdx_header header;
    struct vhdx_metadata metadata;
    uint8_t linkages[2][VHDX_GUID_BYTES]; /* the parent's DataWriteGuid is one of them */

    struct vhdx_span table_region, metadata_region, *other_regions;
    uint32_t other_count;
    uint32_t regions_copy; /* the one that counts */
    uint64_t end;          /* where the next block goes */

    /* A page of the table that is NULL has no offsets, and `fills` has the state of its blocks. */
    struct vhdx_page **table;
    uint8_t *fills;
    uint32_t table_pages;
    uint32_t chunk_blocks; /* that share a sector bitmap */
    struct vhdx_page *bitmaps[VHDX_BITMAP_PAGES];

    struct vhdx_replay replay;
    struct vhdx_log log;
    bool is_touched, has_new_data_guid; /* X5 */
    bool is_dropping; /* blocks have left the table in memory, and perhaps not in the file */
    bool is_stale;    /* a change has failed that may yet take effect: no other may follow */
    struct vhdx_lock writing;    /* headers, the log, and the places of `bitmaps` */
    struct vhdx_lock allocating; /* `end`; taken before `writing` */

    /* Damage that the rest of the file makes up for. */
    struct vhd_damage flaws[VHDX_FLAWS_MAX];
    uint32_t flaw_count;
};

static inline uint64_t vhdx_least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}
static inline uint64_t vhdx_most(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}
static inline uint64_t vhdx_round_up(uint64_t value, uint64_t unit)
{
    return (value + unit - 1) / unit * unit;
}
static inline struct vhd_subject vhdx_subject(struct vhd_findings *findings, const char *name,
                                              uint64_t at)
{
    return (struct vhd_subject){.findings = findings, .name = name, .offset = at};
}

/* ---- vhdx_file.c: bytes, checksums, GUIDs, locks ---- */
bool vhdx_is_zero(const uint8_t *bytes, size_t length);
/* As the file is after the replay of its log. */
uint64_t vhdx_file_bytes(const struct vhdx *x);
RT_CHECKED RT_BLOCKS enum rt_error vhdx_read(const struct vhdx *x, uint64_t at, uint8_t *out,
                                             uint32_t length, rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhdx_write_durably(struct vhdx *x, uint64_t at,
                                                      const uint8_t *bytes, uint32_t length,
                                                      rt_time deadline);
/* Whether a span is in whole MiB, behind the headers and within the file; else a finding. */
bool vhdx_judge_span(const struct vhd_subject *subject, uint32_t field, struct vhdx_span span,
                     uint64_t file_bytes);
uint32_t vhdx_checksum(struct rt *rt, const uint8_t *bytes, uint32_t length);
void vhdx_seal(struct rt *rt, uint8_t *bytes, uint32_t length);
/* Whether a structure has its signature of four letters and its checksum; else a finding. */
bool vhdx_judge_seal(struct rt *rt, const struct vhd_subject *subject, const char *signature,
                     const uint8_t *bytes, uint32_t length);
/* Findings that end in `*out`, which keeps the first. */
struct vhd_findings vhdx_capture(struct vhd_damage *out);
void vhdx_tell(struct vhd_findings *findings, const struct vhd_damage *damage);
void vhdx_add_flaw(struct vhdx *x, const struct vhd_damage *damage);
/* Between the order in which a GUID is stored and that in which it is printed. */
void vhdx_turn_guid(uint8_t out[VHDX_GUID_BYTES], const uint8_t guid[VHDX_GUID_BYTES]);
/* One that this file has not had. `site` is as for rt_draw. */
void vhdx_draw_guid(const struct vhdx *x, const char *site, uint8_t out[VHDX_GUID_BYTES]);
RT_CHECKED RT_BLOCKS enum rt_error vhdx_lock(struct vhdx *x, struct vhdx_lock *lock,
                                             rt_time deadline);
void vhdx_unlock(struct vhdx *x, struct vhdx_lock *lock);

/* ---- vhdx_header.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_load_header(struct vhdx *x, struct vhd_findings *findings,
                                                    rt_time deadline);
/* Writes `x->header` to both copies, the current one last. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_store_header(struct vhdx *x, rt_time deadline);
/* X4 and X5: before any change. */
enum vhdx_change { VHDX_CHANGES_FILE, VHDX_CHANGES_DATA };
RT_CHECKED RT_BLOCKS enum rt_error vhdx_touch(struct vhdx *x, enum vhdx_change change,
                                              rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhdx_set_data_guid(struct vhdx *x,
                                                      const uint8_t guid[VHDX_GUID_BYTES],
                                                      rt_time deadline);

/* ---- vhdx_regions.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_load_regions(struct vhdx *x, struct vhd_findings *findings,
                                                     rt_time deadline);
/* Into zeroes, for a new file. */
void vhdx_make_regions(const struct vhdx *x, uint8_t out[VHDX_DIRECTORY_BYTES]);
/* Makes both copies equal, with the table at that place. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_store_regions(struct vhdx *x, struct vhdx_span table,
                                                      rt_time deadline);

/* ---- vhdx_metadata.c ---- */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_load_metadata(struct vhdx *x, struct vhd_findings *findings,
                                                      rt_time deadline);
/* The used part of a metadata region, in whole pages; rt_free it. */
struct vhdx_items {
    const struct vhdx_metadata *known;
    const struct vhdx *of_file, *of_disk; /* whose further items it takes; each may be NULL */
    uint8_t *bytes;
    uint32_t length;
};
RT_CHECKED RT_BLOCKS enum rt_error vhdx_make_metadata(struct rt *rt, struct vhdx_items *items,
                                                      rt_time deadline);
/* Replaces the items in the file at once. NO_SPACE also if they are too large for that. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_store_metadata(struct vhdx *x,
                                                       const struct vhdx_metadata *known,
                                                       const struct vhdx *of_disk,
                                                       rt_time deadline);

/* ---- vhdx_locator.c ---- */
/* Judges the locator in `x->metadata`, and takes the linkages from it. */
bool vhdx_load_locator(struct vhdx *x, const struct vhd_subject *subject);
/* For the parent of `options`; rt_free it. INVALID, and `why`. */
RT_CHECKED enum rt_error vhdx_make_locator(struct rt *rt, const struct vhd_create_options *options,
                                           struct vhdx_metadata *out, char why[VHD_WHY_BYTES]);
bool vhdx_judge_parent(const struct vhd *vhd, const struct vhd *parent,
                       struct vhd_findings *findings);
enum rt_error vhdx_parent_path(struct rt *rt, const struct vhd *vhd, uint32_t index, char *out,
                               uint32_t capacity, bool *relative, rt_time deadline);
enum rt_error vhdx_reconnect(struct rt *rt, struct vhd *vhd,
                             const struct vhd_create_options *options, char why[VHD_WHY_BYTES],
                             rt_time deadline);
enum rt_error vhdx_begin_merge(struct vhd *vhd, rt_time deadline);

/* ---- vhdx_table.c ---- */
/* Entries for a disk of so many blocks. */
uint32_t vhdx_entry_count(const struct vhdx *x, uint32_t blocks);
static inline uint32_t vhdx_block_index(const struct vhdx *x, uint32_t block)
{
    return block + block / x->chunk_blocks;
}
/* Of the sector bitmap that a block belongs to. */
static inline uint32_t vhdx_bitmap_index(const struct vhdx *x, uint32_t block)
{
    return block / x->chunk_blocks * (x->chunk_blocks + 1) + x->chunk_blocks;
}
static inline bool vhdx_is_bitmap_index(const struct vhdx *x, uint32_t index)
{
    return index % (x->chunk_blocks + 1) == x->chunk_blocks;
}
uint64_t vhdx_entry(const struct vhdx *x, uint32_t index);
/* The first entry from `index` on that may have an offset; UINT32_MAX after the last. */
uint32_t vhdx_next_entry(const struct vhdx *x, uint32_t index);
/* Blocks only if it has to commit first. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_set_entry(struct vhdx *x, uint32_t index, uint64_t entry,
                                                  rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhdx_load_table(struct vhdx *x, struct vhd_findings *findings,
                                                   rt_time deadline);
/* Makes the entries for so many blocks exist and be empty, in memory and in the file, whose region
 * is large enough. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_lengthen_table(struct vhdx *x, uint32_t blocks,
                                                       rt_time deadline);
/* To unused space in the file. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_move_table(struct vhdx *x, struct vhdx_span to,
                                                   rt_time deadline);

/* ---- vhdx_bitmaps.c: sectors are the disk's own here, and lie in one block ---- */
/* The bit of `sector`, and how many of at most `*count` equal it. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_read_bits(struct vhdx *x, uint64_t sector, uint64_t *count,
                                                  bool *bit, rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhdx_write_bits(struct vhdx *x, uint64_t sector, uint64_t count,
                                                   bool bit, rt_time deadline);
/* None is dirty. */
void vhdx_forget_bitmaps(struct vhdx *x);

/* ---- vhdx_log.c ---- */
static inline bool vhdx_may_change(const struct vhdx *x, const struct vhdx_page *page)
{
    return (page != NULL && page->is_dirty) || x->log.dirty_count < VHDX_DIRTY_MAX;
}
void vhdx_make_dirty(struct vhdx *x, struct vhdx_page *page);
RT_CHECKED RT_BLOCKS enum rt_error vhdx_commit(struct vhdx *x, rt_time deadline);
/* The same for who holds `writing`. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_commit_held(struct vhdx *x, rt_time deadline);
/* Commits, and leaves the log empty if we have written to it. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_empty_log(struct vhdx *x, rt_time deadline);
/* Gives all these spans of whole pages the same new bytes at once. NO_SPACE also if more than
 * VHDX_DIRTY_MAX pages differ. Alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_replace(struct vhdx *x, const struct vhdx_span *spans,
                                                uint32_t count, const uint8_t *bytes,
                                                rt_time deadline);

/* ---- vhdx_replay.c ---- */
/* With `is_damaged`, a log without a valid sequence is a flaw, and taken to be empty. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_load_log(struct vhdx *x, bool is_damaged,
                                                 struct vhd_findings *findings, rt_time deadline);
/* Writes `x->replay` to the file, durably, and forgets it. */
RT_CHECKED RT_BLOCKS enum rt_error vhdx_replay_log(struct vhdx *x, rt_time deadline);
/* Whether a byte of a block is zero because of `x->replay`; shortens `*bytes` to one answer. */
bool vhdx_replay_clears(const struct vhdx *x, uint64_t at, uint64_t *bytes);

/* ---- vhdx_blocks.c: members of vhdx_driver ---- */
enum rt_error vhdx_look(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t *sectors,
                        bool *own, rt_time deadline);
uint64_t vhdx_place_of(const struct vhd *vhd, uint64_t sector);
bool vhdx_has_block(const struct vhd *vhd, uint32_t block);
bool vhdx_is_pending(const struct vhd *vhd, uint32_t block);
enum rt_error vhdx_allocate(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                            rt_time deadline);
enum rt_error vhdx_mark(struct rt *rt, struct vhd *vhd, uint64_t sector, uint64_t sectors,
                        rt_time deadline);
enum rt_error vhdx_drop(struct rt *rt, struct vhd *vhd, uint32_t first, uint32_t count,
                        rt_time deadline);

/* ---- vhdx_space.c ---- */
/* Tells of all that lies outside the file or on something else, and sets `x->end`. */
RT_CHECKED enum rt_error vhdx_judge_space(struct vhdx *x, struct vhd_findings *findings);
enum rt_error vhdx_resize(struct rt *rt, struct vhd *vhd, uint64_t bytes, char why[VHD_WHY_BYTES],
                          rt_time deadline);
enum rt_error vhdx_compact(struct rt *rt, struct vhd *vhd, uint64_t *freed_bytes, rt_time deadline);
enum rt_error vhdx_claim(struct rt *rt, struct vhd *vhd, uint32_t first, struct vhd_claim *out,
                         rt_time deadline);
enum rt_error vhdx_disown_spare_room(struct rt *rt, struct vhd *vhd, struct vhd_room *out);

/* ---- vhdx_create.c ---- */
/* NULL, or why no disk has that size. */
const char *vhdx_wrong_size(uint64_t bytes, uint32_t sector_bytes);
enum rt_error vhdx_create(struct rt *rt, const struct vhd_file *file,
                          const struct vhd_create_options *options, char why[VHD_WHY_BYTES],
                          rt_time deadline);

/* ---- vhdx_open.c ---- */
/* Sets all that follows from `x->metadata`, in `x` and in its disk. */
void vhdx_derive(struct vhdx *x);

#endif
