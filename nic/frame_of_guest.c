#include "nic/frame_of_guest.h"

#include "nic/frame_bytes.h"
#include "sim/wire_bytes.h"

#include <string.h>

enum { SOURCE_AT = 6, TYPE_AT = 12, TYPE_IPV6 = 0x86dd, TYPE_LACP = 0x8809 };
enum { V6_NEXT_AT = 6, V6_BYTES = 40, V6_ADDRESS_BYTES = 16 };
enum { NEXT_HOP_BY_HOP = 0, NEXT_ICMPV6 = 58, ROUTER_ALERT_BYTES = 8, ICMPV6_BYTES = 8 };
enum { ROUTER_SOLICITATION = 133, NEIGHBOUR_SOLICITATION = 135, LISTENER_REPORT = 143 };
enum { ENTRY_GROUP_AT = 4, ENTRY_BYTES = 20 }; /* of a listener report, without sources */

/* Returns whether an ICMPv6 message is a listener report for solicited-node groups alone. */
static bool joins_solicited_groups(const uint8_t *message, uint32_t length)
{
    static const uint8_t prefix[] = {0xff, 0x02, [11] = 0x01, 0xff};
    bool does = length >= ICMPV6_BYTES && message[0] == LISTENER_REPORT;
    for (uint32_t at = ICMPV6_BYTES; at + ENTRY_BYTES <= length; at += ENTRY_BYTES) {
        does &= memcmp(message + at + ENTRY_GROUP_AT, prefix, sizeof prefix) == 0;
    }
    return does;
}

/* Returns whether an ICMPv6 message asks for the link-local address that follows from the MAC. */
static bool solicits_own_address(const uint8_t *message, uint32_t length, const uint8_t *mac)
{
    const uint8_t own[V6_ADDRESS_BYTES] = {0xfe, 0x80, [8] = mac[0] ^ 2, mac[1], mac[2],
                                           0xff, 0xfe, mac[3],           mac[4], mac[5]};
    return length >= ICMPV6_BYTES + sizeof own && message[0] == NEIGHBOUR_SOLICITATION &&
           memcmp(message + ICMPV6_BYTES, own, sizeof own) == 0;
}

/* Returns whether a frame of IPv6 is one of those in G2. */
static bool sets_up_ipv6(const uint8_t *bytes, uint32_t length)
{
    if (length < ETH_HEADER_BYTES + V6_BYTES + ICMPV6_BYTES) {
        return false;
    }

    const uint8_t *packet = bytes + ETH_HEADER_BYTES, *payload = packet + V6_BYTES;
    const uint32_t payload_bytes = length - ETH_HEADER_BYTES - V6_BYTES;
    if (packet[V6_NEXT_AT] == NEXT_HOP_BY_HOP) {
        return payload[0] == NEXT_ICMPV6 &&
               joins_solicited_groups(payload + ROUTER_ALERT_BYTES,
                                      payload_bytes - ROUTER_ALERT_BYTES);
    }
    return packet[V6_NEXT_AT] == NEXT_ICMPV6 &&
           (payload[0] == ROUTER_SOLICITATION ||
            solicits_own_address(payload, payload_bytes, bytes + SOURCE_AT));
}

struct frame *frame_of_guest(struct net *net, const uint8_t *bytes, uint32_t length)
{
    const uint16_t type = length >= ETH_HEADER_BYTES ? get_be16(bytes + TYPE_AT) : 0;
    if (type == TYPE_LACP || (type == TYPE_IPV6 && !net->has_ipv6 && sets_up_ipv6(bytes, length))) {
        return NULL;
    }
    net->has_ipv6 |= type == TYPE_IPV6;

    struct frame *frame = frame_new(net->frames);
    if (frame_parse(net, bytes, length, frame) != FRAME_OK &&
        !frame_wrap(net, bytes, length, frame)) {
        net_free_frame(net, frame);
        return NULL;
    }
    return frame;
}
