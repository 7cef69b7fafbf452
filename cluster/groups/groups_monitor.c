/* cluster/groups/groups_monitor.c - an owner's periodic checks: failback, protected networks,
 * the sites of volumes, the LUNs under its VMs, and memory that is not the cluster's. */
#include "cluster/groups/groups_parts.h"

#include "cluster/members/round_trip.h"
#include "cluster/storage/storage_moves.h"
#include "rt/basics.h"

#include <string.h>

#define LOOK_NS       (5 * RT_S)
#define MOVE_AGAIN_NS (60 * RT_S)
#define LDAP_PORT     389u
#define DAY_NS        (86400 * RT_S)

/* Tries the domain controllers, and lets VMs start once one answers. A refused connection also
 * shows that the machine is up. */
RT_BLOCKS static void find_domain(struct groups *groups)
{
    struct rt *rt = groups->rt;
    /* ARP and the handshake each take a round trip, and the third is the margin. */
    const rt_time needed_ns = 3 * members_round_trip_ns(groups->with.members);
    const rt_time timeout_ns = needed_ns > RT_S ? needed_ns : RT_S;
    for (uint32_t i = 0; i < groups->settings->domain_controller_count && groups->awaits_domain;
         i++) {
        struct rt_stream *stream = NULL;
        const struct rt_address address = {groups->settings->domain_controllers[i], LDAP_PORT};
        enum rt_error err = rt_connect(rt, address, rt_now(rt) + timeout_ns, &stream);
        if (err == RT_OK) {
            rt_close(rt, stream);
        }
        if (err == RT_OK || err == RT_REFUSED) {
            groups->awaits_domain = false;
            groups_wake_all(groups);
        }
    }
}

/* Commits to this host's entry, if it has changed, how much memory the cluster cannot use,
 * including that of VMs outside the cluster. */
RT_BLOCKS static void publish_foreign_memory(struct groups *groups)
{
    struct rt *rt = groups->rt;
    const struct host *host = &groups->hosts[groups->status.self];
    struct host_entry entry = host->entry;
    struct rt_vm_info info = {.name = ""};
    struct rt_vm *vm = NULL;
    struct rt_host_memory own;

    rt_memory_host(rt, &own);
    /* A commit that has timed out may still land, and change the entry later. */
    if (own.spare == groups->spare_seen && entry.foreign_pages == groups->foreign_seen &&
        rt_memory_list(rt, NULL, 0) == 0) {
        return;
    }

    entry.foreign_pages = placement_unusable(
        groups->settings, groups_member(groups, groups->status.self).pages, own.withheld);
    while (rt_vm_next(rt, info.name, &vm) == RT_OK) {
        rt_vm_info(rt, vm, &info);
        if (groups_find(groups, info.name) == NULL) {
            struct rt_vm_memory memory;
            bool is_dynamic = rt_vm_memory(rt, vm, &memory) == RT_OK;
            entry.foreign_pages += (uint64_t)placement_charge(
                groups->settings, is_dynamic ? groups_committed_pages(memory) : info.pages);
        }
    }

    if (entry.foreign_pages == host->entry.foreign_pages ||
        host_commit(groups, groups->status.self, &entry, NULL)) {
        groups->spare_seen = own.spare;
        groups->foreign_seen = entry.foreign_pages;
    }
}

/* ---- LUNs ---- */

/* Checks that the owner can use the group's LUN. No other node can carry I/O to a LUN that is no
 * shared volume. If the LUN is unusable for as long as guests wait, they have failed, and the
 * bundle is given away. */
RT_BLOCKS static void probe_lun(struct rt *rt, void *context)
{
    struct group *group = context;
    struct groups *groups = group->groups;
    rt_time deadline = rt_now(rt) + GROUPS_DISK_NS;
    uint64_t epoch = group->entry.epoch;
    rt_serves(rt, rt_disks_of(group->settings->name));
    while (groups_owns(groups, group->settings->name) && group->entry.epoch == epoch &&
           !bundle_is_busy(group)) {
        if (rt_now(rt) >= deadline) {
            bundle_leave(group, MEMBER_NONE, REASON_STORAGE_LOST);
            break;
        }
        if (storage_probe(groups->with.storage, group->settings->lun_volume, deadline) == RT_OK) {
            break;
        }
        groups_sleep(groups, RT_S);
    }
    group->probing = false;
}

/* ---- moves ---- */

const char *group_lost_network(const struct group *group)
{
    const struct group_settings *own = group->settings;
    struct rt_nic_info nic;
    for (uint32_t i = 0; i < own->protected_count; i++) {
        for (uint32_t number = 0; rt_nic_info(group->groups->rt, number, &nic) == RT_OK; number++) {
            if (!nic.up &&
                strncmp(nic.name, own->protected_networks[i], sizeof nic.name - 1) == 0) {
                return own->protected_networks[i];
            }
        }
    }
    return NULL;
}

static bool is_time_to_fail_back(const struct group *group)
{
    const struct group_settings *own = group->settings;
    rt_time since_opening = (rt_wall_clock(group->groups->rt) - own->failback_from_ns) % DAY_NS;
    return (since_opening + DAY_NS) % DAY_NS < own->failback_for_ns;
}

/* Returns the set of members to fail back to: those that the group prefers to this node and that
 * have come back since the group arrived. So a VM that an administrator has moved stays where it
 * was put. */
static member_set failback_targets(const struct group *group)
{
    const struct groups *groups = group->groups;
    const struct group_settings *own = group->settings;
    member_set targets = 0;
    for (uint32_t i = 0;
         i < group->preferred.count && group->preferred.members[i] != groups->status.self; i++) {
        rt_time since = groups->hosts[group->preferred.members[i]].available_since;
        if (since > group->owned_since && rt_now(groups->rt) - since >= own->failback_ns) {
            targets |= member_set_of(group->preferred.members[i]);
        }
    }
    return targets != 0 && is_time_to_fail_back(group) ? targets : 0;
}

member_set group_volume_site(const struct group *group)
{
    const struct groups *groups = group->groups;
    const struct groups_volumes *volumes = &groups->with.volumes;
    uint32_t coordinator = groups->settings->follow_volume_ns > 0 && volumes->coordinator != NULL
                               ? volumes->coordinator(volumes->context, group->settings->name)
                               : MEMBER_NONE;
    member_set site = 0;
    for (uint32_t i = 0; i < groups->status.count && coordinator < groups->status.count; i++) {
        site |= (member_set)(groups->settings->sites[i] == groups->settings->sites[coordinator])
                << i;
    }
    return site;
}

/* Returns the set of members at the site of the VM's volume, once the VM has been at another
 * site for long enough. A VM leaves a preferred owner only for another preferred owner, or
 * failback would bring it back. */
static member_set volume_targets(struct group *group)
{
    const struct groups *groups = group->groups;
    member_set site = group_volume_site(group);
    member_set preferred = 0, self = member_set_of(groups->status.self);
    rt_time now = rt_now(groups->rt);
    if (site == 0 || (site & self) != 0) {
        group->astray_since = 0;
        return 0;
    }
    if (group->astray_since <= group->owned_since) {
        group->astray_since = now;
    }
    for (uint32_t i = 0; i < group->preferred.count; i++) {
        preferred |= member_set_of(group->preferred.members[i]);
    }
    site &= (preferred & self) != 0 ? preferred : site;
    return now - group->astray_since >= groups->settings->follow_volume_ns ? site : 0;
}

static bool in_quarantine(const struct groups *groups)
{
    return groups_member(groups, groups->status.self).quarantined;
}

/* Returns whether the VM is paused only for its storage, and so cannot be migrated yet. A VM
 * that is paused without any reason is just being resumed. */
static bool waits_for_storage(const struct group *group)
{
    return vms_state(group->record) == VMS_PAUSED &&
           (vms_pauses(group->record) & ~(uint32_t)VMS_FOR_STORAGE) == 0;
}

/* Returns the set of members that the group should move to, and sets `reason`. */
static member_set targets_of(struct group *group, bool checks_networks, enum group_reason *reason)
{
    bool is_cut_off = checks_networks && group_lost_network(group) != NULL;
    if (is_cut_off || in_quarantine(group->groups)) {
        *reason = is_cut_off ? REASON_NETWORK_LOST : REASON_QUARANTINE;
        return MEMBER_SET_ALL;
    }
    member_set preferred = failback_targets(group);
    *reason = preferred != 0 ? REASON_FAILBACK : REASON_VOLUME_SITE;
    return preferred != 0 ? preferred : volume_targets(group);
}

/* Migrates the VM's LUN group away if a lost network, quarantine, failback or the site of its
 * volume calls for it. Tries each target once, and backs off if none is left. */
RT_BLOCKS static void move_if_due(struct group *group, bool checks_networks)
{
    char why[PLACEMENT_WHY_BYTES];
    struct rt *rt = group->groups->rt;
    enum group_reason reason;
    member_set targets = targets_of(group, checks_networks, &reason);
    if (targets == 0 || rt_now(rt) < group->move_not_before || waits_for_storage(group)) {
        return;
    }
    while (group_is_mine(group) && !group->leave.wanted) {
        uint32_t to = bundle_choose(group, ~targets, true, why);
        if (to == MEMBER_NONE) {
            group->move_not_before = rt_now(rt) + MOVE_AGAIN_NS;
            return;
        }
        (void)bundle_migrate(group, to, reason);
        targets &= ~member_set_of(to);
    }
}

static bool needs_looking_after(const struct groups_settings *settings)
{
    bool any = settings->follow_volume_ns > 0;
    for (uint32_t i = 0; i < settings->count && !any; i++) {
        const struct group_settings *own = &settings->groups[i];
        any = own->lun_volume != NULL || own->protected_count > 0 || own->failback_ns != RT_FOREVER;
    }
    return any;
}

/* Starts a probe of the LUN and makes any move that is due, for each VM on this node whose LUN
 * group is not busy. */
RT_BLOCKS static void look_after_groups(struct groups *groups)
{
    bool checks_networks = rt_now(groups->rt) >= groups->networks_check_at;
    if (checks_networks) { /* the next check is at the poll closest to its time */
        groups->networks_check_at =
            rt_now(groups->rt) + groups->settings->network_check_ns - LOOK_NS / 2;
    }
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        struct group *group = &groups->all[i];
        if (!group_vm_is_current(group) || bundle_is_busy(group)) {
            continue;
        }
        /* A move would end the probe of the LUN, so it waits for the probe's result. */
        bool is_check_due = checks_networks || group->has_missed_check;
        group->has_missed_check = is_check_due && group->probing;
        if (group->probing) {
            continue;
        }
        /* The HA manager of Proxmox VE does not look at storage. */
        if (group->settings->lun_volume != NULL && !groups->settings->ha.is_on &&
            !RT_PLANTED(lun_not_probed)) {
            group->probing = spawn_detached(groups->rt, "group-probe", probe_lun, group);
        }
        move_if_due(group, is_check_due);
    }
}

void groups_monitor(struct rt *rt, void *context)
{
    struct groups *groups = context;
    (void)rt;
    for (;;) {
        while (!groups_have_lease(groups)) {
            (void)groups_wait(groups, RT_FOREVER); /* nobody waits for this task */
        }
        find_domain(groups);
        publish_foreign_memory(groups);
        groups_publish_memory(groups);
        groups_publish_reach(groups);
        if (needs_looking_after(groups->settings) || in_quarantine(groups)) {
            look_after_groups(groups);
        }
        groups_sleep(groups, LOOK_NS);
    }
}
