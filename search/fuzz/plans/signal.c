#include "search/fuzz/plans/signal.h"

#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

#define CAPACITY_MIN 64U
#define EDGES_MAX    200000U
#define OTHERS_MAX   10000U

/* Returns the slot that has the key, or else the free slot in which it belongs. */
static uint32_t *slot_of(const struct signal_table *table, uint64_t key)
{
    for (uint64_t i = key;; i++) {
        uint32_t *slot = &table->slots[i % (2 * (uint64_t)table->capacity)];
        if (*slot == 0 || ((const struct signal *)signal_table_at(table, *slot - 1))->key == key) {
            return slot;
        }
    }
}

void *signal_table_find(const struct signal_table *table, uint64_t key)
{
    const uint32_t slot = table->count > 0 ? *slot_of(table, key) : 0;
    return slot > 0 ? signal_table_at(table, slot - 1) : NULL;
}

static void grow(struct signal_table *table)
{
    table->capacity = (2 * table->capacity) + CAPACITY_MIN;
    char *entries = checked_realloc(table->entries, table->capacity * table->entry_bytes);
    table->entries = entries;
    free(table->slots);
    table->slots = checked_calloc(2 * (size_t)table->capacity, sizeof *table->slots);
    for (uint32_t i = 0; i < table->count; i++) {
        *slot_of(table, ((const struct signal *)signal_table_at(table, i))->key) = i + 1;
    }
}

void *signal_table_add(struct signal_table *table, const struct signal *signal)
{
    SIM_ASSERT(table->entry_bytes >= sizeof *signal);
    if (table->kind_counts[signal->kind] ==
        (signal->kind == SIGNAL_EDGE ? EDGES_MAX : OTHERS_MAX)) {
        return NULL;
    }
    if (table->count == table->capacity) {
        grow(table);
    }
    void *entry = memset(signal_table_at(table, table->count), 0, table->entry_bytes);
    table->kind_counts[signal->kind]++;
    *slot_of(table, signal->key) = ++table->count;
    return memcpy(entry, signal, sizeof *signal);
}

void signal_table_close(struct signal_table *table)
{
    free(table->entries);
    free(table->slots);
}
