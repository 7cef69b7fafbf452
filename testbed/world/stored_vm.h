/* testbed/world/stored_vm.h - a VM's disks and snapshots as they lie on the simulated media.
 *
 * They are opened as by a node that finds them after a crash, but in no time and without events. */
#ifndef ORRERY_TESTBED_STORED_VM_H
#define ORRERY_TESTBED_STORED_VM_H

#include "cluster/snapshots/tree.h"
#include "testbed/world/world.h"

struct backed_up_vm;
struct memory_disk;

enum stored_view {
    STORED_SEEN,     /* what reads would give */
    STORED_DURABLE,  /* what they would give after the worst loss of power */
    STORED_WRITABLE, /* before the run: only then do writes reach the media */
};

/* Its tree, which is not `loaded` and has a `why` if something does not open. NULL if its disks move, and no
 * node knows for certain where they are now; or if the file of one has no room to be made, or an
 * administrator has touched it. */
struct tree *stored_vm_open(struct world *world, uint32_t vm, enum stored_view how);
/* Where its disks and then its folder are now; NULL unless all are files on `place`. */
const struct scenario_vm_disk **stored_vm_parts_on(struct world *world, uint32_t vm,
                                                   struct scenario_part place);
/* Whether an administrator has given an order about a file of its disks or snapshots. */
bool stored_vm_is_touched(const struct world *world, uint32_t vm,
                          const struct scenario_vm_disk *const *parts);
/* Its tree in a copy of that LUN, which opening may change. */
struct tree *stored_vm_open_copy(struct world *world, const struct backed_up_vm *vm,
                                 struct memory_disk *copy);
void stored_vm_close(struct tree *tree);

/* Disks of VMs without a folder, one after the other within one instant. Each volume is mounted
 * only once. Start with the first two members. */
struct stored_disks {
    struct world *world;
    enum stored_view how;
    struct stored_vm *places;
};

/* Returns the node that reads it, until the next call. A medium without `run` did not
 * open. NULL as of stored_vm_open. */
struct rt *stored_disks_open(struct stored_disks *disks, uint32_t vm, uint32_t number,
                             struct scsi_medium *out);
/* All of a place that holds files, until the next call. What is written to it stays in memory. */
struct scsi_medium stored_disks_place(struct stored_disks *disks, struct scenario_part place);
void stored_disks_close(struct stored_disks *disks);

#endif
