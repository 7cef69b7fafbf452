/* cluster/snapshots/snapshots_records.c - the table of record kinds for snapshots. */
#include "cluster/snapshots/snapshots_records.h"

__extension__ const struct rt_record_kind snapshot_record_kinds[SNAPSHOT_RECORDS] = {
    RT_RECORD_ROWS(SNAPSHOT_RECORD_LIST)};
