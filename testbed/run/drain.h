/* testbed/run/drain.h - empties a node, or fills it again: which VM goes where, and when.
 *
 * Stands for the administrator's tool that does so from outside: it looks at the nodes, and orders live migrations of the node's service as
 * anybody could. The plan is made when the drain begins, of the VMs that are on the node then:
 *
 *  D1. VMs in the order of their memory, largest first, then of their names. Each goes to the node with the most free memory of those that are on,
 *      have its networks and a processor that can run it (the same maker's, no older generation); of equals to the first in name.
 *      What is planned counts as taken.
 *  D2. A VM that fits nowhere stays, with the reason for each node.
 *  D3. In the order of the plan each VM moves as soon as its two nodes, and `parallel`, allow. One that has to wait lets later ones go.
 *  D4. It ends when every VM of the plan has moved or failed to.
 *  D5. A return is the same with other VMs and one target: those that its drain moved, and that run on another node now, go to the node
 *      that was emptied.
 *  D6. VMs on a LUN that belongs to one node go to the same target, and quick ones at the same time, whatever `parallel` says. Between nodes quick
 *      migrations need no turn.
 *  D7. In a cluster a drain first pauses the node, and a return resumes it once it has rejoined.
 *      The cluster's VMs go by priority, to where cluster/groups/placement.h puts them. What is
 *      left after the plan, as when a target has crashed, the node then moves by itself.
 *  D8. It does not wait for a node that hangs once its cluster has removed it. The migrations of the
 *      cluster's VMs from there have then failed, unless the VM has arrived. */
#ifndef ORRERY_TESTBED_DRAIN_H
#define ORRERY_TESTBED_DRAIN_H

#include "testbed/judge/judge.h"
#include "testbed/world/world.h"

struct drain;
struct timeline;

/* Makes the plan of the item of a drain or a return, and says what stays. `start` begins the migration of a VM: an item of the timeline, to that node. */
struct drain *drain_new(struct timeline *timeline, uint32_t item,
                        void (*start)(struct timeline *timeline, uint32_t item, uint32_t node));
void drain_free(struct drain *drain);
/* Starts what may start. True when it is over; `how` says in a constant sentence how it ended. */
bool drain_go_on(struct drain *drain, const char **how);

#endif
