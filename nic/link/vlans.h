/* nic/link/vlans.h - which stations are confined to a VLAN.
 *
 * A listed station is connected to an access port. All other stations are on trunks, and belong
 * to every VLAN. Two listed stations receive each other's frames, including broadcasts, only if
 * they are in the same VLAN. Any further MAC that a listed station sends from is in its VLAN too.
 *
 * The list holds every NIC of a VM, in the untagged VLAN unless it has a `vlan`, and every client
 * that has a `vlan`. */
#ifndef ORRERY_NIC_VLANS_H
#define ORRERY_NIC_VLANS_H

#include "nic/frame.h"

#define VLANS_LEARNED_MAX 256U

struct vlan_station {
    struct mac mac;
    uint16_t vlan; /* 0 is the untagged VLAN. */
};

struct vlans {
    struct vlan_station *stations;
    uint32_t count;
    struct vlan_station learned[VLANS_LEARNED_MAX]; /* A ring of the further MACs. */
    uint64_t learned_count;
};

/* Sorts the stations by MAC. Call it before vlans_separate. */
void vlans_sort(struct vlans *vlans);
/* Notes that a station has sent a frame from another MAC than its own. */
void vlans_learn(struct vlans *vlans, struct mac station, struct mac source);
/* Returns whether both stations are listed and are in different VLANs. */
bool vlans_separate(const struct vlans *vlans, struct mac a, struct mac b);

#endif
