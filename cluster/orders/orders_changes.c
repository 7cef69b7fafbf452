/* cluster/orders/orders_changes.c - orders that change the disks or the snapshots of a VM (O7).
 *
 * Every member has a job for such an order, and a lone host has one again after it boots. The job
 * waits until its node has the VM, and no operation there is at work on the order. */
#include "cluster/orders/orders_parts.h"

#include "cluster/disks/disk_orders.h"
#include "cluster/groups/groups.h"
#include "cluster/snapshots/snapshots.h"
#include "rt/basics.h"
#include "rt/reason.h"

#include <string.h>

#define ID_OF_REQUEST_0 (UINT64_C(1) << 62) /* above the ids of orders about hosts */
#define TAKE_NS         (60 * RT_S)

static const char *const rests[COMMIT_RESTS] = {
    [REST_NONE] = "",
    [REST_MERGE] = REASON(
        INTERRUPTED, "the snapshot is gone, but the order was interrupted before the merge ended"),
    [REST_MEMORY] = (REASON(
        INTERRUPTED, "the disks are those of the snapshot, but the order was interrupted before "
                     "the VM ran on from its memory")),
    [REST_BOOT] = REASON(
        INTERRUPTED, "the disks are ready, but the order was interrupted before the VM had booted"),
};

static const char *vm_name(const struct job *job)
{
    return job->orders->settings->vms[job->order.vm].name;
}

/* ---- on the node that has the VM next ---- */

/* Records whether an interrupted change has taken effect, judging by its subject's present
 * `digest`. */
static void settle(struct job *job, uint32_t digest)
{
    const struct stored_change *change = &job->order.change;
    const char *why = digest == change->digest
                          ? rests[change->rest]
                          : REASON(INTERRUPTED, "it was interrupted before it took effect");
    RT_SOMETIMES(digest == change->digest, "an order is found to have outlived its node");
    rt_record(job->orders->rt, &orders_record_kinds[ORDERS_SETTLED],
              RECORD_VALUES(order_settled, .request = (int64_t)job->order.first_request,
                            .failed = why[0] != 0, .cause = reason_cause(why)),
              why);
    job->has_result = true;
    orders_notify(job->orders);
}

RT_BLOCKS static void try_to_settle(struct job *job)
{
    const struct orders_services *with = &job->orders->with;
    const struct vms_vm *vm = vms_find(with->vms, vm_name(job));
    uint32_t digest = 0;
    bool is_known = vm != NULL && vms_owns(vm) &&
                    (job->order.change.subject == COMMIT_LAYOUT
                         ? disks_digest(with->storage, vm_name(job), &digest)
                         : snapshots_digest(with->snapshots, vm_name(job), &digest));
    if (is_known && !job->has_result && vms_owns(vm)) {
        settle(job, digest);
    }
}

void job_follow_change(struct job *job)
{
    struct orders *orders = job->orders;
    bool in_cluster = job->order.in_cluster;
    while (job->is_at_work) {
        orders_wait(orders, RT_FOREVER); /* until orders_end_change */
    }
    /* An order whose VM nobody gets again stays stored. Whoever gave it has a deadline. */
    while (!job->has_result && (!in_cluster || job_read(job))) {
        try_to_settle(job);
        if (!job->has_result) {
            orders_wait(orders, rt_now(orders->rt) + ORDERS_RETRY_NS);
        }
    }
    if (in_cluster) {
        job_remove_entry(job);
    }
    while (!job_remove_stored(job)) {
        job_idle(job);
    }
}

/* The stored changes have to go because, after a boot, a lone host treats every VM with a stored
 * change as its own. */
enum rt_error orders_part_with_vm(void *context, const char *vm, rt_time deadline)
{
    struct orders *orders = context;
    (void)deadline;
    if (!orders_recall_store(orders)) {
        return RT_MEDIUM;
    }
    for (struct job *job = orders->jobs; job != NULL; job = job->next) {
        if (job->order.kind == ORDER_VM_CHANGE && job->is_stored && strcmp(vm_name(job), vm) == 0) {
            job->tasks++; /* keeps the job in the list */
            bool is_removed = job_remove_stored(job);
            job->tasks--;
            orders_notify(orders);
            if (!is_removed) {
                return RT_MEDIUM;
            }
        }
    }
    return RT_OK;
}

/* ---- on the node that carries out the change ---- */

/* Settles earlier interrupted changes of the same subject, before this operation alters the
 * digest that reveals their result. */
static void begins(struct commit_point *point, enum commit_subject subject, uint32_t digest)
{
    struct vm_change *change = (struct vm_change *)point;
    change->subject = subject;
    for (struct job *job = change->orders->jobs; job != NULL; job = job->next) {
        if (job->order.kind == ORDER_VM_CHANGE && job->order.vm == change->vm &&
            job->order.change.subject == subject && !job->is_at_work && !job->has_result) {
            settle(job, digest);
        }
    }
}

/* Stores the order in the cluster database. Returns NULL on success, or else the reason. */
RT_BLOCKS static const char *store_in_cluster(const struct vm_change *change)
{
    struct job *job = change->job;
    struct orders *orders = job->orders;
    rt_time deadline = rt_now(orders->rt) + TAKE_NS;
    struct group_info info;
    while (groups_info(orders->with.groups, vm_name(job), &info) &&
           info.owner == orders_status(orders).self) {
        if (job_read(job)) {
            return NULL;
        }
        if (job->version != 0) {
            break; /* another owner has settled it */
        }
        if (rt_now(orders->rt) >= deadline) {
            return REASON(NO_QUORUM, "the cluster did not confirm the order in time");
        }
        (void)job_write(job);
    }
    return REASON(VM_LOST, "the VM failed over meanwhile");
}

/* Stores the order at its commit point. Returns NULL, or why the operation must not commit. If
 * the node's store fails, the order continues, and only its result is lost if the node then is.
 * Without memory for a job the order stops, since nobody would find out the result of a failed
 * commit. */
RT_BLOCKS static const char *reach(struct commit_point *point, uint32_t digest,
                                   enum commit_rest rest)
{
    struct vm_change *change = (struct vm_change *)point;
    struct orders *orders = change->orders;
    const char *name = orders->settings->vms[change->vm].name;
    struct group_info info;
    const struct stored_order order = {
        .id = ID_OF_REQUEST_0 + change->request,
        .kind = ORDER_VM_CHANGE,
        .host = orders->settings->self,
        .in_cluster = orders->with.groups != NULL && groups_info(orders->with.groups, name, &info),
        .first_request = change->request,
        .vm = change->vm,
        .change = {change->subject, rest, digest},
    };

    const char *why = NULL;
    RT_ASSERT(orders->rt, change->job == NULL);
    if (orders_find_job(orders, order.id) == NULL) {
        change->job = orders_add_job(orders, &order);
        why = change->job == NULL ? REASON(NO_MEMORY, "the node has no memory left") : NULL;
    }

    if (change->job != NULL) {
        change->job->is_taken = change->job->is_at_work = true;
        if (order.in_cluster) {
            why = store_in_cluster(change);
        } else {
            (void)job_store(change->job);
        }
    }

    if (why == NULL && !change->is_wanted(change->context)) {
        why = REASON(CANCELLED, "the order was given up");
    }
    if (why == NULL) {
        rt_record(orders->rt, &orders_record_kinds[ORDERS_COMMITS],
                  RECORD_VALUES(order_commits, .request = (int64_t)change->request), name);
    }
    return why;
}

void orders_begin_change(struct orders *orders, struct vm_change *change)
{
    change->point = (struct commit_point){.begins = begins, .reach = reach};
    change->orders = orders;
    change->job = NULL;
}

void orders_end_change(struct vm_change *change)
{
    if (change->job != NULL) {
        change->job->is_at_work = false;
        change->job->has_result = !change->point.is_unknown;
        orders_notify(change->orders);
    }
}
