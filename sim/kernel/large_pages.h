/* sim/kernel/large_pages.h - moves the heap of this process onto large pages.
 *
 * An event touches a few lines each of many small objects, so a large world misses the TLB all the time. Only speed depends on this. */
#ifndef ORRERY_SIM_LARGE_PAGES_H
#define ORRERY_SIM_LARGE_PAGES_H

#include "sim/types.h"

#define LARGE_PAGE_BYTES (UINT64_C(2) << 20)

/* Moves the heap's growth since the last call onto large pages. That copies it, which pays off
 * only in a long run. Does nothing for a small heap, or without support from the C library and
 * the kernel. */
void large_pages_take_heap(void);
/* Makes the next allocations of a short-lived forked process use its own large pages. One large
 * page costs as much as the faults of about fifty small pages. The heap never shrinks
 * afterwards. */
void large_pages_begin_heap(void);
/* Copies each large page within a range that has been split, as by a store after a fork, onto a
 * whole one. */
void large_pages_collapse(uint8_t *from, const uint8_t *to);

#endif
