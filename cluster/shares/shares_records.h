/* cluster/shares/shares_records.h - the records of file servers, and of the nodes that use them. */
#ifndef ORRERY_CLUSTER_SHARES_SHARES_RECORDS_H
#define ORRERY_CLUSTER_SHARES_SHARES_RECORDS_H

#include "rt/record_list.h"
#include "rt/rt.h"

/* clang-format off */
#define SHARES_RECORD_LIST(KIND, FIELD)                                                            \
    KIND(SHARE_SERVED, share_served, "share.served", FIELD(on, FLAG),                              \
         "A controller of a file server begins to serve its shares, or stops.")                    \
    KIND(SHARE_WRITER, share_writer, "share.writer",                                               \
         FIELD(share, NUMBER) FIELD(node, NUMBER) FIELD(before, NUMBER),                           \
         "A write to an open file has landed, and the one before it came from another node (-1: "  \
         "from none).", .text = "path")                                                            \
    KIND(SHARE_CONNECTED, share_connected, "share.connected", FIELD(on, FLAG),                     \
         "A node has connected to a share, or has noticed that the connection is gone.",           \
         .text = "share")                                                                          \
    KIND(SHARE_HANDLE_LOST, share_handle_lost, "share.handle-lost", /* no fields */,               \
         "The file server no longer knows an open file of a VM.", .text = "VM")                    \
    KIND(SHARE_BARRED, share_barred, "share.barred",                                               \
         FIELD(member, NUMBER) FIELD(incarnation, NUMBER),                                         \
         "A node has had a fenced member barred from a share, up to that incarnation.",            \
         .text = "share")                                                                          \
    KIND(SHARE_VM_PAUSED, share_vm_paused, "share.vm-paused", FIELD(full, FLAG),                   \
         "A node has paused a VM whose share is away or full.", .text = "VM")                      \
    KIND(SHARE_VM_RESUMED, share_vm_resumed, "share.vm-resumed", FIELD(time, NS),                  \
         "The request for which it was paused has ended, after so long.", .text = "VM")            \
    KIND(SHARE_PROBLEM, share_problem, "share.problem", /* no fields */,                           \
         "A file on a share cannot be used.", .text = "why")
/* clang-format on */

enum shares_record { RECORD_CONSTANTS(SHARES_RECORD_LIST) SHARES_RECORDS };
RECORD_STRUCTS(SHARES_RECORD_LIST)
extern const struct rt_record_kind shares_record_kinds[SHARES_RECORDS];

#endif
