#include "checks/judge/cluster/judge_postcopy.h"

#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "checks/judge/values.h"
#include "cluster/migration/migration_records.h"
#include "language/timeline/scenario_timeline.h"
#include "sim/basics.h"
#include "vm/vm_records.h"

extern const struct facts facts_postcopy;

/* What the records of a target's node software refer to: a request, and its post-copy. */
struct arrival {
    struct arrival *next;
    int64_t request;
    struct judge_postcopy *postcopy;
};

struct state {
    struct judge *judge;
    struct arena *arena;
    struct judge_postcopy *first, **end;
    struct judge_postcopy **of_vm, **of_item; /* The latest of each, or NULL. */
    struct arrival *arrivals;
    int64_t *requests; /* For each VM, that of its latest migration. */
};

const struct judge_postcopy *judge_postcopies(const struct judge *judge)
{
    return ((const struct state *)judge_facts(judge, &facts_postcopy))->first;
}

const struct judge_postcopy *judge_postcopy(const struct judge *judge, uint32_t item)
{
    return ((const struct state *)judge_facts(judge, &facts_postcopy))->of_item[item];
}

struct postcopy_times judge_postcopy_times(const struct judge *judge,
                                           const struct judge_postcopy *postcopy)
{
    const sim_time until = min_i64(postcopy->ended, judge_now(judge));
    const sim_time stall_ns =
        postcopy->stalled_since != SIM_NEVER ? until - postcopy->stalled_since : 0;
    return (struct postcopy_times){until - postcopy->began, postcopy->waited_ns + stall_ns,
                                   max_i64(postcopy->longest_ns, stall_ns)};
}

/* ---- the hardware's records ---- */

static void note_change(const struct state *state, const struct judge_postcopy *postcopy)
{
    if (postcopy->item != SIM_NONE) {
        judge_migration_changed(state->judge, postcopy->item);
    }
}

/* Returns the migration of the timeline by which the VM has just begun to run, or SIM_NONE. */
static uint32_t find_item(const struct judge *judge, uint32_t vm, sim_time now)
{
    for (uint32_t n = 0; n < judge->move_count; n++) {
        const uint32_t item = judge->moves[n];
        const struct judge_migration *m = &judge->items[item].migration;
        if (judge->scenario->timeline[item].action.migrate.vm == vm && m->arrived &&
            m->last_resumed_at == now) {
            return item;
        }
    }
    return SIM_NONE;
}

static struct judge_postcopy *begin(struct state *state, uint32_t vm, const struct record *record)
{
    const struct vm_missing_pages_fields *said = record_fields(record);
    const struct judge_vm *facts = judge_vm(state->judge, vm);
    struct judge_postcopy *postcopy = arena_alloc(state->arena, sizeof *postcopy);
    *postcopy = (struct judge_postcopy){.vm = vm,
                                        .from = facts->left_node,
                                        .to = facts->node,
                                        .item = find_item(state->judge, vm, record->time),
                                        .instance = said->instance,
                                        .began = record->time,
                                        .ended = SIM_NEVER,
                                        .pause_ns = record->time -
                                                    min_i64(facts->still_before, record->time),
                                        .pages = (uint64_t)said->missing,
                                        .stalled_since = SIM_NEVER};
    *state->end = state->of_vm[vm] = postcopy;
    state->end = &postcopy->next;

    struct arrival *arrival = arena_alloc(state->arena, sizeof *arrival);
    *arrival = (struct arrival){state->arrivals, state->requests[vm], postcopy};
    state->arrivals = arrival;
    if (postcopy->item != SIM_NONE) {
        state->of_item[postcopy->item] = postcopy;
        arrival->request = postcopy->item + 1;
    }
    return postcopy;
}

/* Ends a migration anew if the pages contradict its outcome, which judge_end_migration corrects.
 * It also ends with its post-copy if the source has no power to report that. */
static void correct_outcome(struct judge *judge, const struct judge_postcopy *postcopy,
                            sim_time now)
{
    const struct judge_migration *m = &judge->items[postcopy->item].migration;
    const bool is_complete = postcopy->missing_pages == 0;
    if (m->ended && !m->given_up && m->completed != is_complete) {
        judge_end_migration(judge, postcopy->item, now, judge_result(judge, postcopy->item));
    } else if (!m->ended && postcopy->ended != SIM_NEVER &&
               judge->nodes[m->from_node] == JUDGE_POWERED_DOWN) {
        judge_end_migration(judge, postcopy->item, now,
                            result_of(OUTCOME_FAILED, REASON(NODE_LOST, "the source lost power")));
    }
}

static void take_progress(void *context, const struct record *record)
{
    struct state *state = context;
    const struct vm_missing_pages_fields *said = record_fields(record);
    const struct scenario_part vm = judge_part_of(state->judge, record->origin);
    if (vm.kind != SCENARIO_VM) {
        return;
    }
    struct judge_postcopy *postcopy = state->of_vm[vm.index];
    if (postcopy == NULL || postcopy->instance < said->instance) {
        postcopy = begin(state, vm.index, record);
    } else if (postcopy->instance > said->instance) {
        return;
    }

    /* A short wait has no record of its own, and is taken to have ended now. */
    if (said->longest > postcopy->longest_ns && postcopy->stalled_since == SIM_NEVER) {
        judge_stall_begins(state->judge, postcopy, record->time - said->longest);
        judge_stall_ends(state->judge, postcopy, record->time);
    }
    if (said->lost != 0) {
        judge_stall_begins(state->judge, postcopy, record->time);
    }

    postcopy->missing_pages = (uint64_t)said->missing;
    postcopy->waits = (uint64_t)said->waits;
    postcopy->waited_ns = said->waited;
    postcopy->longest_ns = said->longest;
    postcopy->is_lost = said->lost != 0;
    postcopy->ended = postcopy->is_lost || said->missing == 0 ? record->time : SIM_NEVER;
    if (postcopy->item != SIM_NONE) {
        correct_outcome(state->judge, postcopy, record->time);
    }
    note_change(state, postcopy);
}

static void take_stalled(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct vm_stalled_fields *said = record_fields(record);
    const struct scenario_part vm = judge_part_of(state->judge, record->origin);
    struct judge_postcopy *postcopy = vm.kind == SCENARIO_VM ? state->of_vm[vm.index] : NULL;
    if (postcopy == NULL || postcopy->instance != said->instance) {
        return;
    }

    if (said->stalled != 0) {
        postcopy->stalled_since = record->time - said->waited;
        judge_stall_begins(state->judge, postcopy, postcopy->stalled_since);
    } else {
        postcopy->stalled_since = SIM_NEVER;
        postcopy->longest_ns = max_i64(postcopy->longest_ns, said->waited);
        postcopy->waited_ns += said->waited;
        judge_stall_ends(state->judge, postcopy, record->time);
    }
}

/* ---- the records of node software ---- */

static void take_ordered(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct migration_ordered_fields *said = record_fields(record);
    const struct scenario_part vm = scenario_find(state->judge->scenario, record->text);
    if (vm.kind == SCENARIO_VM) {
        state->requests[vm.index] = said->request;
    }
}

/* Returns the post-copy that a record of its target is about to change, or NULL. */
static void *find_by_request(void *context, const struct record *record)
{
    const struct state *state = context;
    const struct migration_abandoned_fields *said = record_fields(record);
    const uint32_t node = judge_part_of(state->judge, record->origin).index;
    for (const struct arrival *each = state->arrivals; each != NULL; each = each->next) {
        if (each->request == said->request && each->postcopy->to == node) {
            note_change(state, each->postcopy);
            return each->postcopy;
        }
    }
    return NULL;
}

static void take_interrupted(void *context, const struct record *record)
{
    struct judge_postcopy *postcopy = context;
    const struct migration_interrupted_fields *said = record_fields(record);
    postcopy->interruptions += said->interrupted != 0;
}

static void take_abandoned(void *context, const struct record *record)
{
    const struct state *state = context;
    struct judge_postcopy *postcopy = find_by_request(context, record);
    if (postcopy != NULL) {
        postcopy->given_up = arena_print(state->arena, "%s", record->text);
    }
}

static const struct reading readings[] = {
    READS(vm_record_kinds[VM_MISSING_PAGES], take_progress),
    READS(vm_record_kinds[VM_STALLED], take_stalled),
    READS(migration_record_kinds[MIGRATION_ORDERED], take_ordered),
    READS_INTO(migration_record_kinds[MIGRATION_INTERRUPTED], find_by_request, take_interrupted),
    READS(migration_record_kinds[MIGRATION_ABANDONED], take_abandoned),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){
        .judge = judge,
        .arena = arena,
        .end = &state->first,
        .of_vm = arena_alloc(arena, scenario->vm_count * sizeof(struct judge_postcopy *)),
        .of_item =
            arena_alloc(arena, scenario_item_capacity(scenario) * sizeof(struct judge_postcopy *)),
        .requests = arena_alloc(arena, scenario->vm_count * sizeof *state->requests),
    };
    return state;
}

/* ---- properties ---- */

enum { DURATION, PAGES, MISSING, WAITS, WAIT_TIME, LONGEST_WAIT, INTERRUPTIONS };

static struct expression_value value_of(const struct judge *judge, struct scenario_part part,
                                        const struct property_row *property)
{
    const struct judge_postcopy *postcopy = judge_postcopy(judge, part.index);
    if (postcopy == NULL) {
        return value_unknown();
    }

    const struct postcopy_times times = judge_postcopy_times(judge, postcopy);
    const int64_t values[] = {
        [DURATION] = times.duration_ns,
        [PAGES] = (int64_t)postcopy->pages,
        [MISSING] = (int64_t)postcopy->missing_pages,
        [WAITS] = (int64_t)postcopy->waits,
        [WAIT_TIME] = times.waited_ns,
        [LONGEST_WAIT] = times.longest_ns,
        [INTERRUPTIONS] = postcopy->interruptions,
    };
    return value_number(values[property->id]);
}

/* A migration that has succeeded by pre-copy has had no occasion for these values. */
static bool is_spare(const struct judge *judge, struct scenario_part part,
                     const struct property_row *property)
{
    (void)property;
    return judge_postcopy(judge, part.index) == NULL &&
           judge_migration(judge, part.index)->completed;
}

#define OF_MOVE PROPERTY_OF(SCENARIO_MIGRATE)

static const struct property_row rows[] = {
    {OF_MOVE, "post-copy.duration", IN_UNIT(QUANTITY_TIME, OPEN_LACKING_PAGES), NO_LACK,
     UNTRUSTED(FIGURE_MIGRATION), .id = DURATION,
     .meaning = "How long the VM ran with missing pages, so that the loss of either host would "
                "have lost it."},
    {OF_MOVE, "post-copy.pages", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_PAGES), .id = PAGES,
     .meaning = "Pages that were missing when the VM began to run on the target."},
    {OF_MOVE, "post-copy.missing-pages", IN_UNIT(QUANTITY_COUNT, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_PAGES), .id = MISSING,
     .meaning = "Pages that are still missing, as last recorded."},
    {OF_MOVE, "post-copy.waits", IN_UNIT(QUANTITY_COUNT, OPEN_LACKING_PAGES),
     MEASURES(LACK_WORK, GAUGE_EVENTS), UNTRUSTED(FIGURE_EXACT), .id = WAITS,
     .meaning = "How often the guest had to wait for a missing page."},
    {OF_MOVE, "post-copy.wait-time", IN_UNIT(QUANTITY_TIME, OPEN_LACKING_PAGES),
     MEASURES(LACK_WORK, GAUGE_TIME), UNTRUSTED(FIGURE_MIGRATION), .id = WAIT_TIME,
     .meaning = "The sum of the guest's waits for missing pages (QEMU's blocktime)."},
    {OF_MOVE, "post-copy.longest-wait", IN_UNIT(QUANTITY_TIME, OPEN_LACKING_PAGES),
     MEASURES(LACK_WORK, GAUGE_TIME), UNTRUSTED(FIGURE_MIGRATION), .id = LONGEST_WAIT,
     .meaning = "The guest's longest wait for one page."},
    {OF_MOVE, "post-copy.interruptions", IN_UNIT(QUANTITY_COUNT, OPEN_LACKING_PAGES), NO_LACK,
     UNTRUSTED(FIGURE_EXACT), .id = INTERRUPTIONS,
     .meaning = "How often the background copy lost its connection."},
    {0},
};

const struct facts facts_postcopy = {
    .open = open_state,
    .readings = readings,
    .properties = {.rows = rows, .value = value_of, .is_spare = is_spare},
};
