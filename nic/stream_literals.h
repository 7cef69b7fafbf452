/* nic/stream_literals.h - compares the literals that come out of a stream with those that went in.
 *
 * The sums of stream_witness.h know a whole literal only by its page_digest, which can be equal for
 * other bytes. They cannot change, because run hashes and saved guests have them. So the witness also
 * keeps the literals that are on their way, and compares their bytes. */
#ifndef ORRERY_NIC_STREAM_LITERALS_H
#define ORRERY_NIC_STREAM_LITERALS_H

#include "sim/pages/rope.h"

/* If more slices are on their way, the oldest is forgotten, and only the sums check it. */
#define STREAM_LITERALS_MAX 4096U

/* A zeroed struct is empty. */
struct stream_literals {
    struct page_pool *pages;
    struct sent_literal *ring; /* Each entry owns a reference. */
    uint32_t first, count, capacity;
};

/* Notes that a slice of a literal has entered the stream at `offset`, behind all earlier ones. */
void stream_literals_sent(struct stream_literals *literals, struct page_pool *pages,
                          struct slice slice, uint64_t offset);
/* Returns false if a slice of a literal that came out at `offset` differs from what was sent there.
 * Forgets all up to its end. */
SIM_CHECKED bool stream_literals_match(struct stream_literals *literals, struct slice slice,
                                       uint64_t offset);
void stream_literals_close(struct stream_literals *literals);

#endif
