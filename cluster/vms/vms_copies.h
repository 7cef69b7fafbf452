/* cluster/vms/vms_copies.h - moving a VM between two nodes that each have a copy of its disks.
 *
 *     source   vms_copy_send(EARLY) ── memory ── pause ── vms_copy_send(LAST) ── hand-over
 *     target                                                   vms_copy_take ── vms_run
 *
 * A VM that is off moves with the last call at the source alone. A replication job provides the
 * copies (cluster/replica/site_job.c). For any other VM these functions do nothing. */
#ifndef ORRERY_CLUSTER_VMS_VMS_COPIES_H
#define ORRERY_CLUSTER_VMS_VMS_COPIES_H

#include "cluster/vms/vms.h"

enum vms_copy_stage {
    VMS_COPY_EARLY, /* The guest may still write. */
    VMS_COPY_LAST,  /* The VM has released its disks, and is about to leave. */
};

struct vms_copier {
    RT_BLOCKS enum rt_error (*send)(void *context, enum vms_copy_stage stage, rt_time deadline);
    RT_BLOCKS enum rt_error (*take)(void *context, rt_time deadline);
    /* Called just before an instance that has arrived runs. */
    void (*runs)(void *context);
};

/* Sets the VM's copier, after vms_set_veto. It gets the veto's context. The table is borrowed. */
void vms_set_copier(struct vms_vm *vm, const struct vms_copier *copier);
/* Brings all completed writes to the other node. After TIMED_OUT the transfer goes on, and a
 * further call for VMS_COPY_EARLY within the same migration waits for the same transfer. */
RT_CHECKED RT_BLOCKS enum rt_error vms_copy_send(struct vms_vm *vm, enum vms_copy_stage stage,
                                                 rt_time deadline);
/* Makes this node's copy ready for the VM. Returns INVALID if the copy is not complete. */
RT_CHECKED RT_BLOCKS enum rt_error vms_copy_take(struct vms_vm *vm, rt_time deadline);

#endif
