/* testbed/world/storage/backup_starts.h - turns the schedules of backup jobs into times of the run. */
#ifndef ORRERY_TESTBED_WORLD_BACKUP_STARTS_H
#define ORRERY_TESTBED_WORLD_BACKUP_STARTS_H

#include "base/arena.h"
#include "cluster/vms/vms_backup_jobs.h"
#include "language/scenario.h"

/* Returns the node's starts from a day before `window-start` to a day after it, or NULL. That time
 * of day is the `at` of the first patch, drain or shutdown, or else the beginning of the run. */
const struct backup_start *backup_starts_of(struct arena *arena, const struct scenario *scenario,
                                            uint32_t node);

#endif
