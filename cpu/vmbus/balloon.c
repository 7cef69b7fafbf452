/* cpu/vmbus/balloon.c - dynamic memory, by ballooning alone.
 *
 *  M1. The guest chooses the pages that it gives, and the host those that it returns. One request
 *      is out at a time.
 *  M2. Pages that the guest offers stay in the ring until the host allows a change. Returned
 *      pages belong to the guest, and are charged to it, as soon as the request is in the ring.
 *
 * A message begins with its type (2 bytes), its length (2) and a number (4). A page range has 8
 * bytes: the first page in 40 bits, and the page count in 24. */
#include "cpu/devices/balloon_pages.h"
#include "cpu/little_endian.h"
#include "cpu/vmbus/ring.h"

#define VERSION_2_0     0x20000u
#define RANGES_AT       16u
#define RANGES_MAX      256u
#define RANGE_PAGES_MAX 0xffffffu
#define MESSAGE_BYTES   (RANGES_AT + 8 * RANGES_MAX)
/* The number of orders to skip after an inflate request that yields no pages, because Linux logs
 * each such request. */
#define RESTS 30u

enum message_type {
    VERSION_REQUEST = 1,
    VERSION_RESPONSE,
    CAPABILITIES,
    CAPABILITIES_RESPONSE,
    STATUS_REPORT,
    INFLATE,
    INFLATE_RESPONSE,
    DEFLATE,
    DEFLATE_RESPONSE
};
enum balloon_state { SILENT, HAS_VERSION, READY, INFLATING, DEFLATING };

struct balloon {
    struct vmbus_channel channel;
    bool is_asked;
    uint32_t wanted, rests;

    enum balloon_state state;
    struct balloon_pages pages;
};

void vmbus_add_balloon(struct vmbus *bus, const struct board_balloon_host *host)
{
    struct balloon *balloon = vmbus_add(bus, VMBUS_BALLOON, 0);
    balloon_pages_init(&balloon->pages, bus->with.memory, host);
}

void vmbus_balloon_ask(struct vmbus *bus, uint32_t pages)
{
    struct balloon *balloon = vmbus_order(bus, VMBUS_BALLOON, 0);
    balloon->is_asked = true;
    balloon->wanted = pages;
    balloon->rests -= balloon->rests > 0;
}

bool vmbus_balloon_holds(const struct vmbus *bus, uint64_t page)
{
    const struct balloon *balloon = vmbus_find(bus, VMBUS_BALLOON, 0);
    return balloon_pages_hold(&balloon->pages, page);
}

static bool allows(const struct balloon *balloon, uint32_t pages_back)
{
    const struct board_balloon_host *host = &balloon->pages.host;
    return !balloon->pages.was_reset && host->allows(host->context, pages_back);
}

static void tell_size(const struct balloon *balloon)
{
    balloon->pages.host.resized(balloon->pages.host.context, balloon->pages.count);
}

/* ---- to the guest ---- */

/* Writes the type and length into the header of `message`, and sends it to the guest. `bytes`
 * includes the header. */
static void send(struct balloon *balloon, enum message_type type, uint8_t *message, uint32_t bytes)
{
    put_le16(message, (uint16_t)type);
    put_le16(message + 2, (uint16_t)bytes);
    ring_send(
        &balloon->channel,
        &(struct vmbus_packet){.type = PACKET_IN_BAND, .payload = message, .payload_bytes = bytes});
}

static void send_number(struct balloon *balloon, enum message_type type, uint32_t number)
{
    uint8_t message[16] = {0};
    put_le32(message + 8, number);
    send(balloon, type, message, sizeof message);
}

/* Returns the balloon's lowest pages to the guest, up to the wanted size or a full message. */
static void deflate(struct balloon *balloon)
{
    struct balloon_pages *pages = &balloon->pages;
    uint8_t message[MESSAGE_BYTES] = {0};
    size_t ranges = 0;
    for (uint32_t page = 0; pages->count > balloon->wanted && ranges < RANGES_MAX; page++) {
        uint64_t first = page, count = 0;
        for (; balloon_pages_hold(pages, page) && pages->count > balloon->wanted &&
               count < RANGE_PAGES_MAX;
             count++) {
            balloon_pages_move(pages, page++, false);
        }
        if (count > 0) {
            put_le64(message + RANGES_AT + 8 * ranges++, first | count << 40);
            page--;
        }
    }
    put_le32(message + 12, (uint32_t)ranges);
    tell_size(balloon);
    balloon->state = DEFLATING;
    send(balloon, DEFLATE, message, (uint32_t)(RANGES_AT + 8 * ranges));
}

/* Sends an inflate or deflate request if the balloon differs from the ordered size. */
static void speak(struct vmbus_channel *channel)
{
    struct balloon *balloon = (struct balloon *)channel;
    uint32_t count = balloon->pages.count;
    if (balloon->state != READY || !balloon->is_asked) {
        return;
    }
    if (count > balloon->wanted && allows(balloon, count - balloon->wanted)) {
        deflate(balloon);
        return;
    }
    balloon->is_asked = false;
    if (count < balloon->wanted && balloon->rests == 0 && allows(balloon, 0)) {
        balloon->state = INFLATING;
        send_number(balloon, INFLATE, balloon->wanted - count);
    }
}

/* ---- from the guest ---- */

/* Adds the pages of an inflate response to the balloon. Returns false if the packet is invalid
 * or must wait (M2). After 4 reserved bytes, 1 bit says whether more responses follow, and 31
 * bits count the ranges. */
static bool take_pages(struct balloon *balloon, const struct vmbus_packet *packet)
{
    struct balloon_pages *pages = &balloon->pages;
    const uint8_t *ranges = packet->payload + RANGES_AT;
    uint32_t word = get_le32(packet->payload + 12), before = pages->count;
    uint64_t total = 0;
    if (word >> 1 > (packet->payload_bytes - RANGES_AT) / 8) {
        return vmbus_fail(&balloon->channel, VMBUS_BAD_LENGTH);
    }

    /* All ranges are checked before any page moves. A range has its first page in the low 40 bits,
     * and its number of pages above them. */
    for (size_t i = 0; i < word >> 1; i++) {
        uint64_t range = get_le64(ranges + 8 * i), first = range << 24 >> 24;
        total += range >> 40;
        if (total > pages->ram_pages - 1 - before ||
            !guest_mmu_is_ram(pages->memory, (struct gpa){first * PAGE_BYTES},
                              (range >> 40) * PAGE_BYTES)) {
            return vmbus_fail(&balloon->channel, VMBUS_BAD_PAGE);
        }
    }

    if (!allows(balloon, 0)) {
        return false; /* M2 */
    }

    for (size_t i = 0; i < word >> 1; i++) {
        uint64_t range = get_le64(ranges + 8 * i);
        for (uint32_t page = 0; page < range >> 40; page++) {
            balloon_pages_move(pages, (uint32_t)range + page, true);
        }
    }
    tell_size(balloon);

    if ((word & 1) == 0) {
        balloon->state = READY;
        balloon->rests = word == 0 ? RESTS : 0;
    }
    return true;
}

/* Reports the guest's spare memory to the host. The guest's committed pages include its balloon
 * and its own floor. */
static void take_status(const struct balloon *balloon, const uint8_t *message)
{
    const struct balloon_pages *pages = &balloon->pages;
    uint64_t available = get_le64(message + 8), committed = get_le64(message + 16);
    uint64_t spare = committed < pages->ram_pages ? pages->ram_pages - committed : 0;
    pages->host.reported(pages->host.context, spare < available ? spare : available);
}

/* Handles a dynamic memory message from the guest. Fails the channel and returns false if it is
 * malformed or unexpected. */
static bool take(struct vmbus_channel *channel, const struct vmbus_packet *packet)
{
    struct balloon *balloon = (struct balloon *)channel;
    uint32_t type = packet->payload_bytes > 0 ? get_le16(packet->payload) : 0;
    if (packet->payload_bytes < (type == STATUS_REPORT ? 24 : type == DEFLATE_RESPONSE ? 8 : 16)) {
        return vmbus_fail(channel, VMBUS_BAD_LENGTH);
    }
    if (type == VERSION_REQUEST && balloon->state == SILENT) {
        balloon->state = get_le32(packet->payload + 8) == VERSION_2_0 ? HAS_VERSION : SILENT;
        send_number(balloon, VERSION_RESPONSE, balloon->state == HAS_VERSION);
    } else if (type == CAPABILITIES && balloon->state == HAS_VERSION) {
        /* bit 0: ballooning is supported */
        balloon->state = (packet->payload[8] & 1) != 0 ? READY : HAS_VERSION;
        send_number(balloon, CAPABILITIES_RESPONSE, balloon->state == READY);
    } else if (type == STATUS_REPORT && balloon->state >= READY) {
        take_status(balloon, packet->payload);
    } else if (type == INFLATE_RESPONSE && balloon->state == INFLATING) {
        return take_pages(balloon, packet);
    } else if (type == DEFLATE_RESPONSE && balloon->state == DEFLATING) {
        balloon->state = READY;
    } else {
        return vmbus_fail(channel, VMBUS_BAD_REQUEST);
    }
    return true;
}

/* ---- the device ---- */

static uint32_t room(const struct vmbus_channel *channel)
{
    (void)channel;
    return PACKET_ROOM(MESSAGE_BYTES);
}

/* Resets the protocol state when the channel closes, and returns all ballooned pages to the guest
 * once the host allows it. */
static void closed(struct vmbus_channel *channel, bool in_order)
{
    struct balloon *balloon = (struct balloon *)channel;
    (void)in_order;
    balloon->state = SILENT;
    balloon_pages_reset(&balloon->pages);
}

static void catch_up(struct vmbus_channel *channel, bool was_loaded)
{
    (void)was_loaded;
    (void)balloon_pages_settle(&((struct balloon *)channel)->pages);
}

static bool has_driver(const struct vmbus_channel *channel)
{
    return ((const struct balloon *)channel)->state >= READY;
}

static void save(const struct vmbus_channel *channel, struct state_writer *writer)
{
    const struct balloon *balloon = (const struct balloon *)channel;
    state_put_u8(writer, (uint8_t)balloon->state);
    state_put_u8(writer, balloon->pages.was_reset);
    balloon_pages_save(&balloon->pages, writer);
}

static void load(struct vmbus_channel *channel, struct state_reader *reader)
{
    struct balloon *balloon = (struct balloon *)channel;
    uint8_t state = state_get_u8(reader);
    balloon->state = state <= DEFLATING ? (enum balloon_state)state : SILENT;
    balloon->pages.was_reset = state_get_u8(reader) != 0;
    balloon_pages_load(&balloon->pages, reader);
    reader->failed |= state > DEFLATING || balloon->pages.count == balloon->pages.ram_pages;
}

static void release(struct vmbus_channel *channel)
{
    balloon_pages_close(&((struct balloon *)channel)->pages);
}

const struct vmbus_kind vmbus_balloon_kind = {
    .name = "dynamic memory",
    .type = {0x525074dc, 0x8985, 0x46e2, {0x80, 0x57, 0xa3, 0x07, 0xdc, 0x18, 0xa5, 0x02}},
    .bytes = sizeof(struct balloon),
    .room = room,
    .speak = speak,
    .take = take,
    .closed = closed,
    .catch_up = catch_up,
    .has_driver = has_driver,
    .save = save,
    .load = load,
    .release = release,
};
