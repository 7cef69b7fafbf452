/* cluster/groups/group_state_file.c - a VM that is on holds the room for its saved state.
 *
 * The file is that of cluster/vms/vms_memory.h, on a shared volume. It stays while the VM moves, fails
 * over or is saved, and goes when the VM is switched off. */
#include "cluster/groups/groups_parts.h"

#include "cluster/storage/storage_moves.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define RETRY_NS (10 * RT_S)

static bool has_state_file(const struct group *group)
{
    return group->settings->state_file_bytes > 0 && group->groups->with.storage != NULL;
}

/* A VM that comes from another node, or has failed, has kept its file. */
bool group_lacks_state_file(const struct group *group)
{
    enum group_reason reason = group->entry.reason;
    return has_state_file(group) && group->state_file != STATE_FILE_HELD &&
           (group->state_file == STATE_FILE_GONE || reason == REASON_FIRST_START ||
            reason == REASON_ADMINISTRATOR);
}

/* Only a lack of space delays the start, or fails that of an HA resource. Any other failure is the volume's, and affects the VM
 * as it would without a state file. */
void group_hold_state_file(struct group *group)
{
    struct groups *groups = group->groups;
    const struct group_settings *own = group->settings;
    enum rt_error err = storage_hold_saved_file(
        groups->with.storage, own->name, own->state_file_bytes, rt_now(groups->rt) + RETRY_NS);
    group->state_file = err == RT_NO_SPACE ? STATE_FILE_GONE : STATE_FILE_HELD;
    if (err != RT_NO_SPACE) {
        return;
    }

    group_record_wait(group, REASON(NO_SPACE, "its volume has no room for its state file"));
    if (group_counts_failed_starts(group)) {
        group_count_failed_start(group);
    } else {
        groups_sleep(groups, RT_S);
    }
}

bool group_has_idle_state_file(const struct group *group)
{
    const struct group_entry *entry = &group->entry;
    return has_state_file(group) && group->state_file != STATE_FILE_GONE && !entry->saved &&
           (entry->state == GROUP_OFFLINE || entry->state == GROUP_TURNED_OFF);
}

/* A file that cannot be removed now is used again at the next start. */
void group_drop_state_file(struct group *group)
{
    struct groups *groups = group->groups;
    RT_ASSERT(groups->rt, group->vm == NULL && !group->entry.moving);
    (void)!storage_drop_saved_file(groups->with.storage, group->settings->name,
                                   rt_now(groups->rt) + RETRY_NS);
    group->state_file = STATE_FILE_GONE;
}
