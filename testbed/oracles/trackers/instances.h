/* testbed/oracles/trackers/instances.h - the tracker of instances: which exist of each VM, where, and how
 * far their hand-over is. */
#ifndef ORRERY_TESTBED_INSTANCES_H
#define ORRERY_TESTBED_INSTANCES_H

#include "testbed/language/scenario_replica.h"
#include "testbed/oracles/oracle.h"

struct instance {
    int64_t number;
    uint32_t vm, node;
    sim_time created_at;
    bool running, ran;
    bool is_loaded; /* it goes on from the memory of another */
    bool boots;     /* its cluster has switched it on */
    bool given;     /* its node has passed the commit point with it */
    bool prepared;  /* its node holds it for its source's word */
    bool discarded; /* its node has said that it will never run it */
    int64_t from;   /* the instance whose state it has; 0: none that can be compared */
    int64_t clocks[RECORD_VALUES_MAX]; /* of a PC: its last pc.clocks; the first is 0 before */
};

struct vm_instances {
    struct instance *items;
    uint32_t count, capacity;
    /* By site: the unplanned failover that began the life of the VM there, or 0. A planned one
     * begins none here, for it must never make two instances. */
    int64_t lives[SCENARIO_SITES_MAX];
    int64_t handed_over;
};

const struct vm_instances *instances_of(const struct oracle_run *oracle, uint32_t vm);
bool instances_running(const struct oracle_run *oracle, uint32_t vm);
int64_t instance_life(const struct oracle_run *oracle, const struct instance *instance);
/* NULL if there is none, as in a recording that begins later. */
const struct instance *instances_find(const struct oracle_run *oracle, uint32_t vm, int64_t number);
/* The same for a record whose origin is a VM and whose first value is an instance. */
const struct instance *instance_of(const struct oracle_run *oracle, const struct record *record);
/* The node that a migration of the timeline goes to; SIM_NONE before its drain has chosen. */
uint32_t instances_target(const struct oracle_run *oracle, uint32_t item);

#endif
