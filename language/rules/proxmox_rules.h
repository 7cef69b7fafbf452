/* language/rules/proxmox_rules.h - what only Proxmox VE has besides its HA manager: containers,
 * bulk migration and backup jobs. */
#ifndef ORRERY_LANGUAGE_PROXMOX_RULES_H
#define ORRERY_LANGUAGE_PROXMOX_RULES_H

#include "language/scenario.h"

struct diagnostics;

/* Checks their keys, reads the schedules of the jobs, and decides the default of `devices-on`. */
void proxmox_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns whether the VM is a guest without HA that a patch or a drain of `node` migrates. */
bool proxmox_rules_move_in_bulk(const struct scenario *scenario, uint32_t vm, uint32_t node);
/* Returns whether a guest on the node runs on, and its requests fail after a time, where another
 * product would pause it for the loss of this place: an SMB share, or a volume that is not on Ceph. */
bool proxmox_rules_fail_requests(const struct scenario *scenario, uint32_t node,
                                 struct scenario_part place);

#endif
