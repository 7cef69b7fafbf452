/* testbed/real/growth.c - writes a scenario into shared memory, and loads it from there. */
#include "testbed/real/growth.h"

#include "language/load/portable.h"
#include "language/load/scenario_growth.h"
#include "language/scenario_load.h"
#include "sim/basics.h"
#include "testbed/run/timeline/timeline_item.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#define TEXT_BYTES_MAX (16u << 20)

/* The shared scenario text, protected by a sequence lock, because a frozen process could hold an
 * ordinary lock. A reader checks that the version was even and the same before and after it made
 * its copy. */
struct growth {
    _Atomic uint32_t version, item_count, length;
    char text[TEXT_BYTES_MAX];
};

void growth_share(struct plan *plan)
{
    plan->growth = plan_share(plan, sizeof *plan->growth);
}

bool growth_publish(const struct plan *plan, struct scenario *longer)
{
    struct growth *growth = plan->growth;
    struct arena arena;
    arena_init(&arena);
    const char *text = portable_text(&arena, portable_tree(&arena, longer, NULL));
    size_t length = strlen(text);
    if (length <= TEXT_BYTES_MAX) {
        growth->version++;
        memcpy(growth->text, text, length);
        growth->length = (uint32_t)length;
        growth->version++;
        growth->item_count = longer->item_count;
    }
    arena_close(&arena);
    return length <= TEXT_BYTES_MAX;
}

/* Parses the scenario that is published in shared memory, and returns it. It copies the text again
 * if a write overlapped the copy. */
static void *load(void *context)
{
    const struct plan *plan = context;
    const struct growth *growth = plan->growth;
    char *text = checked_malloc(TEXT_BYTES_MAX);
    uint32_t version = 0, length = 0;
    do {
        version = growth->version;
        length = growth->length;
        memcpy(text, growth->text, length);
        atomic_thread_fence(memory_order_acquire);
    } while (version % 2 != 0 || version != growth->version);
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *longer =
        scenario_load_text(plan->world->scenario->file, text, length,
                           &(struct scenario_options){.ignore_files = true}, diagnostics);
    SIM_ASSERT(longer != NULL);
    diagnostics_free(diagnostics);
    free(text);
    return longer;
}

/* Loads the published scenario in a thread, because the stack of a task is too small for the
 * loader. */
static struct scenario *load_in_thread(const struct plan *plan)
{
    pthread_t thread;
    void *longer = NULL;
    bool has_run = pthread_create(&thread, NULL, load, (void *)plan) == 0 &&
                   pthread_join(thread, &longer) == 0;
    SIM_ASSERT(has_run);
    return longer;
}

static bool is_under_way(const void *context, uint32_t item)
{
    const struct timeline *timeline = context;
    return timeline->items[item].fired && !timeline->items[item].ended;
}

void growth_follow(struct process *process)
{
    struct world *world = process->world;
    struct timeline *timeline = world->timeline;
    uint32_t first = world->scenario->item_count;
    if (process->plan->growth->item_count <= first) {
        return;
    }
    scenario_grow((struct scenario *)world->scenario, load_in_thread(process->plan), first,
                  is_under_way, timeline);
    world_add_items(world, first);
    judge_add_items(timeline->judge, first);
    timeline_add_items(timeline, first);
}
