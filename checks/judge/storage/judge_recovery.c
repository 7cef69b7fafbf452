/* checks/judge/storage/judge_recovery.c - follows recovery plans by their records `recovery.vm`. */
#include "checks/judge/storage/judge_recovery.h"

#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_replica.h"
#include "language/storage/replica_jobs.h"
#include "language/timeline/recovery_plan.h"
#include "records/run_records.h"
#include "sim/basics.h"

#include <string.h>

extern const struct facts facts_recovery;

const char *const recovery_outcome_words[RECOVERY_OUTCOMES] = {
    [RECOVERY_NOT_BEGUN] = "not-begun", [RECOVERY_STARTING] = "starting",
    [RECOVERY_BACK] = "back",           [RECOVERY_FAILED] = "failed",
    [RECOVERY_TIMED_OUT] = "timed-out", [RECOVERY_NOT_NEEDED] = "not-needed"};

struct entry {
    struct entry *next;
    uint32_t item;
    uint32_t *places; /* For each VM of the plan, its index in `facts.vms`. */
    struct recovery facts;
};

struct state {
    struct judge *judge;
    struct arena *arena;
    struct entry *entries;
};

static struct entry *find_entry(const struct state *state, uint32_t item)
{
    struct entry *entry = state->entries;
    while (entry != NULL && entry->item != item) {
        entry = entry->next;
    }
    return entry;
}

const struct recovery *judge_recovery(const struct judge *judge, uint32_t item)
{
    const struct entry *entry = find_entry(judge_facts(judge, &facts_recovery), item);
    return entry != NULL ? &entry->facts : NULL;
}

bool judge_recovery_is_whole(const struct recovery *recovery)
{
    return recovery->counts[RECOVERY_BACK] + recovery->counts[RECOVERY_NOT_NEEDED] ==
           recovery->vm_count;
}

const struct judge_failover *judge_recovered_by(const struct judge *judge,
                                                const struct recovered_vm *vm)
{
    if (vm->outcome != RECOVERY_BACK) {
        return NULL;
    }
    if (!scenario_has_job(judge_scenario(judge), vm->vm)) {
        return judge_failover(judge, vm->step);
    }

    /* No order stands behind the failover of a replication job. */
    const struct judge_failover *failover = judge_replica(judge, vm->vm)->failover;
    while (failover != NULL && failover->began > vm->ended) {
        failover = failover->earlier;
    }
    return failover != NULL && failover->began >= vm->down_since ? failover : NULL;
}

sim_time judge_recovered_loss(const struct judge *judge, const struct recovered_vm *vm)
{
    const struct judge_failover *failover = judge_recovered_by(judge, vm);
    if (failover != NULL) {
        return failover->lost;
    }
    return vm->outcome == RECOVERY_BACK ? 0 : SIM_NEVER;
}

const struct recovered_vm *judge_recovery_worst_loss(const struct judge *judge,
                                                     const struct recovery *recovery)
{
    const struct recovered_vm *worst = NULL;
    sim_time longest = -1;
    for (uint32_t i = 0; i < recovery->vm_count; i++) {
        const sim_time lost = judge_recovered_loss(judge, &recovery->vms[i]);
        if (recovery->vms[i].outcome == RECOVERY_BACK && lost > longest) {
            worst = &recovery->vms[i];
            longest = lost;
        }
    }
    return worst;
}

/* ---- records ---- */

static struct entry *add_entry(struct state *state, uint32_t item)
{
    const struct scenario *scenario = judge_scenario(state->judge);
    const struct recovery_plan *plan = recovery_plan_of(scenario, item);
    struct entry *entry = arena_alloc(state->arena, sizeof *entry);
    struct recovery *facts = &entry->facts;
    entry->next = state->entries;
    entry->item = item;
    entry->places = arena_alloc(state->arena, scenario->vm_count * sizeof *entry->places);
    state->entries = entry;

    facts->groups = arena_alloc(state->arena, plan->group_count * sizeof *facts->groups);
    facts->vms = arena_alloc(state->arena, scenario->vm_count * sizeof *facts->vms);
    facts->group_count = plan->group_count;
    facts->down_since = facts->back_at = SIM_NEVER;
    for (uint32_t group = 0; group < plan->group_count; group++) {
        const struct scenario_parts *vms = &plan->groups[group].vms;
        facts->groups[group] = (struct recovered_group){.began = SIM_NEVER,
                                                        .ended = SIM_NEVER,
                                                        .slowest = SIM_NONE,
                                                        .counts[RECOVERY_NOT_BEGUN] = vms->count};
        for (uint32_t i = 0; i < vms->count; i++) {
            entry->places[vms->items[i].index] = facts->vm_count;
            facts->vms[facts->vm_count++] = (struct recovered_vm){.vm = vms->items[i].index,
                                                                  .group = group,
                                                                  .node = SIM_NONE,
                                                                  .down_since = SIM_NEVER,
                                                                  .began = SIM_NEVER,
                                                                  .ended = SIM_NEVER,
                                                                  .why = ""};
        }
    }
    facts->counts[RECOVERY_NOT_BEGUN] = facts->vm_count;
    return entry;
}

/* Notes that the VM's turn is over, and with it perhaps that of its group. */
static void note_end(struct entry *entry, struct recovered_vm *vm, sim_time at)
{
    struct recovery *facts = &entry->facts;
    struct recovered_group *group = &facts->groups[vm->group];
    vm->ended = at;
    if (group->slowest == SIM_NONE || facts->vms[entry->places[group->slowest]].ended <= at) {
        group->slowest = vm->vm;
    }
    if (group->counts[RECOVERY_NOT_BEGUN] + group->counts[RECOVERY_STARTING] == 0) {
        group->ended = max_i64(group->began, facts->vms[entry->places[group->slowest]].ended);
    }
    if (vm->outcome == RECOVERY_BACK) {
        facts->down_since = min_i64(facts->down_since, vm->down_since);
        facts->back_at = facts->back_at == SIM_NEVER ? at : max_i64(facts->back_at, at);
    }
}

static void take_vm(void *context, const struct record *record)
{
    struct state *state = context;
    const struct recovery_vm_fields *said = record_fields(record);
    const uint32_t item = judge_touch(state->judge, record, SCENARIO_ACTION);
    struct entry *entry = find_entry(state, item);
    if (entry == NULL) {
        entry = add_entry(state, item);
    }

    struct recovered_vm *vm = &entry->facts.vms[entry->places[said->vm]];
    struct recovered_group *group = &entry->facts.groups[vm->group];
    entry->facts.counts[vm->outcome]--;
    group->counts[vm->outcome]--;
    vm->outcome = (enum recovery_outcome)said->outcome;
    entry->facts.counts[vm->outcome]++;
    group->counts[vm->outcome]++;

    vm->step = (uint32_t)said->step - 1;
    vm->node = said->node >= 0 ? (uint32_t)said->node : SIM_NONE;
    vm->down_since = said->down >= 0 ? record->time - said->down : SIM_NEVER;
    vm->why = arena_copy(state->arena, record->text, strlen(record->text));
    if (vm->outcome == RECOVERY_STARTING) {
        vm->began = record->time;
        group->began = min_i64(group->began, record->time);
    } else if (vm->outcome != RECOVERY_NOT_BEGUN && vm->outcome != RECOVERY_NOT_NEEDED) {
        note_end(entry, vm, record->time - said->up);
    }
}

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    (void)scenario;
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){.judge = judge, .arena = arena};
    return state;
}

static const struct reading readings[] = {READS(run_record_kinds[RUN_RECOVERY_VM], take_vm), {0}};

const struct facts facts_recovery = {.open = open_state, .readings = readings};
