/* vm/guest/usable_pages.h - which pages a model guest has outside its balloon.
 *
 * The pages have an order, and the guest has the first `count` of them. That is the order of their
 * addresses, unless the balloon is scattered. Then memory consists of short runs, which are ordered
 * in three passes:
 *
 *     address ─►  │ 0 │ 3 │ 6 │ 1 │ 4 │ 7 │ 2 │ 5 │ 8 │ the rest │ */
#ifndef ORRERY_VM_USABLE_PAGES_H
#define ORRERY_VM_USABLE_PAGES_H

#include "vm/guest/guest.h"

/* A prime, so that runs begin and end anywhere within the words of a bitmap. */
#define USABLE_RUN_PAGES UINT64_C(23)
#define USABLE_PASSES    UINT64_C(3)

struct usable_pages {
    uint64_t count;
    uint64_t in_place;      /* Stores to the pages below this go where they are aimed. */
    uint64_t runs_per_pass; /* 0 unless the balloon is scattered. */
};

static inline struct usable_pages usable_pages_of(const struct guest_spec *spec, uint64_t count)
{
    const uint64_t runs =
        spec->has_scattered_balloon ? spec->page_count / (USABLE_PASSES * USABLE_RUN_PAGES) : 0;
    return (struct usable_pages){count, runs > 0 ? 0 : count, runs};
}

/* Returns the page that has this position in the order. */
static inline uint64_t usable_pages_nth(const struct usable_pages *usable, uint64_t position)
{
    const uint64_t run = position / USABLE_RUN_PAGES;
    if (run >= USABLE_PASSES * usable->runs_per_pass) {
        return position;
    }
    const uint64_t place =
        (run % usable->runs_per_pass * USABLE_PASSES) + (run / usable->runs_per_pass);
    return (place * USABLE_RUN_PAGES) + (position % USABLE_RUN_PAGES);
}

/* Returns how many of the positions from `first` up to `end` lie in a row with the first. */
static inline uint64_t usable_pages_in_row(const struct usable_pages *usable, uint64_t first,
                                           uint64_t end)
{
    const uint64_t in_run = USABLE_RUN_PAGES - (first % USABLE_RUN_PAGES);
    return usable->runs_per_pass > 0 && in_run < end - first ? in_run : end - first;
}

static inline bool usable_pages_has(const struct usable_pages *usable, uint64_t page)
{
    const uint64_t place = page / USABLE_RUN_PAGES;
    if (place >= USABLE_PASSES * usable->runs_per_pass) {
        return page < usable->count;
    }
    const uint64_t run = (place % USABLE_PASSES * usable->runs_per_pass) + (place / USABLE_PASSES);
    return (run * USABLE_RUN_PAGES) + (page % USABLE_RUN_PAGES) < usable->count;
}

/* Returns the usable page to which a store goes that is aimed at page `index`. */
static inline uint64_t usable_pages_wrap(const struct usable_pages *usable, uint64_t index)
{
    return SIM_UNLIKELY(index >= usable->in_place) ? usable_pages_nth(usable, index % usable->count)
                                                   : index;
}

#endif
