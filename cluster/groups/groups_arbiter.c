/* cluster/groups/groups_arbiter.c - the database's side of cluster/migration/migration_arbiter.h. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"

#include <string.h>

static struct group *find(void *context, const char *vm)
{
    return groups_find(context, vm);
}

static uint32_t member_named(const struct groups *groups, const char *name)
{
    for (uint32_t member = 0; member < groups->status.count; member++) {
        if (strcmp(groups_member(groups, member).name, name) == 0) {
            return member;
        }
    }
    return MEMBER_NONE;
}

static bool is_down(void *context, const char *node)
{
    const uint32_t member = member_named(context, node);
    return member == MEMBER_NONE || groups_member(context, member).state != MEMBER_IN;
}

static bool is_at_rest(const struct group *first)
{
    const struct group *group = first;
    while (group != NULL && !group->working && !group->leave.wanted) {
        group = bundle_next(first, group);
    }
    return group == NULL && group_vm_is_current(first) && first->hold.ticket == 0 &&
           groups_have_lease(first->groups);
}

/* Returns whether a hand-over has ended without letting the VM continue (G6). The VM may have
 * been switched on again since. */
static bool is_given_up(const struct group *group)
{
    return group->hold.pinned && group->end == GUEST_LIVES &&
           (vms_instance(group->record) == NULL ||
            (vms_pauses(group->record) & VMS_FOR_MIGRATION) != 0);
}

/* Ends the hold of the migration `ticket` on the group, and wakes the bundle's workers. */
static void end(struct group *first, uint64_t ticket)
{
    if (first->hold.ticket == ticket) {
        bool may_have_taken = first->hold.pinned && first->hold.incoming;
        if (group_vm_is_current(first) && !first->doomed && is_given_up(first)) {
            first->doomed = true;
            first->doom = REASON_ADMINISTRATOR;
        }
        first->hold.ticket = 0;
        first->hold.pinned = false;
        if (may_have_taken && !group_vm_is_current(first)) {
            first->holds_luns = true;
            first->disks_incarnation = first->entry.incarnation;
        }
        if (group_vm_is_current(first)) {
            group_set_holds_disks(first, true);
        } else if (first->vm != NULL) {
            if (first->entry.state == GROUP_TURNED_OFF && !vms_is_off(first->record)) {
                group_record(first, GROUPS_STOPS,
                             RECORD_VALUES(group_stops, .reason = REASON_ADMINISTRATOR));
            }
            group_destroy_vm(first);
        }
    }
    for (struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        group_wake(group);
    }
    groups_notify(first->groups);
}

/* At the source, commits the start of a migration to `target`. Returns false, with the reason in
 * `why`, if it cannot. */
RT_BLOCKS static bool depart(struct group *group, uint64_t ticket, const char *target, char *why)
{
    struct groups *groups = group->groups;
    RT_ASSERT(groups->rt, ticket != 0);

    rt_time deadline = rt_now(groups->rt) + groups->settings->lease_ns;
    uint32_t member = member_named(groups, target);
    if (member == MEMBER_NONE) {
        format_text(
            why, ARBITER_WHY_BYTES,
            REASON(INCOMPATIBLE,
                   "%s is not in the VM's cluster; choose one of its nodes, or use a replica"),
            target);
        return false;
    }

    while (!is_at_rest(group) && groups_wait(groups, deadline)) {
    }
    while (is_at_rest(group) && rt_now(groups->rt) < deadline) {
        struct group_entry entry = group->entry;
        if (bundle_refuses(group, member, true, why)) {
            return false;
        }

        entry.ticket = ticket;
        entry.moving = true;
        entry.peer = member;
        group->hold.ticket = ticket;
        group->hold.incoming = false;
        if (group_commit(group, &entry)) {
            return true;
        }
        end(group, ticket);
    }

    format_text(
        why, ARBITER_WHY_BYTES, "%s",
        groups_have_lease(groups)
            ? REASON(OVERTAKEN,
                     "the cluster is starting or stopping the VM, or its database does not "
                     "answer; try again later")
            : REASON(NO_QUORUM,
                     "the source has no quorum; bring back the nodes or networks that are down"));
    return false;
}

static bool is_expected(const struct group *group, uint64_t ticket)
{
    return group->entry.moving && group->entry.ticket == ticket && !group->working &&
           group->hold.ticket == 0 && group->vm == NULL;
}

/* At the target, waits until the database shows the migration, and then holds the group for it.
 * Returns false with the reason in `why`. */
RT_BLOCKS static bool expect(struct group *group, uint64_t ticket, char *why)
{
    struct groups *groups = group->groups;
    rt_time deadline = rt_now(groups->rt) + 3 * RT_S;
    const char *network = group_lost_network(group);
    if (network != NULL) {
        format_text(why, ARBITER_WHY_BYTES,
                    REASON(UNREACHABLE, "its link to the protected network %s is down"), network);
        return false;
    }
    while (!is_expected(group, ticket)) {
        if (!groups_wait(groups, deadline)) {
            format_text(
                why, ARBITER_WHY_BYTES,
                REASON(NO_QUORUM,
                       "its copy of the cluster database does not have this migration; check its "
                       "cluster networks"));
            return false;
        }
    }
    if (!vms_is_off(group->record)) {
        RT_REACHED("a migration finds the remains of an earlier one");
        vms_turn_off(group->record); /* half filled by an earlier migration */
    }
    RT_ASSERT(groups->rt, !group->hold.pinned);
    group->hold.ticket = ticket;
    group->hold.incoming = true;
    return true;
}

/* Gives the migration `ticket` exclusive use of the VM on this node. Returns false if the cluster
 * has taken the VM away. */
static bool pin(struct group *group, uint64_t ticket)
{
    if (group->hold.ticket != ticket ||
        (!group->hold.pinned && !group->hold.incoming && !group_vm_is_current(group))) {
        return false;
    }
    group->hold.pinned = true;
    return true;
}

/* Returns whether the bundle may be given to the migration's target: each VM is paused and
 * prepared at that target, or is off. */
static bool may_change_hands(const struct group *first)
{
    for (const struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        bool prepared = group->hold.pinned && group->entry.moving &&
                        group->entry.ticket == group->hold.ticket &&
                        group->entry.peer == first->entry.peer;
        bool off = !first->hold.incoming && group != first && group->vm == NULL && !group->working;
        if (!prepared && !off) {
            return false;
        }
    }
    uint32_t self = first->groups->status.self;
    return (first->hold.incoming ? first->entry.peer == self : group_is_mine(first)) &&
           groups_member(first->groups, first->entry.peer).state == MEMBER_IN;
}

/* Stops holding the disks of the LUN group, and proposes the migration's target as its owner.
 * Retries for up to the duration of a lease. */
RT_BLOCKS static void give(struct group *first)
{
    struct groups *groups = first->groups;
    RT_ASSERT(groups->rt, first->hold.pinned); /* A2 */
    for (struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        if (!group->holds_disks) {
            continue;
        }
        group_set_holds_disks(group, false);
        if (group->vm == NULL) {
            group_close_disks(group);
        }
    }
    rt_time deadline = rt_now(groups->rt) + groups->settings->lease_ns; /* outlasts an election */
    while (may_change_hands(first) && rt_now(groups->rt) < deadline) {
        (void)bundle_give(first, first->entry.peer, REASON_MIGRATED);
    }
}

/* Returns which end of the migration `ticket` owns the VM, according to this node's copy of the
 * entry, or that the migration is void. */
static enum arbiter_verdict verdict(struct group *group, uint64_t ticket)
{
    const struct group_entry *entry = &group->entry;
    bool is_off = entry->state == GROUP_TURNED_OFF; /* G6 */
    if (entry->ticket != ticket || group->hold.ticket != ticket) {
        return is_off ? ARBITER_OFF : ARBITER_VOID;
    }
    if (entry->owner != group->groups->status.self) {
        return entry->moving ? ARBITER_THERE : ARBITER_TAKEN;
    }
    if (!group_is_mine(group) || !groups_have_lease(group->groups)) {
        return ARBITER_UNKNOWN;
    }
    return is_off ? ARBITER_OFF : ARBITER_HERE;
}

static rt_time unmount_ns(const struct group *group)
{
    return group->settings->unmount_ns;
}

static bool was_away(const struct group *group)
{
    return group->entry.epoch != group->vm_epoch; /* G1 */
}

/* Commits the end of the migration if this node is the owner, and makes `vm` the group's instance.
 * Returns whether it has done so, and `vm` may be resumed. */
RT_BLOCKS static bool claim(struct group *group, uint64_t ticket, struct rt_vm *vm)
{
    struct group_entry entry = group->entry;
    if (entry.moving && verdict(group, ticket) == ARBITER_HERE) {
        entry.moving = false;
        (void)group_commit(group, &entry);
    }
    if (group->entry.moving || verdict(group, ticket) != ARBITER_HERE) {
        return false;
    }
    RT_ASSERT(group->groups->rt, group->hold.pinned); /* A1 */
    struct rt_vm_info info;
    rt_vm_info(group->groups->rt, vm, &info);
    group_attach(group, vm);
    if (info.state == RT_VM_FAILED) {
        RT_REACHED("a guest crashes during its migration");
        group->end = GUEST_DIED; /* the guest crashed during the migration */
    }
    return true;
}

void groups_arbitrate(struct groups *groups)
{
    groups->arbiter = (struct migration_arbiter){
        .context = groups,
        .changed = &groups->changed,
        .find = find,
        .depart = depart,
        .expect = expect,
        .pin = pin,
        .give = give,
        .verdict = verdict,
        .unmount_ns = unmount_ns,
        .was_away = was_away,
        .claim = claim,
        .is_down = is_down,
        .end = end,
    };
    migration_service_set_arbiter(groups->with.migration, &groups->arbiter);
}
