/* san/disk/block_history.h - what a disk could hold at earlier instants: the judge of its copies.
 *
 * A *mark* remembers what a block witness would have let a read bring at that instant. Only the pages
 * that changed since the mark before take space. Marks are numbered from 1. */
#ifndef ORRERY_SAN_BLOCK_HISTORY_H
#define ORRERY_SAN_BLOCK_HISTORY_H

#include "san/disk/block_witness.h"

struct block_history;

/* The witness is borrowed, and has no other history that is attached. */
struct block_history *block_history_new(struct block_witness *witness);
void block_history_free(struct block_history *history);
uint32_t block_history_mark(struct block_history *history);
/* The witness is about to be reset. No further mark is made. */
void block_history_detach(struct block_history *history);

/* Start with {read, context}. */
struct block_comparison {
    /* A page of the copy, borrowed until the next call. */
    struct page (*read)(void *context, uint64_t page);
    void *context;
    uint64_t pages, wrong, first_wrong;
};
/* Compares a copy with a mark, in the pages that were written after mark `since`, up to now. With
 * `since` 0: in all that were written. */
void block_history_compare(struct block_history *history, uint32_t mark, uint32_t since,
                           struct block_comparison *comparison);
void block_history_compare_page(const struct block_history *history, uint32_t mark, uint64_t page,
                                struct block_comparison *comparison);
bool block_history_watches(const struct block_history *history, uint64_t page);
struct block_fill block_history_fill(const struct block_history *history);
/* Makes `witness`, whose blocks have the same size, that of a disk which holds what the mark has. */
void block_history_seed(const struct block_history *history, uint32_t mark,
                        struct block_witness *witness);

#endif
