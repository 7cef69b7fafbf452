/* cluster/orders/orders.c - starts the service, and runs a job for each order. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/pool/ceph.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"
#include "rt/reason.h"

/* ---- the kinds ---- */

/* Concludes a drain by evacuating the VMs that are left, as when a target has crashed or a VM is
 * off. Does nothing if a migration was cancelled. Returns NULL. */
RT_BLOCKS static const char *move_the_rest(struct job *job)
{
    const struct stored_order *order = &job->order;
    bool is_wanted = order->moves_the_rest && order->host == job->orders->settings->self &&
                     job_member_lives(job, order->finisher);
    for (uint32_t i = 0; i < order->move_count; i++) {
        is_wanted = is_wanted && order->moves[i].state != MOVE_CANCELLED;
    }
    if (is_wanted) {
        job_evacuate(job);
    }
    return NULL;
}

RT_BLOCKS static const char *conclude_drain(struct job *job)
{
    const char *failure = move_the_rest(job);
    return failure != NULL ? failure : job_drain_volumes(job);
}

static bool is_stopping(void *groups, uint32_t member)
{
    return groups != NULL && groups_is_stopping(groups, member);
}

static void record_stay(void *context, uint32_t vm, const char *why)
{
    const struct job *job = context;
    orders_record_stay(job->orders, job->order.id, vm, 0, why);
}

const char *job_shut_down(struct job *job)
{
    const struct orders_services *with = &job->orders->with;
    const struct shutdown_listener own = {record_stay, job};
    /* A patch has decided what becomes of the VMs that its drain has left. */
    const struct shutdown_listener *listener = job->order.kind == ORDER_PATCH ? NULL : &own;
    vms_stop_host(with->vms);
    bool is_done =
        !job->order.leaves_cluster ||
        (with->groups != NULL && groups_shut_down(with->groups, job->order.how, listener));
    if (job->order.leaves_cluster && job->order.how == SHUTDOWN_CLUSTER && with->pool != NULL) {
        pool_stop(with->pool, is_stopping, with->groups);
    }
    if (is_done && job->order.leaves_cluster && job->order.how != SHUTDOWN_CLUSTER) {
        job_leave_volumes(job, RT_FOREVER);
        is_done = groups_leave(with->groups);
    }
    if (job->order.how != SHUTDOWN_CLUSTER) {
        ceph_shut_down(with->pool);
    }
    return is_done ? NULL : REASON(NO_QUORUM, "it could not leave the cluster in order");
}

void job_move_and_conclude(struct job *job)
{
    const struct order_kind *kind = &order_kinds[job->order.kind];
    bool in_cluster = job->order.in_cluster;
    job->changed_at = rt_now(job->orders->rt);
    job->moves_from = job->changed_at + (in_cluster ? kind->settle_ns : 0);
    while (!in_cluster || job_read_with_lease(job)) {
        if (job_look_at_moves(job)) {
            const char *failure = kind->conclude != NULL ? kind->conclude(job) : NULL;
            (in_cluster ? job_end_in_cluster
                        : job_end_here)(job, failure != NULL ? OUTCOME_FAILED : OUTCOME_SUCCEEDED,
                                        failure != NULL ? failure : "");
            return;
        }
    }
}

#define PAUSE_OR_RESUME .carry_out = job_move_and_conclude, .commit = job_commit_pause
#define HAND_OVER       .carry_out = job_hand_over, .subject = OF_VM, .plan = job_plan_hand_over
#define BELONGING                                                                                  \
    .carry_out = job_await_belonging, .subject = OF_BELONGING, .commit = job_commit_belonging

const struct order_kind order_kinds[ORDER_KINDS] = {
    [ORDER_DRAIN] = {PAUSE_OR_RESUME, .pauses = true, .conclude = conclude_drain},
    [ORDER_RETURN] = {PAUSE_OR_RESUME, .settle_ns = ORDERS_SETTLE_NS},
    [ORDER_PAUSE] = {PAUSE_OR_RESUME, .pauses = true, .settle_ns = ORDERS_SETTLE_NS},
    [ORDER_RESUME] = {PAUSE_OR_RESUME, .settle_ns = ORDERS_SETTLE_NS},
    [ORDER_SHUT_DOWN] = {.carry_out = job_move_and_conclude, .conclude = job_shut_down},
    [ORDER_PATCH] = {.carry_out = job_patch, .subject = OF_PATCHES},
    [ORDER_VM_CHANGE] = {.carry_out = job_follow_change, .subject = OF_VM},
    [ORDER_FAIL_OVER] = {HAND_OVER},
    [ORDER_MOVE_VM] = {HAND_OVER},
    [ORDER_EVICT] = {BELONGING, .refuse = job_refuse_eviction, .prepare = job_prepare_eviction},
    [ORDER_JOIN] = {BELONGING},
    [ORDER_FILE] = {.carry_out = job_change_file, .subject = OF_VOLUME},
    [ORDER_SETTINGS] = {.carry_out = job_change_settings,
                        .subject = OF_SETTINGS,
                        .refuse = job_refuse_settings,
                        .commit = job_commit_settings,
                        .settle_ns = ORDERS_SETTLE_NS},
    [ORDER_MODE] = {.carry_out = job_set_mode, .subject = OF_MODE, .plan = job_plan_mode},
    [ORDER_POOL] = {.carry_out = job_move_and_conclude,
                    .subject = OF_DRIVES,
                    .refuse = job_refuse_pool,
                    .commit = job_commit_pool,
                    .settle_ns = ORDERS_SETTLE_NS},
};

bool job_drains(const struct job *job)
{
    return order_kinds[job->order.kind].pauses || job->order.patch.phase == PATCH_DRAINING;
}

const char *orders_keep_host(const struct orders *orders, bool *is_mending)
{
    const struct orders_services *with = &orders->with;
    return with->pool != NULL ? pool_needs_all_members(with->pool, is_mending) : NULL;
}

/* ---- for all parts ---- */

const char *order_key(uint64_t id, char key[ORDER_KEY_BYTES])
{
    return format_text(key, ORDER_KEY_BYTES, ORDER_PREFIX "%" PRIu64, id);
}

struct encoder orders_encode(const struct orders *orders, const struct stored_order *order)
{
    struct encoder measure = {0};
    stored_order_encode(order, &measure);
    struct encoder out = {.bytes = rt_alloc(orders->rt, measure.length),
                          .capacity = measure.length};
    stored_order_encode(order, &out);
    return out;
}

void orders_wait(struct orders *orders, rt_time deadline)
{
    (void)!rt_wait(orders->rt, &orders->changed, deadline);
}

void orders_notify(struct orders *orders)
{
    if (orders->jobs != NULL) {
        rt_signal_all(orders->rt, &orders->changed);
    }
}

void job_idle(const struct job *job)
{
    orders_wait(job->orders, rt_now(job->orders->rt) + RT_S);
}

bool job_is_late(const struct job *job)
{
    return rt_now(job->orders->rt) - job->changed_at >= job->order.limit_ns;
}

void orders_record_end(const struct orders *orders, uint64_t id, enum order_outcome result,
                       const char *why)
{
    rt_record(orders->rt, &orders_record_kinds[ORDERS_ENDS],
              RECORD_VALUES(order_ends, .order = (int64_t)id, .result = result,
                            .cause = reason_cause(why)),
              why);
}

void orders_record_drop(const struct orders *orders, uint64_t id, bool is_in_doubt, const char *why)
{
    rt_record(orders->rt, &orders_record_kinds[ORDERS_DROPPED],
              RECORD_VALUES(order_dropped, .order = (int64_t)id, .in_doubt = is_in_doubt,
                            .cause = reason_cause(why)),
              why);
}

void orders_record_stay(const struct orders *orders, uint64_t id, uint32_t vm, uint32_t obstacles,
                        const char *why)
{
    rt_record(orders->rt, &orders_record_kinds[ORDERS_STAYS],
              RECORD_VALUES(order_stays, .order = (int64_t)id, .vm = vm, .obstacles = obstacles),
              why);
}

/* ---- jobs: their tasks are never cancelled ---- */

struct job *orders_find_job(const struct orders *orders, uint64_t id)
{
    struct job *job = orders->jobs;
    while (job != NULL && job->order.id != id) {
        job = job->next;
    }
    return job;
}

bool orders_has(const struct orders *orders, uint64_t id)
{
    return orders_find_job(orders, id) != NULL;
}

/* Accepts the job's order, on this node or in the cluster, and carries it out. Frees the job once
 * its tasks have ended. */
RT_BLOCKS static void run_job(struct rt *rt, void *context)
{
    struct job *job = context;
    struct orders *orders = job->orders;
    if (!job->is_taken && !job->order.in_cluster) {
        job_take_here(job);
    }
    if (job->is_taken || job_take_in_cluster(job)) {
        if (RT_PLANTED(no_orders)) {
            (void)!rt_sleep_until(rt, RT_FOREVER);
        }
        order_kinds[job->order.kind].carry_out(job);
    }
    while (job->tasks > 0) {
        orders_wait(orders, RT_FOREVER); /* each task ends with its migration */
    }
    struct job **link = &orders->jobs;
    while (*link != job) {
        link = &(*link)->next;
    }
    *link = job->next;
    rt_free(rt, job);
    orders_notify(orders);
}

struct job *orders_add_job(struct orders *orders, const struct stored_order *order)
{
    size_t count = order->move_count;
    RT_ASSERT(orders->rt, orders_find_job(orders, order->id) == NULL);
    struct job *job =
        rt_alloc(orders->rt, sizeof *job + (count * (sizeof *job->moves + sizeof *order->moves)));
    if (job == NULL || !spawn_detached(orders->rt, "order", run_job, job)) {
        rt_free(orders->rt, job);
        return NULL;
    }
    *job = (struct job){.orders = orders,
                        .next = orders->jobs,
                        .order = *order,
                        .known_since = rt_uptime(orders->rt)};
    job->moves = (struct move_job *)(job + 1);
    job->order.moves = (struct order_move *)(job->moves + count);
    for (size_t i = 0; i < count; i++) {
        job->moves[i] = (struct move_job){.job = job, .state = MOVE_WAITING};
        job->order.moves[i] = order->moves != NULL ? order->moves[i] : (struct order_move){0};
    }
    orders->jobs = job;
    return job;
}

void orders_give(struct orders *orders, const struct stored_order *order,
                 const struct order_terms *terms)
{
    RT_ASSERT(orders->rt, !order->in_cluster || orders->with.groups != NULL);
    RT_ASSERT(orders->rt, !order->in_cluster || order->move_count <= ORDER_MOVES_MAX);
    RT_ASSERT(orders->rt, order->id != 0 && order->kind < ORDER_KINDS);
    RT_ASSERT(orders->rt, order->host < orders->settings->host_count);
    struct job *job = orders_find_job(orders, order->id);
    job = job != NULL ? job : orders_add_job(orders, order);
    if (job == NULL) {
        orders_record_drop(orders, order->id, false, ORDERS_NO_MEMORY);
        return;
    }
    if (!job->is_taken && order->kind != ORDER_PATCH) {
        job->order.limit_ns = order->limit_ns > 0 ? order->limit_ns : ORDERS_STANDSTILL_NS;
    } else if (!job->is_taken && order->patch.stop_at != RT_FOREVER) {
        job->order.patch.stop_at = rt_wall_clock(orders->rt) + order->patch.stop_at;
    }
    job->terms = *terms;
    job->deadline = rt_uptime(orders->rt) + terms->patience_ns;
    job->owes_answer = true;
    orders_notify(orders);
}

/* ---- start ---- */

size_t orders_bytes(void)
{
    return sizeof(struct orders);
}

struct orders *orders_start(struct rt *rt, const struct orders_settings *settings,
                            const struct orders_services *services, void *memory)
{
    struct orders *orders = memory;
    *orders = (struct orders){.rt = rt, .settings = settings, .with = *services};
    (void)orders_recall_store(orders);
    if (services->storage != NULL) {
        orders->parting = (struct storage_parting){.part = orders_part_with_vm, .context = orders};
        storage_add_parting(services->storage, &orders->parting);
    }
    if (services->groups != NULL) {
        orders_follow_database(orders);
    }
    return orders;
}
