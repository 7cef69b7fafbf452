/* checks/judge/network/judge_carried.c - sums up what links have delivered, by network and by line. */
#include "checks/judge/network/judge_carried.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "records/run_records.h"

#include <string.h>

extern const struct facts facts_carried;

struct sums {
    uint64_t bytes[CARRIED_KINDS];
};

struct state {
    struct judge *judge;
    struct sums *networks, *lines;
};

static void add(struct sums *sums, const struct record *record)
{
    for (uint32_t kind = 0; kind < CARRIED_KINDS; kind++) {
        sums->bytes[kind] += (uint64_t)record->values[kind];
    }
}

/* Adds a link.carried record to the sums. The origin's path ends with '<' for the direction
 * towards a NIC, or towards the first network of a line. */
static void take_carried(void *context, const struct record *record)
{
    struct state *state = context;
    const struct scenario *scenario = state->judge->scenario;
    struct scenario_part part = judge_part_of(state->judge, record->origin);
    bool is_back =
        strchr(sim_origin_path(recorder_sim(state->judge->recorder), record->origin), '<') != NULL;
    struct record copy;
    record = recorder_magnified(state->judge->recorder, record, &copy);
    if (part.kind == SCENARIO_LINE) {
        add(&state->lines[part.index], record);
        add(&state->networks[scenario->lines[part.index].between.items[is_back ? 0 : 1]], record);
    } else if (!is_back) {
        add(&state->networks[scenario->links[part.index].network], record);
    }
}

static void *open_carried(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state =
        (struct state){judge, arena_alloc(arena, scenario->network_count * sizeof(struct sums)),
                       arena_alloc(arena, scenario->line_count * sizeof(struct sums))};
    /* Listen directly, because readings do not receive detail records. */
    uint32_t kind = recorder_kind_find(judge->recorder, run_record_kinds[RUN_LINK_CARRIED].name);
    SIM_ASSERT(kind != SIM_NONE);
    recorder_listen(judge->recorder, kind, take_carried, state);
    return state;
}

uint64_t judge_carried(const struct judge *judge, struct scenario_part part, enum carried_kind kind)
{
    const struct state *state = judge_facts(judge, &facts_carried);
    return (part.kind == SCENARIO_LINE ? state->lines : state->networks)[part.index].bytes[kind];
}

static const struct reading readings[] = {{0}};
static const struct property_row rows[] = {{0}};

const struct facts facts_carried = {
    .open = open_carried, .readings = readings, .properties = {.rows = rows}};
