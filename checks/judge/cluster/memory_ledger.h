/* checks/judge/cluster/memory_ledger.h - remembers the latest `memory.vm` record of each VM instance,
 * so that the reader of a new record can tell what has changed, such as the assigned memory. */
#ifndef ORRERY_CHECKS_MEMORY_LEDGER_H
#define ORRERY_CHECKS_MEMORY_LEDGER_H

#include "base/arena.h"
#include "vm/hypervisor/memory_records.h"

/* The records, indexed by instance. To initialize the ledger, set `arena` and zero the rest. */
struct memory_ledger {
    struct arena *arena;
    struct memory_vm_fields *entries; /* An entry is zero until its instance's first record. */
    size_t capacity;
};

static inline struct memory_vm_fields *memory_ledger_entry(struct memory_ledger *ledger,
                                                           int64_t instance)
{
    if ((size_t)instance >= ledger->capacity) {
        size_t capacity = 2 * (size_t)instance + 1;
        struct memory_vm_fields *entries = arena_alloc(ledger->arena, capacity * sizeof *entries);
        for (size_t i = 0; i < ledger->capacity; i++) {
            entries[i] = ledger->entries[i];
        }
        ledger->entries = entries;
        ledger->capacity = capacity;
    }
    return &ledger->entries[instance];
}

/* Stores a memory.vm record, and returns the instance's previous entry. */
static inline struct memory_vm_fields memory_ledger_take(struct memory_ledger *ledger,
                                                         const struct record *record)
{
    const struct memory_vm_fields *said = record_fields(record);
    struct memory_vm_fields *entry = memory_ledger_entry(ledger, said->instance);
    const struct memory_vm_fields before = *entry;
    *entry = *said;
    return before;
}

#endif
