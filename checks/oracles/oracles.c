/* checks/oracles/oracles.c - runs the rows of oracle_table.h, and keeps their verdicts. */
#include "checks/oracles/oracles.h"

#include "checks/judge/judge.h"
#include "checks/oracles/oracle.h"
#include "checks/oracles/violations.h"
#include "cluster/migration/migration_records.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ORACLE(upper, lower, ...) &lower##_oracle,
#define TRACKER(name)        &name##_tracker,
static const struct oracle_row *const table[] = {ORACLE_TABLE(ORACLE, ORACLE)
                                                     ORACLE_TRACKERS(TRACKER)};
#define ROWS (sizeof table / sizeof table[0])

struct oracles {
    struct arena arena;
    struct readings *readings;
    struct scenario_part *parts; /* by origin */
    uint32_t origin_count;
    struct oracle_run runs[ROWS];
    struct oracle_violation *first_violations[ROWS], *last_violations[ROWS];
};

const char *oracle_name(enum oracle oracle)
{
    SIM_ASSERT(oracle < ORACLES);
    return table[oracle]->name;
}

const char *oracle_meaning(enum oracle oracle)
{
    SIM_ASSERT(oracle < ORACLES);
    return table[oracle]->meaning;
}

static enum oracle whole_of(const struct oracle_row *row)
{
    enum oracle whole = 0;
    while (whole < ORACLES && table[whole] != row->part_of) {
        whole++;
    }
    return whole;
}

enum oracle oracle_whole(enum oracle oracle)
{
    SIM_ASSERT(oracle < ORACLES);
    return whole_of(table[oracle]);
}

/* ---- for the oracles ------------------------------------------------------------------------- */

/* Returns whether this is the first violation. */
static bool count(struct oracle_run *oracle, sim_time now, bool holds)
{
    struct oracle_verdict *verdict = &oracle->verdict;
    if (oracle->is_blind) {
        return false;
    }
    verdict->judged++;
    if (verdict->held == TRUTH_FALSE) {
        return false;
    }
    verdict->held = holds ? TRUTH_TRUE : TRUTH_FALSE;
    verdict->at = holds ? 0 : now;
    return !holds;
}

void oracle_check(struct oracle_run *oracle, sim_time now, bool holds, const char *format, ...)
{
    struct oracle_verdict *verdict = &oracle->verdict;
    if (count(oracle, now, holds)) {
        va_list arguments;
        va_start(arguments, format);
        (void)vsnprintf(verdict->what, sizeof verdict->what, format, arguments);
        va_end(arguments);
    }
    if (oracle->whole != NULL && !oracle->is_blind && count(oracle->whole, now, holds)) {
        memcpy(oracle->whole->verdict.what, verdict->what, sizeof verdict->what);
        oracle->whole->verdict.is_told_by_part = verdict->name != NULL;
    }
}

static void keep_violation(struct oracle_run *oracle, sim_time now, const char *claim,
                           const char *what, bool is_sequel)
{
    struct oracles *all = oracle->all;
    const size_t row = (size_t)(oracle - all->runs);
    oracle_check(oracle, now, false, "%s", what);
    const struct oracle_violation *same = all->first_violations[row];
    while (same != NULL && strcmp(same->claim, claim) != 0) {
        same = same->next;
    }
    if (same != NULL || oracle->is_blind) {
        return;
    }
    struct oracle_violation *added = arena_alloc(&all->arena, sizeof *added);
    *added = (struct oracle_violation){
        .at = now,
        .claim = arena_copy(&all->arena, claim, strlen(claim)),
        .what = arena_copy(&all->arena, what, strnlen(what, sizeof oracle->verdict.what - 1)),
        .is_sequel = is_sequel,
    };
    if (all->last_violations[row] != NULL) {
        all->last_violations[row]->next = added;
    } else {
        all->first_violations[row] = added;
    }
    all->last_violations[row] = added;
}

void oracle_violate(struct oracle_run *oracle, sim_time now, const char *claim, const char *what)
{
    keep_violation(oracle, now, claim, what, false);
}

void oracle_violate_as_sequel(struct oracle_run *oracle, sim_time now, const char *what)
{
    keep_violation(oracle, now, what, what, oracle->verdict.held == TRUTH_FALSE);
}

bool oracle_skip_if(struct oracle_run *oracle, enum skip_reason excuse, bool applies)
{
    (oracle->whole != NULL ? oracle->whole : oracle)->verdict.excuses |= (uint32_t)applies
                                                                         << excuse;
    return applies;
}

bool oracle_is(const struct oracle_run *oracle, enum oracle which)
{
    return oracle == &oracle->all->runs[which];
}

bool oracle_passes(struct oracle_run *oracle, bool holds)
{
    if (holds) {
        oracle_check(oracle, 0, true, "%s", "");
    }
    return holds;
}

const void *oracle_state_of(const struct oracle_run *oracle, const struct oracle_row *row)
{
    for (size_t i = ROWS; i-- > 0;) {
        if (table[i] == row) {
            return oracle->all->runs[i].state;
        }
    }
    SIM_ASSERT(false && "it has a row in oracle_table.h");
    return NULL;
}

struct scenario_part oracle_part(const struct oracle_run *oracle, uint32_t origin)
{
    if (origin >= oracle->all->origin_count) {
        return (struct scenario_part){SCENARIO_NO_PART, SIM_NONE};
    }
    return oracle->all->parts[origin];
}

uint32_t oracle_index(const struct oracle_run *oracle, uint32_t origin,
                      enum scenario_part_kind kind)
{
    struct scenario_part part = oracle_part(oracle, origin);
    return part.kind == kind ? part.index : SIM_NONE;
}

/* The item of the timeline that a request number stands for, or SIM_NONE. */
const struct scenario_item *oracle_item(const struct oracle_run *oracle,
                                        const struct record *record)
{
    uint32_t index = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    return index != SIM_NONE ? &oracle->scenario->timeline[index] : NULL;
}

uint32_t oracle_migration(const struct oracle_run *oracle, int64_t request)
{
    if (request < 1 || (uint64_t)request > oracle->scenario->item_count ||
        !scenario_action_moves_one(oracle->scenario->timeline[request - 1].kind)) {
        return SIM_NONE;
    }
    return (uint32_t)(request - 1);
}

void *oracle_skip_reported(void *context, const struct record *record)
{
    /* All records of migrations begin with their request. */
    const struct migration_step_fields *said = record_fields(record);
    return said->request < 0 ? NULL : context;
}

const char *oracle_node_name(const struct oracle_run *oracle, uint32_t node)
{
    return node < oracle->scenario->node_count ? oracle->scenario->nodes[node].name : "?";
}

const char *oracle_vm_name(const struct oracle_run *oracle, uint32_t vm)
{
    return oracle->scenario->vms[vm].name;
}

/* ---- life ------------------------------------------------------------------------------------ */

static void name_origins(struct oracles *oracles, const struct scenario *scenario,
                         const struct sim *sim)
{
    for (uint32_t i = oracles->origin_count; i < sim_origin_count(sim); i++) {
        oracles->parts[i] = judge_part_named(scenario, sim_origin_path(sim, i));
    }
    oracles->origin_count = sim_origin_count(sim);
}

void oracles_add_items(struct oracles *oracles, uint32_t first)
{
    const struct scenario *scenario = oracles->runs[0].scenario;
    name_origins(oracles, scenario, recorder_sim(oracles->runs[0].recorder));
    for (size_t i = 0; i < ROWS; i++) {
        for (uint32_t item = first; table[i]->add_item != NULL && item < scenario->item_count;
             item++) {
            table[i]->add_item(&oracles->runs[i], item);
        }
    }
}

struct oracles *oracles_new(const struct scenario *scenario, struct recorder *recorder)
{
    struct oracles *oracles = calloc(1, sizeof *oracles);
    const struct sim *sim = recorder_sim(recorder);
    SIM_ASSERT(oracles != NULL);
    arena_init(&oracles->arena);
    size_t origins = (size_t)sim_origin_count(sim) + scenario->item_room;
    oracles->parts = arena_alloc(&oracles->arena, origins * sizeof *oracles->parts);
    name_origins(oracles, scenario, sim);
    oracles->readings = readings_new(&oracles->arena, recorder);
    for (size_t i = 0; i < ROWS; i++) {
        const struct oracle_row *row = table[i];
        struct oracle_run *run = &oracles->runs[i];
        *run = (struct oracle_run){
            .scenario = scenario,
            .recorder = recorder,
            .arena = &oracles->arena,
            .all = oracles,
            .verdict = {.name = row->name, .meaning = row->meaning, .held = TRUTH_UNKNOWN},
        };
        if (row->part_of != NULL) {
            run->whole = &oracles->runs[whole_of(row)];
            run->verdict.part_of = row->part_of->name;
        }
        run->state = row->open != NULL ? row->open(run) : NULL;
        readings_add(oracles->readings, row->readings, run, NULL);
    }
    oracles_add_items(oracles, 0);
    readings_listen(oracles->readings);
    return oracles;
}

void oracles_free(struct oracles *oracles)
{
    for (size_t i = 0; i < ROWS; i++) {
        if (table[i]->close != NULL) {
            table[i]->close(&oracles->runs[i]);
        }
    }
    arena_close(&oracles->arena);
    free(oracles);
}

void oracles_blind(struct oracles *oracles, enum oracle oracle)
{
    struct oracle_run *run = &oracles->runs[oracle];
    run->is_blind = true;
    if (run->verdict.held == TRUTH_TRUE) {
        run->verdict.held = TRUTH_UNKNOWN;
        run->verdict.judged = run->verdict.judged_ms = 0;
    }
}

bool oracles_wait(const struct oracles *oracles, sim_time now)
{
    for (size_t i = 0; i < ROWS; i++) {
        if (table[i]->waits != NULL && table[i]->waits(&oracles->runs[i], now)) {
            return true;
        }
    }
    return false;
}

void oracles_finish(struct oracles *oracles, sim_time now)
{
    for (size_t i = 0; i < ROWS; i++) {
        if (table[i]->finish != NULL) {
            table[i]->finish(&oracles->runs[i], now);
        }
    }
}

void oracles_verdict(const struct oracles *oracles, enum oracle oracle, struct oracle_verdict *out)
{
    SIM_ASSERT(oracle < ORACLES);
    *out = oracles->runs[oracle].verdict;
}

const struct oracle_violation *oracles_violations(const struct oracles *oracles, enum oracle oracle)
{
    SIM_ASSERT(oracle < ORACLES);
    return oracles->first_violations[oracle];
}
