/* tests/cpu/board/test_balloon.c - tests virtio-balloon with a driver that sends invalid pages
 * and a host that denies memory. */
#include "driver.h"

#include "cpu/board/virtio_balloon.h"
#include "cpu/little_endian.h"

#include <criterion/criterion.h>

#define BUFFER_AT 0x200000u
enum { INFLATE, DEFLATE, STATISTICS, QUEUES };

static struct bench bench;
static struct driver_queue queues[QUEUES];
static struct {
    uint64_t free_pages, ballooned, available;
} host;

static bool allows(void *context, uint64_t pages)
{
    (void)context;
    return pages <= host.free_pages;
}

static void resized(void *context, uint64_t pages)
{
    (void)context;
    host.ballooned = pages;
}

static void reported(void *context, uint64_t pages)
{
    (void)context;
    host.available = pages;
}

static void set_up(void)
{
    bench_open(&bench);
    uint32_t slot = bench.board->pci.count;
    bench.board->balloon = virtio_balloon_new(
        bench.board, &(struct board_balloon_host){allows, resized, reported, NULL});
    pci_assign(&bench.board->pci);
    for (uint32_t i = 0; i < QUEUES; i++) {
        driver_open(&queues[i], &bench, slot, i, 0x100 + 4 * i);
    }
}

static void tear_down(void)
{
    bench_close(&bench);
}

TestSuite(balloon, .init = set_up, .fini = tear_down);

static void offer(uint32_t queue, const uint8_t *bytes, uint32_t length)
{
    bench_write(&bench, BUFFER_AT, bytes, length);
    driver_describe(&queues[queue], 0, (struct driver_entry){.gpa = BUFFER_AT, .bytes = length});
    driver_offer(&queues[queue], 0);
}

static void offer_pages(uint32_t queue, uint32_t first, uint32_t second)
{
    uint8_t bytes[9] = {0}; /* The last byte is an incomplete page number. */
    put_le32(bytes, first);
    put_le32(bytes + 4, second);
    offer(queue, bytes, sizeof bytes);
}

static bool is_answered(uint32_t queue)
{
    uint32_t head, written;
    return driver_take(&queues[queue], &head, &written);
}

Test(balloon, pages_are_zeroed_and_counted_once)
{
    uint8_t byte = 7;
    bench_write(&bench, 0x300000, &byte, 1);
    offer_pages(INFLATE, 0x300, 0x300);
    offer_pages(INFLATE, BENCH_RAM_BYTES / PAGE_BYTES, UINT32_MAX);
    host.free_pages = 2;
    offer_pages(DEFLATE, 0x301, UINT32_MAX);
    bench_read(&bench, 0x300000, &byte, 1);
    cr_expect(is_answered(INFLATE) && is_answered(DEFLATE));
    cr_expect_eq(host.ballooned, 1);
    cr_expect_eq(byte, 0);
}

Test(balloon, a_deflation_waits_for_the_host)
{
    offer_pages(INFLATE, 0x300, 0x301);
    offer_pages(DEFLATE, 0x300, 0x301);
    cr_expect(!is_answered(DEFLATE) && host.ballooned == 2);
    host.free_pages = 2;
    virtio_balloon_ask(bench.board->balloon, 0);
    cr_expect(is_answered(DEFLATE) && host.ballooned == 0);
}

Test(balloon, a_reset_empties_it_when_the_host_has_the_pages)
{
    offer_pages(INFLATE, 0x300, 0x301);
    out8(&bench, (uint16_t)(queues[0].ports + 18), 0);
    cr_expect_eq(host.ballooned, 2);
    host.free_pages = 2;
    virtio_balloon_ask(bench.board->balloon, 0);
    cr_expect(host.ballooned == 0 && !virtio_balloon_holds(bench.board->balloon, 0x300));
}

Test(balloon, statistics_count_from_the_second_buffer)
{
    /* The entries are: 3 pages available, an unknown tag, and 1 page free. */
    static const uint8_t entries[30] = {[0] = 6, [3] = 0x30, [10] = 99, [20] = 4, [23] = 0x10};
    offer(STATISTICS, entries, sizeof entries);
    cr_expect(host.available == 0 && !is_answered(STATISTICS));
    virtio_balloon_ask(bench.board->balloon, 0);
    cr_expect(is_answered(STATISTICS));
    offer(STATISTICS, entries, sizeof entries);
    cr_expect_eq(host.available, 3);
}
