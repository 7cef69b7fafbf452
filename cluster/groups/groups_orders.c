/* cluster/groups/groups_orders.c - pause, moves, evacuation and shutdown. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "cluster/migration/migration_service.h"
#include "cluster/vms/vms_backup_jobs.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define ANNOUNCE_NS (20 * RT_S)   /* the time for all members to announce their shutdown */
#define STOP_NS     (300 * RT_S)  /* the time for VMs to shut down and give up their disks */
#define SAVE_NS     (3600 * RT_S) /* the extra time allowed while VMs are being saved */

/* ---- pause ---- */

bool groups_pause(struct groups *groups, uint32_t member, bool paused,
                  const struct db_change with[2])
{
    struct host_entry entry = groups->hosts[member].entry;
    entry.paused = paused;
    return host_commit(groups, member, &entry, with);
}

bool groups_is_paused(const struct groups *groups, uint32_t member)
{
    return groups->hosts[member].entry.paused;
}

void groups_record_pause(const struct groups *groups, uint32_t member, bool paused)
{
    const struct group_host_paused_fields fields = {.member = member, .paused = paused};
    rt_record(groups->rt, &groups_record_kinds[GROUPS_HOST_PAUSED], record_values(&fields),
              groups_member(groups, member).name);
}

/* ---- moves ---- */

uint32_t bundle_choose(const struct group *first, member_set excluded, bool migrates,
                       char why[PLACEMENT_WHY_BYTES])
{
    const struct groups *groups = first->groups;
    struct placement *placement = groups_placement(groups);
    const struct placement_request request = {
        .group = group_index(first),
        .from = groups->status.self,
        .favourite = MEMBER_NONE,
        .excluded = excluded | member_set_of(groups->status.self),
        .migrates = migrates,
        .volume_site = group_volume_site(first),
    };
    if (placement == NULL) {
        format_text(why, PLACEMENT_WHY_BYTES,
                    REASON(NO_MEMORY, "the cluster service is out of memory"));
        return MEMBER_NONE;
    }

    for (const struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        if (group->entry.moving) { /* memory reserved at the migration's peer counts only once */
            placement->members[group->entry.peer].free_pages +=
                placement_brings(placement, group_index(group));
        }
        struct rt_vm_memory memory; /* what the owner has published may be seconds old */
        if (group->settings->dynamic_memory && group_vm_is_current(group) &&
            rt_vm_memory(groups->rt, group->vm, &memory) == RT_OK) {
            placement->groups[group_index(group)].assigned_pages = memory.assigned;
        }
    }

    uint32_t member = placement_choose(placement, &request);
    groups_note_overfill(first->groups, placement, &request);
    if (member == MEMBER_NONE) {
        char nodes[PLACEMENT_WHY_BYTES];
        placement_explain(placement, &request, nodes);
        format_reason(why, PLACEMENT_WHY_BYTES, CAUSE_NO_TARGET, nodes);
        const uint32_t obstacles = placement_obstacles(placement, &request);
        if (obstacles != 0) {
            group_record(
                &groups->all[request.group], GROUPS_REFUSED,
                RECORD_VALUES(group_refused, .obstacles = obstacles, .migrates = migrates));
        }
    }

    rt_free(groups->rt, placement);
    return member;
}

bool bundle_refuses(const struct group *first, uint32_t member, bool migrates,
                    char why[PLACEMENT_WHY_BYTES])
{
    return bundle_choose(first, ~member_set_of(member), migrates, why) == MEMBER_NONE;
}

/* Returns whether the VM is migrating to this node. The target owns the VM before it has the
 * instance, and the VM is not off then. */
static bool arrives(const struct group *group)
{
    return group->hold.ticket != 0 && group->hold.incoming;
}

static bool bundle_arrives(const struct group *first)
{
    const struct group *group = first;
    while (group != NULL && !arrives(group)) {
        group = bundle_next(first, group);
    }
    return group != NULL;
}

/* Waits up to one lease for this node to own the VM, and returns its group. Otherwise returns
 * NULL with the reason in `why`. */
RT_BLOCKS static struct group *own_group(struct groups *groups, const char *vm,
                                         char why[PLACEMENT_WHY_BYTES])
{
    struct group *group = groups_find(groups, vm);
    rt_time deadline = rt_now(groups->rt) + groups->settings->lease_ns;
    while (group == NULL || !group_is_mine(group) || !groups_have_lease(groups)) {
        if (!groups_wait(groups, deadline)) {
            const bool awaits_lock = groups->settings->ha.is_on && group != NULL &&
                                     group->entry.owner == groups->status.self;
            format_text(why, PLACEMENT_WHY_BYTES,
                        !groups_have_lease(groups) ? REASON(NO_QUORUM, "%s has no quorum")
                        : awaits_lock ? REASON(NOT_FENCED, "the old lock of %s has to expire")
                                      : REASON(VM_LOST, "%s no longer owns the VM"),
                        rt_id(groups->rt));
            return NULL;
        }
    }
    return group;
}

bool groups_move(struct groups *groups, const char *vm, uint32_t member,
                 char why[PLACEMENT_WHY_BYTES])
{
    const struct group *known = groups_find(groups, vm);
    const uint64_t epoch = known != NULL ? known->entry.epoch : 0;
    struct group *group = own_group(groups, vm, why);
    if (group == NULL) {
        return false;
    }
    if (group->entry.epoch != epoch) { /* An owner in between may have ended the order. */
        RT_REACHED("a VM leaves and returns while its failover waits");
        format_text(why, PLACEMENT_WHY_BYTES, REASON(OVERTAKEN, "the VM has moved meanwhile"));
        return false;
    }
    member = bundle_choose(group, member == MEMBER_NONE ? 0 : ~member_set_of(member), false, why);
    if (member != MEMBER_NONE) {
        bundle_leave(group, member, REASON_ADMINISTRATOR);
    }
    return member != MEMBER_NONE;
}

static void describe_peer(const struct groups *groups, uint32_t member, struct migration_peer *out)
{
    uint32_t routes[MEMBERS_NETWORKS_MAX];
    out->address_count = members_migration_routes(groups->with.members, member, routes);
    for (uint32_t i = 0; i < out->address_count; i++) {
        out->addresses[i] = (struct rt_address){routes[i], MIGRATION_PORT};
    }
    format_text(out->name, sizeof out->name, "%s", groups_member(groups, member).name);
}

static void order_migration(struct group *group, uint32_t to, enum group_reason reason, bool quick,
                            const struct evacuation_terms *terms)
{
    struct groups *groups = group->groups;
    struct migration_order order = {
        /* The entry's version and the group's index make the number unique in the cluster. */
        .request =
            GROUPS_FIRST_REQUEST + group->version * groups->settings->count + group_index(group),
        .policy = groups->settings->policy,
        .compresses_as_node = true,
        .priority = group->settings->priority,
        .quick = quick || group->settings->migrates_only_quick,
        .queue_when_busy = true,
        .lock_retry_ns = groups_round_ns(groups),
        .announcement = group->settings->announcement,
        .cause = &group->move_cause,
    };
    const struct group_moves_fields fields = {
        .vm = group->settings->number,
        .to = to,
        .reason = reason,
        .request = (int64_t)order.request,
    };
    format_text(order.vm, sizeof order.vm, "%s", group->settings->name);
    /* Without post-copy the target never calls back (A3), so the address of this node is only for form. */
    order.self.address_count = 1;
    format_text(order.self.name, sizeof order.self.name, "%s", rt_id(groups->rt));
    describe_peer(groups, to, &order.target);
    if (migration_policy_has_post_copy(&order.policy)) {
        describe_peer(groups, groups->status.self, &order.self);
    }
    if (terms != NULL) {
        terms->amend(terms->context, to, &order);
    }
    rt_record(groups->rt, &groups_record_kinds[GROUPS_MOVES], record_values(&fields), order.vm);
    (void)!migration_service_order(groups->with.migration, &order);
}

/* Migrates a bundle to `to`, and returns whether it has left. If no VM runs, only starts giving
 * the bundle away and returns true. Several VMs on one LUN can only go together by quick
 * migration. */
RT_BLOCKS static bool migrate(struct group *first, uint32_t to, enum group_reason reason,
                              bool quick, const struct evacuation_terms *terms)
{
    uint32_t running = 0;
    rt_time deadline = rt_now(first->groups->rt) + STOP_NS;
    first->move_cause = CAUSE_NONE;
    while (bundle_arrives(first)) {
        if (!groups_wait(first->groups, deadline) || !group_is_mine(first)) {
            return false;
        }
    }
    for (const struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        running += group->vm != NULL;
    }
    if (running == 0) {
        bundle_leave(first, to, reason);
        return true;
    }
    first->bound_for = member_set_of(to);
    for (struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        if (group->vm != NULL) {
            order_migration(group, to, reason, quick || running > 1, terms);
        }
    }
    for (const struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        migration_service_await(first->groups->with.migration, group->settings->name);
    }
    first->bound_for = 0;
    return !group_is_mine(first);
}

/* Returns the cause for which the last attempt to migrate the VM failed. */
static uint32_t cause_of_failed_move(const struct group *group)
{
    return group->move_cause != CAUSE_NONE ? group->move_cause : CAUSE_STALLED;
}

/* Migrates the bundle to `to`, and after a failure to the next best member, for as long as the VM
 * runs here. Returns whether it has left; if not, `why` names the last target. */
RT_BLOCKS static bool migrate_to_any(struct group *group, uint32_t to,
                                     char why[PLACEMENT_WHY_BYTES])
{
    char obstacles[PLACEMENT_WHY_BYTES], sentence[PLACEMENT_WHY_BYTES];
    for (member_set tried = 0; to != MEMBER_NONE;
         to = bundle_choose(group, tried, true, obstacles)) {
        if (bundle_migrate(group, to, REASON_ADMINISTRATOR)) {
            return true;
        }
        format_text(sentence, sizeof sentence, "the VM did not get to %s",
                    groups_member(group->groups, to).name);
        format_reason(why, PLACEMENT_WHY_BYTES, cause_of_failed_move(group), sentence);
        if (!group_vm_is_current(group) || group->leave.wanted ||
            !groups_have_lease(group->groups)) {
            return false;
        }
        tried |= member_set_of(to);
    }
    return false;
}

bool groups_migrate(struct groups *groups, const char *vm, char why[PLACEMENT_WHY_BYTES])
{
    struct group *group = own_group(groups, vm, why);
    uint32_t to = group != NULL ? bundle_choose(group, 0, true, why) : MEMBER_NONE;
    if (to == MEMBER_NONE) {
        return false;
    }
    if (vms_meet_lock(group->record) > 0) { /* vms_backup_jobs.h J3 */
        format_text(why, PLACEMENT_WHY_BYTES, VMS_LOCKED);
        return false;
    }
    bool runs = group->vm != NULL || arrives(group);
    if (!migrate_to_any(group, to, why)) {
        return false;
    }
    if (runs && group->entry.reason != REASON_MIGRATED) {
        format_text(why, PLACEMENT_WHY_BYTES,
                    REASON(OVERTAKEN, "the VM left its node otherwise, because %s"),
                    group_reason_words[group->entry.reason]);
        return false;
    }
    rt_time deadline = rt_now(groups->rt) + STOP_NS;
    while (group_is_mine(group) && !group->leave.has_failed && groups_wait(groups, deadline)) {
        /* A VM that is off leaves when its disks are settled. */
    }
    return true;
}

bool groups_has_kept(const struct groups *groups, const char *vm, char why[PLACEMENT_WHY_BYTES])
{
    const struct group *group = groups_find(groups, vm);
    if (group == NULL || !group->leave.has_failed) {
        return false;
    }
    format_text(why, PLACEMENT_WHY_BYTES,
                REASON(UNREACHABLE, "its last writes could not be replicated"));
    return true;
}

bool bundle_migrate(struct group *first, uint32_t to, enum group_reason reason)
{
    return migrate(first, to, reason, false, NULL);
}

static bool moves_quickly(const struct group *group, bool saves_all)
{
    const struct group_settings *own = group->settings;
    return own->can_be_saved && (saves_all || own->priority < group->groups->settings->live_from);
}

void groups_migrate_to(struct groups *groups, const char *vm, uint32_t member, bool drains)
{
    struct group *group = groups_find(groups, vm);
    migration_service_await(groups->with.migration, vm); /* a VM on its LUN may take it along */
    if (group_is_mine(group) && !group->leave.wanted) {
        (void)migrate(group, member, drains ? REASON_DRAIN : REASON_ADMINISTRATOR,
                      moves_quickly(group, false), NULL);
    }
}

/* ---- evacuation ---- */

/* The state that the tasks of an evacuation share. Each task takes the next group, by priority
 * and then by name. */
struct evacuation {
    struct groups *groups;
    member_set excluded;
    enum group_reason reason;
    bool saves_all;
    const struct evacuation_terms *terms; /* may be NULL */
    uint32_t next, helpers;
    bool empty;
};

/* Moves the VM's LUN group off this node, trying each suitable target once. Returns false if no
 * target is left and the VM still has an instance here. */
RT_BLOCKS static bool evacuate_bundle(const struct evacuation *evacuation, struct group *group)
{
    const struct group_settings *own = group->settings;
    char why[PLACEMENT_WHY_BYTES];
    const struct evacuation_terms *terms = evacuation->terms;
    member_set excluded = evacuation->excluded;
    excluded |= terms != NULL && group_is_mine(group) ? terms->tried(terms->context, own->name) : 0;
    bool quick = moves_quickly(group, evacuation->saves_all);
    migration_service_await(group->groups->with.migration, own->name);
    if (group->groups->settings->ha.is_on && group->entry.state != GROUP_ONLINE) {
        return true; /* Proxmox VE leaves a VM that is off with its node. */
    }
    while (group_is_mine(group) && !group->leave.wanted) {
        uint32_t to = bundle_choose(group, excluded, true, why);
        if (to == MEMBER_NONE) {
            return group->vm == NULL;
        }
        (void)migrate(group, to, evacuation->reason, quick, terms);
        excluded |= member_set_of(to);
    }
    return true;
}

RT_BLOCKS static void evacuate_in_turn(struct evacuation *evacuation)
{
    struct groups *groups = evacuation->groups;
    uint32_t count = groups->settings->count;
    while (evacuation->next < count * (PRIORITY_HIGH + 1)) {
        const struct ha_settings *ha = &groups->settings->ha;
        const uint32_t turn = evacuation->next % count;
        struct group *group = &groups->all[ha->is_on ? ha->order[turn] : turn];
        uint32_t priority = PRIORITY_HIGH - evacuation->next++ / count;
        if (group->settings->priority == priority && !evacuate_bundle(evacuation, group)) {
            evacuation->empty = false;
        }
    }
}

RT_BLOCKS static void help_evacuate(struct rt *rt, void *context)
{
    struct evacuation *evacuation = context;
    evacuate_in_turn(evacuation);
    RT_ASSERT(rt, evacuation->helpers > 0);
    evacuation->helpers--;
    groups_notify(evacuation->groups);
}

/* Moves all VMs off this node, by priority and several at a time. Returns false if one that has an
 * instance here could not move. */
RT_BLOCKS static bool evacuate(struct evacuation evacuation)
{
    struct groups *groups = evacuation.groups;
    uint32_t at_once = groups->settings->moves_at_once[groups->status.self];
    evacuation.empty = true;
    while (evacuation.helpers + 1 < at_once && evacuation.helpers + 1 < groups->settings->count &&
           spawn_detached(groups->rt, "groups-evacuate", help_evacuate, &evacuation)) {
        evacuation.helpers++;
    }
    evacuate_in_turn(&evacuation);
    while (evacuation.helpers > 0) {
        (void)groups_wait(groups, RT_FOREVER); /* each helper ends with its migrations */
    }
    return evacuation.empty;
}

/* Waits until the VMs that are off and about to leave have another owner. Until then, a loss of this
 * node would keep them from starting for as long as a failover takes. */
RT_BLOCKS static void await_departures(struct groups *groups)
{
    const rt_time began = rt_now(groups->rt);
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        const struct group *group = &groups->all[i];
        while (group_is_mine(group) && group->leave.wanted && group->vm == NULL &&
               !vms_has(group->record, VMS_REVERT) && groups_have_lease(groups) &&
               groups_wait(groups, began + GROUPS_DISK_NS + group->settings->unmount_ns)) {
        }
    }
}

bool groups_evacuate(struct groups *groups, member_set excluded,
                     const struct evacuation_terms *terms)
{
    bool is_empty = evacuate((struct evacuation){
        .groups = groups, .excluded = excluded, .reason = REASON_DRAIN, .terms = terms});
    await_departures(groups);
    /* A VM that is off leaves only after a restore of its disks has ended. */
    for (uint32_t i = 0; is_empty && i < groups->settings->count; i++) {
        is_empty = !group_is_mine(&groups->all[i]) || !vms_has(groups->all[i].record, VMS_REVERT);
    }
    return is_empty;
}

uint32_t groups_cause_of_stay(const struct groups *groups)
{
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        const struct group *group = &groups->all[i];
        if (group_is_mine(group) && vms_has(group->record, VMS_REVERT)) {
            return CAUSE_BUSY;
        }
        if (group_is_mine(group) && group->vm != NULL && group->move_cause != CAUSE_NONE) {
            return group->move_cause;
        }
    }
    return CAUSE_NO_TARGET;
}

/* ---- shutdown ---- */

/* Returns whether the database shows this node's shutdown. A commit whose answer was lost with
 * the lease counts too, since the other members now wait for this node's VMs. */
static bool is_announced(const struct groups *groups)
{
    uint64_t incarnation = groups->status.incarnation;
    return incarnation != 0 && groups->hosts[groups->status.self].entry.stopping == incarnation;
}

bool groups_is_stopping(const struct groups *groups, uint32_t member)
{
    uint64_t stopping = groups->hosts[member].entry.stopping;
    return stopping != 0 && stopping == groups_member(groups, member).incarnation;
}

/* Commits to this host's entry that the node is shutting down. Returns false if that does not
 * succeed within three lease durations. */
RT_BLOCKS static bool announce_shutdown(struct groups *groups)
{
    const struct host *host = &groups->hosts[groups->status.self];
    rt_time deadline = rt_now(groups->rt) + 3 * groups->settings->lease_ns;
    while (!is_announced(groups) && rt_now(groups->rt) < deadline) {
        struct host_entry entry = host->entry;
        entry.stopping = groups->status.incarnation;
        entry.freezes = groups->ha.freezes;
        if (!groups_have_lease(groups)) {
            (void)groups_wait(groups, deadline);
        } else if (host_commit(groups, groups->status.self, &entry, NULL)) {
            return true;
        }
    }
    return is_announced(groups);
}

/* Returns whether no group has an instance, held disks, a worker, a request in progress or a
 * pinning migration on this node. */
static bool is_quiet(const struct groups *groups)
{
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        const struct group *group = &groups->all[i];
        if (group->vm != NULL || group->holds_disks || group->working || group->requesting ||
            group->hold.pinned) {
            return false;
        }
    }
    return true;
}

void groups_keep_vms_on(struct groups *groups, member_set members)
{
    groups->keeping_members = members;
}

bool groups_has_pending_start(const struct groups *groups)
{
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        const struct group *group = &groups->all[i];
        const enum group_state state = group->entry.state;
        if (group->entry.owner == groups->status.self && vms_instance(group->record) == NULL &&
            (state == GROUP_PARKED || (state == GROUP_ONLINE && !group_is_marked_stuck(group)))) {
            return true;
        }
    }
    return false;
}

/* Tells the listener why each VM that runs here has not left. */
static void tell_stays(const struct groups *groups, const struct shutdown_listener *listener)
{
    char why[PLACEMENT_WHY_BYTES];
    for (const struct group *group = groups->residents; group != NULL;
         group = group->next_resident) {
        if (group->entry.state == GROUP_ONLINE && !group->leave.wanted) {
            const bool has_target = bundle_choose(group, 0, true, why) != MEMBER_NONE;
            listener->stays(listener->context, group->settings->number,
                            has_target ? REASON(STALLED, "its migration has failed") : why);
        }
    }
}

/* Migrates the VMs of a node that shuts down. The HA manager tries again in each round.
 * Source: the state `maintenance` in LRM.pm of pve-ha-manager. */
RT_BLOCKS static void evacuate_for_shutdown(struct groups *groups, enum groups_shutdown how,
                                            const struct shutdown_listener *listener)
{
    const struct evacuation evacuation = {
        .groups = groups, .reason = REASON_HOST_SHUT_DOWN, .saves_all = how == SHUTDOWN_SAVE};
    while (!evacuate(evacuation) && groups->settings->ha.is_on && listener != NULL) {
        RT_REACHED("a shutdown waits for a VM that cannot migrate");
        tell_stays(groups, listener);
        groups_sleep(groups, groups->settings->ha.round_ns);
    }
}

bool groups_shut_down(struct groups *groups, enum groups_shutdown how,
                      const struct shutdown_listener *listener)
{
    const bool is_patched = (groups->keeping_members >> groups->status.self & 1U) != 0;
    const bool keeps_vms = groups->settings->ha.is_on || is_patched;
    groups->ha.freezes = keeps_vms && how != SHUTDOWN_FAIL_OVER && how != SHUTDOWN_CLUSTER;
    if (!announce_shutdown(groups)) {
        return false;
    }

    if (how == SHUTDOWN_MIGRATE || how == SHUTDOWN_SAVE) {
        evacuate_for_shutdown(groups, how, listener);
    }

    groups->parks_here = keeps_vms || how == SHUTDOWN_WAIT || how == SHUTDOWN_CLUSTER;
    groups->parks_saved = how != SHUTDOWN_WAIT && how != SHUTDOWN_FAIL_OVER && !is_patched;
    for (uint32_t i = 0; !groups->parks_here && i < groups->settings->count; i++) {
        if (group_is_mine(&groups->all[i]) && !groups->all[i].leave.wanted) {
            bundle_leave(&groups->all[i], MEMBER_NONE, REASON_HOST_SHUT_DOWN);
        }
    }

    groups->parking = how == SHUTDOWN_CLUSTER ? PARKING_CLUSTER : PARKING_NODE;
    groups->expects_stops = how == SHUTDOWN_CLUSTER;
    groups_set_watchdog(groups);
    groups_wake_all(groups);

    rt_time announced_by = rt_now(groups->rt) + ANNOUNCE_NS;
    rt_time deadline = rt_now(groups->rt) + STOP_NS, last_deadline = deadline + SAVE_NS;
    while (!is_quiet(groups)) {
        if (groups_have_lease(groups) && !is_announced(groups)) {
            (void)announce_shutdown(groups); /* the node was removed, and has joined again */
            continue;
        }

        bool saves = groups->saving > 0 && rt_now(groups->rt) < last_deadline;
        deadline = saves ? rt_now(groups->rt) + STOP_NS : deadline;
        if (groups_wait(groups, groups->expects_stops ? announced_by : deadline)) {
            continue;
        }

        if (!groups->expects_stops) {
            return false;
        }
        groups->expects_stops = false;
        groups_wake_all(groups);
    }
    return true;
}

bool groups_leave(struct groups *groups)
{
    return members_leave(groups->with.members,
                         rt_now(groups->rt) + 3 * groups->settings->lease_ns) == RT_OK;
}
