/* cpu/board/virtio_balloon.h - the memory balloon of a PC: its driver hands pages to the host.
 *
 *  L1. cpu/devices/balloon_pages.h tracks the pages in the balloon.
 *  L2. A request stays in its queue, unanswered, until the host allows it.
 *
 * Spec: Virtual I/O Device (VIRTIO), "Traditional Memory Balloon Device", legacy interface. */
#ifndef ORRERY_CPU_VIRTIO_BALLOON_H
#define ORRERY_CPU_VIRTIO_BALLOON_H

#include "cpu/board/board.h"

struct virtio_balloon;

/* Creates a balloon and attaches it to the board's PCI bus. */
struct virtio_balloon *virtio_balloon_new(struct board *board,
                                          const struct board_balloon_host *host);
void virtio_balloon_free(struct virtio_balloon *balloon);
/* Returns the board's balloon, or NULL if it has none. */
struct virtio_balloon *virtio_balloon_of(struct board *board);
/* Asks the driver for a balloon of `pages` pages and for statistics, and retries pending
 * requests (L2). */
void virtio_balloon_ask(struct virtio_balloon *balloon, uint32_t pages);
bool virtio_balloon_holds(const struct virtio_balloon *balloon, uint64_t page);
void virtio_balloon_save(const struct virtio_balloon *balloon, struct state_writer *writer);
void virtio_balloon_load(struct virtio_balloon *balloon, struct state_reader *reader);

#endif
