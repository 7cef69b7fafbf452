/* cpu/devices/scsi_disk.h - the SCSI commands of a virtual disk, as a pure function.
 *
 * san/scsi cannot serve here: it is node software and blocks on tasks, while a device has to answer
 * within an instruction. Only its numbers (scsi_wire.h) are shared. */
#ifndef ORRERY_CPU_SCSI_DISK_H
#define ORRERY_CPU_SCSI_DISK_H

#include "cpu/devices/ports.h"
#include "san/scsi/scsi_wire.h"

#define SCSI_DISK_CDB_BYTES   16u
#define SCSI_DISK_SENSE_BYTES 18u

/* A command either fails with `key`, or needs the medium, or returns `length` bytes of `data`. */
struct scsi_disk_reply {
    enum scsi_sense_key key;
    enum scsi_additional_sense code;
    bool needs_medium;
    struct board_disk_request request;
    uint32_t length;
    uint8_t data[8 + 8 * BOARD_SCSI_LUNS];
};

/* Decodes a command and fills in `reply`. `disks` are the LUNs of one target. `lun` may be out
 * of range. */
void scsi_disk_command(const struct board_scsi_disk disks[BOARD_SCSI_LUNS], uint32_t lun,
                       const uint8_t cdb[SCSI_DISK_CDB_BYTES], struct scsi_disk_reply *reply);
/* Writes sense data in the fixed format. */
void scsi_disk_sense(enum scsi_sense_key key, enum scsi_additional_sense code,
                     uint8_t out[SCSI_DISK_SENSE_BYTES]);

#endif
