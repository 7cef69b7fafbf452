/* cluster/storage/storage_records.c - the table of record kinds for storage. */
#include "cluster/storage/storage_records.h"

__extension__ const struct rt_record_kind storage_record_kinds[STORAGE_RECORDS] = {
    RT_RECORD_ROWS(STORAGE_RECORD_LIST)};
