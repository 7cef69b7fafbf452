/* testbed/world/services/start_needs.h - turns a VM's `disks`, `cds` and `devices-on` into the
 * settings of cluster/vms/vms_needs.h, with the time-outs of its product. */
#ifndef ORRERY_TESTBED_START_NEEDS_H
#define ORRERY_TESTBED_START_NEEDS_H

struct scenario_vm;
struct vms_needs;
struct world;

/* Returns what a start of the site VM has to test, in the world's arena, or NULL for nothing. */
const struct vms_needs *start_needs_of(struct world *world, const struct scenario_vm *vm);

#endif
