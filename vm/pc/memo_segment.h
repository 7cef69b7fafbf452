/* vm/pc/memo_segment.h - a segment of memo.h as it is stored.
 *
 *     head | journal | state of RAM and board | pages
 *
 * A segment without a snapshot has neither state nor pages. */
#ifndef ORRERY_VM_MEMO_SEGMENT_H
#define ORRERY_VM_MEMO_SEGMENT_H

#include "vm/pc/memo.h"

struct memo_segment {
    struct boot_file whole, journal, state;
    const uint8_t *pages;
    uint64_t instructions; /* This and `is_start` are those of its draft. */
    bool is_start;
};

/* A board whose snapshots leave out the pages that have not changed since the one before. */
struct memo_subject {
    struct board *board;
    struct vm_memory *memory;
    struct guest_snapshot_base *base; /* See mmu/guest_snapshot.h. */
};

/* What a segment is to hold. */
struct memo_draft {
    struct content_hash key;
    const struct journal *journal;
    uint64_t instructions; /* How many the board has executed in it. */
    /* The same since the boot. A part of a start is valued at these, because the segments after it
     * may be found only through it. */
    uint64_t instructions_since_boot;
    bool is_start;
};

SIM_CHECKED bool memo_segment_find(const struct memo_store *store, struct content_hash key,
                                   struct memo_segment *out);
/* Does nothing with a zeroed segment, and leaves one. */
void memo_segment_close(const struct memo_store *store, struct memo_segment *segment);
/* Loads the snapshot onto the subject, which stands at the segment's start. */
void memo_segment_load(const struct memo_segment *segment, struct memo_subject *subject);
/* Stores the segment that has led the subject to its present state, if that pays (M5). */
void memo_segment_offer(const struct memo_store *store, const struct memo_draft *draft,
                        struct memo_subject *subject);
/* The same without a snapshot, for a board that ends here. */
void memo_segment_offer_last(const struct memo_store *store, const struct memo_draft *draft);

/* Makes the present state the base of the next snapshot. */
void memo_subject_begin(struct memo_subject *subject);
void memo_subject_close(struct memo_subject *subject);
void memo_subject_set_stores(const struct memo_subject *subject, uint64_t stores);

#endif
