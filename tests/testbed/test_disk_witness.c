/* tests/testbed/test_disk_witness.c - the search for changes in pages that nobody wrote (K2). */
#include "language/images/memory_disk.h"
#include "language/images/offline_node.h"
#include "testbed/world/witnesses/disk_witness.h"

#include <criterion/criterion.h>

#define PAGES 1000u

static void count_visit(void *visits, uint64_t page)
{
    ((uint8_t *)visits)[page]++;
}

/* A hole counts as a change inside the disk's initial data, but not where the disk began as
 * zeroes. */
Test(disk_witness, finds_each_change_among_holes)
{
    static const uint64_t strays[] = {0, 63, 64, 130, 299, 500, 501, PAGES - 1}, lost = 400;
    const struct block_fill fill = {
        .first = 300, .count = 200, .base = page_pattern(PAGE_RANDOM, 0)};
    uint8_t expected[PAGES] = {0}, visits[PAGES] = {0};
    struct page_pool *pool = page_pool_new();
    struct offline_node node = offline_node_of(pool);
    struct memory_disk disk;
    memory_disk_init(&disk, pool, (uint64_t)PAGES * PAGE_BYTES);
    extent_map_set(&disk.pages, (struct extent){.first = fill.first,
                                                .count = fill.count,
                                                .shape = EXTENT_RUN,
                                                .page = fill.base});
    extent_map_set(&disk.pages, (struct extent){.first = lost, .count = 1});
    expected[lost] = 1;
    for (size_t i = 0; i < sizeof strays / sizeof *strays; i++) {
        extent_map_put(&disk.pages, strays[i], page_pattern(PAGE_COMPRESSIBLE, i));
        expected[strays[i]] = 1;
    }
    struct disk_reader reader = {.pool = pool, .rt = &node.rt, .medium = memory_disk_medium(&disk)};
    disk_reader_changes(&reader, fill, count_visit, visits);
    cr_assert_arr_eq(visits, expected, sizeof visits);
    disk_reader_close(&reader);
    memory_disk_close(&disk);
    page_pool_close(pool);
}
