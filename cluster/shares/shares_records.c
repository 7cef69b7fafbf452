/* cluster/shares/shares_records.c - the table of record kinds for shares. */
#include "cluster/shares/shares_records.h"

__extension__ const struct rt_record_kind shares_record_kinds[SHARES_RECORDS] = {
    RT_RECORD_ROWS(SHARES_RECORD_LIST)};
