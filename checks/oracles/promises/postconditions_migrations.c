/* checks/oracles/promises/postconditions_migrations.c - the part of the oracle `orders` that checks
 * that a migration keeps to the settings of its VM and its policy, whoever has ordered it.
 *
 *  M1. A VM moves only in the ways that its `migration` allows.
 *  M2. A VM that an administrator has paused does not run on the target of its migration.
 *  M3. A threshold that doubles does no more than that, and only after `doubles-after` polls. */
#include "checks/oracles/trackers/instances.h"
#include "cluster/migration/migration_policy.h"
#include "cluster/migration/migration_records.h"
#include "language/rules/policy_rules.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "records/action_end.h"
#include "records/run_records.h"
#include "vm/vm_records.h"

struct move {
    struct move *next;
    int64_t request;
    uint32_t origin, vm;
    const struct scenario_policy *policy;
    sim_time threshold_ns, raised_at;
};

struct pause {
    enum { NOT_PAUSED, PAUSED, LEAVING, ARRIVED } phase;
    sim_time arrived_at;
};

struct state {
    struct move *moves;   /* The migrations in progress. */
    struct pause *pauses; /* One for each VM. */
};

static struct state *state_of(const void *oracle)
{
    return ((const struct oracle_run *)oracle)->state;
}

/* Returns the link to the migration that the record is about. It holds NULL if that is unknown. */
static struct move **find_move(const void *oracle, const struct record *record, int64_t request)
{
    struct move **link = &state_of(oracle)->moves;
    while (*link != NULL && ((*link)->request != request || (*link)->origin != record->origin)) {
        link = &(*link)->next;
    }
    return link;
}

static void take_ordered(void *context, const struct record *record)
{
    const struct oracle_run *oracle = context;
    const struct scenario *scenario = oracle->scenario;
    const struct migration_ordered_fields *fields = record_fields(record);
    const struct scenario_part vm = scenario_find(scenario, record->text);
    if (vm.kind == SCENARIO_VM) {
        struct move *move = arena_alloc(oracle->arena, sizeof *move);
        *move = (struct move){state_of(oracle)->moves, fields->request, record->origin, vm.index,
                              .policy = policy_rules_of_node(
                                  scenario, oracle_index(oracle, record->origin, SCENARIO_NODE))};
        if (fields->request > 0 && fields->request <= scenario->item_count) {
            move->policy = &scenario->timeline[fields->request - 1].action.migrate.policy;
        }
        state_of(oracle)->moves = move;
    }
}

static void take_ended(void *context, const struct record *record)
{
    const struct migration_ended_fields *fields = record_fields(record);
    struct move **link = find_move(context, record, fields->request);
    if (*link != NULL) {
        struct pause *pause = &state_of(context)->pauses[(*link)->vm];
        if (pause->phase == LEAVING) {
            pause->phase = PAUSED;
        }
        *link = (*link)->next;
    }
}

/* Checks M1, and notes the steps from which M2 and M3 apply. */
static void take_step(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct migration_step_fields *fields = record_fields(record);
    struct move *move = *find_move(oracle, record, fields->request);
    if (move == NULL) {
        return;
    }
    const struct scenario_vm *vm = &oracle->scenario->vms[move->vm];
    struct pause *pause = &state_of(oracle)->pauses[move->vm];
    bool is_live = record_says(record, MIGRATION_STEP_PRE_COPY);
    if (vm->migration != SCENARIO_MIGRATES_LIVE &&
        (is_live || record_says(record, MIGRATION_STEP_SAVE))) {
        oracle_check(oracle, record->time, !is_live && vm->migration == SCENARIO_MIGRATES_QUICK,
                     "%s is in a %s migration, which its settings forbid", vm->name,
                     is_live ? "live" : "quick");
    }
    if (is_live) {
        move->threshold_ns = move->policy->threshold_ns;
        move->raised_at = record->time;
    } else if (record_says(record, MIGRATION_STEP_STOP_COPY) && pause->phase == PAUSED) {
        pause->phase = LEAVING;
    }
}

/* Checks M3. */
static void take_threshold(void *context, const struct record *record)
{
    const struct migration_threshold_fields *fields = record_fields(record);
    struct move *move = *find_move(context, record, fields->request);
    if (move != NULL && move->policy->doubles_after > 0) {
        sim_time least_ns = move->policy->doubles_after * MIGRATION_FAST_POLL_NS / CLOCK_FACTOR_MAX;
        oracle_check(context, record->time,
                     fields->threshold <= 2 * move->threshold_ns &&
                         record->time - move->raised_at >= least_ns,
                     "the downtime threshold of %s rises faster than its policy allows",
                     oracle_vm_name(context, move->vm));
        move->threshold_ns = fields->threshold;
        move->raised_at = record->time;
    }
}

/* ---- paused VMs (M2) ---- */

/* Notes that an order has paused a VM, or that another power order may have ended the pause. */
static void take_action_end(void *context, const struct record *record)
{
    const struct scenario_item *item = oracle_item(context, record);
    uint32_t vm = item != NULL && item->kind == SCENARIO_POWER ? item_named_vm(item) : SIM_NONE;
    if (vm == SIM_NONE || action_end_result(record).cause == CAUSE_BUSY ||
        state_of(context)->pauses[vm].phase == ARRIVED) {
        return;
    }
    bool is_paused = item->action.power.verb == SCENARIO_PAUSE && action_end_is_success(record) &&
                     !instances_any_running(context, vm);
    state_of(context)->pauses[vm].phase = is_paused ? PAUSED : NOT_PAUSED;
}

/* Notes that the target takes a paused VM over. It has to pause it in the same instant. */
static void take_runs(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    struct pause *pause = instance != NULL ? &state_of(context)->pauses[instance->vm] : NULL;
    if (pause != NULL && pause->phase != ARRIVED) {
        bool arrives = pause->phase == LEAVING && instance->is_loaded && !instance->ran;
        *pause = (struct pause){arrives ? ARRIVED : NOT_PAUSED, record->time};
    }
}

static void take_paused(void *context, const struct record *record)
{
    const struct instance *instance = instance_of(context, record);
    struct pause *pause = instance != NULL ? &state_of(context)->pauses[instance->vm] : NULL;
    if (pause != NULL && pause->phase == ARRIVED && pause->arrived_at == record->time) {
        pause->phase = PAUSED;
    }
}

static void finish(struct oracle_run *oracle, sim_time now)
{
    (void)now;
    for (uint32_t vm = 0; vm < oracle->scenario->vm_count; vm++) {
        const struct pause *pause = &state_of(oracle)->pauses[vm];
        if (pause->phase == ARRIVED) {
            oracle_check(oracle, pause->arrived_at, false,
                         "%s runs after its migration, although an administrator has paused it",
                         oracle_vm_name(oracle, vm));
        }
    }
}

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    state->pauses = arena_alloc(oracle->arena, oracle->scenario->vm_count * sizeof *state->pauses);
    return state;
}

static const struct reading readings[] = {
    READS(migration_record_kinds[MIGRATION_ORDERED], take_ordered),
    READS(migration_record_kinds[MIGRATION_STEP], take_step),
    READS(migration_record_kinds[MIGRATION_THRESHOLD], take_threshold),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_action_end),
    READS(vm_record_kinds[VM_RUNS], take_runs),
    READS(vm_record_kinds[VM_PAUSED], take_paused),
    {0},
};

const struct oracle_row postconditions_migrations_tracker = {
    .part_of = &orders_oracle, .readings = readings, .open = open_state, .finish = finish};
