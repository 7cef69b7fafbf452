/* language/storage/scenario_boot_disk.h - the disk that a VM's boot waits for. */
#ifndef ORRERY_LANGUAGE_SCENARIO_BOOT_DISK_H
#define ORRERY_LANGUAGE_SCENARIO_BOOT_DISK_H

#include "language/hosts/scenario_clusters.h"
#include "language/vms/scenario_vms.h"

/* Returns the name of the VM's first disk if that is on Ceph and has no replica, or else NULL. */
static inline const char *scenario_boot_disk(const struct scenario *scenario,
                                             const struct scenario_vm *vm)
{
    const bool is_on_ceph = vm->disk_count > 0 && vm->disks[0].on.kind == SCENARIO_VOLUME &&
                            scenario_volume_is_on_ceph(scenario->volumes[vm->disks[0].on.index]);
    return is_on_ceph && vm->replica.site_count == 0 ? vm->disks[0].name : NULL;
}

#endif
