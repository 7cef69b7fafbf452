/* testbed/world/inventory.h - where the VMs are, as far as an administrator can tell.
 *
 * A running host is asked directly. For a host that is off or hung, only its earlier
 * announcements are known. Node software reads none of this. */
#ifndef ORRERY_TESTBED_WORLD_INVENTORY_H
#define ORRERY_TESTBED_WORLD_INVENTORY_H

#include "testbed/world/world.h"

/* What the administrator has noted of a VM. */
struct known_vm {
    uint32_t home;
    /* For the VM's last hand-over: `giver` is the source while it waits after the commit point,
     * and `taker` is the target while it is prepared. Otherwise each is SIM_NONE. */
    uint32_t giver, taker;
    uint32_t target;
    struct rt_memory_limits limits; /* All successful `set-memory` changes, merged into one. */
};
void world_open_inventory(struct world *world);

/* A host's view of a VM. All flags are false if the host is off. */
struct vm_view {
    uint32_t vm;
    /* The VM's home according to a standalone host's entry (cluster/vms/vm_entry.h). */
    bool lives_here, lives_elsewhere;
    bool is_on; /* The host has an instance of the VM that has begun to run. */
    bool runs;
    bool is_starting, is_restarting, is_arriving, is_leaving;
    bool is_reverting; /* A snapshot is being applied to the VM, or the VM is being imported. */
    bool is_given;     /* a hand-over from here has passed its commit point, and is still open */
    uint32_t target;   /* The target node of the open hand-over. */
};
/* Returns the node's view of the VM. For a hung node, the view is derived from its earlier
 * announcements. */
struct vm_view world_see_vm(const struct world *world, uint32_t node, uint32_t vm);

/* Returns the node's view of the VM by world_inspect, which also reads a hung node. It is for
 * witnesses, and for callers that must not miss a start on a frozen host. */
struct vm_view world_inspect_vm(const struct world *world, uint32_t node, uint32_t vm);

/* Returns the VM's home: the host on which a power-on would start it. */
uint32_t world_home_of_vm(const struct world *world, uint32_t vm);
/* Notes the node as the VM's home, after it has announced that it runs or owns the VM. */
void world_note_home(struct world *world, uint32_t vm, uint32_t node);

/* Updates the VM's hand-over state from a `migration.handover` record that `node` has written
 * about a migration to `target`. */
void world_note_hand_over(struct world *world, uint32_t vm, uint32_t node, uint32_t target,
                          const struct record *record);

#endif
