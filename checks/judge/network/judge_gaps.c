#include "checks/judge/network/judge_gaps.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "nic/net_records.h"
#include "sim/basics.h"

#include <stdlib.h>

extern const struct facts facts_gaps;

struct state {
    struct judge *judge;
    struct reachability *vms;
    uint32_t vm_count;
};

static void take_way(void *context, const struct record *record)
{
    struct state *state = context;
    const struct net_way_cut_fields *said = record_fields(record);
    const uint32_t client = (uint32_t)said->client;
    const struct reachability_change change = {
        .at = record->time - said->ago,
        .client = client != SIM_NONE ? judge_part_of(state->judge, client).index : SIM_NONE,
        .network = judge_part_of(state->judge, (uint32_t)said->network).index,
        .is_cut = said->cut != 0,
        .has_open_way = said->open > 0};
    reachability_take(&state->vms[judge_part_of(state->judge, record->origin).index], change);
}

const struct reachability *judge_reachability(const struct judge *judge, uint32_t vm)
{
    const struct state *state = judge_facts(judge, &facts_gaps);
    return &state->vms[vm];
}

/* Returns the downtimes of a VM. The caller frees the items. */
static struct reachability_periods outages_of(const struct judge *judge, uint32_t vm)
{
    size_t count = 0;
    for (const struct outage *o = judge_outages(judge); o != NULL; o = o->next) {
        count += o->vm == vm;
    }
    struct reachability_periods all = {checked_calloc(count + 1, sizeof *all.items), 0};
    for (const struct outage *o = judge_outages(judge); o != NULL; o = o->next) {
        if (o->vm == vm) {
            all.items[all.count++] = (struct reachability_period){o->began, o->ended};
        }
    }
    return all;
}

void judge_each_gap(const struct judge *judge, uint32_t vm, judge_gap_visitor *visit, void *context)
{
    const struct reachability *own = judge_reachability(judge, vm);
    if (own->way_count == 0) {
        return;
    }
    const struct reachability_periods outages = outages_of(judge, vm);
    for (uint32_t i = 0; i < own->way_count; i++) {
        struct reachability_gap gap = {0};
        while (reachability_next_gap(own, &own->ways[i], outages, judge_now(judge), &gap)) {
            visit(context, &own->ways[i], &gap);
        }
    }
    free(outages.items);
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){judge, arena_alloc(arena, scenario->vm_count * sizeof *state->vms),
                            scenario->vm_count};
    /* Readings get no records of detail. Every run writes this kind, recorded or not. */
    const uint32_t kind = recorder_kind_find(judge->recorder, net_record_kinds[NET_WAY_CUT].name);
    if (kind != SIM_NONE) {
        recorder_listen(judge->recorder, kind, take_way, state);
    }
    return state;
}

static void close_state(void *context)
{
    struct state *state = context;
    for (uint32_t i = 0; i < state->vm_count; i++) {
        reachability_close(&state->vms[i]);
    }
}

static const struct reading readings[] = {{0}};
static const struct property_row rows[] = {{0}};

const struct facts facts_gaps = {
    .open = open_state, .readings = readings, .close = close_state, .properties = {.rows = rows}};
