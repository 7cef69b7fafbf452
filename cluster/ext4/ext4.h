/* cluster/ext4/ext4.h - the ext4 file system under a Cluster Shared Volume: names, sizes, and where
 * the blocks of files lie.
 *
 * One node has it mounted. The content of files does not pass through here: whoever has a file's
 * extents reads and writes the medium itself.
 *
 *  E1. A call that changes something has committed it to the journal when it returns RT_OK. After a
 *      failed write the outcome is unknown, and the file system refuses all further changes with
 *      MEDIUM until it is mounted again.
 *  E2. Allocated blocks are initialised extents within the file's size, and were zero on the medium
 *      before a transaction named them.
 *  E3. Freed blocks are given out again only after the free is committed, with revoke records
 *      for metadata, and no write to them is in progress. Before it truncates or deletes, the
 *      caller must ensure that no other node still uses the blocks.
 *  E4. Calls of several tasks take turns.
 *  E5. After a crash, the names and sizes of files are either as before or as after the
 *      interrupted call.
 *  E6. A call that meets damage returns INVALID and makes the file system read-only: changes are
 *      DENIED from then on.
 *
 * Paths begin at the root, with "/" between their names. Symbolic links are not followed.
 * ext4_parts.h draws the inside; docs/guides/tools/disk-tools.md lists features and limits. */
#ifndef ORRERY_CLUSTER_EXT4_EXT4_H
#define ORRERY_CLUSTER_EXT4_EXT4_H

#include "san/scsi/scsi.h"

#define EXT4_WHY_BYTES 256u
#define EXT4_BYTES_MIN (UINT64_C(8) << 20) /* the smallest medium for blocks of 4 KiB */
#define EXT4_BYTES_MAX (UINT64_C(256) << 40)

struct ext4;

struct ext4_format_options {
    const char *label;
    uint8_t uuid[16];
    uint32_t block_bytes; /* 1024 or 4096; 0: 4096 */
};
/* Makes an empty file system on all of the medium. NO_SPACE: it is too small. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_format(struct rt *rt, const struct scsi_medium *medium,
                                               const struct ext4_format_options *options,
                                               char why[EXT4_WHY_BYTES], rt_time deadline);
/* Replays the journal and deletes orphans. NOT_FOUND: the medium is blank. INVALID: `why` names the
 * feature, or the damage and its place. If the medium is read-only, or the file system is marked as
 * having errors (`why` then says so), the replay stays in memory and nothing is written. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_mount(struct rt *rt, const struct scsi_medium *medium,
                                              struct ext4 **out, char why[EXT4_WHY_BYTES],
                                              rt_time deadline);
/* Empties the journal and marks the file system clean. Only ext4_free may follow. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_unmount(struct ext4 *fs, rt_time deadline);
/* Frees the file system's memory without writing anything. No call may be in progress. */
void ext4_free(struct ext4 *fs);
/* Returns the description of the problem that the last call to return INVALID found. */
const char *ext4_why(const struct ext4 *fs);
/* Reads all metadata. INVALID: something is damaged, a block has two owners, or a block that is in
 * use is marked as free. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_check(struct ext4 *fs, rt_time deadline);

struct ext4_info {
    uint32_t block_bytes;
    uint64_t bytes, free_bytes;
    uint64_t file_bytes_max; /* A larger file gets NO_SPACE, however much is free. */
    bool read_only;
    bool failed; /* a write has failed, and a new mount is needed (E1) */
    uint8_t uuid[16];
    char label[17];
};
void ext4_info(const struct ext4 *fs, struct ext4_info *out);

enum ext4_type { EXT4_FILE, EXT4_DIRECTORY, EXT4_OTHER };
struct ext4_file {
    uint32_t inode;
    enum ext4_type type;
    uint64_t bytes;
    uint32_t generation; /* It differs between the files that have had this inode. */
};
/* Looks up the file at `path`. Returns NOT_FOUND if there is none. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_lookup(struct ext4 *fs, const char *path,
                                               struct ext4_file *out, rt_time deadline);
/* Calls `found`, which must not block, for each entry of a directory except "." and "..". */
RT_CHECKED RT_BLOCKS enum rt_error ext4_list(struct ext4 *fs, const char *path,
                                             void (*found)(void *context, const char *name,
                                                           const struct ext4_file *file),
                                             void *context, rt_time deadline);
/* Creates an empty file or directory. Errors: IN_USE, NOT_FOUND, NO_SPACE. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_create(struct ext4 *fs, const char *path,
                                               enum ext4_type type, struct ext4_file *out,
                                               rt_time deadline);
/* Renames `from` to `to`. Returns IN_USE if `to` exists. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_rename(struct ext4 *fs, const char *from, const char *to,
                                               rt_time deadline);
/* Deletes `to`, which is not `from`, and renames `from` to it in the same transaction. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_replace(struct ext4 *fs, const char *from, const char *to,
                                                rt_time deadline);
/* Deletes a file or an empty directory. Returns IN_USE if the directory is not empty. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_delete(struct ext4 *fs, const char *path, rt_time deadline);
/* Makes the file at least `bytes` long, and fills its holes and unwritten extents (E2). Blocks
 * that it has stay where they are. NO_SPACE. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_allocate(struct ext4 *fs, uint32_t inode, uint64_t bytes,
                                                 rt_time deadline);
/* Sets the size. A file that becomes longer gets a hole. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_truncate(struct ext4 *fs, uint32_t inode, uint64_t bytes,
                                                 rt_time deadline);
/* Grows the file system after its medium has grown to `sectors`. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_grow(struct ext4 *fs, uint64_t sectors, rt_time deadline);

/* A contiguous range of a file and its place on the medium, in sectors of 512 bytes. */
struct ext4_extent {
    uint64_t file_sector, medium_sector, sectors;
};
/* Lists the initialised extents of a file from `file_sector` to its end, in order, with
 * neighbours joined. The gaps between them read as zeroes. If `capacity` extents are returned,
 * more may follow. */
RT_CHECKED RT_BLOCKS enum rt_error ext4_map(struct ext4 *fs, uint32_t inode, uint64_t file_sector,
                                            struct ext4_extent *out, uint32_t capacity,
                                            uint32_t *count, rt_time deadline);

#endif
