/* cluster/groups/groups_parts.h - what the files of this folder share. Not for others.
 *
 *   groups.c           start, leases, events; the task that runs claims and failover
 *   groups_database.c  this node's decoded copy of the entries, and transactions on them
 *   group_worker.c     brings one VM into line with its entry, on a task that lasts only as long
 *   group_power.c      commits a request for a VM's power
 *   group_state_file.c a VM that is on holds the room for its saved state
 *   groups_failover.c  the leader finds owners for groups that have none (placement.c)
 *   groups_saved.c     saves a VM that has to stop for a while, and restores it
 *   groups_arbiter.c   migrations ask the database who goes on with a VM
 *   groups_authority.c cluster/vms asks whether this node may run a VM, and passes requests on
 *   groups_layouts.c   the database keeps which disks a VM has, and where
 *   groups_orders.c    what an administrator asks for: pause, move, evacuate, shut down
 *   groups_monitor.c   what an owner does unasked: failback, lost networks and LUNs, sites
 *   groups_health.c    VMs that have outlived their lease, hang, or are due for another try
 *   groups_balance.c   an overloaded node gives a VM away */
#ifndef ORRERY_CLUSTER_GROUPS_GROUPS_PARTS_H
#define ORRERY_CLUSTER_GROUPS_GROUPS_PARTS_H

#include "cluster/base/tasks.h"
#include "cluster/groups/group_entry.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/migration/migration_arbiter.h"
#include "cluster/vms/vms.h"

#define GROUPS_S        INT64_C(1000000000)
#define GROUPS_RETRY_NS (GROUPS_S / 4)
#define GROUPS_DISK_NS  (60 * GROUPS_S) /* a guest's time-out for its disks */

enum guest_end { GUEST_LIVES, GUEST_OFF, GUEST_DIED };

enum request_state { REQUEST_DONE, REQUEST_OPEN, REQUEST_VOID, REQUEST_OVERTAKEN };

/* What was last asked of a VM's power on this node (G5). */
struct power_request {
    enum request_state state;
    enum vms_power power;
    uint32_t serial;
    bool resets; /* the worker has yet to take an instance that has just ended for no failure */
    bool as_owner;
    uint64_t id;              /* of an administrator's order; else 0 */
    rt_time deadline;         /* rt_uptime */
    struct vms_order *orders; /* they end with it: its own, and those that it has replaced */
    uint64_t incarnation;     /* of the owner when it was made; 0 before the first claim */
    uint64_t follows;         /* group_power_version at that time */
    bool had_lease;
    rt_time made_at; /* rt_wall_clock */
};

/* A group as this node sees it. */
struct group {
    struct groups *groups;
    struct preferred_owners preferred; /* as the database has them */
    const struct group_settings *settings;
    struct vms_vm *record;
    struct group_entry entry;
    uint64_t version; /* of `entry` */

    struct rt_vm *vm; /* its instance here, or NULL */
    struct group *next_resident;
    uint64_t vm_epoch;   /* in which the last instance here was started */
    uint64_t boot_epoch; /* for which the worker last began a boot */
    rt_time ready_at;    /* by `start_delay_ns` */
    enum { STATE_FILE_UNKNOWN, STATE_FILE_HELD, STATE_FILE_GONE } state_file;
    enum guest_end end;
    bool doomed; /* the instance is to be turned off at once, for `doom` */
    enum group_reason doom;
    rt_time failed_since; /* when this owner first saw GROUP_FAILED; 0: it is not */
    bool holds_disks;
    bool holds_luns;            /* some, perhaps: a take of its disks has not ended well */
    bool disks_in_transit;      /* they are being taken or released */
    uint64_t disks_incarnation; /* in which it took them; 0 before the first claim */
    bool working;               /* it has a worker, or is lent to an operation */
    uint64_t told_epoch;        /* the last that GROUPS_OWNED was recorded for */
    enum group_state told_state;
    uint32_t told_wait; /* a checksum of the last GROUPS_WAITS */
    uint32_t restarts;
    rt_time restarts_since;
    /* What follows from the guest's last failure once this epoch has begun. */
    struct counted_failure {
        uint64_t epoch;
        uint32_t restarts;
        bool moves;
    } failure;

    struct power_request request;
    bool requesting;        /* the request has a task */
    rt_time unplaced_since; /* as the leader has found; 0: it is not */
    bool cannot_start;      /* its last start here has failed, so others do not wait for it */
    bool awaits_guest;      /* the worker waits for it to shut down */
    /* The VM is to stop here, and the group to go to a member, or to whom the leader chooses. */
    struct {
        bool wanted;
        uint32_t to;
        enum group_reason reason;
        bool stays_off; /* at its next owner, unless a request has come since `power_version` */
        uint64_t power_version;
    } leave;
    /* A migration is at work on it. The worker may take it away until it is pinned. */
    struct {
        uint64_t ticket; /* 0: none */
        bool incoming, pinned;
    } hold;

    rt_time orphan_since; /* as the leader saw it; 0: it has an owner */
    struct group *next_orphan;
    rt_time move_not_before;
    rt_time astray_since; /* it runs at another site than its volume's; 0: it does not */
    rt_time owned_since;
    rt_time busy_ns;       /* of the VM, when balance last looked */
    bool probing;          /* its LUN is being read */
    bool has_missed_check; /* of its networks, meanwhile */
};

struct groups {
    struct rt *rt;
    const struct groups_settings *settings;
    struct groups_services with;
    struct database *db;
    struct members_status status;
    rt_time lease_until, vm_lease_until;
    bool has_failed; /* false: no group waits for another try */
    /* When it first had a lease after a reboot; 0: not yet, or it has run since the cluster began. */
    rt_time started_at;
    bool has_rebooted;
    uint32_t met; /* a bit for each member that has been IN and in its view since it booted */
    bool has_met_survivor; /* one of those has run since before that */
    struct group *all;
    struct group *residents; /* those with an instance here */
    struct host {
        struct host_entry entry;
        uint64_t version;
        rt_time available_since; /* 0: it is not */
    } hosts[MEMBERS_MAX];
    bool awaits_domain;
    uint32_t booting;          /* VMs */
    uint32_t saving;           /* VMs */
    bool parks_saved;          /* this shutdown saves the VMs that it stops */
    bool expects_stops;        /* other members may be about to announce their shutdown */
    bool parks_here;           /* ... and keeps them for this node's return */
    rt_time networks_check_at; /* the next look at protected networks */
    bool lacks_worker;         /* a group has work, and there was no memory for its task */
    enum groups_parking { PARKING_NONE, PARKING_NODE, PARKING_CLUSTER } parking;
    int64_t spare_seen;    /* free pages when foreign VMs were last counted */
    uint64_t foreign_seen; /* what that count came to */
    bool news;             /* for the manager's task */
    struct rt_condition changed;
    struct vms_watch vms_watch;
    struct members_watch members_watch;
    struct db_watch settings_watch;
    struct db_watch group_watch, host_watch, layout_watch, memory_watch;
    struct migration_arbiter arbiter;
};

static inline uint32_t group_index(const struct group *group)
{
    return (uint32_t)(group - group->groups->all);
}
/* Walks the bundle of `first`; NULL after its last group. */
static inline struct group *bundle_next(const struct group *first, const struct group *group)
{
    struct group *next = &group->groups->all[group->settings->next_in_bundle];
    return next == first ? NULL : next;
}

/* ---- groups.c ---- */

struct group *groups_find(const struct groups *groups, const char *vm);
/* The entry names this node as its first owner, which has not claimed it yet. */
bool group_is_unclaimed_here(const struct group *group);
/* The entry names this node, in its present incarnation. */
bool group_is_mine(const struct group *group);
/* As groups_owns. */
bool group_is_owned(const struct group *group);
/* G2: the instance here is the one that may run. */
bool group_vm_is_current(const struct group *group);
/* G2, G6: passes this node's lease on to the instance. */
void group_renew_lease(const struct group *group);
/* Makes `vm` the instance of the present epoch, under this node's lease. */
void group_attach(struct group *group, struct rt_vm *vm);
void group_destroy_vm(struct group *group);
/* Tells the watchers of the VM when it gets them. */
void group_set_holds_disks(struct group *group, bool holds);
/* Something has changed: wakes all who wait. */
void groups_notify(struct groups *groups);
void groups_wake_all(struct groups *groups);
RT_BLOCKS void groups_sleep(struct groups *groups, rt_time ns);
/* Waits for groups_notify; false once the deadline has passed. */
RT_BLOCKS bool groups_wait(struct groups *groups, rt_time deadline);
/* Records a kind that has one field after `vm`. */
void group_record(const struct group *group, enum groups_record kind, int64_t value);
/* Records why it cannot start, unless that was the last thing said. */
void group_record_wait(struct group *group, const char *why);

/* ---- groups_database.c ---- */

void groups_follow_database(struct groups *groups);
/* Records a new epoch or state of a group that this node owns. */
void group_record_news(struct group *group);
/* Updates `available_since` of all hosts. */
void groups_note_availability(struct groups *groups);
struct member_info groups_member(const struct groups *groups, uint32_t member);
/* The owner is a member, in the incarnation that the entry names. */
bool group_owner_lives(const struct group *group);
/* Gives an entry to a member or to MEMBER_NONE, in a new epoch. A migration that is under way stays
 * valid if that member is its other end. */
void group_entry_give(const struct groups *groups, struct group_entry *entry, uint32_t member,
                      enum group_reason reason);

/* Changes of several groups that take effect together. Start with {.groups}. */
struct transaction {
    struct groups *groups;
    struct transaction_space *space;
    uint32_t count;
    uint32_t owners; /* a bit for each member that has to stay as it is */
    bool failed;
};
#define TRANSACTION_BATCH 32u /* beyond so many changes, add no further bundle */
void transaction_put(struct transaction *transaction, const struct group *group,
                     const struct group_entry *entry);
/* A change of another key, after transaction_put. It is borrowed until the commit. */
void transaction_add(struct transaction *transaction, struct db_change change);
/* True if it took effect, or was empty. After false it still may: callers look at the entries. */
RT_BLOCKS bool transaction_commit(struct transaction *transaction);
RT_BLOCKS bool group_commit(const struct group *group, const struct group_entry *entry);
RT_BLOCKS bool bundle_give(struct group *first, uint32_t member, enum group_reason reason);
/* `with` is NULL, or two changes of other keys. */
RT_BLOCKS bool host_commit(struct groups *groups, uint32_t member, const struct host_entry *entry,
                           const struct db_change with[2]);

/* ---- group_power.c ---- */

/* Replaces the request. Without `order` it is that of a service on the owner. */
void group_request_power(struct group *group, enum vms_power power, struct vms_order *order);
/* Of a request that is open. It ends its orders. */
void group_close_request(struct group *group, enum request_state state);
/* Changes with each request for the group that is committed, from whichever member. */
uint64_t group_power_version(const struct group *group);
/* Whether the request needs its task. The worker begins no step meanwhile. */
bool group_request_is_due(const struct group *group);
bool group_was_started_for(void *context, uint32_t request);
bool group_is_ordered_off(const struct group *group);
RT_BLOCKS void group_request_task(struct rt *rt, void *context);

/* ---- group_worker.c ---- */

/* Starts a worker if there is something to do. */
void group_wake(struct group *group);
/* Settles and closes the disks of a VM that has no instance here. */
RT_BLOCKS void group_close_disks(struct group *group);
/* This node cannot start the VM. After a while another may try, unless it has neighbours here. */
RT_BLOCKS void group_fail_start(struct group *group, const char *why);
/* Has the bundle stopped here and given away. */
void bundle_leave(struct group *first, uint32_t to, enum group_reason reason);
/* Whether any group of the bundle is leaving, migrating or being worked on. */
bool bundle_is_busy(const struct group *first);

/* ---- the other files ---- */

/* One pass of the leader. True if it has to look again later, even if nothing changes. */
RT_BLOCKS bool groups_fail_over(struct groups *groups);
void groups_take_authority(struct groups *groups);
void groups_keep_layouts(struct groups *groups);
void groups_arbitrate(struct groups *groups);
/* Where the bundle would go from this node, by placement_choose. If nowhere, `why` says why. */
uint32_t bundle_choose(const struct group *first, uint32_t excluded, bool migrates,
                       char why[PLACEMENT_WHY_BYTES]);
/* Whether it cannot go to that member; then `why` has reason and remedy. */
bool bundle_refuses(const struct group *first, uint32_t member, bool migrates,
                    char why[PLACEMENT_WHY_BYTES]);
/* Migrates the bundle's VMs, and returns whether they have left. */
RT_BLOCKS bool bundle_migrate(struct group *first, uint32_t to, enum group_reason reason);
/* The first of its protected networks that has no carrier on this node, or NULL. */
const char *group_lost_network(const struct group *group);
/* As in a placement_request. */
uint32_t group_volume_site(const struct group *group);
RT_BLOCKS void groups_monitor(struct rt *rt, void *context);
RT_BLOCKS void groups_balance(struct rt *rt, void *context);

/* ---- groups_saved.c: for the worker ---- */

/* Tells cluster/vms whether this node owns a VM that is saved. */
void group_follow_mark(const struct group *group);
/* If its settings and the reason call for it. After true the instance is paused for good, and has
 * to be destroyed; after false it runs as before. */
RT_BLOCKS bool group_save(struct group *group, enum group_reason reason);
/* Of an entry that is `saved`: runs the VM from there, or drops the mark so that it boots. */
RT_BLOCKS void group_restore(struct group *group);

/* ---- group_state_file.c: steps of the worker, and whether they are due ---- */

bool group_lacks_state_file(const struct group *group);
RT_BLOCKS void group_hold_state_file(struct group *group);
bool group_has_idle_state_file(const struct group *group);
RT_BLOCKS void group_drop_state_file(struct group *group);

/* ---- groups_health.c ---- */

/* Whether the settings give groups_watch_health anything to do. */
bool groups_need_health(const struct groups_settings *settings);
RT_BLOCKS void groups_watch_health(struct rt *rt, void *context);
/* Dooms the instances here if the lease is over and the settings say so. Precedes each renewal. */
void groups_check_lease(struct groups *groups);
/* Follows each change of the lease or of the residents. */
void groups_set_watchdog(const struct groups *groups);
/* It has failed for good, and for long enough to be tried again. */
bool group_retry_is_due(const struct group *group);

/* ---- groups_memory.c ---- */

/* What cannot be reclaimed of a VM. */
uint64_t groups_committed_pages(struct rt_vm_memory memory);
/* Fills in what its owner has published of its present run, if anything. */
void group_picture_memory(const struct group *group, struct placement_group *out);
RT_BLOCKS void groups_publish_memory(struct groups *groups);

/* ---- groups_configure.c ---- */

void groups_follow_settings(struct groups *groups);
/* For vms_authority. */
void group_read_limits(void *context, struct rt_memory_limits *limits);

#endif
