/* cpu/vmbus/messages.c - the messages by which a guest finds, opens and closes channels.
 *
 * Each begins with its type and 4 bytes of padding. Most go on with the number of a channel. */
#include "cpu/little_endian.h"
#include "cpu/vmbus/ring.h"

#include <string.h>

#define VERSION_3_0 0x30000u
#define FAILURE     UINT32_C(0xc0000001)
#define OFFER_BYTES 196u

/* The connections for bus messages. Drivers use LATER_CONNECTION to ask for version 5.0 or
 * later. */
enum { CONNECTION = 1, LATER_CONNECTION = 4 };

enum message_type {
    OFFER = 1,
    RESCIND = 2,
    REQUEST_OFFERS = 3,
    ALL_OFFERED = 4,
    OPEN = 5,
    OPEN_RESULT = 6,
    CLOSE = 7,
    GPADL_HEADER = 8,
    GPADL_BODY = 9,
    GPADL_CREATED = 10,
    GPADL_TEARDOWN = 11,
    GPADL_TORN_DOWN = 12,
    RELEASED = 13,
    CONTACT = 14,
    VERSION_RESPONSE = 15,
    UNLOAD = 16,
    UNLOAD_RESPONSE = 17,
    MESSAGE_TYPES
};

struct message {
    struct vmbus *bus;
    struct vmbus_channel *channel; /* The channel that the message names, or NULL. */
    const uint8_t *bytes;
    uint32_t length;
};

/* Reports a fault of the bus itself to the parent. */
static void complain(const struct vmbus *bus, enum vmbus_fault fault)
{
    bus->with.host.tell(bus->with.host.context,
                        &(struct vmbus_news){.event = VMBUS_FAILED, .fault = fault});
}

static void post(const struct vmbus *bus, const uint8_t *message, uint32_t bytes)
{
    if (!bus->with.host.post(bus->with.host.context, bus->processor, message, bytes)) {
        complain(bus, VMBUS_NOT_READ);
    }
}

/* Posts a message of three words, which is enough for every message but an offer. */
static void answer(const struct vmbus *bus, enum message_type type, uint32_t first, uint32_t second,
                   uint32_t third)
{
    uint8_t message[20] = {(uint8_t)type};
    put_le32(message + 8, first);
    put_le32(message + 12, second);
    put_le32(message + 16, third);
    post(bus, message, sizeof message);
}

/* ---- channels ---- */

/* Sets the channel's state. If the channel was open, notifies its device and the parent. */
static void leave_open(struct vmbus_channel *channel, enum channel_state state, bool in_order)
{
    bool was_open = channel->state == CHANNEL_OPEN;
    channel->state = state;
    if (was_open) {
        channel->kind->closed(channel, in_order);
        vmbus_tell(channel, VMBUS_CLOSED, VMBUS_NO_FAULT);
    }
}

bool vmbus_fail(struct vmbus_channel *channel, enum vmbus_fault fault)
{
    if (channel->state != CHANNEL_RESCINDED) {
        vmbus_tell(channel, VMBUS_FAILED, fault);
        leave_open(channel, CHANNEL_RESCINDED, false);
        answer(channel->bus, RESCIND, channel->id, 0, 0);
    }
    return false;
}

/* Opens a channel. After the channel's ID, the message has an ID for the answer, the GPADL, the
 * processor, and the page where the rings divide. */
static void on_open(const struct message *message)
{
    struct vmbus_channel *channel = message->channel;
    bool opens = channel->state == CHANNEL_OFFERED;
    if (opens) {
        channel->rings = get_le32(message->bytes + 16);
        channel->processor = get_le32(message->bytes + 20);
        channel->split = get_le32(message->bytes + 24);
        opens = vmbus_can_open(channel);
    }
    answer(message->bus, OPEN_RESULT, channel->id, get_le32(message->bytes + 12),
           opens ? 0 : FAILURE);
    if (!opens) {
        (void)vmbus_fail(channel, VMBUS_BAD_MESSAGE);
        return;
    }
    channel->state = CHANNEL_OPEN;
    vmbus_tell(channel, VMBUS_OPENED, VMBUS_NO_FAULT);
    ring_serve(channel);
}

static void on_close(const struct message *message)
{
    if (message->channel->state == CHANNEL_OPEN) {
        leave_open(message->channel, CHANNEL_OFFERED, true);
    }
}

static void drop_gpadls(struct vmbus_channel *channel)
{
    for (uint32_t i = 0; i < VMBUS_GPADLS_MAX; i++) {
        gpadl_close(&channel->gpadls[i]);
    }
}

static void on_released(const struct message *message)
{
    /* Only a rescinded channel may be released. */
    (void)vmbus_fail(message->channel, VMBUS_BAD_MESSAGE);
    drop_gpadls(message->channel);
}

/* ---- GPADLs ---- */

/* Returns the channel's GPADL with this handle, or NULL. Handle 0 finds a free slot. */
static struct gpadl *slot_of(struct vmbus_channel *channel, uint32_t handle)
{
    for (uint32_t i = 0; i < VMBUS_GPADLS_MAX; i++) {
        if (channel->gpadls[i].handle == handle) {
            return &channel->gpadls[i];
        }
    }
    return NULL;
}

/* Returns the channel that has this GPADL, or NULL. Handles are unique across the bus. */
static struct vmbus_channel *owner_of(const struct vmbus *bus, uint32_t handle)
{
    for (uint32_t i = 0; handle != 0 && i < bus->channel_count; i++) {
        if (slot_of(bus->channels[i], handle) != NULL) {
            return bus->channels[i];
        }
    }
    return NULL;
}

static void refuse_gpadl(struct vmbus_channel *channel, uint32_t handle, enum vmbus_fault fault)
{
    answer(channel->bus, GPADL_CREATED, channel->id, handle, FAILURE);
    (void)vmbus_fail(channel, fault);
}

/* Adds page numbers to a GPADL, and confirms the GPADL once it is complete. Surplus bytes are
 * ignored. */
static void add_pages(struct vmbus_channel *channel, struct gpadl *gpadl, const uint8_t *numbers,
                      uint32_t bytes)
{
    uint32_t handle = gpadl->handle;
    uint32_t count = bytes / 8 < gpadl_missing(gpadl) ? bytes / 8 : gpadl_missing(gpadl);
    if (!gpadl_add(gpadl, channel->bus->with.memory, numbers, count)) {
        gpadl_close(gpadl);
        refuse_gpadl(channel, handle, VMBUS_BAD_PAGE);
    } else if (gpadl_missing(gpadl) == 0) {
        answer(channel->bus, GPADL_CREATED, channel->id, handle, 0);
    }
}

/* Starts a GPADL. After the channel's ID, the message has the handle, the length of all ranges
 * (2 bytes), their count (2), and the first range, as in a packet. Only a single page-aligned
 * range is accepted, which is what drivers send. */
static void on_gpadl_header(const struct message *message)
{
    struct vmbus_channel *channel = message->channel;
    const uint8_t *bytes = message->bytes;
    uint32_t handle = get_le32(bytes + 12), size = get_le32(bytes + 20);
    uint64_t pages = ((uint64_t)size + PAGE_BYTES - 1) / PAGE_BYTES;
    struct gpadl *gpadl = slot_of(channel, 0);
    if (channel->state == CHANNEL_RESCINDED || gpadl == NULL ||
        owner_of(message->bus, handle) != NULL || get_le16(bytes + 16) != 8 + 8 * pages ||
        get_le16(bytes + 18) != 1 || get_le32(bytes + 24) != 0 ||
        !gpadl_begin(gpadl, handle, size)) {
        refuse_gpadl(channel, handle, VMBUS_BAD_GPADL);
        return;
    }
    add_pages(channel, gpadl, bytes + 28, message->length - 28);
}

/* Continues a GPADL. The message has a number that no driver sets, the handle, and more pages. */
static void on_gpadl_body(const struct message *message)
{
    uint32_t handle = get_le32(message->bytes + 12);
    struct vmbus_channel *channel = owner_of(message->bus, handle);
    if (channel == NULL) {
        complain(message->bus, VMBUS_BAD_GPADL);
    } else if (gpadl_missing(slot_of(channel, handle)) == 0) {
        (void)vmbus_fail(channel, VMBUS_BAD_GPADL);
    } else {
        add_pages(channel, slot_of(channel, handle), message->bytes + 16, message->length - 16);
    }
}

static void on_gpadl_teardown(const struct message *message)
{
    struct vmbus_channel *channel = message->channel;
    uint32_t handle = get_le32(message->bytes + 12);
    struct gpadl *gpadl = handle != 0 ? slot_of(channel, handle) : NULL;
    if (gpadl == NULL || (channel->state == CHANNEL_OPEN && channel->rings == handle)) {
        (void)vmbus_fail(channel, VMBUS_BAD_GPADL);
    }
    if (gpadl != NULL) {
        gpadl_close(gpadl);
    }
    answer(message->bus, GPADL_TORN_DOWN, handle, 0, 0);
}

/* ---- the connection ---- */

static void disconnect(struct vmbus *bus)
{
    bus->is_connected = false;
    for (uint32_t i = 0; i < bus->channel_count; i++) {
        leave_open(bus->channels[i], CHANNEL_OFFERED, false);
        drop_gpadls(bus->channels[i]);
    }
}

/* Connects the bus. The message names a version and the processor for messages. A guest tries
 * its versions from the newest down. */
static void on_contact(const struct message *message)
{
    struct vmbus *bus = message->bus;
    if (get_le32(message->bytes + 12) >= bus->with.processors) {
        complain(bus, VMBUS_BAD_MESSAGE);
        return;
    }
    disconnect(bus);
    bus->processor = get_le32(message->bytes + 12);
    bus->is_connected = get_le32(message->bytes + 8) == VERSION_3_0;
    answer(bus, VERSION_RESPONSE, bus->is_connected, CONNECTION, 0);
}

static void on_unload(const struct message *message)
{
    disconnect(message->bus);
    answer(message->bus, UNLOAD_RESPONSE, 0, 0, 0);
}

/* Offers a channel. The instance GUID is the same on every host. Its bytes 4 and 5 are an IDE
 * disk's target. */
static void offer(const struct vmbus_channel *channel)
{
    const struct vmbus_guid *type = &channel->kind->type;
    uint8_t message[OFFER_BYTES] = {OFFER};
    put_le32(message + 8, type->first);
    put_le16(message + 12, type->second);
    put_le16(message + 14, type->third);
    memcpy(message + 16, type->rest, sizeof type->rest);
    put_le32(message + 24, channel->number);
    put_le16(message + 30, (uint16_t)channel->device);
    memcpy(message + 32, type->rest, sizeof type->rest);
    put_le32(message + 184, channel->id);
    put_le16(message + 190, 1); /* a dedicated interrupt: each signal is a hypercall */
    put_le32(message + 192, VMBUS_FIRST_CONNECTION + channel->id);
    post(channel->bus, message, sizeof message);
}

static void on_request_offers(const struct message *message)
{
    for (uint32_t i = 0; i < message->bus->channel_count; i++) {
        if (message->bus->channels[i]->state != CHANNEL_RESCINDED) {
            offer(message->bus->channels[i]);
        }
    }
    answer(message->bus, ALL_OFFERED, 0, 0, 0);
}

bool vmbus_message(struct vmbus *bus, uint32_t connection, const uint8_t *message, uint32_t bytes)
{
    static const struct {
        void (*take)(const struct message *message);
        uint32_t bytes_min;
        bool names_channel;
    } rows[MESSAGE_TYPES] = {
        [REQUEST_OFFERS] = {on_request_offers, 8, false},
        [OPEN] = {on_open, 28, true},
        [CLOSE] = {on_close, 12, true},
        [GPADL_HEADER] = {on_gpadl_header, 28, true},
        [GPADL_BODY] = {on_gpadl_body, 16, false},
        [GPADL_TEARDOWN] = {on_gpadl_teardown, 16, true},
        [RELEASED] = {on_released, 12, true},
        [CONTACT] = {on_contact, 16, false},
        [UNLOAD] = {on_unload, 8, false},
    };

    if (connection != CONNECTION && connection != LATER_CONNECTION) {
        return false;
    }

    uint32_t type = bytes >= 8 ? get_le32(message) : 0;
    uint32_t index = bytes >= 12 ? get_le32(message + 8) - 1 : UINT32_MAX;
    struct vmbus_channel *channel = index < bus->channel_count ? bus->channels[index] : NULL;
    if (type >= MESSAGE_TYPES || rows[type].take == NULL || bytes < rows[type].bytes_min ||
        (rows[type].names_channel && channel == NULL) || (!bus->is_connected && type != CONTACT)) {
        complain(bus, VMBUS_BAD_MESSAGE);
    } else {
        rows[type].take(&(struct message){bus, channel, message, bytes});
    }
    return true;
}
