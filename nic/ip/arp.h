/* nic/ip/arp.h - what ARP says in the records of nic/net_records.h. */
#ifndef ORRERY_NIC_IP_ARP_H
#define ORRERY_NIC_IP_ARP_H

/* The text of NET_FRAME_LOST for a frame that has waited in vain for its neighbour's address. */
#define ARP_UNRESOLVED_TEXT "arp"

#endif
