/* nic/link/undivided.h - the frames that keep the real speed of a link in a scaled run.
 *
 * The scale divides the rate of each link, which suits migrations, replicas and the traffic of guests.
 * Storage requests, the cluster's messages and ARP keep their size, and so need the real rate.
 *
 *  U1. Their frames pass the scheduler and the link's queue, in a FIFO of their own that has no
 *      limit. Faults act on them as on others.
 *  U2. The data of a weighted request books the link (sim/kernel/weights.h). While divided traffic
 *      keeps the link busy too, it gets only its share.
 *  U3. What it has used meanwhile is taken from the rate of the divided traffic, within a second.
 *  U4. But for ARP they enter the run hash as a sum, as bulk frames do, so no train has to be brought
 *      up to date for them. */
#ifndef ORRERY_NIC_UNDIVIDED_H
#define ORRERY_NIC_UNDIVIDED_H

#include "nic/link/link.h"
#include "nic/link/qos.h"

struct undivided {
    struct link *link;
    struct frame *first, *last;
    sim_time busy_until, booked_ns;
    uint32_t arrival_event, repay_event;
    uint64_t rate_bps;               /* divided, before U3 */
    const struct qos_policy *policy; /* of the link's scheduler, or NULL */
    sim_time owed_ns;                /* U3 */
    uint32_t share, taken;           /* in thousandths: what U3 may take, and takes now */
    sim_time contends_until; /* it has lately sent full segments, for which a scheduler steps in */
    sim_time looked_at, looked_busy_ns;
    uint32_t rivalry; /* in thousandths: how busy the divided traffic has lately kept the link */
    uint64_t uncounted_bytes[FRAME_TRAFFICS];
    struct calendar wire, maximum;
};

/* In a scaled run. */
static inline bool frame_passes_trains(const struct frame *frame)
{
    return frame->undivided || frame->traffic == FRAME_OF_CLUSTER;
}
static inline bool frame_is_undivided(const struct frame *frame)
{
    return frame_passes_trains(frame) || frame->ether_type == ETHER_ARP;
}

struct undivided *undivided_new(struct link *link);
/* Frees what is in flight, unrecorded. */
void undivided_free(struct undivided *lane);
/* The link is up, and has counted the frame as sent. */
void undivided_send(struct undivided *lane, struct frame *frame);
/* What any frame that is delivered adds to the link's bytes, which reports multiply. */
uint64_t undivided_count(struct undivided *lane, const struct frame *frame);
/* Takes out the frames whose last bit has not left at that time, and returns them as a list. */
struct frame *undivided_cut(struct undivided *lane, sim_time sent_by);

#endif
