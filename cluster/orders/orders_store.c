/* cluster/orders/orders_store.c - orders in the node's store (O6).
 *
 * An order is carried out even if the store fails. Only the next boot's report about the order
 * is lost. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "cluster/vms/vms.h"
#include "rt/basics.h"
#include "rt/reason.h"

#include <string.h>

#define STORE_NS RT_S

/* Returns whether the order lasts long enough to be stored. A shutdown with nothing to stop or
 * to leave ends at once. */
static bool takes_time(const struct job *job)
{
    return job->order.kind != ORDER_SHUT_DOWN || job->order.leaves_cluster ||
           vms_has_stop_actions(job->orders->with.vms);
}

bool job_store(struct job *job)
{
    struct rt *rt = job->orders->rt;
    char key[ORDER_KEY_BYTES];
    struct encoder out = orders_encode(job->orders, &job->order);
    job->is_stored = true;
    bool is_done = out.bytes != NULL && rt_store_put(rt, order_key(job->order.id, key), out.bytes,
                                                     out.length, rt_now(rt) + STORE_NS) == RT_OK;
    rt_free(rt, out.bytes);
    return is_done;
}

bool job_remove_stored(struct job *job)
{
    struct rt *rt = job->orders->rt;
    char key[ORDER_KEY_BYTES];
    if (job->is_stored) {
        enum rt_error err =
            rt_store_remove(rt, order_key(job->order.id, key), rt_now(rt) + STORE_NS);
        job->is_stored = err != RT_OK && err != RT_NOT_FOUND;
    }
    return !job->is_stored;
}

void job_take_here(struct job *job)
{
    RT_ASSERT(job->orders->rt, !job->order.in_cluster && !job->is_taken); /* O6 */
    job->is_taken = true;
    if (job->order.kind != ORDER_SETTINGS && takes_time(job) && job_store(job)) {
        rt_record(job->orders->rt, &orders_record_kinds[ORDERS_TAKEN],
                  RECORD_VALUES(order_taken, .order = (int64_t)job->order.id), "");
    }
}

/* The order is removed first, because the power may go as soon as the end is recorded. */
void job_end_here(struct job *job, enum order_outcome result, const char *why)
{
    RT_ASSERT(job->orders->rt, !job->order.in_cluster && job->is_taken); /* O6 */
    (void)job_remove_stored(job);
    orders_record_end(job->orders, job->order.id, result, why);
}

/* ---- the next boot ---- */

static bool has_job(const struct orders *orders, const char *key)
{
    char own[ORDER_KEY_BYTES];
    const struct job *job = orders->jobs;
    while (job != NULL && strcmp(order_key(job->order.id, own), key) != 0) {
        job = job->next;
    }
    return job != NULL;
}

/* Reads an order, without its moves, from the store. Returns RT_INVALID if the value is no
 * order. */
static enum rt_error read_stored(const struct orders *orders, const char *key,
                                 struct stored_order *out)
{
    struct rt *rt = orders->rt;
    const struct stored_order without_moves = {.kind = ORDER_VM_CHANGE};
    struct encoder measure = {0};
    stored_order_encode(&without_moves, &measure);
    uint32_t capacity = measure.length + (orders->settings->vm_count * ORDER_MOVE_BYTES);
    uint8_t *bytes = rt_alloc(rt, capacity);
    struct decoder in = {.bytes = bytes};
    enum rt_error err =
        bytes != NULL ? rt_store_get(rt, key, bytes, capacity, &in.length) : RT_NO_MEMORY;
    err = err == RT_OK && !stored_order_decode(&in, out) ? RT_INVALID : err;
    rt_free(rt, bytes);
    return err;
}

/* Returns whether an error may be temporary. */
static bool may_pass(enum rt_error err)
{
    return err == RT_MEDIUM || err == RT_NO_MEMORY;
}

/* Handles an order that an earlier boot has stored. A change gets a job, which finds out its
 * result (O7). Any other order has failed. */
RT_BLOCKS static enum rt_error recall(struct orders *orders, const char *key)
{
    struct stored_order order;
    enum rt_error err = read_stored(orders, key, &order);
    if (may_pass(err)) {
        return err;
    }
    bool is_order = err == RT_OK;
    if (is_order && order.kind == ORDER_VM_CHANGE && order.vm < orders->settings->vm_count) {
        struct job *job = orders_add_job(orders, &order);
        if (job != NULL) {
            job->is_taken = job->is_stored = true;
        }
        return job != NULL ? RT_OK : RT_NO_MEMORY;
    }
    if (is_order) {
        RT_REACHED("a node boots with an order in its store");
        orders_record_end(orders, order.id, OUTCOME_FAILED,
                          REASON(NODE_LOST, "its node lost power"));
    }
    (void)!rt_store_remove(orders->rt, key, rt_now(orders->rt) + STORE_NS);
    return RT_OK;
}

/* Recalls all orders in the store. Somebody waits for each result, so a store that fails is
 * tried again. */
RT_BLOCKS static void recall_all(struct rt *rt, void *context)
{
    struct orders *orders = context;
    char after[ORDER_KEY_BYTES] = "";
    char key[ORDER_KEY_BYTES];
    for (enum rt_error err = RT_OK; err == RT_OK;) {
        err = rt_store_next(rt, ORDER_PREFIX, after, key, sizeof key);
        err = err == RT_OK && !has_job(orders, key) ? recall(orders, key) : err;
        if (err == RT_OK) {
            format_text(after, sizeof after, "%s", key);
        } else if (may_pass(err)) {
            err = rt_sleep_until(rt, rt_now(rt) + STORE_NS);
        }
    }
    orders->recall = RECALL_DONE;
}

bool orders_recall_store(struct orders *orders)
{
    char key[ORDER_KEY_BYTES];
    if (orders->recall == RECALL_DUE) {
        if (rt_store_next(orders->rt, ORDER_PREFIX, "", key, sizeof key) == RT_NOT_FOUND) {
            orders->recall = RECALL_DONE;
        } else if (spawn_detached(orders->rt, "orders-recall", recall_all, orders)) {
            orders->recall = RECALL_UNDER_WAY;
        }
    }
    return orders->recall == RECALL_DONE;
}
