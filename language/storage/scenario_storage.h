/* language/storage/scenario_storage.h - the disks and storage arrays of a scenario.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_STORAGE_H
#define ORRERY_LANGUAGE_SCENARIO_STORAGE_H

#include "language/hosts/scenario_machines.h"

/* Which unflushed writes a disk of a node or an array keeps when it loses power. */
enum scenario_kept {
    SCENARIO_KEEPS_AS_MODEL,
    SCENARIO_KEEPS_NONE,
    SCENARIO_KEEPS_PREFIX,
    SCENARIO_KEEPS_SUBSET,
    SCENARIO_KEEPS_ALL
};
struct scenario_disk {
    const struct yaml_node *source;
    struct scenario_label label;
    int model; /* An index into disk_models (san/disk/disk.h). */
    int64_t size_bytes;
    /* The space of a thin disk that can be in use at once; QUANTITY_ABSENT for all of it. */
    int64_t space_bytes;
    enum scenario_kept keeps; /* Which unflushed writes survive a power loss. */
    int64_t atomic_bytes;     /* The unit of writing that a power loss does not tear. */
    bool lazy_cache;
    int64_t iops, latency_ns, throughput_bps; /* Figures from a data sheet, or QUANTITY_ABSENT. */
    /* The loader derives the fields below. */
    const char *name; /* The full name, such as "node2/disk1". */
    struct scenario_part machine;
    int64_t taken_bytes; /* The space that disks of VMs, or LUNs, take. */
    bool is_pooled;      /* The whole disk belongs to the pool of its node's cluster. */
    bool is_repository;  /* The whole disk is for backups. */
    int64_t count;       /* The `count` as written; the loader has made that many disks. */
};

/* Returns whether the scenario gives data sheet figures for the disk. */
static inline bool scenario_disk_has_sheet(const struct scenario_disk *disk)
{
    return disk->iops > 0 || disk->latency_ns > 0 || disk->throughput_bps > 0;
}

/* A logical unit of an array: a range of one of the array's disks. The loader chooses the disk. */
struct scenario_lun {
    const struct yaml_node *source;
    const char *given; /* The name as written, such as "vms". */
    struct scenario_label label;
    int64_t size_bytes;
    /* The nodes that may see the LUN; by default, all that reach the array. */
    struct scenario_parts nodes;
    struct scenario_parts
        vms; /* The VMs whose guests may see it instead (scenario_initiators.h). */
    bool shared;
    int64_t mount_ns, unmount_ns;
    /* The loader derives the fields below. */
    const char *name;    /* The full name, such as "array/vms". */
    uint32_t san;        /* The array that has the LUN. */
    uint32_t number;     /* The LUN's number in the array. */
    uint32_t disk;       /* An index into scenario.disks. */
    int64_t start_bytes; /* The LUN's offset on the disk. */
    int64_t taken_bytes; /* The space that disks of VMs take. */
    /* The cluster that reserves the LUN, or SIM_NONE. A witness is not reserved. */
    uint32_t cluster;
};

struct scenario_file_share; /* scenario_shares.h */

/* Which path a node takes; in the order of enum iscsi_policy (san/iscsi/iscsi_paths.h). */
enum scenario_path_policy {
    SCENARIO_PATHS_FAILOVER_ONLY,
    SCENARIO_PATHS_ROUND_ROBIN,
    SCENARIO_PATHS_LEAST_QUEUE
};

struct scenario_san {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    struct scenario_indices portals; /* networks that each controller has a NIC on */
    int64_t controllers, cores;
    enum scenario_path_policy paths;
    int64_t path_timeout_ns;
    int64_t link_down_ns; /* Replaces `path_timeout_ns` on fabrics; otherwise QUANTITY_ABSENT. */
    int64_t max_burst_bytes, first_burst_bytes, outstanding_r2ts; /* Each may be QUANTITY_ABSENT. */
    bool digests;
    bool keeps_reservations; /* Reservations survive a total power loss of the array. */
    struct scenario_tcp tcp;
    struct scenario_disk *disks;
    uint32_t disk_count;
    struct scenario_lun *luns;
    uint32_t lun_count;
    /* The shares of a file server, which has none of the iSCSI keys. */
    struct scenario_file_share *shares;
    uint32_t share_count;
    uint32_t first_controller; /* An index into scenario.controllers. */
    uint32_t first_lun;        /* An index into scenario.luns. */
    int64_t takeover_ns;
};

/* Returns how long a node waits on a silent path. */
static inline int64_t scenario_path_wait(const struct scenario_san *san)
{
    return san->link_down_ns != QUANTITY_ABSENT ? san->link_down_ns : san->path_timeout_ns;
}

/* Returns whether a node can have several paths to the array. */
static inline bool scenario_is_multipath(const struct scenario_san *san)
{
    return san->controllers > 1 || san->portals.count > 1;
}

/* Returns the key that sets the time of scenario_path_wait. */
static inline const char *scenario_path_wait_key(const struct scenario_san *san)
{
    return san->link_down_ns != QUANTITY_ABSENT ? "link-down-timeout" : "path-timeout";
}

struct scenario_controller {
    const char *name; /* The full name, such as "array/controller1". */
    uint32_t san;
    struct scenario_indices nics; /* the portals of its array */
};

#endif
