/* cluster/orders/orders_members.c - orders that evict a member, or let one join (O11).
 *
 * The transaction that takes such an order also changes the member's entry. The rest is the leader's
 * ordinary work, so the order only waits for it. */
#include "cluster/orders/orders_parts.h"

#include "cluster/members/belonging.h"
#include "cluster/members/spare.h"
#include "rt/reason.h"

static uint32_t member_of(const struct job *job)
{
    return orders_member_of(job->orders, job->order.host);
}

const char *job_refuse_eviction(const struct job *job)
{
    struct members *members = job->orders->with.members;
    if (!members_has(members, member_of(job))) {
        return REASON(WRONG_STATE, "it is not a member");
    }
    return members_has_last_vote(members, member_of(job))
               ? REASON(NO_REDUNDANCY, "it has the last vote")
               : NULL;
}

bool job_commit_belonging(struct job *job, const struct db_change with[2])
{
    struct orders *orders = job->orders;
    return orders_note_commit(orders, members_set_belonging(orders->with.members, member_of(job),
                                                            job->order.kind == ORDER_JOIN, with,
                                                            rt_now(orders->rt) + ORDERS_COMMIT_NS));
}

/* Returns whether this node reports the order's result. Normally the member that took the order
 * does, because the order's sender will rely on that member's view. The leader does if that
 * member is lost or late. */
static bool tells_result(const struct job *job)
{
    const struct members_status status = orders_status(job->orders);
    uint32_t finisher = job->order.finisher;
    return job_member_lives(job, finisher) && orders_member(job->orders, finisher).in_view &&
                   !job_is_late(job)
               ? finisher == status.self
               : status.leads;
}

void job_await_belonging(struct job *job)
{
    struct members *members = job->orders->with.members;
    bool joins = job->order.kind == ORDER_JOIN;
    while (job_read_with_lease(job)) {
        bool is_replaced = members_has(members, member_of(job)) != joins;
        bool is_done = is_replaced ? !joins : members_has_settled(members, member_of(job));
        if (!tells_result(job) || !(is_done || is_replaced || job_is_late(job))) {
            job_idle(job);
        } else if (is_done) {
            job_end_in_cluster(job, OUTCOME_SUCCEEDED, "");
        } else if (is_replaced) {
            job_end_in_cluster(job, OUTCOME_FAILED, REASON(OVERTAKEN, "it was evicted again"));
        } else {
            job_end_in_cluster(
                job, OUTCOME_FAILED,
                joins
                    ? REASON(NODE_DOWN, "it did not answer; it is a member, and joins when it does")
                    : REASON(NOT_FENCED, "it is no longer a member, but could not be fenced"));
        }
    }
}
