/* san/disk/extent_map.h - which pages of a disk are allocated, and what they hold.
 *
 * An extent is a range of pages with a rule that gives the handle of each. A terabyte of data is a few
 * dozen extents. A write into it is one more, and what is copied in order grows together again. So memory
 * follows the number of scattered writes, and not the amount of data.
 *
 *     pages    | a  a+1  a+2 | x | a+4  a+5 |         | g  b  b+1  g  b+2  b+3 | 0  0 |
 *     extents        RUN      SAME     RUN      HOLE            STRIPES          SAME
 *
 *  X1. Extents do not overlap. A page in none of them is not allocated, and reads as zeroes.
 *  X2. The map holds a reference to each literal in it.
 *  X3. Two maps that were given the same handles answer with the same handles, however they are cut. */
#ifndef ORRERY_SAN_DISK_EXTENT_MAP_H
#define ORRERY_SAN_DISK_EXTENT_MAP_H

#include "sim/pages/page.h"

#define EXTENT_PAGES_MAX (UINT64_C(1) << 39) /* of a map */

enum extent_shape {
    EXTENT_HOLE,
    EXTENT_SAME,    /* each page is `page` */
    EXTENT_RUN,     /* the patterns `page`, `page` + 1, ... */
    EXTENT_STRIPES, /* the same with `gap` before each `stripe_pages` of them, as in a dynamic VHD */
};

/* Its handles are borrowed. */
struct extent {
    uint64_t first, count;
    enum extent_shape shape;
    struct page page;
    /* Of stripes. */
    struct page gap;
    uint64_t stripe_pages;
    uint64_t skipped; /* pages of the rule that lie before `first` */
};

/* Its page `first` + `index`. */
struct page extent_page(const struct extent *extent, uint64_t index);
/* Takes so many pages off its front. */
void extent_skip(struct extent *extent, uint64_t count);

struct extent_map {
    struct page_pool *pool;
    uint64_t used; /* pages that are allocated */
    struct extent_layers *layers;
};

void extent_map_init(struct extent_map *map, struct page_pool *pool);
void extent_map_close(struct extent_map *map);

/* The extent or the hole that `page` is in, from that page on, and cut off at `end`. */
struct extent extent_map_at(const struct extent_map *map, uint64_t page, uint64_t end);
/* Borrowed. */
struct page extent_map_get(const struct extent_map *map, uint64_t page);
/* Has the processor fetch what reading or writing that page will need. */
void extent_map_expect(const struct extent_map *map, uint64_t page);
bool extent_map_has(const struct extent_map *map, uint64_t page);
/* How many of these pages are allocated. */
uint64_t extent_map_count(const struct extent_map *map, uint64_t first, uint64_t count);
/* The first page that is allocated if `page` is not, or the other way round; at most `end`. */
uint64_t extent_map_change(const struct extent_map *map, uint64_t page, uint64_t end);
/* The first page before `end` whose bytes differ, or `end`. Both have the same pool. */
uint64_t extent_map_difference(const struct extent_map *a, const struct extent_map *b,
                               uint64_t end);

/* Takes over the caller's reference. */
void extent_map_put(struct extent_map *map, uint64_t page, struct page content);
/* Replaces what its range held. A hole gives the pages back. */
void extent_map_set(struct extent_map *map, struct extent extent);
/* The holes in this range become zeroes that are allocated. */
void extent_map_allocate(struct extent_map *map, uint64_t first, uint64_t count);
/* Gives `count` pages from `at` on what another map has from `first` on. Its pool may be another. */
void extent_map_copy(struct extent_map *map, uint64_t at, const struct extent_map *from,
                     uint64_t first, uint64_t count);
/* The same, but it keeps what it has where the other has holes. */
void extent_map_overlay(struct extent_map *map, uint64_t at, const struct extent_map *from,
                        uint64_t first, uint64_t count);

void extent_map_check(const struct extent_map *map);

#endif
