/* language/hosts/scenario_clusters.h - the failover clusters of a scenario, and their shared volumes.
 *
 * The rules of scenario.h hold here, too. schema_clusters.c has the keys, cluster_rules.c checks them. */
#ifndef ORRERY_LANGUAGE_SCENARIO_CLUSTERS_H
#define ORRERY_LANGUAGE_SCENARIO_CLUSTERS_H

#include "language/hosts/scenario_groups.h"
#include "language/hosts/scenario_ha.h"
#include "language/hosts/scenario_policy.h"
#include "language/hosts/scenario_version.h"
#include "language/scenario_state.h"

/* The folder in which every node shows the volumes, each under its given name. */
#define SCENARIO_VOLUME_ROOT "C:\\ClusterStorage\\"

struct scenario_volume {
    const struct yaml_node *source;
    const char *given; /* The name as written, such as "Volume1". */
    struct scenario_label label;
    uint32_t lun;                /* SIM_NONE if the volume is a mirror in its cluster's pool. */
    int64_t copies;              /* The number of copies of a mirror, or QUANTITY_ABSENT. */
    int64_t min_size;            /* The copies that a mirror on Ceph needs, or QUANTITY_ABSENT. */
    struct scenario_parts disks; /* The OSDs that may hold a mirror on Ceph; empty for all. */
    uint32_t coordinator;        /* The initial coordinator, or SIM_NONE if the cluster chooses. */
    bool needs_coordinator, writes_through;
    int64_t pause_after_ns;
    int64_t unmount_ns, mount_ns; /* What a change of the coordinator takes, beyond its I/O. */
    int64_t pause_limit_ns;       /* QUANTITY_ABSENT if there is no limit. */
    int64_t retry_ns;             /* The interval at which a failed volume is tried, or 0. */
    int64_t pause_below_bytes;
    enum { SCENARIO_RESUMES, SCENARIO_STAYS_PAUSED } after_full;
    enum { SCENARIO_STARTS_AGAIN, SCENARIO_STAYS_OFF } after_limit;
    enum { SCENARIO_MAINTENANCE_PAUSES, SCENARIO_MAINTENANCE_STOPS } maintenance;
    bool has_direct_io, backup_redirects, backup_saves;
    bool tracks_changes; /* Derived: the timeline has an incremental backup of it. */
    const char *image;   /* NULL if the volume has no image. */
    int64_t size_bytes;  /* QUANTITY_ABSENT means the size of the image or the LUN. */
    bool blank;
    struct scenario_space free;
    enum scenario_redirection redirected_by; /* It counts only without `has_direct_io`. */
    /* The loader derives the fields below. */
    const char *name; /* The full name, such as "office/Volume1". */
    uint32_t cluster;
    /* For a mirror: the largest size that it ever has, and the space that disks of VMs take. */
    int64_t mirror_bytes, taken_bytes;
};

/* Returns how long the volume's keys make an orderly change of its coordinator take. */
static inline int64_t scenario_volume_change_ns(const struct scenario_volume *volume)
{
    return volume->unmount_ns + volume->mount_ns;
}

struct pool_layout; /* cluster/pool/pool_layout.h */

struct scenario_ceph {
    const struct yaml_node *source; /* NULL unless the pool is Ceph. */
    uint32_t network;
    struct scenario_parts monitors;
    member_set monitor_set; /* Derived: a bit for each member that has a monitor. */
    int64_t grace_ns;
    int64_t reporters;
    /* Derived: how long a host that fails alone is silent, and one that fails with others at most. */
    int64_t silence_ns, longest_silence_ns;
    enum { SCENARIO_NOOUT_PATCH, SCENARIO_NOOUT_NEVER, SCENARIO_NOOUT_ALWAYS } noout;
};

static inline bool scenario_volume_is_on_ceph(const struct scenario_volume *volume)
{
    return volume->min_size > 0;
}

/* The drives of a cluster's nodes on which the cluster's mirrors are stored. */
struct scenario_pool {
    const struct yaml_node *source; /* NULL if the cluster has no pool. */
    struct scenario_parts disks;
    int64_t slab_bytes, region_bytes;
    bool is_region_divided; /* A scale has divided a region that is repaired as a whole. */
    int64_t repair_depth;
    int64_t repair_bps;               /* QUANTITY_ABSENT: no limit */
    const struct pool_layout *layout; /* Derived by the loader; NULL after an error. */
    struct scenario_parts added_later;
    int64_t retire_after_ns; /* QUANTITY_ABSENT: never */
    enum { SCENARIO_DOMAIN_NODE, SCENARIO_DOMAIN_RACK, SCENARIO_DOMAIN_SITE } fault_domain;
    struct scenario_ceph ceph;
};

static inline bool scenario_pool_is_ceph(const struct scenario_pool *pool)
{
    return pool->ceph.source != NULL;
}

enum scenario_network_role {
    SCENARIO_ROLE_AUTO, /* only while loading */
    SCENARIO_ROLE_NONE,
    SCENARIO_ROLE_CLUSTER,
    SCENARIO_ROLE_CLUSTER_AND_CLIENT,
};

struct scenario_cluster_network {
    const struct yaml_node *source;
    const char *given;
    enum scenario_network_role role;
    int64_t metric;
    /* The loader derives the fields below. */
    uint32_t network;
    /* The position of the first network of this network's group. Networks of different nodes
     * form a group, and count as one network, if lines join them. */
    uint32_t joined;
    /* The position of the network whose number this network shares. It equals `joined`, unless
     * the cluster has too many networks: then networks without a common node also share a
     * number. */
    uint32_t numbered_as;
    int64_t storage_rank; /* A rank like `metric`, but equal for networks that are used together. */
};

enum scenario_quorum {
    SCENARIO_QUORUM_AUTO, /* only while loading */
    SCENARIO_QUORUM_STATIC,
    SCENARIO_QUORUM_DYNAMIC,
    SCENARIO_QUORUM_DISK_ONLY,
    SCENARIO_QUORUM_DYNAMIC_NODES,
};

struct scenario_heartbeat {
    const struct yaml_node *source;
    int64_t interval_ns, threshold;
    int64_t cross_threshold; /* The threshold between nodes in different subnets or sites. */
    /* Derived: the largest threshold between any two nodes of the cluster. */
    int64_t lease_threshold;
    bool reports_crash;
};

struct scenario_quarantine {
    const struct yaml_node *source;
    int64_t threshold, duration_ns;
    bool keeps_vote;
};

struct scenario_cluster {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    struct scenario_parts nodes; /* a member's number is its position here */
    const char *witness_name;
    enum scenario_health witness_state;
    struct scenario_part witness_on; /* The VM or node that really serves the witness, if any. */
    const char *stands_for;          /* May be NULL. Read it with language/product.h. */
    enum scenario_version version;
    enum scenario_quorum quorum;
    struct scenario_heartbeat heartbeat;
    struct scenario_quarantine quarantine;
    int64_t isolation_ns, clock_error_ppb;
    int64_t node_isolation_ns; /* Derived: the shortest isolation time of any VM of the cluster. */
    enum { SCENARIO_ISOLATED_RUN, SCENARIO_ISOLATED_PAUSE } when_isolated;
    int64_t share_pause_limit_ns; /* QUANTITY_ABSENT if there is no limit. */
    enum without_quorum without_quorum;
    int on_shutdown; /* enum groups_shutdown, or SCENARIO_SHUTDOWN_CONDITIONAL */
    bool spreads_volumes;
    struct scenario_parts no_vote, loses_ties, joins_later;
    struct scenario_indices migration_networks; /* The list as written, which may be empty. */
    uint32_t preferred_site;                    /* SIM_NONE if no site is preferred. */
    struct scenario_volume *volumes;
    uint32_t volume_count;
    struct scenario_pool pool;
    struct scenario_placement placement;
    struct scenario_balance balance;
    struct scenario_ha_manager ha;
    bool migrates_in_bulk;
    int64_t reboot_ns;                       /* How long a patch keeps each node away. */
    int procedure;                           /* enum procedure */
    struct scenario_backup_job *backup_jobs; /* language/storage/backup_jobs.h */
    uint32_t backup_job_count;
    struct scenario_policy policy;
    /* After loading, every network on which a member has a NIC, in the order of
     * scenario.networks. */
    struct scenario_cluster_network *networks;
    uint32_t network_count;
    /* The loader derives the fields below. */
    /* A LUN, a share or a client. It is SCENARIO_NO_PART also if the witness of Windows has failed. */
    struct scenario_part witness;
    uint32_t first_volume; /* An index into scenario.volumes. */
    bool is_multichannel;
};

/* Returns the node's number in the cluster, or SIM_NONE if the node is not a member. */
uint32_t scenario_member_of(const struct scenario_cluster *cluster, uint32_t node);
bool scenario_lists_node(const struct scenario_parts *nodes, uint32_t node);

/* Returns whether two nodes of the cluster are at different sites, or share none of the
 * cluster's networks. */
bool scenario_are_far_apart(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            struct scenario_part a, struct scenario_part b);
/* Returns for how many heartbeats a lease lasts: the highest threshold between any two nodes. */
int64_t scenario_lease_threshold(const struct scenario *scenario,
                                 const struct scenario_cluster *cluster);
/* Returns whether the cluster has a preferred site and the node is not at that site. */
bool scenario_is_elsewhere(const struct scenario *scenario, const struct scenario_cluster *cluster,
                           uint32_t node);
/* Returns whether the cluster has volumes and several sites, and its VMs follow their volumes. */
bool scenario_volumes_have_sites(const struct scenario *scenario,
                                 const struct scenario_cluster *cluster);

/* Returns how long a node's lease lasts without renewal, not counting any isolation. */
static inline sim_time cluster_lease_ns(const struct scenario_cluster *cluster)
{
    return cluster->heartbeat.interval_ns * cluster->heartbeat.lease_threshold;
}
/* Returns the longest time that the cluster takes to notice a silent node, which is one
 * heartbeat interval more than a lease. */
static inline sim_time cluster_detection_ns(const struct scenario_cluster *cluster)
{
    return cluster_lease_ns(cluster) + cluster->heartbeat.interval_ns;
}

/* Checks the clusters, decides the roles of their networks, and assigns nodes to the VMs that
 * name none. It runs before the rules for VMs. */
void cluster_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* Decides which cluster each LUN belongs to. It runs after LUNs and the disks of VMs have been
 * placed. */
void cluster_rules_check_storage(struct scenario *scenario, struct diagnostics *diagnostics);

/* Decides the length of leases, and checks the votes. Runs once the witness is known. */
void quorum_rules_apply(const struct scenario *scenario, struct scenario_cluster *cluster,
                        struct diagnostics *diagnostics);

#endif
