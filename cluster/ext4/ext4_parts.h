/* cluster/ext4/ext4_parts.h - what the files of cluster/ext4 share, from the bottom up.
 *
 *     ext4_mount   ext4_format   ext4_grow   ext4_names   ext4_files   ext4_check    the calls
 *     ext4_directory   ext4_orphans   ext4_extents   ext4_inodes                     files
 *     ext4_space   ext4_groups   ext4_super                                          block groups
 *     ext4_journal   ext4_replay   ext4_cache   ext4_medium   ext4_runs              blocks
 *
 * A call changes blocks in the cache alone. ext4_leave then commits them as one transaction, or
 * puts their old content back if the call has failed.
 *
 * Every function here that takes a mutable `fs` may block and may fail. It then returns false or
 * NULL, and fs->error holds the first error of the call. */
#ifndef ORRERY_CLUSTER_EXT4_EXT4_PARTS_H
#define ORRERY_CLUSTER_EXT4_EXT4_PARTS_H

#include "cluster/base/format.h"
#include "cluster/ext4/ext4.h"
#include "cluster/ext4/ext4_layout.h"

#include <string.h>

#define CACHE_BUCKETS      1024u
#define REQUEST_BLOCKS_MAX 256u

/* Consecutive blocks of the medium. */
struct ext4_run {
    uint64_t start, count;
    union {
        uint32_t logical; /* for an extent, its first block in the file */
        uint32_t owner;   /* for ext4_check, what the blocks belong to */
    };
    bool unwritten;
};
/* A growable list of runs. Start with {0}. */
struct ext4_runs {
    struct ext4_run *items;
    uint32_t count, capacity;
};

struct ext4_block {
    struct ext4_block *next_in_bucket, *next_changed;
    uint64_t number;
    bool changed; /* the running transaction has changed the block */
    bool logged;  /* its committed content is in the journal, and not at home yet */
    /* Nothing committed refers to the block, so it is written straight to its home location,
     * bypassing the journal. */
    bool unreferenced;
    uint8_t *committed; /* the committed content, if the block is both logged and changed */
    uint8_t bytes[];
};

struct ext4_cache {
    struct ext4_block *buckets[CACHE_BUCKETS];
    uint32_t count, count_after_trim;
};

struct ext4_transaction {
    struct ext4_block *changed;
    uint32_t journaled_count, unreferenced_count;
    struct ext4_runs freed;
    struct ext4_runs revoked; /* single blocks */
};

struct ext4_journal {
    struct ext4_runs extents;
    uint8_t super[BLOCK_BYTES_MAX];
    uint32_t first, end, head; /* blocks of the journal: the log is [first, head) */
    uint32_t sequence;         /* the sequence number of the next transaction */
    uint32_t features, seed;
    bool started;
};

/* Writes to consecutive blocks, gathered into one request. */
struct ext4_queue {
    uint64_t start;
    uint32_t count;
    struct rt_slice slices[REQUEST_BLOCKS_MAX];
};

struct ext4 {
    struct rt *rt;
    struct scsi_medium medium;
    struct ext4_queue queue;
    struct rt_page ones; /* the bitmap of every full group is this one page */

    /* The state of the call in progress. */
    bool busy;
    struct rt_condition idle;
    rt_time deadline;
    enum rt_error error;
    char why[EXT4_WHY_BYTES];
    bool read_only, failed;

    uint8_t super[SUPER_BYTES], committed_super[SUPER_BYTES];
    /* What ext4_super_derive takes from the superblock. */
    uint64_t blocks;
    uint32_t block_bytes, first_block, groups, group_blocks, group_inodes;
    uint32_t inode_bytes, inode_table_blocks, descriptor_bytes, descriptors_per_block, seed;
    uint32_t table_blocks; /* descriptor blocks right after the superblock; meta_bg has the rest */

    struct ext4_cache cache;
    struct ext4_transaction transaction;
    struct ext4_journal journal;

    /* The groups in which the searches for free space begin. */
    uint32_t data_cursor, metadata_cursor, inode_cursor;
    bool fragmented; /* the last search for a long run was in vain, and nothing was freed since */
    struct ext4_hints *hints; /* NULL without ext4_keep_hints */
};

static inline uint64_t ext4_divide_up(uint64_t a, uint64_t b)
{
    return a / b + (a % b != 0);
}
static inline uint64_t ext4_sectors(const struct ext4 *fs, uint64_t blocks)
{
    return blocks * (fs->block_bytes / SECTOR_BYTES);
}
static inline bool ext4_has(const struct ext4 *fs, struct ext4_field field, uint32_t flag)
{
    return (ext4_get(fs->super, field) & flag) != 0;
}
/* Whether blocks lie in the file system, behind its superblock. */
static inline bool ext4_contains(const struct ext4 *fs, uint64_t start, uint64_t count)
{
    return start > fs->first_block && start < fs->blocks && count <= fs->blocks - start;
}

/* ---- ext4_calls.c ---- */

struct ext4 *ext4_new(struct rt *rt, const struct scsi_medium *medium, rt_time deadline);
enum ext4_access { EXT4_READS, EXT4_CHANGES };
/* Begins a call, waiting until no other call is in progress. After RT_OK, the caller must call
 * ext4_leave. */
RT_CHECKED enum rt_error ext4_enter(struct ext4 *fs, enum ext4_access access, rt_time deadline);
/* Ends a call: commits its changes if `done`, and otherwise rolls them back. Returns the call's
 * first error, or RT_OK. */
RT_CHECKED enum rt_error ext4_leave(struct ext4 *fs, bool done);
/* Sets the call's error, unless it has one already. Returns false. */
static inline bool ext4_fail(struct ext4 *fs, enum rt_error error)
{
    fs->error = fs->error == RT_OK ? error : fs->error;
    return false;
}
__attribute__((format(printf, 2, 3))) void ext4_explain(struct ext4 *fs, const char *format, ...);
/* Both fail with INVALID and a sentence. Damage also makes the file system read-only. */
#define EXT4_REFUSE(fs, ...) (ext4_explain(fs, __VA_ARGS__), ext4_fail(fs, RT_INVALID))
#define EXT4_DAMAGED(fs, ...)                                                                      \
    ((fs)->read_only = true, EXT4_REFUSE(fs, "the file system is damaged: " __VA_ARGS__))
void *ext4_alloc(struct ext4 *fs, size_t bytes);
uint32_t ext4_now_seconds(const struct ext4 *fs);
/* Continues a CRC32C over `bytes`, without the final inversion. */
uint32_t ext4_crc(const struct ext4 *fs, uint32_t crc, const void *bytes, size_t length);
/* Continues ext4_crc over a little-endian number of 4 or 8 bytes. */
uint32_t ext4_crc_number(const struct ext4 *fs, uint32_t crc, uint64_t number, uint16_t bytes);
/* Continues ext4_crc over `bytes`, treating the four bytes at `skip` as zero. */
uint32_t ext4_crc_around(const struct ext4 *fs, uint32_t crc, const uint8_t *bytes, size_t length,
                         size_t skip);

/* ---- ext4_runs.c ---- */

RT_CHECKED bool ext4_runs_add(struct ext4 *fs, struct ext4_runs *runs, struct ext4_run run);
/* Appends blocks to the list. Blocks right before or after the last run are merged into that
 * run. */
RT_CHECKED bool ext4_runs_join(struct ext4 *fs, struct ext4_runs *runs, uint64_t start,
                               uint64_t count);
void ext4_runs_sort(struct ext4_runs *runs);
/* Returns the rest of the extent that holds file block `logical`, from that block on. Returns an
 * empty run in a hole. */
struct ext4_run ext4_runs_at(const struct ext4_runs *extents, uint64_t logical);
void ext4_runs_free(const struct ext4 *fs, struct ext4_runs *runs);

/* ---- ext4_medium.c ---- */

bool ext4_is_filled(const uint8_t *bytes, size_t length, uint8_t value);
/* Reads from the medium. `offset` and `length` are in bytes, and must be multiples of the
 * medium's block size. */
RT_CHECKED bool ext4_read(struct ext4 *fs, uint64_t offset, void *bytes, uint32_t length);
/* Reads like ext4_read, but into slices. The caller releases `out`, also after a failure. */
RT_CHECKED bool ext4_read_slices(struct ext4 *fs, uint64_t offset, uint32_t length,
                                 struct rt_slices *out);
RT_CHECKED bool ext4_write_durably(struct ext4 *fs, uint64_t offset, const void *bytes,
                                   uint32_t length);
/* Queues the write of a block. `bytes` is borrowed until ext4_send, ext4_flush or a failure. */
RT_CHECKED bool ext4_queue(struct ext4 *fs, uint64_t block, const uint8_t *bytes);
/* Writes the queued blocks, without a flush. */
RT_CHECKED bool ext4_send(struct ext4 *fs);
RT_CHECKED bool ext4_flush(struct ext4 *fs);
RT_CHECKED bool ext4_zero(struct ext4 *fs, uint64_t start, uint64_t count);
RT_CHECKED bool ext4_zero_runs(struct ext4 *fs, const struct ext4_runs *runs);

/* ---- ext4_cache.c: pointers are good until the transaction ends or the cache is trimmed ---- */

const uint8_t *ext4_block_read(struct ext4 *fs, uint64_t number);
/* Returns a block's bytes. On a cache miss, reads `count` blocks from `number` on, which must
 * not be file data. */
const uint8_t *ext4_block_read_ahead(struct ext4 *fs, uint64_t number, uint32_t count);
/* Adds a block to the running transaction and returns its bytes for changing. */
uint8_t *ext4_block_change(struct ext4 *fs, uint64_t number);
/* These two work like ext4_block_change, but fill the block with zeroes instead of reading it. */
uint8_t *ext4_block_new(struct ext4 *fs, uint64_t number);
uint8_t *ext4_block_new_unreferenced(struct ext4 *fs, uint64_t number);
RT_CHECKED bool ext4_block_revoke(struct ext4 *fs, uint64_t number);
RT_CHECKED bool ext4_cache_write_unreferenced(struct ext4 *fs);
/* Writes the committed content of logged blocks home, without a flush. */
RT_CHECKED bool ext4_cache_write_logged(struct ext4 *fs);
/* Ends the running transaction in the cache, keeping its changes. */
void ext4_cache_commit(struct ext4 *fs);
/* Ends the running transaction in the cache, discarding its changes. */
void ext4_cache_abort(struct ext4 *fs);
/* Evicts all blocks that are neither changed nor logged. */
void ext4_cache_drop_clean(struct ext4 *fs);
/* Evicts the clean blocks if the cache has grown too much since they were last evicted. */
void ext4_cache_trim(struct ext4 *fs);
void ext4_cache_free(struct ext4 *fs);

/* ---- ext4_journal.c, ext4_replay.c ---- */

/* Writes the superblock of a new journal. fs->journal.extents must be set. */
RT_CHECKED bool ext4_journal_create(struct ext4 *fs, uint32_t blocks);
/* Reads and checks the journal's superblock. fs->journal.extents must be set. */
RT_CHECKED bool ext4_journal_open(struct ext4 *fs);
/* Takes the committed transactions of the log into the cache. Writes nothing. */
RT_CHECKED bool ext4_journal_replay(struct ext4 *fs);
RT_CHECKED bool ext4_journal_start(struct ext4 *fs);
RT_CHECKED bool ext4_journal_stop(struct ext4 *fs);
/* Whether a long operation should commit before it goes on. */
bool ext4_transaction_is_large(const struct ext4 *fs);
RT_CHECKED bool ext4_commit(struct ext4 *fs);
void ext4_abort(struct ext4 *fs);

/* ---- ext4_super.c ---- */

/* Takes a superblock, if its features and its geometry are acceptable. */
RT_CHECKED bool ext4_super_load(struct ext4 *fs, const uint8_t *bytes);
/* Checks the superblock's checksum. */
RT_CHECKED bool ext4_super_verify(struct ext4 *fs);
void ext4_super_derive(struct ext4 *fs);
void ext4_super_seal(const struct ext4 *fs, uint8_t *super);
/* Puts the superblock into the running transaction. */
RT_CHECKED bool ext4_super_stage(struct ext4 *fs);
/* Writes the superblock to its home location, bypassing the journal, which must be empty. */
RT_CHECKED bool ext4_super_write(struct ext4 *fs);

/* ---- ext4_groups.c ---- */

struct ext4_group {
    uint32_t number;
    uint8_t bytes[GROUP_BYTES];
};
enum ext4_bitmap { BLOCK_BITMAP, INODE_BITMAP };

uint64_t ext4_group_start(const struct ext4 *fs, uint32_t group);
uint32_t ext4_group_size(const struct ext4 *fs, uint32_t group);
uint32_t ext4_group_of(const struct ext4 *fs, uint64_t block);
/* The next group that has a backup of the superblock, or would if it existed; or UINT32_MAX. */
uint32_t ext4_next_backup(const struct ext4 *fs, uint32_t group);
bool ext4_group_has_super(const struct ext4 *fs, uint32_t group);
/* Returns how many blocks at the start of a group hold a superblock and descriptors, or are
 * reserved for them. */
uint32_t ext4_group_overhead(const struct ext4 *fs, uint32_t group);
uint64_t ext4_descriptor_block(const struct ext4 *fs, uint32_t group);
RT_CHECKED bool ext4_group_read(struct ext4 *fs, uint32_t number, struct ext4_group *out);
RT_CHECKED bool ext4_group_write(struct ext4 *fs, struct ext4_group *group);
/* Copies a bitmap out, or computes it if the group has none yet. */
RT_CHECKED bool ext4_bitmap_read(struct ext4 *fs, const struct ext4_group *group,
                                 enum ext4_bitmap which, uint8_t *out);
/* Takes or frees `count` bits, with the counts of the group and the superblock, and writes the
 * group. A count of 0 only initialises the bitmap. */
RT_CHECKED bool ext4_bitmap_mark(struct ext4 *fs, struct ext4_group *group, enum ext4_bitmap which,
                                 uint32_t first, uint32_t count, bool used);
/* The first bit in [from, end) that has this value, or `end`. */
uint32_t ext4_bits_find(const uint8_t *bits, uint32_t from, uint32_t end, bool value);

/* ---- ext4_space.c ---- */

/* Takes 1 to `wanted.count` blocks for a file's block `wanted.logical`, at `wanted.start` if that
 * block is free. */
RT_CHECKED bool ext4_take_data(struct ext4 *fs, struct ext4_run wanted, struct ext4_run *out);
RT_CHECKED bool ext4_take_metadata(struct ext4 *fs, uint64_t *block);
RT_CHECKED bool ext4_release_data(struct ext4 *fs, uint64_t start, uint64_t count);
RT_CHECKED bool ext4_release_metadata(struct ext4 *fs, uint64_t start, uint64_t count);
/* Sets the superblock's totals to the sums over all groups. */
RT_CHECKED bool ext4_recount(struct ext4 *fs);

/* ---- ext4_inodes.c ---- */

struct ext4_inode {
    uint32_t number;
    uint8_t bytes[INODE_BYTES_MAX];
};
enum ext4_type ext4_inode_type(const struct ext4_inode *inode);
/* Returns the seed for the checksums of the inode and of its blocks. */
uint32_t ext4_inode_seed(const struct ext4 *fs, const struct ext4_inode *inode);
/* Whether a number may be that of a user's file. */
bool ext4_inode_is_ordinary(const struct ext4 *fs, uint32_t number);
RT_CHECKED bool ext4_inode_is_used(struct ext4 *fs, uint32_t number, bool *used);
RT_CHECKED bool ext4_inode_read(struct ext4 *fs, uint32_t number, struct ext4_inode *out);
RT_CHECKED bool ext4_inode_write(struct ext4 *fs, struct ext4_inode *inode);
/* Takes the first free inode, and makes `out` an empty file with one link, not yet written. */
RT_CHECKED bool ext4_inode_take(struct ext4 *fs, uint32_t mode, struct ext4_inode *out);
/* Frees an inode, which must have no extents left. */
RT_CHECKED bool ext4_inode_release(struct ext4 *fs, struct ext4_inode *inode);

/* ---- ext4_extents.c ---- */

/* A file's extent tree, flattened. Start with {0}, and free it after a failure too. */
struct ext4_tree {
    struct ext4_runs extents;
    struct ext4_runs nodes; /* single blocks, the leaves first */
};
RT_CHECKED bool ext4_tree_read(struct ext4 *fs, const struct ext4_inode *inode,
                               struct ext4_tree *out);
/* Reads the first `count` initialised extents that end after block `from` of the file. */
RT_CHECKED bool ext4_extents_read(struct ext4 *fs, const struct ext4_inode *inode, uint64_t from,
                                  uint32_t count, struct ext4_runs *out);
/* Appends an extent, as a part of the last one as far as that is possible. */
RT_CHECKED bool ext4_extents_add(struct ext4 *fs, struct ext4_runs *extents, struct ext4_run run);
/* Writes the tree and the inode. */
RT_CHECKED bool ext4_tree_write(struct ext4 *fs, struct ext4_inode *inode, struct ext4_tree *tree);
void ext4_tree_free(const struct ext4 *fs, struct ext4_tree *tree);

/* ---- ext4_orphans.c ---- */

/* Puts an inode at the head of the orphan list, or takes it from there. The caller writes it. */
void ext4_orphan_push(struct ext4 *fs, struct ext4_inode *inode);
void ext4_orphan_pop(struct ext4 *fs, struct ext4_inode *inode);
/* Cuts every orphan to its size, and deletes those without links. Commits. */
RT_CHECKED bool ext4_orphans_finish(struct ext4 *fs);
RT_CHECKED bool ext4_orphan_file_finish(struct ext4 *fs);

/* ---- ext4_directory.c ---- */

struct ext4_entry {
    const char *name; /* not terminated */
    uint32_t name_length, inode, type;
};
/* Whether the name is "." or "..". */
bool ext4_entry_is_dots(const struct ext4_entry *entry);
RT_CHECKED bool ext4_entry_read(struct ext4 *fs, const struct ext4_entry *entry,
                                struct ext4_inode *out);
/* Calls `visit` for each entry except "." and "..", until it fails. */
RT_CHECKED bool ext4_directory_each(struct ext4 *fs, const struct ext4_inode *directory,
                                    bool (*visit)(struct ext4 *fs, const struct ext4_entry *entry,
                                                  void *context),
                                    void *context);
/* Fills in inode and type of the entry with that name; inode 0 if there is none. */
RT_CHECKED bool ext4_directory_find(struct ext4 *fs, const struct ext4_inode *directory,
                                    struct ext4_entry *entry);
/* Gives a new directory its "." and "..". This function and the next two also write the
 * directory's inode. */
RT_CHECKED bool ext4_directory_init(struct ext4 *fs, struct ext4_inode *directory, uint32_t parent);
RT_CHECKED bool ext4_directory_add(struct ext4 *fs, struct ext4_inode *directory,
                                   const struct ext4_entry *entry);
/* Gives the entry with that name another inode; 0 removes it. */
RT_CHECKED bool ext4_directory_set(struct ext4 *fs, struct ext4_inode *directory,
                                   const struct ext4_entry *entry);

/* ---- ext4_names.c, ext4_files.c, ext4_grow.c: what formatting needs of them ---- */

#define FLEX_GROUPS_LOG 12u

RT_CHECKED bool ext4_make(struct ext4 *fs, const char *path, uint32_t mode, struct ext4_file *out);
RT_CHECKED bool ext4_fill(struct ext4 *fs, struct ext4_inode *inode, uint64_t bytes);
/* Returns `blocks`, less a last group that would be too small to be of use. */
uint64_t ext4_usable_blocks(const struct ext4 *fs, uint64_t blocks);
void ext4_set_size(struct ext4 *fs, uint64_t blocks);
/* How many groups from `first` on can keep their bitmaps and inode tables in that group. */
uint32_t ext4_flex_groups(const struct ext4 *fs, uint32_t first);
RT_CHECKED bool ext4_groups_init(struct ext4 *fs, uint32_t first, uint32_t end);
RT_CHECKED bool ext4_back_up_descriptors(struct ext4 *fs, uint32_t first_group, uint32_t end_group);
RT_CHECKED bool ext4_back_up_super(struct ext4 *fs);

#endif
