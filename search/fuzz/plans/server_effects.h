/* search/fuzz/plans/server_effects.h - whether the faults of a plan can have an effect on servers.
 *
 * A fault can have none if
 *
 *  F1. its target lacks what it acts on: a node has no VM, a disk's node has no VM with a disk, or
 *      a network carries no traffic between machines;
 *  F2. its target is off for as long as the fault lasts, or its services are killed for that long;
 *  F3. it cuts the power or kills, and its target is already off or killed;
 *  F4. it is a burst after the last operation;
 *  F5. it is the order that starts or resumes a VM again, and the VM's node or storage may then be away.
 *      Nothing repeats such an order, so the fault before it would never heal.
 *
 * Where VMs can change their nodes, nothing is concluded from a VM's node. */
#ifndef ORRERY_SEARCH_SERVER_EFFECTS_H
#define ORRERY_SEARCH_SERVER_EFFECTS_H

#include "language/scenario.h"

/* Returns whether each timeline item from `first` on can have an effect. `window_end` is the time of
 * the last operation. */
bool server_effects_are_possible(const struct scenario *scenario, uint32_t first,
                                 sim_time window_end);

#endif
