/* cluster/replica/store/batch.h - up to 1 MiB of pages: what logs store and what one chunk carries.
 *
 * Pages are numbered through all disks of the VM, the first disk first. */
#ifndef ORRERY_CLUSTER_REPLICA_BATCH_H
#define ORRERY_CLUSTER_REPLICA_BATCH_H

#include "rt/rt.h"

#define BATCH_PAGES        256u
#define BATCH_PAGE_SECTORS (RT_PAGE_BYTES / 512u)

/* Start with {0}. Owns a reference to each page of `data`. */
struct batch {
    uint32_t count;
    uint64_t numbers[BATCH_PAGES];
    uint32_t crcs[BATCH_PAGES];
    struct rt_slice data[BATCH_PAGES]; /* whole pages */
    struct batch *next;
};

/* Appends a page and takes a new reference to it. The batch must have room. */
void batch_add(struct rt *rt, struct batch *batch, uint64_t number, struct rt_page page,
               uint32_t crc);
/* Adds the pages of `slices`, numbered from `first`. Returns NO_MEMORY, or INVALID if the slices
 * do not add up to whole pages or do not fit. */
RT_CHECKED enum rt_error batch_add_slices(struct rt *rt, struct batch *batch, uint64_t first,
                                          const struct rt_slices *slices);
/* Removes the pages from index `from` on that are all zeroes. */
void batch_drop_zeroes(struct rt *rt, struct batch *batch, uint32_t from);
/* Removes the page at `index`, keeping the order of the others. */
void batch_remove(struct rt *rt, struct batch *batch, uint32_t index);
void batch_clear(struct rt *rt, struct batch *batch);
/* Clears and frees a batch from rt_alloc. Accepts NULL. */
void batch_free(struct rt *rt, struct batch *batch);
/* How many of the first `count` numbers, at least one, are consecutive. */
uint32_t batch_run_length(const uint64_t *numbers, uint32_t count);

/* Walks through slices, however their bytes are divided. Start with {slices}. */
struct batch_reader {
    const struct rt_slices *slices;
    uint32_t index, offset;
};
/* Reads the next `length` bytes as a page that the caller owns. A length below the page size
 * means a compressed page. Fails with INVALID or NO_MEMORY. */
RT_CHECKED enum rt_error batch_reader_next(struct rt *rt, struct batch_reader *reader,
                                           uint32_t length, struct rt_page *out);

#endif
