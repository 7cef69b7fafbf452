/* language/rules/cpu_rules.h - which nodes have the processor that a guest needs. */
#ifndef ORRERY_LANGUAGE_CPU_RULES_H
#define ORRERY_LANGUAGE_CPU_RULES_H

#include "language/hosts/scenario_machines.h"
#include "language/vms/scenario_vms.h"

/* Returns the first feature that the guest sees and the node's processor lacks, or NULL if the guest
 * can boot there. */
const char *cpu_rules_lacks(const struct scenario_guest *guest, const struct scenario_node *node);
/* Returns whether a VM with a fixed processor, which could boot on both makers', can move only between
 * processors of the maker on which it has booted. That is so under Hyper-V.
 * Spec: Microsoft, "When to Use Processor Compatibility Mode to Migrate Virtual Machines". */
bool cpu_rules_keeps_maker(const struct scenario *scenario, const struct scenario_vm *vm);
/* Checks the `cpu-type` of each guest. */
void cpu_rules_apply(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
