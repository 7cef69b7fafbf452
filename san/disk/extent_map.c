/* san/disk/extent_map.c - two layers of extents, so that a write into a long extent does not
 * split it.
 *
 *     patches             | x |       | y  y+1 |
 *     ground    | a  a+1   a+2   a+3   a+4  a+5   a+6 |       | z |
 *
 * The ground layer determines which pages are allocated. Patches cover only allocated pages, and
 * hide the ground below. */
#include "san/disk/extent_map.h"

#include "san/disk/extent_tree.h"
#include "san/disk/page_index.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* A shorter extent is split instead of patched, because patches would soon hide all of it and
 * its space would be wasted. */
#define PATCHED_PAGES_MIN 256u

struct extent_layers {
    struct extent_tree ground, patches;
};

/* ---- extents ---- */

struct page extent_page(const struct extent *extent, uint64_t index)
{
    SIM_ASSERT(index < extent->count);
    if (extent->shape != EXTENT_STRIPES) {
        return (struct page){extent->page.v + (extent->shape == EXTENT_RUN ? index : 0)};
    }
    uint64_t at = extent->skipped + index, period = extent->stripe_pages + 1;
    return at % period == 0 ? extent->gap : (struct page){extent->page.v + at - at / period - 1};
}

void extent_skip(struct extent *extent, uint64_t count)
{
    SIM_ASSERT(count <= extent->count);
    extent->first += count;
    extent->count -= count;
    extent->page.v += extent->shape == EXTENT_RUN ? count : 0;
    extent->skipped += extent->shape == EXTENT_STRIPES ? count : 0;
}

/* ---- creation and destruction ---- */

void extent_map_init(struct extent_map *map, struct page_pool *pool)
{
    *map = (struct extent_map){.pool = pool, .layers = checked_malloc(sizeof *map->layers)};
    *map->layers = (struct extent_layers){{.pool = pool}, {.pool = pool}};
}

void extent_map_close(struct extent_map *map)
{
    extent_tree_close(&map->layers->ground);
    extent_tree_close(&map->layers->patches);
    free(map->layers);
    map->layers = NULL;
}

/* ---- reading ---- */

struct extent extent_map_at(const struct extent_map *map, uint64_t page, uint64_t end)
{
    struct extent patch = extent_tree_at(&map->layers->patches, page, end);
    return patch.shape != EXTENT_HOLE
               ? patch
               : extent_tree_at(&map->layers->ground, page, page + patch.count);
}

struct page extent_map_get(const struct extent_map *map, uint64_t page)
{
    struct extent_layers *layers = map->layers;
    struct page content;
    if (layers->patches.used == 0 || !extent_tree_find(&layers->patches, page, &content)) {
        (void)extent_tree_find(&layers->ground, page, &content);
    }
    return content;
}

void extent_map_expect(const struct extent_map *map, uint64_t page)
{
    extent_tree_expect(&map->layers->patches, page);
    extent_tree_expect(&map->layers->ground, page);
}

bool extent_map_has(const struct extent_map *map, uint64_t page)
{
    return extent_tree_length(&map->layers->ground, page) > 0;
}

uint64_t extent_map_count(const struct extent_map *map, uint64_t first, uint64_t count)
{
    uint64_t found = 0;
    for (uint64_t at = first; at < first + count;) {
        struct extent extent = extent_tree_at(&map->layers->ground, at, first + count);
        found += extent.shape != EXTENT_HOLE ? extent.count : 0;
        at += extent.count;
    }
    return found;
}

uint64_t extent_map_change(const struct extent_map *map, uint64_t page, uint64_t end)
{
    return extent_tree_change(&map->layers->ground, page, end);
}

uint64_t extent_map_difference(const struct extent_map *a, const struct extent_map *b, uint64_t end)
{
    SIM_ASSERT(a->pool == b->pool);
    uint64_t page = 0;
    while (page < end) {
        struct extent ours = extent_map_at(a, page, end), theirs = extent_map_at(b, page, end);
        if (!page_equal(a->pool, extent_page(&ours, 0), extent_page(&theirs, 0))) {
            break;
        }
        bool are_flat = ours.shape <= EXTENT_SAME && theirs.shape <= EXTENT_SAME;
        bool are_runs = ours.shape == EXTENT_RUN && theirs.shape == EXTENT_RUN;
        page += are_flat || are_runs ? min_u64(ours.count, theirs.count) : 1;
    }
    return page;
}

/* ---- writing ---- */

void extent_map_put(struct extent_map *map, uint64_t page, struct page content)
{
    struct extent_layers *layers = map->layers;
    uint64_t below = extent_tree_length(&layers->ground, page);
    bool is_patch = below >= PATCHED_PAGES_MIN || (below > 0 && layers->patches.used > 0 &&
                                                   extent_tree_length(&layers->patches, page) > 0);
    extent_tree_put(is_patch ? &layers->patches : &layers->ground, page, content);
    map->used = layers->ground.used;
}

void extent_map_set(struct extent_map *map, struct extent extent)
{
    struct extent_layers *layers = map->layers;
    extent_tree_set(&layers->ground, extent);
    if (layers->patches.used > 0) {
        extent_tree_set(&layers->patches,
                        (struct extent){.first = extent.first, .count = extent.count});
    }
    map->used = layers->ground.used;
}

void extent_map_allocate(struct extent_map *map, uint64_t first, uint64_t count)
{
    extent_tree_allocate(&map->layers->ground, first, count);
    map->used = map->layers->ground.used;
}

/* ---- copying ---- */

struct copying {
    struct extent_map *to;
    const struct extent_map *from;
    uint64_t shift; /* The destination page minus the source page. */
    /* The literals imported from another pool, by identity. `to` holds their references. Equal
     * literals, such as the copies of a file system's tables, stay one page. */
    struct page_index brought;
};

/* Returns a reference to the page in the destination's pool. The caller owns it. */
static struct page bring(struct copying *copying, struct page page)
{
    struct page_pool *ours = copying->to->pool, *theirs = copying->from->pool;
    if (ours == theirs || !page_is_literal(page)) {
        return page_ref(ours, page);
    }
    const uint8_t *bytes = page_literal_bytes(theirs, page);
    uint32_t known = page_index_get(&copying->brought, page_identity(theirs, page));
    if (known != SIM_NONE &&
        memcmp(page_literal_bytes(ours, (struct page){known}), bytes, PAGE_BYTES) == 0) {
        return page_ref(ours, (struct page){known});
    }
    struct page made = page_literal(ours, bytes, PAGE_BYTES);
    page_index_set(&copying->brought, page_identity(theirs, page), (uint32_t)made.v);
    return made;
}

/* Copies the extents of pages `first` up to `end` into `to`, offset by `copying->shift`. They
 * replace all that was there, even where the source has holes. */
static void copy_layer(struct copying *copying, struct extent_tree *to, struct extent_tree *from,
                       uint64_t first, uint64_t end)
{
    extent_tree_set(to, (struct extent){.first = first + copying->shift, .count = end - first});
    for (uint64_t page = first; page < end;) {
        struct extent extent = extent_tree_at(from, page, end);
        page += extent.count;
        if (extent.shape != EXTENT_HOLE) {
            extent.first += copying->shift;
            extent.page = bring(copying, extent.page);
            extent.gap = bring(copying, extent.gap);
            extent_tree_set(to, extent);
            page_unref(to->pool, extent.page);
            page_unref(to->pool, extent.gap);
        }
    }
}

static void copy_range(struct copying *copying, uint64_t first, uint64_t end)
{
    struct extent_layers *to = copying->to->layers, *from = copying->from->layers;
    SIM_ASSERT(to != from);
    copy_layer(copying, &to->ground, &from->ground, first, end);
    copy_layer(copying, &to->patches, &from->patches, first, end);
    copying->to->used = to->ground.used;
}

void extent_map_copy(struct extent_map *map, uint64_t at, const struct extent_map *from,
                     uint64_t first, uint64_t count)
{
    struct copying copying = {.to = map, .from = from, .shift = at - first};
    copy_range(&copying, first, first + count);
    page_index_close(&copying.brought);
}

void extent_map_overlay(struct extent_map *map, uint64_t at, const struct extent_map *from,
                        uint64_t first, uint64_t count)
{
    struct copying copying = {.to = map, .from = from, .shift = at - first};
    for (uint64_t page = first, end; page < first + count; page = end) {
        end = extent_map_change(from, page, first + count);
        if (extent_map_has(from, page)) {
            copy_range(&copying, page, end);
        }
    }
    page_index_close(&copying.brought);
}

void extent_map_check(const struct extent_map *map)
{
    struct extent_layers *layers = map->layers;
    extent_tree_check(&layers->ground);
    extent_tree_check(&layers->patches);
    SIM_ASSERT(map->used == layers->ground.used);
    for (uint64_t page = 0; page < EXTENT_PAGES_MAX;) {
        struct extent patch = extent_tree_at(&layers->patches, page, EXTENT_PAGES_MAX);
        SIM_ASSERT(patch.shape == EXTENT_HOLE ||
                   extent_map_count(map, page, patch.count) == patch.count);
        page += patch.count;
    }
}
