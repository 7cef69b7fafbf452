/* vm/guest/io_records.h - what guests record of their disks. The origin is the VM. */
#ifndef ORRERY_VM_GUEST_IO_RECORDS_H
#define ORRERY_VM_GUEST_IO_RECORDS_H

#include "rt/record_list.h"
#include "sim/recording/record.h"

/* clang-format off */
#define IO_RECORD_LIST(KIND, FIELD)                                                                \
    KIND(IO_DONE, io_done, "io.done",                                                              \
         FIELD(load, NUMBER) FIELD(bytes, BYTES) FIELD(latency, NS) FIELD(writes, FLAG),           \
         "A guest's disk request completed.")                                                      \
    KIND(IO_FAILED, io_failed, "io.failed",                                                        \
         FIELD(load, NUMBER) FIELD(sector, NUMBER) FIELD(latency, NS),                             \
         "A guest's disk request failed.", .text = "why")                                          \
    KIND(LEDGER_DURABLE, ledger_durable, "ledger.durable",                                         \
         FIELD(ledger, NUMBER) FIELD(records, COUNT),                                              \
         "This many records of a ledger were confirmed as durable.")                               \
    KIND(LEDGER_READ, ledger_read, "ledger.read",                                                  \
         FIELD(ledger, NUMBER) FIELD(records, COUNT) FIELD(durable, COUNT) FIELD(missing, COUNT)   \
         FIELD(damaged, COUNT),                                                                    \
         "A guest verified its ledger.")                                                           \
    KIND(IO_WRONG, io_wrong, "io.wrong",                                                           \
         FIELD(disk, NUMBER) FIELD(page, NUMBER) FIELD(durable, FLAG),                             \
         "A guest read wrong data from its disk.", .text = "what it read")                         \
    KIND(IO_WITNESSED, io_witnessed, "io.witnessed",                                               \
         FIELD(disk, NUMBER) FIELD(judged, PAGES) FIELD(looked_at, PAGES) FIELD(wrong, PAGES)      \
         FIELD(lost, PAGES),                                                                       \
         "The number of a guest's disk pages that were verified.")                                 \
    KIND(IO_WAITS, io_waits, "io.waits", FIELD(requests, COUNT) FIELD(longest, NS),                \
         "A guest's outstanding disk requests at the end of the run, and the age of the oldest.")  \
    KIND(IO_STALLED, io_stalled, "io.stalled",                                                     \
         FIELD(disk, NUMBER) FIELD(lasted, NS) FIELD(ended_ago, NS) FIELD(failed, COUNT)           \
         FIELD(cut_off, FLAG),                                                                     \
         "A guest had no successful request to one disk for this long, or the VM or the run "      \
         "ended first. Recorded for the longest stall so far, for those of 100 ms or more, and "   \
         "for those with failed requests.")                                                        \
    KIND(IO_SCSI_DISK, scsi_disk, "scsi.disk",                                                     \
         FIELD(disk, NUMBER) FIELD(attached, FLAG) FIELD(slot, NUMBER),                            \
         "Whether a VM has a SCSI disk attached. Recorded when the VM begins to run on a host, "   \
         "and at each change.", .text = "name of the disk")                                        \
    KIND(IO_DRAINED, scsi_drained, "scsi.drained", FIELD(disk, NUMBER),                            \
         "A host ended a request that a guest had made before the disk was detached.")             \
    KIND(IO_MOVE_COMPARED, storage_compared, "storage.compared",                                   \
         FIELD(disk, NUMBER) FIELD(readable, FLAG) FIELD(equal, FLAG) FIELD(page, NUMBER),         \
         "A disk and its copy were compared on their media, up to the first page that differs.")   \
    KIND(IO_DISK_SIZE, storage_size, "storage.size",                                               \
         FIELD(disk, NUMBER) FIELD(bytes, BYTES) FIELD(site, NUMBER),                              \
         "How large a guest finds a disk that can grow. Recorded when the VM begins to run on "    \
         "a host, and at each change.", .text = "name of the disk")                                \
    KIND(IO_REFUSED, io_refused, "io.refused", FIELD(disk, NUMBER) FIELD(lacks_room, FLAG),        \
         "A guest's disk request was invalid, or there was no room for it.", .detail = true)       \
    KIND(IO_QUIESCED, io_quiesced, "io.quiesced", FIELD(instance, NUMBER) FIELD(held, FLAG),       \
         "A guest began to hold its writes back, or let them go on.", .detail = true)              \
    KIND(IO_MEDIUM_WRONG, io_medium_wrong, "io.medium-wrong",                                      \
         FIELD(disk, NUMBER) FIELD(page, NUMBER) FIELD(durable, FLAG) FIELD(foreign, FLAG),        \
         "A guest's disk holds wrong data on its medium.",                                         \
         .text = "when, and what", .detail = true)                                                 \
    KIND(IO_SATURATED, io_saturated, "io.saturated", FIELD(load, NUMBER),                          \
         "In a scaled run, a guest's disk request met a saturated disk or link.")                  \
    KIND(IO_HELD, io_held, "io.held", FIELD(lasted, NS),                                           \
         "In a scaled run, a guest's sample or probe took this long besides queueing. Recorded "   \
         "from 100 ms on.")
/* clang-format on */

enum io_record { RECORD_CONSTANTS(IO_RECORD_LIST) IO_RECORD_KINDS };
RECORD_STRUCTS(IO_RECORD_LIST)
extern const struct record_kind io_record_kinds[IO_RECORD_KINDS];

#endif
