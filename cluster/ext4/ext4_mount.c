/* cluster/ext4/ext4_mount.c - mounts a file system, recovers it from a crash, and unmounts it. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

/* The totals of a clean file system are trusted only if it has more groups than this. */
#define RECOUNT_GROUPS_MAX 8192u

static bool read_super(struct ext4 *fs)
{
    uint8_t start[BLOCK_BYTES_MAX];
    if (fs->medium.info.sectors < sizeof start / SECTOR_BYTES) {
        return EXT4_REFUSE(fs, "this is too small to be an ext4 file system");
    }
    if (!ext4_read(fs, 0, start, sizeof start)) {
        return false;
    }
    if (ext4_is_filled(start, SUPER_OFFSET + SECTOR_BYTES, 0)) {
        ext4_explain(fs, "there is no file system: the disk is blank");
        return ext4_fail(fs, RT_NOT_FOUND);
    }
    /* A checkpoint may have torn the superblock, and then the journal has a good copy. */
    return ext4_super_load(fs, start + SUPER_OFFSET) &&
           (ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_RECOVER) || ext4_super_verify(fs));
}

/* Opens the journal, replays its committed transactions into the cache, and reloads the superblock.
 * Writes nothing to the medium. */
static bool replay(struct ext4 *fs)
{
    struct ext4_inode inode;
    if (!ext4_inode_read(fs, ext4_get32(fs->super, SUPER_JOURNAL_INODE), &inode) ||
        !ext4_extents_read(fs, &inode, 0, UINT32_MAX, &fs->journal.extents) ||
        !ext4_journal_open(fs) || !ext4_journal_replay(fs)) {
        return false;
    }
    const uint8_t *block = ext4_block_read(fs, fs->first_block);
    return block != NULL && ext4_super_load(fs, block + SUPER_OFFSET % fs->block_bytes) &&
           ext4_super_verify(fs);
}

static bool check_root(struct ext4 *fs)
{
    struct ext4_inode root;
    return ext4_inode_read(fs, ROOT_INODE, &root) &&
           (ext4_inode_type(&root) == EXT4_DIRECTORY ||
            EXT4_DAMAGED(fs, "the root (inode %u) is not a directory", root.number));
}

static bool mount(struct ext4 *fs)
{
    if (!read_super(fs)) {
        return false;
    }
    bool crashed = ext4_has(fs, SUPER_INCOMPAT, INCOMPAT_RECOVER);
    if (!replay(fs) || !check_root(fs)) {
        return false;
    }
    if (ext4_has(fs, SUPER_STATE, STATE_ERRORS)) {
        fs->read_only = true;
        ext4_explain(
            fs, "the superblock says that the file system has errors; `e2fsck -fy` repairs them");
    }
    if (fs->read_only) {
        return true;
    }
    /* Linux brings the superblock's totals up to date only when it unmounts. */
    bool recounts = crashed || fs->groups <= RECOUNT_GROUPS_MAX;
    return ext4_journal_start(fs) && (!recounts || ext4_recount(fs)) && ext4_orphans_finish(fs) &&
           ext4_orphan_file_finish(fs) && ext4_commit(fs);
}

enum rt_error ext4_mount(struct rt *rt, const struct scsi_medium *medium, struct ext4 **out,
                         char why[EXT4_WHY_BYTES], rt_time deadline)
{
    struct ext4 *fs = ext4_new(rt, medium, deadline);
    why[0] = '\0';
    if (fs == NULL) {
        return RT_NO_MEMORY;
    }
    enum rt_error err = mount(fs) ? RT_OK : fs->error;
    memcpy(why, fs->why, EXT4_WHY_BYTES);
    if (err == RT_OK) {
        *out = fs;
    } else {
        ext4_free(fs);
    }
    return err;
}

enum rt_error ext4_unmount(struct ext4 *fs, rt_time deadline)
{
    enum rt_error err = ext4_enter(fs, EXT4_READS, deadline);
    if (err != RT_OK) {
        return err;
    }
    bool done = fs->failed ? ext4_fail(fs, RT_MEDIUM) : fs->read_only || ext4_journal_stop(fs);
    fs->read_only = true;
    return ext4_leave(fs, done);
}

void ext4_info(const struct ext4 *fs, struct ext4_info *out)
{
    uint64_t blocks = ext4_get(fs->committed_super, SUPER_BLOCKS);
    *out = (struct ext4_info){
        .block_bytes = fs->block_bytes,
        .bytes = blocks * fs->block_bytes,
        .free_bytes =
            min_u64(ext4_get(fs->committed_super, SUPER_FREE_BLOCKS), blocks) * fs->block_bytes,
        .file_bytes_max = (uint64_t)FILE_BLOCKS_MAX * fs->block_bytes,
        .read_only = fs->read_only,
        .failed = fs->failed};
    memcpy(out->uuid, fs->super + SUPER_UUID_AT, UUID_BYTES);
    memcpy(out->label, fs->super + SUPER_LABEL_AT, LABEL_BYTES);
}
