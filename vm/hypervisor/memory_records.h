/* vm/hypervisor/memory_records.h - what the hardware side records of dynamic memory. */
#ifndef ORRERY_VM_MEMORY_RECORDS_H
#define ORRERY_VM_MEMORY_RECORDS_H

#include "rt/record_list.h"
#include "sim/recording/recorder.h"

/* clang-format off */
#define MEMORY_RECORD_LIST(KIND, FIELD)                                                            \
    /* The origin is the VM. */                                                                    \
    /* `assigned` is 0 once the instance is gone, and `demand` while it is not known. */           \
    KIND(MEMORY_VM, memory_vm, "memory.vm",                                                        \
         FIELD(instance, NUMBER) FIELD(host, ORIGIN) FIELD(assigned, PAGES) FIELD(demand, PAGES)   \
         FIELD(paged, PAGES) FIELD(minimum, PAGES) FIELD(maximum, PAGES) FIELD(driver, NUMBER),    \
         "The assigned memory or the demand of a VM instance changed.")                            \
    KIND(MEMORY_HOST, memory_host, "memory.host", FIELD(free, PAGES) FIELD(withheld, PAGES),       \
         "The free memory of a host changed, or what a fault withholds.")                      \
    KIND(MEMORY_HELD, memory_held, "memory.held", FIELD(instance, NUMBER) FIELD(held, FLAG),       \
         "Node software keeps the memory of a VM instance as it is, or lets it change again.",     \
         .detail = true)
/* clang-format on */

enum memory_record { RECORD_CONSTANTS(MEMORY_RECORD_LIST) MEMORY_RECORD_KINDS };
RECORD_STRUCTS(MEMORY_RECORD_LIST)
extern const struct record_kind memory_record_kinds[MEMORY_RECORD_KINDS];

struct vm_host;
/* Records the host's free memory, in a run that has these records. */
void memory_record_host(const struct vm_host *host);

#endif
