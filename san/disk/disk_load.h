/* san/disk/disk_load.h - how much of its capacity a disk has used.
 *
 * Flash and pools serve many requests at once, so the time in which they have something to do says
 * nothing of how much more they could take. */
#ifndef ORRERY_SAN_DISK_LOAD_H
#define ORRERY_SAN_DISK_LOAD_H

#include "san/disk/disk.h"

/* The time that this work takes at full capacity: by its requests or by its bytes, whichever takes
 * longer. A spinning disk does one thing at a time, so there it is `busy_ns`. It is never more. */
sim_time disk_load_ns(const struct disk_model *model, const struct disk_statistics *work);
const struct disk_model *disk_model_of(const struct disk *disk);

#endif
