/* checks/verdict/caveats/circumstances.h - what can happen in a run that makes a difference from Windows or
 * Proxmox VE matter. */
#ifndef ORRERY_CHECKS_CIRCUMSTANCES_H
#define ORRERY_CHECKS_CIRCUMSTANCES_H

#include "checks/judge/judge.h"
#include "records/service.h"

/* The table in differences.c describes each circumstance. */
enum circumstance {
    MET_SILENCE_ACROSS_SUBNETS,
    MET_MIXED_ISOLATION,
    MET_QUARANTINE,
    MET_DEAD_SERVICE,
    MET_PARTITION,
    MET_GROUP_TAKEN_OFFLINE,
    MET_LONE_GUEST_CRASHED,
    MET_SAVED_STATE_UNUSED,
    MET_START_QUEUE,
    MET_START_ON_LAST_OWNER,
    MET_BALANCING,
    MET_PATCH_RETRIES,
    MET_TEN_ROUNDS,
    MET_LIVE_MIGRATION,
    MET_FAST_STREAM,
    MET_COMPRESSION,
    MET_NO_COMPRESSION,
    MET_RDMA,
    MET_BROKEN_CHANNEL,
    MET_REDIRECTION,
    MET_FULL_DISK,
    MET_FULL_VOLUME,
    MET_NEW_COORDINATOR,
    MET_MAINTENANCE,
    MET_BACKUP,
    MET_INCREMENTAL_BACKUP,
    MET_SHARE_BACKUP,
    MET_BACKUP_BLOCKS_MOVE,
    MET_REPAIR,
    MET_MIRROR_RETURNS,
    MET_RETIRED_DRIVE_RETURNS,
    MET_PAUSED_POOL_NODE,
    MET_WRONG_DATA_IN_POOL,
    MET_CEPH_PATH,
    MET_CEPH_STALL,
    MET_CEPH_RECOVERY,
    MET_CEPH_BLOCKED,
    MET_CEPH_COROSYNC,
    MET_CEPH_RETURNS,
    MET_TAKEOVER,
    MET_ARRAY_HAND_OVER,
    MET_PLANNED_FAILOVER,
    MET_REPLICATING_HOST_SHUT_DOWN,
    MET_SMART_PAGING,
    MET_FULL_HOST,
    MET_HA_TIMERS,
    MET_NO_BULK_MIGRATION,
    MET_JOB_COMPARISON,
    MET_HA_RULE_MOVE,
    MET_HA_VOLUME,
    CIRCUMSTANCES
};

/* One occurrence of a circumstance, at a VM, a node, a volume or a cluster. */
struct occurrence {
    enum circumstance circumstance;
    uint32_t version; /* The enum scenario_version of the part. */
    struct scenario_part part;
    sim_time from, until;
    sim_time credit_ns; /* How much of the time that the difference can add does not apply here. */
    bool spares_vms;    /* The service of VMs was not at stake here. */
};

struct circumstances {
    struct occurrence *items;
    uint32_t count;
};

/* Returns all occurrences at parts with a `version`. The caller frees `items`. */
struct circumstances circumstances_of(const struct judge *judge);
/* Returns the length of a VM's longest interval of this lack that reaches into the time of the occurrence,
 * or 0. Of the lacks of disks, only stalls count. */
sim_time occurrence_longest_lack(const struct occurrence *occurrence, const struct lack_record *own,
                                 enum lack lack);

#endif
