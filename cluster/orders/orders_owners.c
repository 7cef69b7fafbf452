/* cluster/orders/orders_owners.c - orders that give a VM of a cluster another owner (O10).
 *
 * The order's host is the VM's owner when the order is taken, and gives the VM away. Every
 * member has a job for the order, so the VM's next owner can report the result. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define LOOK_NS     (RT_S / 100)
#define HOPELESS_NS (20 * RT_S) /* a grace period, as other VMs may yet make room or start */

static const char *vm_name(const struct job *job)
{
    return job->orders->settings->vms[job->order.vm].name;
}

static struct group_info group_of(const struct job *job)
{
    struct group_info info = {.owner = MEMBER_NONE};
    (void)groups_info(job->orders->with.groups, vm_name(job), &info);
    return info;
}

static const char *name_of(const struct job *job, uint32_t member)
{
    return orders_member(job->orders, member).name;
}

void job_plan_hand_over(struct job *job)
{
    const struct group_info group = group_of(job);
    if (group.owner != MEMBER_NONE) {
        job->order.host = job->orders->settings->members[group.owner];
    }
    job_note_members(job);
    job->order.finisher = orders_member_of(job->orders, job->order.host);
    job->order.hand_over.epoch = group.epoch;
}

/* On the order's host, gives the VM away, or returns false with the reason in `why`. A migration
 * has ended when this returns, but a failover has only begun. */
RT_BLOCKS static bool give_away(const struct job *job, char why[PLACEMENT_WHY_BYTES])
{
    const struct stored_order *order = &job->order;
    struct groups *groups = job->orders->with.groups;
    if (order->kind == ORDER_MOVE_VM) {
        return groups_migrate(groups, vm_name(job), why);
    }
    format_text(why, PLACEMENT_WHY_BYTES, REASON(WRONG_STATE, "the VM is on that node"));
    return order->hand_over.to != order->host &&
           groups_move(groups, vm_name(job), orders_member_of(job->orders, order->hand_over.to),
                       why);
}

/* Returns whether this node owns the VM in a later epoch than the order's, and runs it if it
 * should run. */
static bool has_arrived(const struct job *job)
{
    const struct orders_services *with = &job->orders->with;
    const struct group_info group = group_of(job);
    return group.epoch != job->order.hand_over.epoch && groups_owns(with->groups, vm_name(job)) &&
           (!group.online || vms_state(vms_find(with->vms, vm_name(job))) == VMS_RUNNING);
}

/* Returns whether this node is the VM's first owner and joined only after the order was taken.
 * Such an owner keeps the VM's epoch. */
static bool has_joined_late(const struct job *job)
{
    return !job_member_lives(job, job->order.finisher) &&
           group_of(job).epoch == job->order.hand_over.epoch &&
           groups_owns(job->orders->with.groups, vm_name(job));
}

/* Returns whether this node has the VM, but the VM waits for another VM that nobody starts.
 * `why` then names that VM. */
static bool waits_in_vain(const struct job *job, char why[PLACEMENT_WHY_BYTES])
{
    const struct orders_services *with = &job->orders->with;
    bool waits = rt_now(job->orders->rt) - job->changed_at >= HOPELESS_NS &&
                 group_of(job).epoch != job->order.hand_over.epoch &&
                 groups_owns(with->groups, vm_name(job)) &&
                 vms_is_off(vms_find(with->vms, vm_name(job)));
    const char *needed = waits ? groups_needed_off(with->groups, vm_name(job)) : NULL;
    if (needed != NULL) {
        format_text(why, PLACEMENT_WHY_BYTES,
                    REASON(DEPENDENCY, "the VM starts only after %s, which is off"), needed);
    }
    return needed != NULL;
}

/* On the VM's next owner, ends the order. The order has failed if its host was lost or the VM
 * went to the wrong node. */
RT_BLOCKS static void tell_arrival(struct job *job)
{
    const struct stored_order *order = &job->order;
    const struct group_info group = group_of(job);
    uint16_t self = job->orders->settings->self;
    char why[PLACEMENT_WHY_BYTES] = "";
    if (group.lost_owner == order->finisher) {
        RT_REACHED("the next owner fails an order whose node was lost with the VM");
        format_text(why, sizeof why,
                    REASON(NODE_LOST, "the cluster lost %s, and gave the VM to %s"),
                    name_of(job, order->finisher), name_of(job, group.owner));
    } else if (self == order->host ||
               (order->hand_over.to != HOST_NONE && self != order->hand_over.to)) {
        format_text(why, sizeof why, REASON(OVERTAKEN, "the cluster gave it to %s instead"),
                    name_of(job, group.owner));
    }
    job_end_in_cluster(job, why[0] != 0 ? OUTCOME_FAILED : OUTCOME_SUCCEEDED, why);
}

/* Ends an order whose deadline has passed (O9): in doubt if its host may still give the VM away,
 * and otherwise as failed. */
RT_BLOCKS static void tell_lateness(struct job *job)
{
    char why[PLACEMENT_WHY_BYTES];
    if (group_of(job).owner != job->order.finisher || !job_member_lives(job, job->order.finisher)) {
        job_end_in_cluster(job, OUTCOME_FAILED, REASON(STALLED, "the VM did not start"));
    } else {
        job_end_in_cluster(job, OUTCOME_IN_DOUBT,
                           format_text(why, sizeof why,
                                       REASON(STALLED, "%s may still give the VM away"),
                                       name_of(job, job->order.finisher)));
    }
}

/* On the order's host, ends the order after the migration. A VM that is off may still be waiting
 * for its disks, which leaves the order in doubt. */
RT_BLOCKS static void tell_move(struct job *job)
{
    if (group_of(job).owner == job->order.finisher) {
        tell_lateness(job);
    } else {
        job_end_in_cluster(job, OUTCOME_SUCCEEDED, "");
    }
}

/* The host's result counts only if the host has been a member all along: a host that was cut off
 * also sees the VM go. */
void job_hand_over(struct job *job)
{
    struct orders *orders = job->orders;
    bool migrates = job->order.kind == ORDER_MOVE_VM;
    enum { UNTRIED, GIVEN, KEPT } attempt = UNTRIED;
    char why[PLACEMENT_WHY_BYTES];

    while (job_read_with_lease(job)) {
        bool host_lives = job_member_lives(job, job->order.finisher);
        bool is_host = host_lives && job->order.host == orders->settings->self;
        if (is_host && attempt == UNTRIED) {
            attempt = give_away(job, why) ? GIVEN : KEPT;
        } else if (is_host && attempt == KEPT) {
            job_end_in_cluster(job, migrates ? OUTCOME_FAILED : OUTCOME_REFUSED, why);
        } else if (is_host && groups_has_kept(orders->with.groups, vm_name(job), why)) {
            RT_REACHED("an order fails because its host has to keep the VM");
            job_end_in_cluster(job, OUTCOME_FAILED, why);
        } else if (is_host && migrates) {
            tell_move(job);
        } else if (host_lives && migrates) { /* a migration ends by its own time-outs */
            job->changed_at = rt_now(orders->rt);
            job_idle(job);
        } else if (has_arrived(job)) {
            tell_arrival(job);
        } else if (has_joined_late(job)) {
            job_end_in_cluster(job, OUTCOME_FAILED,
                               REASON(NO_QUORUM, "its node had yet to join the cluster"));
        } else if (waits_in_vain(job, why)) {
            job_end_in_cluster(job, OUTCOME_FAILED, why);
        } else if (orders_status(orders).leads && group_of(job).unplaced_ns >= HOPELESS_NS) {
            job_end_in_cluster(job, OUTCOME_FAILED,
                               REASON(NO_TARGET, "the VM is off, and no node can take it"));
        } else if (orders_status(orders).leads && job_is_late(job)) {
            tell_lateness(job);
        } else {
            orders_wait(orders, rt_now(orders->rt) + LOOK_NS);
        }
    }
}
