/* vm/guest/disk_holds.h - tells the judge which faults and orders have held a stall (disk_stall.h).
 *
 * `io.stalled` follows from the one that held it longest. Each one also gives a record that does not
 * enter the run's hash, so that the judge can tell what began a stall from what prolonged it. */
#ifndef ORRERY_VM_DISK_HOLDS_H
#define ORRERY_VM_DISK_HOLDS_H

#include "rt/record_list.h"
#include "sim/machine/machine.h"
#include "sim/recording/recorder.h"
#include "vm/guest/disk_stall.h"

/* A cause that held a stall for less than this part of its time does not explain it. */
#define DISK_HOLD_LEAST_PART 4

/* clang-format off */
#define DISK_HOLD_RECORD_LIST(KIND, FIELD)                                                         \
    KIND(DISK_HELD, disk_held, "io.blocked", FIELD(held, NS) FIELD(began_ago, NS),                 \
         "The cause of this record has held a guest's disk requests for so long.", .detail = true)
/* clang-format on */

enum disk_hold_record { RECORD_CONSTANTS(DISK_HOLD_RECORD_LIST) DISK_HOLD_RECORD_KINDS };
RECORD_STRUCTS(DISK_HOLD_RECORD_LIST)
extern const struct record_kind disk_hold_record_kinds[DISK_HOLD_RECORD_KINDS];

/* Records what has held a stall of the VM with this machine. Returns the cause of the stall, or 0. */
uint64_t disk_holds_report(struct recorder *recorder, const struct machine *machine,
                           const struct disk_stall_report *stall);

#endif
