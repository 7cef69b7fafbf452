/* testbed/spare/spare.h - what a world can still do without some of its parts.
 *
 * These are pure functions of the scenario and of what is down. They share no code with the cluster,
 * and read none of its records. They are cautious: "yes" is a promise of the manual, and "no" only
 * says that there is none.
 *
 *  P1. Two machines are connected by a network on which both have a link that is up, or by the
 *      usual route between two such networks. Other routes are not counted on.
 *  P2. The members of a cluster are the nodes that are up and all hear each other.
 *  P3. Quorum follows the table in docs/cluster.md. A witness and a dynamic quorum count only if the
 *      cluster was whole before the losses, for otherwise the newest database may be down. But a disk witness
 *      has the database, and keeps its vote in a static quorum or beside two nodes while only nodes fail.
 *  P4. Likewise a mirror survives the loss of copies only if it was whole.
 *  P5. A VM has a host if some member has room for it beside the VMs that are there now. */
#ifndef ORRERY_TESTBED_SPARE_H
#define ORRERY_TESTBED_SPARE_H

#include "testbed/language/scenario.h"

#define SPARE_FORMING_NS (5 * SIM_S) /* after so long a world without faults is whole */

/* A machine, link, line, network, switch or drive that has been down since `at`. */
struct spare_loss {
    struct scenario_part part;
    sim_time at;
};

struct spare {
    const struct scenario *scenario;
    const struct spare_loss *losses; /* borrowed */
    uint32_t count;
    bool
        was_whole; /* all had recovered before the first of them, and nothing else has failed since */
    bool only_nodes_failed; /* since all had last recovered; some of them may be back */
};

struct scenario_fault;
/* Whether the fault does nothing but take its parts down. */
bool spare_is_loss(const struct scenario_fault *fault);
/* Calls `visit` for each of those parts. */
void spare_lost_parts(const struct scenario_fault *fault,
                      void (*visit)(void *context, struct scenario_part part), void *context);
bool spare_is_up(const struct spare *spare, struct scenario_part part);
/* P1, from a node to a node, a client or an array. */
bool spare_connects(const struct spare *spare, struct scenario_part a, struct scenario_part b);
/* The same for the address that `b` has on this network. */
bool spare_connects_over(const struct spare *spare, struct scenario_part a, struct scenario_part b,
                         uint32_t network);
/* A bit for each line on any route from the node to a machine or an array. */
uint64_t spare_lines_to(const struct scenario *scenario, uint32_t node,
                        struct scenario_part machine);
/* Whether a line lies between the node and another of the VM's cluster, or the VM's storage. */
bool spare_uses_lines(const struct scenario *scenario, const struct scenario_vm *vm, uint32_t node);
bool spare_carries_heartbeats(const struct scenario_cluster *cluster, uint32_t network);
/* Whether the VM's disks are reached over it: a portal's network, or for a mirror one of the cluster. */
bool spare_carries_requests(const struct scenario *scenario, const struct scenario_vm *vm,
                            uint32_t network);
/* Whether the drive may have blocks of the place. */
bool spare_lies_on(const struct scenario *scenario, struct scenario_part place, uint32_t drive);
/* The same for any place that the VM's disks, snapshots, journal or saved memory ever have at this site. */
bool spare_uses_drive(const struct scenario *scenario, const struct scenario_vm *vm,
                      uint32_t drive);
/* Whether it is such a place, at any site. */
bool spare_uses_place(const struct scenario *scenario, uint32_t vm, struct scenario_part place);
/* Whether both have a disk on a LUN that one node owns with all that is on it. */
bool spare_share_a_lun(const struct scenario *scenario, uint32_t a, uint32_t b);
/* P2: a bit for each. */
uint32_t spare_members(const struct spare *spare, const struct scenario_cluster *cluster);
/* P3 */
bool spare_keeps_quorum(const struct spare *spare, const struct scenario_cluster *cluster);
/* Whether its VMs keep their memory while it replaces its leader. */
bool spare_outlasts_election(const struct scenario_cluster *cluster);
/* How long a cluster takes at most to give a node up, and to count its votes anew. */
sim_time spare_removal_time(const struct scenario_cluster *cluster);
/* Whether the node gets at a place of disks, by itself or through one of the `members` of its cluster. */
bool spare_serves(const struct spare *spare, uint32_t node, struct scenario_part place,
                  uint32_t members);
/* How many nodes of a cluster lack a drive of its pool. */
uint32_t spare_nodes_without_drive(const struct spare *spare,
                                   const struct scenario_cluster *cluster, uint32_t members);

/* Whether a cluster restarts the VM when its guest hangs. */
bool spare_watches_guest(const struct scenario_vm *vm);
/* Whether the node has a link to each network of the VM. */
bool spare_has_networks(const struct spare *spare, const struct scenario_vm *vm, uint32_t node);

/* P5: what a VM has of a host. */
struct spare_tenant {
    uint32_t node; /* SIM_NONE: it has none */
    int64_t bytes;
};
/* Whether the rules of placement let the VM onto the node, and that has `bytes` left. `tenants` is by VM,
 * or NULL for empty hosts. */
bool spare_admits(const struct spare *spare, const struct spare_tenant *tenants,
                  const struct scenario_vm *vm, uint32_t node, int64_t bytes);
/* What so much memory of a guest takes of its host at most. */
int64_t spare_footprint(int64_t bytes);

#endif
