/* language/rules/intent_rules.h - warnings about a valid scenario that cannot do what it says. */
#ifndef ORRERY_LANGUAGE_INTENT_RULES_H
#define ORRERY_LANGUAGE_INTENT_RULES_H

#include "language/scenario.h"

/* Warns of items that never happen, of loads that overwrite a ledger, and of disks that no file can
 * hold. The scenario must have passed all other rules. */
void intent_rules_warn(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
