/* san/vhd/vhd.h - virtual hard disks in files: fixed, dynamic and differencing, as other tools read and write them.
 *
 * A disk lies on any scsi_medium (a disk of the node, a file) and is one itself, so an iSCSI target serves it as it serves a disk.
 * Its file is a VHD or a VHDX (san/vhdx/vhdx.h). Only who creates it names the format. V3 to V5 hold for both; a VHD looks like this:
 *
 *     | footer copy | dynamic header | block allocation table | (gap) bitmap | data 2 MiB | bitmap | data | ... | footer |
 *                                                                           ^ on a boundary of 4,096 bytes
 *
 *  V1. Every field is what the specification and its other readers expect (docs/reference/formats.md lists who insists on what).
 *  V2. Data of a block begins on a boundary of 4,096 bytes in files that we write, so a page that is written comes back as the same page.
 *      Files of other writers are taken as they are.
 *  V3. A crash at any moment leaves a disk that opens: the footer moves first, then the bitmap and the data are there, then the table names
 *      them. A block that no table names is space lost until a check finds it, never data. Tables and bitmaps follow at the next flush, or
 *      write with FUA: what was flushed is there after a loss of power, what was not is the old or the new, sector by sector.
 *  V4. Damage is named, with the field and its offset; only what can be known without guessing is repaired.
 *  V5. A disk that differencing disks are open on does not change: whoever tries gets DENIED.
 *
 * Spec: "Virtual Hard Disk Image Format Specification", version 1.0 (Microsoft, 2006). */
#ifndef ORRERY_SAN_VHD_H
#define ORRERY_SAN_VHD_H

#include "san/scsi/scsi.h"

enum vhd_format { VHD_FORMAT_VHD, VHD_FORMAT_VHDX };
enum vhd_kind { VHD_FIXED = 2, VHD_DYNAMIC = 3, VHD_DIFFERENCING = 4 };

#define VHD_BYTES_MAX    (INT64_C(2040) << 30)
#define VHD_BLOCK_BYTES  (2u << 20)
#define VHDX_BYTES_MAX   (INT64_C(64) << 40)
#define VHDX_BLOCK_BYTES (32u << 20) /* of a disk without a parent */
#define VHD_WHY_BYTES    256u
#define VHD_CHAIN_MAX    64u

/* "VHD", "VHDX". */
const char *vhd_format_name(enum vhd_format format);
/* By the end of a file's name, or by the first and last whole sector of a file of `bytes`. False: it is neither. */
bool vhd_format_of_name(const char *path, enum vhd_format *out);
bool vhd_format_of_ends(const uint8_t *first, const uint8_t *last, uint64_t bytes,
                        enum vhd_format *out);

/* A file that can grow: a medium, and how to make it longer or shorter. What it gains reads as zeroes. */
struct vhd_file {
    struct scsi_medium medium;
    uint64_t bytes;
    /* NULL: it cannot. */
    enum rt_error (*resize)(struct rt *rt, void *context, uint64_t bytes, rt_time deadline);
    /* The medium can lose its cache while this node runs on, and a later flush would not say so.
     * Tables, bitmaps and footers are then written with FUA. */
    bool is_remote;
    /* Optional: writes a sector beyond the end, which makes the file longer in the same step. A
     * process that is killed then never leaves a file that does not end with a footer. */
    enum rt_error (*append)(struct rt *rt, void *context, uint64_t offset, const uint8_t *sector);
    /* It grows ahead of need and keeps a footer at its real end (vhd_disown_spare_room). A new block
     * then needs no footer behind it, and its bitmap is known to be empty. */
    bool has_spare_room;
    /* Its owner knows by itself when children become invalid, so a VHDX keeps its identifier when it is written. */
    bool keeps_identifier;
    /* Growing it takes no space, so a write into a hole can find the medium full. */
    bool is_sparse;
};

struct vhd_create_options {
    enum vhd_format format;
    enum vhd_kind kind;
    uint64_t bytes;
    uint8_t identifier[16];
    uint32_t created;      /* seconds since 2000-01-01 UTC */
    uint32_t block_bytes;  /* 0: the format's usual size */
    uint32_t sector_bytes; /* of a VHDX: 512 or 4096; 0: 512, or the parent's */
    /* Of a disk that will be a copy; may be NULL. From VHDX to VHDX it stays the same virtual disk. */
    const struct vhd *original;
    bool renews_disk_identifier; /* in all but that */
    /* Of a differencing disk. */
    const struct vhd *parent;
    const char *parent_path, *parent_relative_path; /* UTF-8; either may be NULL */
    uint32_t parent_modified;                       /* as `created` */
};

struct vhd;

/* Writes an empty disk into a file. INVALID, NO_SPACE, MEDIUM; `why` says which field. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_create(struct rt *rt, const struct vhd_file *file,
                                              const struct vhd_create_options *options,
                                              char why[VHD_WHY_BYTES], rt_time deadline);
/* Opens one. INVALID: `why` names field and offset. A differencing disk needs its parent, open, until it is closed; without one (NULL)
 * it tells of itself, and vhd_run answers WRONG_STATE. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_open(struct rt *rt, const struct vhd_file *file,
                                            struct vhd *parent, struct vhd **out,
                                            char why[VHD_WHY_BYTES], rt_time deadline);
/* For a file that vhd_open refuses: opens it read-only, if one intact footer and the table still
 * say where all data are. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_open_damaged(struct rt *rt, const struct vhd_file *file,
                                                    struct vhd *parent, struct vhd **out,
                                                    char why[VHD_WHY_BYTES], rt_time deadline);
/* Any medium as a fixed disk without a footer, to be the parent of differencing disks. New ones
 * record `identifier`; those that are opened on it may name any parent. NO_MEMORY. */
RT_CHECKED enum rt_error vhd_open_flat(struct rt *rt, const struct scsi_medium *medium,
                                       const uint8_t identifier[16], struct vhd **out);
/* What was written and not flushed is on its way as after a write without a flush, if the medium still works. */
RT_BLOCKS void vhd_close(struct rt *rt, struct vhd *vhd);
/* After RT_OK whoever opens the file finds every write that has ended, and no log of ours to replay. Does nothing where that holds. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_write_back(struct rt *rt, struct vhd *vhd, rt_time deadline);
/* Closes it without writing anything, as a crash would. */
void vhd_abandon(struct rt *rt, struct vhd *vhd);

struct vhd_info {
    enum vhd_format format;
    enum vhd_kind kind;
    uint64_t bytes;
    uint32_t sector_bytes, physical_sector_bytes; /* a VHD states no physical size: 0 */
    uint32_t block_bytes, block_count, allocated_blocks;
    /* What children know it by. That of a VHDX changes with its content; `disk_identifier` stays. */
    uint8_t identifier[16], parent_identifier[16], disk_identifier[16];
    uint32_t log_entries; /* that have been replayed in memory only */
    uint32_t created, parent_modified;
    char parent_name[768]; /* UTF-8 */
    char creator[128], creator_host[5];
    uint32_t creator_version;
    bool has_saved_state;    /* a saved VM depends on it, so it must not be resized or compacted */
    uint32_t data_alignment; /* the largest power of two that divides every block's data offset */
};
void vhd_info(const struct vhd *vhd, struct vhd_info *out);
/* Whether a differencing disk records this one as its parent. */
bool vhd_names_parent(const struct vhd *vhd, const struct vhd *parent);
/* Where the parent may be, most likely first; NOT_FOUND past the last. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_parent_path(struct rt *rt, const struct vhd *vhd,
                                                   uint32_t index, char *out, uint32_t capacity,
                                                   bool *relative, rt_time deadline);

/* Where bytes of the disk lie: from `offset` on, the longest piece with one answer. */
struct vhd_extent {
    uint64_t offset, bytes;
    bool allocated;       /* else nobody has them, and they are zero */
    uint32_t level;       /* who has them: 0 the disk itself, 1 its parent, ... */
    uint64_t file_offset; /* where, in that one's file */
};
/* INVALID past the end. Without its parent a disk answers for itself alone. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_extent(struct rt *rt, struct vhd *vhd, uint64_t offset,
                                              struct vhd_extent *out, rt_time deadline);

/* Reads, writes, flushes, unmaps, tells what is allocated; several tasks may be in it at once. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_run(struct rt *rt, struct vhd *vhd,
                                           struct rt_disk_request *request, rt_time deadline);
struct scsi_medium vhd_medium(struct vhd *vhd);

/* Larger, or smaller where all beyond is zero; a differencing disk only larger. Like the two below it waits until requests under way have
 * ended, and lets none begin before it has. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_resize(struct rt *rt, struct vhd *vhd, uint64_t bytes,
                                              char why[VHD_WHY_BYTES], rt_time deadline);
/* Gives back blocks that are all zero (and have no parent's data under them) and moves the rest together. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_compact(struct rt *rt, struct vhd *vhd,
                                               uint64_t *freed_bytes, rt_time deadline);
/* Writes what a differencing disk holds into its parent, which grows to its size where it is smaller. The disk stays as it is: once this
 * has returned RT_OK its file is of no more use. It must be the only one open on the parent. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_merge(struct rt *rt, struct vhd *vhd, rt_time deadline);

/* For whoever has the data of a new disk and can put them into its file directly. Gives all blocks
 * from the one with `offset` to the last a place, one after the other, durably. The disk is dynamic
 * or differencing, has no block yet, and has no other user. In a VHD a page lies between two blocks,
 * and the caller has to end each of these with a full bitmap. */
struct vhd_claim {
    uint64_t offset, file_offset; /* of the first block's data: on the disk, and in the file */
    uint32_t block_bytes;
    uint32_t bitmap_bytes; /* 0: nothing lies between blocks */
};
RT_CHECKED RT_BLOCKS enum rt_error vhd_claim_from(struct rt *rt, struct vhd *vhd, uint64_t offset,
                                                  struct vhd_claim *out, rt_time deadline);

/* A merge while the disk and its descendants are in use: moves one block into the parent, or a few
 * that are almost empty, and then takes them out of the table.
 * The content is the same at every moment, so after a crash the merge goes on with the blocks that
 * are left. From the first call on, writes to blocks that the disk does not have go to the parent,
 * which is as large and has no other child. NOT_FOUND: it is empty. */
struct vhd_moved {
    uint64_t bytes, pieces, blocks;
};
RT_CHECKED RT_BLOCKS enum rt_error vhd_merge_block(struct rt *rt, struct vhd *vhd,
                                                   struct vhd_moved *out, rt_time deadline);
/* Copies the next piece that `from` itself holds, from `*sector` on, and advances `*sector`. What
 * it writes is durable after a flush, whatever happens to the medium's cache before that. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_copy_next(struct rt *rt, struct vhd *from, struct vhd *to,
                                                 uint64_t *sector, uint64_t *bytes,
                                                 rt_time deadline);
/* Writes the header of a file anew that vhd_create has made with the same size and the same kinds
 * of paths. The old header may be torn. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_rewrite_header(struct rt *rt, const struct vhd_file *file,
                                                      const struct vhd_create_options *options,
                                                      rt_time deadline);

/* Records another parent, or new paths and a new time stamp of it: the `parent` members of
 * `options`. The caller vouches for its content. After a crash the call may have to be repeated. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_reconnect(struct rt *rt, struct vhd *vhd,
                                                 const struct vhd_create_options *options,
                                                 char why[VHD_WHY_BYTES], rt_time deadline);

/* For a dynamic or differencing disk in a file that grows ahead of need. From now on the disk takes
 * its file to end behind the last block, and asks `resize` for the rest. Writes nothing: the footer
 * at the real end is the caller's to keep. */
struct vhd_room {
    uint64_t used_bytes, full_bytes; /* of the file: now, and once all blocks are allocated */
    uint32_t footer_bytes;           /* 0: the format has none */
    uint8_t footer[512];
};
RT_CHECKED enum rt_error vhd_disown_spare_room(struct rt *rt, struct vhd *vhd,
                                               struct vhd_room *out);

struct vhd_damage {
    uint64_t offset;
    bool repairable, repaired;
    char what[VHD_WHY_BYTES];
};
/* Looks at everything; calls `found` for all that is wrong with a structure, structure by structure. With `repair` it mends what it can.
 * RT_OK whether there is damage or not; the errors are those of the medium. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_check(
    struct rt *rt, const struct vhd_file *file, bool repair,
    void (*found)(void *context, const struct vhd_damage *damage), void *context, rt_time deadline);

#endif
