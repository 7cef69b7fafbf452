/* checks/oracles/trackers/tolerable.h - which faults are tolerable, so that a VM must survive
 * them without harm.
 *
 * Consecutive faults and other disruptions are judged together, until the world has been settled
 * for a while.
 *
 *  E1. A VM outside of clusters keeps its memory unless a node loses power or its memory.
 *  E2. The requests of such a VM survive faults that only delay or lose messages, including a
 *      crash of the array, if the faults together last no longer than a sixth of `disk-timeout`.
 *  E3. A VM of a cluster keeps its memory and its requests through the same faults, if they last
 *      no longer than a quarter of a lease, or affect only an array that holds no witness.
 *  E4. A soft mount fails requests after its share's `timeout`. With a `share-pause-limit` of 0,
 *      that timeout restarts a VM on SMB, and so does a fault of a server whose share is not
 *      continuous.
 *  E5. A volume with a `pause-limit` turns its VMs off when it has been unavailable for that
 *      long.
 *
 * Disruptions within 30 s of each other are judged together. E1 also excepts `service-crash`,
 * `corrupt-repaired`, a disk that lies, and delays of more than 5 min in all. A VM of a cluster
 * also has to get through a `patch`. */
#ifndef ORRERY_CHECKS_TOLERABLE_H
#define ORRERY_CHECKS_TOLERABLE_H

#include "language/scenario.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"

/* What a fault may do to a VM: lose its memory, or fail its disk requests. */
enum fault_harm { HARM_TO_MEMORY, HARM_TO_REQUESTS };

/* The combined effect of a series of faults. Initialize it with {0}. */
struct severity {
    bool may_fail_requests, may_lose_memory;
    /* The sum of all delays, and of the delays that a cluster notices. */
    sim_time delays_ns, node_delays_ns;
    bool reboots_nodes; /* Cluster nodes are rebooted; the cluster first moves its own VMs away. */
};

/* Adds a disruption that may both fail requests and lose the memory of VMs. */
void severity_add_worst_case(struct severity *severity);
/* Adds the worst effect and the longest delay that the item's fault may have. */
void severity_add_fault(struct severity *severity, const struct scenario *scenario,
                        const struct scenario_item *item);
/* Returns whether the accumulated faults exceed what the VM must tolerate, so that `harm` is no
 * violation (E1 to E5). */
bool severity_justifies_harm(const struct severity *severity, const struct scenario *scenario,
                             const struct scenario_vm *vm, enum fault_harm harm);

#endif
