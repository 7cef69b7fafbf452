/* cpu/vmbus/ring.h - the packets of an open channel.
 *
 *     GPADL    control page │ data to the host ...  │ control page │ data to the guest ...
 *     packet   type 2, header length / 8 2, length / 8 2, flags 2, id 8 │ more header │ payload │ 8
 *
 * A control page begins with the write index, the read index, the reader's interrupt mask, and the
 * room that the writer waits for. All four live in guest memory alone, and are checked at each use.
 * A writer signals when the ring was empty and is not masked, so a reader reads until it is empty. */
#ifndef ORRERY_CPU_VMBUS_RING_H
#define ORRERY_CPU_VMBUS_RING_H

#include "cpu/vmbus/channel.h"

#define PACKET_HEADER_BYTES 16u
#define PACKET_PIECES_MAX   80u
/* The ring space of a packet that has `bytes` bytes after its common header. */
#define PACKET_ROOM(bytes) (PACKET_HEADER_BYTES + ((bytes) + 7u) / 8u * 8u + 8u)

enum packet_type {
    PACKET_IN_BAND = 6,
    PACKET_TRANSFER_PAGES = 7,
    PACKET_GPA_DIRECT = 9,
    PACKET_COMPLETION = 11,
};

struct vmbus_packet {
    uint16_t type;
    bool wants_completion;
    uint64_t id;
    const uint8_t *header; /* The extension of the common header, a multiple of 8 bytes. */
    uint32_t header_bytes;
    const uint8_t *payload; /* In a guest's packet it follows the header and includes padding. */
    uint32_t payload_bytes;
};

/* The RAM that a packet lists, split at page boundaries. */
struct packet_buffer {
    uint32_t count, bytes;
    struct packet_piece {
        struct gpa gpa;
        uint32_t bytes;
    } pieces[PACKET_PIECES_MAX];
};

/* Lets the device send and receive packets, until the ring is empty or the device has to wait. */
void ring_serve(struct vmbus_channel *channel);
/* Returns whether the channel is open and `bytes` bytes fit in the ring to the guest. */
bool ring_has_room(struct vmbus_channel *channel, uint32_t bytes);
/* Sends a packet to the guest. The caller must have checked for room. If the guest has since
 * taken the room away, the channel fails. */
void ring_send(struct vmbus_channel *channel, const struct vmbus_packet *packet);
/* Decodes the page list of a PACKET_GPA_DIRECT packet. Other types give an empty buffer. If the
 * list is invalid, fails the channel and returns false. */
SIM_CHECKED bool packet_buffer(struct vmbus_channel *channel, const struct vmbus_packet *packet,
                               struct packet_buffer *out);

#endif
