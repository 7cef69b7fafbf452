/* language/rules/segment_rules.h - checks the trigger `segment`, and the faults of segments. */
#ifndef ORRERY_LANGUAGE_SEGMENT_RULES_H
#define ORRERY_LANGUAGE_SEGMENT_RULES_H

#include "language/scenario.h"

/* Reports a `segment`, a `tcp-drop` or a `tcp-stall` that a run could not honour. Any item may be
 * passed, once its action has been checked. */
void segment_rules_check(const struct scenario *scenario, const struct scenario_item *item,
                         struct diagnostics *diagnostics);

#endif
