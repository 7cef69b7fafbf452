/* san/disk/disk_health.h - ground truth about a disk's availability. */
#ifndef ORRERY_SAN_DISK_DISK_HEALTH_H
#define ORRERY_SAN_DISK_DISK_HEALTH_H

#include "san/disk/disk.h"

/* Returns whether the disk has power and no fault fails or stalls its reads. */
bool disk_is_readable(const struct disk *disk);

#endif
