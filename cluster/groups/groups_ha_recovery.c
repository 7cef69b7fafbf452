/* cluster/groups/groups_ha_recovery.c - when Proxmox VE recovers the VMs of an absent member.
 *
 *     silent ── fence delay ──► reset and removed ── rest of its lock ──► recovered
 *
 * These waits come on top of G3, and are never needed for safety. Each node keeps its own account
 * of absences and of the master, so that a new leader has one. The master is the first leader, and
 * stays so until it is removed. Its successor has to wait for its lock before the fence delay
 * begins. A member that shuts down in order releases its locks. If it was the master, its successor
 * begins the fence delay a round later.
 *
 * A resource that fails to start moves only among the available nodes of the highest priority,
 * and makes its remaining attempts on the last of them. In the state `error` it does not fail
 * over.
 *
 * A member that is back from a crash before it is fenced keeps its VMs. It cannot take over its old
 * lock, so they start only when that has expired. The age of a lock is not stored, so it counts from
 * the boot after all members have been off.
 *
 * The watchdog resets a silent node five heartbeat intervals after the cluster's `isolation`, if the
 * node's resource manager is active. That begins when a resource is to run there, and ends
 * IDLE_ROUNDS after the last resource has left, whether on or off. A master closes its watchdog when
 * it loses quorum, so it is reset for being the master only if it hangs.
 *
 * Sources: `work` in LRM.pm and CRM.pm, and get_pve_lock in Env/PVE2.pm, of pve-ha-manager;
 * memdb_lock_expired of pve-cluster. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"

/* No manager has run if this node has lacked quorum for more than so many leases. */
#define LAPSE_LEASES 3
#define IDLE_ROUNDS  60U

void groups_ha_note_members(struct groups *groups)
{
    const rt_time now = rt_now(groups->rt);
    const rt_time lease_ns = groups->settings->lease_ns;
    if (!groups->settings->ha.is_on || !groups_have_lease(groups)) {
        return;
    }

    const bool begins =
        groups->ha.leased_at == 0 || now - groups->ha.leased_at > LAPSE_LEASES * lease_ns;
    /* The first member counts as the master even if it was lost before the first election. */
    const bool is_first_lease = groups->ha.leased_at == 0 && !groups->has_rebooted;
    const uint32_t master = groups->ha.master;
    const rt_time lock_ns = groups->settings->ha.lock_ns;
    const rt_time lapsed_at =
        groups->ha.leased_at != 0 ? groups->ha.leased_at : now - rt_uptime(groups->rt);
    groups->ha.leased_at = now;
    if (begins || groups->ha.master == MEMBER_NONE ||
        groups_member(groups, groups->ha.master).state != MEMBER_IN) {
        groups->ha.master = groups->status.leader;
    }

    for (uint32_t member = 0; member < groups->status.count; member++) {
        struct absence *absence = &groups->hosts[member].absence;
        const struct member_info info = groups_member(groups, member);
        /* A member that has left stays in view until its heartbeats are missed. */
        const bool is_seen = info.in_view && info.state == MEMBER_IN;
        if (begins) {
            *absence = (struct absence){.since = now,
                                        .until = is_seen ? now : RT_FOREVER,
                                        .was_master = is_first_lease && member == 0 &&
                                                      info.state == MEMBER_IN && !is_seen,
                                        .locked_until = lapsed_at + lock_ns};
        } else if (!is_seen && absence->until != RT_FOREVER) {
            /* A member that has rebooted is seen for a moment, in which it renews no lock. */
            const bool has_renewed = now - absence->until > lease_ns;
            const rt_time locked_until = absence->locked_until;
            *absence = (struct absence){.since = info.in_view ? now : now - lease_ns,
                                        .until = RT_FOREVER,
                                        .was_master = !info.in_view && member == groups->ha.master,
                                        .handed_over = info.in_view && member == master};
            absence->locked_until = has_renewed ? absence->since + lock_ns : locked_until;
        } else if (is_seen && absence->until == RT_FOREVER) {
            absence->until = now;
        }
    }

    vms_hold_starts(groups->with.vms, false);
}

void groups_ha_note_round(struct groups *groups)
{
    bool has_resource = false;
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        const struct group *group = &groups->all[i];
        has_resource |= group->entry.owner == groups->status.self;
        groups->ha.is_active |= group_is_mine(group) && group->entry.state == GROUP_ONLINE;
    }

    if (has_resource || !groups->ha.is_active) {
        groups->ha.idle_rounds = 0;
    } else if (++groups->ha.idle_rounds > IDLE_ROUNDS) {
        RT_REACHED("a resource manager becomes idle");
        groups->ha.is_active = false;
    }
    groups_set_watchdog(groups);
}

bool groups_ha_is_watched(const struct groups *groups)
{
    const bool is_master = groups->ha.master == groups->status.self && groups_have_lease(groups);
    return groups->settings->ha.is_on && groups->settings->count > 0 &&
           groups->parking == PARKING_NONE && (groups->ha.is_active || is_master);
}

/* Returns whether the VM was off when its owner left in order. */
static bool was_left_in_order(const struct group *group)
{
    const struct group_entry *entry = &group->entry;
    return entry->state == GROUP_PARKED ||
           (entry->state != GROUP_ONLINE && entry->incarnation != 0 &&
            group->groups->hosts[entry->owner].entry.stopping == entry->incarnation);
}

static bool is_frozen(const struct group *group)
{
    const enum group_state state = group->entry.state;
    return group_is_in_error(group) ||
           (was_left_in_order(group) && group->groups->hosts[group->entry.owner].entry.freezes) ||
           (group->settings->ha.is_disabled && state != GROUP_ONLINE && state != GROUP_PARKED);
}

/* Returns how long the group's owner has to be absent for the manager to fence it. A watchdog
 * fires a little before the fence delay is over, and no real node boots in that time. */
static rt_time fence_ns(const struct group *group)
{
    const struct groups_settings *settings = group->groups->settings;
    const struct absence *absence = &group->groups->hosts[group->entry.owner].absence;
    if (was_left_in_order(group)) {
        return settings->ha.fence_delay_ns +
               ((absence->handed_over ? 2 : 1) * settings->ha.round_ns);
    }
    return absence->was_master ? settings->ha.lock_ns + settings->ha.fence_delay_ns
                               : settings->ha.fence_delay_ns - (settings->lease_ns / 2);
}

bool group_ha_owner_was_fenced(const struct group *group)
{
    if (!group->groups->settings->ha.is_on || group->entry.owner == MEMBER_NONE ||
        is_frozen(group)) {
        return false;
    }
    const struct absence *absence = &group->groups->hosts[group->entry.owner].absence;
    const rt_time until = absence->until != RT_FOREVER ? absence->until : rt_now(group->groups->rt);
    return absence->until >= group->owned_since && until - absence->since >= fence_ns(group);
}

/* Returns when the group is recovered if its owner stays away. Members that fail together are
 * recovered in one round, so that their VMs are placed in the order of their ranks. Nothing is
 * recovered while there is no master. */
static rt_time recovery_at(const struct group *group)
{
    const struct groups *groups = group->groups;
    const struct ha_settings *ha = &groups->settings->ha;
    const rt_time since = groups->hosts[group->entry.owner].absence.since;
    const rt_time lock_ns = was_left_in_order(group) ? 0 : ha->lock_ns;
    const rt_time wait_ns = max_i64(lock_ns, fence_ns(group));
    rt_time at = since + wait_ns;
    for (uint32_t member = 0; member < groups->status.count; member++) {
        const struct absence *other = &groups->hosts[member].absence;
        if (other->until == RT_FOREVER && other->since < since + groups->settings->lease_ns) {
            at = max_i64(at, other->since + wait_ns);
        }
        if (other->until == RT_FOREVER && other->was_master) {
            at = max_i64(at, other->since + ha->lock_ns + ha->fence_delay_ns);
        }
    }
    return at;
}

/* Says why the group waits for an owner of that name. */
static const char *explain_wait(const struct group *group, const char *owner,
                                char why[PLACEMENT_WHY_BYTES])
{
    if (is_frozen(group)) {
        return format_text(why, PLACEMENT_WHY_BYTES,
                           REASON(NODE_DOWN, "it is frozen until %s is back"), owner);
    }
    if (was_left_in_order(group)) {
        return format_text(why, PLACEMENT_WHY_BYTES,
                           REASON(UNREACHABLE, "the cluster expects %s back"), owner);
    }
    return format_text(why, PLACEMENT_WHY_BYTES,
                       group->groups->hosts[group->entry.owner].absence.was_master
                           ? REASON(NOT_FENCED, "a new HA master has to take over and fence %s")
                           : REASON(NOT_FENCED, "the lock of %s has to expire"),
                       owner);
}

/* Returns whether the VM waits for the lock that its owner, which is back, held before a crash. */
static bool awaits_old_lock(const struct group *group)
{
    const struct groups *groups = group->groups;
    return group->entry.state == GROUP_ONLINE &&
           rt_now(groups->rt) < groups->hosts[group->entry.owner].absence.locked_until;
}

bool group_ha_waits(struct group *group, const struct member_info *owner)
{
    const bool is_back = owner->state == MEMBER_IN;
    char why[PLACEMENT_WHY_BYTES];
    if (owner->is_evicted || owner->state == MEMBER_ABSENT) {
        return false;
    }
    if (is_back && !group_ha_owner_was_fenced(group) && awaits_old_lock(group)) {
        RT_REACHED("a node that is back waits for its old lock");
        group_record_wait(group, format_text(why, sizeof why,
                                             REASON(NOT_FENCED, "the old lock of %s has to expire"),
                                             owner->name));
        return true;
    }

    const bool waits = is_frozen(group) ? !is_back
                                        : (!is_back || group_ha_owner_was_fenced(group)) &&
                                              rt_now(group->groups->rt) < recovery_at(group);
    if (waits && (group->entry.state == GROUP_ONLINE || group->entry.state == GROUP_PARKED)) {
        group_record_wait(group, explain_wait(group, owner->name, why));
    }
    return waits;
}
