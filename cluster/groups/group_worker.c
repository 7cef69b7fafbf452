/* cluster/groups/group_worker.c - brings one VM on this node into line with its entry.
 *
 * next_step compares the entry with what is here, and names one thing to do. The worker does it and
 * asks again, so no step has to foresee what changes while it blocks. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/place.h"
#include "cluster/storage/storage_moves.h"
#include "cluster/storage/storage_starts.h"
#include "cluster/vms/vms_boots.h"
#include "cluster/vms/vms_copies.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define SHUT_DOWN_NS (30 * RT_S) /* the guest's time to shut down before it is turned off */
#define LEAVE_NS     (5 * RT_S)  /* after this timeout the next owner takes the LUNs by force */

typedef void step(struct group *group);

static rt_time in(const struct group *group, rt_time ns)
{
    return rt_now(group->groups->rt) + ns;
}

/* ---- stopping ---- */

/* Destroys an instance that the entry no longer allows to run or write. A VM that has run since
 * the cluster began has opened its disks without taking them, so they are closed here. */
RT_BLOCKS static void discard_vm(struct group *group)
{
    group_record(group, GROUPS_STOPS, RECORD_VALUES(group_stops, .reason = REASON_OWNER_LOST));
    group_destroy_vm(group);
    group->end = GUEST_LIVES;
    if (!group->holds_disks && !RT_PLANTED(replica_outlives_owner)) {
        group_close_disks(group);
    }
}

/* Turns off an instance that is marked `doomed`, which needs no quorum. The VM boots again, here
 * or elsewhere, when there is quorum. A hang counts as a failure of the VM. */
RT_BLOCKS static void turn_off_doomed(struct group *group)
{
    RT_ASSERT(group->groups->rt, group->vm != NULL && group->hold.ticket == 0);
    group_record(group, GROUPS_STOPS, RECORD_VALUES(group_stops, .reason = group->doom));
    if (group->doom == REASON_GUEST_HUNG && group->end == GUEST_LIVES) {
        group->end = GUEST_DIED;
    }
    group_destroy_vm(group);
    if (!group->holds_disks) {
        group_close_disks(group);
    }
}

static enum group_reason reason_to_stop(const struct group *group)
{
    if (group->leave.wanted) {
        return group->leave.reason;
    }
    return group->groups->parking != PARKING_NONE ? REASON_HOST_SHUT_DOWN : REASON_ADMINISTRATOR;
}

void group_close_disks(struct group *group)
{
    RT_ASSERT(group->groups->rt, group->vm == NULL); /* G3 */
    struct storage_service *storage = group->groups->with.storage;
    if (storage == NULL) {
        return;
    }
    if (group_is_mine(group) && reason_to_stop(group) != REASON_STORAGE_LOST) {
        /* If settling fails, what the guest has not flushed is lost, as in a crash. */
        (void)!storage_settle(storage, group->settings->name, in(group, GROUPS_DISK_NS));
    }
    storage_abandon(storage, group->settings->name);
}

/* Saves, shuts down or turns off the VM, as its settings and the reason require, and closes its
 * disks. */
RT_BLOCKS static void stop_vm(struct group *group)
{
    RT_ASSERT(group->groups->rt, group_vm_is_current(group) && group->hold.ticket == 0); /* G5 */
    enum group_reason reason = reason_to_stop(group);
    group_record(group, GROUPS_STOPS, RECORD_VALUES(group_stops, .reason = reason));
    bool goes_offline = reason == REASON_PREEMPTED || reason == REASON_HOST_SHUT_DOWN;
    if (group->entry.state != GROUP_TURNED_OFF && reason != REASON_STORAGE_LOST &&
        !(goes_offline && group->settings->is_turned_off_offline) && !group_save(group, reason)) {
        group->awaits_guest = true;
        (void)!vms_shut_down(group->record, group->vm, in(group, SHUT_DOWN_NS));
        group->awaits_guest = false;
    }
    group_destroy_vm(group);
    group->end = GUEST_LIVES;
    group_close_disks(group);
}

/* Closes the VM's disks and gives up its LUNs. storage_leave waits until no request of the VM is
 * in progress (G3). */
RT_BLOCKS static void release_disks(struct group *group)
{
    RT_ASSERT(group->groups->rt, group->vm == NULL && !group->disks_in_transit); /* G3 */
    struct storage_service *storage = group->groups->with.storage;
    bool current = group->disks_incarnation == group->entry.incarnation;
    RT_ASSERT(group->groups->rt, !group_is_mine(group) || !current || group->leave.wanted ||
                                     group->groups->parking != PARKING_NONE); /* G4 */
    group->disks_in_transit = true;
    group->holds_luns = false;
    group_set_holds_disks(group, false);
    if (current) {
        group_close_disks(group);
    } else if (storage != NULL) {
        storage_abandon(storage, group->settings->name);
    }
    if (storage != NULL) {
        (void)!storage_leave(storage, group->settings->name,
                             in(group, LEAVE_NS + group->settings->unmount_ns));
    }
    group->disks_in_transit = false;
}

/* Releases the disks of a group that leaves, after sending the last writes of a replicated VM. If
 * they do not arrive, the move would lose them, so the group stays. */
RT_BLOCKS static void send_and_release_disks(struct group *group)
{
    /* The timeouts of the connection and the disks end this wait. */
    if (vms_copy_send(group->record, VMS_COPY_LAST, RT_FOREVER) != RT_OK) {
        group->leave.has_failed = group->leave.wanted;
        group->leave.wanted = false;
        groups_notify(group->groups);
    } else if (group->leave.wanted) {
        release_disks(group);
    }
}

void bundle_leave(struct group *first, uint32_t to, enum group_reason reason)
{
    for (struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        group->leave.wanted = true;
        group->leave.has_failed = false;
        group->leave.to = to;
        group->leave.reason = reason;
        group->leave.stays_off = false;
        group_wake(group);
    }
}

static void yield(struct group *group)
{
    bundle_leave(group, MEMBER_NONE, REASON_PREEMPTED);
}

/* Returns whether the member in `leave.to` can still take the group. It was chosen before the VM
 * stopped, and may have filled up since. The source of a migration still has the VM's memory. */
static bool target_still_suits(const struct group *group)
{
    char why[PLACEMENT_WHY_BYTES];
    uint32_t to = group->leave.to;
    return to != MEMBER_NONE && groups_member(group->groups, to).state == MEMBER_IN &&
           (group->leave.reason == REASON_GIVEN_BACK || !bundle_refuses(group, to, false, why));
}

RT_BLOCKS static void give_away(struct group *group)
{
    RT_ASSERT(group->groups->rt, group_is_mine(group));                     /* G3 */
    RT_ASSERT(group->groups->rt, group->vm == NULL && !group->holds_disks); /* G3 */
    (void)bundle_give(group, target_still_suits(group) ? group->leave.to : MEMBER_NONE,
                      group->leave.reason);
}

/* Gives away a group that has arrived while this node shuts down. */
static void pass_on(struct group *group)
{
    bundle_leave(group, MEMBER_NONE, REASON_HOST_SHUT_DOWN);
}

/* Tries to commit the state GROUP_PARKED, in which a stopped VM waits for its owner to return from
 * a shutdown. */
RT_BLOCKS static void park(struct group *group)
{
    RT_ASSERT(group->groups->rt, group_is_mine(group) && group->vm == NULL && !group->holds_disks);
    struct group_entry entry = group->entry;
    entry.state = GROUP_PARKED;
    entry.ready = false;
    (void)group_commit(group, &entry);
}

/* ---- failures and orders ---- */

/* Counts an event in a period that begins with the first event. Returns whether the count is
 * within `limit`. */
static bool count_within(uint32_t *count, rt_time *since, rt_time now, rt_time period_ns,
                         uint32_t limit)
{
    if (*count == 0 || now - *since >= period_ns) {
        *count = 0;
        *since = now;
    }
    return (*count)++ < limit;
}

/* Applies the consequences of a guest's failure once the database has the epoch that the failure
 * began, even if the commit seemed to fail. */
static void follow_failure(struct group *group)
{
    group->failure.epoch = 0;
    group->restarts = group->failure.restarts;
    if (group->failure.moves && group_is_mine(group)) {
        bundle_leave(group, MEMBER_NONE, REASON_VM_FAILED);
    }
}

/* Handles a guest that has ended by itself. The VM stays off, restarts here, moves, or is marked
 * as failed. */
RT_BLOCKS static void handle_end(struct group *group)
{
    const struct group_settings *own = group->settings;
    struct rt *rt = group->groups->rt;
    struct group_entry entry = group->entry;
    RT_ASSERT(rt, group->end != GUEST_LIVES && group->hold.ticket == 0);
    uint32_t restarts = group->restarts;
    bool moves = false;
    group_destroy_vm(group);
    group_entry_restart(&entry, group->end == GUEST_OFF ? REASON_ADMINISTRATOR : REASON_VM_FAILED);
    /* The HA manager also restarts a guest that has switched itself off. */
    if (group->end == GUEST_OFF && !group->groups->settings->ha.is_on) {
        entry.state = GROUP_OFFLINE;
    } else if (entry.state == GROUP_ONLINE &&
               !count_within(&restarts, &group->restarts_since, rt_now(rt), own->restart_period_ns,
                             own->restarts_max)) {
        moves = count_within(&entry.failovers, &entry.failovers_since, rt_wall_clock(rt),
                             own->failover_period_ns, own->failovers_max);
        entry.state = moves ? GROUP_ONLINE : GROUP_FAILED;
        restarts = 0;
    }
    group->failure = (struct counted_failure){entry.epoch, restarts, moves};
    if (group_commit(group, &entry)) {
        follow_failure(group);
    }
    if (entry.state != GROUP_ONLINE) {
        group_close_disks(group);
    }
}

/* Brings a failed VM online again. Its earlier failovers still count, so within their period it
 * only restarts in place. */
RT_BLOCKS static void try_again(struct group *group)
{
    RT_ASSERT(group->groups->rt, group->entry.state == GROUP_FAILED && group->vm == NULL);
    struct group_entry entry = group->entry;
    group_entry_restart(&entry, REASON_VM_FAILED);
    entry.state = GROUP_ONLINE;
    if (group_commit(group, &entry)) {
        group->failed_since = 0;
    }
}

/* Clears an instance that has just ended here, after a request to start it. Such a reset does
 * not count as a failure. */
static void reset(struct group *group)
{
    group->request.resets = false;
    if (group->vm != NULL && (group_vm_is_current(group) || group_is_unclaimed_here(group)) &&
        vms_is_off(group->record)) {
        group_destroy_vm(group);
    }
    if (group->vm == NULL) {
        group->end = GUEST_LIVES;
    }
}

/* ---- migrations that have ended half-way ---- */

/* Takes the group away from a migration, which then finds its instance gone or its ticket void,
 * and gives up. */
static void revoke_hold(struct group *group)
{
    RT_ASSERT(group->groups->rt, group->hold.ticket != 0 && !group->hold.pinned);
    RT_REACHED("a migration loses its hold on a VM");
    group->hold.ticket = 0;
}

static bool bundle_is_untouched(const struct group *first)
{
    const struct group *group = first;
    while (group != NULL && group->vm == NULL &&
           (group->entry.moving || group->entry.state != GROUP_ONLINE)) {
        group = bundle_next(first, group);
    }
    return group == NULL;
}

/* Resolves an entry that is still `moving` although no migration holds the group here. */
RT_BLOCKS static void close_migration(struct group *group)
{
    RT_ASSERT(group->groups->rt, group->entry.moving && group->hold.ticket == 0); /* A1 */
    struct group_entry entry = group->entry;
    bool lacks_memory = entry.epoch != group->vm_epoch && bundle_is_untouched(group);
    if (lacks_memory && entry.reason == REASON_MIGRATED) { /* the source has the memory */
        bundle_leave(group, entry.peer, REASON_GIVEN_BACK);
        return;
    }
    if (lacks_memory && entry.reason == REASON_OWNER_LOST &&
        group->groups->hosts[entry.owner].available_since == 0) {
        /* This node is paused or shutting down, and got the VM only because it might have had
         * the VM's memory. */
        bundle_leave(group, MEMBER_NONE, REASON_OWNER_LOST);
        return;
    }
    entry.moving = false;
    entry.ticket = 0;
    entry.booted_on = group->vm != NULL ? entry.booted_on : entry.owner;
    (void)group_commit(group, &entry);
}

/* ---- starting ---- */

/* Returns how long the node tries to get the VM's disks. Proxmox VE does not wait for an array that
 * gives no answer (vms_needs.h). */
RT_BLOCKS static rt_time time_for_disks(const struct group *group)
{
    const struct group_settings *own = group->settings;
    const bool lacks_array = group_counts_failed_starts(group) && own->lun_volume != NULL &&
                             storage_check_disk(group->groups->with.storage, own->lun_volume,
                                                false) == STORAGE_NO_SERVER;
    return (lacks_array ? STORAGE_ANSWER_NS : GROUPS_DISK_NS / 2) + own->mount_ns;
}

/* Acquires the VM's disks for this node. If that fails, waits a moment and then gives up the VM's
 * whole LUN group, or follows the rules of the HA manager. */
RT_BLOCKS static void take_disks(struct group *group)
{
    RT_ASSERT(group->groups->rt, !group->holds_disks && !group->disks_in_transit);
    RT_ASSERT(group->groups->rt, group->vm != NULL || group_is_mine(group)); /* G4 */

    struct storage_service *storage = group->groups->with.storage;
    const struct group_settings *own = group->settings;
    uint64_t epoch = group->entry.epoch;
    enum rt_error err = RT_OK;

    if (storage != NULL && group->vm == NULL) { /* else it has run here since the cluster began */
        RT_SOMETIMES(own->mount_ns > 0, "a new owner takes the LUN of a VM");
        group->disks_in_transit = group->holds_luns = true;
        group->disks_incarnation = group->entry.incarnation;
        const rt_time limit_ns = time_for_disks(group);
        err = storage_arrive(storage, own->name, in(group, limit_ns));
        group->disks_in_transit = false;
    }

    if (group->entry.epoch != epoch) {
        RT_REACHED("a VM changes its epoch while its disks are taken");
        return;
    }

    if (err == RT_OK) {
        group->holds_luns = false;
        group_set_holds_disks(group, true);
        return;
    }

    group->cannot_start = true;
    group_record_wait(group, REASON(STORAGE_OFFLINE, "the owner cannot reach the LUN"));
    groups_sleep(group->groups, RT_S);
    if (group_counts_failed_starts(group)) {
        group_count_failed_start(group);
    } else if (group_is_mine(group) && !group_is_in_error(group)) {
        bundle_leave(group, MEMBER_NONE, REASON_STORAGE_LOST);
    }
}

/* Commits a new epoch, because each run of the VM has its own (G1). */
RT_BLOCKS static void begin_epoch(struct group *group)
{
    struct group_entry entry = group->entry;
    group_entry_restart(&entry, REASON_ADMINISTRATOR);
    (void)group_commit(group, &entry);
}

/* Returns whether the VM's start has to wait: enough VMs of this node are starting, or another
 * VM is about to start first or to free its memory. */
static bool gives_way(const struct group *group)
{
    const struct groups *groups = group->groups;
    if (groups->settings->starts_at_once > 0 &&
        groups->booting >= groups->settings->starts_at_once) {
        return true;
    }
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        const struct group *other = &groups->all[i];
        if (!other->working || !group_is_mine(other) || other->cannot_start) {
            continue;
        }
        if (other->vm != NULL ? other->entry.state == GROUP_YIELDING
                              : other->entry.state == GROUP_ONLINE && !other->leave.wanted &&
                                    other->settings->priority > group->settings->priority) {
            return true;
        }
    }
    return false;
}

RT_BLOCKS static void wait_for_turn(struct group *group)
{
    (void)groups_wait(group->groups, in(group, RT_S));
}

bool bundle_is_down(const struct group *first)
{
    const struct group *group = bundle_next(first, first);
    while (group != NULL && vms_is_off(group->record)) {
        group = bundle_next(first, group);
    }
    return group == NULL;
}

void group_fail_start(struct group *group, const char *why)
{
    group->cannot_start = true;
    group_record_wait(group, why);
    if (group_counts_failed_starts(group)) {
        group_count_failed_start(group);
        return;
    }

    groups_sleep(group->groups, 2 * RT_S);
    if (group_is_mine(group) && bundle_is_down(group)) {
        bundle_leave(group, MEMBER_NONE, group->entry.reason);
    }
}

/* Returns a VM on this node beside which strict anti-affinity forbids the VM to start, or NULL.
 * Placement lets a VM that is off share a node with such a VM. VMs on one LUN cannot be parted. */
static const struct group *find_conflict(const struct group *group)
{
    const struct groups *groups = group->groups;
    const uint32_t class =
        groups->settings->strict_anti_affinity ? group->settings->anti_affinity : 0;
    for (uint32_t i = 0; class != 0 && i < groups->settings->count; i++) {
        const struct group *other = &groups->all[i], *mate = group;
        if (other->settings->anti_affinity != class) {
            continue;
        }
        while (mate != NULL && mate != other) {
            mate = bundle_next(group, mate);
        }
        if (mate == NULL && group_is_mine(other) && other->entry.state == GROUP_ONLINE &&
            !vms_is_off(other->record)) {
            return other;
        }
    }
    return NULL;
}

RT_BLOCKS static void avoid_conflict(struct group *group)
{
    char why[PLACEMENT_WHY_BYTES];
    RT_REACHED("strict anti-affinity forbids a start");
    group_fail_start(
        group, format_text(why, sizeof why,
                           REASON(NO_TARGET, "%s runs %s, which has the same anti-affinity class"),
                           rt_id(group->groups->rt), find_conflict(group)->settings->name));
}

/* Boots the VM and handles a failed boot. The instance is attached when it is admitted
 * (groups_authority.c). */
RT_BLOCKS static void boot_vm(struct group *group)
{
    RT_ASSERT(group->groups->rt, group_is_mine(group) && group->holds_disks); /* G2 */
    RT_ASSERT(group->groups->rt, !group->entry.moving);                       /* A2 */
    RT_ASSERT(group->groups->rt,
              group->entry.state == GROUP_ONLINE && !group->leave.wanted); /* G5 */

    const char *why = "";
    if (!vms_is_off(group->record)) {
        RT_REACHED("a boot finds the remains of a migration");
        vms_turn_off(group->record); /* half filled by a migration whose source is lost */
    }

    group->boot_epoch = group->entry.epoch;
    group->ready_at = in(group, group->groups->settings->start_delay_ns);
    group->groups->booting++;
    enum rt_error err = vms_boot(group->record, &why);
    group->groups->booting--;

    if (err == RT_CANCELLED && group_vm_is_current(group) &&
        group->entry.state == GROUP_TURNED_OFF) { /* G6 */
        stop_vm(group);
    } else if (err == RT_CANCELLED && group->vm != NULL && group->end == GUEST_LIVES) {
        RT_REACHED("a lease expires during a boot");
        group_destroy_vm(group);
        group->vm_epoch = 0;
    } else if (err == RT_REFUSED) { /* no other node of its site could start it either */
        struct group_entry entry = group->entry;
        entry.state = GROUP_OFFLINE;
        group_record_wait(group, why);
        if (group_is_mine(group) && entry.epoch == group->boot_epoch) {
            (void)group_commit(group, &entry);
        }
    } else if (err != RT_OK && err != RT_CANCELLED && err != RT_DENIED) {
        group_fail_start(group, why);
    }
}

RT_BLOCKS static void resume_vm(struct group *group)
{
    RT_ASSERT(group->groups->rt, group_vm_is_current(group) && !group->hold.pinned); /* G2, A1 */
    if (vms_resume(group->record, group->vm, VMS_FOR_LEASE)) {
        rt_vm_announce(group->groups->rt, group->vm, &group->settings->announcement);
    }
}

RT_BLOCKS static void publish_ready(struct group *group)
{
    struct group_entry entry = group->entry;
    RT_ASSERT(group->groups->rt,
              group_vm_is_current(group) && entry.state == GROUP_ONLINE); /* G2 */
    entry.ready = true;
    (void)group_commit(group, &entry);
}

/* ---- what comes next ---- */

bool bundle_is_busy(const struct group *first)
{
    const struct group *group = first;
    while (group != NULL && !group->working && !group->requesting && !group->leave.wanted &&
           group->hold.ticket == 0) {
        group = bundle_next(first, group);
    }
    return group != NULL;
}

/* Returns whether this node holds disks or LUNs of the group. A LUN that is kept would count as
 * owned when the VM comes back, though other nodes have had it since. */
static bool has_to_release(const struct group *group)
{
    return group->holds_disks || group->holds_luns;
}

/* Returns whether disks must be released before the group leaves (G3). A VM that ran here before
 * the cluster began has opened its disks without taking them, and its requests may outlast it. */
static bool has_to_release_to_leave(const struct group *group)
{
    return has_to_release(group) || group->disks_incarnation == 0;
}

static bool bundle_migrates(const struct group *first)
{
    const struct group *group = first;
    while (group != NULL && group->hold.ticket == 0) {
        group = bundle_next(first, group);
    }
    return group != NULL;
}

static bool bundle_is_released(const struct group *first)
{
    const struct group *group = first;
    while (group != NULL && group->vm == NULL && !has_to_release_to_leave(group) &&
           !group->disks_in_transit && group->hold.ticket == 0) {
        group = bundle_next(first, group);
    }
    return group == NULL;
}

/* Returns whether an online VM is expected to stop with its owner's shutdown. A member that has
 * rebooted or hung may know nothing of the cluster's shutdown. */
static bool is_about_to_stop(const struct group *group)
{
    const struct group_entry *entry = &group->entry;
    return entry->state == GROUP_ONLINE && group_owner_lives(group) &&
           (group->groups->expects_stops ||
            group->groups->hosts[entry->owner].entry.stopping == entry->incarnation);
}

/* Returns whether a VM that needs this group has yet to stop. */
static bool is_still_needed(const struct group *group)
{
    const struct groups *groups = group->groups;
    for (uint32_t i = 0; group->settings->is_needed && i < groups->settings->count; i++) {
        const struct group *other = &groups->all[i];
        for (uint32_t n = 0; n < other->settings->need_count; n++) {
            if (other->settings->needs[n] == group_index(group) && is_about_to_stop(other)) {
                return true;
            }
        }
    }
    return false;
}

static bool should_run(const struct group *group)
{
    enum groups_parking parking = group->groups->parking;
    return group->entry.state == GROUP_ONLINE && !group->leave.wanted &&
           (parking == PARKING_NONE || (parking == PARKING_CLUSTER && is_still_needed(group)));
}

/* Returns whether a VM that was paused for its lease may run again. A VM that is to shut down
 * has to run for that, but a VM that is turned off must not. */
static bool may_resume(const struct group *group)
{
    return groups_have_lease(group->groups) && (vms_pauses(group->record) & VMS_FOR_LEASE) != 0 &&
           group->entry.state != GROUP_TURNED_OFF && !RT_PLANTED(never_resumes);
}

/* Returns the next step for a group that a migration holds, or NULL. */
static step *step_while_held(const struct group *group)
{
    if (group->hold.pinned) {
        return NULL;
    }
    if (group->hold.incoming) {
        return group_is_mine(group) || group->entry.ticket != group->hold.ticket ? revoke_hold
                                                                                 : NULL;
    }
    if (!group_vm_is_current(group) || group->end != GUEST_LIVES || group->doomed ||
        !should_run(group)) {
        return revoke_hold;
    }
    return may_resume(group) ? resume_vm : NULL;
}

/* Returns the worker's next step for a VM that has an instance on this node, or NULL if there is
 * nothing to do now. */
static step *step_with_vm(const struct group *group)
{
    if (may_resume(group)) {
        return resume_vm;
    }
    if (!group->holds_disks) {
        return take_disks;
    }
    if (!should_run(group)) {
        return stop_vm;
    }
    if (group->entry.moving) {
        return close_migration;
    }
    if (group_stuck_mark_is_wrong(group)) { /* A commit that timed out has landed late. */
        return group_correct_stuck_mark;
    }
    bool is_ready = rt_now(group->groups->rt) >= group->ready_at;
    return group->settings->is_needed && is_ready && !group->entry.ready ? publish_ready : NULL;
}

/* Returns the next step for an online VM whose disks this node holds, or NULL if it has to wait. */
static step *step_towards_start(struct group *group)
{
    const bool has_to_wait = group_has_to_wait(group);
    if (group_stuck_mark_is_wrong(group)) {
        return group_correct_stuck_mark;
    }
    if (has_to_wait) {
        return NULL;
    }
    if (find_conflict(group) != NULL) {
        return avoid_conflict;
    }
    if (!group->entry.saved && group->entry.epoch == group->vm_epoch) {
        return begin_epoch;
    }
    if (group_needs_check_is_due(group)) {
        return group_check_needs;
    }
    if (group->entry.saved) {
        return gives_way(group) ? wait_for_turn : group_restore;
    }
    if (group_disk_check_is_due(group)) {
        return group_check_disks;
    }
    if (group_lacks_state_file(group)) {
        return group_hold_state_file;
    }
    return gives_way(group) ? wait_for_turn : boot_vm;
}

/* Returns the worker's next step for a VM that has no instance on this node, or NULL if there is
 * nothing to do now. */
static step *step_without_vm(struct group *group)
{
    /* This applies during a shutdown too, because the migration's other node is waiting. */
    if (group->entry.moving && !group->leave.wanted && !bundle_migrates(group)) {
        return close_migration;
    }

    if (group->leave.wanted || group->groups->parking != PARKING_NONE) {
        if (has_to_release_to_leave(group)) {
            RT_SOMETIMES(!has_to_release(group), "a group leaves before its disks were taken");
            /* A VM that is given back has not run here, so it has no writes to send. */
            const bool sends = group->leave.wanted && group->leave.reason != REASON_GIVEN_BACK;
            return sends ? send_and_release_disks : release_disks;
        }
        if (group->leave.wanted) {
            return bundle_is_released(group) ? give_away : NULL;
        }
        if (!group->groups->parks_here) {
            return pass_on;
        }
        return group->entry.state == GROUP_ONLINE ? park : NULL;
    }

    if (bundle_migrates(group)) {
        return NULL;
    }
    if (!group->holds_disks) {
        return take_disks;
    }
    if (group_retry_is_due(group)) {
        return try_again;
    }
    if (group_has_idle_state_file(group) && !vms_storage_is_lost(group->record)) {
        return group_drop_state_file;
    }
    return group->entry.state == GROUP_ONLINE ? step_towards_start(group) : NULL;
}

/* Returns the next step that brings the VM into line with its entry, or NULL if there is nothing
 * to do now. */
static step *next_step(struct group *group)
{
    bool mine = group_is_mine(group);
    bool unclaimed = group->entry.incarnation == 0 && group->entry.owner != MEMBER_NONE;

    if (group->request.resets && groups_have_lease(group->groups)) {
        return reset;
    }
    if (group_request_is_due(group)) {
        return NULL;
    }
    if (group->hold.ticket != 0) {
        return step_while_held(group);
    }

    if (group->vm != NULL && !group_vm_is_current(group)) {
        return !unclaimed ? discard_vm : group->doomed ? turn_off_doomed : NULL;
    }
    if (group->doomed) {
        return turn_off_doomed;
    }
    if (group->vm == NULL && has_to_release(group) &&
        (!mine || group->disks_incarnation != group->entry.incarnation)) {
        return release_disks;
    }

    if ((!mine && group->vm == NULL) || !groups_have_lease(group->groups)) {
        return NULL;
    }
    if (group->end != GUEST_LIVES) {
        return handle_end;
    }
    if (group->entry.reason == REASON_VM_FAILED && group->entry.epoch == group->failure.epoch) {
        return follow_failure;
    }
    if (group->entry.state == GROUP_YIELDING && !group->leave.wanted) {
        return yield;
    }
    return group->vm != NULL ? step_with_vm(group) : step_without_vm(group);
}

/* Runs the group's steps, as its worker task, until there is nothing more to do now. */
RT_BLOCKS static void work(struct rt *rt, void *context)
{
    struct group *group = context;
    for (step *next = next_step(group); next != NULL; next = next_step(group)) {
        RT_ASSERT(rt, group->working);
        next(group);
    }
    group_follow_mark(group);
    group->working = false;
    groups_notify(group->groups);
}

/* Starts a detached task for the group. If that fails, sets `lacks_worker`, wakes the waiting tasks
 * and returns false. */
static bool spawn(struct group *group, const char *name, void (*body)(struct rt *, void *))
{
    bool is_spawned = spawn_detached(group->groups->rt, name, body, group);
    if (!is_spawned) {
        group->groups->lacks_worker = true;
        groups_notify(group->groups);
    }
    return is_spawned;
}

/* Turns off a VM that must not run, although its boot keeps the worker or a migration waiting. */
static void abort_unwanted_boot(struct group *group)
{
    if (group->vm == NULL || !vms_is_booting(group->record) ||
        (group_vm_is_current(group) && should_run(group) && !group->doomed)) {
        return;
    }
    RT_REACHED("a cluster aborts a boot");
    if (!group->hold.pinned) {
        vms_turn_off(group->record); /* boot_vm does the rest. */
        return;
    }

    /* A container has arrived, and no worker runs while its migration holds the group. */
    const enum group_reason reason = group->doomed ? group->doom : reason_to_stop(group);
    group_record(group, GROUPS_STOPS,
                 RECORD_VALUES(group_stops,
                               .reason = group_vm_is_current(group) ? reason : REASON_OWNER_LOST));
    group_destroy_vm(group);
}

void group_wake(struct group *group)
{
    group_record_news(group);
    abort_unwanted_boot(group);
    if (group->awaits_guest && group->entry.state == GROUP_TURNED_OFF) {
        RT_REACHED("a VM is turned off while its guest shuts down");
        group->awaits_guest = false;
        vms_turn_off(group->record);
    }
    group_follow_mark(group);
    if (!group->requesting && group_request_is_due(group)) {
        group->requesting = spawn(group, "group-power", group_request_task);
    }
    if (!group->working && next_step(group) != NULL) {
        group->working = spawn(group, "group-worker", work);
    }
}
