/* cluster/orders/orders_settings.c - orders that change a VM's preferred owners or memory limits (O13). */
#include "cluster/groups/groups_orders.h"
#include "cluster/orders/orders_parts.h"
#include "cluster/vms/vms.h"

static const char *vm_name(const struct job *job)
{
    RT_ASSERT(job->orders->rt, job->order.kind == ORDER_SETTINGS);
    return job->orders->settings->vms[job->order.vm].name;
}

const char *job_refuse_settings(const struct job *job)
{
    return groups_check_change(job->orders->with.groups, vm_name(job), &job->order.settings);
}

bool job_commit_settings(struct job *job, const struct db_change with[2])
{
    struct orders *orders = job->orders;
    RT_ASSERT(orders->rt, job->order.in_cluster && !job->is_taken); /* O13 */
    return orders_note_commit(orders, groups_commit_change(orders->with.groups, vm_name(job),
                                                           &job->order.settings, with,
                                                           rt_now(orders->rt) + ORDERS_COMMIT_NS));
}

void job_change_settings(struct job *job)
{
    if (job->order.in_cluster) {
        job_move_and_conclude(job);
        return;
    }
    const char *why = NULL;
    RT_ASSERT(job->orders->rt, !job->order.settings.sets_preferred);
    enum rt_error err = vms_change_limits(vms_find(job->orders->with.vms, vm_name(job)),
                                          &job->order.settings.limits, &why);
    if (err == RT_OK) {
        job_end_here(job, OUTCOME_SUCCEEDED, "");
    } else {
        job_end_here(job, err == RT_REFUSED ? OUTCOME_REFUSED : OUTCOME_IN_DOUBT, why);
    }
}
