/* cluster/pool/pool_records.c - the table of record kinds for mirrors. */
#include "cluster/pool/pool_records.h"

__extension__ const struct rt_record_kind pool_record_kinds[POOL_RECORDS] = {
    RT_RECORD_ROWS(POOL_RECORD_LIST)};
