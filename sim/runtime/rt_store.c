#include "sim/runtime/rt_side.h"

#include <stdlib.h>
#include <string.h>

#define KEY_BYTES_MAX 64u

struct item {
    char key[KEY_BYTES_MAX];
    uint32_t length;
    uint8_t bytes[];
};
struct node_store {
    struct item **items; /* sorted by key */
    uint32_t count, capacity;
    bool full;
    uint64_t seizures; /* by all sides */
};

struct node_store *node_store_new(void)
{
    struct node_store *store = calloc(1, sizeof *store);
    SIM_ASSERT(store != NULL);
    return store;
}

void node_store_free(struct node_store *store)
{
    for (uint32_t i = 0; i < store->count; i++) {
        free(store->items[i]);
    }
    free((void *)store->items);
    free(store);
}

static bool key_fits(const char *key, const char *prefix, const char *suffix)
{
    size_t length = strlen(key), end = strlen(suffix);
    return strncmp(key, prefix, strlen(prefix)) == 0 && length >= end &&
           strcmp(key + length - end, suffix) == 0;
}

void node_store_forget(struct node_store *store, const char *prefix, const char *suffix)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < store->count; i++) {
        if (key_fits(store->items[i]->key, prefix, suffix)) {
            free(store->items[i]);
        } else {
            store->items[kept++] = store->items[i];
        }
    }
    store->count = kept;
}

void node_store_set_full(struct node_store *store, bool full)
{
    store->full = full;
}

/* Of the first item whose key is not below `key`. */
static uint32_t place_of(const struct node_store *store, const char *key)
{
    uint32_t low = 0, high = store->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (strcmp(store->items[middle]->key, key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static bool has_at(const struct node_store *store, uint32_t place, const char *key)
{
    return place < store->count && strcmp(store->items[place]->key, key) == 0;
}

static void remove_key(struct node_store *store, const char *key)
{
    uint32_t place = place_of(store, key);
    if (has_at(store, place, key)) {
        free(store->items[place]);
        memmove((void *)&store->items[place], (void *)&store->items[place + 1],
                (--store->count - place) * sizeof(struct item *));
    }
}

static void put_key(struct node_store *store, const char *key, const void *bytes, uint32_t length)
{
    struct item *item = calloc(1, sizeof *item + length);
    SIM_ASSERT(item != NULL);
    memcpy(item->key, key, strlen(key));
    item->length = length;
    memcpy(item->bytes, bytes, length);
    remove_key(store, key);
    if (store->count == store->capacity) {
        store->capacity = 2 * store->capacity + 16;
        store->items =
            (struct item **)realloc((void *)store->items, store->capacity * sizeof(struct item *));
        SIM_ASSERT(store->items != NULL);
    }
    uint32_t place = place_of(store, key);
    memmove((void *)&store->items[place + 1], (void *)&store->items[place],
            (store->count++ - place) * sizeof(struct item *));
    store->items[place] = item;
}

/* A write takes its time, and is durable half-way through: a crash in the first half loses it, in the second half it has happened and
 * nobody was told (rt.h R4). The wait cannot be cut short by a signal, only by the task's end. */
static enum rt_error wait_half(struct rt_side *side, uint32_t length, rt_time deadline)
{
    sim_time transfer = length / RT_PAGE_BYTES * side->costs->store_page;
    rt_time until = machine_now(side->machine) + (side->costs->store_write + transfer) / 2;
    if (until > deadline) {
        return RT_TIMED_OUT;
    }
    return task_sleep_until(until) == TASK_CANCELLED ? RT_CANCELLED : RT_OK;
}

void rt_side_seize_store(struct rt_side *side)
{
    side->store->seizures++;
    side->own_seizures++;
}

/* The first half of a write, after which it may land. */
static enum rt_error begin_write(struct rt_side *side, uint32_t length, rt_time deadline)
{
    uint64_t foreign = side->store->seizures - side->own_seizures;
    rt_side_charge(side->costs->call);
    rt_side_pay(side);
    enum rt_error err = wait_half(side, length, deadline);
    bool is_seized = side->store->seizures - side->own_seizures != foreign;
    return err == RT_OK && is_seized ? RT_UNREACHABLE : err;
}

static enum rt_error store_put(struct rt *rt, const char *key, const void *bytes, uint32_t length,
                               rt_time deadline)
{
    struct rt_side *side = rt_side_of(rt);
    if (strlen(key) >= KEY_BYTES_MAX || length > RT_STORE_BYTES_MAX) {
        return RT_INVALID;
    }
    enum rt_error err = begin_write(side, length, deadline);
    if (err != RT_OK) {
        return err;
    }
    if (side->store->full) {
        return RT_NO_SPACE;
    }
    put_key(side->store, key, bytes, length);
    return wait_half(side, length, deadline);
}

static enum rt_error store_get(struct rt *rt, const char *key, void *bytes, uint32_t capacity,
                               uint32_t *length)
{
    struct rt_side *side = rt_side_of(rt);
    rt_side_charge(side->costs->call);
    uint32_t place = place_of(side->store, key);
    if (!has_at(side->store, place, key)) {
        return RT_NOT_FOUND;
    }
    const struct item *item = side->store->items[place];
    if (item->length > capacity) {
        return RT_INVALID;
    }
    memcpy(bytes, item->bytes, item->length);
    *length = item->length;
    return RT_OK;
}

static enum rt_error store_remove(struct rt *rt, const char *key, rt_time deadline)
{
    struct rt_side *side = rt_side_of(rt);
    enum rt_error err = begin_write(side, 0, deadline);
    if (err != RT_OK) {
        return err;
    }
    remove_key(side->store, key);
    return wait_half(side, 0, deadline);
}

static enum rt_error store_next(struct rt *rt, const char *prefix, const char *after, char *key,
                                uint32_t capacity)
{
    struct rt_side *side = rt_side_of(rt);
    size_t prefix_length = strlen(prefix);
    rt_side_charge(side->costs->call);
    const struct node_store *store = side->store;
    uint32_t place = place_of(store, after);
    place += has_at(store, place, after);
    while (place < store->count && strncmp(store->items[place]->key, prefix, prefix_length) != 0) {
        place++;
    }
    if (place == store->count) {
        return RT_NOT_FOUND;
    }
    const struct item *item = store->items[place];
    size_t length = strlen(item->key);
    if (length >= capacity) {
        return RT_INVALID;
    }
    memcpy(key, item->key, length + 1);
    return RT_OK;
}

const struct rt_store_table rt_store_table = {
    .put = store_put,
    .get = store_get,
    .remove = store_remove,
    .next = store_next,
};
