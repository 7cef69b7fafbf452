/* cpu/board/virtio_scsi.c - the three queues of a virtio SCSI controller. */
#include "cpu/board/virtio_scsi.h"

#include "cpu/devices/scsi_disk.h"
#include "cpu/little_endian.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>

#define FEATURE_HOTPLUG (UINT32_C(1) << 1)
#define DEVICE_TYPE     8u
#define PCI_DEVICE_ID   0x1004u

/* A request is lun 8, id 8, task_attr, prio, crn, cdb. A response is sense_len 4, residual 4,
 * status_qualifier 2, status, response, sense. An event is event 4, lun 8, reason 4. */
#define CDB_AT         19u
#define CDB_BYTES      32u
#define REQUEST_BYTES  (CDB_AT + CDB_BYTES)
#define SENSE_AT       12u
#define SENSE_BYTES    96u
#define RESPONSE_BYTES (SENSE_AT + SENSE_BYTES)
#define EVENT_BYTES    16u

#define TRANSPORT_RESET 1u
enum reset_reason { RESCAN = 1, REMOVED = 2 };
enum queue { CONTROL_QUEUE, EVENT_QUEUE, REQUEST_QUEUE, QUEUES };
enum response { COMPLETED = 0, OVERRUN = 1, BAD_TARGET = 3, FAILURE = 9 };

struct controller {
    struct virtio_storage storage; /* Must be the first member. */
    struct board_scsi_disk disks[BOARD_SCSI_LUNS];
    uint64_t removed, added; /* a bit for each LUN whose event waits (H1) */
};

static struct controller *controller_of(struct virtio *device)
{
    return (struct controller *)(void *)device;
}

/* ---- commands ---- */

struct outcome {
    enum response response;
    enum scsi_sense_key key;
    enum scsi_additional_sense code;
    uint32_t bytes_in, bytes_out;
};

static void respond(struct virtio *device, const struct virtqueue_chain *chain,
                    struct outcome outcome)
{
    struct guest_mmu *memory = device->board->memory;
    uint8_t response[RESPONSE_BYTES] = {0};
    uint64_t offered = chain->readable_bytes + chain->writable_bytes;
    uint64_t used = (uint64_t)REQUEST_BYTES + RESPONSE_BYTES + outcome.bytes_in + outcome.bytes_out;
    put_le32(response + 4, offered > used ? (uint32_t)(offered - used) : 0);
    response[11] = (uint8_t)outcome.response;
    if (outcome.key != SCSI_NO_SENSE) {
        put_le32(response, SCSI_DISK_SENSE_BYTES);
        response[10] = SCSI_CHECK_CONDITION;
        scsi_disk_sense(outcome.key, outcome.code, response + SENSE_AT);
    }
    uint32_t written = virtqueue_scatter(chain, memory, 0, response, sizeof response);
    virtqueue_give(&device->queues[REQUEST_QUEUE], memory, chain->head, written + outcome.bytes_in);
    virtio_signal(device, REQUEST_QUEUE);
}

/* Answers a command whose disk request has completed. */
static void end(struct virtio_storage *storage, const struct virtqueue_chain *chain,
                const struct board_disk_request *asked, uint32_t written)
{
    struct outcome outcome = {.bytes_in = written};
    if (asked->failed) {
        outcome.key = SCSI_MEDIUM_ERROR;
        outcome.code =
            asked->op == BOARD_READ ? SCSI_ASC_UNRECOVERED_READ_ERROR : SCSI_ASC_WRITE_ERROR;
    } else if (asked->op == BOARD_WRITE) {
        outcome.bytes_out = asked->sectors * VIRTIO_SECTOR_BYTES;
    }
    respond(&storage->device, chain, outcome);
}

/* Executes a SCSI command: submits it to the disk if it needs the medium, and otherwise responds at
 * once. Responds with OVERRUN if the guest's buffers are too small. */
static void execute(struct controller *controller, const struct virtqueue_chain *chain,
                    uint32_t lun, const uint8_t *cdb)
{
    struct virtio *device = &controller->storage.device;
    struct scsi_disk_reply reply;
    bool is_stale = lun < BOARD_SCSI_LUNS && (controller->removed >> lun & 1) != 0; /* H2 */
    scsi_disk_command(controller->disks, is_stale ? BOARD_SCSI_LUNS : lun, cdb, &reply);
    uint64_t needed =
        reply.needs_medium ? (uint64_t)reply.request.sectors * VIRTIO_SECTOR_BYTES : reply.length;
    uint64_t room = reply.request.op == BOARD_WRITE ? chain->readable_bytes - REQUEST_BYTES
                                                    : chain->writable_bytes - RESPONSE_BYTES;
    if (needed > room) {
        respond(device, chain, (struct outcome){.response = OVERRUN});
    } else if (reply.needs_medium) {
        virtio_storage_submit(&controller->storage, chain,
                              BOARD_DISKS_MAX + controller->disks[lun].number, &reply.request);
    } else {
        uint32_t written = virtqueue_scatter(chain, device->board->memory, RESPONSE_BYTES,
                                             reply.data, reply.length);
        respond(device, chain,
                (struct outcome){.key = reply.key, .code = reply.code, .bytes_in = written});
    }
}

/* Validates a request from the queue and executes its command. */
static void begin(struct virtio_storage *storage, const struct virtqueue_chain *chain)
{
    struct virtio *device = &storage->device;
    uint8_t request[REQUEST_BYTES];
    bool both_ways =
        chain->readable_bytes > REQUEST_BYTES && chain->writable_bytes > RESPONSE_BYTES;
    if (both_ways || chain->writable_bytes < RESPONSE_BYTES ||
        !virtio_storage_in_ram(storage, chain) ||
        virtqueue_gather(chain, device->board->memory, 0, request, REQUEST_BYTES) < REQUEST_BYTES) {
        respond(device, chain, (struct outcome){.response = FAILURE});
    } else if (request[0] != 1 || request[1] != 0) {
        respond(device, chain, (struct outcome){.response = BAD_TARGET});
    } else {
        execute(controller_of(device), chain, scsi_lun_number(request + 2), request + CDB_AT);
    }
}

/* ---- task management and events ---- */

/* Answers every request in the control queue with zeroes, which mean "function complete" to task
 * management and "no events" to the other requests. */
static void answer_control(struct virtio *device)
{
    static const uint8_t zeroes[5];
    struct virtqueue *queue = &device->queues[CONTROL_QUEUE];
    struct guest_mmu *memory = device->board->memory;
    struct virtqueue_chain chain;
    while (virtqueue_take(queue, memory, &chain)) {
        virtqueue_give(queue, memory, chain.head,
                       virtqueue_scatter(&chain, memory, 0, zeroes, sizeof zeroes));
    }
    virtqueue_await(queue, memory, virtio_event_index(device));
    virtio_signal(device, CONTROL_QUEUE);
}

/* Sends an event for each LUN in `*luns` and clears its bit, as long as the driver has buffers. */
static void send_events(struct virtio *device, uint64_t *luns, enum reset_reason reason)
{
    struct virtqueue *queue = &device->queues[EVENT_QUEUE];
    struct guest_mmu *memory = device->board->memory;
    struct virtqueue_chain chain;
    if (*luns == 0) {
        return;
    }
    for (; *luns != 0 && virtqueue_take(queue, memory, &chain); *luns &= *luns - 1) {
        uint8_t event[EVENT_BYTES] = {[4] = 1, [7] = (uint8_t)__builtin_ctzll(*luns)};
        put_le32(event, TRANSPORT_RESET);
        put_le32(event + 12, reason);
        virtqueue_give(queue, memory, chain.head,
                       virtqueue_scatter(&chain, memory, 0, event, sizeof event));
    }
    virtqueue_await(queue, memory, virtio_event_index(device));
    virtio_signal(device, EVENT_QUEUE);
}

void virtio_scsi_catch_up(struct virtio *device)
{
    struct controller *controller = controller_of(device);
    send_events(device, &controller->removed, REMOVED);
    send_events(device, &controller->added, RESCAN);
    if (controller->storage.is_held && virtio_storage_busy(device) == 0) { /* H3 */
        controller->storage.is_held = false;
        answer_control(device);
        virtio_storage_take(&controller->storage);
    }
}

void virtio_scsi_plug(struct virtio *device, uint32_t lun, struct board_scsi_disk disk)
{
    struct controller *controller = controller_of(device);
    uint64_t bit = (device->accepted & FEATURE_HOTPLUG) != 0 ? UINT64_C(1) << lun : 0;
    SIM_ASSERT((controller->disks[lun].sectors == 0) != (disk.sectors == 0));
    controller->disks[lun] = disk;
    if (disk.sectors > 0) {
        controller->added |= bit;
    } else {
        controller->added &= ~bit;
        controller->removed |= bit;
    }
}

/* ---- the device ---- */

/* Handles the guest's notification of new buffers in a queue. One for the control queue also holds
 * back new requests. */
static void notified(struct virtio *device, uint32_t queue)
{
    if (queue == REQUEST_QUEUE) {
        virtio_storage_notified(device, queue);
        return;
    }
    controller_of(device)->storage.is_held |= queue == CONTROL_QUEUE;
    virtio_scsi_catch_up(device);
    if (virtio_storage_busy(device) > 0) {
        board_leave(device->board);
    }
}

/* Resets the controller. Pending events are dropped, because the driver rescans after a reset. */
static void reset(struct virtio *device)
{
    struct controller *controller = controller_of(device);
    controller->removed = controller->added = 0;
    controller->storage.is_held = false;
    virtio_storage_reset(device);
}

struct virtio *virtio_scsi_new(struct board *board)
{
    static const struct virtio_kind kind = {.notified = notified, .reset = reset};
    static const uint32_t config[] = {
        1,                        /* num_queues */
        VIRTQUEUE_PIECES_MAX - 2, /* seg_max */
        0xffff,                   /* max_sectors */
        128,                      /* cmd_per_lun */
        EVENT_BYTES,
        SENSE_BYTES,
        CDB_BYTES,
        0,                   /* max_channel and max_target */
        BOARD_SCSI_LUNS - 1, /* max_lun */
    };
    _Static_assert(sizeof config <= VIRTIO_CONFIG_BYTES, "the configuration fits");

    struct controller *controller = checked_calloc(1, sizeof *controller);
    struct virtio *device = &controller->storage.device;
    controller->storage = (struct virtio_storage){
        .device = {.kind = &kind,
                   .board = board,
                   .queue_count = QUEUES,
                   .offered = FEATURE_HOTPLUG},
        .begin = begin,
        .end = end,
        .request_bytes = REQUEST_BYTES,
        .response_bytes = RESPONSE_BYTES,
    };

    for (size_t i = 0; i < ARRAY_LENGTH(config); i++) {
        put_le32(device->config + 4 * i, config[i]);
    }

    virtio_attach(device, DEVICE_TYPE, 0x010000);
    board->pci.devices[device->slot].id = PCI_DEVICE_ID;
    return device;
}

void virtio_scsi_save(const struct virtio *device, struct state_writer *writer)
{
    const struct controller *controller = (const struct controller *)(const void *)device;
    virtio_storage_save(device, writer);
    state_put_u8(writer, controller->storage.is_held);
    state_put_u64(writer, controller->removed);
    state_put_u64(writer, controller->added);
}

void virtio_scsi_load(struct virtio *device, struct state_reader *reader)
{
    struct controller *controller = controller_of(device);
    virtio_storage_load(device, reader);
    controller->storage.is_held = state_get_u8(reader) != 0;
    controller->removed = state_get_u64(reader);
    controller->added = state_get_u64(reader);
}
