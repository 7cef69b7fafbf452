/* nic/link/vlans.c - looks up the VLANs of stations. */
#include "nic/link/vlans.h"

#include <stdlib.h>

static int compare(const void *first, const void *second)
{
    uint64_t a = ((const struct vlan_station *)first)->mac.v;
    uint64_t b = ((const struct vlan_station *)second)->mac.v;
    return (a > b) - (a < b);
}

void vlans_sort(struct vlans *vlans)
{
    qsort(vlans->stations, vlans->count, sizeof *vlans->stations, compare);
}

static const struct vlan_station *find(const struct vlans *vlans, struct mac mac)
{
    const struct vlan_station wanted = {.mac = mac};
    return bsearch(&wanted, vlans->stations, vlans->count, sizeof wanted, compare);
}

/* Returns the index of a MAC in `learned`, or SIM_NONE. */
static uint32_t find_learned(const struct vlans *vlans, struct mac mac)
{
    for (uint32_t i = 0; i < vlans->learned_count && i < VLANS_LEARNED_MAX; i++) {
        if (mac_same(vlans->learned[i].mac, mac)) {
            return i;
        }
    }
    return SIM_NONE;
}

void vlans_learn(struct vlans *vlans, struct mac station, struct mac source)
{
    const struct vlan_station *sender = find(vlans, station);
    if (sender == NULL) {
        return;
    }
    const uint32_t known = find_learned(vlans, source);
    const uint64_t index = known != SIM_NONE ? known : vlans->learned_count++ % VLANS_LEARNED_MAX;
    vlans->learned[index] = (struct vlan_station){source, sender->vlan};
}

static const struct vlan_station *find_source(const struct vlans *vlans, struct mac mac)
{
    const struct vlan_station *listed = find(vlans, mac);
    const uint32_t index = listed == NULL ? find_learned(vlans, mac) : SIM_NONE;
    return index != SIM_NONE ? &vlans->learned[index] : listed;
}

bool vlans_separate(const struct vlans *vlans, struct mac a, struct mac b)
{
    const struct vlan_station *first = find(vlans, a);
    const struct vlan_station *second = first != NULL ? find_source(vlans, b) : NULL;
    return second != NULL && first->vlan != second->vlan;
}
