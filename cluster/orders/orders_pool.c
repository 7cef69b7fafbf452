/* cluster/orders/orders_pool.c - orders for the drives of a pool. They take effect with the transaction that takes them. */
#include "cluster/orders/orders_parts.h"

const char *job_refuse_pool(const struct job *job)
{
    const struct pool_service *pool = job->orders->with.pool;
    return pool != NULL ? pool_check_change(pool, &job->order.pool) : ORDERS_NO_MEMORY;
}

bool job_commit_pool(struct job *job, const struct db_change with[2])
{
    struct orders *orders = job->orders;
    return orders_note_commit(orders, pool_commit_change(orders->with.pool, &job->order.pool, with,
                                                         rt_now(orders->rt) + ORDERS_COMMIT_NS));
}
