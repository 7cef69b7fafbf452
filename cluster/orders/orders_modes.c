/* cluster/orders/orders_modes.c - redirected access and maintenance of a shared volume (O14).
 *
 *     taken ──► the mode is set ──► its time passes ──► the mode is turned off ──► ended
 *
 * The finisher makes the steps, and any member does once that is lost or late. A step depends on the
 * version of the volume's entry, so one that comes late changes nothing. */
#include "cluster/orders/orders_parts.h"

#include "rt/basics.h"

#define LATE_NS     RT_S
#define LATE_END_NS (RT_S / 20) /* a timed mode ends on time without its finisher too */

static rt_time age_of(const struct job *job)
{
    return rt_uptime(job->orders->rt) - job->known_since;
}

void job_plan_mode(struct job *job)
{
    struct mode_order *mode = &job->order.mode;
    RT_ASSERT(job->orders->rt, !mode->is_set);
    job_note_members(job);
    mode->ends_at = rt_wall_clock(job->orders->rt) + mode->for_ns - age_of(job);
}

/* Returns whether a later order without a duration has overridden this order. */
static bool is_replaced(const struct job *job)
{
    struct stored_order lasting = job->order;
    lasting.mode.for_ns = 0;
    return orders_last_id(job->orders, &lasting) > job->order.id;
}

/* Returns when a timed order ends. The id of an order is the administrator's time, so the ends
 * of different orders can be compared. */
static uint64_t end_of(const struct job *job)
{
    RT_ASSERT(job->orders->rt, job->order.mode.for_ns > 0);
    return job->order.id + (uint64_t)job->order.mode.for_ns;
}

/* Returns whether another timed order, accepted and not replaced, keeps the same volume in the same
 * mode for longer. */
static bool is_outlasted(const struct job *job)
{
    const struct mode_order *mode = &job->order.mode;
    for (const struct job *other = job->orders->jobs; other != NULL; other = other->next) {
        const struct mode_order *its = &other->order.mode;
        if (other->order.kind == ORDER_MODE && other->is_taken && its->for_ns > 0 &&
            its->volume == mode->volume && its->mode == mode->mode && end_of(other) > end_of(job) &&
            !is_replaced(other)) {
            return true;
        }
    }
    return false;
}

/* Turns the volume's mode on or off, unless the order was overridden. Returns false if the
 * commit failed, and the order has to be read again. */
RT_BLOCKS static bool turn(const struct job *job, bool on)
{
    const struct orders *orders = job->orders;
    const struct mode_order *mode = &job->order.mode;
    RT_ASSERT(orders->rt, orders->with.volumes != NULL);
    return is_replaced(job) ||
           orders_note_commit(orders, csv_set_mode(orders->with.volumes, mode->volume, mode->mode,
                                                   on, rt_now(orders->rt) + ORDERS_COMMIT_NS));
}

/* Returns the time until a timed mode ends. A member that has booted since the order was taken
 * has only the wall clock to go by. */
static rt_time time_left(const struct job *job)
{
    const struct mode_order *mode = &job->order.mode;
    rt_time counted = mode->for_ns - age_of(job);
    rt_time by_clock = mode->ends_at - rt_wall_clock(job->orders->rt);
    bool has_counted = job_member_lives(job, orders_status(job->orders).self) || job->has_planned;
    return has_counted || counted < by_clock ? counted : by_clock;
}

/* For how long this member has nothing to do. */
static rt_time time_to_next_step(const struct job *job)
{
    bool is_finisher = job->order.finisher == orders_status(job->orders).self;
    rt_time due = job->order.mode.is_set ? time_left(job) : -age_of(job);
    if (job->orders->with.volumes == NULL) {
        return RT_S;
    }
    return is_finisher || !job_member_lives(job, job->order.finisher)
               ? due
               : due + (job->order.mode.is_set ? LATE_END_NS : LATE_NS);
}

void job_set_mode(struct job *job)
{
    struct mode_order *mode = &job->order.mode;
    RT_ASSERT(job->orders->rt, job->order.in_cluster && job->is_taken); /* O14 */
    while (job_read_with_lease(job)) {
        rt_time wait = time_to_next_step(job);
        if (wait > 0) {
            orders_wait(job->orders, rt_now(job->orders->rt) + (wait < RT_S ? wait : RT_S));
        } else if (mode->for_ns > 0 && !mode->is_set && time_left(job) > 0) {
            mode->is_set = turn(job, true);
            if (mode->is_set) {
                (void)job_write(job);
            }
        } else if (mode->for_ns > 0 ? is_outlasted(job) || turn(job, false)
                                    : turn(job, mode->enables)) {
            RT_SOMETIMES(!job->has_planned, "another member ends the order for a volume's mode");
            job_end_in_cluster(job, OUTCOME_SUCCEEDED, "");
        }
    }
}
