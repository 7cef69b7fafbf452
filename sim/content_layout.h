/* sim/content_layout.h - which pages of a model guest are initially zero, compressible and
 * random. The guest, the report and the window all use this definition. */
#ifndef ORRERY_SIM_CONTENT_LAYOUT_H
#define ORRERY_SIM_CONTENT_LAYOUT_H

#include <stdint.h>

#define CONTENT_REGION_PAGES 512u

/* Recordings hold these numbers. */
enum content_zero_at { CONTENT_ZERO_AT_START, CONTENT_ZERO_AT_END, CONTENT_ZERO_SCATTERED };
enum content_kind { CONTENT_ZERO, CONTENT_COMPRESSIBLE, CONTENT_RANDOM };

/* The initial content of a guest's memory. Compressible pages come before random ones. In a
 * scattered layout the kinds alternate by region. */
struct content_layout {
    uint64_t pages, zero_pages, compressible_pages;
    enum content_zero_at zero_at;
};

struct content_run {
    enum content_kind kind;
    uint64_t end; /* the pages up to here are of the same kind */
};

/* Returns the run at `page` if the kinds are in the order zero, compressible, random. */
static inline struct content_run content_in_order(const struct content_layout *layout,
                                                  uint64_t page)
{
    uint64_t compressible_end = layout->zero_pages + layout->compressible_pages;
    if (page < layout->zero_pages) {
        return (struct content_run){CONTENT_ZERO, layout->zero_pages};
    }
    return page < compressible_end ? (struct content_run){CONTENT_COMPRESSIBLE, compressible_end}
                                   : (struct content_run){CONTENT_RANDOM, layout->pages};
}

/* Returns the kind of a page and the end of its run. Only a scattered layout is defined beyond
 * its `pages`. */
static inline struct content_run content_at(const struct content_layout *layout, uint64_t page)
{
    if (layout->zero_at == CONTENT_ZERO_AT_START) {
        return content_in_order(layout, page);
    }
    if (layout->zero_at == CONTENT_ZERO_AT_END) {
        if (page + layout->zero_pages >= layout->pages) {
            return (struct content_run){CONTENT_ZERO, layout->pages};
        }
        struct content_run run = content_in_order(layout, page + layout->zero_pages);
        return (struct content_run){run.kind, run.end - layout->zero_pages};
    }
    const uint64_t golden_ratio = 40503; /* 2^16 / phi, whose multiples spread evenly */
    uint64_t region = page / CONTENT_REGION_PAGES;
    uint64_t like_page = (region * golden_ratio & 0xffff) * layout->pages >> 16;
    return (struct content_run){content_in_order(layout, like_page).kind,
                                (region + 1) * CONTENT_REGION_PAGES};
}

#endif
