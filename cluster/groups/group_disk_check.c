/* cluster/groups/group_disk_check.c - a VM does not start without the files of its disks.
 *
 * A node opens a disk at its guest's first request. Before a boot it does so only if an
 * administrator has taken one of the VM's files away. All members share those files, so no other
 * node is tried. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "cluster/storage/layout.h"
#include "rt/reason.h"

bool group_disk_check_is_due(const struct group *group)
{
    const struct storage_service *storage = group->groups->with.storage;
    return group->settings->needed_disk_count > 0 && storage != NULL &&
           group->disks_checked != group->version &&
           storage_may_lack_file(storage, group->settings->name);
}

/* Returns whether a disk is attached, and cannot be opened because a file is missing or damaged.
 * Any other failure is the volume's, and affects the VM as it would without this check. */
RT_BLOCKS static bool lacks_disk(const struct group *group, uint32_t disk)
{
    struct rt *rt = group->groups->rt;
    struct storage_service *storage = group->groups->with.storage;
    const struct vm_layout *layout = layout_find(storage, group->settings->name);
    if (layout != NULL && layout->current->slots[disk] == RT_SCSI_DETACHED) {
        return false;
    }
    struct rt_disk_request request = {.op = RT_DISK_BLOCK_STATUS, .sectors = 1};
    enum rt_error err = storage_run(storage, group->settings->needed_disks[disk], &request,
                                    rt_now(rt) + GROUPS_DISK_NS);
    return err == RT_INVALID || err == RT_MEDIUM;
}

void group_check_disks(struct group *group)
{
    const uint64_t version = group->version;
    char why[PLACEMENT_WHY_BYTES];
    uint32_t disk = 0;
    while (disk < group->settings->needed_disk_count && group->version == version &&
           !lacks_disk(group, disk)) {
        disk++;
    }
    if (disk == group->settings->needed_disk_count || group->version != version) {
        group->disks_checked = version;
        return;
    }
    RT_REACHED("a VM fails to start without its disk");
    struct group_entry entry = group->entry;
    entry.state = GROUP_FAILED;
    group_record_wait(
        group, format_text(why, sizeof why,
                           REASON(DAMAGED, "its disk %u needs a file that is missing or damaged"),
                           disk + 1));
    group_close_disks(group);
    if (group->version == version && group_is_mine(group)) {
        (void)group_commit(group, &entry);
    }
}
