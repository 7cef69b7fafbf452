/* cluster/ext4/ext4_space.c - the block allocator.
 *
 * A file goes on where it ends, if that block is free. Otherwise it gets the first run that is long
 * and keeps its pages aligned with those of the medium, and only then whatever is left. Metadata
 * takes the first free block, and so fills the small gaps. */
#include "cluster/ext4/ext4_parts.h"

#include "rt/basics.h"

#define LONG_RUN_BYTES (1u << 20)

struct search {
    uint64_t count_min, count_max;
    uint32_t alignment, remainder; /* the first block modulo `alignment` must be `remainder` */
    uint64_t at;                   /* if not 0, the run must begin here */
};

/* Allocates a run that matches `search` in one group. Leaves out->count at 0 if the group has no
 * such run. */
static bool take_in_group(struct ext4 *fs, uint32_t number, const struct search *search,
                          struct ext4_run *out)
{
    struct ext4_group group;
    uint8_t bits[BLOCK_BYTES_MAX];
    /* E3: a transaction takes all its blocks before it frees any. */
    RT_ASSERT(fs->rt, fs->transaction.freed.count == 0);
    RT_ASSERT(fs->rt, out->count == 0);
    RT_ASSERT(fs->rt, search->remainder < search->alignment);

    if (!ext4_group_read(fs, number, &group)) {
        return false;
    }
    if (ext4_get(group.bytes, GROUP_FREE_BLOCKS) < search->count_min) {
        return true;
    }
    if (!ext4_bitmap_read(fs, &group, BLOCK_BITMAP, bits)) {
        return false;
    }

    uint64_t base = ext4_group_start(fs, number);
    uint32_t size = ext4_group_size(fs, number);
    for (uint32_t end = search->at != 0 ? (uint32_t)(search->at - base)
                                        : ext4_group_overhead(fs, number);
         end < size;) {
        uint32_t first = ext4_bits_find(bits, end, size, false);
        while ((base + first) % search->alignment != search->remainder) {
            first++;
        }
        if (first >= size || (search->at != 0 && base + first != search->at)) {
            break;
        }

        end = ext4_bits_find(bits, first, (uint32_t)min_u64(size, first + search->count_max), true);
        if (end - first >= search->count_min) {
            out->start = base + first;
            out->count = end - first;
            RT_ASSERT(fs->rt, out->count <= search->count_max);
            return (RT_PLANTED(ext4_block_given_twice) && search->at != 0 && fs->journal.started) ||
                   ext4_bitmap_mark(fs, &group, BLOCK_BITMAP, first, end - first, true);
        }
    }
    return true;
}

/* Tries take_in_group on each group from `*cursor` on, until `out` has blocks. */
static bool take_anywhere(struct ext4 *fs, uint32_t *cursor, const struct search *search,
                          struct ext4_run *out)
{
    for (uint32_t i = 0; out->count == 0 && i < fs->groups; i++) {
        if (!take_in_group(fs, *cursor, search, out)) {
            return false;
        }
        if (out->count == 0) {
            *cursor = (*cursor + 1) % fs->groups;
        }
    }
    return true;
}

bool ext4_take_data(struct ext4 *fs, struct ext4_run wanted, struct ext4_run *out)
{
    uint32_t page_blocks = RT_PAGE_BYTES / fs->block_bytes;
    const struct search any = {.count_min = 1, .count_max = wanted.count, .alignment = 1};
    const struct search adjacent = {
        .count_min = 1, .count_max = wanted.count, .alignment = 1, .at = wanted.start};
    const struct search good = {.count_min =
                                    min_u64(wanted.count, LONG_RUN_BYTES / fs->block_bytes),
                                .count_max = wanted.count,
                                .alignment = page_blocks,
                                .remainder = wanted.logical % page_blocks};
    RT_ASSERT(fs->rt, wanted.count > 0);
    *out = (struct ext4_run){.logical = wanted.logical};
    if (ext4_contains(fs, wanted.start, 1) &&
        !take_in_group(fs, ext4_group_of(fs, wanted.start), &adjacent, out)) {
        return false;
    }
    if (!fs->fragmented && !take_anywhere(fs, &fs->data_cursor, &good, out)) {
        return false;
    }
    fs->fragmented |= out->count == 0;
    return take_anywhere(fs, &fs->data_cursor, &any, out) &&
           (out->count > 0 || ext4_fail(fs, RT_NO_SPACE));
}

bool ext4_take_metadata(struct ext4 *fs, uint64_t *block)
{
    const struct search one = {.count_min = 1, .count_max = 1, .alignment = 1};
    struct ext4_run run = {0};
    bool ok = take_anywhere(fs, &fs->metadata_cursor, &one, &run);
    *block = run.start;
    return ok && (run.count > 0 || ext4_fail(fs, RT_NO_SPACE));
}

bool ext4_release_data(struct ext4 *fs, uint64_t start, uint64_t count)
{
    if (!ext4_contains(fs, start, count)) {
        return EXT4_DAMAGED(fs, "block %" PRIu64 " is in use, but out of range", start);
    }
    for (uint64_t at = start; at < start + count;) {
        struct ext4_group group;
        uint32_t number = ext4_group_of(fs, at),
                 first = (uint32_t)(at - ext4_group_start(fs, number));
        uint32_t piece = (uint32_t)min_u64(start + count - at, fs->group_blocks - first);
        if (!ext4_group_read(fs, number, &group) ||
            !ext4_bitmap_mark(fs, &group, BLOCK_BITMAP, first, piece, false)) {
            return false;
        }
        fs->data_cursor = (uint32_t)min_u64(fs->data_cursor, number);
        fs->metadata_cursor = (uint32_t)min_u64(fs->metadata_cursor, number);
        at += piece;
    }
    fs->fragmented = false;
    return ext4_runs_join(fs, &fs->transaction.freed, start, count);
}

bool ext4_release_metadata(struct ext4 *fs, uint64_t start, uint64_t count)
{
    for (uint64_t i = 0; i < count; i++) {
        if (!ext4_block_revoke(fs, start + i)) {
            return false;
        }
    }
    return ext4_release_data(fs, start, count);
}

bool ext4_recount(struct ext4 *fs)
{
    uint64_t blocks = 0, inodes = 0;
    for (uint32_t number = 0; number < fs->groups; number++) {
        struct ext4_group group;
        if (!ext4_group_read(fs, number, &group)) {
            return false;
        }
        if (blocks == 0) {
            fs->data_cursor = fs->metadata_cursor = number;
        }
        blocks += ext4_get(group.bytes, GROUP_FREE_BLOCKS);
        inodes += ext4_get(group.bytes, GROUP_FREE_INODES);
        ext4_cache_trim(fs);
    }
    ext4_set(fs->super, SUPER_FREE_BLOCKS, blocks);
    ext4_set(fs->super, SUPER_FREE_INODES, inodes);
    return true;
}
