/* cpu/board/virtio.h - paravirtual devices on the PCI bus: what a network card and a disk have in common, and both of them.
 *
 *     driver ── port writes: features, queues, "look into queue n" ──► struct virtio ──► virtio_net.c, virtio_block.c ──► board_ports
 *        ▲─────────────── one interrupt for a batch of buffers ───────────────┘
 *
 *  The legacy interface of a transitional device, which all drivers know: ports in the first base address, rings in one piece.
 *
 *  W1. A request to a disk that the guest has not heard of is a part of the saved state: loaded elsewhere, the device asks again, in the same order
 *      (rt/rt.h R6).
 *  W2. After a reset, a disk takes new requests only when the old ones have ended, so that no old
 *      write overtakes a new one.
 *
 * Spec: Virtual I/O Device (VIRTIO) Version 1.1, 4.1.4.8 "Legacy Interfaces: A Note on PCI Device Layout", 5.1 "Network Device", 5.2 "Block Device". */
#ifndef ORRERY_CPU_VIRTIO_H
#define ORRERY_CPU_VIRTIO_H

#include "cpu/board/board_private.h"
#include "cpu/board/virtqueue.h"

#define VIRTIO_QUEUES_MAX   3u
#define VIRTIO_CONFIG_BYTES 36u

struct virtio;
struct virtio_kind {
    void (*notified)(struct virtio *device, uint32_t queue); /* there may be new buffers */
    void (*reset)(struct virtio *device);                    /* may be NULL */
    uint32_t writable_bytes;                                 /* at the start of its configuration */
};
struct virtio {
    const struct virtio_kind *kind;
    struct board *board;
    uint32_t slot;              /* on the PCI bus */
    uint32_t number;            /* of the NIC or disk */
    uint32_t offered, accepted; /* features */
    uint8_t status, interrupt;
    uint16_t selected;
    uint32_t queue_count;
    struct virtqueue queues[VIRTIO_QUEUES_MAX];
    uint8_t config[VIRTIO_CONFIG_BYTES];
};

/* Features of all devices. */
#define VIRTIO_INDIRECT    (UINT32_C(1) << 28)
#define VIRTIO_EVENT_INDEX (UINT32_C(1) << 29)

/* Puts it on the bus; `type` is that of the specification's chapter 5: 1 network, 2 block. */
void virtio_attach(struct virtio *device, uint32_t type, uint32_t class_code);
static inline bool virtio_event_index(const struct virtio *device)
{
    return (device->accepted & VIRTIO_EVENT_INDEX) != 0;
}
/* After a batch of virtqueue_give: the interrupt, where the driver wants it. */
void virtio_signal(struct virtio *device, uint32_t queue);
/* The interrupt that says that the configuration has changed. */
void virtio_signal_config(struct virtio *device);
void virtio_save(const struct virtio *device, struct state_writer *writer);
void virtio_load(struct virtio *device, struct state_reader *reader);

/* ---- devices; on the board's bus from `new` to `free` ---- */
struct virtio *virtio_net_new(struct board *board, uint32_t nic,
                              const struct board_nic_options *options);
void virtio_net_free(struct virtio *device);
/* False: the driver has no buffer for it. */
bool virtio_net_receive(struct virtio *device, const uint8_t *frame, uint32_t bytes);

/* cpu/board/virtio_storage.h has its other calls. */
struct virtio *virtio_block_new(struct board *board, uint32_t disk, uint64_t sectors);

#endif
