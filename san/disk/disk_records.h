/* san/disk/disk_records.h - what disks record. Only runs with disks have these kinds. */
#ifndef ORRERY_SAN_DISK_DISK_RECORDS_H
#define ORRERY_SAN_DISK_DISK_RECORDS_H

#include "rt/record_list.h"
#include "sim/recording/record.h"

/* clang-format off */
#define DISK_RECORD_LIST(KIND, FIELD)                                                              \
    KIND(DISK_FAILED, disk_failed, "disk.failed", FIELD(sector, NUMBER) FIELD(sectors, COUNT),     \
         "A disk request failed.", .text = "what, and why")                                        \
    KIND(DISK_LIED, disk_lied, "disk.lied", FIELD(sector, NUMBER) FIELD(sectors, COUNT),           \
         "A disk silently lost or corrupted data.", .text = "how")                                 \
    KIND(DISK_LOST_POWER, disk_lost_power, "disk.lost-power",                                      \
         FIELD(unflushed, PAGES) FIELD(kept, PAGES) FIELD(torn, PAGES),                            \
         "A disk lost power and its unflushed writes.")                                         \
    KIND(DISK_WAS_BUSY, disk_was_busy, "disk.was-busy", FIELD(lasted, NS) FIELD(ended_ago, NS),    \
         "A disk had requests for much of this time.", .detail = true)
/* clang-format on */

enum disk_record { RECORD_CONSTANTS(DISK_RECORD_LIST) DISK_RECORD_KINDS };
RECORD_STRUCTS(DISK_RECORD_LIST)
extern const struct record_kind disk_record_kinds[DISK_RECORD_KINDS];

#endif
