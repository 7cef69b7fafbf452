/* checks/judge/storage/judge_backups.c - the size and kind of each backup that belongs to a chain. */
#include "checks/judge/facts.h"
#include "checks/judge/values.h"
#include "language/timeline/scenario_timeline.h"
#include "records/run_records.h"

struct stored {
    const struct stored *next;
    uint32_t item;
    int64_t bytes;
    bool is_incremental;
};

struct state {
    struct judge *judge;
    struct arena *arena;
    const struct stored *backups;
};

extern const struct facts facts_backups;

static void *open_facts(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    (void)scenario;
    *state = (struct state){.judge = judge, .arena = arena};
    return state;
}

static void take_stored(void *context, const struct record *record)
{
    struct state *state = context;
    const struct backup_stored_fields *fields = record_fields(record);
    struct stored *stored = arena_alloc(state->arena, sizeof *stored);
    *stored = (struct stored){state->backups, judge_touch(state->judge, record, SCENARIO_ACTION),
                              fields->copied, fields->incremental != 0};
    state->backups = stored;
}

static const struct stored *find_stored(const struct judge *judge, uint32_t item)
{
    const struct stored *stored =
        ((const struct state *)judge_facts(judge, &facts_backups))->backups;
    while (stored != NULL && stored->item != item) {
        stored = stored->next;
    }
    return stored;
}

static const char *const kinds[] = {"full", "incremental", NULL};

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct stored *stored = find_stored(judge, part.index);
    if (stored == NULL) {
        return value_unknown();
    }
    return property_is(property, "copied") ? value_number(stored->bytes)
                                           : value_word(kinds[stored->is_incremental]);
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_BACKUP_STORED], take_stored),
    {0},
};

static const struct property_row rows[] = {
    {PROPERTY_OF(SCENARIO_BACKUP), "copied", IN_UNIT(QUANTITY_SIZE, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_DISK_BYTES),
     .meaning = "What it has copied, once it has succeeded. Known if it has a repository, or its "
                "volume has incremental backups."},
    {PROPERTY_OF(SCENARIO_BACKUP), "kind", IN_WORDS(kinds), NO_LACK, UNTRUSTED(FIGURE_EXACT),
     .meaning = "Whether it has copied all data or only the changes. Known like `copied`."},
    {0},
};

const struct facts facts_backups = {
    .open = open_facts, .readings = readings, .properties = {.rows = rows, .value = value_of}};
