/* nic/link/egress_meter.h - measures each traffic class's share of a scheduled link.
 *
 * At the end of each period in which traffic had to wait, it writes a NET_EGRESS_SHARED record for
 * every class that sent or waited. It has no influence on the scheduler. */
#ifndef ORRERY_NIC_EGRESS_METER_H
#define ORRERY_NIC_EGRESS_METER_H

#include "nic/link/link.h"
#include "nic/link/qos.h"

struct egress_meter {
    struct net *net;
    const struct link *link;
    uint32_t event;
    bool in_period;
    /* A period counts only the time in which the link is scheduled. */
    sim_time counted_ns, counts_since;
    struct egress_usage {
        uint64_t bytes, maximum_bps;
        uint32_t waiting; /* The number of frames and connections that wait. */
        sim_time backlog_ns, backlog_since;
        sim_time capped_ns, capped_until;
    } classes[QOS_CLASSES];
};

void egress_meter_init(struct egress_meter *meter, struct net *net, const struct link *link);
/* Ends the running period now. */
void egress_meter_flush(struct egress_meter *meter);
void egress_meter_close(struct egress_meter *meter);
/* Notes that a frame or a connection starts waiting (`waits`) or stops waiting. */
void egress_meter_wait(struct egress_meter *meter, enum qos_class traffic, bool waits);
void egress_meter_sent(struct egress_meter *meter, enum qos_class traffic, uint64_t bytes);
/* Notes that the maximum rate of `cap` holds the class back from now on. */
void egress_meter_capped(struct egress_meter *meter, enum qos_class traffic,
                         const struct fair_queue *cap);
/* Stops counting time as of `since`, when the link ceased to be scheduled. */
void egress_meter_pause(struct egress_meter *meter, sim_time since);

#endif
