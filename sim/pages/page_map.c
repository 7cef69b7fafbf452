#include "sim/pages/page_map.h"

#include "sim/pages/page_run.h"
#include "sim/pages/sparse_array.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#define REGION_PAGES     PAGE_MAP_REGION_PAGES
#define WORD_PAGES       64u
#define CACHE_LINE_PAGES 8u
#define SLAB_ARRAYS      64u /* of a small map */

/* The pages of a region, or, while no region has it, a link to the next such array. */
union page_map_array {
    struct page pages[REGION_PAGES];
    union page_map_array *next;
};

/* Arrays come in slabs; what was never used of one is not touched. A large map takes huge pages of the system for them: its arrays
 * are read in random order, and each on a small page of its own would miss the processor's TLB every time. */
struct page_map_slab {
    struct page_map_slab *next;
    uint64_t used, count;
    union page_map_array *arrays;
};
#define SLAB_HUGE_BYTES (UINT64_C(2) << 20)
#define LARGE_MAP_PAGES (UINT64_C(1) << 20)

/* ---- memory ----------------------------------------------------------------------------------------------------- */

void page_map_init(struct page_map *map, struct page_pool *pool, uint64_t page_count)
{
    SIM_ASSERT(page_count > 0);
    SIM_ASSERT(page_count <= UINT64_C(1) << 48);
    uint64_t regions = (page_count + REGION_PAGES - 1) / REGION_PAGES;
    *map = (struct page_map){
        .pool = pool,
        .regions = sparse_array_new(regions * sizeof *map->regions),
        .runs = sparse_array_new(regions * sizeof *map->runs),
        .page_count = page_count,
        .region_count = regions,
    };
}

static void unref_array(struct page_map *map, const struct page *array)
{
    for (uint32_t slot = 0; map->held_literal && slot < REGION_PAGES; slot++) {
        page_unref(map->pool, array[slot]);
    }
}

void page_map_close(struct page_map *map)
{
    for (uint64_t region = 0; map->arrays > 0; region++) {
        SIM_ASSERT(region < map->region_count);
        if (map->runs[region] == PAGE_MAP_ARRAY) {
            unref_array(map, map->regions[region].array);
            map->arrays--;
        }
    }
    while (map->slabs != NULL) {
        struct page_map_slab *slab = map->slabs;
        map->slabs = slab->next;
        free(slab->arrays);
        free(slab);
    }
    sparse_array_free(map->regions, map->region_count * sizeof *map->regions);
    sparse_array_free(map->runs, map->region_count * sizeof *map->runs);
    *map = (struct page_map){0};
}

static struct page_map_slab *slab_new(bool huge)
{
    struct page_map_slab *slab = calloc(1, sizeof *slab);
    SIM_ASSERT(slab != NULL);
    slab->count = huge ? SLAB_HUGE_BYTES / sizeof *slab->arrays : SLAB_ARRAYS;
    size_t bytes = (size_t)slab->count * sizeof *slab->arrays;
    slab->arrays = aligned_alloc(huge ? SLAB_HUGE_BYTES : sizeof *slab->arrays, bytes);
    SIM_ASSERT(slab->arrays != NULL);
    if (huge) {
        (void)madvise(slab->arrays, bytes, MADV_HUGEPAGE); /* only speed depends on it */
    }
    return slab;
}

static struct page *array_take(struct page_map *map)
{
    union page_map_array *freed = map->arrays_freed;
    if (freed != NULL) {
        map->arrays_freed = freed->next;
        return freed->pages;
    }
    struct page_map_slab *slab = map->slabs;
    if (slab == NULL || slab->used == slab->count) {
        slab = slab_new(map->page_count >= LARGE_MAP_PAGES);
        slab->next = map->slabs;
        map->slabs = slab;
    }
    return slab->arrays[slab->used++].pages;
}

/* ---- regions ---------------------------------------------------------------------------------------------------- */

static struct page *region_to_array(struct page_map *map, uint64_t region)
{
    struct page_map_region *at = &map->regions[region];
    uint32_t run = map->runs[region];
    SIM_ASSERT(run <= REGION_PAGES);
    SIM_ASSERT(at->array == NULL);
    struct page *array = array_take(map);
    uint64_t base = at->base;
    for (uint32_t slot = 0; slot < REGION_PAGES; slot++) {
        array[slot].v = base + slot;
    }
    memset(array + run, 0, (REGION_PAGES - run) * sizeof *array);
    *at = (struct page_map_region){.array = array};
    map->runs[region] = PAGE_MAP_ARRAY;
    map->arrays++;
    return array;
}

/* The region becomes a run; an array it had is given back, without looking at its pages. */
static void region_to_run(struct page_map *map, uint64_t region, uint64_t base, uint32_t run)
{
    SIM_ASSERT(run <= REGION_PAGES);
    struct page_map_region *at = &map->regions[region];
    if (map->runs[region] == PAGE_MAP_ARRAY) {
        union page_map_array *freed = (union page_map_array *)(void *)at->array;
        freed->next = map->arrays_freed;
        map->arrays_freed = freed;
        map->arrays--;
    }
    *at = (struct page_map_region){.base = run > 0 ? base : 0};
    map->runs[region] = (uint16_t)run;
}

bool page_map_compact(struct page_map *map, uint64_t region)
{
    SIM_ASSERT(region < map->region_count);
    if (map->runs[region] != PAGE_MAP_ARRAY) {
        return true;
    }
    const struct page *array = map->regions[region].array;
    uint32_t run = 0;
    while (run < REGION_PAGES && page_is_pattern(array[run]) && array[run].v == array[0].v + run) {
        run++;
    }
    for (uint32_t slot = run; slot < REGION_PAGES; slot++) {
        if (array[slot].v != 0) {
            return false;
        }
    }
    region_to_run(map, region, array[0].v, run);
    return true;
}

/* Whether `page` may follow `before` in a region that is a run. */
static bool may_follow(struct page before, struct page page)
{
    return page.v == 0 || (page_is_pattern(before) && page.v == before.v + 1);
}

static void array_put(struct page_map *map, uint64_t index, struct page page)
{
    uint64_t region = index / REGION_PAGES;
    uint32_t slot = (uint32_t)(index % REGION_PAGES);
    struct page *array = map->regions[region].array;
    struct page old = array[slot];
    array[slot] = page;
    map->held_literal |= page_is_literal(page);
    page_unref(map->pool, old);
    /* Copying in order completes a region at one of its ends. The neighbour is asked first, so that a page at an end that is
     * often stored to does not cost a scan each time. */
    bool completes = (slot == REGION_PAGES - 1 || index == map->page_count - 1) && slot > 0
                         ? may_follow(array[slot - 1], page)
                         : slot == 0 && may_follow(page, array[1]);
    if (completes) {
        page_map_compact(map, region);
    }
}

void page_map_put_any(struct page_map *map, uint64_t index, struct page page)
{
    SIM_ASSERT(index < map->page_count);
    SIM_ASSERT_SLOW(page_length(map->pool, page) == PAGE_BYTES);
    uint64_t region = index / REGION_PAGES;
    uint32_t slot = (uint32_t)(index % REGION_PAGES);
    uint32_t run = map->runs[region];
    if (run == PAGE_MAP_ARRAY) {
        array_put(map, index, page);
        return;
    }
    struct page_map_region *at = &map->regions[region];
    uint64_t old = slot < run ? at->base + slot : 0;
    if (page.v == old) {
        return;
    }
    if (slot == run && run > 0 && page_is_pattern(page) && page.v == at->base + run) {
        map->runs[region] = (uint16_t)(run + 1);
    } else if (slot == 0 && run <= 1 && page_is_pattern(page)) {
        at->base = page.v;
        map->runs[region] = 1;
    } else if (slot + 1 == run && page.v == 0) {
        region_to_run(map, region, at->base, run - 1);
    } else {
        region_to_array(map, region);
        array_put(map, index, page);
    }
}

/* ---- words of a bitmap ---- */

/* Words are mostly read in their order, but too slowly for the host to notice. */
static inline __attribute__((always_inline)) void prefetch_word(const struct page_map *map,
                                                                uint64_t first)
{
    const struct page *array =
        first < map->page_count ? map->regions[first / REGION_PAGES].array : NULL;
    for (uint64_t i = 0; array != NULL && i < WORD_PAGES; i += CACHE_LINE_PAGES) {
        __builtin_prefetch(&array[first % REGION_PAGES + i]);
    }
}

uint32_t page_map_get_word(const struct page_map *map, uint64_t first, uint64_t bits,
                           struct page *out)
{
    SIM_ASSERT(first % WORD_PAGES == 0 && first + WORD_PAGES <= map->page_count);
    const struct page_map_region at = map->regions[first / REGION_PAGES];
    uint32_t run = map->runs[first / REGION_PAGES], count = 0;
    if (bits == UINT64_MAX && run == REGION_PAGES) {
        page_run_spell_out((struct page){at.base + first % REGION_PAGES}, WORD_PAGES, out);
        return WORD_PAGES;
    }
    if (bits == UINT64_MAX && run == 0) {
        memset(out, 0, WORD_PAGES * sizeof *out);
        return WORD_PAGES;
    }
    if (run == PAGE_MAP_ARRAY) {
        const struct page *word = &at.array[first % REGION_PAGES];
        prefetch_word(map, first + 2 * WORD_PAGES);
        if (bits == UINT64_MAX) {
            memcpy(out, word, WORD_PAGES * sizeof *out);
            return WORD_PAGES;
        }
        for (; bits != 0; bits &= bits - 1) {
            out[count++] = word[__builtin_ctzll(bits)];
        }
    }
    for (; bits != 0; bits &= bits - 1) {
        uint64_t slot = first % REGION_PAGES + (uint64_t)__builtin_ctzll(bits);
        out[count++].v = slot < run ? at.base + slot : 0;
    }
    return count;
}

/* Appends a full word to the run of its region, if it continues that run. */
static bool extend_run(struct page_map *map, uint64_t first, const struct page *pages)
{
    uint64_t region = first / REGION_PAGES;
    uint32_t slot = (uint32_t)(first % REGION_PAGES);
    uint64_t base = pages[0].v - slot;
    bool extends = map->runs[region] == slot && (slot == 0 || map->regions[region].base == base) &&
                   page_run_length(pages, WORD_PAGES) == WORD_PAGES;
    if (extends) {
        region_to_run(map, region, base, slot + WORD_PAGES);
    }
    return extends;
}

/* Stores a full word of patterns into an array without literals. */
static bool copy_word(struct page_map *map, uint64_t first, const struct page *pages)
{
    struct page *array = map->regions[first / REGION_PAGES].array;
    if (array == NULL || map->held_literal || !page_all_patterns(pages, WORD_PAGES)) {
        return false;
    }
    memcpy(&array[first % REGION_PAGES], pages, WORD_PAGES * sizeof *pages);
    /* A store at an end may turn it into a run. */
    uint32_t end = first % REGION_PAGES == 0 ? 0 : WORD_PAGES - 1;
    array_put(map, first + end, pages[end]);
    return true;
}

void page_map_put_word(struct page_map *map, uint64_t first, uint64_t bits,
                       const struct page *pages)
{
    SIM_ASSERT(first % WORD_PAGES == 0 && first + WORD_PAGES <= map->page_count);
    if (bits == UINT64_MAX && (extend_run(map, first, pages) || copy_word(map, first, pages))) {
        return;
    }
    const struct page_map_region *at = &map->regions[first / REGION_PAGES];
    /* Only a store at an end of an array may turn it into a run. */
    uint64_t slot = first % REGION_PAGES, lowest = slot == 0;
    uint64_t highest = bits & (uint64_t)(slot == REGION_PAGES - WORD_PAGES) << (WORD_PAGES - 1);
    for (bits ^= highest; bits != 0 && (at->array == NULL || (bits & lowest) != 0);
         bits &= bits - 1) {
        page_map_put_any(map, first + (uint64_t)__builtin_ctzll(bits),
                         page_ref(map->pool, *pages++));
    }
    if (!map->held_literal) {
        for (struct page *array = at->array; bits != 0 && !page_is_literal(*pages);
             bits &= bits - 1) {
            array[slot + (uint32_t)__builtin_ctzll(bits)] = *pages++;
        }
    }
    for (bits |= highest; bits != 0; bits &= bits - 1) {
        page_map_put_any(map, first + (uint64_t)__builtin_ctzll(bits),
                         page_ref(map->pool, *pages++));
    }
}

/* ---- ranges ----------------------------------------------------------------------------------------------------- */

/* Pages of [index, end) that lie in the region of `index`. */
static uint32_t pages_in_region(uint64_t index, uint64_t end)
{
    uint64_t left = REGION_PAGES - index % REGION_PAGES;
    return (uint32_t)(end - index < left ? end - index : left);
}

/* Pages of a region, the last of which may be short. */
static uint32_t region_pages(const struct page_map *map, uint64_t region)
{
    return pages_in_region(region * REGION_PAGES, map->page_count);
}

/* The whole region becomes a run whatever it was. */
static void region_replace(struct page_map *map, uint64_t region, uint64_t base, uint32_t run)
{
    if (map->runs[region] == PAGE_MAP_ARRAY) {
        unref_array(map, map->regions[region].array);
    }
    region_to_run(map, region, base, run);
}

void page_map_fill(struct page_map *map, uint64_t first, uint64_t count, enum page_class page_class,
                   uint64_t base)
{
    SIM_ASSERT(first <= map->page_count && count <= map->page_count - first);
    SIM_ASSERT(count == 0 ||
               (base <= PAGE_PATTERN_NUMBER_MAX && count - 1 <= PAGE_PATTERN_NUMBER_MAX - base));
    uint64_t end = first + count;
    uint32_t pages;
    for (uint64_t index = first; index < end; index += pages) {
        uint64_t region = index / REGION_PAGES;
        struct page page = page_pattern(page_class, base + (index - first));
        pages = pages_in_region(index, end);
        if (pages == region_pages(map, region)) {
            region_replace(map, region, page.v, pages);
            continue;
        }
        for (uint32_t i = 0; i < pages; i++) {
            page_map_put(map, index + i, (struct page){page.v + i});
        }
        page_map_compact(map, region);
    }
}

void page_map_clear(struct page_map *map, uint64_t first, uint64_t count)
{
    SIM_ASSERT(first <= map->page_count && count <= map->page_count - first);
    uint64_t end = first + count;
    uint32_t pages;
    for (uint64_t index = first; index < end; index += pages) {
        uint64_t region = index / REGION_PAGES;
        uint32_t slot = (uint32_t)(index % REGION_PAGES);
        uint32_t run = map->runs[region];
        pages = pages_in_region(index, end);
        if (run == 0) {
            /* Not even looked at, so that clearing what was never touched costs no memory. */
            continue;
        }
        if (pages == region_pages(map, region)) {
            region_replace(map, region, 0, 0);
        } else if (run != PAGE_MAP_ARRAY && slot + pages >= run) {
            region_to_run(map, region, map->regions[region].base, slot < run ? slot : run);
        } else {
            for (uint32_t i = 0; i < pages; i++) {
                page_map_put(map, index + i, page_zero());
            }
            page_map_compact(map, region);
        }
    }
}

uint64_t page_map_next_nonzero(const struct page_map *map, uint64_t first)
{
    uint64_t index = first;
    while (index < map->page_count) {
        uint64_t region = index / REGION_PAGES;
        uint32_t slot = (uint32_t)(index % REGION_PAGES);
        uint32_t run = map->runs[region];
        if (run == PAGE_MAP_ARRAY) {
            const struct page *array = map->regions[region].array;
            for (; slot < REGION_PAGES; slot++) {
                if (array[slot].v != 0) {
                    return region * REGION_PAGES + slot;
                }
            }
        } else if (slot < run) {
            return index;
        }
        index = (region + 1) * REGION_PAGES;
    }
    return map->page_count;
}

void page_map_check(const struct page_map *map)
{
    uint64_t arrays = 0;
    for (uint64_t region = 0; region < map->region_count; region++) {
        uint32_t run = map->runs[region];
        if (run == 0) {
            continue;
        }
        const struct page_map_region *at = &map->regions[region];
        uint32_t pages = region_pages(map, region);
        if (run != PAGE_MAP_ARRAY) {
            SIM_ASSERT(run <= pages);
            SIM_ASSERT(at->array == NULL);
            SIM_ASSERT(page_is_pattern((struct page){at->base}));
            SIM_ASSERT(page_is_pattern((struct page){at->base + run - 1}));
            continue;
        }
        arrays++;
        SIM_ASSERT(at->array != NULL);
        for (uint32_t slot = 0; slot < REGION_PAGES; slot++) {
            SIM_ASSERT(slot < pages || at->array[slot].v == 0);
            SIM_ASSERT(page_length(map->pool, at->array[slot]) > 0);
        }
    }
    SIM_ASSERT(arrays == map->arrays);
}
