/* san/vhd/copy_pieces.h - one step of a copy: as many pieces at a time as the node's depth allows. */
#ifndef ORRERY_SAN_VHD_COPY_PIECES_H
#define ORRERY_SAN_VHD_COPY_PIECES_H

#include "rt/rt.h"

#define COPY_PIECES_MAX 64U

struct copy_piece {
    uint64_t sector, sectors;
};

/* A batch of pieces to copy. Initialize with {.copy, .context}. */
struct copy_pieces {
    enum rt_error (*copy)(struct rt *rt, void *context, struct copy_piece piece); /* may block */
    void *context;
    uint32_t count, next;
    uint64_t bytes;
    enum rt_error err;
    struct copy_piece items[COPY_PIECES_MAX];
};

bool copy_pieces_are_full(const struct rt *rt, const struct copy_pieces *pieces);
/* Adds as much of a range as fits, in pieces of up to `sectors_max`. Returns the number of
 * sectors added. */
uint64_t copy_pieces_add(const struct rt *rt, struct copy_pieces *pieces, struct copy_piece range,
                         uint64_t sectors_max);
/* Copies the pieces in parallel, waits for all that began, and returns the first error. The
 * caller must not be cancelled. */
RT_CHECKED RT_BLOCKS enum rt_error copy_pieces_run(struct rt *rt, struct copy_pieces *pieces);

#endif
