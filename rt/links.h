/* rt/links.h - what a node can tell of its own cables. */
#ifndef ORRERY_RT_LINKS_H
#define ORRERY_RT_LINKS_H

#include "rt/rt.h"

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
