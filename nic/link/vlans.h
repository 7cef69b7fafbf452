/* nic/link/vlans.h - which stations are confined to a VLAN.
 *
 * A listed station is connected to an access port. All other stations are on trunks, and belong
 * to every VLAN. Two listed stations receive each other's frames, including broadcasts, only if
 * they are in the same VLAN. */
#ifndef ORRERY_NIC_VLANS_H
#define ORRERY_NIC_VLANS_H

#include "nic/frame.h"

struct vlan_station {
    struct mac mac;
    uint16_t vlan; /* 0 is the untagged VLAN. */
};

struct vlans {
    struct vlan_station *stations;
    uint32_t count;
};

/* Sorts the stations by MAC. Call it before vlans_separate. */
void vlans_sort(struct vlans *vlans);
/* Returns whether both stations are listed and are in different VLANs. */
bool vlans_separate(const struct vlans *vlans, struct mac a, struct mac b);

#endif
