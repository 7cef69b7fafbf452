#include "cpu/board/virtio.h"

#include <stdlib.h>
#include <string.h>

#include "cpu/devices/net_offload.h"
#include "cpu/little_endian.h"
#include "sim/assert.h"

#define RECEIVE  0u
#define TRANSMIT 1u

#define FEATURE_CSUM       (UINT32_C(1) << 0)
#define FEATURE_GUEST_CSUM (UINT32_C(1) << 1)
#define FEATURE_HOST_TSO4  (UINT32_C(1) << 11)

#define FEATURE_MTU    (UINT32_C(1) << 3)
#define FEATURE_MAC    (UINT32_C(1) << 5)
#define FEATURE_STATUS (UINT32_C(1) << 16)

#define ETHERNET_BYTES 18u /* header and a VLAN tag */
#define HEADER_BYTES   10u /* struct virtio_net_hdr, which is all zero without offloads */

/* The offsets of the header's fields, and their values. */
enum { FLAGS_AT = 0, GSO_TYPE_AT = 1, GSO_SIZE_AT = 4, CSUM_START_AT = 6, CSUM_OFFSET_AT = 8 };
enum { FLAG_NEEDS_CSUM = 1, FLAG_DATA_VALID = 2, GSO_NONE = 0, GSO_TCPV4 = 1 };

struct virtio_net {
    struct virtio device; /* first */
    uint32_t frame_bytes_max;
    uint8_t *large; /* With offloads, room for a header and a frame that is to be cut; or NULL. */
    uint8_t frame[];
};

/* Sends the frame, and returns whether it did. One that is too long for the wire is lost there. */
static bool send_frame(struct virtio_net *net, const uint8_t *frame, uint64_t bytes)
{
    struct board *board = net->device.board;
    if (bytes == 0 || bytes > net->frame_bytes_max) {
        return false;
    }
    board->ports->send(board->context, net->device.number, frame, (uint32_t)bytes);
    return true;
}

static bool send_plain(struct virtio_net *net, const struct virtqueue_chain *chain)
{
    uint32_t bytes = virtqueue_gather(chain, net->device.board->memory, HEADER_BYTES, net->frame,
                                      net->frame_bytes_max);
    return chain->readable_bytes <= HEADER_BYTES + net->frame_bytes_max &&
           send_frame(net, net->frame, bytes);
}

/* Does the work that the header asks for, and sends the frames. Returns whether there were any. A
 * request that makes no sense is dropped. */
static bool send_offloaded(struct virtio_net *net, const struct virtqueue_chain *chain)
{
    const uint8_t *header = net->large;
    uint8_t *frame = net->large + HEADER_BYTES;
    const uint32_t gathered = virtqueue_gather(chain, net->device.board->memory, 0, net->large,
                                               HEADER_BYTES + NET_OFFLOAD_BYTES_MAX);
    if (gathered <= HEADER_BYTES || gathered != chain->readable_bytes) {
        return false;
    }

    const uint32_t bytes = gathered - HEADER_BYTES;
    if (header[GSO_TYPE_AT] == GSO_TCPV4) {
        uint32_t count = 0;
        while (send_frame(net, net->frame,
                          net_offload_segment(frame, bytes, get_le16(header + GSO_SIZE_AT), count,
                                              net->frame, net->frame_bytes_max))) {
            count++;
        }
        return count > 0;
    }

    const bool is_complete = (header[FLAGS_AT] & FLAG_NEEDS_CSUM) == 0 ||
                             net_offload_checksum(frame, bytes, get_le16(header + CSUM_START_AT),
                                                  get_le16(header + CSUM_OFFSET_AT));
    return header[GSO_TYPE_AT] == GSO_NONE && is_complete && send_frame(net, frame, bytes);
}

static void transmit(struct virtio_net *net)
{
    struct virtio *device = &net->device;
    struct board *board = device->board;
    struct virtqueue *queue = &device->queues[TRANSMIT];
    struct virtqueue_chain chain;
    bool sent = false;
    while (virtqueue_take(queue, board->memory, &chain)) {
        if ((device->accepted & FEATURE_CSUM) != 0) {
            sent |= send_offloaded(net, &chain);
        } else {
            sent |= send_plain(net, &chain);
        }
        virtqueue_give(queue, board->memory, chain.head, 0);
    }
    virtqueue_await(queue, board->memory, virtio_event_index(device));
    virtio_signal(device, TRANSMIT);
    if (sent) {
        board_leave(board);
    }
}

static void notified(struct virtio *device, uint32_t queue)
{
    if (queue == TRANSMIT) {
        transmit((struct virtio_net *)(void *)device);
    }
}

bool virtio_net_receive(struct virtio *device, const uint8_t *frame, uint32_t bytes)
{
    uint8_t header[HEADER_BYTES] = {0};
    struct board *board = device->board;
    struct virtqueue *queue = &device->queues[RECEIVE];
    struct virtqueue_chain chain;
    if (!virtqueue_take(queue, board->memory, &chain)) {
        return false;
    }
    if ((device->accepted & FEATURE_GUEST_CSUM) != 0 && net_offload_is_valid(frame, bytes)) {
        header[FLAGS_AT] = FLAG_DATA_VALID;
    }
    bool fits = chain.writable_bytes >= HEADER_BYTES + bytes;
    uint32_t written = 0;
    if (fits) {
        written = virtqueue_scatter(&chain, board->memory, 0, header, HEADER_BYTES);
        written += virtqueue_scatter(&chain, board->memory, HEADER_BYTES, frame, bytes);
    }
    virtqueue_give(queue, board->memory, chain.head, written);
    virtio_signal(device, RECEIVE);
    return fits;
}

struct virtio *virtio_net_new(struct board *board, uint32_t nic,
                              const struct board_nic_options *options)
{
    static const struct virtio_kind kind = {.notified = notified, .writable_bytes = 6 /* mac */};
    uint32_t frame_bytes_max = options->mtu + ETHERNET_BYTES;
    struct virtio_net *net = calloc(1, sizeof *net + frame_bytes_max);
    SIM_ASSERT(net != NULL);
    net->frame_bytes_max = frame_bytes_max;
    net->device = (struct virtio){
        .kind = &kind,
        .board = board,
        .number = nic,
        .queue_count = 2,
        .offered = FEATURE_MAC | FEATURE_STATUS | FEATURE_MTU,
    };
    if (options->kind == BOARD_VIRTIO_OFFLOAD_NET) {
        net->device.offered |= FEATURE_CSUM | FEATURE_GUEST_CSUM | FEATURE_HOST_TSO4;
        net->large = malloc(HEADER_BYTES + NET_OFFLOAD_BYTES_MAX);
        SIM_ASSERT(net->large != NULL);
    }
    /* mac, status (1: the link is up), max_virtqueue_pairs, mtu. */
    memcpy(net->device.config, options->mac, 6);
    put_le16(net->device.config + 6, 1);
    put_le16(net->device.config + 10, (uint16_t)options->mtu);
    virtio_attach(&net->device, 1, 0x020000);
    return &net->device;
}

void virtio_net_free(struct virtio *device)
{
    if (device != NULL) {
        free(((struct virtio_net *)(void *)device)->large);
    }
    free(device);
}
