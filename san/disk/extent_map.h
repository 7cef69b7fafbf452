/* san/disk/extent_map.h - which pages of a disk are allocated, and what they hold.
 *
 * An extent is a range of pages with a rule that gives the handle of each page. A terabyte of
 * data is a few dozen extents. A write into it adds one extent, and pages that are copied in
 * order merge again. So memory follows the number of scattered writes, and not the amount of
 * data.
 *
 *     pages    | a  a+1  a+2 | x | a+4  a+5 |         | g  b  b+1  g  b+2  b+3 | 0  0 |
 *     extents        RUN      SAME     RUN      HOLE            STRIPES          SAME
 *
 *  X1. Extents do not overlap. A page in none of them is not allocated, and reads as zeroes.
 *  X2. The map holds a reference to each literal in it.
 *  X3. Two maps that were given the same handles return the same handles, however their extents
 *      are split. */
#ifndef ORRERY_SAN_DISK_EXTENT_MAP_H
#define ORRERY_SAN_DISK_EXTENT_MAP_H

#include "sim/pages/page.h"

#define EXTENT_PAGES_MAX (UINT64_C(1) << 39) /* The maximum size of a map. */

enum extent_shape {
    EXTENT_HOLE,
    EXTENT_SAME,    /* each page is `page` */
    EXTENT_RUN,     /* the patterns `page`, `page` + 1, ... */
    EXTENT_STRIPES, /* a run with `gap` before every `stripe_pages` pages, as in a dynamic VHD */
};

/* A range of pages and their content. The handles are borrowed. */
struct extent {
    uint64_t first, count;
    enum extent_shape shape;
    struct page page;
    /* The remaining fields apply only to EXTENT_STRIPES. */
    struct page gap;
    uint64_t stripe_pages;
    uint64_t skipped; /* pages of the rule that lie before `first` */
};

/* Returns the content of page `first` + `index`. */
struct page extent_page(const struct extent *extent, uint64_t index);
/* Removes `count` pages from the front of an extent. */
void extent_skip(struct extent *extent, uint64_t count);

struct extent_map {
    struct page_pool *pool;
    uint64_t used; /* pages that are allocated */
    struct extent_layers *layers;
};

void extent_map_init(struct extent_map *map, struct page_pool *pool);
void extent_map_close(struct extent_map *map);

/* Returns the extent or hole that contains `page`, clipped to [page, end). */
struct extent extent_map_at(const struct extent_map *map, uint64_t page, uint64_t end);
/* Returns the content of a page as a borrowed handle. */
struct page extent_map_get(const struct extent_map *map, uint64_t page);
/* Prefetches the data that a read or write of the page will need. */
void extent_map_expect(const struct extent_map *map, uint64_t page);
/* Returns whether a page is allocated. */
bool extent_map_has(const struct extent_map *map, uint64_t page);
/* Returns how many pages of the range are allocated. */
uint64_t extent_map_count(const struct extent_map *map, uint64_t first, uint64_t count);
/* Returns the next page whose allocation state differs from that of `page`, or at most `end`. */
uint64_t extent_map_change(const struct extent_map *map, uint64_t page, uint64_t end);
/* Returns the first page before `end` whose bytes differ, or `end`. The maps must share a pool. */
uint64_t extent_map_difference(const struct extent_map *a, const struct extent_map *b,
                               uint64_t end);

/* Sets the content of one page, and takes over the caller's reference. */
void extent_map_put(struct extent_map *map, uint64_t page, struct page content);
/* Replaces the content of the extent's range. A hole deallocates the pages. */
void extent_map_set(struct extent_map *map, struct extent extent);
/* Fills the holes in a range with allocated zeroes. */
void extent_map_allocate(struct extent_map *map, uint64_t first, uint64_t count);
/* Copies `count` pages from page `first` of another map to page `at`. The pools may differ. */
void extent_map_copy(struct extent_map *map, uint64_t at, const struct extent_map *from,
                     uint64_t first, uint64_t count);
/* Copies like extent_map_copy, but keeps the existing content where `from` has holes. */
void extent_map_overlay(struct extent_map *map, uint64_t at, const struct extent_map *from,
                        uint64_t first, uint64_t count);

void extent_map_check(const struct extent_map *map);

#endif
