/* testbed/world/bindings.h - changes the uses for which a node's NIC is enabled, or *bound*, such as
 * iSCSI or the cluster's traffic. It also removes and restores the NIC's virtual switch.
 *
 * Links are given by their index, and must be links of nodes. All settings survive a reboot. */
#ifndef ORRERY_TESTBED_BINDINGS_H
#define ORRERY_TESTBED_BINDINGS_H

#include "testbed/world/world.h"

/* Binds a use to a NIC, or unbinds it. Binding NIC_USE_VMS also restores a virtual network that
 * was removed. */
void world_bind(struct world *world, uint32_t link, enum nic_use use, bool bound, uint64_t cause);
/* Returns whether the use is bound, and the node really can use the NIC for it. iSCSI, for
 * example, needs a portal on the NIC's network. */
bool world_serves(const struct world *world, uint32_t link, enum nic_use use);
struct members;
/* Applies the bindings that administrators have changed to a cluster service that has just
 * started. */
void world_restore_bindings(const struct world_machine *node, struct members *members);

bool world_has_virtual_network(const struct world *world, uint32_t link);
/* Returns whether a VM with a NIC on the link's network is on the link's node, or may fail over
 * to that node. */
bool world_needs_virtual_network(struct world *world, uint32_t link);
/* Removes the link's virtual switch: disconnects its VMs, and connects the node's own IP stack
 * directly to the NIC. */
void world_remove_virtual_network(struct world *world, uint32_t link, uint64_t cause);

#endif
