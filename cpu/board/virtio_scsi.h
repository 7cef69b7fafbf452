/* cpu/board/virtio_scsi.h - a SCSI controller with one target and hot-pluggable disks.
 *
 *  H1. No hot-plug event is lost: it waits until the driver has a buffer for it.
 *  H2. Until the removal of a disk has been reported, its LUN accepts no command. So a command
 *      meant for the old disk cannot reach a new disk at the same LUN.
 *  H3. A command that has left the board cannot be aborted. Task management holds new commands
 *      back, and completes when all others have.
 *
 * Spec: Virtual I/O Device (VIRTIO), "SCSI Host Device". The CDB and sense sizes are fixed at their
 * defaults. */
#ifndef ORRERY_CPU_VIRTIO_SCSI_H
#define ORRERY_CPU_VIRTIO_SCSI_H

#include "cpu/board/virtio_storage.h"

/* Creates a controller and attaches it to the board. Free it with virtio_storage_free. */
struct virtio *virtio_scsi_new(struct board *board);
/* Plugs a disk into a LUN, or unplugs the LUN if `disk` has no sectors. It touches no guest
 * memory, so the guest may be paused. Call virtio_scsi_catch_up afterwards. */
void virtio_scsi_plug(struct virtio *device, uint32_t lun, struct board_scsi_disk disk);
/* Sends the events that wait, and answers task management that can complete now. */
void virtio_scsi_catch_up(struct virtio *device);
/* Saves the controller without its disks, which must be plugged in before the state is loaded. */
void virtio_scsi_save(const struct virtio *device, struct state_writer *writer);
void virtio_scsi_load(struct virtio *device, struct state_reader *reader);

#endif
