/* testbed/world/inventory.h - where the VMs are, as far as an administrator can tell.
 *
 * A host that runs is asked. For one that is off or hangs there is only what it has announced before.
 * No node reads any of this. */
#ifndef ORRERY_TESTBED_WORLD_INVENTORY_H
#define ORRERY_TESTBED_WORLD_INVENTORY_H

#include "testbed/world/world.h"

/* What the administrator has noted of a VM. */
struct known_vm {
    uint32_t home;
    /* Of its last hand-over: the source while it waits past the commit point, and the target while it is
     * prepared; else SIM_NONE. */
    uint32_t giver, taker;
    uint32_t target;
    struct rt_memory_limits limits; /* each `set-memory` that has succeeded, as one change */
};
void world_open_inventory(struct world *world);

/* What a host says of a VM. All is false if it is off. */
struct vm_view {
    uint32_t vm;
    bool lives_here, lives_elsewhere; /* by the entry of a lone host (cluster/vms/vm_entry.h) */
    bool is_on;                       /* it has an instance that has begun to run */
    bool runs;
    bool is_starting, is_restarting, is_arriving, is_leaving;
    bool is_reverting; /* a snapshot is being applied to it, or it is being imported */
    bool is_given;     /* a hand-over from here has passed its commit point, and is still open */
    uint32_t target;   /* of that */
};
struct vm_view world_see_vm(const struct world *world, uint32_t node, uint32_t vm);

/* As world_inspect: for witnesses, and where a start on a frozen host must not be missed. */
struct vm_view world_inspect_vm(const struct world *world, uint32_t node, uint32_t vm);

/* The host where a VM is switched on. */
uint32_t world_home_of_vm(const struct world *world, uint32_t vm);
/* The host has announced that it runs the VM, or has become its owner. */
void world_note_home(struct world *world, uint32_t vm, uint32_t node);

/* `node` has written this record migration.handover, of a migration to `target`. */
void world_note_hand_over(struct world *world, uint32_t vm, uint32_t node, uint32_t target,
                          const struct record *record);

#endif
