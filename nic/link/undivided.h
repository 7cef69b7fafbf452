/* nic/link/undivided.h - the frames that keep the real speed of a link in a scaled run.
 *
 * A scaled run divides the rate of each link by the scale, which suits migrations, replicas and
 * guest traffic. Storage requests, cluster messages and ARP keep their size, so they need the
 * real, undivided rate.
 *
 *  U1. Undivided frames bypass the scheduler and the link's queue, in a separate unbounded FIFO.
 *      Faults affect them like other frames.
 *  U2. The data of a weighted request reserves time on the link (sim/kernel/weights.h). While
 *      divided traffic also keeps the link busy, the request gets only its share.
 *  U3. The link time that weighted requests use during such contention is deducted from the rate
 *      of the divided traffic within a second.
 *  U4. Except for ARP, undivided frames enter the run hash as a sum, as bulk frames do, so no
 *      train has to be brought up to date for them. */
#ifndef ORRERY_NIC_UNDIVIDED_H
#define ORRERY_NIC_UNDIVIDED_H

#include "nic/link/link.h"
#include "nic/link/qos.h"

struct undivided {
    struct link *link;
    struct frame *first, *last;
    sim_time busy_until, booked_ns;
    uint32_t arrival_event, repay_event;
    uint64_t rate_bps;               /* The divided rate, before the deduction of U3. */
    const struct qos_policy *policy; /* The policy of the link's scheduler, or NULL. */
    sim_time owed_ns;                /* The link time that is still to be deducted (U3). */
    /* The largest and the current deduction (U3), in thousandths of the rate. */
    uint32_t share, taken;
    /* Until then the link counts as scheduled, because full undivided segments were sent. */
    sim_time contends_until;
    sim_time looked_at, looked_busy_ns;
    uint32_t rivalry; /* The link's recent utilization by divided traffic, in thousandths. */
    uint64_t uncounted_bytes[FRAME_TRAFFICS];
    struct calendar wire, maximum;
};

/* Returns whether, in a scaled run, the frame can travel without bringing trains up to date
 * (U4). */
static inline bool frame_passes_trains(const struct frame *frame)
{
    return frame->undivided || frame->traffic == FRAME_OF_CLUSTER;
}
static inline bool frame_is_undivided(const struct frame *frame)
{
    return frame_passes_trains(frame) || frame->ether_type != ETHER_IPV4;
}

struct undivided *undivided_new(struct link *link);
/* Frees the lane and its frames in flight, without recording them as lost. */
void undivided_free(struct undivided *lane);
/* Sends a frame at the real rate. The link must be up, and must already have counted the frame
 * as sent. */
void undivided_send(struct undivided *lane, struct frame *frame);
/* Returns how much a delivered frame, undivided or not, adds to the link's byte count. Reports
 * multiply that count by the scale. */
uint64_t undivided_count(struct undivided *lane, const struct frame *frame);
/* Removes the frames whose last bit has not been sent by `sent_by`, and returns them as a list. */
struct frame *undivided_cut(struct undivided *lane, sim_time sent_by);

#endif
