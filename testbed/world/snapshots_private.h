/* testbed/world/snapshots_private.h - what service_snapshots.c, snapshot_witness.c and stored_vm.c
 * share. */
#ifndef ORRERY_TESTBED_SNAPSHOTS_PRIVATE_H
#define ORRERY_TESTBED_SNAPSHOTS_PRIVATE_H

#include "cluster/snapshots/snapshots.h"
#include "testbed/world/service_snapshots.h"

struct world_snapshots {
    struct watched_vm {
        struct snapshot_vm *settings; /* NULL: it has no folder */
        struct known_states *known;
        uint32_t applies; /* that its witnesses have followed */
    } * vms;              /* with their standbys, for each site has its own snapshots */
    struct vm_folders folders;
    struct world_export *exports; /* by item of the timeline */
    uint32_t export_count;
};

/* The `observe` of the settings; the context is the world. */
void snapshot_witness_observe(void *context, uint32_t vm, enum snapshot_sight sight, uint32_t value,
                              const struct manifest *manifest);
/* Whether the witnesses of the VM's disks describe the active layer of this manifest. */
bool snapshot_witness_follows(const struct world *world, uint32_t vm,
                              const struct manifest *manifest);
void known_states_free(struct known_states *known);

#endif
