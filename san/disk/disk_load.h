/* san/disk/disk_load.h - how much of its capacity a disk has used.
 *
 * Flash and pools serve many requests at once, so their busy time does not show how much more
 * load they could take. */
#ifndef ORRERY_SAN_DISK_LOAD_H
#define ORRERY_SAN_DISK_LOAD_H

#include "san/disk/disk.h"

/* Returns the time that `work` takes at full capacity, by its requests or by its bytes,
 * whichever takes longer, but at most `busy_ns`. A spinning disk does one thing at a time, so
 * its load is `busy_ns`. */
sim_time disk_load_ns(const struct disk_model *model, const struct disk_statistics *work);
const struct disk_model *disk_model_of(const struct disk *disk);

#endif
