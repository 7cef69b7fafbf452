/* checks/judge/judge_index.c - the timeline's items by kind, and its migrations by time. */
#include "checks/judge/judge_index.h"

#include "checks/judge/judge_private.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

struct kind_list {
    uint32_t *items;
    uint32_t count, capacity;
};

struct judge_index {
    struct kind_list kinds[SCENARIO_ACTIONS_MAX];
    uint32_t *moves; /* The migrations that started, in that order. */
    uint32_t move_count;
    sim_time *starts;       /* The start of each of `moves`. */
    sim_time *latest_ends;  /* The latest end among `moves` up to each position. */
    uint64_t *migrating_ns; /* The result of judge_node_migrating_ns for each node. */
};

void judge_open_index(struct judge *judge)
{
    judge->index = arena_alloc(&judge->arena, sizeof *judge->index);
}

/* ---- by kind ---- */

void judge_index_item(struct judge *judge, uint32_t item)
{
    const struct scenario_item *added = &judge->scenario->timeline[item];
    if (added->of_drain || added->of_checkup) {
        return;
    }
    struct kind_list *list = &judge->index->kinds[added->kind];
    if (list->count == list->capacity) {
        list->capacity = (2 * list->capacity) + 1;
        uint32_t *items = arena_alloc(&judge->arena, list->capacity * sizeof *items);
        if (list->count > 0) {
            memcpy(items, list->items, list->count * sizeof *items);
        }
        list->items = items;
    }
    list->items[list->count++] = item;
}

struct judge_items judge_items_of(const struct judge *judge, enum scenario_action_kind kind)
{
    const struct kind_list *list = &judge->index->kinds[kind];
    return (struct judge_items){list->items, list->count};
}

uint32_t judge_next_of(const struct judge *judge, enum scenario_action_kind kind, uint32_t from)
{
    const struct kind_list *list = &judge->index->kinds[kind];
    uint32_t low = 0, high = list->count;
    while (low < high) {
        uint32_t middle = low + ((high - low) / 2);
        if (list->items[middle] < from) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < list->count ? list->items[low] : SIM_NONE;
}

/* ---- by time ---- */

struct start {
    sim_time at;
    uint32_t item;
};

static int compare_starts(const void *a, const void *b)
{
    const struct start *x = a, *y = b;
    if (x->at != y->at) {
        return x->at < y->at ? -1 : 1;
    }
    return (x->item > y->item) - (x->item < y->item);
}

static void add_duration(struct judge_index *index, const struct judge_migration *m, sim_time end)
{
    if (m->from_node != SIM_NONE) {
        index->migrating_ns[m->from_node] += (uint64_t)(end - m->started);
    }
    if (m->to_node != SIM_NONE && m->to_node != m->from_node) {
        index->migrating_ns[m->to_node] += (uint64_t)(end - m->started);
    }
}

void judge_finish_index(struct judge *judge)
{
    const struct scenario *scenario = judge->scenario;
    struct start *sorted = checked_calloc((size_t)scenario->item_count + 1, sizeof *sorted);
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_item *item = &judge->items[i];
        if (scenario_action_moves_one(scenario->timeline[i].kind) &&
            (item->started_at != SIM_NEVER || item->migration.ordered || item->migration.ended)) {
            sorted[count++] = (struct start){item->migration.started, i};
        }
    }
    qsort(sorted, count, sizeof *sorted, compare_starts);

    struct judge_index *index = judge->index;
    index->move_count = count;
    index->moves = arena_alloc(&judge->arena, count * sizeof *index->moves);
    index->starts = arena_alloc(&judge->arena, count * sizeof *index->starts);
    index->latest_ends = arena_alloc(&judge->arena, count * sizeof *index->latest_ends);
    index->migrating_ns =
        arena_alloc(&judge->arena, scenario->node_count * sizeof *index->migrating_ns);
    sim_time latest = 0;
    for (uint32_t n = 0; n < count; n++) {
        const struct judge_migration *m = &judge->items[sorted[n].item].migration;
        sim_time end = m->ended ? m->ended_at : judge->now;
        latest = max_i64(latest, end);
        index->moves[n] = sorted[n].item;
        index->starts[n] = m->started;
        index->latest_ends[n] = latest;
        if (m->ordered) {
            add_duration(index, m, end);
        }
    }
    free(sorted);
}

/* Returns how many of the sorted times are not later than `at`. */
static uint32_t count_until(const sim_time *times, uint32_t count, sim_time at)
{
    uint32_t low = 0, high = count;
    while (low < high) {
        uint32_t middle = low + ((high - low) / 2);
        if (times[middle] <= at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct judge_items judge_moves_around(const struct judge *judge, sim_time from, sim_time until)
{
    SIM_ASSERT(judge->over);
    const struct judge_index *index = judge->index;
    uint32_t started = count_until(index->starts, index->move_count, until);
    uint32_t over = count_until(index->latest_ends, started, from - 1);
    return (struct judge_items){index->moves + over, started - over};
}

uint64_t judge_node_migrating_ns(const struct judge *judge, uint32_t node)
{
    SIM_ASSERT(judge->over);
    return judge->index->migrating_ns[node];
}
