/* checks/spare/spare.h - what a world can still do without some of its parts.
 *
 * These are pure functions of the scenario and of the parts that are down. They share no code
 * with the cluster, and read none of its records. They are conservative: true means that the
 * manual guarantees the property, and false only means that there is no guarantee.
 *
 *  P1. Two machines are connected by a network on which both have a link that is up, or by the
 *      usual route between two such networks. Other routes are not relied on.
 *  P2. The members of a cluster are the nodes that are up and all receive each other's
 *      heartbeats.
 *  P3. Quorum follows the table in docs/guides/cluster/quorum.md. A witness and a dynamic quorum count only if
 *      the cluster had fully recovered before the losses, because otherwise the newest
 *      database may be on a node that is down. A disk witness stores the database, so while only
 *      nodes fail it keeps its vote in a static quorum or a two-node cluster.
 *  P4. Likewise, a mirror survives the loss of copies only if it had fully recovered before.
 *  P5. A VM has a host if some member has room for it beside the VMs that are there now. */
#ifndef ORRERY_CHECKS_SPARE_H
#define ORRERY_CHECKS_SPARE_H

#include "cluster/base/member_set.h"
#include "language/scenario.h"

#define SPARE_STARTUP_NS (5 * SIM_S) /* A world without faults is fully formed after this time. */

/* A machine, link, line, network, switch or drive that has been down since `at`. */
struct spare_loss {
    struct scenario_part part;
    sim_time at;
};

struct spare {
    const struct scenario *scenario;
    const struct spare_loss *losses; /* The `count` parts that are down; borrowed. */
    uint32_t count;
    /* Everything had recovered before the first loss, and nothing else has failed since. */
    bool had_recovered;
    /* Only nodes have failed since the last full recovery; some may be back. */
    bool only_nodes_failed;
};

struct scenario_fault;
/* Returns whether the fault's only effect is to take its targets down. */
bool spare_is_loss(const struct scenario_fault *fault);
/* Calls `visit` for each part that the fault takes down. */
void spare_each_lost_part(const struct scenario_fault *fault, scenario_part_visitor *visit,
                          void *context);
/* Returns whether neither the part nor anything that it belongs to (its machine, switch or
 * array) is down. */
bool spare_is_up(const struct spare *spare, struct scenario_part part);
/* Returns whether the node `a` can reach `b`, which is a node, a client or an array (P1). */
bool spare_connects(const struct spare *spare, struct scenario_part a, struct scenario_part b);
/* Returns whether `a` can reach the address that `b` has on this network (P1). */
bool spare_connects_over(const struct spare *spare, struct scenario_part a, struct scenario_part b,
                         uint32_t network);
/* Returns a bit set of the lines on any route from the node to a machine or an array. */
uint64_t spare_lines_to(const struct scenario *scenario, uint32_t node,
                        struct scenario_part machine);
/* Returns whether a line separates the node from another node of the VM's cluster, or from the
 * VM's storage. */
bool spare_uses_lines(const struct scenario *scenario, const struct scenario_vm *vm, uint32_t node);
bool spare_carries_heartbeats(const struct scenario_cluster *cluster, uint32_t network);
/* Returns whether the VM's disk requests use the network: it leads to an array's portal or, for
 * a mirror, is a network of the cluster. */
bool spare_carries_requests(const struct scenario *scenario, const struct scenario_vm *vm,
                            uint32_t network);
/* Returns whether blocks of the storage place may be stored on the drive. */
bool spare_is_stored_on(const struct scenario *scenario, struct scenario_part place,
                        uint32_t drive);
/* Returns whether the drive may ever store the VM's disks, snapshots, journal or saved memory at
 * this site. */
bool spare_uses_drive(const struct scenario *scenario, const struct scenario_vm *vm,
                      uint32_t drive);
/* Returns whether the VM ever keeps its disks, snapshots, journal or saved memory in the place,
 * at any site. */
bool spare_uses_place(const struct scenario *scenario, uint32_t vm, struct scenario_part place);
/* Returns whether the VMs `a` and `b` both have a disk on the same LUN that only one node can
 * own at a time. */
bool spare_share_a_lun(const struct scenario *scenario, uint32_t a, uint32_t b);
/* Returns the cluster's remaining members (P2) as a bit set over `cluster->nodes`, or 0 if the
 * membership is ambiguous. */
member_set spare_members(const struct spare *spare, const struct scenario_cluster *cluster);
/* Returns whether the cluster is guaranteed to have quorum despite the losses (P3). `quarantined`
 * is the bit set of the nodes that are members but in quarantine, which may cost them their votes. */
bool spare_keeps_quorum(const struct spare *spare, const struct scenario_cluster *cluster,
                        member_set quarantined);
/* Returns whether the cluster's VMs keep their memory while the cluster elects a new leader. */
bool spare_outlasts_election(const struct scenario_cluster *cluster);
/* Returns the cluster whose quorum the VM needs on `node`, or SIM_NONE. A VM outside the cluster
 * needs it too where a watchdog resets the node, or where no VM starts without it. */
uint32_t spare_cluster_needed(const struct scenario *scenario, const struct scenario_vm *vm,
                              uint32_t node);
/* Returns the longest time that the cluster takes to remove a failed node and recount its votes. */
sim_time spare_removal_time(const struct scenario_cluster *cluster);
/* Returns whether the node can access the storage place, directly or through one of the
 * `members` of its cluster. */
bool spare_can_access(const struct spare *spare, uint32_t node, struct scenario_part place,
                      member_set members);
/* Returns those of the `members` that can use the cluster's pool. In Ceph they have to reach most
 * monitors. */
member_set spare_pool_members(const struct spare *spare, const struct scenario_cluster *cluster,
                              member_set members);
/* Returns how many nodes of the cluster have a pool drive that is unavailable, because the drive
 * is down or its node is not in `members`. */
uint32_t spare_nodes_without_drive(const struct spare *spare,
                                   const struct scenario_cluster *cluster, member_set members);

/* Returns whether a cluster restarts the VM when its guest hangs. */
bool spare_is_guest_monitored(const struct scenario_vm *vm);
/* Returns whether the node has a working link to each network of the VM. */
bool spare_has_networks(const struct spare *spare, const struct scenario_vm *vm, uint32_t node);

/* The host memory that one VM occupies (P5). */
struct spare_allocation {
    uint32_t node; /* SIM_NONE if the VM occupies no host. */
    int64_t bytes;
};
/* Returns whether the placement rules allow the VM on the node, and the node has `bytes` of
 * memory free. `allocations` is indexed by VM, or is NULL to assume empty hosts. */
bool spare_admits(const struct spare *spare, const struct spare_allocation *allocations,
                  const struct scenario_vm *vm, uint32_t node, int64_t bytes);
/* Returns an upper bound on the host memory needed for `bytes` of guest memory. */
int64_t spare_footprint(int64_t bytes);

#endif
