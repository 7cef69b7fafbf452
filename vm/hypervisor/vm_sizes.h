/* vm/hypervisor/vm_sizes.h - the sizes that the disks of a VM instance have grown to.
 *
 * An instance starts with the sizes in its spec. Node software changes them with
 * rt_vm_disk_grow, and they are part of saved state. A VM whose disks have not grown saves
 * nothing here. */
#ifndef ORRERY_VM_VM_SIZES_H
#define ORRERY_VM_VM_SIZES_H

#include "vm/hypervisor/vm_instance.h"

/* Implements rt_vm_disk_grow. Returns VM_BAD_STATE beyond the disk's maximum size, and
 * VM_WRONG_STATE for a loaded instance that has not run yet. */
SIM_CHECKED enum vm_error vm_sizes_grow(struct vm_instance *instance, uint32_t disk,
                                        uint64_t sectors);
/* Records the size of each disk that can grow, when the instance begins to run. */
void vm_sizes_record(struct vm_instance *instance);
void vm_sizes_save(const struct virtual_disks *disks, struct state_writer *writer);
/* Loads the sizes, if the state has them. Call it before loading the guest's state. */
SIM_CHECKED bool vm_sizes_load(struct vm_instance *instance, struct state_reader *reader);

#endif
