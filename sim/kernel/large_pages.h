/* sim/kernel/large_pages.h - moves the heap of this process onto large pages.
 *
 * An event touches a few lines each of many small objects, so a large world misses the TLB all the time. Only speed depends on this. */
#ifndef ORRERY_SIM_LARGE_PAGES_H
#define ORRERY_SIM_LARGE_PAGES_H

#include "sim/types.h"

#define LARGE_PAGE_BYTES (UINT64_C(2) << 20)

/* Moves what the heap has gained since the last call. That copies it, which pays only in a long run.
 * Does nothing to a small heap, or where the C library or the kernel cannot. */
void large_pages_take_heap(void);
/* For a forked process with a short life: what it allocates next lies on large pages of its own. One
 * of those costs as much as the faults of some fifty small ones. Its heap never shrinks again. */
void large_pages_begin_heap(void);

#endif
