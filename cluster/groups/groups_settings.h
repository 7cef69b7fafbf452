/* cluster/groups/groups_settings.h - what a node is told about the VMs of its cluster.
 *
 * All nodes get the same settings, and borrow them for as long as they run. Groups are named by
 * their position in `groups`, members by their number. */
#ifndef ORRERY_CLUSTER_GROUPS_GROUPS_SETTINGS_H
#define ORRERY_CLUSTER_GROUPS_GROUPS_SETTINGS_H

#include "cluster/members/members.h"
#include "cluster/migration/migration_policy.h"

/* A bundle is the groups that share LUNs which have one owner at a time. They always have the same
 * owner, so one transaction has to hold them all. Most groups are a bundle of one. */
#define GROUPS_BUNDLE_MAX 128u

enum group_priority { PRIORITY_NO_AUTO_START, PRIORITY_LOW, PRIORITY_MEDIUM, PRIORITY_HIGH };

/* Why a VM cannot go to a member. */
enum obstacle {
    OBSTACLE_NONE,
    OBSTACLE_NOT_POSSIBLE,
    OBSTACLE_NETWORK,
    OBSTACLE_STORAGE,
    OBSTACLE_PROCESSOR,
    OBSTACLE_ABSENT,
    OBSTACLE_DOWN,
    OBSTACLE_STOPPING,
    OBSTACLE_PAUSED,
    OBSTACLE_QUARANTINED,
    OBSTACLE_ANTI_AFFINITY,
    OBSTACLE_MEMORY,
};

struct preferred_owners {
    uint8_t members[MEMBERS_MAX];
    uint8_t count;
};

/* What an administrator changes of a VM. */
struct vm_settings_change {
    bool sets_preferred;
    struct preferred_owners preferred;
    struct rt_memory_limits limits; /* as for memory_limits_change */
};

struct group_settings {
    const char *name;
    uint32_t number; /* by which records name it */
    uint64_t pages;  /* that it starts with */
    bool dynamic_memory;
    uint64_t state_file_bytes; /* that it holds while it is on; 0: none */
    struct rt_announcement announcement;
    uint32_t first_owner;
    bool starts_offline;

    uint32_t next_in_bundle;      /* a ring, in ascending order */
    const char *lun_volume;       /* one of its volumes, if any is ever a part of a LUN */
    rt_time mount_ns, unmount_ns; /* of all its LUNs with one owner together */

    enum obstacle obstacles[MEMBERS_MAX]; /* those that never change */
    struct preferred_owners preferred;    /* until the database has others */
    enum group_priority priority;
    uint32_t anti_affinity, affinity; /* classes; 0: none */
    const uint32_t *needs;            /* groups that have to run before it starts */
    uint32_t need_count;
    bool is_needed; /* by another group */

    /* After a failure it restarts in place, then moves, so often in a period each. */
    uint32_t restarts_max, failovers_max;
    rt_time restart_period_ns, failover_period_ns;
    rt_time failback_ns; /* after a preferred owner has come back; RT_FOREVER: never */
    rt_time failback_from_ns, failback_for_ns; /* the hours of each day in which it may */
    rt_time longer_isolation_ns;               /* by how much its own exceeds that of the members */
    rt_time retry_ns;                          /* after it has failed for good; 0: never */
    rt_time heartbeat_timeout_ns; /* a guest that is silent for so long has failed; 0: never */
    bool can_be_saved;            /* it has a place for the saved state of a quick migration */
    bool is_saved_offline;      /* there, when the cluster stops it for a while (groups_saved.c) */
    bool is_turned_off_offline; /* then, instead of being shut down */
    /* It leaves a node whose NIC on one of these networks has no carrier. */
    const char *const *protected_networks;
    uint32_t protected_count;
    bool any_processor;  /* it does not depend on the processor that it booted on */
    bool any_generation; /* ... only on its maker */
};

enum place_by { PLACE_BY_FREE_MEMORY, PLACE_BY_FEWEST_VMS };

enum balance_mode { BALANCE_OFF, BALANCE_PROPOSE, BALANCE_MOVE };
struct balance_settings {
    enum balance_mode mode;
    rt_time every_ns;
    rt_time window_ns;       /* over which its processors have to be overloaded, too */
    rt_time rest_ns;         /* after a period without a move, unless a member joins */
    rt_time cool_down_ns;    /* before the same VM moves again */
    uint32_t above_permille; /* a node with less load keeps its VMs */
    uint32_t gain_permille;  /* the least by which a move lowers the higher load of its two nodes */
};

/* What becomes of the VMs of a node whose lease has ended. The hypervisor pauses them in any case. */
enum without_quorum { WITHOUT_QUORUM_PAUSE, WITHOUT_QUORUM_TURN_OFF, WITHOUT_QUORUM_RESET };

enum groups_shutdown {
    SHUTDOWN_MIGRATE,   /* VMs migrate; those that cannot, fail over */
    SHUTDOWN_SAVE,      /* the same, by quick migration */
    SHUTDOWN_FAIL_OVER, /* they shut down and boot elsewhere */
    SHUTDOWN_WAIT,      /* they shut down and wait for this node */
    SHUTDOWN_CLUSTER,   /* the same on all nodes, each VM after those that need it */
};

struct groups_settings {
    const struct group_settings *groups; /* in the order of their names, as by strcmp */
    uint32_t count;
    rt_time lease_ns;
    rt_time reboot_wait_ns; /* for an owner that was shut down with its VMs */
    rt_time start_wait_ns;  /* for an owner that is late when the cluster starts; 0: as ever */
    /* The leases of VMs end so much before that of their node (members_settings.cold_isolation_ns). */
    rt_time lease_cut_ns;
    bool starts_needed;     /* a request to start a group starts those that it needs */
    rt_time start_delay_ns; /* a group is ready no sooner than this after its boot has begun */
    bool strict_anti_affinity, preemption;
    enum place_by place_by;
    uint32_t starts_at_once;  /* on one member; 0: no limit */
    rt_time network_check_ns; /* between two looks at protected networks */
    rt_time follow_volume_ns; /* until a VM goes to the site of its volume; 0: never */
    enum without_quorum without_quorum;
    enum group_priority live_from;       /* a node that is emptied saves the VMs below it */
    uint32_t moves_at_once[MEMBERS_MAX]; /* by member, when it empties itself; 0 counts as 1 */
    /* By the member on which a VM booted: a bit for each member whose processor can take it over. */
    uint32_t compatible[MEMBERS_MAX];
    uint32_t same_maker[MEMBERS_MAX]; /* the same for a VM of `any_generation` */
    uint32_t sites[MEMBERS_MAX];      /* by member: the same number for those at one site */
    uint32_t elsewhere;               /* a bit for each member that is not at the preferred site */
    struct migration_policy policy;   /* of the migrations that the cluster starts by itself */
    struct balance_settings balance;
    /* If there are any, a node that has rebooted starts no VM until one of them has answered. */
    const uint32_t *domain_controllers;
    uint32_t domain_controller_count;
    uint32_t scale; /* each page stands for so many */
};

#endif
