/* cluster/vms/vms_memory.h - the one way to save the memory of a VM, and to go on from it (V9).
 *
 * A VM has one area for that: on a LUN, or else on a disk of its host. Whoever saves it keeps the id
 * in a durable mark of its own, and removes the mark before the VM runs again:
 *
 *     saved by               the mark is                   while it is there, a change of the disks
 *     its host's shutdown    a field of its entry here     voids the memory
 *     its cluster            a field of the VM's entry     is refused
 *     a quick migration      an entry of the journal       is refused */
#ifndef ORRERY_CLUSTER_VMS_VMS_MEMORY_H
#define ORRERY_CLUSTER_VMS_VMS_MEMORY_H

#include "cluster/vms/saved_vm.h"

/* Writes the memory of an instance that is paused, durably. NOT_FOUND: it has no area. RESET: the
 * array kept losing its cache. Errors of saved_vm_write. */
RT_CHECKED RT_BLOCKS enum rt_error vms_save(struct vms_vm *vm, struct rt_vm *instance,
                                            const struct saved_vm_options *options,
                                            struct saved_vm *out);
/* Releases, flushes and settles the disks of such an instance. That comes before a save which has to
 * outlast a loss of power. */
RT_CHECKED RT_BLOCKS enum rt_error vms_secure_disks(struct vms_vm *vm, struct rt_vm *instance);
/* Gives an instance its disks, and tries until it has them or is gone. */
RT_BLOCKS void vms_regain_disks(struct vms_vm *vm, struct rt_vm *instance);
/* As saved_vm_mark. */
RT_CHECKED RT_BLOCKS enum rt_error vms_stamp_saved(struct vms_vm *vm, struct saved_vm *saved,
                                                   enum saved_vm_stage stage);

/* Says whether there is a mark. It moves a VM between VMS_OFF and VMS_SAVED, and leaves any other. */
void vms_follow_mark(struct vms_vm *vm, bool is_marked);
/* Says whether a reboot would restore a VM that still has its instance. An order to switch it off
 * does not end meanwhile. */
void vms_set_restorable(struct vms_vm *vm, bool is_restorable);
/* NOT_FOUND: its area holds no whole state of that id. Errors of the medium. */
RT_CHECKED RT_BLOCKS enum rt_error vms_find_saved(struct vms_vm *vm, uint64_t id,
                                                  struct saved_vm *out);
/* Makes an instance of a VM that is VMS_SAVED, and fills it; vms_run follows. After a failure it is
 * still saved, except for CANCELLED: it was turned off, or its disks have changed. NO_MEMORY sets
 * `why`. INVALID: the state is damaged. Errors of the medium. */
RT_CHECKED RT_BLOCKS enum rt_error vms_load(struct vms_vm *vm, const struct saved_vm *saved,
                                            struct rt_vm **out, const char **why);
/* Fills the instance that a migration has made. As saved_vm_read. */
RT_CHECKED RT_BLOCKS enum rt_error vms_fill_arrival(struct vms_vm *vm, const struct saved_vm *saved,
                                                    struct rt_vm *instance);

#endif
