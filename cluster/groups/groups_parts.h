/* cluster/groups/groups_parts.h - what the files of this folder share. Not for others.
 *
 *   groups.c           start, leases, events; the task that runs claims and failover
 *   groups_database.c  this node's decoded copy of the entries, and transactions on them
 *   group_worker.c     brings one VM into line with its entry, on a task that lasts only as long
 *   group_power.c      commits a request for a VM's power
 *   group_start.c      tests what a start needs, and repeats or relocates one that fails
 *   group_state_file.c a VM that is on holds the room for its saved state
 *   groups_failover.c  the leader finds owners for groups that have none (placement.c)
 *   groups_saved.c     saves a VM that has to stop for a while, and restores it
 *   groups_arbiter.c   migrations ask the database who goes on with a VM
 *   groups_authority.c cluster/vms asks whether this node may run a VM, and passes requests on
 *   groups_layouts.c   the database keeps which disks a VM has, and where
 *   groups_orders.c    what an administrator asks for: pause, move, evacuate, shut down
 *   groups_monitor.c   what an owner does unasked: failback, lost networks and LUNs, sites
 *   groups_reach.c     members publish the VMs whose storage they do not reach
 *   groups_health.c    VMs that have outlived their lease, hang, or are due for another try
 *   groups_ha_recovery.c  the timers by which Proxmox VE recovers VMs
 *   groups_ha_moves.c  owners move VMs until the rules of Proxmox VE hold
 *   groups_balance.c   an overloaded node gives a VM away */
#ifndef ORRERY_CLUSTER_GROUPS_GROUPS_PARTS_H
#define ORRERY_CLUSTER_GROUPS_GROUPS_PARTS_H

#include "cluster/base/tasks.h"
#include "cluster/groups/group_entry.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/migration/migration_arbiter.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"

#define GROUPS_RETRY_NS (RT_S / 4)
#define GROUPS_DISK_NS  (60 * RT_S) /* a guest's time-out for its disks */
#define STUCK_PREFIX    "stuck/"    /* group_waits.c */
#define CUT_OFF_PREFIX  "cut-off/"  /* groups_reach.c */

enum guest_end { GUEST_LIVES, GUEST_OFF, GUEST_DIED };

enum request_state { REQUEST_DONE, REQUEST_OPEN, REQUEST_VOID, REQUEST_OVERTAKEN };

/* What was last asked of a VM's power on this node (G5). */
struct power_request {
    enum request_state state;
    enum vms_power power;
    uint32_t serial;
    bool resets; /* the worker has yet to clear a just-ended instance, counting no failure */
    bool as_owner;
    uint64_t id;              /* the id of an administrator's order, or 0 */
    rt_time deadline;         /* rt_uptime */
    struct vms_order *orders; /* the orders that end with the request, including replaced ones */
    uint64_t incarnation;     /* the owner's incarnation when requested; 0 before the first claim */
    uint64_t follows;         /* group_power_version when requested */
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
    uint64_t version; /* the database version of `entry` */

    struct rt_vm *vm; /* its instance here, or NULL */
    struct group *next_resident;
    uint64_t vm_epoch;   /* the epoch in which the last instance here was started */
    uint64_t boot_epoch; /* the epoch for which the worker last began a boot */
    rt_time ready_at;    /* when the VM counts as ready: `start_delay_ns` after its boot began */
    enum { STATE_FILE_UNKNOWN, STATE_FILE_HELD, STATE_FILE_GONE } state_file;
    uint64_t disks_checked; /* the `version` at which group_check_disks last found no fault */
    enum guest_end end;
    bool doomed; /* the instance is to be turned off at once; `doom` is the reason */
    enum group_reason doom;
    rt_time failed_since; /* when this owner first saw GROUP_FAILED; 0: not failed */
    /* VMS_OWNED_ELSEWHERE was sent, and this node has not been the owner since. */
    bool told_elsewhere;
    bool holds_disks;
    bool holds_luns;       /* an unfinished attempt to take the disks may have left LUNs held */
    bool disks_in_transit; /* the disks are being taken or released */
    uint64_t disks_incarnation; /* the incarnation that took the disks; 0 before the first claim */
    bool working;               /* the group has a worker, or is lent to an operation */
    uint64_t told_epoch;        /* the last epoch for which GROUPS_OWNED was recorded */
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

    /* The progress of group_start.c. Each change of the entry clears it. */
    struct start_progress {
        rt_time valid_until; /* Until then the VM may start without another test. */
        uint32_t restarts;
    } start;

    struct power_request request;
    bool requesting;        /* the request has a task */
    rt_time unplaced_since; /* since when the leader has found no suitable node, or 0 */
    bool cannot_start;      /* the last start here failed, so other VMs do not wait for this one */
    bool awaits_guest;      /* the worker is waiting for the guest to shut down */
    /* The VM is to stop here, and the group to go to a member, or to whom the leader chooses. */
    struct {
        bool wanted;
        bool has_failed; /* The last attempt was given up, and the group stays here. */
        uint32_t to;
        enum group_reason reason;
        bool stays_off; /* the next owner leaves the VM off, unless `power_version` has changed */
        uint64_t power_version;
    } leave;
    /* A migration's hold on the group. The worker may revoke the hold until it is pinned. */
    struct {
        uint64_t ticket; /* 0: none */
        bool incoming, pinned;
    } hold;

    rt_time orphan_since; /* since when the leader has seen the group orphaned, or 0 */
    struct group *next_orphan;
    rt_time move_not_before;
    uint32_t move_cause;  /* why the cluster's last migration of the VM from here failed, or 0 */
    rt_time astray_since; /* since when the VM has been outside its volume's site, or 0 */
    member_set bound_for; /* the bit of the member to which this node is moving the VM, or 0 */
    enum group_reason ha_reason; /* why groups_ha_moves.c moves it */
    member_set told_overfills;   /* a bit for each member that GROUPS_OVERFILLS has named */
    rt_time owned_since;
    rt_time busy_ns;       /* the VM's busy time at the start of the balancing period */
    bool probing;          /* its LUN is being read */
    bool has_missed_check; /* a check of the networks was skipped during the probe */
};

struct groups {
    struct rt *rt;
    const struct groups_settings *settings;
    struct groups_services with;
    struct database *db;
    struct members_status status;
    rt_time lease_until, vm_lease_until;
    bool has_new_settings;   /* The leases of the VMs have yet to follow changed settings. */
    bool has_balancer_ended; /* The task of groups_balance.c found balancing switched off. */
    bool has_stuck;          /* false: the database has no key of group_waits.c */
    bool has_failed;         /* false: no group waits for another try */
    bool has_unclaimed;      /* false: no group is unclaimed here */
    /* When this node first had a lease after a reboot. It is 0 before then, and if the node has
     * run since the cluster began. */
    rt_time started_at;
    bool has_rebooted;
    member_set met;        /* a bit for each member seen IN and in view since this node booted */
    bool has_met_survivor; /* a member in `met` has been running since before that boot */
    struct group *all;
    struct group *residents; /* the list of groups with an instance here */
    struct host {
        struct host_entry entry;
        uint64_t version;
        rt_time available_since; /* 0 while the host is unavailable */
        /* The last time that the member was not IN and in view; `until` is RT_FOREVER meanwhile. */
        struct absence {
            rt_time since, until;
            bool was_master;      /* It fell silent with the master's lock. */
            bool handed_over;     /* It was the master, and left while in view. */
            rt_time locked_until; /* When its lock expires, unless it has left in order. */
        } absence;
    } hosts[MEMBERS_MAX];
    struct {
        rt_time leased_at; /* when this node was last seen to have a lease, or 0 */
        uint32_t master;
        uint32_t moves; /* the tasks of groups_ha_moves.c that move a VM */
        bool freezes;   /* for the host entry of this node's shutdown */
        bool is_active; /* This node's resource manager holds its lock and feeds the watchdog. */
        uint32_t idle_rounds; /* The rounds since the last resource has left this node. */
    } ha;
    struct {
        uint64_t incarnation;
        rt_time known_from; /* until then a missing connection may be a login in progress */
    } reach;
    bool awaits_domain;
    uint32_t booting;           /* the number of VMs that are booting */
    uint32_t saving;            /* the number of VMs that are being saved */
    bool parks_saved;           /* this shutdown saves the VMs that it stops */
    bool expects_stops;         /* other members may be about to announce their shutdown */
    bool parks_here;            /* this shutdown keeps the VMs for this node's return */
    member_set keeping_members; /* the set of groups_keep_vms_on */
    rt_time networks_check_at;  /* when protected networks are next checked */
    bool lacks_worker;          /* a group has work, and there was no memory for its task */
    enum groups_parking { PARKING_NONE, PARKING_NODE, PARKING_CLUSTER } parking;
    int64_t spare_seen;    /* free pages when foreign VMs were last counted */
    uint64_t foreign_seen; /* the foreign pages found by that count */
    bool news;             /* something has changed since the manager task began its pass */
    struct rt_condition changed;
    struct vms_watch vms_watch;
    struct members_watch members_watch;
    struct db_watch settings_watch, stuck_watch;
    struct db_watch group_watch, host_watch, layout_watch, memory_watch, reach_watch;
    struct migration_arbiter arbiter;
};

static inline uint32_t group_index(const struct group *group)
{
    return (uint32_t)(group - group->groups->all);
}
/* Returns whether the VM is in the state `error` of the HA manager, which then leaves it alone. */
static inline bool group_is_in_error(const struct group *group)
{
    return group->groups->settings->ha.is_on && group->entry.state == GROUP_FAILED;
}
/* Returns the group after `group` in the bundle of `first`, or NULL after the last. */
static inline struct group *bundle_next(const struct group *first, const struct group *group)
{
    struct group *next = &group->groups->all[group->settings->next_in_bundle];
    return next == first ? NULL : next;
}

/* ---- groups.c ---- */

struct group *groups_find(const struct groups *groups, const char *vm);
/* Returns whether this node is the group's first owner and has not claimed it yet. */
bool group_is_unclaimed_here(const struct group *group);
/* Returns whether the entry names this node, in its present incarnation, as the owner. */
bool group_is_mine(const struct group *group);
/* Returns whether this node may use the VM's disks now; see groups_owns. */
bool group_is_owned(const struct group *group);
/* Returns whether this node has an instance of the VM that is allowed to run (G2). */
bool group_vm_is_current(const struct group *group);
/* G2, G6: passes this node's lease on to the instance. */
void group_renew_lease(const struct group *group);
/* Makes `vm` the instance of the present epoch, under this node's lease. */
void group_attach(struct group *group, struct rt_vm *vm);
void group_destroy_vm(struct group *group);
/* Sets whether this node holds the VM's disks. Notifies the VM's watchers if it does. */
void group_set_holds_disks(struct group *group, bool holds);
/* Sends VMS_OWNED_ELSEWHERE once if another member owns the group. It is held back during a
 * migration, which may return the VM, and without a lease, when the entry may be out of date. */
void group_tell_if_elsewhere(struct group *group);
/* Wakes all tasks that wait for a change. */
void groups_notify(struct groups *groups);
void groups_wake_all(struct groups *groups);
RT_BLOCKS void groups_sleep(struct groups *groups, rt_time ns);
/* Waits for groups_notify; false once the deadline has passed. */
RT_BLOCKS bool groups_wait(struct groups *groups, rt_time deadline);
/* Records a kind that has one field after `vm`. */
void group_record(const struct group *group, enum groups_record kind, int64_t *values);
/* Records why the VM cannot start, unless the same reason was the last recorded in this epoch. */
void group_record_wait(struct group *group, const char *why);

/* ---- groups_database.c ---- */

void groups_follow_database(struct groups *groups);
/* Records a new epoch or state of a group that this node owns. */
void group_record_news(struct group *group);
/* Updates `available_since` of all hosts. */
void groups_note_availability(struct groups *groups);
struct member_info groups_member(const struct groups *groups, uint32_t member);
/* Returns whether the owner is a member, in the incarnation that the entry names. */
bool group_owner_lives(const struct group *group);
/* Gives an entry to a member or to MEMBER_NONE, in a new epoch. A migration in progress stays
 * valid if that member is its other end. */
void group_entry_give(const struct groups *groups, struct group_entry *entry, uint32_t member,
                      enum group_reason reason);

/* Changes of several groups that take effect together. Start with {.groups}. */
struct transaction {
    struct groups *groups;
    struct transaction_space *space;
    uint32_t count;
    member_set owners; /* a bit for each member that has to stay as it is */
    bool failed;
};
#define TRANSACTION_BATCH 32u /* beyond so many changes, add no further bundle */
void transaction_put(struct transaction *transaction, const struct group *group,
                     const struct group_entry *entry);
/* Adds a change of another key, after transaction_put. Its key and bytes are borrowed until the
 * commit. */
void transaction_add(struct transaction *transaction, struct db_change change);
/* Commits and frees the transaction. Returns true if it took effect or was empty. After false it
 * may still take effect, so callers check the entries. */
RT_BLOCKS bool transaction_commit(struct transaction *transaction);
RT_BLOCKS bool group_commit(const struct group *group, const struct group_entry *entry);
/* Commits `member` as the owner of the whole bundle. Returns false if disk requests are in doubt
 * (G3) or the commit fails. */
RT_BLOCKS bool bundle_give(struct group *first, uint32_t member, enum group_reason reason);
/* Commits a member's host entry. `with` is NULL, or two changes of other keys for the same
 * transaction. */
RT_BLOCKS bool host_commit(struct groups *groups, uint32_t member, const struct host_entry *entry,
                           const struct db_change with[2]);

/* ---- group_power.c ---- */

/* Replaces the group's power request. If `order` is NULL, the request comes from a service on
 * the owner. */
void group_request_power(struct group *group, enum vms_power power, struct vms_order *order);
/* Closes the open power request with the result `state`, and ends its orders. */
void group_close_request(struct group *group, enum request_state state);
/* Returns a version that changes whenever any member commits a power request for the group. */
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
/* Records that this node cannot start the VM. After a delay, lets another node try, unless other
 * VMs of the bundle are on. The HA manager counts the failure instead (group_start.c). */
RT_BLOCKS void group_fail_start(struct group *group, const char *why);
/* Asks the workers to stop the bundle's VMs and give them to `to`, or for MEMBER_NONE to the
 * leader's choice. */
void bundle_leave(struct group *first, uint32_t to, enum group_reason reason);
/* Returns whether all other VMs of the bundle are off, so that a move would lose no memory. */
bool bundle_is_down(const struct group *first);
/* Whether any group of the bundle is leaving, migrating or being worked on. */
bool bundle_is_busy(const struct group *first);

/* ---- the other files ---- */

/* Runs one failover pass on the leader. Returns true if another pass is needed later, even if
 * nothing changes. */
RT_BLOCKS bool groups_fail_over(struct groups *groups);
void groups_take_authority(struct groups *groups);
void groups_keep_layouts(struct groups *groups);
void groups_arbitrate(struct groups *groups);
/* Returns the member that placement_choose picks for the bundle to move to, or MEMBER_NONE with
 * the reason in `why`. */
uint32_t bundle_choose(const struct group *first, member_set excluded, bool migrates,
                       char why[PLACEMENT_WHY_BYTES]);
/* Returns true, with reason and remedy in `why`, if the bundle cannot go to `member`. */
bool bundle_refuses(const struct group *first, uint32_t member, bool migrates,
                    char why[PLACEMENT_WHY_BYTES]);
/* Migrates the bundle's VMs, and returns whether they have left. */
RT_BLOCKS bool bundle_migrate(struct group *first, uint32_t to, enum group_reason reason);
/* Returns the first of the VM's protected networks that has no carrier on this node, or NULL. */
const char *group_lost_network(const struct group *group);
/* Returns the set of members at the site of the VM's volume, for a placement_request. Returns 0
 * if the VM follows no volume. */
member_set group_volume_site(const struct group *group);
RT_BLOCKS void groups_monitor(struct rt *rt, void *context);
RT_BLOCKS void groups_balance(struct rt *rt, void *context);

/* ---- groups_saved.c: for the worker ---- */

/* Tells cluster/vms whether this node owns a VM that is saved. */
void group_follow_mark(const struct group *group);
/* Saves the VM if its settings and `reason` call for it. After true the instance is paused
 * permanently and has to be destroyed. After false it runs as before. */
RT_BLOCKS bool group_save(struct group *group, enum group_reason reason);
/* Runs a VM from its saved state or, if the state is unusable, clears `saved` so that the VM
 * boots. */
RT_BLOCKS void group_restore(struct group *group);

/* ---- group_state_file.c: steps of the worker, and whether they are due ---- */

bool group_lacks_state_file(const struct group *group);
RT_BLOCKS void group_hold_state_file(struct group *group);
bool group_has_idle_state_file(const struct group *group);
RT_BLOCKS void group_drop_state_file(struct group *group);

/* ---- group_disk_check.c: a step of the worker, and whether it is due ---- */

bool group_disk_check_is_due(const struct group *group);
/* Marks the VM as failed if it lacks a file of one of its `needed_disks`. */
RT_BLOCKS void group_check_disks(struct group *group);

/* ---- group_start.c ---- */

bool group_needs_check_is_due(const struct group *group);
/* Waits until this node has the VM's disks, CDs and devices, or else handles the failed start. */
RT_BLOCKS void group_check_needs(struct group *group);
/* Returns whether the HA manager's limits apply to the VM's present start. */
bool group_counts_failed_starts(const struct group *group);
/* Waits for the manager's next round. The start is then repeated, relocated or given up. */
RT_BLOCKS void group_count_failed_start(struct group *group);

/* ---- group_waits.c ---- */

void groups_follow_stuck_marks(struct groups *groups);
/* Returns whether the VM's start waits for a domain controller, its storage or another VM, and
 * records why. */
bool group_has_to_wait(struct group *group);
/* Returns whether the owner has published that the VM cannot start, and so needs no memory. */
bool group_is_marked_stuck(const struct group *group);
/* Returns whether the owner of an online VM has to set or remove that mark. */
bool group_stuck_mark_is_wrong(const struct group *group);
RT_BLOCKS void group_correct_stuck_mark(struct group *group);

/* ---- groups_ha_recovery.c ---- */

/* Notes which members are absent, and who is master. Call it after each event of the members. */
void groups_ha_note_members(struct groups *groups);
/* Returns whether an orphan is not to be recovered yet, and records why. */
bool group_ha_waits(struct group *group, const struct member_info *owner);
/* Returns whether an orphan's owner was away for so long that it has no claim to the VM. */
bool group_ha_owner_was_fenced(const struct group *group);
/* Lets this node's resource manager become active or idle. Call it once a round, with a lease. */
void groups_ha_note_round(struct groups *groups);
/* Returns whether the watchdog guards this node although no HA resource runs here. */
bool groups_ha_is_watched(const struct groups *groups);

/* ---- groups_ha_moves.c ---- */

struct ha_move_note {
    char key[DB_KEY_BYTES];
    uint8_t bytes[2];
};
/* Adds to the transaction that the group is being moved. `note` is borrowed until the commit. */
void group_ha_note_move(struct transaction *transaction, const struct group *group, uint32_t to,
                        struct ha_move_note *note);
/* Fills in what H1 to H6 need to know of the group. */
void group_ha_picture(const struct group *group, struct placement_group *out);
RT_BLOCKS void groups_ha_enforce(struct rt *rt, void *context);

/* ---- groups_health.c ---- */

/* Whether the settings give groups_watch_health anything to do. */
bool groups_need_health(const struct groups_settings *settings);
RT_BLOCKS void groups_watch_health(struct rt *rt, void *context);
/* Marks this node's instances to be turned off, if the lease is over and the settings say so.
 * Call it before each renewal. */
void groups_check_lease(struct groups *groups);
/* Passes this node's present lease on to its VMs, as after a renewal. */
void groups_follow_lease(struct groups *groups);
/* Sets the watchdog to the end of the lease, if the settings ask for a reset. Call it after each
 * change of the lease or of the residents. */
void groups_set_watchdog(const struct groups *groups);
/* Returns whether the group has been in GROUP_FAILED for long enough to be tried again. */
bool group_retry_is_due(const struct group *group);

/* ---- groups_memory.c ---- */

/* Returns how many of a VM's pages cannot be reclaimed. */
uint64_t groups_committed_pages(struct rt_vm_memory memory);
/* Fills in the memory use that the owner has published for the VM's present run, if any. */
void group_picture_memory(const struct group *group, struct placement_group *out);
RT_BLOCKS void groups_publish_memory(struct groups *groups);

/* ---- groups_reach.c ---- */

/* Adds the member to `cut_off` of each group whose storage it has published as out of reach. */
void groups_picture_reach(const struct groups *groups, uint32_t member,
                          struct placement *placement);
/* Makes one attempt to publish which storage this node does not reach, if that has changed. */
RT_BLOCKS void groups_publish_reach(struct groups *groups);

/* ---- groups_configure.c ---- */

void groups_follow_settings(struct groups *groups);
/* Overwrites `limits` with the memory limits in the database, if it has any. This is a callback
 * of vms_authority. */
void group_read_limits(void *context, struct rt_memory_limits *limits);

#endif
