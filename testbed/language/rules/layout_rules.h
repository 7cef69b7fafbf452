/* testbed/language/rules/layout_rules.h - SCSI disks, and the room for disks that the timeline moves.
 *
 * Each destination is reserved for the whole run, so whether it fits is known before the run. */
#ifndef ORRERY_TESTBED_LAYOUT_RULES_H
#define ORRERY_TESTBED_LAYOUT_RULES_H

#include "testbed/language/scenario_layout.h"

/* Before the disks are placed. Calls `create` of all actions. */
void layout_rules_create(struct scenario *scenario, struct diagnostics *diagnostics);
/* For `create`: gives the VM `count` more disks like this one, which are not attached. */
void layout_rules_add_disks(struct scenario *scenario, struct scenario_vm *vm,
                            struct scenario_vm_disk disk, uint32_t count);
/* For `create`: disk `number`, from 1, may grow to `bytes`. Room for that is reserved wherever it
 * lies, except on shared volumes. */
void layout_rules_grow(struct scenario_vm *vm, int64_t number, int64_t bytes,
                       const struct yaml_node *source, struct diagnostics *diagnostics);
/* After the disks have their first places. Calls `declare` of all actions. */
void layout_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);

/* For `declare`: the VM's disks or controllers are added or removed. `disk` counts from 1, and may
 * be QUANTITY_ABSENT. */
void layout_rules_plug(struct scenario *scenario, uint32_t vm, int64_t disk,
                       const struct yaml_node *source, struct diagnostics *diagnostics);
/* The same at the other sites of a replicated VM. */
void layout_rules_plug_elsewhere(struct scenario *scenario, uint32_t vm,
                                 const struct yaml_node *source, struct diagnostics *diagnostics);
/* For `declare`, after layout_rules_grow: each of the VM's sites keeps the sizes in a layout. */
void layout_rules_resize(struct scenario *scenario, uint32_t vm, int64_t number, int64_t bytes,
                         const struct yaml_node *source, struct diagnostics *diagnostics);
/* For `declare`: its disks move. */
void layout_rules_move(struct scenario *scenario, const struct scenario_destination *to,
                       struct diagnostics *diagnostics);

/* For `declare` of a drain or return: reserves room on its targets for the disks that go along. */
void layout_rules_drain(struct scenario *scenario, const struct scenario_item *item,
                        struct diagnostics *diagnostics);

/* Makes the folder of a VM's snapshots a part of its layout, so that it moves with all its disks. */
void layout_rules_add_folder(struct scenario *scenario, struct scenario_vm *vm);
/* Reserves the destinations of the timeline for the parts that have none there yet. */
void layout_rules_reserve(struct scenario *scenario, struct diagnostics *diagnostics);

#endif
