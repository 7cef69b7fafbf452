/* testbed/real/network.h - builds Linux networks that mirror the networks of the supervisor's
 * world.
 *
 *     a machine's namespace                         the keeper's
 *     guests ── tap0 ──┐
 *              address ┴─ host0 ── nic0 ═══ veth ═══ port3 ── switch1 ── other ports
 *
 * Without guests on the kernel's networks the address is that of nic0 itself. Both ends of a veth
 * have a token bucket with the rate and queue of their link. A cable is a switch with two ports.
 *
 *  W1. A port is on if its machine is, and its link is up in at least one direction.
 *  W2. All other frame loss from faults is implemented by nftables rules at the switch. */
#ifndef ORRERY_TESTBED_REAL_NETWORK_H
#define ORRERY_TESTBED_REAL_NETWORK_H

#include "testbed/real/keeper.h"

#define NETWORK_PORT "port%u" /* Numbered by the scenario's link index. */
#define NETWORK_NIC  "nic%u"  /* Numbered by the position among the machine's NICs. */
#define NETWORK_TAP  "tap%u"  /* Numbered like the corresponding NIC. */

struct network;
struct timeline;

/* Builds all networks, with every port on. The result is allocated in the world's arena. On
 * failure it returns NULL, with the reason in `why`. */
struct network *network_new(struct keeper *keeper, char *why, size_t capacity);
/* Switches the ports of a machine whose power is about to change (W1). */
void network_set_power(struct network *network, uint32_t machine, bool on);
/* Updates the Linux networks to match the world's links and the active faults. */
void network_follow(struct network *network, const struct timeline *timeline);
/* Returns whether this system supports the nftables rules that faults need. If not, the reason
 * is in `why`. */
SIM_CHECKED bool network_can_filter(struct network *network, char *why, size_t capacity);
/* Returns whether a fault needs nftables. */
bool network_filters(const struct scenario_fault *fault);

#endif
