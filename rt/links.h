/* rt/links.h - the carrier state of a node's own NICs. */
#ifndef ORRERY_RT_LINKS_H
#define ORRERY_RT_LINKS_H

#include "rt/rt.h"

/* Returns whether the node has NICs and none of them has a carrier. */
static inline bool rt_has_lost_all_links(struct rt *rt)
{
    struct rt_nic_info nic;
    uint32_t count = 0;
    for (; rt_nic_info(rt, count, &nic) == RT_OK; count++) {
        if (nic.up) {
            return false;
        }
    }
    return count > 0;
}

#endif
