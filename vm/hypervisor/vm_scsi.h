/* vm/hypervisor/vm_scsi.h - the SCSI controllers of a VM instance, and which disk is in which slot.
 *
 * An instance starts with the layout in its spec. Node software changes the layout with
 * rt_vm_scsi_set, and it is part of saved state. A VM that cannot have controllers saves nothing
 * here. */
#ifndef ORRERY_VM_VM_SCSI_H
#define ORRERY_VM_VM_SCSI_H

#include "vm/hypervisor/vm_instance.h"

/* Implements rt_vm_scsi_set. Returns VM_BAD_STATE for an invalid layout, and VM_WRONG_STATE if
 * the instance's state forbids the change. */
SIM_CHECKED enum vm_error vm_scsi_set(struct vm_instance *instance, const struct rt_vm_scsi *scsi);
/* Gives a PC its controllers and their disks, before it boots. */
void vm_scsi_build(struct vm_instance *instance);
/* Records the state of each SCSI disk, when the instance begins to run. */
void vm_scsi_record(struct vm_instance *instance);
void vm_scsi_save(const struct vm_spec *spec, const struct virtual_disks *disks,
                  struct state_writer *writer);
/* Loads the layout and calls vm_scsi_build. Call it before loading the guest's state. */
SIM_CHECKED bool vm_scsi_load(struct vm_instance *instance, struct state_reader *reader);

#endif
