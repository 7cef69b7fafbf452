/* cluster/vms/vms_records.c - the table of record kinds for the VM service. */
#include "cluster/vms/vms_records.h"

__extension__ const struct rt_record_kind vms_record_kinds[VMS_RECORDS] = {
    RT_RECORD_ROWS(VMS_RECORD_LIST)};
