/* san/disk/disk_content.h - what is on a disk, and what is only in its cache. Storage without time: san/disk/disk.c says when.
 *
 *     head                                        tail
 *      ▼                                           ▼
 *     ┌──┬──┬──┬──┬──┬──┬──┬──┬──┬──┐   the cache: pages in the order in which they were written. Several may be of one page
 *     │ 7│ 8│12│ 7│ 3│ ·│ 8│ 7│ ·│ 4│   of the disk; the newest is what is seen, and the medium where there is none. A dot was
 *     └──┴──┴──┴──┴──┴──┴──┴──┴──┴──┘   written back, or replaced on the medium, before its turn.
 *
 *  V1. What is seen is what was written last, whether in the cache or through it.
 *  V2. Once a page is on the medium, no older version of it is in the cache.
 *  V3. A cached page remembers which of its sectors that write wrote: a power loss keeps those, or not, without their neighbours.
 *  V4. A page is allocated from its first write until it is unmapped. A power loss changes that only by V5.
 *  V5. Pages that are cleared in the cache are seen as zeroes, and take no room there. What they held is kept until the clearing is made durable or they are
 *      written to the medium again, and a power loss may bring it back. */
#ifndef ORRERY_SAN_DISK_CONTENT_H
#define ORRERY_SAN_DISK_CONTENT_H

#include "san/disk/disk.h"
#include "san/disk/extent_map.h"
#include "san/disk/page_index.h"
#include "sim/chance.h"

struct cached_page {
    uint64_t page;
    struct page data; /* as it was seen from then on; owns a reference */
    uint64_t older;   /* position of the version before it, or CONTENT_NOWHERE */
    uint8_t sectors;  /* a bit for each that was written */
    bool live;
};
#define CONTENT_NOWHERE UINT64_MAX

struct disk_content {
    struct page_pool *pool;
    uint64_t sectors;
    uint64_t space_pages;     /* that can be allocated at once */
    struct extent_map medium; /* a page that is only in the cache is allocated here too (V4) */
    struct page *
        shared; /* recent pages that were written in part, by their digest; NULL before the first */
    struct cached_page *cached; /* a ring, by position */
    uint32_t capacity;          /* of the ring, a power of two; 0: no cache */
    uint32_t live;
    uint64_t head, tail;
    uint64_t torn_from, torn_until; /* The positions that disk_tearing.h has marked. */
    bool spares_superblocks;
    struct page_index newest; /* by page: its place in the ring */
    /* While stale reads can happen: what each page was before it was written last. */
    struct extent_map *before;
    struct extent_map *uncleared; /* V5; NULL while no clearing is in the cache */
};

/* `cache_pages` is how many it can hold; 0: none. */
void disk_content_init(struct disk_content *content, struct page_pool *pool, uint64_t sectors,
                       uint64_t space_pages, uint32_t cache_pages);
void disk_content_close(struct disk_content *content);
void disk_content_check(const struct disk_content *content);

/* ---- while all is well ------------------------------------------------------------------------------------------------- */

/* What is seen; borrowed. */
struct page disk_content_page(const struct disk_content *content, uint64_t page);
void disk_content_read(const struct disk_content *content, uint64_t sector, uint64_t sectors,
                       struct rope *out);
/* No read of it needs the medium. */
bool disk_content_is_cached(const struct disk_content *content, uint64_t sector, uint64_t sectors);
/* The pages that a write needs anew are there. */
bool disk_content_has_space(const struct disk_content *content, uint64_t sector, uint64_t sectors);
/* So many pages can be written into the cache. */
bool disk_content_has_room(const struct disk_content *content, uint32_t pages);
/* Into the cache; the bytes are those of `data` from `offset` on. */
void disk_content_cache(struct disk_content *content, uint64_t sector, uint64_t sectors,
                        const struct rope *data, uint64_t offset);
/* Through it: on the medium at once. */
void disk_content_write(struct disk_content *content, uint64_t sector, uint64_t sectors,
                        const struct rope *data, uint64_t offset);
/* Writes cached pages [first, first + count) back, those that are still there. */
void disk_content_write_back(struct disk_content *content, uint64_t first, uint32_t count);
/* Some of them are still there. */
bool disk_content_has_cached(const struct disk_content *content, uint64_t first, uint32_t count);
/* Zeroes on the medium; whole pages are allocated from now on, or not. */
void disk_content_clear(struct disk_content *content, uint64_t sector, uint64_t sectors,
                        bool allocated);
/* The same in the cache (V5). */
void disk_content_cache_clear(struct disk_content *content, uint64_t sector, uint64_t sectors,
                              bool allocated);
/* Makes all such clearings durable. */
void disk_content_commit_clears(struct disk_content *content);
/* The range has these bytes. */
bool disk_content_equals(const struct disk_content *content, uint64_t sector, uint64_t sectors,
                         const struct rope *data);

/* ---- when it is not ---------------------------------------------------------------------------------------------------- */

struct disk_loss_report {
    uint64_t unflushed, kept, torn; /* pages */
};
/* The cache is gone but for what `loss` keeps; draws count on from `ordinal`. */
struct disk_loss_report disk_content_lose_power(struct disk_content *content, enum disk_loss loss,
                                                uint32_t atomic_bytes, struct chance chance,
                                                uint64_t ordinal);
/* As disk_content_write_back, but of the sectors that these pages wrote only the first `sectors` land, and `shift` pages further on. */
void disk_content_misplace(struct disk_content *content, uint64_t first, uint32_t count,
                           uint64_t sectors, int64_t shift);
/* Remembers from now on what pages were, or forgets it. */
void disk_content_remember(struct disk_content *content, bool on);
/* What a stale disk reads. */
void disk_content_read_before(const struct disk_content *content, uint64_t sector, uint64_t sectors,
                              struct rope *out);
/* Turns a bit of a page on the medium over. */
void disk_content_flip(struct disk_content *content, uint64_t page, uint32_t bit);

#endif
