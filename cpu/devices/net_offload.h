/* cpu/devices/net_offload.h - the work that a network card takes off its driver: checksums, and cutting
 * a large TCP segment into frames. The wire carries only ordinary frames, so faults strike them as usual.
 *
 *     ┌──────────┬────┬─────┬───────────────────────┐      ┌─────────┬─────┐ ┌─────────┬─────┐
 *     │ Ethernet │ IP │ TCP │ up to 64 KiB of data  │ ──►  │ headers │ MSS │ │ headers │ MSS │ ...
 *     └──────────┴────┴─────┴───────────────────────┘      └─────────┴─────┘ └─────────┴─────┘
 *
 *  O1. No bytes and no offsets of a driver make these functions read or write outside their buffers.
 *  O2. Only TCP over IPv4 is cut or verified, with or without VLAN tags.
 *
 * Spec: Virtual I/O Device (VIRTIO), "Network Device", "Packet Transmission". */
#ifndef ORRERY_CPU_NET_OFFLOAD_H
#define ORRERY_CPU_NET_OFFLOAD_H

#include <stdbool.h>
#include <stdint.h>

/* The largest frame that a driver may have cut: an IPv4 packet behind a header with two VLAN tags. */
#define NET_OFFLOAD_BYTES_MAX (22U + 65535U)

/* Computes the checksum from `start` to the end of the frame, and stores it `offset` bytes behind
 * `start`. The driver has put the sum of the pseudo header there. Returns false if that place lies
 * outside the frame. */
bool net_offload_checksum(uint8_t *frame, uint32_t bytes, uint32_t start, uint32_t offset);

/* Writes the frame with this index, of those into which `large` is cut, to `out`. Each frame has `mss`
 * bytes of data, and the last frame has the rest. Returns the frame's length. Returns 0 after the last
 * frame, if `large` is no TCP segment, or if the frame would exceed `capacity`. */
uint32_t net_offload_segment(const uint8_t *large, uint32_t bytes, uint32_t mss, uint32_t index,
                             uint8_t *out, uint32_t capacity);

/* Returns whether the frame is a TCP segment whose checksum is right. */
bool net_offload_is_valid(const uint8_t *frame, uint32_t bytes);

#endif
