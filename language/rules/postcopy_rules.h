/* language/rules/postcopy_rules.h - refuses post-copy on hosts that have none. */
#ifndef ORRERY_LANGUAGE_POSTCOPY_RULES_H
#define ORRERY_LANGUAGE_POSTCOPY_RULES_H

#include "base/diagnostics.h"

struct scenario;

/* Reports the first use of post-copy by a node with a version of Hyper-V. All policies are decided. */
void postcopy_rules_check(const struct scenario *scenario, struct diagnostics *diagnostics);

#endif
