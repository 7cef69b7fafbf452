/* cluster/volumes/csv_records.c - their names, fields and meanings. */
#include "cluster/volumes/csv_records.h"

const struct rt_record_kind csv_record_kinds[CSV_RECORDS] = {
    [CSV_RECORD_MOUNTED] =
        {.name = "volume.mounted",
         .meaning = "A node has become the coordinator of a shared volume: how long it took to end "
                    "the previous coordinator's access, and to mount the file system.",
         .fields = {{"number", RT_UNIT_NUMBER},
                    {"epoch", RT_UNIT_NUMBER},
                    {"fence", RT_UNIT_NS},
                    {"mount", RT_UNIT_NS},
                    {"size", RT_UNIT_BYTES},
                    {"free", RT_UNIT_BYTES},
                    {"key", RT_UNIT_NUMBER}},
         .text = "volume"},
    [CSV_RECORD_UNMOUNTED] =
        {.name = "volume.unmounted",
         .meaning = "A node is no longer the coordinator of a shared volume. Unless it unmounted "
                    "cleanly, the next one replays the journal.",
         .fields = {{"number", RT_UNIT_NUMBER},
                    {"epoch", RT_UNIT_NUMBER},
                    {"clean", RT_UNIT_FLAG},
                    {"in_doubt", RT_UNIT_FLAG}},
         .text = "volume"},
    [CSV_RECORD_CHANGED] = {.name = "volume.changed",
                            .meaning = "The coordinator has committed a change of metadata. "
                                       "`freed` is the inode that lost blocks, or 0.",
                            .fields = {{"number", RT_UNIT_NUMBER},
                                       {"epoch", RT_UNIT_NUMBER},
                                       {"size", RT_UNIT_BYTES},
                                       {"free", RT_UNIT_BYTES},
                                       {"freed", RT_UNIT_NUMBER}},
                            .text = "path"},
    [CSV_RECORD_ACCESS] =
        {.name = "volume.access",
         .meaning = "How a node reaches a shared volume. States: 1 direct, 2 redirected, 3 paused, "
                    "4 offline, 5 maintenance. Reasons: 1 no path to the LUN, 2 by an "
                    "administrator, 3 backup, 4 no coordinator, 7 not registered with the LUN, 8 "
                    "the node is without quorum. `event` is the number in the Windows event "
                    "log, or 0. Redirected I/O goes `through` a member, at that `address`.",
         .fields = {{"number", RT_UNIT_NUMBER},
                    {"state", RT_UNIT_NUMBER},
                    {"reason", RT_UNIT_NUMBER},
                    {"event", RT_UNIT_NUMBER},
                    {"through", RT_UNIT_NUMBER},
                    {"address", RT_UNIT_NUMBER}},
         .text = "volume"},
    [CSV_RECORD_CARRIED] = {.name = "volume.carried",
                            .meaning = "The redirected I/O of a node since its last such record, "
                                       "about once a second; `time` is the sum of the latencies.",
                            .fields = {{"number", RT_UNIT_NUMBER},
                                       {"requests", RT_UNIT_COUNT},
                                       {"bytes", RT_UNIT_BYTES},
                                       {"time", RT_UNIT_NS}},
                            .text = "volume"},
    [CSV_RECORD_MAPPED] =
        {.name = "volume.mapped",
         .meaning = "A node may use these sectors of the LUN for a file that it has open.",
         .fields = {{"number", RT_UNIT_NUMBER},
                    {"handle", RT_UNIT_NUMBER},
                    {"inode", RT_UNIT_NUMBER},
                    {"sector", RT_UNIT_NUMBER},
                    {"sectors", RT_UNIT_COUNT}},
         .text = "path"},
    [CSV_RECORD_UNMAPPED] = {.name = "volume.unmapped",
                             .meaning = "A node has given up its map of a file.",
                             .fields = {{"number", RT_UNIT_NUMBER}, {"handle", RT_UNIT_NUMBER}},
                             .text = "path"},
    [CSV_RECORD_GROWTH_WAIT] =
        {.name = "volume.growth-wait",
         .meaning = "A write had to wait until the coordinator had grown its VHD file.",
         .fields = {{"number", RT_UNIT_NUMBER}, {"time", RT_UNIT_NS}},
         .text = "path"},
    [CSV_RECORD_VM_PAUSED] =
        {.name = "volume.vm-paused",
         .meaning = "A node has paused a VM whose request cannot be carried out, or for a backup. "
                    "Reasons are those "
                    "of `volume.access`, and: 5 the volume is full, 6 the thin LUN is full.",
         .fields = {{"number", RT_UNIT_NUMBER}, {"reason", RT_UNIT_NUMBER}},
         .text = "VM"},
    [CSV_RECORD_VM_RESUMED] = {.name = "volume.vm-resumed",
                               .meaning =
                                   "That request has ended, and the VM was paused for so long.",
                               .fields = {{"number", RT_UNIT_NUMBER}, {"time", RT_UNIT_NS}},
                               .text = "VM"},
    [CSV_RECORD_FOREIGN_FILE] = {.name = "volume.foreign-file",
                                 .meaning = "A file on a shared volume is not one of a VM.",
                                 .fields = {{"number", RT_UNIT_NUMBER}, {"size", RT_UNIT_BYTES}},
                                 .text = "path"},
    [CSV_RECORD_PROBLEM] =
        {.name = "volume.problem",
         .meaning = "A shared volume cannot be mounted, or a file on it cannot be used.",
         .fields = {{"number", RT_UNIT_NUMBER}},
         .text = "what is wrong"},
    [CSV_RECORD_SNAPSHOT] = {.name = "volume.snapshot",
                             .meaning = "A backup has its snapshot: how many VMs use the volume, "
                                        "how many of them were quiesced, and how long that took.",
                             .fields = {{"number", RT_UNIT_NUMBER},
                                        {"vms", RT_UNIT_COUNT},
                                        {"quiesced", RT_UNIT_COUNT},
                                        {"time", RT_UNIT_NS}},
                             .text = "volume"},
    [CSV_RECORD_VM_LEFT_PAUSED] = {.name = "volume.vm-left-paused",
                                   .meaning = "The volume has room again, and the VM stays paused "
                                              "until an administrator resumes it.",
                                   .fields = {{"number", RT_UNIT_NUMBER}},
                                   .text = "VM"},
    [CSV_RECORD_VM_NOT_RESUMED] = {.name = "volume.vm-not-resumed",
                                   .meaning = "A VM that was paused for the volume, for so long, "
                                              "has been turned off or has left the node.",
                                   .fields = {{"number", RT_UNIT_NUMBER}, {"time", RT_UNIT_NS}},
                                   .text = "VM"},
};
