/* tools/import/inventory_times.h - how long the reboots, migrations and backups of a cluster take.
 *
 * Each of these times is the median of the cluster's own tasks (task_logs.h), if at least three show
 * it. Otherwise it is a named guess, or the default of the cluster's `version`.
 *
 *     figure                          key
 *     fixed cost of a migration       `migration.setup` and `migration.clean-up` of each host
 *     speed of a migration            `policy.bandwidth` of the cluster
 *     reboot                          `reboot` of the cluster
 *     backup of a guest               `time-per-vm` of each backup job
 *
 * The logged speed counts pages of zeroes too, as a simulated migration does. It can only slow a
 * migration down, so a lower `bwlimit` and the rate of the network still hold. */
#ifndef ORRERY_TOOLS_INVENTORY_TIMES_H
#define ORRERY_TOOLS_INVENTORY_TIMES_H

#include "tools/import/task_logs.h"

/* Sets these keys, after inventory_complete. Adds a line to `inventory->measured` for each median,
 * and for each that had too few tasks. */
void inventory_complete_times(struct inventory *inventory, struct task_logs *logs);

#endif
