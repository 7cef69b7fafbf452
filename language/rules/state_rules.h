/* language/rules/state_rules.h - checks the keys of scenario_state.h, and derives what follows from
 * them. */
#ifndef ORRERY_LANGUAGE_STATE_RULES_H
#define ORRERY_LANGUAGE_STATE_RULES_H

#include "language/scenario.h"

/* Turns failed VMs off, bars locked ones from migrating, and decides the states of replicas. It runs
 * before the rules that read those keys. */
void state_rules_decide(struct scenario *scenario, struct diagnostics *diagnostics);
/* Checks the states against the rest of the scenario, once VMs and disks have their places. */
void state_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
