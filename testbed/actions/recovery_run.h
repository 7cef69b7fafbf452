/* testbed/actions/recovery_run.h - carries out a recovery plan, as an administrator would.
 *
 *     survey ──► stop VMs at the first site ──► start each group in turn ──► end
 *
 *  P1. The survey finds the VMs that are *harmed*: they do not run, or have lost their disks. An
 *      unplanned recovery without `groups` leaves the others alone, unless none is harmed. Any recovery
 *      without `groups` leaves a VM alone that was switched off on purpose.
 *  P2. An unplanned recovery first turns the harmed VMs off that still exist, all at once. A planned one
 *      shuts its groups down, the last one first. A test stops nothing. If a VM cannot be stopped, its
 *      failover still gets its turn.
 *  P3. Nobody can order the unplanned failover of a replication job. The plan waits for the cluster's HA
 *      to start that VM. A planned recovery moves it to the node that has its copy. */
#ifndef ORRERY_TESTBED_ACTIONS_RECOVERY_RUN_H
#define ORRERY_TESTBED_ACTIONS_RECOVERY_RUN_H

#include "checks/judge/readings.h"
#include "testbed/run/timeline/timeline_item.h"

/* These are the `start`, the `wake` and `go_on`, and the `readings` of the action. */
void recovery_run_start(struct timeline_item *item);
void recovery_run_go_on(struct timeline_item *item);
extern const struct reading recovery_run_readings[];

#endif
