/* cluster/volumes/csv_records.c - the table of record kinds for shared volumes. */
#include "cluster/volumes/csv_records.h"

__extension__ const struct rt_record_kind csv_record_kinds[CSV_RECORDS] = {
    RT_RECORD_ROWS(CSV_RECORD_LIST)};
