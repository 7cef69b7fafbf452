/* testbed/language/scenario_clusters.h - the failover clusters of a scenario, and their shared volumes.
 *
 * The rules of scenario.h hold here, too. schema_clusters.c has the keys, cluster_rules.c checks them. */
#ifndef ORRERY_TESTBED_SCENARIO_CLUSTERS_H
#define ORRERY_TESTBED_SCENARIO_CLUSTERS_H

#include "testbed/language/scenario_groups.h"
#include "testbed/language/scenario_version.h"

/* Where every node shows the volumes, each under its given name. */
#define SCENARIO_VOLUME_ROOT "C:\\ClusterStorage\\"

struct scenario_volume {
    const struct yaml_node *source;
    const char *given; /* "Volume1" */
    struct scenario_label label;
    uint32_t lun;         /* SIM_NONE: it is a mirror in the pool of its cluster */
    int64_t copies;       /* of a mirror; else QUANTITY_ABSENT */
    uint32_t coordinator; /* the first one; SIM_NONE: the cluster chooses */
    bool needs_coordinator, writes_through;
    int64_t pause_after_ns;
    int64_t pause_limit_ns; /* QUANTITY_ABSENT: none */
    int64_t pause_below_bytes;
    enum { SCENARIO_RESUMES, SCENARIO_STAYS_PAUSED } after_full;
    enum { SCENARIO_STARTS_AGAIN, SCENARIO_STAYS_OFF } after_limit;
    enum { SCENARIO_MAINTENANCE_PAUSES, SCENARIO_MAINTENANCE_STOPS } maintenance;
    bool backup_redirects, backup_saves;
    const char *image;  /* NULL: none */
    int64_t size_bytes; /* QUANTITY_ABSENT: that of the image or the LUN */
    bool blank;
    /* Decided. */
    const char *name; /* "office/Volume1" */
    uint32_t cluster;
    int64_t mirror_bytes,
        taken_bytes; /* of a mirror: the most that it ever has; what disks of VMs take */
};

struct pool_layout; /* cluster/pool/pool_layout.h */

/* Drives of a cluster's nodes, on which its mirrors lie. */
struct scenario_pool {
    const struct yaml_node *source; /* NULL: the cluster has none */
    struct scenario_parts disks;
    int64_t slab_bytes, region_bytes;
    int64_t repair_depth;
    int64_t repair_bps;               /* QUANTITY_ABSENT: no limit */
    const struct pool_layout *layout; /* decided; NULL after an error */
    struct scenario_parts added_later;
    int64_t retire_after_ns; /* QUANTITY_ABSENT: never */
    enum { SCENARIO_DOMAIN_NODE, SCENARIO_DOMAIN_RACK, SCENARIO_DOMAIN_SITE } fault_domain;
};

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
    /* Decided. */
    uint32_t network;
    /* Networks of different nodes that lines join count as one: the position of the first of them. */
    uint32_t joined;
    /* As `joined`. If a cluster has too many networks, those without a common node also share one number. */
    uint32_t numbered_as;
    int64_t storage_rank; /* as `metric`, but the same for networks that are used together */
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
    int64_t cross_threshold; /* between nodes in different subnets or sites */
    int64_t lease_threshold; /* decided: the largest that applies to two of its nodes */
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
    enum scenario_version version;
    enum scenario_quorum quorum;
    struct scenario_heartbeat heartbeat;
    struct scenario_quarantine quarantine;
    int64_t isolation_ns, clock_error_ppb;
    int64_t node_isolation_ns; /* decided: the shortest that any of its VMs has */
    enum { SCENARIO_ISOLATED_RUN, SCENARIO_ISOLATED_PAUSE } when_isolated;
    int64_t share_pause_limit_ns; /* QUANTITY_ABSENT: none */
    enum without_quorum without_quorum;
    int on_shutdown; /* enum groups_shutdown, or SCENARIO_SHUTDOWN_CONDITIONAL */
    bool spreads_volumes;
    struct scenario_parts no_vote, loses_ties, joins_later;
    struct scenario_indices migration_networks; /* as given; may be empty */
    uint32_t preferred_site;                    /* or SIM_NONE */
    struct scenario_volume *volumes;
    uint32_t volume_count;
    struct scenario_pool pool;
    struct scenario_placement placement;
    struct scenario_balance balance;
    /* Loaded: every network on which a member has a NIC, in the order of the scenario's. */
    struct scenario_cluster_network *networks;
    uint32_t network_count;
    /* Decided. */
    struct scenario_part witness; /* a LUN, a client, or SCENARIO_NO_PART */
    uint32_t first_volume;        /* into scenario.volumes */
    bool is_multichannel;
};

/* The node's number in the cluster; SIM_NONE if it is no member. */
uint32_t scenario_member_of(const struct scenario_cluster *cluster, uint32_t node);
bool scenario_lists_node(const struct scenario_parts *nodes, uint32_t node);

/* Whether two nodes of the cluster are at different sites, or share none of its networks. */
bool scenario_are_far_apart(const struct scenario *scenario, const struct scenario_cluster *cluster,
                            struct scenario_part a, struct scenario_part b);
/* Whether the cluster prefers a site, and the node is not there. */
bool scenario_is_elsewhere(const struct scenario *scenario, const struct scenario_cluster *cluster,
                           uint32_t node);
/* Whether it has volumes and several sites, and its VMs follow their volumes. */
bool scenario_volumes_have_sites(const struct scenario *scenario,
                                 const struct scenario_cluster *cluster);

/* Checks the clusters, decides the roles of their networks, and deals out the VMs that name no node. Runs before the rules for VMs. */
void cluster_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* Runs once LUNs and the disks of VMs have their places: decides which cluster each LUN belongs to. */
void cluster_rules_check_storage(struct scenario *scenario, struct diagnostics *diagnostics);

/* Decides the length of leases, and checks the votes. Runs once the witness is known. */
void quorum_rules_apply(const struct scenario *scenario, struct scenario_cluster *cluster,
                        struct diagnostics *diagnostics);

#endif
