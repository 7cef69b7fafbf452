/* cluster/vms/vms_boots.h - boots that an authority has to abort when it wants the VM off. */
#ifndef ORRERY_CLUSTER_VMS_VMS_BOOTS_H
#define ORRERY_CLUSTER_VMS_VMS_BOOTS_H

#include "cluster/vms/vms.h"

/* Returns whether a container, or a guest with a `boot_disk`, is booting. That may wait without a
 * limit, or keep a hand-over open. Turning the VM off makes vms_boot or vms_run fail. */
bool vms_is_booting(const struct vms_vm *vm);

#endif
