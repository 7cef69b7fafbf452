/* cluster/orders/orders_retries.c - moves the VMs that the plan of a drain has left on a member.
 *
 * They go by the cluster's own policy, unless the drain has a time limit. Then each further migration
 * has that limit and the drain's settings, and no target is tried twice. */
#include "cluster/orders/orders_parts.h"

#include "cluster/groups/groups_orders.h"
#include "cluster/migration/migration_run.h"

#include <string.h>

static uint32_t number_of(const struct job *job, const char *vm)
{
    const struct orders_settings *settings = job->orders->settings;
    uint32_t number = 0;
    while (number < settings->vm_count && strcmp(settings->vms[number].name, vm) != 0) {
        number++;
    }
    return number;
}

/* Fills in the drain's migration of a VM to `host`. Returns whether there is one with a time limit. */
static bool describe_limited(const struct job *job, uint32_t vm, uint16_t host,
                             struct migration_order *out)
{
    const struct orders_services *with = &job->orders->with;
    return vm < job->orders->settings->vm_count &&
           with->describe(with->context, job->order.first_request + vm, host, out) == NULL &&
           out->time_limit_ns > 0;
}

static member_set tried(void *context, const char *vm)
{
    const struct job *job = context;
    const uint32_t number = number_of(job, vm);
    struct migration_order limited;
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        const struct order_move *move = &job->order.moves[i];
        if (move->vm == number && move->state == MOVE_OVER &&
            describe_limited(job, number, move->target, &limited)) {
            return member_set_of(orders_member_of(job->orders, move->target));
        }
    }
    return 0;
}

static void amend(void *context, uint32_t member, struct migration_order *order)
{
    const struct job *job = context;
    struct migration_order limited;
    if (describe_limited(job, number_of(job, order->vm), job->orders->settings->members[member],
                         &limited)) {
        RT_REACHED("a drain with a time limit tries another target");
        order->time_limit_ns = limited.time_limit_ns;
        order->policy = limited.policy;
        order->compress_workers = limited.compress_workers;
        order->compresses_as_node = limited.compresses_as_node;
        order->quick |= limited.quick;
        order->target = limited.target;
        if (migration_policy_has_post_copy(&order->policy)) {
            order->self = limited.self;
        }
    }
}

void job_evacuate(struct job *job)
{
    const struct evacuation_terms terms = {.tried = tried, .amend = amend, .context = job};
    (void)groups_evacuate(job->orders->with.groups, job->order.excluded, &terms);
}
