/* records/picture_records.h - what a run tells the window that no record of the model does:
 * the list of harms (records/harm.h), the record of service (records/service.h), which parts belong to
 * Ceph, and which nodes are real hosts.
 *
 * For example, `judged.lack` says that db had no disk from 10 s to 31 s. Only a run that is recorded
 * has these kinds, and they do not enter its hash. */
#ifndef ORRERY_RECORDS_PICTURE_RECORDS_H
#define ORRERY_RECORDS_PICTURE_RECORDS_H

#include "rt/record_list.h"

/* clang-format off */
#define PICTURE_RECORD_LIST(KIND, FIELD)                                                           \
    KIND(PICTURE_LACK, judged_lack, "judged.lack",                                                 \
         FIELD(lack, NUMBER) FIELD(from, INSTANT) FIELD(until, INSTANT) FIELD(ended, FLAG)         \
         FIELD(lost, NS) FIELD(item, ORIGIN) FIELD(harm, COUNT),                                   \
         "A part fell short of its service, and `lost` so much of the time between two instants. " \
         "`item` is the fault or order that caused it, and `harm` the number of its entry or 0.",  \
         .text = "reason", .detail = true)                                                         \
    KIND(PICTURE_CEPH_POOL, part_ceph_pool, "part.ceph-pool", /* no fields */,                     \
         "This volume is a pool of Ceph.", .detail = true)                                         \
    KIND(PICTURE_CEPH_MONITOR, part_ceph_monitor, "part.ceph-monitor", /* no fields */,            \
         "This node has a monitor of Ceph.", .detail = true)                                       \
    KIND(PICTURE_REAL_HOST, part_real_host, "part.real-host", FIELD(node, ORIGIN),                 \
         "This VM is the system of its node, and the two are shown as one machine.",               \
         .text = "hypervisor", .detail = true)                                                     \
    KIND(PICTURE_VOLUME, part_volume, "part.volume", FIELD(array, ORIGIN),                         \
         "This shared volume lies on an array.", .detail = true)                                   \
    KIND(PICTURE_HEADLINE_CAVEAT, judged_headline, "judged.headline",                              \
         FIELD(caveat_at, COUNT) FIELD(told, FLAG),                                                \
         "The caveat of the preceding headline begins after so many bytes. 0: it has none. It is " \
         "`told` if the words before it are about the same harm.", .detail = true)                 \
    KIND(PICTURE_HARM, judged_harm, "judged.harm",                                                 \
         FIELD(kind, NUMBER) FIELD(unit, NUMBER) FIELD(amount, NUMBER) FIELD(open, FLAG)           \
         FIELD(times, COUNT) FIELD(subjects, COUNT) FIELD(item, ORIGIN) FIELD(caveat, FLAG),       \
         "An entry of the list of harms, the worst first. `item` is the fault or order that "      \
         "caused it, or the order that failed.", .text = "summary", .detail = true)
/* clang-format on */

enum picture_record { RECORD_CONSTANTS(PICTURE_RECORD_LIST) PICTURE_RECORDS };
RECORD_STRUCTS(PICTURE_RECORD_LIST)

#endif
