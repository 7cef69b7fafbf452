/* cluster/orders/orders_records.c - the table of record kinds for orders. */
#include "cluster/orders/orders_records.h"

__extension__ const struct rt_record_kind orders_record_kinds[ORDERS_RECORDS] = {
    RT_RECORD_ROWS(ORDERS_RECORD_LIST)};
