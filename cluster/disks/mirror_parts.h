/* cluster/disks/mirror_parts.h - what mirror.c (the rounds) and mirror_io.c (transfers, and the
 * guest's writes) share. */
#ifndef ORRERY_CLUSTER_DISKS_MIRROR_PARTS_H
#define ORRERY_CLUSTER_DISKS_MIRROR_PARTS_H

#include "cluster/disks/mirror.h"

struct transfer;

struct mirrored_part {
    struct layout_tap tap; /* must be first: the tap is cast to the part */
    struct mirror *mirror;
    uint32_t number, source; /* the part, and its location */
    uint64_t pages, block_pages, block_count;
    uint64_t *changed, *round; /* bitmaps of the blocks to copy in the next and the current round */
    uint64_t changed_count;
    uint32_t rounds;
    bool mirrors;
    struct transfer *transfers; /* in progress or waiting, the oldest first */
    bool is_short_round; /* the round does not grow with the data, so it skips rt_copy_begin */
    /* The first pieces of a folder, and the runs of zeroes in its journal and spare room, also
     * skip rt_copy_begin. */
    bool is_in_zeroes;
    uint32_t first_pieces_left, empty_pieces_left;
};

struct mirror {
    struct rt *rt;
    const struct move *move;
    struct move_options options;
    mirror_write *write;
    enum rt_error error;
    char why[DISKS_WHY_BYTES];
    uint32_t users;  /* the number of tasks that refer to the mirror */
    uint32_t copies; /* transfers of the round that have not ended */
    struct rt_condition changed;
    uint64_t copied_bytes, again_bytes, mirrored_bytes, round_left_bytes;
    rt_time pace_at, progress_at, began_at, held_at;
    uint32_t part_count;
    struct mirrored_part parts[];
};

extern const struct layout_tap mirror_tap;

/* Fails the move with `err` and `why`, unless `err` is RT_OK or the move has failed already. */
void mirror_fail(struct mirror *mirror, enum rt_error err, const char *why);
/* Runs one of the mirror's own requests on the source. Returns false after a failure, which ends
 * the move. */
RT_BLOCKS bool mirror_ask_source(struct mirrored_part *part, struct rt_disk_request *request);
/* Marks the blocks that overlap the sectors, so that the next round copies them. */
void mirror_mark(struct mirrored_part *part, uint64_t sector, uint64_t sectors);
/* Starts a task that copies the pages. It counts in `copies` until it ends. */
void mirror_start_copy(struct mirrored_part *part, uint64_t first_page, uint64_t pages);

#endif
