/* cluster/ext4/ext4_replay.c - reads the log that we, Linux or debugfs have left behind.
 *
 * One pass is enough, because nothing is written before its end: each transaction of the log
 * becomes a transaction of the cache, and a revoke record makes the cache forget the block. The
 * same works on a medium that is read-only. */
#include "cluster/ext4/ext4_journal.h"

#include "rt/basics.h"
#include "san/scsi/scsi_device.h" /* for its slices */

#define WINDOW_BLOCKS 64u

struct replay {
    struct ext4 *fs;
    uint32_t next, left; /* the log is a ring, and is read at most once */
    uint32_t current;
    /* A block of this transaction that is wrong, or 0. It is damage only if a commit follows. */
    uint32_t wrong;
    uint32_t window_first, window_count;
    struct rt_slices window; /* read ahead; mostly beyond the log's end, and never copied */
    uint8_t descriptor[BLOCK_BYTES_MAX], block[BLOCK_BYTES_MAX];
};

static bool has(const struct ext4 *fs, uint32_t feature)
{
    return (fs->journal.features & feature) != 0;
}

/* Returns the next block of the log, valid until the next call. Returns NULL on an error or at
 * the end of the ring. */
static const uint8_t *next_block(struct replay *replay)
{
    struct ext4 *fs = replay->fs;
    uint32_t at = replay->next;
    if (replay->left == 0) {
        return NULL;
    }
    if (at < replay->window_first || at - replay->window_first >= replay->window_count) {
        struct ext4_run run = ext4_runs_at(&fs->journal.extents, at);
        replay->window_first = at;
        replay->window_count = (uint32_t)min_u64(run.count, WINDOW_BLOCKS);
        rt_release_all(fs->rt, &replay->window);
        if (!ext4_read_slices(fs, run.start * fs->block_bytes,
                              replay->window_count * fs->block_bytes, &replay->window)) {
            replay->window_count = 0;
            return NULL;
        }
    }
    replay->left--;
    replay->current = at;
    replay->next = at + 1 < fs->journal.end ? at + 1 : fs->journal.first;
    scsi_slices_bytes(fs->rt, &replay->window,
                      (uint64_t)(at - replay->window_first) * fs->block_bytes, fs->block_bytes,
                      replay->block);
    return replay->block;
}

/* Unless `holds`, notes the current block as wrong, if it is the first such block. Returns
 * `holds`. */
static bool expect(struct replay *replay, bool holds)
{
    if (!holds && replay->wrong == 0) {
        replay->wrong = replay->current;
    }
    return holds;
}

static bool is_intact(const struct ext4 *fs, const uint8_t *block, uint32_t offset)
{
    return !has(fs, JOURNAL_HAS_CHECKSUMS) ||
           get_be32(block + offset) == journal_block_checksum(fs, block, offset);
}

static uint32_t bytes_before_tail(const struct ext4 *fs)
{
    return fs->block_bytes - (has(fs, JOURNAL_HAS_CHECKSUMS) ? TAIL_BYTES : 0);
}

/* Returns the size of a tag. Tags of version 2 are two bytes longer than their fields. */
static uint32_t tag_bytes(const struct ext4 *fs)
{
    if (has(fs, JOURNAL_HAS_CSUM_V3)) {
        return TAG_V3_BYTES;
    }
    return (has(fs, JOURNAL_HAS_64BIT) ? 12u : 8u) + (has(fs, JOURNAL_HAS_CSUM_V2) ? 2u : 0u);
}

static bool tag_matches(const struct ext4 *fs, const uint8_t *tag, const uint8_t *data)
{
    if (has(fs, JOURNAL_HAS_CSUM_V3)) {
        return get_be32(tag + TAG_V3_CHECKSUM) == journal_data_checksum(fs, data);
    }
    return !has(fs, JOURNAL_HAS_CSUM_V2) ||
           get_be16(tag + TAG_V2_CHECKSUM) == (uint16_t)journal_data_checksum(fs, data);
}

/* Replays the data block that `tag` describes. Like the other take_ functions, returns whether
 * the log continues. */
static bool take_data(struct replay *replay, const uint8_t *tag)
{
    struct ext4 *fs = replay->fs;
    const uint8_t *data = next_block(replay);
    if (data == NULL) {
        return false;
    }
    uint64_t number = get_be32(tag);
    if (has(fs, JOURNAL_HAS_64BIT)) {
        number |= (uint64_t)get_be32(tag + TAG_HIGH) << 32;
    }
    /* The limit is the medium's, since the log may enlarge the file system. */
    if (!expect(replay, tag_matches(fs, tag, data) &&
                            number < fs->medium.info.sectors / ext4_sectors(fs, 1))) {
        return true;
    }
    uint8_t *block = ext4_block_new(fs, number);
    if (block == NULL) {
        return false;
    }
    memcpy(block, data, fs->block_bytes);
    if ((get_be16(tag + TAG_FLAGS) & TAG_ESCAPED) != 0) {
        put_be32(block, JOURNAL_MAGIC);
    }
    return true;
}

/* Replays the data blocks that a descriptor block lists. Returns whether the log continues. */
static bool take_descriptor(struct replay *replay, const uint8_t *block)
{
    const struct ext4 *fs = replay->fs;
    uint32_t end = bytes_before_tail(fs), flags = 0;
    expect(replay, is_intact(fs, block, end));
    memcpy(replay->descriptor, block, fs->block_bytes);
    for (uint32_t at = HEADER_BYTES; (flags & TAG_LAST) == 0 && at + tag_bytes(fs) <= end;) {
        if (!take_data(replay, replay->descriptor + at)) {
            return false;
        }
        flags = get_be16(replay->descriptor + at + TAG_FLAGS);
        at += tag_bytes(fs) + ((flags & TAG_SAME_UUID) != 0 ? 0 : UUID_BYTES);
    }
    return true;
}

/* Adds the blocks that a revoke block lists to the transaction's revoked blocks. Returns whether
 * the log continues. */
static bool take_revoke(struct replay *replay, const uint8_t *block)
{
    RT_REACHED("a replay meets a revoke record");
    struct ext4 *fs = replay->fs;
    uint32_t end = bytes_before_tail(fs), used = get_be32(block + REVOKE_USED);
    uint32_t width = journal_revoke_bytes(fs);
    if (!expect(replay, is_intact(fs, block, end) && used <= end)) {
        return true;
    }
    for (uint32_t at = REVOKE_RECORDS; at + width <= used; at += width) {
        struct ext4_run run = {.start = width == 8 ? get_be64(block + at) : get_be32(block + at),
                               .count = 1};
        if (!ext4_runs_add(fs, &fs->transaction.revoked, run)) {
            return false;
        }
    }
    return true;
}

static bool belongs_to(const uint8_t *block, uint32_t sequence)
{
    return block != NULL && get_be32(block) == JOURNAL_MAGIC &&
           get_be32(block + HEADER_SEQUENCE) == sequence;
}

/* Commits the replayed transaction to the cache, and returns whether the log continues. A torn last
 * commit block ends the log; any other invalid block in the transaction counts as damage. */
static bool take_commit(struct replay *replay, const uint8_t *block)
{
    RT_REACHED("a replay meets a commit block");
    struct ext4 *fs = replay->fs;
    /* A crash may tear the last commit block, but not one that another transaction follows. */
    if (!expect(replay, is_intact(fs, block, COMMIT_CHECKSUM)) &&
        !belongs_to(next_block(replay), fs->journal.sequence + 1)) {
        return false;
    }
    if (replay->wrong != 0) {
        return EXT4_DAMAGED(
            fs, "block %u of the journal, in the committed transaction %u, is not valid",
            replay->wrong, fs->journal.sequence);
    }
    ext4_cache_commit(fs);
    fs->journal.sequence++;
    return true;
}

/* Replays the next descriptor, revoke or commit block of the journal. Returns false at the end of
 * the log, or after an error. */
static bool take_next(struct replay *replay)
{
    const uint8_t *block = next_block(replay);
    if (!belongs_to(block, replay->fs->journal.sequence)) {
        return false;
    }
    switch (get_be32(block + HEADER_TYPE)) {
    case JOURNAL_DESCRIPTOR:
        return take_descriptor(replay, block);
    case JOURNAL_REVOKE:
        return take_revoke(replay, block);
    case JOURNAL_COMMIT:
        return take_commit(replay, block);
    default:
        return false;
    }
}

bool ext4_journal_replay(struct ext4 *fs)
{
    struct replay *replay = ext4_alloc(fs, sizeof *replay);
    if (replay == NULL) {
        return false;
    }
    replay->fs = fs;
    replay->next = get_be32(fs->journal.super + JOURNAL_START);
    replay->left = replay->next != 0 ? fs->journal.end - fs->journal.first : 0;
    while (take_next(replay)) {
    }
    rt_release_all(fs->rt, &replay->window);
    rt_free(fs->rt, replay);
    /* Parts of an unfinished transaction may lie in the log, so its number is not used again. */
    ext4_cache_abort(fs);
    fs->journal.sequence++;
    return fs->error == RT_OK;
}
