#include "testbed/agents/foreign_frame.h"

#include "nic/frame.h"
#include "rt/wire_bytes.h"

#include <netinet/icmp6.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#define HEAD_BYTES 128U /* All headers that are looked at lie within so many bytes. */

/* Offsets and sizes in the headers of Ethernet, IPv4 and IPv6. */
enum { TYPE_AT = 12, TAG_BYTES = 4, V4_PROTOCOL_AT = 9 };
enum { V6_NEXT_AT = 6, V6_SOURCE_AT = 8, V6_DESTINATION_AT = 24, V6_BYTES = 40 };

enum {
    TYPE_MIN = 0x600,
    TYPE_VLAN = 0x8100,
    TYPE_IPV6 = 0x86dd,
    TYPE_LACP = 0x8809,
    TYPE_LLDP = 0x88cc
};
enum { PROTOCOL_OSPF = 89, PROTOCOL_VRRP = 112 };
enum { PORT_DHCPV6 = 547, PORT_MDNS = 5353, PORT_LLMNR = 5355 };

/* Returns whether an IPv6 packet joins a group, looks for routers, or claims an address or a name. */
static bool is_routine_ipv6(const uint8_t *packet)
{
    const uint8_t *payload = packet + V6_BYTES;
    if (packet[V6_DESTINATION_AT] != UINT8_MAX) { /* It is no multicast. */
        return false;
    }

    switch (packet[V6_NEXT_AT]) {
    case IPPROTO_HOPOPTS:
        return true;
    case IPPROTO_ICMPV6:
        /* A solicitation without a source only checks that the sender's address is free. */
        return payload[0] == ND_ROUTER_SOLICIT || payload[0] == ND_NEIGHBOR_ADVERT ||
               (payload[0] == ND_NEIGHBOR_SOLICIT && get_be16(packet + V6_SOURCE_AT) == 0);
    case IPPROTO_UDP: {
        const uint16_t port = get_be16(payload + 2);
        return port == PORT_DHCPV6 || port == PORT_MDNS || port == PORT_LLMNR;
    }
    default:
        return false;
    }
}

/* A type below TYPE_MIN is a length, as in the frames of a bridge's spanning tree. */
static bool is_routine(uint16_t type, const uint8_t *packet)
{
    return type < TYPE_MIN || type == TYPE_LLDP || (type == TYPE_IPV6 && is_routine_ipv6(packet)) ||
           (type == ETHER_IPV4 && packet[V4_PROTOCOL_AT] == IPPROTO_IGMP);
}

static const char *ipv4_name(uint8_t protocol, char buffer[FOREIGN_FRAME_NAME_BYTES])
{
    static const char *const names[UINT8_MAX + 1] = {
        [IPPROTO_IPIP] = "IPIP",   [IPPROTO_GRE] = "GRE",        [IPPROTO_ESP] = "ESP",
        [IPPROTO_AH] = "AH",       [PROTOCOL_OSPF] = "OSPF",     [PROTOCOL_VRRP] = "VRRP",
        [IPPROTO_SCTP] = "SCTP",   [IP_ICMP] = "irregular-ICMP", [IP_TCP] = "irregular-TCP",
        [IP_UDP] = "irregular-UDP"};
    snprintf(buffer, FOREIGN_FRAME_NAME_BYTES, "IP-protocol-%u", protocol);
    return names[protocol] != NULL ? names[protocol] : buffer;
}

const char *foreign_frame_name(const uint8_t *bytes, uint32_t length,
                               char buffer[FOREIGN_FRAME_NAME_BYTES])
{
    uint8_t head[HEAD_BYTES] = {0};
    memcpy(head, bytes, length < sizeof head ? length : sizeof head);
    const uint16_t type = get_be16(head + TYPE_AT);
    const size_t tag_bytes = type == TYPE_VLAN ? TAG_BYTES : 0;
    if (is_routine(get_be16(head + TYPE_AT + tag_bytes), head + ETH_HEADER_BYTES + tag_bytes)) {
        return NULL;
    }

    switch (type) {
    case ETHER_IPV4:
        return ipv4_name(head[ETH_HEADER_BYTES + V4_PROTOCOL_AT], buffer);
    case TYPE_IPV6:
        return "IPv6";
    case TYPE_VLAN:
        return "VLAN";
    case ETHER_RARP:
        return "RARP";
    case TYPE_LACP:
        return "LACP";
    default:
        snprintf(buffer, FOREIGN_FRAME_NAME_BYTES, "EtherType-%04x", type);
        return buffer;
    }
}
