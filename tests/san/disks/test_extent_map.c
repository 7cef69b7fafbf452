/* tests/san/disks/test_extent_map.c - compares an extent map with plain arrays of page handles
 * and allocation flags. */
#include "san/disk/extent_map.h"
#include "tests/lib/random.h"

#include <criterion/criterion.h>
#include <string.h>

#define PAGES 3000u

struct model {
    struct page pages[PAGES];
    bool allocated[PAGES];
};

static struct extent draw_extent(uint64_t *state, const struct page *literals, uint64_t turn)
{
    uint64_t first = random_below(state, PAGES);
    uint64_t most = random_below(state, 200) == 0 ? PAGES : 5;
    struct extent extent = {
        .first = first,
        .count = 1 + random_below(state, most < PAGES - first ? most : PAGES - first),
        .shape = (enum extent_shape)random_below(state, EXTENT_STRIPES + 1),
    };
    if (extent.shape == EXTENT_SAME) {
        extent.page = literals[turn % 3];
    } else if (extent.shape != EXTENT_HOLE) { /* Adjacent extents can often be merged. */
        extent.page =
            page_pattern(PAGE_RANDOM, (turn % 2 << 20) + (extent.shape == EXTENT_RUN ? first : 0));
    }
    if (extent.shape == EXTENT_STRIPES) {
        extent.gap = literals[1];
        extent.stripe_pages = 3;
        extent.skipped = first;
    }
    return extent;
}

/* Applies the extent to the map and the model. `how` selects the call: 0 only allocates, 1 and 2
 * put each page, and higher values set the whole extent. */
static void change(struct extent_map *map, struct model *model, struct extent extent, uint64_t how)
{
    for (uint64_t i = 0; i < extent.count; i++) {
        uint64_t page = extent.first + i;
        model->pages[page] = how == 0 ? model->pages[page] : extent_page(&extent, i);
        model->allocated[page] = how <= 2 || extent.shape != EXTENT_HOLE;
        if (how == 1 || how == 2) {
            extent_map_put(map, page, page_ref(map->pool, extent_page(&extent, i)));
        }
    }
    if (how == 0) {
        extent_map_allocate(map, extent.first, extent.count);
    } else if (how > 2) {
        extent_map_set(map, extent);
    }
}

static bool agrees(const struct extent_map *map, const struct model *model, uint64_t first,
                   uint64_t end)
{
    uint64_t used = 0, changes_at = first;
    bool equal = true;
    for (uint64_t page = first; page < end; page++) {
        equal &= page_same_handle(extent_map_get(map, page), model->pages[page]);
        equal &= extent_map_has(map, page) == model->allocated[page];
        used += model->allocated[page];
        changes_at += changes_at == page && model->allocated[page] == model->allocated[first];
    }
    return equal && extent_map_count(map, first, end - first) == used &&
           extent_map_change(map, first, end) == changes_at;
}

Test(extent_map, is_an_array_of_pages_and_flags)
{
    static const uint8_t one[PAGE_BYTES] = {1}, two[PAGE_BYTES] = {2};
    static struct model model;
    struct page_pool *pool = page_pool_new(), *other_pool = page_pool_new();
    const struct page literals[] = {page_zero(), page_literal(pool, one, PAGE_BYTES),
                                    page_literal(pool, two, PAGE_BYTES)};
    struct extent_map map, there, back;
    uint64_t state = 1;
    extent_map_init(&map, pool);

    for (uint64_t turn = 0; turn < 20000; turn++) {
        struct extent extent = draw_extent(&state, literals, turn);
        change(&map, &model, extent, random_below(&state, 6));
        bool is_due = turn % 100 == 0;
        if (is_due) {
            extent_map_check(&map);
        }
        if (!agrees(&map, &model, is_due ? 0 : extent.first,
                    is_due ? PAGES : extent.first + extent.count)) {
            cr_assert_fail("after turn %u", (unsigned)turn);
        }
    }

    extent_map_init(&there, other_pool);
    extent_map_init(&back, pool);
    extent_map_copy(&there, 77, &map, 0, PAGES);
    extent_map_copy(&back, 0, &there, 77, PAGES);
    cr_assert_eq(back.used, map.used);
    cr_assert_eq(extent_map_difference(&map, &back, PAGES), PAGES);
    extent_map_put(&back, 1234, page_pattern(PAGE_COMPRESSIBLE, 1));
    cr_assert_eq(extent_map_difference(&map, &back, PAGES), 1234);

    extent_map_close(&map);
    extent_map_close(&there);
    extent_map_close(&back);
    page_unref(pool, literals[1]);
    page_unref(pool, literals[2]);
    cr_assert_eq(page_pool_live(pool) + page_pool_live(other_pool), 0);
    page_pool_close(pool);
    page_pool_close(other_pool);
}

/* Uses enough single pages to fill several branches of the map, and holes that remove whole
 * branches. */
Test(extent_map, keeps_many_scattered_pages)
{
    enum { MANY = 1 << 16 };
    static struct page pages[MANY];
    struct page_pool *pool = page_pool_new();
    struct extent_map map;
    uint64_t state = 1, wrong = 0;
    extent_map_init(&map, pool);
    for (uint64_t round = 0; round < 8; round++) {
        for (uint64_t i = 0; i < MANY / 2; i++) {
            uint64_t page = round == 0 ? 2 * i : random_below(&state, MANY);
            pages[page] = page_pattern(PAGE_RANDOM, i % 2 == 0 ? page : 3 * page + round);
            extent_map_expect(&map, page);
            extent_map_put(&map, page, pages[page]);
        }
        uint64_t first = round % 4 == 3 ? 0 : random_below(&state, MANY / 2);
        uint64_t count = round == 3 ? MANY : random_below(&state, MANY / 2);
        extent_map_set(&map, (struct extent){.first = first, .count = count});
        memset(&pages[first], 0, count * sizeof *pages);
        extent_map_check(&map);
        for (uint64_t page = 0; page < MANY; page++) {
            wrong += !page_same_handle(extent_map_get(&map, page), pages[page]);
        }
        cr_assert_eq(wrong, 0, "in round %u", (unsigned)round);
    }
    extent_map_close(&map);
    page_pool_close(pool);
}

/* A run of 64 TiB needs little memory. Pages that are copied one by one, in pieces that arrive
 * out of order, merge into one extent. */
Test(extent_map, keeps_much_data_in_few_extents)
{
    const uint64_t pages = UINT64_C(1) << 34;
    struct page_pool *pool = page_pool_new();
    struct extent_map map;
    extent_map_init(&map, pool);
    cr_assert_eq(extent_map_change(&map, 5, pages), pages);
    extent_map_set(&map, (struct extent){.count = pages - 1,
                                         .shape = EXTENT_RUN,
                                         .page = page_pattern(PAGE_RANDOM, 0)});
    cr_assert_eq(extent_map_change(&map, 5, pages), pages - 1);
    cr_assert_eq(map.used, pages - 1);
    cr_assert_eq(page_pattern_number(extent_map_get(&map, pages - 2)), pages - 2);
    for (uint64_t i = 0; i < 4096; i++) {
        extent_map_put(&map, 100 + (i ^ 16), page_pattern(PAGE_COMPRESSIBLE, i ^ 16));
    }
    cr_assert_eq(extent_map_at(&map, 100, pages).count, 4096);
    extent_map_close(&map);
    page_pool_close(pool);
}

/* A hole shortens a long extent while a single-page write still overlays the remainder. */
Test(extent_map, keeps_writes_apart_from_what_they_hide)
{
    const struct page first = page_pattern(PAGE_RANDOM, 0),
                      one = page_pattern(PAGE_COMPRESSIBLE, 1),
                      two = page_pattern(PAGE_COMPRESSIBLE, 2);
    struct page_pool *pool = page_pool_new();
    struct extent_map map;
    extent_map_init(&map, pool);
    extent_map_set(&map, (struct extent){.count = PAGES, .shape = EXTENT_RUN, .page = first});
    extent_map_put(&map, 3, one);
    extent_map_put(&map, 20, one);
    extent_map_set(&map, (struct extent){.first = 10, .count = PAGES});
    extent_map_put(&map, 3, two);
    extent_map_check(&map);
    cr_assert_eq(map.used, 10);
    cr_assert_eq(extent_map_at(&map, 0, PAGES).count, 3);
    cr_assert_eq(extent_map_get(&map, 3).v, two.v);
    cr_assert_eq(extent_map_get(&map, 4).v, first.v + 4);
    cr_assert_eq(extent_map_get(&map, 20).v, 0);
    extent_map_close(&map);
    page_pool_close(pool);
}

Test(extent_map, brings_equal_literals_into_another_pool_once)
{
    struct page_pool *pool = page_pool_new(), *other_pool = page_pool_new();
    struct extent_map map, there;
    extent_map_init(&map, pool);
    extent_map_init(&there, other_pool);
    for (uint64_t page = 0; page < 12; page++) {
        const uint8_t bytes[PAGE_BYTES] = {(uint8_t)(page % 3)};
        extent_map_put(&map, 2 * page, page_literal(pool, bytes, PAGE_BYTES));
    }
    extent_map_overlay(&there, 0, &map, 0, PAGES);
    cr_assert_eq(there.used, 12);
    cr_assert_eq(page_pool_live(other_pool), 3);
    cr_assert_eq(page_literal_bytes(other_pool, extent_map_get(&there, 22))[0], 2);
    extent_map_close(&map);
    extent_map_close(&there);
    page_pool_close(pool);
    page_pool_close(other_pool);
}

Test(extent_map, puts_a_gap_before_each_stripe)
{
    const struct page first = page_pattern(PAGE_RANDOM, 10), gap = page_pattern(PAGE_RANDOM, 99);
    struct extent extent = {
        .count = 6, .shape = EXTENT_STRIPES, .page = first, .gap = gap, .stripe_pages = 2};
    const uint64_t numbers[] = {99, 10, 11, 99, 12, 13};
    for (size_t i = 0; i < 6; i++, extent_skip(&extent, 1)) {
        cr_assert_eq(page_pattern_number(extent_page(&extent, 0)), numbers[i]);
    }
}
