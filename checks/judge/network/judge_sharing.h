/* checks/judge/network/judge_sharing.h - what the judge knows of how NICs were shared, and of teams. */
#ifndef ORRERY_CHECKS_JUDGE_SHARING_H
#define ORRERY_CHECKS_JUDGE_SHARING_H

#include "checks/judge/judge.h"
#include "nic/link/qos.h"

/* The totals of one traffic class, over the periods in which it competed with another class or
 * was limited by a maximum. */
struct judge_share {
    uint64_t bytes, all_bytes, maximum_bps;
    sim_time time_ns, capped_ns;
};

struct judge_sharing {
    int64_t rate_bps;
    struct judge_share classes[QOS_CLASSES];
    /* How often the link's team moved its traffic to other members, and the time of the first
     * such failover. */
    uint64_t failovers;
    sim_time first_failover;
};

/* Returns how a link was shared in the direction from the machine to the switch. */
const struct judge_sharing *judge_sharing(const struct judge *judge, uint32_t link);

#endif
