/* cluster/groups/groups_failover.c - the leader finds owners for the groups that have none. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/lun_fence.h"
#include "cluster/storage/lun_keys.h"
#include "rt/reason.h"

/* One pass over all groups, the highest priority first. It does not block before it commits. */
struct pass {
    struct groups *groups;
    struct placement *placement;
    struct transaction transaction;
    bool again; /* something waits for time to pass */
};

/* Returns whether the group needs a new owner: its owner gave it up, or can neither run it nor
 * write to its disks any more (G3). */
static bool is_orphan(const struct group *group)
{
    const struct group_entry *entry = &group->entry;
    if (entry->owner == MEMBER_NONE) {
        return true;
    }
    struct member_info owner = groups_member(group->groups, entry->owner);
    if (RT_PLANTED(failover_before_fence) && !owner.in_view) {
        return true;
    }
    if ((owner.state == MEMBER_FENCED && !RT_PLANTED(no_failover)) ||
        owner.state == MEMBER_ABSENT) {
        return true;
    }
    return entry->incarnation != 0 && owner.incarnation > entry->incarnation &&
           !RT_PLANTED(reboot_unnoticed);
}

/* Returns whether an unreachable owner is still within the VM's longer isolation period. A
 * forced quorum ends the period, since whoever forces it vouches that the silent nodes are gone. */
static bool is_still_isolated(const struct group *group, const struct member_info *owner)
{
    const struct groups *groups = group->groups;
    return rt_now(groups->rt) - group->orphan_since < group->settings->longer_isolation_ns &&
           group->entry.state == GROUP_ONLINE && !owner->in_view && !owner->has_resigned &&
           group->entry.incarnation >> FENCE_ERA_SHIFT ==
               groups->status.incarnation >> FENCE_ERA_SHIFT;
}

/* Returns whether the whole cluster has been down and this node has not seen the group's owner
 * since. */
static bool is_late_for_start(const struct group *group)
{
    const struct groups *groups = group->groups;
    return groups->settings->start_wait_ns > 0 && groups->started_at != 0 &&
           !groups->has_met_survivor && (groups->met >> group->entry.owner & 1) == 0 &&
           group->entry.incarnation >> FENCE_ERA_SHIFT ==
               groups->status.incarnation >> FENCE_ERA_SHIFT;
}

static bool is_owner_expected(const struct group *group, const struct member_info *owner)
{
    const struct groups *groups = group->groups;
    rt_time now = rt_now(groups->rt);
    if (owner->is_evicted) {
        return false;
    }
    if (is_late_for_start(group)) {
        return now - groups->started_at < groups->settings->start_wait_ns;
    }
    return is_still_isolated(group, owner) ||
           (group->entry.state == GROUP_PARKED &&
            now - group->orphan_since < groups->settings->reboot_wait_ns);
}

/* Returns whether an orphaned group is left for its old owner a little longer. */
static bool waits_for_owner(struct group *group)
{
    struct groups *groups = group->groups;
    const struct group_entry *entry = &group->entry;
    rt_time now = rt_now(groups->rt), grace_ns = 2 * groups->settings->lease_ns;
    char why[PLACEMENT_WHY_BYTES];

    if (entry->owner == MEMBER_NONE) {
        return false;
    }
    if (entry->incarnation == 0 && rt_uptime(groups->rt) < grace_ns) {
        return true; /* the lease of groups_adopt may last */
    }

    struct member_info owner = groups_member(groups, entry->owner);
    group->orphan_since = group->orphan_since != 0 ? group->orphan_since : now;
    if (entry->state == GROUP_PARKED && (groups->keeping_members >> entry->owner & 1U) != 0 &&
        groups->hosts[entry->owner].entry.paused && !owner.is_evicted) {
        group_record_wait(
            group,
            format_text(why, sizeof why, REASON(UNREACHABLE, "%s is being patched"), owner.name));
        return true;
    }
    if (groups->settings->ha.is_on && group_ha_waits(group, &owner)) {
        return true;
    }

    if (owner.state != MEMBER_FENCED) {
        return false;
    }
    if (!groups->settings->ha.is_on && is_owner_expected(group, &owner)) {
        group_record_wait(
            group, format_text(why, sizeof why,
                               is_late_for_start(group)
                                   ? REASON(NODE_DOWN, "%s is late for the start of the cluster")
                                   : REASON(UNREACHABLE, "the cluster expects %s back"),
                               owner.name));
        return true;
    }

    /* An owner in view is about to be admitted again. Without this wait, the first node back
     * after a power cut would get all VMs. */
    return owner.in_view && !owner.has_resigned && now - group->orphan_since < grace_ns / 4;
}

/* Returns whether any group of the bundle waits for its owner. Placing its neighbours on the LUN
 * would take that group along. */
static bool bundle_waits_for_owner(struct group *first)
{
    bool waits = false;
    for (struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        waits = waits_for_owner(group) || waits;
    }
    return waits;
}

/* Returns whether the bundle uses a LUN on which its old owner could not be fenced, and records
 * that. No node reaches such a LUN, so the VM would boot without disks. The HA manager does not
 * wait here: its start waits for the fence, and may fail (vms_needs.h N5). */
static bool waits_for_fence(struct group *first)
{
    struct groups *groups = first->groups;
    uint32_t owner = first->entry.owner;
    char why[PLACEMENT_WHY_BYTES];
    if (owner == MEMBER_NONE || groups->with.storage == NULL || groups->settings->ha.is_on) {
        return false;
    }
    for (const struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        const char *lun = fence_missing_under(groups->with.storage, group->settings->name, owner);
        if (lun != NULL) {
            group_record_wait(first, format_text(why, sizeof why,
                                                 REASON(NOT_FENCED, "%s could not be fenced on %s"),
                                                 groups_member(groups, owner).name, lun));
            return true;
        }
    }
    return false;
}

static enum group_reason reason_of(const struct group_entry *entry)
{
    if (entry->owner == MEMBER_NONE) {
        return entry->reason;
    }
    return entry->state == GROUP_PARKED ? REASON_HOST_SHUT_DOWN : REASON_OWNER_LOST;
}

/* Returns whether an orphan gets an owner without starting. A VM that a patch has shut down starts
 * whatever its priority. */
static bool stays_off(const struct group *group)
{
    if (group->entry.state == GROUP_PARKED && group->entry.owner != MEMBER_NONE &&
        group->groups->hosts[group->entry.owner].entry.freezes) {
        return false;
    }
    return group->settings->priority == PRIORITY_NO_AUTO_START && !group->entry.moving &&
           group->entry.owner != MEMBER_NONE && group->entry.state != GROUP_FAILED;
}

/* Makes `member` the owner of the whole LUN group of `first`, in the placement and in the pass's
 * transaction. It does not commit. */
static void assign(struct pass *pass, const struct group *first, uint32_t member)
{
    RT_ASSERT(pass->groups->rt,
              !group_owner_lives(first) || RT_PLANTED(failover_before_fence)); /* G3 */
    placement_assign(pass->placement, group_index(first), member);
    for (const struct group *group = first; group != NULL; group = bundle_next(first, group)) {
        struct group_entry entry = group->entry;
        group_entry_give(pass->groups, &entry, member, reason_of(&entry));
        if (stays_off(group)) {
            entry.state = GROUP_OFFLINE;
            entry.saved = false;
        }
        RT_ASSERT(pass->groups->rt, entry.owner != MEMBER_NONE);       /* G4 */
        RT_ASSERT(pass->groups->rt, entry.epoch > group->entry.epoch); /* G1 */
        transaction_put(&pass->transaction, group, &entry);
    }
}

/* Returns whether the group needs a VM that is off or has no owner in `placement`. */
static bool lacks_needed(const struct placement *placement, uint32_t group)
{
    const struct group_settings *own = &placement->settings->groups[group];
    for (uint32_t i = 0; i < own->need_count; i++) {
        const struct placement_group *needed = &placement->groups[own->needs[i]];
        if (!needed->online || needed->member == MEMBER_NONE) {
            return true;
        }
    }
    return false;
}

/* Makes VMs of lower priority yield their memory to the request, unless its VM could not start
 * anyway. Returns the member that gains room, or MEMBER_NONE. */
static uint32_t preempt(struct pass *pass, const struct placement_request *request)
{
    RT_REACHED("a failover looks for VMs to preempt");
    struct preemption plan;
    if (!pass->groups->settings->preemption || lacks_needed(pass->placement, request->group) ||
        !placement_preempt(pass->placement, request, &plan)) {
        return MEMBER_NONE;
    }
    RT_ASSERT(pass->groups->rt, plan.count > 0);
    for (uint32_t i = 0; i < plan.count; i++) {
        const struct group *victim = &pass->groups->all[plan.victims[i]];
        RT_ASSERT(pass->groups->rt, victim->settings->priority <
                                        pass->groups->all[request->group].settings->priority);
        struct group_entry entry = victim->entry;
        entry.state = GROUP_YIELDING;
        transaction_put(&pass->transaction, victim, &entry);
        placement_assign(pass->placement, plan.victims[i], MEMBER_NONE);
    }
    return plan.member;
}

/* Chooses the new owner of an orphan, or MEMBER_NONE. The other end of an open migration may
 * hold the VM's memory, and then waits for the verdict (cluster/migration/migration_arbiter.h
 * A2). So that node is a candidate even if it is paused or shutting down, as the source of an
 * evacuation is. It also gets a VM that fits nowhere: the memory that it holds may have been
 * promised to other VMs, which would wait in vain. */
static uint32_t choose(struct pass *pass, const struct group *group,
                       const struct placement_request *request)
{
    struct group_entry given = group->entry;
    if (given.moving) {
        group_entry_give(pass->groups, &given, given.peer, REASON_OWNER_LOST);
    }
    if (!given.moving) {
        return placement_choose(pass->placement, request);
    }
    enum obstacle *obstacle = &pass->placement->members[given.owner].unavailable, was = *obstacle;
    *obstacle = was == OBSTACLE_PAUSED || was == OBSTACLE_STOPPING ? OBSTACLE_NONE : was;
    uint32_t member = placement_choose(pass->placement, request);
    member = member == MEMBER_NONE && *obstacle == OBSTACLE_NONE ? given.owner : member;
    *obstacle = was;
    return member;
}

/* Assigns a new owner to the group, preempting VMs of lower priority if necessary. If no node is
 * suitable for a VM that should run, records why. */
static void place(struct pass *pass, struct group *group)
{
    const struct group_entry *entry = &group->entry;
    enum group_reason reason = reason_of(entry);
    char nodes[PLACEMENT_WHY_BYTES], why[PLACEMENT_WHY_BYTES + 32];
    const uint32_t old_owner = group_ha_owner_was_fenced(group) ? MEMBER_NONE : entry->owner;
    const struct placement_request request = {
        .group = group_index(group),
        .from = entry->owner != MEMBER_NONE ? entry->owner : entry->peer,
        .favourite = entry->moving ? entry->peer : old_owner,
        .volume_site = group_volume_site(group),
        .recovers = entry->owner != MEMBER_NONE,
        /* A VM that fails by itself tries every node in turn. */
        .walks = reason == REASON_VM_FAILED || reason == REASON_STORAGE_LOST ||
                 (reason == REASON_OWNER_LOST && group->preferred.count > 0),
    };

    if (stays_off(group)) {
        pass->placement->groups[request.group].online = false;
    }

    uint32_t member = choose(pass, group, &request);
    groups_note_overfill(pass->groups, pass->placement, &request);
    if (member == MEMBER_NONE) {
        member = preempt(pass, &request);
    }
    if (member != MEMBER_NONE) {
        assign(pass, group, member);
        return;
    }

    if (group->unplaced_since == 0) {
        group->unplaced_since = rt_now(pass->groups->rt);
    }
    if (pass->placement->groups[request.group].online) {
        const uint32_t told = group->told_wait;
        placement_explain(pass->placement, &request, nodes);
        group_record_wait(group, format_text(why, sizeof why,
                                             placement_lacks_memory(pass->placement, &request)
                                                 ? REASON(NO_MEMORY, "no node is suitable: %s")
                                                 : REASON(NO_TARGET, "no node is suitable: %s"),
                                             nodes));
        if (group->told_wait != told) {
            group_record(group, GROUPS_REFUSED,
                         RECORD_VALUES(group_refused, .obstacles = placement_obstacles(
                                                          pass->placement, &request)));
        }
    }
}

/* The order in which orphans get memory: by HA rank, by priority, then the largest first. */
static bool goes_before(const struct group_settings *a, const struct group_settings *b)
{
    if (a->ha.rank != b->ha.rank) {
        return a->ha.rank < b->ha.rank;
    }
    return a->priority != b->priority ? a->priority > b->priority : a->pages > b->pages;
}

/* Returns the groups that need a new owner, linked by `next_orphan`, by descending priority and
 * then size. Leaves out those that still have to wait, and sets `pass->again` for them. */
static struct group *sorted_orphans(struct pass *pass)
{
    struct group *first = NULL;
    /* For each member, an incarnation whose groups are known to be no orphans, or 0. */
    uint64_t living[MEMBERS_MAX] = {0};
    for (uint32_t i = pass->groups->settings->count; i-- > 0;) {
        struct group *group = &pass->groups->all[i], **link = &first;
        const struct group_entry *entry = &group->entry;
        if (entry->owner != MEMBER_NONE && entry->incarnation != 0 &&
            entry->incarnation == living[entry->owner]) {
            continue;
        }
        if (!is_orphan(group)) {
            living[entry->owner] = entry->incarnation;
            continue;
        }
        if (bundle_waits_for_owner(group) || waits_for_fence(group)) {
            pass->again = true;
            continue;
        }
        while (*link != NULL && goes_before((*link)->settings, group->settings)) {
            link = &(*link)->next_orphan;
        }
        group->next_orphan = *link;
        *link = group;
    }
    return first;
}

bool groups_fail_over(struct groups *groups)
{
    RT_ASSERT(groups->rt, groups->status.leads);
    struct pass pass = {.groups = groups, .transaction = {.groups = groups}};
    struct group *orphans = sorted_orphans(&pass);
    if (orphans == NULL) {
        return pass.again && !RT_PLANTED(orphans_not_revisited);
    }
    pass.placement = groups_placement(groups);
    if (pass.placement == NULL) {
        return true;
    }
    for (struct group *group = orphans; group != NULL && pass.transaction.count < TRANSACTION_BATCH;
         group = group->next_orphan) {
        if (pass.placement->groups[group_index(group)].member == MEMBER_NONE ||
            RT_PLANTED(failover_before_fence)) {
            place(&pass, group);
        }
    }
    rt_free(groups->rt, pass.placement);
    return !transaction_commit(&pass.transaction) || pass.again;
}
