/* cluster/volumes/csv_records.h - the records that shared volumes write.
 *
 * The first field of each is the volume's number in its cluster. */
#ifndef ORRERY_CLUSTER_VOLUMES_CSV_RECORDS_H
#define ORRERY_CLUSTER_VOLUMES_CSV_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* How one node reaches one volume. */
enum csv_state {
    CSV_UNAVAILABLE,
    CSV_DIRECT,
    CSV_REDIRECTED,
    CSV_PAUSED,
    CSV_OFFLINE,
    CSV_MAINTENANCE
};

enum csv_reason {
    CSV_NO_REASON,
    CSV_NO_PATH,
    CSV_ADMINISTRATOR,
    CSV_BACKUP,
    CSV_NO_COORDINATOR,
    CSV_VOLUME_FULL,
    CSV_LUN_FULL,
    CSV_NO_REGISTRATION,
    CSV_NO_QUORUM,
    CSV_MIRROR,
    CSV_NO_COPY,
    CSV_NO_POOL,
    CSV_SLOW_REQUESTS,
    CSV_NO_OSDS,
    CSV_FILE_SYSTEM,
    CSV_FAILED,
    CSV_REASONS
};

/* The numbers of the event log of Windows failover clusters. */
enum csv_event {
    CSV_NO_EVENT = 0,
    CSV_EVENT_PAUSED = 5120,
    CSV_EVENT_REDIRECTED = 5121,
    CSV_EVENT_RESUMED = 5122,
    CSV_EVENT_REDIRECTED_BY_ORDER = 5136,
    CSV_EVENT_OFFLINE = 5142,
};

/* clang-format off */
#define CSV_RECORD_LIST(KIND, FIELD)                                                               \
    KIND(CSV_RECORD_MOUNTED, volume_mounted, "volume.mounted",                                     \
         FIELD(number, NUMBER) FIELD(epoch, NUMBER) FIELD(fence, NS) FIELD(mount, NS)              \
         FIELD(size, BYTES) FIELD(free, BYTES) FIELD(key, NUMBER),                                 \
         "A node has become the coordinator of a shared volume: how long it took to end the "      \
         "previous coordinator's access, and to mount the file system.", .text = "volume")         \
    KIND(CSV_RECORD_UNMOUNTED, volume_unmounted, "volume.unmounted",                               \
         FIELD(number, NUMBER) FIELD(epoch, NUMBER) FIELD(clean, FLAG) FIELD(in_doubt, FLAG),      \
         "A node is no longer the coordinator of a shared volume. Unless it unmounted cleanly, "   \
         "the next one replays the journal.", .text = "volume")                                    \
    KIND(CSV_RECORD_CHANGED, volume_changed, "volume.changed",                                     \
         FIELD(number, NUMBER) FIELD(epoch, NUMBER) FIELD(size, BYTES) FIELD(free, BYTES)          \
         FIELD(freed, NUMBER),                                                                     \
         "The coordinator has committed a change of metadata. `freed` is the inode that lost "     \
         "blocks, or 0.", .text = "path")                                                          \
    KIND(CSV_RECORD_ACCESS, volume_access, "volume.access",                                        \
         FIELD(number, NUMBER) FIELD(state, NUMBER) FIELD(reason, NUMBER) FIELD(event, NUMBER)     \
         FIELD(through, NUMBER) FIELD(address, NUMBER),                                            \
         "How a node reaches a shared volume. `event` is the number in the Windows event log, "    \
         "or 0. Redirected I/O goes `through` a member, at that `address`.", .text = "volume")     \
    KIND(CSV_RECORD_CARRIED, volume_carried, "volume.carried",                                     \
         FIELD(number, NUMBER) FIELD(requests, COUNT) FIELD(bytes, BYTES) FIELD(time, NS),         \
         "The redirected I/O of a node since its last such record, about once a second; `time` "   \
         "is the sum of the latencies.", .text = "volume")                                         \
    KIND(CSV_RECORD_MAPPED, volume_mapped, "volume.mapped",                                        \
         FIELD(number, NUMBER) FIELD(handle, NUMBER) FIELD(inode, NUMBER) FIELD(sector, NUMBER)    \
         FIELD(sectors, COUNT),                                                                    \
         "A node may use these sectors of the LUN for a file that it has open.", .text = "path")   \
    KIND(CSV_RECORD_UNMAPPED, volume_unmapped, "volume.unmapped",                                  \
         FIELD(number, NUMBER) FIELD(handle, NUMBER),                                              \
         "A node has given up its map of a file.", .text = "path")                                 \
    KIND(CSV_RECORD_GROWTH_WAIT, volume_growth_wait, "volume.growth-wait",                         \
         FIELD(number, NUMBER) FIELD(time, NS),                                                    \
         "A write had to wait until the coordinator had grown its VHD file.", .text = "path")      \
    KIND(CSV_RECORD_VM_PAUSED, volume_vm_paused, "volume.vm-paused",                               \
         FIELD(number, NUMBER) FIELD(reason, NUMBER),                                              \
         "A node has paused a VM whose request cannot be carried out, or for a backup.",           \
         .text = "VM")                                                                             \
    KIND(CSV_RECORD_VM_RESUMED, volume_vm_resumed, "volume.vm-resumed",                            \
         FIELD(number, NUMBER) FIELD(time, NS),                                                    \
         "That request has ended, and the VM was paused for so long.", .text = "VM")               \
    KIND(CSV_RECORD_FOREIGN_FILE, volume_foreign_file, "volume.foreign-file",                      \
         FIELD(number, NUMBER) FIELD(size, BYTES),                                                 \
         "A file on a shared volume is not one of a VM.", .text = "path")                          \
    KIND(CSV_RECORD_PROBLEM, volume_problem, "volume.problem", FIELD(number, NUMBER),              \
         "A shared volume cannot be mounted, or a file on it cannot be used.",                     \
         .text = "what is wrong")                                                                  \
    KIND(CSV_RECORD_SNAPSHOT, volume_snapshot, "volume.snapshot",                                  \
         FIELD(number, NUMBER) FIELD(vms, COUNT) FIELD(quiesced, COUNT) FIELD(time, NS),           \
         "A backup has its snapshot: how many VMs use the volume, how many of them were "          \
         "quiesced, and how long that took.", .text = "volume")                                    \
    KIND(CSV_RECORD_VM_LEFT_PAUSED, volume_vm_left_paused, "volume.vm-left-paused",                \
         FIELD(number, NUMBER),                                                                    \
         "The volume has room again, and the VM stays paused until an administrator resumes it.",  \
         .text = "VM")                                                                             \
    KIND(CSV_RECORD_VM_NOT_RESUMED, volume_vm_not_resumed, "volume.vm-not-resumed",                \
         FIELD(number, NUMBER) FIELD(time, NS),                                                    \
         "A VM that was paused for the volume, for so long, has been turned off or has left "      \
         "the node.", .text = "VM")                                                                \
    KIND(CSV_RECORD_DRAIN_WAITS, volume_drain_waits, "volume.drain-waits", FIELD(number, NUMBER),  \
         "The drain of a node waits for the backup of a volume that it coordinates.",              \
         .text = "volume")
/* clang-format on */

enum csv_record { RECORD_CONSTANTS(CSV_RECORD_LIST) CSV_RECORDS };
RECORD_STRUCTS(CSV_RECORD_LIST)
extern const struct rt_record_kind csv_record_kinds[CSV_RECORDS];

#endif
