/* san/iscsi/iscsi_round_trip.h - deadlines that follow the measured round trip to a disk. */
#ifndef ORRERY_SAN_ISCSI_ROUND_TRIP_H
#define ORRERY_SAN_ISCSI_ROUND_TRIP_H

#include "san/iscsi/iscsi_paths.h"

/* Returns the round trip of the slowest path, or 0 if none has been measured. */
rt_time iscsi_disk_round_trip_ns(const struct iscsi_disk *disk);

/* Returns the deadline for a procedure of several commands that begins now, such as a registration,
 * a preemption or the inspection of a path. It is later than `deadline` if the round trips need more
 * time, because a procedure that times out begins anew. A deadline that has passed stays as it is, and
 * so does any deadline if `disk` is NULL. */
rt_time iscsi_disk_deadline(struct rt *rt, const struct iscsi_disk *disk, rt_time deadline);

#endif
