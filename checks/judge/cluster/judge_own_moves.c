/* checks/judge/cluster/judge_own_moves.c - the moves that a cluster makes by itself (judge_groups.h). */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_private.h"
#include "cluster/migration/migration_records.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "records/downtime.h"
#include "sim/basics.h"

#include <string.h>

extern const struct facts facts_own_moves;

struct vm_facts {
    struct state *state;
    uint32_t index;
    struct own_move *first, *move; /* The first and the latest move, or NULL. */
};

struct state {
    struct judge *judge;
    const struct scenario *scenario;
    struct arena *arena;
    struct vm_facts *vms;
    struct own_move *moves, **moves_end;
    /* A hash table of the moves by their request numbers. Each chain begins with the latest. */
    struct requested_move {
        struct requested_move *earlier;
        struct own_move *move;
    } **by_request;
};

/* ---- readings ---- */

static struct requested_move **chain_of(const struct state *state, int64_t request)
{
    return &state->by_request[(uint64_t)request % (state->scenario->vm_count + 1U)];
}

static void add_move(struct vm_facts *vm, const struct record *record, enum group_reason reason)
{
    const struct group_balance_fields *said = record_fields(record);
    struct state *state = vm->state;
    const uint32_t from = judge_part_of(state->judge, record->origin).index;
    const struct scenario_cluster *cluster =
        &state->scenario->clusters[state->scenario->nodes[from].cluster];
    struct own_move **link = vm->move != NULL ? &vm->move->next_of_vm : &vm->first;
    vm->move = *link = arena_alloc(state->arena, sizeof *vm->move);
    *vm->move = (struct own_move){.vm = vm->index,
                                  .from = from,
                                  .to = cluster->nodes.items[said->to].index,
                                  .reason = reason,
                                  .began = record->time,
                                  .ended = SIM_NEVER};
    *state->moves_end = vm->move;
    state->moves_end = &vm->move->next;
}

static void take_balance(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct group_balance_fields *said = record_fields(record);
    add_move(vm, record, REASON_BALANCE);
    memcpy(vm->move->before, &said->here, sizeof vm->move->before);
    memcpy(vm->move->after, &said->here_after, sizeof vm->move->after);
    vm->move->by_memory = said->memory != 0;
}

static void take_balanced(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct group_balanced_fields *said = record_fields(record);
    if (vm->move != NULL && vm->move->reason == REASON_BALANCE && vm->move->completed) {
        memcpy(vm->move->after, &said->here, sizeof vm->move->after);
        vm->move->measured = true;
    }
}

static void take_moves(void *context, const struct record *record)
{
    struct vm_facts *vm = context;
    const struct group_moves_fields *said = record_fields(record);
    if (said->reason != REASON_BALANCE || vm->move == NULL) {
        add_move(vm, record, (enum group_reason)said->reason);
    }
    vm->move->request = said->request;

    struct requested_move **chain = chain_of(vm->state, said->request);
    struct requested_move *added = arena_alloc(vm->state->arena, sizeof *added);
    *added = (struct requested_move){*chain, vm->move};
    *chain = added;
}

/* Notes the outcome of a migration that the cluster began by itself. */
static void take_ended(void *context, const struct record *record)
{
    struct state *state = context;
    const struct migration_ended_fields *said = record_fields(record);
    uint32_t node = judge_part_of(state->judge, record->origin).index;
    struct own_move *move = judge_own_move(state->judge, said->request, node);
    if (move != NULL && move->from == node && move->how == NULL) {
        move->completed = said->completed != 0;
        move->how = arena_print(state->arena, "%s", record->text);
        move->ended = record->time;
        downtime_move_ends(&move->stop);
    }
}

/* ---- queries ---- */

struct own_move *judge_own_move(const struct judge *judge, int64_t request, uint32_t node)
{
    const struct state *state = judge_facts(judge, &facts_own_moves);
    for (const struct requested_move *each = *chain_of(state, request); each != NULL;
         each = each->earlier) {
        struct own_move *move = each->move;
        if (move->request == request && (move->from == node || move->to == node)) {
            return move;
        }
    }
    return NULL;
}

const struct own_move *judge_own_moves(const struct judge *judge)
{
    const struct state *state = judge_facts(judge, &facts_own_moves);
    return state->moves;
}

const struct own_move *judge_own_moves_of(const struct judge *judge, uint32_t vm)
{
    const struct state *state = judge_facts(judge, &facts_own_moves);
    return vm != SIM_NONE ? state->vms[vm].first : NULL;
}

/* ---- registration with the judge ---- */

static void *find_group(void *context, const struct record *record)
{
    struct state *state = context;
    const struct group_moves_fields *said = record_fields(record);
    return &state->vms[said->vm];
}

static const struct reading readings[] = {
    READS_INTO(groups_record_kinds[GROUPS_BALANCE], find_group, take_balance),
    READS_INTO(groups_record_kinds[GROUPS_BALANCED], find_group, take_balanced),
    READS_INTO(groups_record_kinds[GROUPS_MOVES], find_group, take_moves),
    READS(migration_record_kinds[MIGRATION_ENDED], take_ended),
    {0},
};

static void *open_state(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    *state = (struct state){
        .judge = judge, .scenario = scenario, .arena = arena, .moves_end = &state->moves};
    state->vms = arena_alloc(arena, scenario->vm_count * sizeof *state->vms);
    state->by_request =
        arena_alloc(arena, (scenario->vm_count + 1U) * sizeof(struct requested_move *));
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        state->vms[i] = (struct vm_facts){.state = state, .index = i};
    }
    return state;
}

/* Counts a pause that still lasts as downtime of its move. */
static void finish(void *context, sim_time now)
{
    const struct state *state = context;
    for (uint32_t i = 0; i < state->scenario->vm_count; i++) {
        const struct judge_pause *pause = judge_vm(state->judge, i)->move_pauses;
        if (pause != NULL && pause->move != NULL && pause->until == SIM_NEVER) {
            pause->move->downtime = max_i64(pause->move->downtime, now - pause->from);
        }
    }
}

const struct facts facts_own_moves = {
    .open = open_state,
    .finish = finish,
    .readings = readings,
    .properties = {.rows = (const struct property_row[]){{0}}},
};
