/* cluster/vms/vms_memory.h - the one way to save the memory of a VM and resume from it (V9).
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

/* Saves the memory of a paused instance durably. Returns NOT_FOUND if the VM has no area, RESET
 * if the array kept losing its cache, or an error of saved_vm_write. */
RT_CHECKED RT_BLOCKS enum rt_error vms_save(struct vms_vm *vm, struct rt_vm *instance,
                                            const struct saved_vm_options *options,
                                            struct saved_vm *out);
/* Releases, flushes and settles the disks of a paused instance. Call it before a save that has
 * to survive a loss of power. */
RT_CHECKED RT_BLOCKS enum rt_error vms_secure_disks(struct vms_vm *vm, struct rt_vm *instance);
/* Gives an instance its disks, and tries until it has them or is gone. */
RT_BLOCKS void vms_regain_disks(struct vms_vm *vm, struct rt_vm *instance);
/* Sets the stage of the state in the VM's area, with saved_vm_mark. */
RT_CHECKED RT_BLOCKS enum rt_error vms_stamp_saved(struct vms_vm *vm, struct saved_vm *saved,
                                                   enum saved_vm_stage stage);

/* Moves the VM between VMS_OFF and VMS_SAVED according to whether a mark exists. Other states
 * are left alone. */
void vms_follow_mark(struct vms_vm *vm, bool is_marked);
/* Sets whether a reboot would restore a VM that still has its instance. While that is so, a
 * power-off order does not end. */
void vms_set_restorable(struct vms_vm *vm, bool is_restorable);
/* Finds the saved state `id` in the VM's area. Returns NOT_FOUND if there is no complete such
 * state, or an error of the medium. */
RT_CHECKED RT_BLOCKS enum rt_error vms_find_saved(struct vms_vm *vm, uint64_t id,
                                                  struct saved_vm *out);
/* Creates and fills an instance of a VM that is VMS_SAVED, ready for vms_run. After a failure
 * the VM is still saved, except after CANCELLED, which means that it was turned off or its disks
 * changed. Also fails with NO_MEMORY, which sets `*why`, INVALID for a damaged state, or an
 * error of the medium. */
RT_CHECKED RT_BLOCKS enum rt_error vms_load(struct vms_vm *vm, const struct saved_vm *saved,
                                            struct rt_vm **out, const char **why);
/* Fills a migration's new instance from the VM's area, with saved_vm_read. */
RT_CHECKED RT_BLOCKS enum rt_error vms_fill_arrival(struct vms_vm *vm, const struct saved_vm *saved,
                                                    struct rt_vm *instance);

#endif
