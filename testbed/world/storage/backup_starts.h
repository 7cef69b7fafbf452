/* testbed/world/storage/backup_starts.h - turns the schedules of backup jobs into times of the run.
 *
 * For example, if a patch at 1 min stands for 22:00 (language/time_of_day.h), a job of 22:30 starts
 * at 31 min. */
#ifndef ORRERY_TESTBED_WORLD_BACKUP_STARTS_H
#define ORRERY_TESTBED_WORLD_BACKUP_STARTS_H

#include "base/arena.h"
#include "cluster/vms/vms_backup_jobs.h"
#include "language/scenario.h"

/* Returns the starts of the node's jobs in the order of time, from a day before the window begins
 * to a day after that. Returns NULL if there are none. */
const struct backup_start *backup_starts_of(struct arena *arena, const struct scenario *scenario,
                                            uint32_t node);

#endif
