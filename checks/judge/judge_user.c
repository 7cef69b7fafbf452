/* checks/judge/judge_user.c - facts from the records of a user's services. */
#include "checks/judge/judge_user.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/values.h"
#include "language/user_services.h"
#include "sim/basics.h"

#include <stdio.h>
#include <string.h>

/* Each kind has a slot for its count, and one for each field. A property's id is its slot. */
#define SLOTS      (1 + RECORD_VALUES_MAX)
#define NAME_BYTES 96u

extern const struct facts facts_user;

static const struct rt_record_kind *kinds[RT_SERVICE_RECORDS_MAX];
static uint32_t kind_count;
static struct reading readings[RT_SERVICE_RECORDS_MAX + 1];
static struct property_row rows[RT_SERVICE_RECORDS_MAX * SLOTS + 1];
static char names[RT_SERVICE_RECORDS_MAX * SLOTS][NAME_BYTES];

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    int64_t *slots; /* by machine, nodes before clients; then by kind */
};

static int64_t *slots_of(const struct state *state, struct scenario_part machine)
{
    size_t index =
        machine.index + (machine.kind == SCENARIO_CLIENT ? state->scenario->node_count : 0);
    return &state->slots[index * kind_count * SLOTS];
}

static uint32_t field_count(const struct rt_record_kind *kind)
{
    uint32_t count = 0;
    while (count < ARRAY_LENGTH(kind->fields) && kind->fields[count].unit != RT_UNIT_END) {
        count++;
    }
    return count;
}

/* Counts a record of a user's service for its machine and kind, and keeps its fields as the latest
 * values. */
static void take(void *context, const struct record *record)
{
    struct state *state = context;
    struct scenario_part machine = judge_part_of(state->judge, record->origin);
    const char *name = recorder_kind(state->judge->recorder, record->kind)->name;
    for (uint32_t i = 0; i < kind_count; i++) {
        if (strcmp(kinds[i]->name, name) == 0) {
            int64_t *slots = slots_of(state, machine) + i * SLOTS;
            slots[0]++;
            memcpy(slots + 1, record->values, field_count(kinds[i]) * sizeof *slots);
            judge_changed(state->judge, machine);
        }
    }
}

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct state *state = judge_facts(judge, &facts_user);
    const int64_t *slots = slots_of(state, part);
    uint32_t slot = (uint32_t)property->id, count = slot - slot % SLOTS;
    bool known = state->scenario->software_count > 0 && (slot == count || slots[count] > 0);
    return known ? value_number(slots[slot]) : value_unknown();
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    size_t machines = (size_t)scenario->node_count + scenario->client_count;
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){judge, scenario,
                            arena_alloc(arena, machines * kind_count * SLOTS * sizeof(int64_t))};
    return state;
}

static enum quantity_kind quantity_of(enum rt_unit unit)
{
    switch (unit) {
    case RT_UNIT_BYTES:
        return QUANTITY_SIZE;
    case RT_UNIT_NS:
    case RT_UNIT_INSTANT:
        return QUANTITY_TIME;
    case RT_UNIT_BPS:
        return QUANTITY_RATE;
    default:
        return QUANTITY_COUNT;
    }
}

/* Declares the reading and the properties of one record kind, starting at `row`. Returns the
 * next free row. */
static struct property_row *declare(const struct rt_record_kind *kind, struct property_row *row)
{
    const struct property_row count = {PROPERTY_CLASS(SCENARIO_NODE) |
                                           PROPERTY_CLASS(SCENARIO_CLIENT),
                                       kind->name,
                                       IN_UNIT(QUANTITY_COUNT, FINAL_WORK),
                                       NO_LACK,
                                       UNTRUSTED(FIGURE_NO_ESTIMATE),
                                       .meaning = kind->meaning,
                                       .id = (int)(kind_count * SLOTS)};
    readings[kind_count] = (struct reading)READS(*kind, take);
    kinds[kind_count++] = kind;
    *row++ = count;
    for (uint32_t i = 0; i < field_count(kind); i++, row++) {
        *row = count;
        row->id += 1 + (int)i;
        row->name = names[row->id];
        row->type = kind->fields[i].unit == RT_UNIT_FLAG ? PROPERTY_FLAG : PROPERTY_QUANTITY;
        row->unit = quantity_of(kind->fields[i].unit);
        snprintf(names[row->id], NAME_BYTES, "%s.%s", kind->name, kind->fields[i].name);
    }
    return row;
}

void judge_user_declare(void)
{
    struct property_row *row = rows;
    for (uint32_t i = 0; user_service_at(i) != NULL; i++) {
        for (uint32_t j = 0; j < user_service_at(i)->record_count; j++) {
            row = declare(&user_service_at(i)->records[j], row);
        }
    }
}

const struct facts facts_user = {
    .open = open_state, .readings = readings, .properties = {.rows = rows, .value = value_of}};
