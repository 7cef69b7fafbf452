/* nic/net_records.h - the kinds of records that the network writes.
 *
 * Each lost frame is recorded, so that every retransmission in a capture can be explained. The
 * record's text gives the reason:
 *
 *     link     down, loss, burst, partition, black-hole, queue, crash
 *     NIC      ring, off, stopped, mtu, crash, hang, reset, unbound, checksum
 *     PC       loss, refused, unanswered, stopped
 *     switch   off, partition, loss, announcement
 *     router   route, mtu
 *     stack    checksum, address, arp, mtu, port, protocol, malformed, overlap, duplicate,
 *              reassembly, reset, refused, unanswered
 *
 * `flow` is the frame's frame_flow. `sequence` is the sequence number of a TCP segment or an
 * ICMP echo, and the IP identification for other frames. */
#ifndef ORRERY_NIC_NET_RECORDS_H
#define ORRERY_NIC_NET_RECORDS_H

#include "rt/record_list.h"
#include "sim/recording/record.h"

/* clang-format off */
#define NET_RECORD_LIST(KIND, FIELD)                                                               \
    KIND(NET_FRAME_LOST, net_frame_lost, "net.frame_lost",                                         \
         FIELD(bytes, BYTES) FIELD(flow, NUMBER) FIELD(sequence, NUMBER) FIELD(payload, BYTES),    \
         "A frame was lost; the text says why.", .text = "reason")                                 \
    KIND(NET_LINK_STATE, net_link_state, "net.link_state",                                         \
         FIELD(up, FLAG) FIELD(rate_bps, BPS) FIELD(delay_ns, NS),                                 \
         "One direction of a link went up or down, or got another rate or delay.")                 \
    KIND(NET_ARP_ANNOUNCE, net_arp_announce, "net.arp_announce",                                   \
         FIELD(address, IP4) FIELD(mac, MAC) FIELD(number, COUNT),                                 \
         "A gratuitous ARP told the network where an address is now.")                             \
    KIND(NET_ARP_CLAIMED, net_arp_claimed, "net.arp_claimed",                                      \
         FIELD(address, IP4) FIELD(mac, MAC),                                                      \
         "A machine answered for the address of another, or announced it: a fault makes it do "    \
         "so.")                                                                                    \
    KIND(NET_SWITCH_LEARNED, net_switch_learned, "net.switch_learned",                             \
         FIELD(mac, MAC) FIELD(old_port, NUMBER) FIELD(new_port, NUMBER),                          \
         "A switch saw a MAC at another port than before.")                                        \
    KIND(NET_TCP_OPENED, net_tcp_opened, "net.tcp_opened",                                         \
         FIELD(flow, NUMBER) FIELD(local_address, NUMBER) FIELD(local_port, NUMBER)                \
         FIELD(peer_address, IP4) FIELD(peer_port, NUMBER),                                        \
         "One end of a TCP connection is established.")                                            \
    KIND(NET_TCP_CLOSED, net_tcp_closed, "net.tcp_closed",                                         \
         FIELD(flow, NUMBER) FIELD(sent_bytes, BYTES) FIELD(received_bytes, BYTES)                 \
         FIELD(retransmitted_segments, COUNT) FIELD(timeouts, COUNT),                              \
         "One end of a TCP connection is gone; the text says why.", .text = "why")                 \
    KIND(NET_TCP_TIMEOUT, net_tcp_timeout, "net.tcp_timeout",                                      \
         FIELD(flow, NUMBER) FIELD(sequence, NUMBER) FIELD(rto_ns, NS) FIELD(backoff, COUNT),      \
         "A retransmission time-out of TCP expired.")                                              \
    KIND(NET_TCP_RECOVERY, net_tcp_recovery, "net.tcp_recovery",                                   \
         FIELD(flow, NUMBER) FIELD(sequence, NUMBER) FIELD(recover, NUMBER)                        \
         FIELD(cwnd_bytes, BYTES),                                                                 \
         "TCP noticed a loss by duplicate acknowledgments and entered fast recovery.")             \
    KIND(NET_TCP_WINDOW_CLOSED, net_tcp_window_closed, "net.tcp_window_closed",                    \
         FIELD(flow, NUMBER),                                                                      \
         "The peer of a TCP connection closed its receive window.")                                \
    KIND(NET_ICMP_SENT, net_icmp_sent, "net.icmp_sent",                                            \
         FIELD(destination, IP4) FIELD(identifier, NUMBER) FIELD(sequence, NUMBER),                \
         "An ICMP echo request was sent.")                                                         \
    KIND(NET_ICMP_REPLY, net_icmp_reply, "net.icmp_reply",                                         \
         FIELD(source, IP4) FIELD(identifier, NUMBER) FIELD(sequence, NUMBER) FIELD(rtt_ns, NS),   \
         "An ICMP echo reply came back.")                                                          \
    KIND(NET_FRAME_CHANGED, net_frame_changed, "net.frame_changed",                                \
         FIELD(bytes, BYTES) FIELD(flow, NUMBER) FIELD(sequence, NUMBER) FIELD(payload, BYTES),    \
         "A fault changed, duplicated or delayed a frame; the text says which.", .text = "what")   \
    KIND(NET_STREAM_CHECKED, net_stream_checked, "net.stream_checked",                             \
         FIELD(flow, NUMBER) FIELD(bytes, BYTES) FIELD(ok, FLAG),                                  \
         "What came out of a TCP stream was compared with what went into it.")                     \
    KIND(NET_EGRESS_SHARED, net_egress_shared, "net.egress_shared",                                \
         FIELD(bytes, BYTES) FIELD(all_bytes, BYTES) FIELD(period_ns, NS) FIELD(waited_ns, NS)     \
         FIELD(capped_ns, NS) FIELD(maximum_bps, BPS),                                             \
         "What a class of traffic sent on a link, in a period in which traffic had to wait.",      \
         .text = "class")                                                                          \
    KIND(NET_TEAM_MEMBER, net_team_member, "net.team_member",                                      \
         FIELD(usable, FLAG) FIELD(usable_members, COUNT),                                         \
         "A team of NICs noticed that the link of a member is down, or up again.")                 \
    KIND(NET_LINE_NOTICED, net_line_noticed, "net.line_noticed", FIELD(usable, FLAG),              \
         "The routers noticed that a line is down, or up again, and chose their routes anew.")     \
    KIND(NET_LINK_WAS_BUSY, net_link_was_busy, "net.link_was_busy",                                \
         FIELD(lasted, NS) FIELD(ended_ago, NS),                                                   \
         "One direction of a link carried three quarters of its rate, or more.", .detail = true)     \
    KIND(NET_WAY_CUT, net_way_cut, "net.way_cut",                                                  \
         FIELD(client, ORIGIN) FIELD(network, ORIGIN) FIELD(cut, FLAG) FIELD(open, COUNT)          \
         FIELD(ago, NS),                                                                           \
         "The way from a client to a VM on one network was cut or restored so long `ago`, and "    \
         "so many ways to the VM are `open`.", .detail = true)
/* clang-format on */

enum net_record { RECORD_CONSTANTS(NET_RECORD_LIST) NET_RECORD_KINDS };
RECORD_STRUCTS(NET_RECORD_LIST)
extern const struct record_kind net_record_kinds[NET_RECORD_KINDS];

/* The texts of NET_FRAME_LOST for a machine without power. */
#define NET_LOST_IN_CRASH  "crash"
#define NET_LOST_WHILE_OFF "off"
/* The text of NET_FRAME_LOST for a frame that is dropped because a queue is full. */
#define NET_LOST_IN_QUEUE "queue"

#endif
