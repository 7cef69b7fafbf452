/* cpu/board/virtio_storage.c - moves the data of disk requests, and tracks those in progress. */
#include "cpu/board/virtio_storage.h"

#include "cpu/devices/dma.h"
#include "mmu/guest_snapshot.h"
#include "sim/assert.h"

#include <stdlib.h>

static struct virtio_storage *storage_of(struct virtio *device)
{
    return (struct virtio_storage *)(void *)device;
}

static struct page_pool *pages_of(const struct virtio_storage *storage)
{
    return guest_mmu_pages(storage->device.board->memory);
}

static struct virtqueue *queue_of(struct virtio *device)
{
    return &device->queues[device->queue_count - 1];
}

/* Returns `piece` without its first `*skip` bytes, and subtracts the bytes dropped from `*skip`. */
static struct virtqueue_piece behind(struct virtqueue_piece piece, uint32_t *skip)
{
    uint32_t past = *skip < piece.bytes ? *skip : piece.bytes;
    *skip -= past;
    return (struct virtqueue_piece){{piece.gpa.v + past}, piece.bytes - past};
}

/* ---- answers ---- */

/* Copies read data into the guest's buffers: whole pages as handles, the rest as bytes. */
static void deliver(const struct virtio_storage *storage, const struct virtqueue_chain *chain,
                    struct rope *data)
{
    uint32_t skip = storage->response_bytes;
    for (uint32_t i = chain->readable; i < chain->count; i++) {
        struct virtqueue_piece piece = behind(chain->pieces[i], &skip);
        dma_from_rope(storage->device.board->memory, piece.gpa, piece.bytes, data);
    }
}

bool virtio_storage_in_ram(const struct virtio_storage *storage,
                           const struct virtqueue_chain *chain)
{
    for (uint32_t i = 0; i < chain->count; i++) {
        if (!guest_mmu_is_ram(storage->device.board->memory, chain->pieces[i].gpa,
                              chain->pieces[i].bytes)) {
            return false;
        }
    }
    return true;
}

void virtio_storage_done(struct virtio *device, struct board_disk_request *asked)
{
    struct virtio_storage *storage = storage_of(device);
    struct storage_request *request = &storage->requests[asked->tag];
    struct virtqueue_chain chain;
    SIM_ASSERT(&request->asked == asked);
    SIM_ASSERT(request->busy);
    if (!request->stale &&
        virtqueue_read_chain(queue_of(device), device->board->memory, request->head, &chain)) {
        uint32_t written = 0;
        if (asked->op == BOARD_READ && !asked->failed && virtio_storage_in_ram(storage, &chain)) {
            SIM_ASSERT(asked->data.bytes == (uint64_t)asked->sectors * VIRTIO_SECTOR_BYTES);
            written = (uint32_t)asked->data.bytes;
            deliver(storage, &chain, &asked->data);
        }
        storage->end(storage, &chain, asked, written);
    }
    rope_close(&asked->data, pages_of(storage));
    request->busy = false;
    storage->busy--;
    storage->stale -= request->stale;
    if (storage->is_behind) {
        virtio_storage_take(storage);
    }
}

/* ---- requests ---- */

/* Gives a write a snapshot of its data, which follows the request header, and their addresses. */
static void take_data(const struct virtio_storage *storage, const struct virtqueue_chain *chain,
                      struct board_disk_request *write)
{
    struct guest_mmu *memory = storage->device.board->memory;
    uint64_t bytes = (uint64_t)write->sectors * VIRTIO_SECTOR_BYTES;
    uint32_t skip = storage->request_bytes;
    for (uint32_t i = 0; i < chain->readable; i++) {
        struct virtqueue_piece piece = behind(chain->pieces[i], &skip);
        piece.bytes = piece.bytes < bytes ? piece.bytes : (uint32_t)bytes;
        bytes -= piece.bytes;
        if (piece.bytes == 0) {
            continue;
        }

        if (write->data.bytes == 0) {
            write->first_address = piece.gpa.v;
        }
        write->last_address = piece.gpa.v + piece.bytes - 1;
        dma_to_rope(memory, piece.gpa, piece.bytes, &write->data);
    }
}

/* Returns an unused request slot. One exists, because a queue has no more buffers than slots. */
static struct storage_request *free_request(struct virtio_storage *storage)
{
    uint32_t tag = 0;
    while (storage->requests[tag].busy) {
        tag++;
        SIM_ASSERT(tag < VIRTQUEUE_SIZE);
    }
    return &storage->requests[tag];
}

void virtio_storage_submit(struct virtio_storage *storage, const struct virtqueue_chain *chain,
                           uint32_t disk, const struct board_disk_request *what)
{
    struct board *board = storage->device.board;
    struct storage_request *request = free_request(storage);
    request->busy = true;
    request->stale = false;
    request->head = chain->head;
    request->order = storage->next_order++;
    storage->busy++;
    struct board_disk_request *asked = &request->asked;
    *asked = *what;
    asked->tag = (uint32_t)(request - storage->requests);
    asked->slot = storage->device.slot;
    rope_init(&asked->data);
    if (asked->op == BOARD_WRITE) {
        take_data(storage, chain, asked);
    }
    board->ports->disk(board->context, disk, asked);
}

void virtio_storage_take(struct virtio_storage *storage)
{
    struct virtio *device = &storage->device;
    struct virtqueue_chain chain;
    for (;;) {
        storage->is_behind =
            storage->is_held || storage->stale > 0 || storage->busy == VIRTQUEUE_SIZE; /* W2 */
        if (storage->is_behind ||
            !virtqueue_take(queue_of(device), device->board->memory, &chain)) {
            break;
        }
        storage->begin(storage, &chain);
    }
    virtqueue_await(queue_of(device), device->board->memory, virtio_event_index(device));
}

void virtio_storage_notified(struct virtio *device, uint32_t queue)
{
    struct virtio_storage *storage = storage_of(device);
    (void)queue;
    uint32_t busy = storage->busy;
    virtio_storage_take(storage);
    if (storage->busy > busy) {
        board_leave(device->board);
    }
}

void virtio_storage_reset(struct virtio *device)
{
    struct virtio_storage *storage = storage_of(device);
    for (uint32_t i = 0; i < VIRTQUEUE_SIZE; i++) {
        storage->requests[i].stale = true;
    }
    storage->stale = storage->busy;
    storage->is_behind = false;
    storage->again_count = 0;
}

static void drop_requests(struct virtio_storage *storage)
{
    for (uint32_t i = 0; i < VIRTQUEUE_SIZE; i++) {
        if (storage->requests[i].busy) {
            rope_close(&storage->requests[i].asked.data, pages_of(storage));
            storage->requests[i].busy = false;
        }
    }
    storage->busy = storage->stale = 0;
}

void virtio_storage_free(struct virtio *device)
{
    drop_requests(storage_of(device));
    free(device);
}

struct board_disk_request *virtio_storage_request(struct virtio *device, uint32_t tag)
{
    SIM_ASSERT(tag < VIRTQUEUE_SIZE && storage_of(device)->requests[tag].busy);
    return &storage_of(device)->requests[tag].asked;
}

uint32_t virtio_storage_busy(const struct virtio *device)
{
    return ((const struct virtio_storage *)(const void *)device)->busy;
}

/* ---- state ---- */

static int by_order(const void *a, const void *b)
{
    const struct storage_request *const *left = a, *const *right = b;
    return (*left)->order < (*right)->order ? -1 : 1;
}

void virtio_storage_save(const struct virtio *device, struct state_writer *writer)
{
    const struct virtio_storage *storage = (const struct virtio_storage *)(const void *)device;
    const struct storage_request *under_way[VIRTQUEUE_SIZE];
    uint32_t count = 0;
    virtio_save(device, writer);
    state_put_u8(writer, storage->is_behind);
    for (uint32_t i = 0; i < VIRTQUEUE_SIZE; i++) {
        if (storage->requests[i].busy && !storage->requests[i].stale) {
            under_way[count++] = &storage->requests[i];
        }
    }
    qsort(under_way, count, sizeof(const struct storage_request *), by_order);
    /* If the guest has not run since a load, the loaded requests still await resubmission. */
    state_put_u16(writer, (uint16_t)(storage->again_count + count));
    for (uint32_t i = 0; i < storage->again_count; i++) {
        state_put_u16(writer, storage->again[i]);
    }
    for (uint32_t i = 0; i < count; i++) {
        state_put_u16(writer, under_way[i]->head);
    }
}

void virtio_storage_load(struct virtio *device, struct state_reader *reader)
{
    struct virtio_storage *storage = storage_of(device);
    virtio_load(device, reader);
    storage->is_behind = state_get_u8(reader) != 0;
    uint32_t count = state_get_u16(reader);
    if (count > VIRTQUEUE_SIZE) {
        reader->failed = true;
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        storage->again[i] = state_get_u16(reader);
    }
    storage->again_count = count;
}

void virtio_storage_save_requests(const struct virtio *device, struct state_writer *writer)
{
    const struct virtio_storage *storage = (const struct virtio_storage *)(const void *)device;
    state_put_u32(writer, storage->again_count);
    state_put_u64(writer, storage->next_order);
    state_put_u32(writer, storage->busy);
    for (uint32_t i = 0; i < VIRTQUEUE_SIZE; i++) {
        if (storage->requests[i].busy) {
            state_put_bytes(writer, &storage->requests[i], sizeof storage->requests[i]);
        }
    }
}

void virtio_storage_load_requests(struct virtio *device, struct state_reader *reader)
{
    struct virtio_storage *storage = storage_of(device);
    drop_requests(storage);
    storage->again_count = state_get_u32(reader);
    storage->next_order = state_get_u64(reader);
    storage->busy = state_get_u32(reader);
    for (uint32_t i = 0; i < storage->busy; i++) {
        struct storage_request request;
        guest_snapshot_get(reader, &request, sizeof request);
        SIM_ASSERT(request.asked.tag < VIRTQUEUE_SIZE);
        storage->requests[request.asked.tag] = request;
        rope_init(&storage->requests[request.asked.tag].asked.data);
        storage->stale += request.stale;
    }
}

void virtio_storage_resume(struct virtio *device)
{
    struct virtio_storage *storage = storage_of(device);
    struct virtqueue_chain chain;
    uint32_t count = storage->again_count;
    storage->again_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (virtqueue_read_chain(queue_of(device), device->board->memory, storage->again[i],
                                 &chain)) {
            storage->begin(storage, &chain);
        }
    }
    if (storage->is_behind) {
        virtio_storage_take(storage);
    }
}
