/* cluster/orders/orders_records.h - what nodes say of orders. Each may be said more than once.
 *
 * The first field is host_order.id. */
#ifndef ORRERY_CLUSTER_ORDERS_ORDERS_RECORDS_H
#define ORRERY_CLUSTER_ORDERS_ORDERS_RECORDS_H

#include "rt/rt.h"

enum orders_record {
    ORDERS_TAKEN,      /* {order} */
    ORDERS_DROPPED,    /* {order, in doubt}; text: why */
    ORDERS_MOVES,      /* {order, vm, source, target}; text: VM */
    ORDERS_MOVE_FAILS, /* {order, vm, source, target}; text: why */
    ORDERS_STAYS,      /* {order, vm}; text: why */
    ORDERS_ENDS,       /* {order, failed}; text: why */
    ORDERS_RECORDS
};
extern const struct rt_record_kind orders_record_kinds[ORDERS_RECORDS];

#endif
