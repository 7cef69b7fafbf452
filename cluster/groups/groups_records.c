/* cluster/groups/groups_records.c - the table of records, and reasons in words. */
#include "cluster/groups/groups_records.h"

__extension__ const struct rt_record_kind groups_record_kinds[GROUPS_RECORDS] = {
    RT_RECORD_ROWS(GROUPS_RECORD_LIST)};
