/* sim/kernel/weights.h - lets one storage request stand for N, in a run at the scale N.
 *
 * Such a run makes an N-th of the requests. Each passes links, disks and software at their real
 * speed, so it meets no time-out that a real one would not meet. Its load is kept on a second time
 * axis, on which everything after the start of the request takes N times as long:
 *
 *     real        ├link┼disk┤
 *     stretched   ├──── link ────┼──── disk ────┤       booked in the calendar of each
 *                           ├─────── rest ──────┤       its issuer keeps its place meanwhile
 *
 *  W1. A request with an open ticket is weighted: a guest's sample, or a piece of a copy. Any other
 *      is single. It books nothing, and waits for no booking.
 *  W2. Bookings of one calendar do not overlap. What a request waits there, it really waits an N-th of.
 *  W3. A long wait outside of all resources is an outage, and is not stretched. After a second of
 *      such waits the request is single.
 *  W4. A ticket follows the work, through spawns, signals, streams and disks. No message holds it.
 *      Requests that overlap may get each other's tickets, which moves a booking and loses none.
 *  W5. A fault that slows a disk for a while slows none of the requests after it. So what a ticket
 *      that has met it books and rests is cut off at the next end of such a fault. */
#ifndef ORRERY_SIM_WEIGHTS_H
#define ORRERY_SIM_WEIGHTS_H

#include "sim/kernel/kernel.h"

/* 0 is never open. */
struct ticket {
    uint16_t v;
};

/* When a resource is taken, in stretched time. Start with {0}. */
#define CALENDAR_SPANS 48U
struct calendar {
    uint32_t count;
    struct calendar_span {
        sim_time from, until;
    } spans[CALENDAR_SPANS + 1];
};

/* Makes the run a scaled one. Precedes all parts of its world, and is closed after them. */
void weights_open(struct sim *sim, uint32_t scale);
void weights_close(struct sim *sim);
/* NULL at full size. */
static inline struct weights *weights_of(const struct sim *sim)
{
    return ((const struct sim_clock *)(const void *)sim)->weights;
}
uint32_t weights_scale(const struct weights *weights);
/* The run is calm from half a minute after its start, and after each disturbance. */
void weights_disturb(struct weights *weights);
bool weights_are_calm(const struct weights *weights);
/* A fault or an order begins. */
void weights_strike(struct weights *weights);
sim_time weights_since_struck(const struct weights *weights);
/* W5 */
void weights_expect_relief(struct weights *weights, sim_time at);

/* What a single request adds to a count that reports multiply by N. `rest` starts at 0. */
uint64_t weights_count_once(const struct weights *weights, uint64_t *rest, uint64_t amount);

/* ---- for issuers ---- */

struct ticket_bill {
    sim_time rest_ns;
    sim_time queued_ns; /* its longest wait in a calendar, in real time */
    sim_time locked_ns; /* the part of its rest that it owes to locks */
    bool saturated;     /* it met a resource that had long been busy without a break */
};
/* Gives 0 while 65,535 are open. */
struct ticket ticket_open(struct weights *weights);
/* Its bytes count N times, but it books nothing and has no rest. */
struct ticket ticket_open_untimed(struct weights *weights);
bool ticket_is_open(const struct weights *weights, struct ticket ticket);
/* So far. */
struct ticket_bill ticket_bill(struct weights *weights, struct ticket ticket);
struct ticket_bill ticket_close(struct weights *weights, struct ticket ticket);

/* ---- for resources; all times are real ---- */

struct booking {
    struct ticket ticket;
    sim_time at, service_ns;
};
/* Returns when the service ends. */
sim_time calendar_book(struct weights *weights, struct calendar *calendar, struct booking booking);
/* How long the booking would wait for its service to begin. */
sim_time calendar_wait(struct weights *weights, const struct calendar *calendar,
                       struct booking booking);
/* For a lock that it has just left. It has not waited, but rests until the lock could have served it. */
void ticket_held_lock(struct weights *weights, struct booking held, sim_time *free_at);
/* The request is within a resource until then (W3). */
void ticket_cover(struct weights *weights, struct ticket ticket, sim_time until);
/* It has met a resource that others, which book nothing, keep busy. */
void ticket_note_saturated(struct weights *weights, struct ticket ticket);
/* W5 */
void ticket_note_slowed(struct weights *weights, struct ticket ticket);
/* It has been within one since it was last covered. */
void ticket_cover_past(struct weights *weights, struct ticket ticket);

#endif
