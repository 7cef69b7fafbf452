/* language/rules/intent_rules.h - warnings about a valid scenario that cannot do what it says. */
#ifndef ORRERY_LANGUAGE_INTENT_RULES_H
#define ORRERY_LANGUAGE_INTENT_RULES_H

#include "base/report_text.h"
#include "language/scenario.h"

/* Warns of items that never happen, of loads that overwrite a ledger, of disks that no file can
 * hold, and of stray networks. The scenario must have passed all other rules. */
void intent_rules_warn(const struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns the warning for a network that a file adds to those of its base, and that nothing uses.
 * The text is empty for any other network. */
struct report_text intent_rules_stray_network(const struct scenario *scenario, uint32_t network);

#endif
