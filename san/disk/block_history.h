/* san/disk/block_history.h - records a disk's possible contents at earlier instants, to check
 * its copies.
 *
 * A *mark* records which contents a block witness would have accepted from a read at that
 * instant. Only the pages that changed since the previous mark take space. Marks are numbered
 * from 1. */
#ifndef ORRERY_SAN_BLOCK_HISTORY_H
#define ORRERY_SAN_BLOCK_HISTORY_H

#include "san/disk/block_witness.h"

struct block_history;

/* Creates a history of a borrowed witness, which must have no other history attached. */
struct block_history *block_history_new(struct block_witness *witness);
void block_history_free(struct block_history *history);
/* Makes a mark and returns its number. */
uint32_t block_history_mark(struct block_history *history);
/* Detaches the history from a witness that is about to be reset. No further mark can be made. */
void block_history_detach(struct block_history *history);

/* The input and result of a comparison. Initialize with {read, context}. */
struct block_comparison {
    /* Returns a page of the copy, borrowed until the next call. */
    struct page (*read)(void *context, uint64_t page);
    void *context;
    uint64_t pages, wrong, first_wrong;
};
/* Compares a copy with a mark, in the pages that were written after mark `since`, up to now. If
 * `since` is 0, all written pages are compared. */
void block_history_compare(struct block_history *history, uint32_t mark, uint32_t since,
                           struct block_comparison *comparison);
void block_history_compare_page(const struct block_history *history, uint32_t mark, uint64_t page,
                                struct block_comparison *comparison);
bool block_history_watches(const struct block_history *history, uint64_t page);
struct block_fill block_history_fill(const struct block_history *history);
/* Initializes `witness` for a disk that holds the contents at a mark. Its block size must match. */
void block_history_seed(const struct block_history *history, uint32_t mark,
                        struct block_witness *witness);

#endif
