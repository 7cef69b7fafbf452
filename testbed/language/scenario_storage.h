/* testbed/language/scenario_storage.h - the disks and storage arrays of a scenario.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_TESTBED_SCENARIO_STORAGE_H
#define ORRERY_TESTBED_SCENARIO_STORAGE_H

#include "testbed/language/scenario_machines.h"

/* A disk of a node or an array. */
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
    int model; /* number in disk_models (san/disk/disk.h) */
    int64_t size_bytes;
    int64_t space_bytes;      /* thin: that can be in use at once; QUANTITY_ABSENT: all */
    enum scenario_kept keeps; /* of what was not flushed, when power is lost */
    int64_t atomic_bytes;     /* what that does not tear */
    bool lazy_cache;
    int64_t iops, latency_ns, throughput_bps; /* of a data sheet, or QUANTITY_ABSENT */
    /* Decided. */
    const char *name; /* "node2/disk1" */
    struct scenario_part machine;
    int64_t taken_bytes; /* by disks of VMs, or by LUNs */
    bool is_pooled;      /* the pool of its node's cluster has all of it */
    int64_t count;       /* as written: the loader has made so many */
};

static inline bool scenario_disk_has_sheet(const struct scenario_disk *disk)
{
    return disk->iops > 0 || disk->latency_ns > 0 || disk->throughput_bps > 0;
}

/* A logical unit of an array: a part of one of its disks, which the loader chooses. */
struct scenario_lun {
    const struct yaml_node *source;
    const char *given; /* "vms" */
    struct scenario_label label;
    int64_t size_bytes;
    struct scenario_parts
        nodes; /* that may see it. Loaded: those that reach the array, where none is given */
    bool shared;
    int64_t mount_ns, unmount_ns;
    /* Decided. */
    const char *name;    /* "array/vms" */
    uint32_t san;        /* whose it is */
    uint32_t number;     /* its LUN there */
    uint32_t disk;       /* into scenario.disks */
    int64_t start_bytes; /* there */
    int64_t taken_bytes; /* by disks of VMs */
    uint32_t cluster;    /* that reserves it, or SIM_NONE; a witness is not reserved */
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
    int64_t link_down_ns; /* takes the place of that on fabrics; else QUANTITY_ABSENT */
    int64_t max_burst_bytes, first_burst_bytes, outstanding_r2ts; /* or QUANTITY_ABSENT */
    bool digests;
    bool keeps_reservations; /* after a loss of all its power */
    struct scenario_tcp tcp;
    struct scenario_disk *disks;
    uint32_t disk_count;
    struct scenario_lun *luns;
    uint32_t lun_count;
    struct scenario_file_share *shares; /* of a file server, which has none of the keys of iSCSI */
    uint32_t share_count;
    uint32_t first_controller; /* into scenario.controllers */
    uint32_t first_lun;        /* into scenario.luns */
    int64_t takeover_ns;
};

/* How long a node waits on a silent path, and the key that says so. */
static inline int64_t scenario_path_wait(const struct scenario_san *san)
{
    return san->link_down_ns != QUANTITY_ABSENT ? san->link_down_ns : san->path_timeout_ns;
}

static inline const char *scenario_path_wait_key(const struct scenario_san *san)
{
    return san->link_down_ns != QUANTITY_ABSENT ? "link-down-timeout" : "path-timeout";
}

struct scenario_controller {
    const char *name; /* "array/controller1" */
    uint32_t san;
    struct scenario_indices nics; /* the portals of its array */
};

#endif
