/* cluster/vms/vm_entry.h - what a host stores of a VM that no cluster keeps, and its bytes.
 *
 *  E1. Without an entry a VM is as the settings say. Nothing is done with it before its entry is read.
 *  E2. A host that boots starts the VMs that start with it, live here, and are on. It starts none that
 *      lives elsewhere, whoever asks.
 *  E3. Changes are written behind. An order for power ends only when they are durable, if a boot would act
 *      on them: the VM starts with its host, or has a replica.
 *  E4. The journal of migrations decides where a VM lives. The entry follows it once for each hand-over, and
 *      is durable before the journal forgets that. If a boot would act on the rest, the target has that before
 *      it is prepared. For any other VM nothing is written that would lengthen its pause.
 *  E5. A VM is saved from one boot into the next, and nothing happens to it while the store may say so.
 *  E6. Without a hand-over a VM changes its host only on an administrator's word that the host is dead. The new
 *      one fences its LUNs first, and the old one has to disown it before it starts any VM again.
 *  E7. A host whose entry is damaged neither claims the VM nor starts it by itself. It takes an administrator's
 *      word that the VM is here, or that of the next hand-over. */
#ifndef ORRERY_CLUSTER_VMS_VM_ENTRY_H
#define ORRERY_CLUSTER_VMS_VM_ENTRY_H

#include "cluster/base/memory_limits.h"

#define VM_ENTRY_BYTES (36U + MEMORY_LIMITS_BYTES)

/* The numbers are stored. */
enum entry_home { ENTRY_ELSEWHERE, ENTRY_HERE, ENTRY_FORGOTTEN, ENTRY_HOMES };
enum entry_power { ENTRY_OFF, ENTRY_ON, ENTRY_ORDERED_OFF, ENTRY_DISOWNED, ENTRY_POWERS };

struct vm_entry {
    enum entry_home home;
    uint64_t arrived_by, left_by; /* the ids of the last hand-overs */
    enum entry_power power;
    uint32_t started_for; /* vms_start_for */
    bool is_saved;
    uint32_t
        area_disk; /* of its saved state: 1 + its place among the spare disks; 0: none of them */
    uint64_t area_sector;
    struct rt_memory_limits limits; /* zeroes if its memory is static */
};

void vm_entry_encode(const struct vm_entry *entry, uint8_t out[VM_ENTRY_BYTES]);
/* False, with `entry` unchanged, if it is none. The first format is one byte and says only that the VM is
 * saved here; the other fields then stay. */
bool vm_entry_decode(const uint8_t *bytes, uint32_t length, struct vm_entry *entry);

#endif
