/* language/storage/scenario_initiators.h - guests that log in to an array themselves (docs/guides/testing/cluster-software.md). */
#ifndef ORRERY_LANGUAGE_SCENARIO_INITIATORS_H
#define ORRERY_LANGUAGE_SCENARIO_INITIATORS_H

#include "language/scenario.h"
#include "language/storage/scenario_storage.h"

/* The iSCSI name of a node, VM or array is this prefix and its name. Every run begins in 2010. */
#define SCENARIO_IQN_PREFIX "iqn.2010-01.example.orrery:"

/* Returns whether any LUN is presented to a VM. */
bool scenario_has_initiators(const struct scenario *scenario);
/* Returns whether any LUN or share is presented to a VM. */
bool scenario_has_guest_storage(const struct scenario *scenario);
/* Returns whether any LUN is presented to this VM. */
bool scenario_is_initiator(const struct scenario *scenario, uint32_t vm);

#endif
