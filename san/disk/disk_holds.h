/* san/disk/disk_holds.h - the key under which faults mark a disk (sim/kernel/holds.h). */
#ifndef ORRERY_SAN_DISK_HOLDS_H
#define ORRERY_SAN_DISK_HOLDS_H

#include "san/disk/disk.h"
#include "sim/kernel/holds.h"

/* Node software names the same key by the disk's path and RT_ASPECT_ITSELF. */
uint64_t disk_hold_key(const struct disk *disk);
/* Marks the time that faults add to a request which the disk begins now. */
void disk_hold_request(const struct disk *disk);

#endif
