/* cluster/disks/disks_records.c - the table of record kinds for disk changes and storage moves. */
#include "cluster/disks/disks_records.h"

__extension__ const struct rt_record_kind disks_record_kinds[DISKS_RECORDS] = {
    RT_RECORD_ROWS(DISKS_RECORD_LIST)};
