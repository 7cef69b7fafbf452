/* viz/history/history_memory.c - reads the records of dynamic memory. */
#include "viz/history/history_memory.h"

#include "sim/basics.h"
#include "viz/history/history_book.h"
#include "viz/history/view_facts.h"
#include "vm/hypervisor/memory_records.h"

#define PAGE_BYTES UINT64_C(4096)

enum figure { ASSIGNED, DEMAND };

struct history_memory_change history_memory_at(const struct history_memory *memory, sim_time at)
{
    uint32_t last = facts_last(memory->changes, memory->count, sizeof *memory->changes, at);
    return last != SIM_NONE ? memory->changes[last] : (struct history_memory_change){0};
}

void history_add_memory(struct report_text *text, const struct history_memory *memory, sim_time at)
{
    const struct history_memory_change now = history_memory_at(memory, at);
    char assigned[REPORT_FIGURE_BYTES], demand[REPORT_FIGURE_BYTES];
    report_add(text, "%s assigned, %s demanded", report_size(now.assigned, assigned),
               report_size(now.demand, demand));
}

/* Returns the entry for `at`, for the caller to change. A new entry begins as a copy of the
 * last. */
static struct history_memory_change *change(struct history_book *book,
                                            struct history_memory *memory, sim_time at)
{
    struct history_memory_change last = history_memory_at(memory, SIM_NEVER);
    if (memory->count == 0 || last.at != at) {
        last.at = at;
        HISTORY_ADD(book, memory->changes, memory->count) = last;
    }
    return &memory->changes[memory->count - 1];
}

static uint64_t bytes_of(const struct history_book *book, uint64_t instance, enum figure figure)
{
    uint32_t pages = history_map_find(&book->memory, 2 * instance + figure);
    return pages != SIM_NONE ? pages * PAGE_BYTES : 0;
}

/* Updates a VM's figures after a record about one of its instances. A migrating VM shows its
 * older instance until that is gone. */
static void follow_vm(struct history_book *book, struct history_memory *memory, uint64_t instance,
                      sim_time at)
{
    memory->newest = max_u64(memory->newest, instance);
    if (bytes_of(book, memory->shown, ASSIGNED) == 0) {
        memory->shown = memory->newest;
    }
    struct history_memory_change *now = change(book, memory, at);
    now->assigned = bytes_of(book, memory->shown, ASSIGNED);
    now->demand = bytes_of(book, memory->shown, DEMAND);
}

/* Handles `memory.vm`: updates the assigned memory and demand of the instance, of its VM and of its
 * node's totals. */
static void take_vm(struct history_book *book, const struct record *record)
{
    const struct memory_vm_fields *said = record_fields(record);
    uint32_t vm = history_vm(book, record->origin), node = history_machine(book, said->host, true);
    uint64_t instance = history_count(said->instance);
    uint32_t assigned = history_u32(said->assigned);
    uint32_t demand = said->demand > 0 ? history_u32(said->demand) : assigned;
    if (vm == SIM_NONE || node == SIM_NONE || book->over) {
        return;
    }
    struct history_memory_change *sums =
        change(book, &book->history.machines[node].memory, record->time);
    sums->assigned += assigned * PAGE_BYTES - bytes_of(book, instance, ASSIGNED);
    sums->demand += demand * PAGE_BYTES - bytes_of(book, instance, DEMAND);
    history_map_set(book, &book->memory, 2 * instance + ASSIGNED, assigned);
    history_map_set(book, &book->memory, 2 * instance + DEMAND, demand);
    follow_vm(book, &book->history.vms[vm].memory, instance, record->time);
}

static void take_host(struct history_book *book, const struct record *record)
{
    const struct memory_host_fields *said = record_fields(record);
    uint32_t node = history_machine(book, record->origin, true);
    if (node != SIM_NONE && !book->over) {
        change(book, &book->history.machines[node].memory, record->time)->free =
            history_count(said->free) * PAGE_BYTES;
    }
}

const struct history_reading history_memory_readings[] = {
    {"memory.vm", take_vm}, {"memory.host", take_host}, {0}};
