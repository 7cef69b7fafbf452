/* testbed/oracles/trackers/bearable.h - which troubles a VM has to come through without harm.
 *
 * Troubles that follow each other are judged together, until the world has been calm for a while.
 *
 *  E1. A VM outside of clusters keeps its memory unless a node loses power or its memory.
 *  E2. Its requests wait through faults that only delay or lose messages, also a crash of the array,
 *      if these last no longer than a sixth of `disk-timeout` in all.
 *  E3. A VM of a cluster comes through the same faults with its memory and its requests, if they last
 *      no longer than a quarter of a lease, or concern only an array that has no witness.
 *  E4. A soft mount fails requests after its share's `timeout`. With a `share-pause-limit` of 0 that
 *      restarts a VM on SMB, and so does a fault of a server whose share is not continuous.
 *  E5. A volume with a `pause-limit` turns its VMs off when it has been away for that long. */
#ifndef ORRERY_TESTBED_BEARABLE_H
#define ORRERY_TESTBED_BEARABLE_H

#include "testbed/language/scenario.h"
#include "testbed/language/scenario_timeline.h"
#include "testbed/language/scenario_vms.h"

enum harm { HARM_TO_MEMORY, HARM_TO_REQUESTS };

/* Start with {0}. */
struct burden {
    bool may_fail_requests, may_cost_memory;
    sim_time delays_ns, node_delays_ns; /* the second are those that a cluster notices */
    bool reboots_nodes;                 /* of a cluster, which moves its own VMs away first */
};

/* A trouble that may do anything. */
void burden_add_grave(struct burden *burden);
void burden_add_fault(struct burden *burden, const struct scenario *scenario,
                      const struct scenario_item *fault);
bool burden_excuses(const struct burden *burden, const struct scenario *scenario,
                    const struct scenario_vm *vm, enum harm harm);

#endif
