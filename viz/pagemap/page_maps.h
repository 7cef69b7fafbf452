/* viz/pagemap/page_maps.h - the state of all pages at one instant, made from records one by one.
 *
 *     maps of a VM:  source | block | block | ... |      block: PAGE_BLOCK cells, shared by all maps that are equal there
 *                    target | block | NULL  | ... |      NULL: as at the start of the migration
 *
 *      page.sent            page.arrived                    page.dirtied
 *     UNSENT ───► WIRE ───────────────► SENT, ZERO, FINAL ───────────────► DIRTY ───► WIRE ...
 *
 * A page that was written before its turn came in a round stays in the dirty log and is sent once more: after its turn it is DIRTY. A zero
 * page that the target never had otherwise takes no way: it is ZERO at once.
 *
 * In post-copy, a page at the target goes from MISSING to PUSHED, or through AWAITED to REQUESTED. */
#ifndef ORRERY_VIZ_PAGE_MAPS_H
#define ORRERY_VIZ_PAGE_MAPS_H

#include "viz/history/history_book.h"
#include "viz/pagemap/pages.h"

#define PAGE_BLOCK 4096u

struct page_block {
    uint32_t references;
    uint32_t harvest; /* the log's flags of cells count for this harvest alone */
    struct page_cell cells[PAGE_BLOCK];
};

struct page_map {
    uint64_t instance; /* 0: none */
    struct page_block **blocks;
};

struct page_maps {
    uint32_t harvest;
    uint64_t newest;  /* instance */
    bool paused;      /* the source is */
    bool logs;        /* the source has had a dirty log, so this is a live migration */
    bool handed;      /* the target runs */
    bool has_missing; /* The target has lacked pages in post-copy. */
    struct page_map source, target;
};

/* Maps of all VMs. */
struct page_moment {
    struct page_maps *vms;
};

/* Who has how many pages, and what all blocks of all moments take. */
struct page_pool {
    uint64_t *counts; /* pages by VM; 0: not known */
    uint32_t vm_count;
    uint64_t known;  /* pages of all VMs */
    uint64_t blocks; /* there are */
};

enum page_event {
    PAGE_NO_EVENT,
    PAGE_WAS_DIRTIED,
    PAGE_HAS_WRITER,
    PAGE_WAS_SENT,
    PAGE_ARRIVED,
    PAGE_IS_MISSING,
    PAGE_IS_AWAITED,
    PAGE_HARVEST,
    PAGE_LOG,
    PAGE_CREATED,
    PAGE_RUNS,
    PAGE_PAUSED,
    PAGE_GONE
};
/* A record as far as maps and stories care. Fields that its kind lacks are 0. */
struct page_change {
    enum page_event event;
    uint32_t vm;
    int64_t instance, page, round, writer;
    bool zero, on;
};

/* An empty moment, or a copy that shares all blocks. */
struct page_moment page_moment_new(const struct page_pool *pool, const struct page_moment *like);
void page_moment_free(struct page_pool *pool, struct page_moment *moment);
void page_moment_take(struct page_pool *pool, struct page_moment *moment,
                      const struct page_change *change);
/* One map as an array of `count` cells. `start`: of pages whose block is not there. */
void page_map_read(const struct page_map *map, uint64_t count, enum page_state start,
                   struct page_cell *out);

#endif
