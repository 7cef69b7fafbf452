/* cluster/vms/vms_records.h - the records that the owner of the VMs writes. The text is the VM. */
#ifndef ORRERY_CLUSTER_VMS_VMS_RECORDS_H
#define ORRERY_CLUSTER_VMS_VMS_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* clang-format off */
#define VMS_RECORD_LIST(KIND, FIELD)                                                               \
    KIND(VMS_RECORD_STOPS, owner_stops, "owner.stops", FIELD(action, NUMBER),                      \
         "A host that shuts down begins with the stop action of a VM.",                            \
         .text = "VM")                                                                             \
    KIND(VMS_RECORD_SAVED, owner_saved, "owner.saved", FIELD(time, NS),                            \
         "It has saved the VM, which took so long.", .text = "VM")                                 \
    KIND(VMS_RECORD_RESTORED, owner_restored, "owner.restored", FIELD(time, NS),                   \
         "A VM that was saved with its host runs again, after so long a read.", .text = "VM")      \
    KIND(VMS_RECORD_LACKS_ROOM, owner_lacks_room, "owner.lacks-room", /* no fields */,             \
         "A node has paused a VM whose write finds no room on a local disk or a LUN.",             \
         .text = "VM")                                                                             \
    KIND(VMS_RECORD_HAS_ROOM, owner_has_room, "owner.has-room", FIELD(time, NS),                   \
         "That write has succeeded after so long. The VM stays paused until an administrator "     \
         "resumes it.", .text = "VM")                                                              \
    KIND(VMS_RECORD_LEAVES_OFF, owner_leaves_off, "owner.leaves-off", FIELD(cause, NUMBER),        \
         "A host that boots does not start a VM: it lacks its storage, or its entry is damaged.",  \
         .text = "VM")                                                                             \
    KIND(VMS_RECORD_LOCKED, owner_locked, "owner.locked", FIELD(left, NS),                         \
         "A migration cannot begin: a backup job locks its VM for so much longer.", .text = "VM")
/* clang-format on */

enum vms_record { RECORD_CONSTANTS(VMS_RECORD_LIST) VMS_RECORDS };
RECORD_STRUCTS(VMS_RECORD_LIST)
extern const struct rt_record_kind vms_record_kinds[VMS_RECORDS];

#endif
