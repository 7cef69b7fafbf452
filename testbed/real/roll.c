/* testbed/real/roll.c - follows instances through their records and leases. */
#include "testbed/real/roll.h"

#include "sim/basics.h"

#include <stdlib.h>

struct entry {
    struct entry *next;
    struct world *world;
    int64_t number;
    uint32_t vm, host; /* The origins of the VM and of its node. */
    uint32_t expiry;   /* The event that fires when the lease expires. */
    bool runs;         /* The instance is running according to the records. */
    bool has_run;
    bool has_lapsed; /* The supervisor, not the node, recorded the instance as paused (L1). */
};

static void say(const struct entry *entry, enum vm_record kind, uint64_t cause)
{
    const struct world *world = entry->world;
    const struct vm_gone_fields fields = {
        .instance = entry->number,
        .host = entry->host,
        .was_running = entry->runs,
        .stores_after_pause = 0,
    };
    recorder_record(world->recorder, world->vms.record_base + kind, entry->vm, cause,
                    record_values(&fields), "");
}

/* Records a running instance as paused when its lease expires (L1). If its node is frozen, the
 * freeze is given as the cause. */
static void on_expiry(void *context)
{
    struct entry *entry = context;
    const struct world *world = entry->world;
    uint64_t cause = 0;
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        if (world->nodes[i].origin == entry->host && world->nodes[i].frozen) {
            cause = machine_stop_cause(world->nodes[i].machine);
        }
    }
    if (entry->runs) {
        entry->runs = false;
        entry->has_lapsed = true;
        say(entry, VM_PAUSED, cause);
    }
}

/* Returns the list link that points to the instance with this number, which must exist. */
static struct entry **find(struct roll *roll, int64_t number)
{
    struct entry **link = &roll->first;
    while (*link != NULL && (*link)->number != number) {
        link = &(*link)->next;
    }
    SIM_ASSERT(*link != NULL);
    return link;
}

static void add(struct roll *roll, const struct news_record *record)
{
    struct entry *entry = checked_malloc(sizeof *entry);
    *entry =
        (struct entry){.next = roll->first,
                       .world = roll->world,
                       .number = record->values[0],
                       .vm = record->origin,
                       .host = (uint32_t)record->values[1],
                       .expiry = sim_event_new(roll->world->sim, record->origin, on_expiry, entry)};
    roll->first = entry;
}

/* Unlinks and frees the entry at `*link`, without writing a record. */
static void drop(struct entry **link)
{
    struct entry *entry = *link;
    *link = entry->next;
    sim_event_free(entry->world->sim, entry->expiry);
    free(entry);
}

bool roll_take(struct roll *roll, struct news_record *record)
{
    uint32_t kind = record->kind - roll->world->vms.record_base;
    if (kind == VM_CREATED) {
        add(roll, record);
    } else if (kind == VM_GONE) {
        struct entry **link = find(roll, record->values[0]);
        record->values[2] = (*link)->runs;
        drop(link);
    } else if (kind == VM_RUNS || kind == VM_PAUSED) {
        struct entry *entry = *find(roll, record->values[0]);
        bool is_known = entry->has_lapsed && kind == VM_PAUSED;
        entry->has_lapsed = false;
        entry->has_run = true;
        entry->runs = kind == VM_RUNS;
        return !is_known;
    }
    return true;
}

void roll_take_lease(struct roll *roll, const struct news_lease *lease)
{
    struct entry *entry = *find(roll, lease->instance);
    struct sim *sim = roll->world->sim;
    if (entry->has_lapsed && lease->runs) { /* The instance runs after all (L2). */
        entry->has_lapsed = false;
        entry->runs = true;
        say(entry, VM_RUNS, 0);
    }
    if (lease->until != SIM_NEVER) {
        sim_event_arm(sim, entry->expiry,
                      lease->until > sim_now(sim) ? lease->until : sim_now(sim));
    } else {
        sim_event_cancel(sim, entry->expiry);
    }
}

uint32_t roll_host_of(const struct roll *roll, uint32_t vm, bool *has_run)
{
    const struct entry *best = NULL;
    for (const struct entry *entry = roll->first; entry != NULL; entry = entry->next) {
        if (entry->vm == vm &&
            (best == NULL || entry->runs + entry->has_run > best->runs + best->has_run)) {
            best = entry;
        }
    }
    *has_run = best != NULL && best->has_run;
    return best != NULL ? best->host : SIM_NONE;
}

void roll_lose(struct roll *roll, const struct world_machine *node)
{
    for (struct entry **link = &roll->first; *link != NULL;) {
        if ((*link)->host == node->origin) {
            say(*link, VM_GONE, 0);
            drop(link);
        } else {
            link = &(*link)->next;
        }
    }
}

void roll_close(struct roll *roll)
{
    while (roll->first != NULL) {
        drop(&roll->first);
    }
}
