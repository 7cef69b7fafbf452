/* language/rules/start_rules.h - the CDs and devices that a VM needs in order to start, as in
 *
 *     dongle: {node: pve1, devices-on: [pve1, pve2], cds: nas/iso} */
#ifndef ORRERY_LANGUAGE_START_RULES_H
#define ORRERY_LANGUAGE_START_RULES_H

#include "language/scenario.h"

struct diagnostics;
struct scenario_vm;

/* Returns whether one of the VM's CDs lies on a node's own drive. Such a CD counts as a device. */
bool start_rules_has_local_cd(const struct scenario_vm *vm);
/* Returns whether the node has the VM's devices, or the VM needs none. */
bool start_rules_has_devices(const struct scenario_vm *vm, uint32_t node);
/* Returns whether the node has a path to all remote CDs of the VM while nothing is broken. */
bool start_rules_reaches_cds(const struct scenario *scenario, const struct scenario_vm *vm,
                             uint32_t node);
/* Reports each VM that runs at the start on a node without its CDs or devices. */
void start_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
