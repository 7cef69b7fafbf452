/* language/rules/layout_rules.h - SCSI disks, and the room for disks that the timeline moves.
 *
 * Each destination is reserved for the whole run, so whether it fits is known before the run. */
#ifndef ORRERY_LANGUAGE_LAYOUT_RULES_H
#define ORRERY_LANGUAGE_LAYOUT_RULES_H

#include "language/storage/scenario_layout.h"

/* Calls `create` of all actions, and decides the bus of each disk. It runs before the disks are
 * placed. */
void layout_rules_create(struct scenario *scenario, struct diagnostics *diagnostics);
/* Gives the VM `count` copies of `disk`, which are not attached. An action calls this from
 * `create`. */
void layout_rules_add_disks(struct scenario *scenario, struct scenario_vm *vm,
                            struct scenario_vm_disk disk, uint32_t count);
/* Notes that disk `number`, counted from 1, may grow to `bytes`. Room for that is reserved
 * wherever the disk is stored, except on shared volumes. An action calls this from `create`. */
void layout_rules_grow(struct scenario_vm *vm, int64_t number, int64_t bytes,
                       const struct yaml_node *source, struct diagnostics *diagnostics);
/* Checks the buses, calls `declare` of all actions, and reserves areas for saved state. It runs
 * after the disks have their initial places. */
void layout_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);

/* Declares that disks or controllers of the VM are added or removed. `disk` counts from 1, and
 * may be QUANTITY_ABSENT. An action calls this from `declare`. */
void layout_rules_plug(struct scenario *scenario, uint32_t vm, int64_t disk,
                       const struct yaml_node *source, struct diagnostics *diagnostics);
/* Works like layout_rules_plug, for the other sites of a replicated VM. */
void layout_rules_plug_elsewhere(struct scenario *scenario, uint32_t vm,
                                 const struct yaml_node *source, struct diagnostics *diagnostics);
/* Gives the VM a layout at each of its sites, to hold the sizes of its disks, and checks that
 * the disk's format allows `bytes`. An action calls this from `declare`, after
 * layout_rules_grow. */
void layout_rules_resize(struct scenario *scenario, uint32_t vm, int64_t number, int64_t bytes,
                         const struct yaml_node *source, struct diagnostics *diagnostics);
/* Checks a move of a VM's disks, and reserves room at the destination. An action calls this from
 * `declare`. */
void layout_rules_move(struct scenario *scenario, const struct scenario_destination *to,
                       struct diagnostics *diagnostics);

/* Reserves room on the targets of a drain or return for the disks that move with their VMs.
 * Those actions call this from `declare`. */
void layout_rules_drain(struct scenario *scenario, const struct scenario_item *item,
                        struct diagnostics *diagnostics);

/* Makes the folder of a VM's snapshots a part of its layout, so that it moves with all its disks. */
void layout_rules_add_folder(struct scenario *scenario, struct scenario_vm *vm);
/* Calls `declare` of all actions, which reserves a location at each destination for the parts
 * that have none there yet. */
void layout_rules_reserve(struct scenario *scenario, struct diagnostics *diagnostics);

#endif
