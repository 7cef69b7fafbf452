/* sim/pages/page_run.h - runs in arrays of page handles. A run consists of pattern pages with
 * consecutive handles, like the memory that a guest has not written to. */
#ifndef ORRERY_SIM_PAGE_RUN_H
#define ORRERY_SIM_PAGE_RUN_H

#include "sim/pages/page.h"

#define PAGE_RUN_STRIDE 8u /* The number of handles compared in one step. */

/* Returns the length of the run that starts at pages[0], from 1 to `most`. `most` must not be 0. */
static inline uint32_t page_run_length(const struct page *pages, uint32_t most)
{
    const uint64_t first = pages[0].v;
    uint64_t count = 0;
    if (most == 1 || pages[1].v != first + 1 || !page_is_pattern(pages[0]) ||
        first > UINT64_MAX - most) {
        return 1;
    }
    for (; count + PAGE_RUN_STRIDE <= most; count += PAGE_RUN_STRIDE) {
        uint64_t differences = 0;
#pragma GCC unroll 8
        for (uint64_t i = count; i < count + PAGE_RUN_STRIDE; i++) {
            differences |= pages[i].v ^ (first + i);
        }
        if (differences != 0) {
            break;
        }
    }
    while (count < most && pages[count].v == first + count) {
        count++;
    }
    return (uint32_t)count;
}

/* Writes the `count` handles of the run that starts with `first`. */
static inline void page_run_spell_out(struct page first, uint32_t count, struct page *out)
{
#pragma GCC unroll 8
    for (uint64_t i = 0; i < count; i++) {
        out[i].v = first.v + i;
    }
}

/* Returns whether all pages are patterns. If so, none is zero and none is reference-counted. */
static inline bool page_all_patterns(const struct page *pages, uint32_t count)
{
    struct page common = {UINT64_MAX};
#pragma GCC unroll 8
    for (uint64_t i = 0; i < count; i++) {
        common.v &= pages[i].v;
    }
    return page_is_pattern(common);
}

#endif
