/* cluster/ext4/ext4_calls.c - what every call needs: mutual exclusion, error reporting, memory
 * and checksums. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

struct ext4 *ext4_new(struct rt *rt, const struct scsi_medium *medium, rt_time deadline)
{
    uint8_t ones[RT_PAGE_BYTES];
    const struct rt_slice slice = {.bytes = ones, .length = sizeof ones};
    memset(ones, 0xff, sizeof ones);
    struct ext4 *fs = rt_alloc(rt, sizeof *fs);
    if (fs == NULL || rt_page_make(rt, &slice, 1, &fs->ones) != RT_OK) {
        rt_free(rt, fs);
        return NULL;
    }
    fs->rt = rt;
    fs->medium = *medium;
    fs->deadline = deadline;
    fs->read_only = medium->info.read_only;
    RT_ASSERT(rt, medium->block_bytes >= SECTOR_BYTES);
    return fs;
}

void ext4_free(struct ext4 *fs)
{
    if (fs == NULL) {
        return;
    }
    RT_ASSERT(fs->rt, !fs->busy);
    ext4_cache_free(fs);
    ext4_runs_free(fs, &fs->journal.extents);
    rt_page_unref(fs->rt, fs->ones);
    rt_free(fs->rt, fs->hints);
    rt_free(fs->rt, fs);
}

enum rt_error ext4_enter(struct ext4 *fs, enum ext4_access access, rt_time deadline)
{
    enum rt_error err = RT_OK;
    while (err == RT_OK && fs->busy) {
        err = rt_wait(fs->rt, &fs->idle, deadline);
    }
    if (err == RT_OK && access == EXT4_CHANGES && (fs->failed || fs->read_only)) {
        err = fs->failed ? RT_MEDIUM : RT_DENIED;
    }
    if (err == RT_OK) {
        RT_ASSERT(fs->rt, fs->transaction.changed == NULL); /* E4 */
        RT_ASSERT(fs->rt, fs->queue.count == 0);
        fs->busy = true;
        fs->deadline = deadline;
        fs->error = RT_OK;
    } else if (!fs->busy) {
        rt_signal(fs->rt, &fs->idle); /* the turn goes to the next task */
    }
    return err;
}

enum rt_error ext4_leave(struct ext4 *fs, bool done)
{
    RT_ASSERT(fs->rt, fs->busy);
    RT_ASSERT(fs->rt, done == (fs->error == RT_OK));
    if (!done || !ext4_commit(fs)) {
        ext4_abort(fs);
        /* An operation of several transactions has stopped halfway: the next mount ends it. */
        fs->failed |= !fs->read_only && ext4_get(fs->super, SUPER_LAST_ORPHAN) != 0;
    }
    RT_ASSERT(fs->rt, fs->transaction.changed == NULL);                          /* E5 */
    RT_ASSERT(fs->rt, memcmp(fs->super, fs->committed_super, SUPER_BYTES) == 0); /* E1 */
    ext4_cache_trim(fs);
    fs->busy = false;
    rt_signal(fs->rt, &fs->idle);
    return fs->error;
}

void ext4_explain(struct ext4 *fs, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    format_text_list(fs->why, sizeof fs->why, format, arguments);
    va_end(arguments);
}

const char *ext4_why(const struct ext4 *fs)
{
    return fs->why;
}

void *ext4_alloc(struct ext4 *fs, size_t bytes)
{
    void *memory = rt_alloc(fs->rt, bytes);
    if (memory == NULL) {
        ext4_fail(fs, RT_NO_MEMORY);
    }
    return memory;
}

uint32_t ext4_now_seconds(const struct ext4 *fs)
{
    return (uint32_t)(rt_wall_clock(fs->rt) / RT_S);
}

uint32_t ext4_crc(const struct ext4 *fs, uint32_t crc, const void *bytes, size_t length)
{
    return ~rt_crc32c(fs->rt, ~crc, bytes, length);
}

uint32_t ext4_crc_number(const struct ext4 *fs, uint32_t crc, uint64_t number, uint16_t bytes)
{
    RT_ASSERT(fs->rt, bytes <= 8);
    uint8_t encoded[8];
    ext4_set(encoded, FIELD(0, 8), number);
    return ext4_crc(fs, crc, encoded, bytes);
}

uint32_t ext4_crc_around(const struct ext4 *fs, uint32_t crc, const uint8_t *bytes, size_t length,
                         size_t skip)
{
    RT_ASSERT(fs->rt, skip + 4 <= length);
    crc = ext4_crc_number(fs, ext4_crc(fs, crc, bytes, skip), 0, 4);
    return ext4_crc(fs, crc, bytes + skip + 4, length - skip - 4);
}
