/* cluster/vms/vm_entry.h - the entry that a host stores for an unclustered VM, and its encoding.
 *
 *  E1. Without an entry a VM is as the settings say. Nothing is done with it before its entry is read.
 *  E2. A host that boots starts the VMs that start with it, live here, and are on or always start. It
 *      starts none that lives elsewhere, whoever asks.
 *  E3. Changes are written behind. An order for power ends only when they are durable, if a boot would act
 *      on them: the VM starts with its host, or has a replica.
 *  E4. The journal of migrations decides where a VM lives. The entry is updated once for each
 *      hand-over, and is durable before the journal forgets the hand-over. If a boot would act
 *      on the entry's other fields, the target stores them before it is prepared. For any other
 *      VM nothing is written that would lengthen its pause.
 *  E5. A saved state lasts from one boot of the host into the next. No operation runs on the VM
 *      while the store may still mark it as saved.
 *  E6. Without a hand-over, a VM changes its host only if an administrator declares the host
 *      dead. The new host first fences the VM's LUNs, and the old host has to disown the VM
 *      before it starts any VM again.
 *  E7. A host whose entry is damaged neither claims the VM nor starts it by itself. An
 *      administrator's order or the next hand-over establishes that the VM is here. */
#ifndef ORRERY_CLUSTER_VMS_VM_ENTRY_H
#define ORRERY_CLUSTER_VMS_VM_ENTRY_H

#include "cluster/base/memory_limits.h"

#define VM_ENTRY_BYTES (36U + MEMORY_LIMITS_BYTES)

/* The values of these enums are stored, and must not change. */
enum entry_home { ENTRY_ELSEWHERE, ENTRY_HERE, ENTRY_FORGOTTEN, ENTRY_HOMES };
enum entry_power { ENTRY_OFF, ENTRY_ON, ENTRY_ORDERED_OFF, ENTRY_DISOWNED, ENTRY_POWERS };

struct vm_entry {
    enum entry_home home;
    uint64_t arrived_by, left_by; /* the ids of the last hand-overs */
    enum entry_power power;
    uint32_t started_for; /* The failover request of the last start (vms_start_for). */
    bool is_saved;
    /* 1 + the index of the spare disk with the saved state, or 0 for none. */
    uint32_t area_disk;
    uint64_t area_sector;
    struct rt_memory_limits limits; /* zeroes if its memory is static */
};

void vm_entry_encode(const struct vm_entry *entry, uint8_t out[VM_ENTRY_BYTES]);
/* Decodes an entry. Returns false, leaving `entry` unchanged, if the bytes are invalid. Format 1
 * is a single byte that says only that the VM is saved here, and leaves the other fields as they
 * are. */
bool vm_entry_decode(const uint8_t *bytes, uint32_t length, struct vm_entry *entry);

#endif
