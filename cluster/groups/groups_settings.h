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
    OBSTACLE_RIVAL,
    OBSTACLE_STRICT_RULE, /* what OBSTACLE_NOT_POSSIBLE is called in Proxmox VE */
    OBSTACLE_DEVICES,
    OBSTACLE_NO_MIGRATION,
    OBSTACLE_MEMORY,
};

struct preferred_owners {
    uint8_t members[MEMBERS_MAX];
    uint8_t count;
};

/* An administrator's change to the settings of a VM. */
struct vm_settings_change {
    bool sets_preferred;
    struct preferred_owners preferred;
    struct rt_memory_limits limits; /* as for memory_limits_change */
};

/* A VM under the HA manager of Proxmox VE. */
struct ha_resource {
    uint32_t rank;                   /* VMs of lower rank are placed first */
    int32_t priorities[MEMBERS_MAX]; /* node affinity: the highest wins */
    uint32_t together;               /* the class of its partners in positive affinity; 0: none */
    const uint32_t *rivals;          /* the groups in negative affinity with it */
    uint32_t rival_count;
    bool fails_back;
    bool is_disabled;   /* while it is off, it stays with an owner that has failed */
    bool is_replicated; /* its disks are local, and only two members have a copy */
    /* How often a failed start is repeated on each node, and on how many further nodes. */
    uint32_t restarts_max, relocations_max;
};

struct group_settings {
    const char *name;
    uint32_t number; /* the number that identifies the VM in records */
    uint64_t pages;  /* the VM's startup memory */
    bool dynamic_memory;
    uint64_t state_file_bytes; /* the space reserved for its saved state while it is on; 0: none */
    /* The volumes of the disks without whose files the VM does not start, by disk number. */
    const char *const *needed_disks;
    uint32_t needed_disk_count;
    struct rt_announcement announcement;
    uint32_t first_owner;
    bool starts_offline;

    uint32_t next_in_bundle;      /* links the groups of a bundle into a ring, in ascending order */
    const char *lun_volume;       /* one of its volumes, if any is ever a part of a LUN */
    rt_time mount_ns, unmount_ns; /* the total times for all of the VM's single-owner LUNs */

    enum obstacle obstacles[MEMBERS_MAX]; /* for each member, the obstacle that never changes */
    struct preferred_owners preferred;    /* the initial list, which the database may override */
    enum group_priority priority;
    uint32_t anti_affinity, affinity; /* classes; 0: none */
    const uint32_t *needs;            /* groups that have to run before it starts */
    uint32_t need_count;
    bool is_needed; /* another group needs this group */

    /* After a failure the VM restarts in place, up to `restarts_max` times per period. Then it
     * moves, up to `failovers_max` times per period. */
    uint32_t restarts_max, failovers_max;
    rt_time restart_period_ns, failover_period_ns;
    rt_time failback_ns; /* the delay after a preferred owner has come back; RT_FOREVER: never */
    rt_time failback_from_ns, failback_for_ns; /* the daily window for failback */
    /* how much longer the VM's isolation period is than the members' */
    rt_time longer_isolation_ns;
    rt_time retry_ns; /* the delay before a VM in GROUP_FAILED is tried again; 0: never */
    rt_time heartbeat_timeout_ns; /* a guest that is silent for so long has failed; 0: never */
    bool can_be_saved;            /* it has a place for the saved state of a quick migration */
    bool migrates_only_quick, never_migrates;
    /* the VM is saved when the cluster stops it for a while (groups_saved.c) */
    bool is_saved_offline;
    bool is_turned_off_offline; /* such a stop turns the VM off instead of shutting it down */
    /* The VM leaves a node whose NIC on one of these networks has no carrier. */
    const char *const *protected_networks;
    uint32_t protected_count;
    bool any_processor;  /* the VM does not depend on the processor that it booted on */
    bool any_generation; /* the VM depends only on the maker of that processor */
    struct ha_resource ha;
};

enum place_by { PLACE_BY_FREE_MEMORY, PLACE_BY_FEWEST_VMS };

enum balance_mode { BALANCE_OFF, BALANCE_PROPOSE, BALANCE_MOVE };
struct balance_settings {
    enum balance_mode mode;
    rt_time every_ns;
    rt_time window_ns; /* a node's processors must also be overloaded on average over this time */
    rt_time rest_ns;   /* the pause after a period without a move, unless a member joins */
    rt_time cool_down_ns;    /* the least time before the same VM moves again */
    uint32_t above_permille; /* a node with less load keeps its VMs */
    uint32_t gain_permille;  /* the least by which a move lowers the higher load of its two nodes */
};

/* What becomes of the VMs of a node whose lease has ended. The hypervisor pauses them in any case. */
enum without_quorum { WITHOUT_QUORUM_PAUSE, WITHOUT_QUORUM_TURN_OFF, WITHOUT_QUORUM_RESET };

enum groups_shutdown {
    SHUTDOWN_MIGRATE,   /* VMs migrate; those that cannot, fail over */
    SHUTDOWN_SAVE,      /* like SHUTDOWN_MIGRATE, but by quick migration */
    SHUTDOWN_FAIL_OVER, /* VMs shut down and boot elsewhere */
    SHUTDOWN_WAIT,      /* VMs shut down and wait for this node */
    SHUTDOWN_CLUSTER,   /* like SHUTDOWN_WAIT on all nodes; a VM stops after those that need it */
};

/* The HA manager of Proxmox VE (placement.h H1 to H6, groups_ha_*.c). With it, every bundle is one
 * group. SHUTDOWN_FAIL_OVER leaves the VMs to the node for the fence delay, and the other kinds of
 * a node's shutdown leave it those that have not moved for ever. */
struct ha_settings {
    bool is_on;
    rt_time fence_delay_ns, lock_ns, round_ns;
    const uint32_t *order; /* all groups, by rank */
};

struct groups_settings {
    const struct group_settings *groups; /* in the order of their names, as by strcmp */
    uint32_t count;
    rt_time lease_ns;
    rt_time reboot_wait_ns; /* how long to wait for an owner that was shut down with its VMs */
    /* the wait for an owner that is late at cluster start; 0: no extra wait */
    rt_time start_wait_ns;
    /* The leases of VMs end so much before that of their node (members_settings.cold_isolation_ns). */
    rt_time lease_cut_ns;
    bool starts_needed;     /* a request to start a group starts those that it needs */
    rt_time start_delay_ns; /* a group is ready no sooner than this after its boot has begun */
    bool strict_anti_affinity, preemption;
    enum place_by place_by;
    uint32_t starts_at_once;  /* the most VMs that boot at once on one member; 0: no limit */
    rt_time network_check_ns; /* the interval between checks of protected networks */
    rt_time follow_volume_ns; /* the delay until a VM moves to its volume's site; 0: never */
    enum without_quorum without_quorum;
    /* an evacuation moves VMs of lower priority by quick migration */
    enum group_priority live_from;
    /* each member's concurrent moves in an evacuation; 0 counts as 1 */
    uint32_t moves_at_once[MEMBERS_MAX];
    /* By the member on which a VM booted: a bit for each member whose processor can take it over. */
    member_set compatible[MEMBERS_MAX];
    member_set same_maker[MEMBERS_MAX]; /* like `compatible`, for a VM with `any_generation` */
    uint32_t sites[MEMBERS_MAX];        /* the number of each member's site */
    member_set elsewhere;            /* a bit for each member that is not at the preferred site */
    bool begins_paused[MEMBERS_MAX]; /* It holds until the database has an entry for the member. */
    /* the policy for migrations that the cluster starts by itself */
    struct migration_policy policy;
    struct balance_settings balance;
    struct ha_settings ha;
    /* The addresses of the domain controllers. If there are any, a node that has rebooted starts
     * no VM until one of them has answered. */
    const uint32_t *domain_controllers;
    uint32_t domain_controller_count;
    uint32_t scale; /* the number of full-size pages that each page stands for */
};

#endif
