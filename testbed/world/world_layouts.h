/* testbed/world/world_layouts.h - VMs whose disks are added, removed or moved during the run. */
#ifndef ORRERY_TESTBED_WORLD_LAYOUTS_H
#define ORRERY_TESTBED_WORLD_LAYOUTS_H

#include "cluster/storage/layout.h"
#include "testbed/language/scenario_layout.h"
#include "testbed/world/inventory.h"

/* For code that runs on the node. NULL if that is off, or the VM has none there. */
struct vm_layout *world_layout(const struct world *world, uint32_t node, uint32_t vm);
/* The same for moving disks, which is possible only at the first site. */
struct vm_layout *world_layout_at_first_site(const struct world *world, uint32_t node, uint32_t vm);

/* A layout for an administrator or a witness. */
struct layout_view {
    uint32_t vm;
    bool is_known, is_changing, migrates;
    uint32_t out_of_reach; /* a location, or SIM_NONE */
    struct {
        uint64_t bytes; /* as layout_size */
        uint16_t location;
        bool is_attached, is_lacking; /* as layout_lacks */
    } parts[VM_DISKS_MAX + 2];        /* the disks, the folder, the saved state */
};
/* False where world_layout is NULL, and if the node does not answer. */
bool world_see_layout(const struct world *world, uint32_t node, uint32_t vm,
                      struct layout_view *view);

/* The node that may change its layout: in a cluster its owner, otherwise its home. */
uint32_t world_owner_of_vm(const struct world *world, uint32_t vm);
/* The same at one site of a replicated VM, primary or not: `entry` is the VM or a standby. */
uint32_t world_owner_at_site(const struct world *world, uint32_t entry);
/* Whether it is on at that node. A VM that is off, or was left behind by a failover, may have lost
 * what it had not flushed. */
bool world_is_on_at_site(const struct world *world, uint32_t entry);
/* Where a disk of a VM or standby is now, as far as a node that is on knows. */
const struct scenario_vm_disk *world_disk_location(const struct world *world,
                                                   const struct scenario_vm *vm, uint32_t disk);
/* The argument of layout_relocate that takes the VM from `current` to a destination. */
const uint16_t *world_plan_move(struct world *world, const struct scenario_destination *to,
                                const struct layout *current);

/* ---- for the world itself ---- */

/* Adds buses, slots and later locations to the specs of a VM's disks. */
void world_fill_buses(const struct scenario_vm *vm, struct vm_spec *spec,
                      struct vm_disk_spec *disks);
/* Fills a VM's layout settings for a node, and a row of `volumes` for each of its parts. */
void world_fill_layout(struct world *world, uint32_t node, uint32_t vm, struct layout_settings *out,
                       struct storage_volume *volumes);
/* False if the node does not reach the disk. */
bool world_fill_volume(struct world *world, uint32_t node, const struct scenario_vm *vm,
                       const struct scenario_vm_disk *disk, struct storage_volume *out);
/* From now on, compares the media whenever a move takes two locations to be equal. */
void world_witness_moves(struct world *world);
/* Records the comparisons of the instant in which the run was stopped. */
void world_record_moves(struct world *world);

#endif
