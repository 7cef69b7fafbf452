/* testbed/language/rules/pool_rules.h - the drives of pools, and the mirrors on them. */
#ifndef ORRERY_TESTBED_POOL_RULES_H
#define ORRERY_TESTBED_POOL_RULES_H

#include "testbed/language/scenario.h"

/* Takes the drives, and decides the layout of each pool that has mirrors. Runs once nodes have their
 * clusters, and before the disks of VMs get their places. */
void pool_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);

#endif
