/* checks/checkup/situation.h - which parts are down at one instant, which VMs should run, and
 * where each VM still can run. Private to this folder. */
#ifndef ORRERY_CHECKS_SITUATION_H
#define ORRERY_CHECKS_SITUATION_H

#include "checks/checkup/checkup.h"
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/cluster/skip_reasons.h"
#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/vms/scenario_vms.h"

struct situation_vm {
    /* The VM's definition at the site that is now its primary. */
    const struct scenario_vm *at_site;
    uint32_t node; /* The node that hosts the VM, or hosted it last. */
    bool runs, should_run, was_paused_as_replica;
    bool was_ordered;       /* The VM has had an order other than a migration. */
    sim_time last_order_at; /* When the latest power order for the VM began. */
    /* A skip reason from the past of the VM or its disks; never a certain reason. */
    enum skip_reason skip_reason;
};

struct situation_cluster {
    member_set members;      /* The remaining members (spare_members). */
    bool membership_changed; /* A node was evicted or has joined. */
    bool keeps_quorum;       /* Quorum is guaranteed despite the parts that are down. */
    bool works;              /* Quorum is guaranteed, or the members have it in fact. */
    enum skip_reason skip_reason;
};

struct situation {
    const struct scenario *scenario;
    const struct judge *judge;
    const struct judge_health *health;
    /* These two are set only while a checkup polls. */
    const struct ordered *ordered;
    const struct checkup_survey *survey;
    struct arena arena;
    struct spare spare;
    struct spare_loss *losses;
    /* The timeline indices of the active, endless faults that take no part down. */
    uint32_t *degradations, degradation_count;
    struct spare_allocation *allocations;
    struct situation_vm *vms;
    struct situation_cluster *clusters;
    /* Each VM's LUN group (see storage_companies), by where its disks are now. */
    uint32_t *lun_groups;
    sim_time now;
    /* The last start or end of a fault, or of an order not from a checkup. */
    sim_time disturbed_at;
    /* A skip reason of any node or array; orders and replicas may need any of them. */
    enum skip_reason skip_reason;
};

/* Builds the situation at `now` from the judge's facts. `assumed` is NULL, or lists parts that
 * are assumed to fail one by one after a full recovery. */
void situation_open(struct situation *s, const struct scenario *scenario, const struct judge *judge,
                    sim_time now, const struct checkup_losses *assumed);
void situation_close(struct situation *s);

/* Returns the time by which the last fault or order must have shown its effects. Until then
 * everything may seem healthy, because leases are still valid and answers are in flight. */
sim_time situation_noticed_at(const struct situation *s);
/* Returns whether a disk that backs the storage place `part` has silently lost or changed data. */
bool situation_is_corrupted(const struct situation *s, struct scenario_part part);
/* Returns whether the node, which must belong to a cluster, is among that cluster's remaining
 * members. */
bool situation_is_member(const struct situation *s, uint32_t node);
/* Returns whether the node's link towards the network is surely bound for the host and for this
 * use, such as "iscsi". It needs `ordered`. */
bool situation_is_bound(const struct situation *s, uint32_t node, uint32_t network,
                        const char *use);
/* Returns the reason why the VM cannot keep running on this node, or SKIP_NONE if it can. */
enum skip_reason situation_obstacle_on(const struct situation *s, uint32_t vm, uint32_t node);
/* Returns whether the VM, and all VMs that must move with it, could start on the node. */
bool situation_admits(const struct situation *s, uint32_t vm, uint32_t node);
/* Returns the reason why the VM can run on no node, or SKIP_NONE if it can run somewhere. */
enum skip_reason situation_obstacle(const struct situation *s, uint32_t vm);
/* Returns the reason why the VM's replica cannot receive changes, or SKIP_NONE. */
enum skip_reason situation_replica_obstacle(const struct situation *s, uint32_t vm);
/* Iterates over the VM's current disks, its folder and its journal, and returns NULL at the end.
 * `*cursor` starts at 0. */
const struct scenario_vm_disk *situation_next_disk(const struct situation *s, uint32_t vm,
                                                   uint32_t *cursor);

static inline struct scenario_part node_part(uint32_t node)
{
    return (struct scenario_part){SCENARIO_NODE, node};
}

/* Returns the first skip reason, or the second if the first is SKIP_NONE. */
static inline enum skip_reason first_reason(enum skip_reason first, enum skip_reason second)
{
    return first != SKIP_NONE ? first : second;
}

#endif
