/* language/rules/proxmox_rules.h - what only Proxmox VE has besides its HA manager: containers,
 * bulk migration and backup jobs. */
#ifndef ORRERY_LANGUAGE_PROXMOX_RULES_H
#define ORRERY_LANGUAGE_PROXMOX_RULES_H

#include "language/scenario.h"

struct diagnostics;

/* Checks their keys, and reads the schedules of the jobs. */
void proxmox_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns whether the VM is a guest without HA that a patch or a drain of `node` migrates. */
bool proxmox_rules_move_in_bulk(const struct scenario *scenario, uint32_t vm, uint32_t node);

#endif
