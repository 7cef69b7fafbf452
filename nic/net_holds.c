#include "nic/net_holds.h"

/* Frames of ARP have a key of their own, which counts only if nothing else is known. */
static uint64_t key_of_arp(struct ip4 one, struct ip4 other)
{
    return hold_key_of_connection(one.v, 0, other.v, 0);
}

void net_hold_frame(const struct net *net, const struct frame *frame, uint64_t cause,
                    enum hold_force force, sim_time until)
{
    struct hold hold = {cause, force, sim_now(net->sim), until};
    if (frame->ether_type == ETHER_IPV4) {
        holds_add(holds_of(net->sim), hold_key_of_pair(frame->ip_source.v, frame->ip_destination.v),
                  hold);
    } else if (frame->ether_type == ETHER_ARP && until == hold.from) {
        /* A broadcast may have been lost only on its way to somebody else. */
        hold.force = HOLD_PARTLY;
        holds_add(holds_of(net->sim), key_of_arp(frame->arp.sender_ip, frame->arp.target_ip), hold);
    }
}

void net_hold_connection(const struct net *net, const struct frame *reset, uint64_t cause)
{
    const sim_time now = sim_now(net->sim);
    holds_add(holds_of(net->sim),
              hold_key_of_connection(reset->ip_source.v, reset->tcp.source_port,
                                     reset->ip_destination.v, reset->tcp.destination_port),
              (struct hold){cause, HOLD_FULLY, now, now});
}

void net_add_way_keys(struct hold_keys *keys, struct ip4 here, struct ip4 there)
{
    hold_keys_add(keys, hold_key_of_address(there.v));
    hold_keys_add(keys, hold_key_of_address(here.v));
    hold_keys_add(keys, hold_key_of_pair(here.v, there.v));
}

struct hold net_culprit(const struct net *net, struct ip4 here, struct ip4 there, sim_time since)
{
    struct hold_keys keys = {0};
    net_add_way_keys(&keys, here, there);
    return holds_culprit(holds_of(net->sim), &keys, since);
}

uint64_t net_why_unresolved(const struct net *net, struct ip4 here, struct ip4 there,
                            sim_time since)
{
    const uint64_t cause = net_culprit(net, here, there, since).cause;
    return cause != 0 ? cause : holds_cause(holds_of(net->sim), key_of_arp(here, there), since);
}
