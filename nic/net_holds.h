/* nic/net_holds.h - what holds the frames between two addresses (sim/kernel/holds.h).
 *
 *  N1. A machine that is off or frozen, and a link that is down, mark their addresses.
 *  N2. A fault that drops or delays a frame marks the pair of its sender and its receiver.
 *  N3. A time-out of TCP marks its connection with the culprit of those, until data gets through. */
#ifndef ORRERY_NIC_NET_HOLDS_H
#define ORRERY_NIC_NET_HOLDS_H

#include "nic/net.h"
#include "sim/kernel/holds.h"

/* Marks the pair of a frame from now until `until` (N2). */
void net_hold_frame(const struct net *net, const struct frame *frame, uint64_t cause,
                    enum hold_force force, sim_time until);
/* Marks the connection of a TCP segment that resets it. */
void net_hold_connection(const struct net *net, const struct frame *reset, uint64_t cause);
/* Adds the keys of both addresses and of their pair. */
void net_add_way_keys(struct hold_keys *keys, struct ip4 here, struct ip4 there);
/* Returns what has kept frames between two addresses away from `since` on. */
struct hold net_culprit(const struct net *net, struct ip4 here, struct ip4 there, sim_time since);
/* Returns why ARP has got no answer from `since` on, or 0. */
uint64_t net_why_unresolved(const struct net *net, struct ip4 here, struct ip4 there,
                            sim_time since);

#endif
