/* testbed/oracles/trackers/touches.h - the tracker of which VMs the faults and orders of a run can reach.
 *
 * It goes by what is wired to what, and knows no protocol.
 *
 *  T1. A VM is touched with its node. If it has a disk on an array or is in a cluster, then also with
 *      its node's links, with every switch, and with the arrays and lines that it or its cluster uses.
 *      A quarantine that may be keeping a mirror offline touches the VMs of clusters (calm.h C2).
 *  T2. A cluster with three votes or more has to bear trouble at one of its nodes or at its witness.
 *      Trouble at a second one touches all its VMs. So does any where short leases turn them off.
 *      Of two nodes that run but do not hear each other, the witness may go to either. One of two
 *      that defends it over bad links and then stops leaves the other too little of its lease. Trouble
 *      at a coordinator touches the VMs that the `pause-limit` of its volume turns off meanwhile.
 *      A dynamic quorum that is down to two nodes and no witness may need the next that fails.
 *      A link that is bad before the first heartbeats can keep any member from its first lease.
 *  T3. An order that names a VM touches that VM alone, and those that share its LUN's fate in a
 *      cluster. Any other order touches the parts that it names.
 *  T4. Some orders promise to keep VMs running: migrations, snapshots, backups and the like. They touch
 *      nothing, but a VM that is the subject of any order, or that moves, is *exposed*: every trouble in
 *      the world touches it, until the world has been calm for TOUCHES_ECHO_NS. While it runs in a cluster,
 *      that ends as long after its order or move.
 *  T5. A VM is touched for good once it has found its storage full, or has been split by an unplanned
 *      failover. So is a part that an order has left out of service, and a VM whose import or restore has
 *      failed.
 *  T6. Mild troubles touch a VM, but excuse no harm to it (bearable.h). Nor does a patch of its cluster.
 *  T7. A switch or a part of an array or pool does not touch a VM that can spare it (losses.h).
 *  T8. A user's own service touches a VM from its first call that changes an instance, until another runs.
 *  T9. Where a round trip takes a second, each timeout is a trouble of that node's links (calm.h C1). A VM that
 *      one has paused is touched until it runs again. */
#ifndef ORRERY_TESTBED_TOUCHES_H
#define ORRERY_TESTBED_TOUCHES_H

#include "testbed/oracles/oracle.h"
#include "testbed/oracles/trackers/bearable.h"

/* How long after its end a trouble may still stop a VM or fail a new request. */
#define TOUCHES_ECHO_NS (30 * SIM_S)

/* When the VM was last touched: SIM_NEVER if it is now, CALM_LONG_AGO if it never was. */
sim_time touches_last(const struct oracle_run *oracle, uint32_t vm);
/* T6. The same for troubles that may do this harm to it. */
sim_time touches_last_harmful(const struct oracle_run *oracle, uint32_t vm, enum harm harm);
/* The same for what was aimed at the VM itself, at its node or at a link of that. */
sim_time touches_last_aimed(const struct oracle_run *oracle, uint32_t vm);
/* The same for any order about it, also one that touches nothing. */
sim_time touches_last_order(const struct oracle_run *oracle, uint32_t vm);
/* The same for the node, and for the VM's storage as seen from there, even if it can spare the part. */
sim_time touches_last_on(const struct oracle_run *oracle, uint32_t vm, uint32_t node);
/* The same for the peer and the way to it. */
sim_time touches_last_between(const struct oracle_run *oracle, uint32_t node, uint32_t peer);
/* The name for what has touched it, and excuses a harm that began `since`. */
enum excuse touches_excuse(const struct oracle_run *oracle, uint32_t vm, sim_time since);
/* T8 */
bool touches_is_handled(const struct oracle_run *oracle, uint32_t vm);
/* T7. How long it may be held up while nothing touches it. */
sim_time touches_patience(const struct oracle_run *oracle, uint32_t vm);
/* T5. Whether it has found its storage full. */
bool touches_lacks_room(const struct oracle_run *oracle, uint32_t vm);
/* How many troubles act now, on whatever part. */
uint32_t touches_count(const struct oracle_run *oracle);

#endif
