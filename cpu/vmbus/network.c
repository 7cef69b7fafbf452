/* cpu/vmbus/network.c - the synthetic network adapter: RNDIS inside version 2 of NVSP.
 *
 *     guest ── a section of the send buffer, then listed pages ──► RNDIS messages ──► frames
 *           ◄─ a section of the receive buffer ◄── a frame, or the answer to a control message
 *
 *  N1. A receive section is the guest's until it completes the packet that named it.
 *  N2. Frames leave some sections free, so that a control message never has to wait for one.
 *
 * Nothing is offloaded, and the guest cannot change its address. The formats are those of Linux's
 * drivers/net/hyperv/hyperv_net.h. Nearly all fields are words of 4 bytes, and are counted so. */
#include "cpu/little_endian.h"
#include "cpu/vmbus/ring.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define NVSP_VERSION_2     0x30002u
#define NVSP_BYTES         40u
#define SEND_SECTION_BYTES 6144u
#define NO_SECTION         UINT32_MAX
#define SECTIONS_MAX       512u
#define SPARE_SECTIONS     4u
#define ETHERNET_BYTES     18u /* header and a VLAN tag */
#define RNDIS_PACKET_BYTES 44u
#define RNDIS_ROOM         256u /* for what precedes a frame, or for a control message */
#define OFFLOAD_BYTES      112u
/* The size limit of one transmission. It allows for a guest that raises its MTU beyond the
 * adapter's, whose long frames are then dropped. */
#define SENT_BYTES_MAX (SEND_SECTION_BYTES + RNDIS_ROOM + UINT16_MAX)
#define TRANSFER_ROOM  PACKET_ROOM(16u + NVSP_BYTES)

enum nvsp_type {
    NVSP_INIT = 1,
    NVSP_NDIS_VERSION = 100,
    NVSP_RECEIVE_BUFFER = 101,
    NVSP_REVOKE_RECEIVE_BUFFER = 103,
    NVSP_SEND_BUFFER = 104,
    NVSP_REVOKE_SEND_BUFFER = 106,
    NVSP_RNDIS = 107,
    NVSP_NDIS_CONFIG = 125
};
enum { NVSP_SUCCESS = 1, NVSP_FAILURE = 2 };
enum { DATA_CHANNEL, CONTROL_CHANNEL };

enum rndis_type {
    RNDIS_PACKET = 1,
    RNDIS_INITIALIZE = 2,
    RNDIS_HALT = 3,
    RNDIS_QUERY = 4,
    RNDIS_SET = 5,
    RNDIS_INDICATE = 7,
    RNDIS_KEEP_ALIVE = 8
};
#define RNDIS_COMPLETION    UINT32_C(0x80000000)
#define RNDIS_NOT_SUPPORTED UINT32_C(0xc00000bb)
#define RNDIS_MEDIA_CONNECT UINT32_C(0x4001000b)

#define OID_FRAME_BYTES_MAX      UINT32_C(0x00010106)
#define OID_PACKET_FILTER        UINT32_C(0x0001010e)
#define OID_MEDIA_STATUS         UINT32_C(0x00010114)
#define OID_PERMANENT_ADDRESS    UINT32_C(0x01010101)
#define OID_CURRENT_ADDRESS      UINT32_C(0x01010102)
#define OID_OFFLOAD_PARAMETERS   UINT32_C(0xfc01020c)
#define OID_OFFLOAD_CAPABILITIES UINT32_C(0xfc01020d)

enum { DIRECTED = 1, MULTICAST = 2 | 4, BROADCAST = 8, PROMISCUOUS = 0x20 };
enum { INFO_CHECKSUM = 0, INFO_VLAN = 6, INFO_BYTES = 16 };

struct adapter {
    struct vmbus_channel channel;
    uint8_t mac[6];
    uint32_t mtu;
    uint8_t *sent; /* A private copy of the RNDIS messages of one NVSP message. */
    bool must_announce;

    uint32_t filter;
    uint32_t send_buffer, receive_buffer; /* handles of GPADLs, or 0 */
    uint16_t receive_buffer_id;
    /* A bit for each receive section that the guest holds (N1). */
    uint64_t lent[SECTIONS_MAX / 64];
};

static uint32_t word(const uint8_t *message, size_t number)
{
    return get_le32(message + 4 * number);
}

static void put_words(uint8_t *message, const uint32_t *words, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        put_le32(message + 4 * i, words[i]);
    }
}

#define PUT_WORDS(message, ...)                                                                    \
    put_words(message, (const uint32_t[]){__VA_ARGS__}, sizeof((const uint32_t[]){__VA_ARGS__}) / 4)

static uint32_t section_bytes(const struct adapter *adapter)
{
    return (RNDIS_ROOM + adapter->mtu + ETHERNET_BYTES + 63) / 64 * 64;
}

void vmbus_add_nic(struct vmbus *bus, uint32_t nic, const uint8_t mac[6], uint32_t mtu)
{
    struct adapter *adapter = vmbus_add(bus, VMBUS_NETWORK, nic);
    memcpy(adapter->mac, mac, sizeof adapter->mac);
    adapter->mtu = mtu;
    adapter->sent = checked_malloc(SENT_BYTES_MAX);
}

/* ---- to the guest ---- */

static uint32_t section_count(const struct adapter *adapter)
{
    const struct gpadl *buffer = vmbus_gpadl(&adapter->channel, adapter->receive_buffer);
    uint32_t count = buffer != NULL ? buffer->bytes / section_bytes(adapter) : 0;
    return count < SECTIONS_MAX ? count : SECTIONS_MAX;
}

/* Returns the lowest free receive section, or SECTIONS_MAX. Reusing low sections dirties fewer
 * pages during a migration. */
static uint32_t first_free_section(const struct adapter *adapter)
{
    for (uint32_t i = 0; i < SECTIONS_MAX / 64; i++) {
        if (~adapter->lent[i] != 0) {
            return 64 * i + (uint32_t)__builtin_ctzll(~adapter->lent[i]);
        }
    }
    return SECTIONS_MAX;
}

/* Sends `head` and then `frame` as an RNDIS message in a receive section. Returns false if no
 * section is free or the channel failed. */
static bool lend(struct adapter *adapter, const uint8_t *head, const uint8_t *frame,
                 uint32_t frame_bytes)
{
    struct vmbus_channel *channel = &adapter->channel;
    const struct gpadl *buffer = vmbus_gpadl(channel, adapter->receive_buffer);
    uint32_t section = first_free_section(adapter), at = section * section_bytes(adapter);
    uint32_t bytes = word(head, 1), head_bytes = bytes - frame_bytes;
    bool is_answer = (word(head, 0) & RNDIS_COMPLETION) != 0;
    uint8_t header[16], message[NVSP_BYTES] = {0};
    SIM_ASSERT(bytes <= section_bytes(adapter));
    if (section + (is_answer ? 0 : SPARE_SECTIONS) >= section_count(adapter)) { /* N2 */
        return false;
    }
    if (!gpadl_write(buffer, channel->bus->with.memory, at, head, head_bytes) ||
        !gpadl_write(buffer, channel->bus->with.memory, at + head_bytes, frame, frame_bytes)) {
        return vmbus_fail(channel, VMBUS_BAD_PAGE);
    }
    adapter->lent[section / 64] |= UINT64_C(1) << section % 64;
    PUT_WORDS(header, adapter->receive_buffer_id, 1, bytes, at); /* one range */
    PUT_WORDS(message, NVSP_RNDIS, frame != NULL ? DATA_CHANNEL : CONTROL_CHANNEL, NO_SECTION);
    ring_send(channel, &(struct vmbus_packet){.type = PACKET_TRANSFER_PAGES,
                                              .wants_completion = true,
                                              .id = section,
                                              .header = header,
                                              .header_bytes = sizeof header,
                                              .payload = message,
                                              .payload_bytes = sizeof message});
    return true;
}

static bool passes_filter(const struct adapter *adapter, const uint8_t *destination)
{
    static const uint8_t everybody[6] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff};
    uint32_t kind = memcmp(destination, adapter->mac, 6) == 0 ? DIRECTED
                    : memcmp(destination, everybody, 6) == 0  ? BROADCAST
                    : (destination[0] & 1) != 0               ? MULTICAST
                                                              : 0;
    return (adapter->filter & (kind | PROMISCUOUS)) != 0;
}

/* Offsets count from the third word. Linux logs an error for a packet without per-packet
 * information, so each packet says that no checksum was verified. */
bool vmbus_receive(struct vmbus *bus, uint32_t nic, const uint8_t *frame, uint32_t bytes)
{
    struct adapter *adapter = vmbus_find(bus, VMBUS_NETWORK, nic);
    uint8_t head[RNDIS_PACKET_BYTES + INFO_BYTES] = {0};
    SIM_ASSERT(adapter != NULL);
    if (bytes < 6 || bytes > adapter->mtu + ETHERNET_BYTES || !passes_filter(adapter, frame) ||
        !ring_has_room(&adapter->channel, TRANSFER_ROOM)) {
        return false;
    }
    PUT_WORDS(head, RNDIS_PACKET, (uint32_t)sizeof head + bytes, sizeof head - 8, bytes, 0, 0, 0,
              RNDIS_PACKET_BYTES - 8, INFO_BYTES);
    PUT_WORDS(head + RNDIS_PACKET_BYTES, INFO_BYTES, INFO_CHECKSUM, INFO_BYTES - 4);
    return lend(adapter, head, frame, bytes);
}

/* Sends a pending "media connect" indication. On a link that is already up, Linux responds by
 * announcing its addresses. */
static void speak(struct vmbus_channel *channel)
{
    struct adapter *adapter = (struct adapter *)channel;
    uint8_t message[20] = {0};
    PUT_WORDS(message, RNDIS_INDICATE, sizeof message, RNDIS_MEDIA_CONNECT);
    adapter->must_announce = adapter->must_announce && !lend(adapter, message, NULL, 0);
}

/* ---- RNDIS; a message begins with its type and its length ---- */

/* Returns whether the range given by an offset word and a length word is inside the message. */
static bool lies_within(const uint8_t *message, size_t offset_word, size_t length_word)
{
    return UINT64_C(8) + word(message, offset_word) + word(message, length_word) <=
           word(message, 1);
}

/* Returns the 802.1Q tag that the information of a packet holds, or 0. An entry is its length, its
 * type and the offset of its value. */
static uint16_t vlan_tag(const uint8_t *message)
{
    const uint8_t *entry = message + 8 + word(message, 7);
    for (uint32_t left = word(message, 8);
         left >= INFO_BYTES && word(entry, 0) >= INFO_BYTES && word(entry, 0) <= left;
         left -= word(entry, 0), entry += word(entry, 0)) {
        if (word(entry, 1) == INFO_VLAN && word(entry, 2) <= word(entry, 0) - 4) {
            uint32_t value = get_le32(entry + word(entry, 2)); /* priority 3 bits, 1, VLAN 12 */
            return (uint16_t)(value << 13 | (value >> 4 & 0xfff));
        }
    }
    return 0;
}

/* Sends the Ethernet frame of a guest's RNDIS packet, inserting any VLAN tag in place; a frame over
 * the MTU is silently dropped. Fails the channel and returns false if the packet is malformed. */
static bool transmit(struct adapter *adapter, uint8_t *message)
{
    struct vmbus *bus = adapter->channel.bus;
    if (word(message, 1) < RNDIS_PACKET_BYTES || !lies_within(message, 2, 3) ||
        !lies_within(message, 7, 8) || word(message, 2) < RNDIS_PACKET_BYTES - 8 ||
        word(message, 3) < ETHERNET_BYTES - 4) {
        return vmbus_fail(&adapter->channel, VMBUS_BAD_LENGTH);
    }
    uint8_t *frame = message + 8 + word(message, 2);
    uint32_t bytes = word(message, 3);
    uint16_t tag = vlan_tag(message);
    if (tag != 0) {
        const uint8_t field[4] = {0x81, 0x00, (uint8_t)(tag >> 8), (uint8_t)tag};
        frame = memmove(frame - sizeof field, frame, 12);
        memcpy(frame + 12, field, sizeof field);
        bytes += sizeof field;
    }
    if (bytes <= adapter->mtu + ETHERNET_BYTES) {
        bus->has_output = true;
        bus->with.ports->send(bus->with.context, adapter->channel.number, frame, bytes);
    }
    return true;
}

/* Writes the value of an OID and returns its length, or returns 0 if the OID is unknown. */
static uint32_t query(const struct adapter *adapter, uint32_t oid, uint8_t *value)
{
    switch (oid) {
    case OID_FRAME_BYTES_MAX:
        put_le32(value, adapter->mtu);
        return 4;
    case OID_MEDIA_STATUS: /* 0: connected */
        return 4;
    case OID_PERMANENT_ADDRESS:
    case OID_CURRENT_ADDRESS:
        memcpy(value, adapter->mac, sizeof adapter->mac);
        return sizeof adapter->mac;
    case OID_OFFLOAD_CAPABILITIES: /* the object's type, revision and size; Linux insists on it */
        put_le32(value, 0xa7 | 1 << 8 | OFFLOAD_BYTES << 16);
        return OFFLOAD_BYTES;
    default:
        return 0;
    }
}

/* Handles an RNDIS control request. The third word is its ID. A query or a set continues with an
 * OID and a value's length and offset. The answer has the ID and a status. */
static bool control(struct adapter *adapter, const uint8_t *message)
{
    uint8_t answer[RNDIS_ROOM] = {0};
    uint32_t type = word(message, 0), bytes = 16;
    bool is_known = true;

    if ((type == RNDIS_QUERY || type == RNDIS_SET) &&
        (word(message, 1) < 28 || !lies_within(message, 5, 4))) {
        return vmbus_fail(&adapter->channel, VMBUS_BAD_LENGTH);
    }
    if (type == RNDIS_HALT) {
        adapter->filter = 0;
        return true;
    }

    if (type == RNDIS_INITIALIZE) {
        /* Version 1.0, connectionless Ethernet, 8 packets in a message, each aligned to 2^3. */
        PUT_WORDS(answer + 16, 1, 0, 1, 0, 8, SENT_BYTES_MAX, 3);
        bytes = 52;
    } else if (type == RNDIS_QUERY) {
        uint32_t length = query(adapter, word(message, 3), answer + 24);
        PUT_WORDS(answer + 16, length, 16);
        bytes = 24 + length;
        is_known = length > 0;
    } else if (type == RNDIS_SET && word(message, 3) == OID_PACKET_FILTER &&
               word(message, 4) >= 4) {
        adapter->filter = get_le32(message + 8 + word(message, 5));
    } else if (type == RNDIS_SET) {
        is_known = word(message, 3) == OID_OFFLOAD_PARAMETERS;
    } else if (type != RNDIS_KEEP_ALIVE) {
        return vmbus_fail(&adapter->channel, VMBUS_BAD_REQUEST);
    }

    PUT_WORDS(answer, type | RNDIS_COMPLETION, bytes, word(message, 2),
              is_known ? 0 : RNDIS_NOT_SUPPORTED);
    return lend(adapter, answer, NULL, 0) || vmbus_fail(&adapter->channel, VMBUS_NOT_READ);
}

/* Copies a packet's send section and listed pages into `adapter->sent`. The NVSP message names a
 * channel, the section, and the bytes used in the section. */
static bool gather(struct adapter *adapter, const struct vmbus_packet *packet, uint32_t *bytes)
{
    struct vmbus_channel *channel = &adapter->channel;
    struct guest_mmu *memory = channel->bus->with.memory;
    const struct gpadl *buffer = vmbus_gpadl(channel, adapter->send_buffer);
    struct packet_buffer listed;
    uint64_t section = word(packet->payload, 2);
    *bytes = section != NO_SECTION ? word(packet->payload, 3) : 0;
    if (!packet_buffer(channel, packet, &listed)) {
        return false;
    }
    if (*bytes > SEND_SECTION_BYTES || listed.bytes > SENT_BYTES_MAX - *bytes) {
        return vmbus_fail(channel, VMBUS_BAD_LENGTH);
    }
    if (section != NO_SECTION &&
        (buffer == NULL ||
         !gpadl_read(buffer, memory, section * SEND_SECTION_BYTES, adapter->sent, *bytes))) {
        return vmbus_fail(channel, VMBUS_BAD_INDEX);
    }
    for (uint32_t i = 0; i < listed.count; *bytes += listed.pieces[i++].bytes) {
        (void)!guest_mmu_dma_read(memory, listed.pieces[i].gpa, adapter->sent + *bytes,
                                  listed.pieces[i].bytes);
    }
    return true;
}

/* Handles the RNDIS content of a packet: any number of frames, or a single control message. */
static bool take_rndis(struct adapter *adapter, const struct vmbus_packet *packet)
{
    uint32_t total = 0;
    if (!gather(adapter, packet, &total)) {
        return false;
    }
    for (uint32_t at = 0, bytes = 0; at < total; at += bytes) {
        uint8_t *message = adapter->sent + at;
        bytes = total - at >= 12 ? word(message, 1) : 0;
        bool is_frame = bytes > 0 && word(message, 0) == RNDIS_PACKET;
        if (bytes < 12 || bytes > total - at || (!is_frame && bytes != total)) {
            return vmbus_fail(&adapter->channel, VMBUS_BAD_LENGTH);
        }
        if (is_frame ? !transmit(adapter, message) : !control(adapter, message)) {
            return false;
        }
    }
    return true;
}

/* ---- NVSP; the type of an answer is that of its request, plus one ---- */

/* Frees a receive section that the guest has completed (N1). */
static bool take_back(struct adapter *adapter, uint64_t section)
{
    uint64_t bit = UINT64_C(1) << section % 64;
    if (section >= SECTIONS_MAX || (adapter->lent[section / 64] & bit) == 0) {
        return vmbus_fail(&adapter->channel, VMBUS_BAD_INDEX);
    }
    adapter->lent[section / 64] ^= bit;
    return true;
}

/* Handles an NVSP request. `answer` points to the second word of the answer. */
static bool take_request(struct adapter *adapter, const struct vmbus_packet *packet,
                         uint8_t *answer)
{
    struct vmbus_channel *channel = &adapter->channel;
    uint32_t first = word(packet->payload, 1), second = word(packet->payload, 2);
    switch (word(packet->payload, 0)) {
    case NVSP_INIT: /* the lowest and the highest version */
        PUT_WORDS(answer, NVSP_VERSION_2, PACKET_PIECES_MAX,
                  first <= NVSP_VERSION_2 && NVSP_VERSION_2 <= second ? NVSP_SUCCESS
                                                                      : NVSP_FAILURE);
        return true;
    case NVSP_NDIS_VERSION:
    case NVSP_NDIS_CONFIG:
        return true;
    case NVSP_RECEIVE_BUFFER: /* one area of equal sections, from offset 0 on */
        adapter->receive_buffer = first;
        adapter->receive_buffer_id = (uint16_t)second;
        PUT_WORDS(answer, NVSP_SUCCESS, 1, 0, section_bytes(adapter), section_count(adapter),
                  section_bytes(adapter) * section_count(adapter));
        return section_count(adapter) > 0 || vmbus_fail(channel, VMBUS_BAD_GPADL);
    case NVSP_REVOKE_RECEIVE_BUFFER:
        adapter->receive_buffer = 0;
        return true;
    case NVSP_SEND_BUFFER:
        adapter->send_buffer = first;
        PUT_WORDS(answer, NVSP_SUCCESS, SEND_SECTION_BYTES);
        return vmbus_gpadl(channel, first) != NULL || vmbus_fail(channel, VMBUS_BAD_GPADL);
    case NVSP_REVOKE_SEND_BUFFER:
        adapter->send_buffer = 0;
        return true;
    case NVSP_RNDIS:
        PUT_WORDS(answer, NVSP_SUCCESS);
        return take_rndis(adapter, packet);
    default:
        return vmbus_fail(channel, VMBUS_BAD_REQUEST);
    }
}

/* Handles an NVSP request or a completion from the guest, and answers a request if it asks for
 * that. Returns false to leave the packet in the ring. */
static bool take(struct vmbus_channel *channel, const struct vmbus_packet *packet)
{
    struct adapter *adapter = (struct adapter *)channel;
    uint8_t answer[NVSP_BYTES] = {0};
    if (packet->type == PACKET_COMPLETION) {
        return take_back(adapter, packet->id);
    }
    if (packet->payload_bytes < 16) {
        return vmbus_fail(channel, VMBUS_BAD_LENGTH);
    }
    if (!take_request(adapter, packet, answer + 4)) {
        return false;
    }
    if (packet->wants_completion) {
        put_le32(answer, word(packet->payload, 0) + 1);
        ring_send(channel, &(struct vmbus_packet){.type = PACKET_COMPLETION,
                                                  .id = packet->id,
                                                  .payload = answer,
                                                  .payload_bytes = sizeof answer});
    }
    return true;
}

/* ---- the device ---- */

static uint32_t room(const struct vmbus_channel *channel)
{
    (void)channel;
    return TRANSFER_ROOM + PACKET_ROOM(NVSP_BYTES);
}

/* Forgets the packet filter, the guest's buffers and any pending announcement when the channel
 * closes. */
static void closed(struct vmbus_channel *channel, bool in_order)
{
    struct adapter *adapter = (struct adapter *)channel;
    (void)in_order;
    adapter->must_announce = false;
    adapter->filter = adapter->send_buffer = adapter->receive_buffer = 0;
    memset(adapter->lent, 0, sizeof adapter->lent);
}

static void catch_up(struct vmbus_channel *channel, bool was_loaded)
{
    struct adapter *adapter = (struct adapter *)channel;
    adapter->must_announce |= was_loaded && adapter->filter != 0;
}

static void save(const struct vmbus_channel *channel, struct state_writer *writer)
{
    const struct adapter *adapter = (const struct adapter *)channel;
    state_put_u32(writer, adapter->filter);
    state_put_u32(writer, adapter->send_buffer);
    state_put_u32(writer, adapter->receive_buffer);
    state_put_u16(writer, adapter->receive_buffer_id);
    for (uint32_t i = 0; i < SECTIONS_MAX / 64; i++) {
        state_put_u64(writer, adapter->lent[i]);
    }
}

static void load(struct vmbus_channel *channel, struct state_reader *reader)
{
    struct adapter *adapter = (struct adapter *)channel;
    adapter->filter = state_get_u32(reader);
    adapter->send_buffer = state_get_u32(reader);
    adapter->receive_buffer = state_get_u32(reader);
    adapter->receive_buffer_id = state_get_u16(reader);
    for (uint32_t i = 0; i < SECTIONS_MAX / 64; i++) {
        adapter->lent[i] = state_get_u64(reader);
    }
}

static void release(struct vmbus_channel *channel)
{
    free(((struct adapter *)channel)->sent);
}

const struct vmbus_kind vmbus_network_kind = {
    .name = "network adapter",
    .type = {0xf8615163, 0xdf3e, 0x46c5, {0x91, 0x3f, 0xf2, 0xd2, 0xf9, 0x65, 0xed, 0x0e}},
    .bytes = sizeof(struct adapter),
    .room = room,
    .speak = speak,
    .take = take,
    .closed = closed,
    .catch_up = catch_up,
    .save = save,
    .load = load,
    .release = release,
};
