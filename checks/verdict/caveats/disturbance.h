/* checks/verdict/caveats/disturbance.h - says whether the scenario's own fault or `cancel` has kept an
 * order or an `exec` from succeeding. Such an item was tested, whereas any other has not happened.
 *
 * For example, a migration whose target crashes is disturbed. One that finds no memory on its target is
 * not, even while some link is down.
 *
 *  B1. A fault counts only if it has met something, and was in force during the item or shortly before.
 *      What is broken at the start is no such fault.
 *  B2. Among clustered VMs, a fault of any member explains a cause that members bring about for each
 *      other, such as a lost quorum, unless hardware was broken from the start. No fault explains a cause
 *      that lies in the configuration, such as a lack of memory.
 *  B3. Any other cause, and an item that has not ended, needs a fault that has acted on the item's parts,
 *      which include its VM's replicas. So does a time-out, since slow hardware and load also cause one.
 *  B4. An order with failed steps, such as a drain, is disturbed only if each of them is.
 *  B5. No fault explains an order that was told to fail, or for one of whose VMs the cluster has recorded
 *      only obstacles of the configuration.
 *  B6. An order that is refused for the state of its VM, such as a backup under way, needs a fault that
 *      has harmed that VM.
 *  B7. A control run without the faults overrules all this, if the order succeeds there or fails too
 *      (testbed/run/control_run.h). */
#ifndef ORRERY_CHECKS_VERDICT_CAVEATS_DISTURBANCE_H
#define ORRERY_CHECKS_VERDICT_CAVEATS_DISTURBANCE_H

#include "checks/verdict/caveats/uncovered.h"

/* Returns `kind` for an item that has not succeeded, or CAVEAT_DISTURBED_ORDER if it was disturbed and
 * the scenario does not accept `kind` for it. */
enum caveat_kind disturbance_kind_of(const struct uncovered *uncovered, uint32_t item,
                                     enum caveat_kind kind);

#endif
