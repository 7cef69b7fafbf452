/* cluster/groups/groups_health.c - VMs that have outlived their lease, hang, or are due for another try.
 *
 * None of this is needed for safety: the hypervisor has paused a VM whose lease is over (G2). */
#include "cluster/groups/groups_parts.h"

#include "rt/basics.h"

#define LOOK_NS (5 * RT_S)
/* A delay that lets the hypervisor act on an expired lease, and report it, first. */
#define AFTER_LEASE_NS RT_MS

/* Marks the instance to be turned off at once, and wakes the worker. */
static void doom(struct group *group, enum group_reason reason)
{
    RT_ASSERT(group->groups->rt, group->vm != NULL);
    if (!group->doomed) {
        group->doomed = true;
        group->doom = reason;
        group_wake(group);
    }
}

/* ---- without quorum ---- */

void groups_check_lease(struct groups *groups)
{
    if (groups->settings->without_quorum == WITHOUT_QUORUM_PAUSE ||
        rt_uptime(groups->rt) < groups->lease_until + AFTER_LEASE_NS) {
        return;
    }
    for (struct group *group = groups->residents; group != NULL; group = group->next_resident) {
        doom(group, REASON_QUORUM_LOST);
    }
}

/* A node without VMs has nothing to stop, and is reset only by the rules of Proxmox VE. */
void groups_set_watchdog(const struct groups *groups)
{
    const struct groups_watchdog *watchdog = &groups->with.watchdog;
    if (groups->settings->without_quorum == WITHOUT_QUORUM_RESET && watchdog->set != NULL) {
        rt_time left_ns = groups->lease_until - rt_uptime(groups->rt);
        const bool is_armed = groups->residents != NULL || groups_ha_is_watched(groups);
        watchdog->set(watchdog->context, is_armed ? max_i64(left_ns, 0) : RT_FOREVER);
    }
}

/* ---- guests that hang, and VMs that have failed ---- */

bool group_retry_is_due(const struct group *group)
{
    return group->entry.state == GROUP_FAILED && group->failed_since != 0 &&
           rt_now(group->groups->rt) - group->failed_since >= group->settings->retry_ns;
}

/* Marks each VM on this node whose guest has exceeded its heartbeat timeout to be turned off. */
static void find_hung(struct groups *groups)
{
    for (struct group *group = groups->residents; group != NULL; group = group->next_resident) {
        rt_time timeout_ns = group->settings->heartbeat_timeout_ns;
        if (timeout_ns > 0 && group_vm_is_current(group) &&
            vms_silence_ns(group->record) >= timeout_ns) {
            doom(group, REASON_GUEST_HUNG);
        }
    }
}

static void retry_failed(struct groups *groups)
{
    groups->has_failed = false;
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        struct group *group = &groups->all[i];
        bool may_retry = group->entry.state == GROUP_FAILED && group->settings->retry_ns > 0;
        groups->has_failed |= may_retry;
        if (!may_retry || !group_is_mine(group)) {
            group->failed_since = 0;
        } else if (group->failed_since == 0) {
            group->failed_since = rt_now(groups->rt);
        } else if (group_retry_is_due(group)) {
            group_wake(group);
        }
    }
}

/* Wakes the groups whose `start_delay_ns` is over. Returns the time to the next, at most `most_ns`. */
static rt_time wake_ready(struct groups *groups, rt_time most_ns)
{
    for (struct group *group = groups->residents; group != NULL; group = group->next_resident) {
        rt_time left_ns = group->ready_at - rt_now(groups->rt);
        if (!group->settings->is_needed || group->entry.ready) {
            continue;
        }
        if (left_ns <= 0) {
            group_wake(group);
        } else if (left_ns < most_ns) {
            most_ns = left_ns;
        }
    }
    return most_ns;
}

bool groups_need_health(const struct groups_settings *settings)
{
    bool needed = settings->without_quorum != WITHOUT_QUORUM_PAUSE;
    for (uint32_t i = 0; i < settings->count; i++) {
        needed = needed || settings->groups[i].heartbeat_timeout_ns > 0 ||
                 settings->groups[i].retry_ns > 0 ||
                 (settings->groups[i].is_needed && settings->start_delay_ns > 0);
    }
    return needed;
}

void groups_watch_health(struct rt *rt, void *context)
{
    struct groups *groups = context;
    for (;;) {
        rt_time left_ns = groups->lease_until + AFTER_LEASE_NS - rt_uptime(rt);
        groups_sleep(groups,
                     wake_ready(groups, left_ns > 0 && left_ns < LOOK_NS ? left_ns : LOOK_NS));
        groups_check_lease(groups);
        if (!groups_have_lease(groups)) {
            continue;
        }
        find_hung(groups);
        if (groups->has_failed) {
            retry_failed(groups);
        }
    }
}
