#include "checks/judge/judge_evidence.h"

#include "checks/judge/facts.h"
#include "records/log_lines.h"

#include <stdio.h>
#include <string.h>

/* With more ways of failing than this, the errors of further ones are not kept. */
#define ERRORS_MAX 16U

extern const struct facts facts_evidence;

struct state {
    struct judge *judge;
    struct arena *arena;
    struct guest_cut_fields cut;       /* The power cut that the next files belong to. */
    char program[GUEST_PROGRAM_BYTES]; /* The program of the next change or look. */
    struct judge_unsynced *unsynced;
    struct judge_failures **failures; /* by item */
};

const struct judge_unsynced *judge_unsynced(const struct judge *judge)
{
    return ((const struct state *)judge_facts(judge, &facts_evidence))->unsynced;
}

const struct judge_failures *judge_failures(const struct judge *judge, uint32_t item)
{
    return ((const struct state *)judge_facts(judge, &facts_evidence))->failures[item];
}

/* ---- files ---- */

static void take_cut(void *context, const struct record *record)
{
    const struct guest_cut_fields *said = record_fields(record);
    ((struct state *)context)->cut = *said;
}

static void take_program(void *context, const struct record *record)
{
    snprintf(((struct state *)context)->program, GUEST_PROGRAM_BYTES, "%s", record->text);
}

/* Notes an unsynced change of a file's data or name. If a file has both, their records follow each
 * other. */
static void take_unsynced(void *context, const struct record *record)
{
    const struct guest_unsynced_fields *said = record_fields(record);
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    struct judge_unsynced *file = state->unsynced;
    if (part.kind != SCENARIO_VM) {
        return;
    }
    if (file == NULL || file->vm != part.index || file->cut.at != state->cut.at ||
        strcmp(file->path, record->text) != 0) {
        file = arena_alloc(state->arena, sizeof *file);
        *file = (struct judge_unsynced){
            .before = state->unsynced,
            .vm = part.index,
            .cut = state->cut,
            .path = arena_copy(state->arena, record->text, strlen(record->text)),
            .size = said->size,
            .seen = {.size = -1, .service = -1}};
        state->unsynced = file;
    }
    *(said->change == GUEST_CHANGED_DATA ? &file->data : &file->name) = *said;
    *(said->change == GUEST_CHANGED_DATA ? &file->has_data : &file->has_name) = true;
    memcpy(said->change == GUEST_CHANGED_DATA ? file->data_by : file->name_by, state->program,
           GUEST_PROGRAM_BYTES);
}

static void take_sync_failed(void *context, const struct record *record)
{
    const struct guest_sync_failed_fields *said = record_fields(record);
    struct state *state = context;
    if (judge_part_of(state->judge, record->origin).kind == SCENARIO_VM &&
        state->unsynced != NULL) {
        state->unsynced->sync_failed_at = said->at;
    }
}

/* Draws the conclusions from the state in which a file was found (E1). */
static void conclude(struct judge_unsynced *file)
{
    const bool is_missing = file->seen.found == GUEST_FOUND_MISSING;
    const bool differs = file->seen.size >= 0 && file->size >= 0 && file->seen.size != file->size;
    if (file->name.change == GUEST_CREATED_NAME) {
        file->has_name &= is_missing;
        file->name.is_discarded = is_missing;
    } else if (file->name.change == GUEST_REMOVED_NAME) {
        file->has_name &= !is_missing;
        file->name.is_discarded = !is_missing;
    } else {
        file->name.is_discarded |= is_missing || (differs && !file->has_data);
    }
    /* After a rename that was discarded, the data may be whole under the old name. */
    if (!file->has_name || file->name.change != GUEST_REPLACED_NAME) {
        file->data.is_discarded |= differs || (is_missing && file->has_name);
    }
}

/* Notes that a program has accessed an unsynced file after the boot, and what it found. */
static void take_looks(void *context, const struct record *record)
{
    const struct guest_looks_fields *said = record_fields(record);
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    struct judge_unsynced *file = part.kind == SCENARIO_VM ? state->unsynced : NULL;
    while (file != NULL && (file->vm != part.index || strcmp(file->path, record->text) != 0)) {
        file = file->before;
    }
    if (file == NULL) {
        return;
    }
    if (said->look > file->seen.look) {
        file->seen.look = said->look;
        file->seen.service = said->service;
        memcpy(file->seen_by, state->program, GUEST_PROGRAM_BYTES);
    }
    if (said->found != GUEST_FOUND_UNKNOWN && file->seen.found != GUEST_FOUND_MISSING &&
        file->seen.size < 0) {
        file->seen.found = said->found;
        file->seen.size = said->found == GUEST_FOUND_PRESENT ? said->size : -1;
        conclude(file);
    }
}

/* ---- operations ---- */

static bool are_alike(const char *error, const char *other)
{
    char patterns[2][LOG_LINE_BYTES];
    log_line_pattern(error, patterns[0]);
    log_line_pattern(other, patterns[1]);
    return strcmp(patterns[0], patterns[1]) == 0;
}

static void take_failure(void *context, const struct record *record)
{
    const struct guest_operation_fails_fields *said = record_fields(record);
    struct state *state = context;
    const struct scenario_part part = judge_part_of(state->judge, record->origin);
    if (part.kind != SCENARIO_ACTION) {
        return;
    }
    struct judge_failures **link = &state->failures[part.index];
    const char *error = record->text;
    for (uint32_t count = 1; *link != NULL; link = &(*link)->next, count++) {
        if ((*link)->how.end == said->end && (*link)->how.status == said->status &&
            are_alike((*link)->error, error)) {
            break;
        }
        if (count >= ERRORS_MAX) {
            error = "";
        }
    }
    if (*link == NULL) {
        *link = arena_alloc(state->arena, sizeof **link);
        (*link)->how = *said;
        (*link)->error = arena_copy(state->arena, error, strlen(error));
    }
    (*link)->count++;
}

static const struct reading readings[] = {
    READS(guest_record_kinds[GUEST_CUT], take_cut),
    READS(guest_record_kinds[GUEST_PROGRAM], take_program),
    READS(guest_record_kinds[GUEST_UNSYNCED], take_unsynced),
    READS(guest_record_kinds[GUEST_SYNC_FAILED], take_sync_failed),
    READS(guest_record_kinds[GUEST_LOOKS], take_looks),
    READS(guest_record_kinds[GUEST_OPERATION_FAILS], take_failure),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge,
                            .arena = arena,
                            .failures = (struct judge_failures **)arena_alloc(
                                arena, scenario_item_capacity(scenario) * sizeof(void *))};
    return state;
}

static const struct property_row no_rows[] = {{0}};

const struct facts facts_evidence = {
    .open = open_state, .readings = readings, .properties = {.rows = no_rows}};
