/* san/disk/disk_health.h - ground truth about a disk that is not about its content. */
#ifndef ORRERY_SAN_DISK_DISK_HEALTH_H
#define ORRERY_SAN_DISK_DISK_HEALTH_H

#include "san/disk/disk.h"

/* It has power, and no fault fails or holds up a read. */
bool disk_is_readable(const struct disk *disk);

#endif
