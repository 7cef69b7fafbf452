/* cpu/vmbus/storage.c - the synthetic SCSI controller. An IDE disk is a controller with one LUN.
 *
 *  S1. A submitted request keeps a copy of its packet. The copy is saved, and is read again to
 *      answer the request or to resubmit it on the next host, in the original order.
 *  S2. Requests in progress when the channel closed no longer touch guest memory, and no new
 *      request begins until they have ended.
 *  S3. A command meant for a removed disk never reaches a new disk on that LUN. The LUN appears
 *      empty until the guest has scanned the bus twice without using it: Linux detects the
 *      removal in one scan, and completes it before the next.
 *
 * The formats are those of Linux's drivers/scsi/storvsc_drv.c, in version 5.1. */
#include "cpu/devices/dma.h"
#include "cpu/devices/scsi_disk.h"
#include "cpu/little_endian.h"
#include "cpu/vmbus/ring.h"
#include "sim/assert.h"

#include <string.h>

#define VERSION_5_1       0x0501u
#define REVISION_MISMATCH UINT32_C(0xc0000059)
#define SECTOR_BYTES      512u
#define TRANSFER_MAX      0x40000u
#define REQUESTS_MAX      128u
#define PAGE_LIST_MAX     (16u + 8u * PACKET_PIECES_MAX)
#define QUIET_SCANS       2u

/* Offsets in a message. From SRB_STATUS on they are those of a SCSI request block. */
enum {
    OPERATION = 0,
    STATUS = 8,
    VERSION = 12,
    PROPERTY_TRANSFER_MAX = 24,
    SRB_STATUS = 14,
    SCSI_STATUS = 15,
    PATH = 17,
    TARGET = 18,
    LUN = 19,
    SENSE_BYTES = 21,
    TRANSFER_BYTES = 24,
    CDB_OR_SENSE = 28,
    MESSAGE_BYTES = 64
};
enum operation {
    COMPLETE = 1,
    EXECUTE = 3,
    RESET_LUN = 4,
    RESET_ADAPTER = 5,
    RESET_BUS = 6,
    BEGIN = 7,
    END = 8,
    QUERY_VERSION = 9,
    QUERY_PROPERTIES = 10,
    ENUMERATE = 11
};
enum srb_status { SRB_SUCCESS = 1, SRB_INVALID_LUN = 0x20, SRB_ERROR_WITH_SENSE = 0x84 };

struct request {
    struct board_disk_request asked;
    enum { FREE, LOADED, UNDER_WAY, STALE } state;
    uint64_t id;
    uint32_t page_list_bytes;
    uint8_t page_list[PAGE_LIST_MAX], message[MESSAGE_BYTES];
};

struct controller {
    struct vmbus_channel channel;
    struct board_scsi_disk disks[BOARD_SCSI_LUNS];
    uint32_t stale;

    bool has_begun; /* the guest has sent a command, so it knows disks or is looking for them */
    bool must_announce;
    /* The scans for which each LUN still appears empty (S3). */
    uint8_t scans_left[BOARD_SCSI_LUNS];
    uint32_t busy;
    uint8_t order[REQUESTS_MAX]; /* The indexes of the busy requests, oldest first. */
    struct request requests[REQUESTS_MAX];
};

void vmbus_add_ide_disk(struct vmbus *bus, struct board_scsi_disk disk)
{
    struct controller *controller = vmbus_add(bus, VMBUS_IDE, disk.number);
    controller->disks[0] = disk;
}

void vmbus_plug(struct vmbus *bus, uint32_t slot, struct board_scsi_disk disk)
{
    struct controller *controller = vmbus_order(bus, VMBUS_SCSI, slot / BOARD_SCSI_LUNS);
    uint32_t lun = slot % BOARD_SCSI_LUNS;
    SIM_ASSERT((controller->disks[lun].sectors == 0) != (disk.sectors == 0));
    controller->disks[lun] = disk;
    controller->must_announce = controller->has_begun;
    if (disk.sectors == 0 && controller->has_begun) {
        controller->scans_left[lun] = QUIET_SCANS;
    }
}

/* ---- answers ---- */

/* Sends `message` to the guest as the completion of packet `id`. */
static void complete(struct controller *controller, uint64_t id, uint8_t message[MESSAGE_BYTES])
{
    put_le32(message + OPERATION, COMPLETE);
    ring_send(&controller->channel, &(struct vmbus_packet){.type = PACKET_COMPLETION,
                                                           .id = id,
                                                           .payload = message,
                                                           .payload_bytes = MESSAGE_BYTES});
}

struct outcome {
    enum scsi_sense_key key;
    enum scsi_additional_sense code;
    bool has_no_lun; /* Reports an invalid LUN, which makes Linux remove the disk. */
    uint32_t bytes;
};

/* Completes a SCSI request with the status, transfer length and sense data of `outcome`. */
static void respond(struct controller *controller, const struct vmbus_packet *packet,
                    struct outcome outcome)
{
    uint8_t message[MESSAGE_BYTES];
    memcpy(message, packet->payload, sizeof message);
    put_le32(message + STATUS, 0);
    put_le32(message + TRANSFER_BYTES, outcome.bytes);
    message[SRB_STATUS] = outcome.has_no_lun ? SRB_INVALID_LUN : SRB_SUCCESS;
    message[SCSI_STATUS] = message[SENSE_BYTES] = 0;
    if (outcome.key != SCSI_NO_SENSE) {
        message[SRB_STATUS] = SRB_ERROR_WITH_SENSE;
        message[SCSI_STATUS] = SCSI_CHECK_CONDITION;
        message[SENSE_BYTES] = SCSI_DISK_SENSE_BYTES;
        scsi_disk_sense(outcome.key, outcome.code, message + CDB_OR_SENSE);
    }
    complete(controller, packet->id, message);
}

/* ---- requests that need the medium ---- */

static struct vmbus_packet packet_of(const struct request *request)
{
    return (struct vmbus_packet){
        .type = request->page_list_bytes > 0 ? PACKET_GPA_DIRECT : PACKET_IN_BAND,
        .id = request->id,
        .header = request->page_list,
        .header_bytes = request->page_list_bytes,
        .payload = request->message,
        .payload_bytes = MESSAGE_BYTES,
    };
}

/* Allocates a request and copies the packet into it (S1). */
static struct request *keep(struct controller *controller, const struct vmbus_packet *packet)
{
    struct request *request = controller->requests;
    SIM_ASSERT(controller->busy < REQUESTS_MAX);
    while (request->state != FREE) {
        request++;
    }
    controller->order[controller->busy++] = (uint8_t)(request - controller->requests);
    request->state = LOADED;
    request->id = packet->id;
    request->page_list_bytes = packet->type == PACKET_GPA_DIRECT ? packet->header_bytes : 0;
    SIM_ASSERT(request->page_list_bytes <= PAGE_LIST_MAX);
    memcpy(request->page_list, packet->header, request->page_list_bytes);
    memcpy(request->message, packet->payload, MESSAGE_BYTES);
    return request;
}

/* Frees a request's slot. */
static void forget(struct controller *controller, struct request *request)
{
    uint8_t *place =
        memchr(controller->order, (int)(request - controller->requests), controller->busy);
    SIM_ASSERT(place != NULL);
    controller->busy--;
    memmove(place, place + 1, (size_t)(controller->order + controller->busy - place));
    controller->stale -= request->state == STALE;
    request->state = FREE;
}

/* Stores a guest's request as in progress and passes it to the board's disk port, with the data
 * from guest memory if it is a write. */
static void submit(struct controller *controller, const struct vmbus_packet *packet,
                   const struct packet_buffer *buffer, const struct board_disk_request *what)
{
    struct vmbus *bus = controller->channel.bus;
    struct request *request = keep(controller, packet);
    struct board_disk_request *asked = &request->asked;
    request->state = UNDER_WAY;
    *asked = *what;
    asked->slot = controller->channel.id;
    asked->tag = (uint32_t)(request - controller->requests);
    rope_init(&asked->data);
    uint32_t left = asked->op == BOARD_WRITE ? asked->sectors * SECTOR_BYTES : 0;
    for (const struct packet_piece *piece = buffer->pieces; left > 0; piece++) {
        uint32_t part = piece->bytes < left ? piece->bytes : left;
        dma_to_rope(bus->with.memory, piece->gpa, part, &asked->data);
        left -= part;
    }
    bus->has_output = true;
    bus->with.ports->disk(bus->with.context,
                          BOARD_DISKS_MAX + controller->disks[packet->payload[LUN]].number, asked);
}

/* Reports a finished disk request to the guest, copying the data of a read into its memory. A
 * failure becomes a medium error. */
static void finish(struct controller *controller, struct request *request)
{
    struct board_disk_request *asked = &request->asked;
    const struct vmbus_packet packet = packet_of(request);
    struct packet_buffer buffer;
    struct outcome outcome = {.bytes = asked->sectors * SECTOR_BYTES};
    if (asked->failed) {
        outcome = (struct outcome){.key = SCSI_MEDIUM_ERROR,
                                   .code = asked->op == BOARD_READ ? SCSI_ASC_UNRECOVERED_READ_ERROR
                                                                   : SCSI_ASC_WRITE_ERROR};
    } else if (asked->op == BOARD_READ && packet_buffer(&controller->channel, &packet, &buffer)) {
        SIM_ASSERT(asked->data.bytes == outcome.bytes);
        for (uint32_t i = 0; i < buffer.count; i++) {
            dma_from_rope(controller->channel.bus->with.memory, buffer.pieces[i].gpa,
                          buffer.pieces[i].bytes, &asked->data);
        }
    }
    respond(controller, &packet, outcome);
}

void vmbus_disk_done(struct vmbus *bus, struct board_disk_request *asked)
{
    struct controller *controller = (struct controller *)bus->channels[asked->slot - 1];
    struct request *request = &controller->requests[asked->tag];
    SIM_ASSERT(&request->asked == asked);
    SIM_ASSERT(request->state == UNDER_WAY || request->state == STALE);
    if (request->state == UNDER_WAY) {
        finish(controller, request);
    }
    rope_close(&asked->data, guest_mmu_pages(bus->with.memory));
    forget(controller, request);
    ring_serve(&controller->channel);
}

/* ---- commands ---- */

/* Counts a bus scan (S3). If a new disk is hidden on a LUN, asks the guest for another scan. */
static void count_scan(struct controller *controller)
{
    for (uint32_t lun = 0; lun < BOARD_SCSI_LUNS; lun++) {
        if (controller->scans_left[lun] > 0) {
            controller->scans_left[lun]--;
            controller->must_announce |= controller->disks[lun].sectors > 0;
        }
    }
}

/* Decodes a SCSI command against the disks that the guest may see. Returns false if the LUN is
 * invalid.
 *
 * Linux scans 8 paths of 2 targets, and all but the first are empty. It ignores the status of an
 * INQUIRY, and applies "invalid LUN" from any path to the first. */
static bool decide(struct controller *controller, const uint8_t *message,
                   struct scsi_disk_reply *reply)
{
    struct board_scsi_disk seen[BOARD_SCSI_LUNS] = {0};
    const uint8_t *cdb = message + CDB_OR_SENSE;
    uint32_t lun = message[LUN];
    bool is_ours = message[PATH] == 0 && message[TARGET] == 0;
    for (uint32_t i = 0; is_ours && i < BOARD_SCSI_LUNS; i++) {
        seen[i] = controller->scans_left[i] == 0 ? controller->disks[i] : seen[i];
    }
    scsi_disk_command(seen, lun, cdb, reply);
    if (is_ours && cdb[0] == SCSI_REPORT_LUNS) {
        count_scan(controller);
    }
    if (!is_ours || reply->code != SCSI_ASC_LOGICAL_UNIT_NOT_SUPPORTED) {
        return true;
    }
    if (lun < BOARD_SCSI_LUNS && controller->scans_left[lun] > 0) {
        controller->scans_left[lun] = QUIET_SCANS;
    }
    return false;
}

/* Copies data into the pieces of a guest's buffer, and returns how many bytes fitted. Failed writes
 * to guest memory are ignored. */
static uint32_t scatter(struct guest_mmu *memory, const struct packet_buffer *buffer,
                        const uint8_t *data, uint32_t bytes)
{
    uint32_t done = 0;
    for (uint32_t i = 0; i < buffer->count && done < bytes; i++) {
        uint32_t part =
            buffer->pieces[i].bytes < bytes - done ? buffer->pieces[i].bytes : bytes - done;
        (void)!guest_mmu_dma_write(memory, buffer->pieces[i].gpa, data + done, part);
        done += part;
    }
    return done;
}

/* Answers a SCSI command at once, or submits it to the disk if it needs the medium. Fails the
 * channel and returns false if the packet's buffer is invalid or too small. */
static bool execute(struct controller *controller, const struct vmbus_packet *packet)
{
    struct vmbus_channel *channel = &controller->channel;
    struct packet_buffer buffer;
    struct scsi_disk_reply reply;
    if (packet->header_bytes > PAGE_LIST_MAX) {
        return vmbus_fail(channel, VMBUS_BAD_LENGTH);
    }
    if (!packet_buffer(channel, packet, &buffer)) {
        return false;
    }
    if (!decide(controller, packet->payload, &reply)) {
        respond(controller, packet, (struct outcome){.has_no_lun = true});
    } else if (!reply.needs_medium) {
        uint32_t bytes = scatter(channel->bus->with.memory, &buffer, reply.data, reply.length);
        respond(controller, packet,
                (struct outcome){.key = reply.key, .code = reply.code, .bytes = bytes});
    } else if ((uint64_t)reply.request.sectors * SECTOR_BYTES > buffer.bytes) {
        return vmbus_fail(channel, VMBUS_BAD_LENGTH);
    } else {
        submit(controller, packet, &buffer, &reply.request);
    }
    return true;
}

/* Handles a storage packet from the guest. Returns false if it has to wait for earlier requests, or
 * if it is invalid, which fails the channel. */
static bool take(struct vmbus_channel *channel, const struct vmbus_packet *packet)
{
    struct controller *controller = (struct controller *)channel;
    uint8_t answer[MESSAGE_BYTES] = {0};
    if (packet->payload_bytes < MESSAGE_BYTES) {
        return vmbus_fail(channel, VMBUS_BAD_LENGTH);
    }
    if (controller->stale > 0 || controller->busy == REQUESTS_MAX) {
        return false;
    }

    switch (get_le32(packet->payload + OPERATION)) {
    case EXECUTE:
        controller->has_begun = true;
        return execute(controller, packet);
    case RESET_LUN:
    case RESET_ADAPTER:
    case RESET_BUS: /* Submitted requests cannot be aborted, so a reset waits for them. */
        if (controller->busy > 0) {
            return false;
        }
        break;
    case BEGIN:
    case END:
        break;
    case QUERY_VERSION:
        put_le32(answer + STATUS,
                 get_le16(packet->payload + VERSION) == VERSION_5_1 ? 0 : REVISION_MISMATCH);
        break;
    case QUERY_PROPERTIES:
        put_le32(answer + PROPERTY_TRANSFER_MAX, TRANSFER_MAX);
        break;
    default:
        return vmbus_fail(channel, VMBUS_BAD_REQUEST);
    }

    complete(controller, packet->id, answer);
    return true;
}

/* ---- the device ---- */

/* Returns the ring space for one new answer and for the answers of all requests in progress. */
static uint32_t room(const struct vmbus_channel *channel)
{
    return (((const struct controller *)channel)->busy + 1) * PACKET_ROOM(MESSAGE_BYTES);
}

/* Asks the guest to rescan the bus, if disks have changed. */
static void speak(struct vmbus_channel *channel)
{
    static const uint8_t message[MESSAGE_BYTES] = {ENUMERATE};
    struct controller *controller = (struct controller *)channel;
    if (controller->must_announce) {
        controller->must_announce = false;
        ring_send(channel, &(struct vmbus_packet){.type = PACKET_IN_BAND,
                                                  .payload = message,
                                                  .payload_bytes = sizeof message});
    }
}

/* Marks the requests in progress as stale (S2). Drops the hot-plug state, because the next
 * driver scans for disks. */
static void closed(struct vmbus_channel *channel, bool in_order)
{
    struct controller *controller = (struct controller *)channel;
    (void)in_order;
    controller->has_begun = controller->must_announce = false;
    memset(controller->scans_left, 0, sizeof controller->scans_left);
    for (struct request *r = controller->requests; r < controller->requests + REQUESTS_MAX; r++) {
        if (r->state == LOADED) {
            forget(controller, r);
        } else if (r->state == UNDER_WAY) {
            r->state = STALE;
            controller->stale++;
        }
    }
}

/* Resubmits the loaded requests (S1). They are at the front of `order`, and each moves to the
 * back. */
static void catch_up(struct vmbus_channel *channel, bool was_loaded)
{
    struct controller *controller = (struct controller *)channel;
    while (was_loaded && controller->busy > 0 &&
           controller->requests[controller->order[0]].state == LOADED) {
        const struct request again = controller->requests[controller->order[0]];
        const struct vmbus_packet packet = packet_of(&again);
        forget(controller, &controller->requests[controller->order[0]]);
        (void)execute(controller, &packet);
    }
}

static void save(const struct vmbus_channel *channel, struct state_writer *writer)
{
    const struct controller *controller = (const struct controller *)channel;
    state_put_u8(writer, controller->has_begun);
    state_put_u8(writer, controller->must_announce);
    for (uint32_t lun = 0; lun < BOARD_SCSI_LUNS; lun++) {
        state_put_u8(writer, controller->scans_left[lun]);
    }
    state_put_u32(writer, controller->busy - controller->stale);
    for (uint32_t i = 0; i < controller->busy; i++) {
        const struct request *request = &controller->requests[controller->order[i]];
        if (request->state != STALE) {
            state_put_u64(writer, request->id);
            state_put_bytes(writer, request->page_list, request->page_list_bytes);
            state_put_bytes(writer, request->message, MESSAGE_BYTES);
        }
    }
}

static void load(struct vmbus_channel *channel, struct state_reader *reader)
{
    struct controller *controller = (struct controller *)channel;
    controller->has_begun = state_get_u8(reader) != 0;
    controller->must_announce = state_get_u8(reader) != 0;
    for (uint32_t lun = 0; lun < BOARD_SCSI_LUNS; lun++) {
        controller->scans_left[lun] = state_get_u8(reader);
    }
    while (controller->busy > 0) { /* Drop what a failed load left behind. */
        forget(controller, &controller->requests[controller->order[0]]);
    }
    for (uint32_t count = state_get_u32(reader); count > 0; count--) {
        struct vmbus_packet packet = {.type = PACKET_GPA_DIRECT, .id = state_get_u64(reader)};
        packet.header = state_get_bytes(reader, &packet.header_bytes);
        packet.payload = state_get_bytes(reader, &packet.payload_bytes);
        if (packet.header_bytes > PAGE_LIST_MAX || packet.header_bytes % 8 != 0 ||
            packet.payload_bytes != MESSAGE_BYTES || controller->busy == REQUESTS_MAX ||
            channel->state != CHANNEL_OPEN) {
            reader->failed = true;
            return;
        }
        (void)keep(controller, &packet);
    }
}

/* Releases the data of outstanding requests before the controller is freed. */
static void release(struct vmbus_channel *channel)
{
    struct controller *controller = (struct controller *)channel;
    for (uint32_t i = 0; i < controller->busy; i++) {
        struct request *request = &controller->requests[controller->order[i]];
        if (request->state != LOADED) {
            rope_close(&request->asked.data, guest_mmu_pages(channel->bus->with.memory));
        }
    }
}

#define CONTROLLER                                                                                 \
    .bytes = sizeof(struct controller), .room = room, .speak = speak, .take = take,                \
    .closed = closed, .catch_up = catch_up, .save = save, .load = load, .release = release

const struct vmbus_kind vmbus_ide_kind = {
    .name = "IDE disk",
    .type = {0x32412632, 0x86cb, 0x44a2, {0x9b, 0x5c, 0x50, 0xd1, 0x41, 0x73, 0x54, 0xf5}},
    CONTROLLER,
};

const struct vmbus_kind vmbus_scsi_kind = {
    .name = "SCSI controller",
    .type = {0xba6163d9, 0x04a1, 0x4d29, {0xb6, 0x05, 0x72, 0xe2, 0xff, 0xb1, 0xdc, 0x7f}},
    CONTROLLER,
};
