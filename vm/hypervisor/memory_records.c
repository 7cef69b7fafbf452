/* vm/hypervisor/memory_records.c - the record kinds of dynamic memory, and the host's record. */
#include "vm/hypervisor/memory_records.h"

#include "vm/hypervisor/vm_instance.h"

__extension__ const struct record_kind memory_record_kinds[MEMORY_RECORD_KINDS] = {
    RECORD_ROWS(MEMORY_RECORD_LIST)};

void memory_record_host(const struct vm_host *host)
{
    const struct vm_world *world = host->world;
    const struct memory_host_fields fields = {
        .free = (int64_t)(host_memory_free_bytes(host->memory) / PAGE_BYTES),
        .withheld = (int64_t)host_memory_withheld(host->memory),
    };
    if (world->memory_record_base != 0) {
        recorder_record(world->net->recorder, world->memory_record_base + MEMORY_HOST, host->origin,
                        0, record_values(&fields), "");
    }
}
