/* checks/oracles/cluster/ha_priorities.h - the part of the oracle `recovery` that judges where a
 * Proxmox VE cluster puts its HA resources.
 *
 *  A1. A VM never comes to a node that a strict rule excludes.
 *  A2. A VM whose node was lost goes to a node of the highest priority among those that are fit.
 *  A3. In a healthy cluster, a VM with `failback` sets out for a fit node of higher priority.
 *  A4. Unless a resource affinity asks for it, the cluster takes a VM from a node that is in
 *      service only with `failback`: for a higher priority, or for a node that it left in a
 *      shutdown and that has no lower one.
 *
 * A node is *fit* if it runs, has quorum, is not in maintenance, and has the VM's networks, its
 * storage, its kind of processor and ample memory. */
#ifndef ORRERY_CHECKS_ORACLES_HA_PRIORITIES_H
#define ORRERY_CHECKS_ORACLES_HA_PRIORITIES_H

#include "checks/oracles/oracle.h"

struct ha_priorities;

/* `has_quorum` has an entry for each node, and `*settled_since` is the last change of a fault, a
 * machine, a quorum or an order. The caller keeps both up to date. */
struct ha_priorities *ha_priorities_new(struct oracle_run *oracle, const bool *has_quorum,
                                        const sim_time *settled_since);
/* Takes a record vm.runs (A1). */
void ha_priorities_take_runs(struct ha_priorities *ha, const struct record *record);
/* Takes a record vm.gone. */
void ha_priorities_take_gone(struct ha_priorities *ha, const struct record *record);
/* Takes a record group.owned (A2). */
void ha_priorities_take_owned(struct ha_priorities *ha, const struct record *record);
/* Takes a record group.moves (A4). */
void ha_priorities_take_move(struct ha_priorities *ha, const struct record *record);
/* Judges the VM for the settled period that ends now (A3). */
void ha_priorities_judge(struct ha_priorities *ha, uint32_t vm, sim_time now);
/* Returns whether the VM has to fail back, and still has time for that. */
bool ha_priorities_waits(const struct ha_priorities *ha, uint32_t vm, sim_time now);

#endif
