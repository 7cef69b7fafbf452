#include "checks/judge/judge_observations.h"

#include "checks/judge/facts.h"
#include "records/guest_records.h"

#include <string.h>

extern const struct facts facts_observations;

struct state {
    struct judge *judge;
    struct arena *arena;
    struct judge_observation *first, **end;
};

const struct judge_observation *judge_observations(const struct judge *judge)
{
    const struct state *state = judge_facts(judge, &facts_observations);
    return state->first;
}

static void take_observation(void *context, const struct record *record)
{
    const struct guest_observed_fields *said = record_fields(record);
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (part.kind != SCENARIO_VM) {
        return;
    }

    for (struct judge_observation *seen = state->first; seen != NULL; seen = seen->next) {
        if (seen->what == said->what && seen->vm == part.index &&
            strcmp(seen->name, record->text) == 0) {
            seen->last_at = record->time;
            return;
        }
    }

    struct judge_observation *added = arena_alloc(state->arena, sizeof *added);
    *added = (struct judge_observation){.what = (enum guest_observation)said->what,
                                        .vm = part.index,
                                        .last_at = record->time,
                                        .name = arena_print(state->arena, "%s", record->text)};
    *state->end = added;
    state->end = &added->next;
}

static const struct reading readings[] = {
    READS(guest_record_kinds[GUEST_OBSERVED], take_observation),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    (void)scenario;
    *state = (struct state){.judge = judge, .arena = arena, .end = &state->first};
    return state;
}

const struct facts facts_observations = {
    .open = open_state,
    .readings = readings,
    .properties = {.rows = (const struct property_row[]){{0}}},
};
