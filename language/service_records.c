/* language/service_records.c - the table of the record kinds of each service. */
#include "language/service_records.h"

#include "cluster/disks/disks_records.h"
#include "cluster/groups/groups_records.h"
#include "cluster/members/members_records.h"
#include "cluster/migration/migration_records.h"
#include "cluster/orders/orders_records.h"
#include "cluster/pool/pool_records.h"
#include "cluster/replica/replica_records.h"
#include "cluster/shares/shares_records.h"
#include "cluster/snapshots/snapshots_records.h"
#include "cluster/storage/storage_records.h"
#include "cluster/vms/vms_records.h"
#include "cluster/volumes/csv_records.h"
#include "records/replica_truth.h"
#include "sim/basics.h"

const struct service_records service_records[] = {
    {migration_record_kinds, MIGRATION_RECORDS}, {storage_record_kinds, STORAGE_RECORDS},
    {members_record_kinds, MEMBERS_RECORDS},     {csv_record_kinds, CSV_RECORDS},
    {groups_record_kinds, GROUPS_RECORDS},       {replica_record_kinds, REPLICA_RECORDS},
    {replica_truth_kinds, REPLICA_TRUTHS},       {disks_record_kinds, DISKS_RECORDS},
    {snapshot_record_kinds, SNAPSHOT_RECORDS},   {vms_record_kinds, VMS_RECORDS},
    {orders_record_kinds, ORDERS_RECORDS},       {pool_record_kinds, POOL_RECORDS},
    {shares_record_kinds, SHARES_RECORDS},
};
const uint32_t service_records_count = ARRAY_LENGTH(service_records);
