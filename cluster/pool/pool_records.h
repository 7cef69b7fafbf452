/* cluster/pool/pool_records.h - the records that the coordinator of a mirror writes.
 *
 * The first field of each is the volume's number in its cluster. */
#ifndef ORRERY_CLUSTER_POOL_POOL_RECORDS_H
#define ORRERY_CLUSTER_POOL_POOL_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* The health of a mirror, from good to bad. From POOL_NO_COPY on the volume is offline. */
enum pool_health {
    POOL_HEALTHY,
    POOL_REPAIRING,
    POOL_DEGRADED,
    POOL_NO_COPY,
    POOL_NO_QUORUM,
    POOL_NO_CLUSTER,     /* the cluster has no quorum; no coordinator reports this value */
    POOL_BELOW_MIN_SIZE, /* ceph.h R3; no coordinator reports this value */
    POOL_NO_MONITORS,    /* ceph.h R4; no coordinator reports this value */
    POOL_HEALTHS
};

enum pool_drive_state {
    POOL_DRIVE_CURRENT,
    POOL_DRIVE_STALE,
    POOL_DRIVE_MISSING,
    POOL_DRIVE_FAILED,
    POOL_DRIVE_RETIRED,
    POOL_DRIVE_IN_MAINTENANCE,
    POOL_DRIVE_NOT_ADDED,
    POOL_DRIVE_STATES
};

/* clang-format off */
#define POOL_RECORD_LIST(KIND, FIELD)                                                              \
    KIND(POOL_RECORD_HEALTH, mirror_health, "mirror.health",                                       \
         FIELD(number, NUMBER) FIELD(epoch, NUMBER) FIELD(health, NUMBER) FIELD(drives, COUNT)     \
         FIELD(of, COUNT),                                                                         \
         "What a coordinator finds of its mirror. It reaches so many `drives` `of` the pool's.",   \
         .text = "volume")                                                                         \
    KIND(POOL_RECORD_DRIVE, mirror_drive, "mirror.drive",                                          \
         FIELD(number, NUMBER) FIELD(epoch, NUMBER) FIELD(drive, NUMBER) FIELD(state, NUMBER),     \
         "What a drive of its pool is to a mirror.", .text = "drive")                              \
    KIND(POOL_RECORD_REPAIR, mirror_repair, "mirror.repair",                                       \
         FIELD(number, NUMBER) FIELD(epoch, NUMBER) FIELD(copied, BYTES) FIELD(left, BYTES),       \
         "What the repair of a mirror has copied since its last such record, and how much is "     \
         "`left` for the drives in reach; about once a second.", .text = "volume")                 \
    KIND(POOL_RECORD_BACKLOG, mirror_backlog, "mirror.backlog",                                    \
         FIELD(number, NUMBER) FIELD(epoch, NUMBER) FIELD(waiting, BYTES),                         \
         "How much a repair will have to copy for the drives that a mirror cannot use now.",       \
         .text = "volume")
/* clang-format on */

enum pool_record { RECORD_CONSTANTS(POOL_RECORD_LIST) POOL_RECORDS };
RECORD_STRUCTS(POOL_RECORD_LIST)
extern const struct rt_record_kind pool_record_kinds[POOL_RECORDS];

#endif
