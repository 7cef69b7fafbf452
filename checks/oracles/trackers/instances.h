/* checks/oracles/trackers/instances.h - tracks the instances of each VM, their nodes, and the
 * progress of their handovers. */
#ifndef ORRERY_CHECKS_INSTANCES_H
#define ORRERY_CHECKS_INSTANCES_H

#include "checks/oracles/oracle.h"
#include "language/storage/scenario_replica.h"

struct instance {
    int64_t number;
    uint32_t vm, node;
    sim_time created_at;
    bool running, ran;
    bool is_loaded;      /* The instance continues from the memory of another instance. */
    bool is_powered_on;  /* The cluster has powered the instance on. */
    bool is_handed_over; /* The instance's node has passed the commit point of the handover. */
    bool prepared;       /* The node holds the instance and waits for the source's decision. */
    bool discarded;      /* The node has declared that it will never run the instance. */
    int64_t loaded_from; /* The instance whose state was loaded, or 0 if none can be compared. */
    /* The values of a PC guest's last pc.clocks record. Until there is one, clocks[0] is 0. */
    int64_t clocks[RECORD_VALUES_MAX];
};

struct vm_instances {
    struct instance *items;
    uint32_t count, capacity;
    /* For each site: the request of the unplanned failover that began the VM's incarnation
     * there, or 0. A planned failover continues the same incarnation, because it must
     * never produce two instances. */
    int64_t incarnations[SCENARIO_SITES_MAX];
    int64_t handed_over_incarnation; /* The incarnation that a planned failover will continue. */
};

const struct vm_instances *instances_of(const struct oracle_run *oracle, uint32_t vm);
/* Returns whether any instance of the VM is running. */
bool instances_any_running(const struct oracle_run *oracle, uint32_t vm);
/* Returns the incarnation that the instance belongs to: the entry of `incarnations` for its
 * site. */
int64_t instance_incarnation(const struct oracle_run *oracle, const struct instance *instance);
/* Returns the VM's instance with this number, or NULL if it is unknown, as in a recording that
 * begins after its creation. */
const struct instance *instances_find(const struct oracle_run *oracle, uint32_t vm, int64_t number);
/* Like instances_find, for a record whose origin is a VM and whose first value is an instance
 * number. */
const struct instance *instance_of(const struct oracle_run *oracle, const struct record *record);
/* Returns the destination node of a migration of the timeline, or SIM_NONE if its drain has not
 * chosen one yet. */
uint32_t instances_target(const struct oracle_run *oracle, uint32_t item);

#endif
