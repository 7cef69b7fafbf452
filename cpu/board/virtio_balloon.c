/* cpu/board/virtio_balloon.c - the balloon's queues: inflate, deflate and statistics. */
#include "cpu/board/virtio_balloon.h"

#include "cpu/board/virtio.h"
#include "cpu/devices/balloon_pages.h"
#include "cpu/little_endian.h"
#include "sim/basics.h"

#include <stdlib.h>

enum { INFLATE, DEFLATE, STATISTICS, QUEUES };
enum { TAG_FREE = 4, TAG_AVAILABLE = 6 };

#define FEATURE_MUST_TELL_HOST (UINT32_C(1) << 0)
#define FEATURE_STATISTICS     (UINT32_C(1) << 1)
#define FEATURE_DEFLATE_ON_OOM (UINT32_C(1) << 2)

#define TYPE_BALLOON    5u
#define PCI_ID_BALLOON  0x1002u /* The PCI ID cannot be derived from the device type. */
#define STATISTIC_BYTES 10u
#define STATISTICS_MAX  64u

struct virtio_balloon {
    struct virtio device; /* Must be the first member. */
    struct balloon_pages pages;
    bool has_buffer; /* A statistics buffer is held. Returning it requests new statistics. */
    bool has_asked;  /* Statistics were requested. A legacy driver's first buffer may be garbage. */
    uint16_t buffer;
};

bool virtio_balloon_holds(const struct virtio_balloon *balloon, uint64_t page)
{
    return balloon_pages_hold(&balloon->pages, page);
}

/* Processes the inflate or deflate queue, until the host refuses a request (L2). */
static void serve_pages(struct virtio_balloon *balloon, uint32_t number)
{
    struct virtio *device = &balloon->device;
    struct guest_mmu *memory = device->board->memory;
    struct virtqueue *queue = &device->queues[number];
    struct virtqueue_chain chain;
    while (!balloon->pages.was_reset && virtqueue_take(queue, memory, &chain)) {
        uint64_t count = chain.readable_bytes / 4;
        uint64_t back = count < balloon->pages.count ? count : balloon->pages.count;
        if (!balloon->pages.host.allows(balloon->pages.host.context,
                                        number == DEFLATE ? back : 0)) {
            queue->taken--;
            return;
        }
        for (uint64_t i = 0; i < count && i < balloon->pages.ram_pages; i++) {
            uint8_t page[4] = {0};
            (void)virtqueue_gather(&chain, memory, 4 * i, page, sizeof page);
            balloon_pages_move(&balloon->pages, get_le32(page), number == INFLATE);
        }
        balloon->pages.host.resized(balloon->pages.host.context, balloon->pages.count);
        virtqueue_give(queue, memory, chain.head, 0);
        virtqueue_await(queue, memory, virtio_event_index(device));
        virtio_signal(device, number);
    }
}

/* Takes a statistics buffer and reports the guest's available memory to the host. Falls back on
 * free memory if the driver does not report available memory. */
static void take_statistics(struct virtio_balloon *balloon)
{
    struct virtio *device = &balloon->device;
    struct guest_mmu *memory = device->board->memory;
    struct virtqueue_chain chain;
    uint8_t entries[STATISTICS_MAX * STATISTIC_BYTES];
    const uint8_t *best = NULL;
    if (balloon->has_buffer || !virtqueue_take(&device->queues[STATISTICS], memory, &chain)) {
        return;
    }
    virtqueue_await(&device->queues[STATISTICS], memory, virtio_event_index(device));
    balloon->has_buffer = true;
    balloon->buffer = chain.head;
    uint32_t length = virtqueue_gather(&chain, memory, 0, entries, sizeof entries);
    for (uint32_t at = 0; at + STATISTIC_BYTES <= length; at += STATISTIC_BYTES) {
        uint32_t tag = get_le16(entries + at);
        if (tag == TAG_AVAILABLE || (tag == TAG_FREE && best == NULL)) {
            best = entries + at + 2;
        }
    }
    if (best != NULL && balloon->has_asked) {
        balloon->pages.host.reported(balloon->pages.host.context, get_le64(best) >> MMU_PAGE_SHIFT);
    }
}

static void notified(struct virtio *device, uint32_t queue)
{
    struct virtio_balloon *balloon = (struct virtio_balloon *)(void *)device;
    if (queue == STATISTICS) {
        take_statistics(balloon);
    } else {
        serve_pages(balloon, queue);
    }
}

static void reset(struct virtio *device)
{
    struct virtio_balloon *balloon = (struct virtio_balloon *)(void *)device;
    balloon->has_buffer = false;
    balloon->has_asked = false;
    balloon_pages_reset(&balloon->pages);
}

void virtio_balloon_ask(struct virtio_balloon *balloon, uint32_t pages)
{
    struct virtio *device = &balloon->device;
    (void)balloon_pages_settle(&balloon->pages);
    serve_pages(balloon, INFLATE);
    serve_pages(balloon, DEFLATE);
    put_le32(device->config, pages);
    if (pages != balloon->pages.count && device->queues[INFLATE].frame != 0) {
        virtio_signal_config(device);
    }
    if (balloon->has_buffer) {
        balloon->has_buffer = false;
        balloon->has_asked = true;
        virtqueue_give(&device->queues[STATISTICS], device->board->memory, balloon->buffer, 0);
        virtio_signal(device, STATISTICS);
    }
}

struct virtio_balloon *virtio_balloon_new(struct board *board,
                                          const struct board_balloon_host *host)
{
    /* The configuration is num_pages and actual. The device relies on neither: it counts pages. */
    static const struct virtio_kind kind = {
        .notified = notified, .reset = reset, .writable_bytes = 8};
    struct virtio_balloon *balloon = checked_calloc(1, sizeof *balloon);
    balloon_pages_init(&balloon->pages, board->memory, host);
    balloon->device = (struct virtio){
        .kind = &kind,
        .board = board,
        .queue_count = QUEUES,
        .offered = FEATURE_MUST_TELL_HOST | FEATURE_STATISTICS | FEATURE_DEFLATE_ON_OOM,
    };
    virtio_attach(&balloon->device, TYPE_BALLOON, 0x00ff00);
    board->pci.devices[balloon->device.slot].id = PCI_ID_BALLOON;
    return balloon;
}

void virtio_balloon_free(struct virtio_balloon *balloon)
{
    if (balloon != NULL) {
        balloon_pages_close(&balloon->pages);
    }
    free(balloon);
}

struct virtio_balloon *virtio_balloon_of(struct board *board)
{
    return board->balloon;
}

void virtio_balloon_save(const struct virtio_balloon *balloon, struct state_writer *writer)
{
    virtio_save(&balloon->device, writer);
    state_put_u8(writer, balloon->pages.was_reset);
    state_put_u8(writer, balloon->has_buffer);
    state_put_u8(writer, balloon->has_asked);
    state_put_u16(writer, balloon->buffer);
    balloon_pages_save(&balloon->pages, writer);
}

void virtio_balloon_load(struct virtio_balloon *balloon, struct state_reader *reader)
{
    virtio_load(&balloon->device, reader);
    balloon->pages.was_reset = state_get_u8(reader) != 0;
    balloon->has_buffer = state_get_u8(reader) != 0;
    balloon->has_asked = state_get_u8(reader) != 0;
    balloon->buffer = state_get_u16(reader);
    balloon_pages_load(&balloon->pages, reader);
}
