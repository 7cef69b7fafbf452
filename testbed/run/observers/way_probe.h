/* testbed/run/observers/way_probe.h - asks the hardware whether a ping would get to a VM and back.
 *
 *     peer ── its switch ── routers and lines ── switch ── link or team ── NIC ── VM
 *
 * Nothing is sent, and nothing changes. Each part on the way says whether it blocks such a frame,
 * so the answer does not depend on which fault has put the part into its state.
 *
 *  P1. The NIC and link of the peer are not asked, nor is its switch if routers lie in between,
 *      because their failure is not the VM's. Neither is the power of the VM or its node.
 *  P2. The frames are an echo request of the default size and its reply. ARP must get through
 *      too, unless both ends know the MAC of their neighbour.
 *  P3. The way is cut if the peer, or the last router, has a wrong MAC for the VM.
 *  P4. It is also cut while the switch has the VM at another port, unless a request of ARP would
 *      come first and correct that. */
#ifndef ORRERY_TESTBED_WAY_PROBE_H
#define ORRERY_TESTBED_WAY_PROBE_H

#include "testbed/world/world.h"

struct way {
    uint32_t vm, node;
    const struct vm_nic_spec *nic; /* The VM's NIC, as it is on that node. */
    /* A client or another node. With SCENARIO_NO_PART, any station on the NIC's network. */
    struct scenario_part peer;
};

/* Returns whether the way exists in the world without faults: the peer is on the NIC's network and
 * in its VLAN, or reaches the VM there through routers. */
bool way_exists(struct world *world, const struct way *way);
/* Returns until when a way that exists is cut if nothing else changes: SIM_NEVER, or the instant at
 * which the switch forgets a wrong port. Returns 0 if the way is open. */
sim_time way_cut_until(struct world *world, const struct way *way);

#endif
