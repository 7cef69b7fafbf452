/* cpu/vmbus/ring.c - reads and writes the two rings of a channel. */
#include "cpu/vmbus/ring.h"

#include "cpu/little_endian.h"
#include "sim/assert.h"

#define TRAILER_BYTES    8u
#define WANTS_COMPLETION 1u

/* Offsets in the control page. */
enum { WRITE_INDEX = 0, READ_INDEX = 4, INTERRUPT_MASK = 8, AWAITED = 12, CONTROL_BYTES = 16 };
enum direction { TO_HOST, TO_GUEST };

/* A snapshot of a ring's control page. */
struct ring {
    struct vmbus_channel *channel;
    const struct gpadl *gpadl;
    uint32_t control; /* The offset of the control page in the GPADL. */
    uint32_t bytes;   /* The size of the data area. */
    uint32_t write, read, mask, awaited;
};

/* Reads and validates a ring's control page. Returns false if the channel is not open, or fails
 * now. */
static bool look(struct vmbus_channel *channel, enum direction direction, struct ring *out)
{
    uint8_t control[CONTROL_BYTES];
    if (channel->state != CHANNEL_OPEN) {
        return false;
    }
    const struct gpadl *gpadl = vmbus_gpadl(channel, channel->rings);
    SIM_ASSERT(gpadl != NULL);
    uint32_t begin = direction == TO_HOST ? 0 : channel->split * PAGE_BYTES;
    uint32_t end = direction == TO_HOST ? channel->split * PAGE_BYTES : gpadl->bytes;
    if (!gpadl_read(gpadl, channel->bus->with.memory, begin, control, sizeof control)) {
        (void)vmbus_fail(channel, VMBUS_BAD_PAGE);
        return false;
    }
    *out = (struct ring){
        .channel = channel,
        .gpadl = gpadl,
        .control = begin,
        .bytes = end - begin - PAGE_BYTES,
        .write = get_le32(control + WRITE_INDEX),
        .read = get_le32(control + READ_INDEX),
        .mask = get_le32(control + INTERRUPT_MASK),
        .awaited = get_le32(control + AWAITED),
    };
    return (out->write < out->bytes && out->read < out->bytes &&
            (out->write | out->read) % 8 == 0) ||
           vmbus_fail(channel, VMBUS_BAD_INDEX);
}

static uint32_t used_bytes(const struct ring *ring)
{
    return (ring->write + ring->bytes - ring->read) % ring->bytes;
}

/* Returns the free space. A writer must leave some of it, because a full ring would look empty. */
static uint32_t free_bytes(const struct ring *ring)
{
    return ring->bytes - used_bytes(ring);
}

/* Writes a word of the control page. This cannot fail, because the page was just read. */
static void set_control(const struct ring *ring, uint32_t offset, uint32_t value)
{
    uint8_t word[4];
    put_le32(word, value);
    (void)!gpadl_write(ring->gpadl, ring->channel->bus->with.memory, ring->control + offset, word,
                       sizeof word);
}

static bool read_data(const struct ring *ring, uint32_t at, uint8_t *to, uint32_t bytes)
{
    struct guest_mmu *memory = ring->channel->bus->with.memory;
    uint32_t data = ring->control + PAGE_BYTES;
    uint32_t first = bytes < ring->bytes - at ? bytes : ring->bytes - at;
    return gpadl_read(ring->gpadl, memory, data + at, to, first) &&
           gpadl_read(ring->gpadl, memory, data, to + first, bytes - first);
}

/* Copies bytes into the ring, wrapping around, and advances `ring->write` without checking for
 * room. Returns false if guest memory cannot be written. */
static bool append(struct ring *ring, const uint8_t *from, uint32_t bytes)
{
    struct guest_mmu *memory = ring->channel->bus->with.memory;
    uint32_t data = ring->control + PAGE_BYTES, at = ring->write;
    uint32_t first = bytes < ring->bytes - at ? bytes : ring->bytes - at;
    ring->write = (at + bytes) % ring->bytes;
    return bytes == 0 || (gpadl_write(ring->gpadl, memory, data + at, from, first) &&
                          gpadl_write(ring->gpadl, memory, data, from + first, bytes - first));
}

static void interrupt(const struct vmbus_channel *channel)
{
    const struct vmbus_host *host = &channel->bus->with.host;
    host->signal(host->context, channel->processor, channel->id);
}

/* ---- to the guest ---- */

bool ring_has_room(struct vmbus_channel *channel, uint32_t bytes)
{
    struct ring ring;
    return look(channel, TO_GUEST, &ring) && free_bytes(&ring) > bytes;
}

/* Returns whether the ring to the guest has the room that the device needs. If not, asks the
 * guest to signal once it has. */
static bool await_room(struct vmbus_channel *channel)
{
    struct ring ring;
    if (!look(channel, TO_GUEST, &ring)) {
        return false;
    }
    uint32_t needed = channel->kind->room(channel);
    uint32_t awaited = free_bytes(&ring) > needed ? 0 : needed;
    if (awaited != ring.awaited) {
        set_control(&ring, AWAITED, awaited);
    }
    return awaited == 0;
}

void ring_send(struct vmbus_channel *channel, const struct vmbus_packet *packet)
{
    struct ring ring;
    uint8_t header[PACKET_HEADER_BYTES], tail[7 + TRAILER_BYTES] = {0};
    uint32_t room = PACKET_ROOM(packet->header_bytes + packet->payload_bytes);
    uint32_t padding = -packet->payload_bytes % 8;
    SIM_ASSERT(packet->header_bytes % 8 == 0);

    if (!look(channel, TO_GUEST, &ring)) {
        return;
    }
    if (free_bytes(&ring) <= room) {
        (void)vmbus_fail(channel, VMBUS_BAD_INDEX);
        return;
    }

    bool was_empty = ring.write == ring.read;
    put_le16(header, packet->type);
    put_le16(header + 2, (uint16_t)((PACKET_HEADER_BYTES + packet->header_bytes) / 8));
    put_le16(header + 4, (uint16_t)((room - TRAILER_BYTES) / 8));
    put_le16(header + 6, packet->wants_completion ? WANTS_COMPLETION : 0);
    put_le64(header + 8, packet->id);
    put_le32(tail + padding + 4, ring.write);

    if (!append(&ring, header, sizeof header) ||
        !append(&ring, packet->header, packet->header_bytes) ||
        !append(&ring, packet->payload, packet->payload_bytes) ||
        !append(&ring, tail, padding + TRAILER_BYTES)) {
        (void)vmbus_fail(channel, VMBUS_BAD_PAGE);
        return;
    }

    set_control(&ring, WRITE_INDEX, ring.write);
    if (was_empty && ring.mask == 0) {
        interrupt(channel);
    }
}

/* ---- to the host ---- */

/* Copies the first packet of a ring that is not empty. */
static enum vmbus_fault peek(const struct ring *ring, struct vmbus_packet *out)
{
    uint8_t *copy = ring->channel->bus->packet;
    if (!read_data(ring, ring->read, copy, PACKET_HEADER_BYTES)) {
        return VMBUS_BAD_PAGE;
    }
    uint32_t payload_at = 8u * get_le16(copy + 2), bytes = 8u * get_le16(copy + 4);
    if (payload_at < PACKET_HEADER_BYTES || payload_at > bytes || bytes > VMBUS_PACKET_MAX ||
        bytes + TRAILER_BYTES > used_bytes(ring)) {
        return VMBUS_BAD_LENGTH;
    }
    *out = (struct vmbus_packet){
        .type = get_le16(copy),
        .wants_completion = (get_le16(copy + 6) & WANTS_COMPLETION) != 0,
        .id = get_le64(copy + 8),
        .header = copy + PACKET_HEADER_BYTES,
        .header_bytes = payload_at - PACKET_HEADER_BYTES,
        .payload = copy + payload_at,
        .payload_bytes = bytes - payload_at,
    };
    return read_data(ring, ring->read, copy, bytes) ? VMBUS_NO_FAULT : VMBUS_BAD_PAGE;
}

/* Advances the read index, and interrupts the guest if that frees the room it waits for. */
static void consume(const struct ring *ring, uint32_t bytes)
{
    set_control(ring, READ_INDEX, (ring->read + bytes) % ring->bytes);
    if (free_bytes(ring) <= ring->awaited && ring->awaited < free_bytes(ring) + bytes) {
        interrupt(ring->channel);
    }
}

void ring_serve(struct vmbus_channel *channel)
{
    struct ring ring;
    struct vmbus_packet packet;
    for (uint32_t taken = 0; await_room(channel);) {
        if (channel->kind->speak != NULL) {
            channel->kind->speak(channel);
        }
        if (!await_room(channel) || !look(channel, TO_HOST, &ring) || used_bytes(&ring) == 0) {
            return;
        }
        /* The guest does not run during this loop, so only overlapping pages can refill the
         * ring. */
        enum vmbus_fault fault = taken < ring.bytes ? peek(&ring, &packet) : VMBUS_BAD_GPADL;
        if (fault != VMBUS_NO_FAULT) {
            (void)vmbus_fail(channel, fault);
            return;
        }
        if (!channel->kind->take(channel, &packet) || channel->state != CHANNEL_OPEN) {
            return;
        }
        uint32_t bytes = PACKET_ROOM(packet.header_bytes + packet.payload_bytes);
        consume(&ring, bytes);
        taken += bytes;
    }
}

/* The header is 4 reserved bytes and the number of ranges. A range is its length (4 bytes), its
 * offset in the first page (4), and an 8-byte number for each page. */
bool packet_buffer(struct vmbus_channel *channel, const struct vmbus_packet *packet,
                   struct packet_buffer *out)
{
    const uint8_t *next = packet->header, *end = next + packet->header_bytes;
    out->count = out->bytes = 0;
    if (packet->type != PACKET_GPA_DIRECT) {
        return true;
    }
    if (next == end) {
        return vmbus_fail(channel, VMBUS_BAD_LENGTH);
    }

    uint32_t ranges = get_le32(next + 4);
    for (next += 8; ranges > 0; ranges--) {
        if (next == end || get_le32(next + 4) >= PAGE_BYTES) {
            return vmbus_fail(channel, VMBUS_BAD_LENGTH);
        }
        uint32_t left = get_le32(next), offset = get_le32(next + 4);
        for (next += 8; left > 0; next += 8, offset = 0) {
            uint32_t part = PAGE_BYTES - offset < left ? PAGE_BYTES - offset : left;
            if (next == end || out->count == PACKET_PIECES_MAX) {
                return vmbus_fail(channel, VMBUS_BAD_LENGTH);
            }
            if (!gpadl_is_ram(channel->bus->with.memory, get_le64(next))) {
                return vmbus_fail(channel, VMBUS_BAD_PAGE);
            }
            out->pieces[out->count++] =
                (struct packet_piece){{get_le64(next) * PAGE_BYTES + offset}, part};
            out->bytes += part;
            left -= part;
        }
    }
    return true;
}
