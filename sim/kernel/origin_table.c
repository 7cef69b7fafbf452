/* sim/kernel/origin_table.c - the paths of origins, and the order that ties take from them. */
#include "sim/kernel/origin_table.h"

#include "sim/assert.h"
#include "sim/chance.h"

#include <stdlib.h>
#include <string.h>

#define ORIGIN_CAPACITY_MIN 16u

void origin_table_close(struct origin_table *table)
{
    for (uint32_t i = 0; i < table->count; i++) {
        free(table->paths[i]);
    }
    free(table->paths);
    free(table->ranks);
    free(table->sorted);
    free(table->tied);
    free(table->draws);
    *table = (struct origin_table){0};
}

uint32_t origin_table_add(struct origin_table *table, const char *path)
{
    SIM_ASSERT(path != NULL);
    if (table->count == table->capacity) {
        SIM_ASSERT(table->capacity < SIM_NONE / 2);
        table->capacity = table->capacity == 0 ? ORIGIN_CAPACITY_MIN : table->capacity * 2;
        table->paths = realloc(table->paths, table->capacity * sizeof(*table->paths));
        SIM_ASSERT(table->paths != NULL);
    }
    char *copy = strdup(path);
    SIM_ASSERT(copy != NULL);
    table->paths[table->count] = copy;
    return table->count++;
}

/* What origins are sorted by: draws, if there are any, then paths. No two are equal. */
struct origin_order {
    const struct origin_table *table;
    const uint64_t *draws; /* NULL: paths only */
    uint32_t *origins;
};

static bool origin_less(const struct origin_order *order, uint32_t a, uint32_t b)
{
    if (order->draws != NULL && order->draws[a] != order->draws[b]) {
        return order->draws[a] < order->draws[b];
    }
    return strcmp(order->table->paths[a], order->table->paths[b]) < 0;
}

static void origin_swap(uint32_t *a, uint32_t *b)
{
    uint32_t swapped = *a;
    *a = *b;
    *b = swapped;
}

static void origin_sift(const struct origin_order *order, uint32_t root, uint32_t count)
{
    uint32_t *origins = order->origins;
    for (uint32_t child; (child = 2 * root + 1) < count; root = child) {
        if (child + 1 < count && origin_less(order, origins[child], origins[child + 1])) {
            child++;
        }
        if (!origin_less(order, origins[root], origins[child])) {
            return;
        }
        origin_swap(&origins[root], &origins[child]);
    }
}

/* Heapsort: the C library's sort has no place for the table. */
static void origin_sort(const struct origin_order *order, uint32_t count)
{
    uint32_t *origins = order->origins;
    for (uint32_t i = 0; i < count; i++) {
        origins[i] = i;
    }
    for (uint32_t root = count / 2; root-- > 0;) {
        origin_sift(order, root, count);
    }
    for (uint32_t end = count; end-- > 1;) {
        origin_swap(&origins[0], &origins[end]);
        origin_sift(order, 0, end);
    }
    for (uint32_t i = 1; i < count; i++) {
        bool unique = origin_less(order, origins[i - 1], origins[i]);
        SIM_ASSERT(unique);
    }
}

/* Sorts an origin in among all that have a lower number, and returns its place. */
static uint32_t origin_insert(const struct origin_order *order, uint32_t origin)
{
    uint32_t low = 0;
    for (uint32_t high = origin; low < high;) {
        uint32_t middle = low + ((high - low) / 2);
        if (origin_less(order, order->origins[middle], origin)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    bool unique = low == origin || origin_less(order, origin, order->origins[low]);
    SIM_ASSERT(unique);
    memmove(&order->origins[low + 1], &order->origins[low], (origin - low) * sizeof(uint32_t));
    order->origins[low] = origin;
    return low;
}

/* The distance between the ranks of two early origins. */
static uint32_t origin_stride(const struct origin_table *table)
{
    return (UINT32_MAX - 1) / (table->early_count + 1);
}

uint32_t origin_table_room(const struct origin_table *table)
{
    return origin_stride(table) - 1 - (table->count - table->early_count);
}

static void *origin_resize(const struct origin_table *table, void *array, size_t element_bytes)
{
    array = realloc(array, ((size_t)table->capacity + 1) * element_bytes);
    SIM_ASSERT(array != NULL);
    return array;
}

/* A late origin follows the one before it, and pushes the other late ones of its gap on. */
static void origin_rank_late(struct origin_table *table, uint32_t place, uint32_t count)
{
    uint32_t rank = place > 0 ? table->ranks[table->tied[place - 1]] : 0;
    for (; place < count && table->tied[place] >= table->early_count; place++) {
        table->ranks[table->tied[place]] = ++rank;
    }
}

void origin_table_seal(struct origin_table *table, uint64_t seed, bool shuffle)
{
    bool is_first = table->sorted == NULL;
    table->ranks = origin_resize(table, table->ranks, sizeof *table->ranks);
    table->sorted = origin_resize(table, table->sorted, sizeof *table->sorted);
    table->tied = origin_resize(table, table->tied, sizeof *table->tied);
    if (shuffle) { /* by a draw for each path, and not by a shuffle of the list */
        table->draws = origin_resize(table, table->draws, sizeof *table->draws);
        for (uint32_t i = table->sealed_count; i < table->count; i++) {
            table->draws[i] = chance_at(chance_key(seed, "sim.ties", table->paths[i]), 0);
        }
    }
    const struct origin_order by_path = {table, NULL, table->sorted};
    const struct origin_order in_ties = {table, table->draws, table->tied};
    if (is_first) {
        table->early_count = table->sealed_count = table->count;
        origin_sort(&by_path, table->count);
        if (shuffle) {
            origin_sort(&in_ties, table->count);
        } else {
            memcpy(table->tied, table->sorted, table->count * sizeof *table->tied);
        }
        for (uint32_t i = 0; i < table->count; i++) {
            table->ranks[table->tied[i]] = (i + 1) * origin_stride(table);
        }
    }
    SIM_ASSERT(table->count - table->early_count < origin_stride(table));
    while (table->sealed_count < table->count) {
        uint32_t origin = table->sealed_count++;
        (void)origin_insert(&by_path, origin);
        origin_rank_late(table, origin_insert(&in_ties, origin), table->sealed_count);
    }
}

uint32_t origin_table_find(const struct origin_table *table, const char *path)
{
    SIM_ASSERT(table->sorted != NULL);
    uint32_t low = 0;
    uint32_t high = table->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        int order = strcmp(path, table->paths[table->sorted[middle]]);
        if (order == 0) {
            return table->sorted[middle];
        }
        if (order < 0) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return SIM_NONE;
}
