/* testbed/world/storage/world_layouts.h - VMs whose disks are added, removed or moved during the run. */
#ifndef ORRERY_TESTBED_WORLD_LAYOUTS_H
#define ORRERY_TESTBED_WORLD_LAYOUTS_H

#include "cluster/storage/layout.h"
#include "language/storage/scenario_layout.h"
#include "testbed/world/inventory.h"

/* Returns the VM's layout on the node, or NULL if the node is off or the VM has no layout there.
 * Only code that runs on the node may use it. */
struct vm_layout *world_layout(const struct world *world, uint32_t node, uint32_t vm);
/* Works like world_layout, but returns NULL unless the node is at the VM's first site, the only
 * site where disks can move. */
struct vm_layout *world_layout_at_first_site(const struct world *world, uint32_t node, uint32_t vm);

/* A copy of a VM's layout, for an administrator or a witness. */
struct layout_view {
    uint32_t vm;
    bool is_known, is_changing, migrates;
    uint32_t out_of_reach; /* The index of a location that the node cannot reach, or SIM_NONE. */
    struct {
        uint64_t bytes; /* The result of layout_size. */
        uint16_t location;
        bool is_attached, is_lacking; /* `is_lacking` is the result of layout_lacks. */
    } parts[VM_DISKS_MAX + 2];        /* The disks, followed by the folder and the saved state. */
};
/* Copies the node's layout of the VM to `view`. Returns false if world_layout would return NULL
 * or the node does not answer. */
bool world_see_layout(const struct world *world, uint32_t node, uint32_t vm,
                      struct layout_view *view);

/* Returns the node that may change the VM's layout: its owner in a cluster, and otherwise its
 * home. */
uint32_t world_owner_of_vm(const struct world *world, uint32_t vm);
/* Works like world_owner_of_vm for one site of a replicated VM, whether or not that site is the
 * primary. `entry` is the VM or one of its standbys. */
uint32_t world_owner_at_site(const struct world *world, uint32_t entry);
/* Returns whether the VM is on at its owner at that site. A VM that is off, or was left behind
 * by a failover, may have lost its unflushed writes. */
bool world_is_on_at_site(const struct world *world, uint32_t entry);
/* Returns the current location of a disk of a VM or standby, or its initial location if the
 * owner cannot be asked. */
const struct scenario_vm_disk *world_disk_location(const struct world *world,
                                                   const struct scenario_vm *vm, uint32_t disk);
/* Returns the argument for layout_relocate that moves the VM's disks from `current` to the
 * destination `to`. */
const uint16_t *world_plan_move(struct world *world, const struct scenario_destination *to,
                                const struct layout *current);

/* ---- for the world itself ---- */

/* Adds buses, slots and later locations to the specs of a VM's disks. */
void world_fill_buses(const struct scenario_vm *vm, struct vm_spec *spec,
                      struct vm_disk_spec *disks);
/* Fills a VM's layout settings for a node, and a row of `volumes` for each of its parts. */
void world_fill_layout(struct world *world, uint32_t node, uint32_t vm, struct layout_settings *out,
                       struct storage_volume *volumes);
/* Fills in the node's storage volume for a disk. Returns false if the node does not reach the
 * disk. */
bool world_fill_volume(struct world *world, uint32_t node, const struct scenario_vm *vm,
                       const struct scenario_vm_disk *disk, struct storage_volume *out);
/* From now on, compares the media whenever a storage move claims that two locations are equal. */
void world_witness_moves(struct world *world);
/* Records the comparisons that were still pending when the run was stopped. */
void world_record_moves(struct world *world);

#endif
