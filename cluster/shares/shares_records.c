/* cluster/shares/shares_records.c - their names, fields and meanings. */
#include "cluster/shares/shares_records.h"

__extension__ const struct rt_record_kind shares_record_kinds[SHARES_RECORDS] = {
    RT_RECORD_ROWS(SHARES_RECORD_LIST)};
