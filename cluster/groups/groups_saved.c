/* cluster/groups/groups_saved.c - saves a VM that the cluster stops for a while, and restores it.
 *
 * Memory that is older than the disks would corrupt them, so:
 *
 *  S1. An entry is marked `saved` after the disks are settled and the saved state is durable. From
 *      the attempt to mark it on, that instance never runs again.
 *  S2. The mark goes before the VM runs, and with every order that turns it off. While it is there,
 *      the VM is lent to no operation that would replace or change its disks. A site turns it off before it
 *      becomes a replica.
 *  S3. A forced quorum may bring back an entry whose VM has run since. So the id of a saved state
 *      names its era, and one of another era is not used.
 *
 * A state that cannot be used costs the memory only: the VM boots, as after a crash. If the node
 * has no memory for it, the start fails and the state stays. */
#include "cluster/groups/groups_parts.h"

#include "cluster/storage/layout.h"
#include "cluster/storage/lun_keys.h"
#include "cluster/vms/vms_memory.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define ID_ERA_SHIFT 56u

/* Returns whether the VM's memory is worth keeping. A VM that yields is saved again, or stays
 * saved. */
static bool is_wanted(const struct group *group)
{
    return group->entry.state == GROUP_ONLINE || group->entry.state == GROUP_YIELDING;
}

static uint64_t era_of(const struct group *group)
{
    return group->entry.incarnation >> FENCE_ERA_SHIFT;
}

void group_follow_mark(const struct group *group)
{
    vms_follow_mark(group->record, group->entry.saved && group_is_mine(group));
}

/* ---- saving ---- */

static bool is_to_be_saved(const struct group *group, enum group_reason reason)
{
    bool comes_back = reason == REASON_PREEMPTED ||
                      (reason == REASON_HOST_SHUT_DOWN && group->groups->parks_saved);
    return comes_back && group->settings->is_saved_offline && !group->entry.moving &&
           is_wanted(group) && vms_instance(group->record) != NULL &&
           vms_state(group->record) != VMS_STOPPING &&
           (vms_pauses(group->record) & ~(uint32_t)VMS_FOR_ADMINISTRATOR) == 0;
}

RT_BLOCKS static bool write_state(struct group *group, uint64_t id)
{
    const struct saved_vm_options options = {.id = id, .skips_zeroes = true};
    struct saved_vm saved;
    return vms_secure_disks(group->record, group->vm) == RT_OK &&
           vms_save(group->record, group->vm, &options, &saved) == RT_OK;
}

/* Commits the mark `saved` with the state's id, retrying while this node may do so. */
RT_BLOCKS static void mark(struct group *group, uint64_t id)
{
    while (!group->entry.saved && !group->entry.moving && group_vm_is_current(group) &&
           groups_have_lease(group->groups) && is_wanted(group)) { /* S2 */
        struct group_entry entry = group->entry;
        entry.saved = true;
        entry.ticket = id;
        entry.ready = false;
        (void)group_commit(group, &entry);
    }
}

bool group_save(struct group *group, enum group_reason reason)
{
    struct groups *groups = group->groups;
    RT_ASSERT(groups->rt, group->working && !group->entry.saved);
    struct vms_operation operation = {
        .kind = VMS_MIGRATION, .doing = REASON(BUSY, "the VM is being saved"), .patience_ns = RT_S};
    uint64_t id = era_of(group) << ID_ERA_SHIFT | group->vm_epoch;
    if (!is_to_be_saved(group, reason) || vms_begin(group->record, &operation) != NULL) {
        return false;
    }
    bool is_saved = false;
    groups->saving++;
    if (vms_pause(group->record, group->vm, VMS_FOR_MIGRATION) == RT_OK) {
        is_saved = write_state(group, id);
        if (is_saved) {
            RT_REACHED("a cluster saves a VM that it stops");
            mark(group, id); /* S1 */
        } else if (vms_instance(group->record) == group->vm) {
            vms_regain_disks(group->record, group->vm);
            (void)vms_resume(group->record, group->vm, VMS_FOR_MIGRATION);
        }
    }
    groups->saving--;
    vms_end(&operation);
    return is_saved;
}

/* ---- restoring ---- */

/* Returns whether this node can use the saved state: its era is current and the processor is
 * compatible. */
static bool suits_this_node(const struct group *group)
{
    const struct groups_settings *settings = group->groups->settings;
    const member_set *takers =
        group->settings->any_generation ? settings->same_maker : settings->compatible;
    return group->entry.ticket >> ID_ERA_SHIFT == era_of(group) && /* S3 */
           (group->settings->any_processor ||
            (takers[group->entry.booted_on] >> group->groups->status.self & 1) != 0);
}

RT_BLOCKS static enum rt_error read_state(struct group *group, struct rt_vm **instance,
                                          const char **why)
{
    struct saved_vm saved;
    if (!suits_this_node(group) ||
        vms_find_saved(group->record, group->entry.ticket, &saved) != RT_OK) {
        return RT_INVALID;
    }
    return vms_load(group->record, &saved, instance, why);
}

/* Clears `saved` and begins a new epoch for the run (G1, S2). Returns false if the entry has
 * changed in another way. A commit that has timed out may still land, so the result is read from
 * the entry. */
RT_BLOCKS static bool drop_mark(struct group *group, uint64_t epoch, bool keeps_processor)
{
    while (group->entry.saved && group->entry.epoch == epoch && group_is_mine(group)) {
        struct group_entry entry = group->entry;
        group_entry_restart(&entry, entry.reason);
        entry.booted_on = keeps_processor ? group->entry.booted_on : entry.booted_on;
        (void)group_commit(group, &entry);
    }
    return !group->entry.saved && group->entry.epoch == epoch + 1 && group_is_mine(group);
}

/* Waits for a lease, and returns whether this node still owns the group (G2). A commit may
 * arrive before the lease that follows it. */
RT_BLOCKS static bool await_lease(const struct group *group)
{
    struct groups *groups = group->groups;
    while (group_is_owned(group) && !groups_have_lease(groups)) {
        (void)groups_wait(groups, rt_now(groups->rt) + RT_S);
    }
    return group_is_owned(group);
}

/* Makes a restored instance the group's VM, acquires its disks, resumes it and announces it on the
 * network. Destroys it if that fails. */
RT_BLOCKS static void run(struct group *group, struct rt_vm *instance)
{
    struct groups *groups = group->groups;
    RT_ASSERT(groups->rt, !group->entry.saved && group->vm_epoch != group->entry.epoch); /* G1 */
    group_attach(group, instance);
    group_record(group, GROUPS_BOOTS,
                 RECORD_VALUES(group_boots, .epoch = (int64_t)group->entry.epoch));
    layout_apply(groups->with.storage, group->settings->name);
    if (rt_vm_disks_acquire(groups->rt, instance, rt_now(groups->rt) + GROUPS_DISK_NS) != RT_OK ||
        vms_run(group->record, instance) != RT_OK) {
        group_destroy_vm(group);
        return;
    }
    RT_REACHED("a cluster restores a VM that it has saved");
    rt_vm_announce(groups->rt, instance, &group->settings->announcement);
}

void group_restore(struct group *group)
{
    struct groups *groups = group->groups;
    RT_ASSERT(groups->rt, group->entry.saved && group->vm == NULL && group->holds_disks);
    struct vms_operation operation = {.kind = VMS_ARRIVAL,
                                      .doing = REASON(BUSY, "the VM is being restored"),
                                      .patience_ns = RT_S};
    uint64_t epoch = group->entry.epoch;
    struct rt_vm *instance = NULL;

    if (vms_disks_are_busy(group->record) || vms_begin(group->record, &operation) != NULL) {
        groups_sleep(groups, RT_S);
        return;
    }

    const char *why = "";
    group_follow_mark(group);
    enum rt_error err = read_state(group, &instance, &why);
    if (err == RT_NO_MEMORY) {
        RT_REACHED("a saved VM stays saved because its owner lacks memory");
        vms_end(&operation);
        group_fail_start(group, why);
        return;
    }

    bool is_filled = err == RT_OK;
    if (drop_mark(group, epoch, is_filled) && is_filled && await_lease(group) && is_wanted(group) &&
        vms_state(group->record) == VMS_ARRIVING) {
        run(group, instance);
    } else if (instance != NULL) {
        vms_destroy(group->record, instance);
    }
    vms_end(&operation);
}
