/* What was when: searches in the lists of a history, and what must hold of them. */
#include "viz/history/history.h"

#include "cluster/migration/migration_records.h"
#include "sim/assert.h"

#include <string.h>

/* How many elements, each with its instant at `offset`, are not later than `at`. */
static uint32_t count_until(const void *list, uint32_t count, size_t size, size_t offset,
                            sim_time at)
{
    uint32_t low = 0, high = count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        sim_time time;
        memcpy(&time, (const char *)list + middle * size + offset, sizeof time);
        if (time <= at) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}
#define COUNT_UNTIL(list, count, type, field, at)                                                  \
    count_until((list), (count), sizeof(type), offsetof(type, field), (at))

uint32_t history_event_at(const struct history *history, sim_time at)
{
    /* SIM_NONE is one before 0. */
    return COUNT_UNTIL(history->events, history->event_count, struct history_event, at, at) - 1;
}

uint32_t history_event_find(const struct history *history, uint64_t id)
{
    uint32_t low = 0, high = history->event_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (history->events[middle].id < id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low < history->event_count && history->events[low].id == id ? low : SIM_NONE;
}

uint32_t history_stay_at(const struct history_vm *vm, sim_time at)
{
    uint32_t paused = SIM_NONE;
    uint32_t begun = COUNT_UNTIL(vm->stays, vm->stay_count, struct history_stay, from, at);
    uint32_t first = begun > 0 ? vm->stays[begun - 1].first_open : 0;
    for (uint32_t i = begun; i > first; i--) {
        const struct history_stay *stay = &vm->stays[i - 1];
        if (stay->until > at && stay->kind == HISTORY_RUNS) {
            return i - 1;
        }
        if (stay->until > at && stay->kind == HISTORY_PAUSED && paused == SIM_NONE) {
            paused = i - 1;
        }
    }
    return paused;
}

uint32_t history_move_of(const struct history *history, uint32_t vm, sim_time at)
{
    uint32_t begun =
        COUNT_UNTIL(history->moves, history->move_count, struct history_move, ordered, at);
    uint32_t last = SIM_NONE;
    for (uint32_t i = begun; i > 0; i--) {
        const struct history_move *move = &history->moves[i - 1];
        const struct history_move *later = last != SIM_NONE ? &history->moves[last] : NULL;
        if (move->vm != vm) {
            continue;
        }
        const bool is_awaited =
            later != NULL && later->from > at && later->ordered < move->until && move->from <= at;
        if (later == NULL || is_awaited || (later->until <= at && move->until > at)) {
            last = i - 1;
        }
    }
    for (uint32_t i = begun; i < history->move_count && last == SIM_NONE; i++) {
        last = history->moves[i].vm == vm ? i : SIM_NONE;
    }
    return last;
}

uint32_t history_round_at(const struct history_move *move, sim_time at)
{
    uint32_t begun = SIM_NONE;
    for (uint32_t i = 0; i < move->step_count && move->steps[i].at <= at; i++) {
        begun = strcmp(move->steps[i].name, MIGRATION_STEP_PRE_COPY) == 0    ? i
                : strcmp(move->steps[i].name, MIGRATION_STEP_STOP_COPY) == 0 ? begun
                                                                             : SIM_NONE;
    }
    if (begun == SIM_NONE || at >= move->until) {
        return SIM_NONE;
    }
    return COUNT_UNTIL(move->rounds, move->round_count, struct history_round, until, at);
}

enum history_power history_power_at(const struct history_machine *machine, sim_time at)
{
    uint32_t count =
        COUNT_UNTIL(machine->power, machine->power_count, struct history_power_change, at, at);
    return count > 0 ? machine->power[count - 1].power : HISTORY_OFF;
}

bool history_is_shut_down(const struct history_machine *machine, sim_time at)
{
    uint32_t count =
        COUNT_UNTIL(machine->power, machine->power_count, struct history_power_change, at, at);
    return count > 0 && machine->power[count - 1].in_order;
}

sim_time history_stalled_since(const struct history_vm *vm, sim_time at)
{
    uint32_t count = COUNT_UNTIL(vm->stalls, vm->stall_count, struct history_stall, from, at);
    return count > 0 && at < vm->stalls[count - 1].until ? vm->stalls[count - 1].from : SIM_NEVER;
}

const struct history_stall *history_longest_stall(const struct history *history, uint32_t *vm)
{
    const struct history_stall *longest = NULL;
    for (uint32_t i = 0; i < history->vm_count; i++) {
        for (uint32_t j = 0; j < history->vms[i].stall_count; j++) {
            const struct history_stall *stall = &history->vms[i].stalls[j];
            if (longest == NULL || stall->until - stall->from > longest->until - longest->from) {
                longest = stall;
                *vm = i;
            }
        }
    }
    return longest;
}

bool history_link_down_at(const struct history_link *link, sim_time at)
{
    uint32_t count = COUNT_UNTIL(link->states, link->state_count, struct history_state, at, at);
    return count > 0 && link->states[count - 1].down;
}

/* ---- what must hold --------------------------------------------------------------------------------------------------------------- */

static void check_parts(const struct history *history)
{
    for (uint32_t i = 0; i < history->link_count; i++) {
        const struct history_link *link = &history->links[i];
        SIM_ASSERT(link->machine == SIM_NONE || link->machine < history->machine_count);
        SIM_ASSERT(link->vm == SIM_NONE || link->vm < history->vm_count);
        SIM_ASSERT(link->network == SIM_NONE || link->network < history->network_count);
    }
    for (uint32_t i = 0; i < history->vm_count; i++) {
        const struct history_vm *vm = &history->vms[i];
        for (uint32_t j = 0; j < vm->stay_count; j++) {
            SIM_ASSERT(vm->stays[j].from <= vm->stays[j].until);
            SIM_ASSERT(j == 0 || vm->stays[j - 1].from <= vm->stays[j].from);
            SIM_ASSERT(vm->stays[j].machine == SIM_NONE ||
                       vm->stays[j].machine < history->machine_count);
        }
        for (uint32_t j = 0; j < vm->stall_count; j++) {
            SIM_ASSERT(vm->stalls[j].from <= vm->stalls[j].until);
            SIM_ASSERT(j == 0 || vm->stalls[j - 1].until <= vm->stalls[j].from);
        }
    }
}

static void check_moves(const struct history *history)
{
    for (uint32_t i = 0; i < history->move_count; i++) {
        const struct history_move *move = &history->moves[i];
        SIM_ASSERT(i == 0 || move[-1].ordered <= move->ordered);
        SIM_ASSERT(move->ordered <= move->until);
        SIM_ASSERT(move->vm < history->vm_count);
        SIM_ASSERT(move->source == SIM_NONE || move->source < history->machine_count);
        SIM_ASSERT(move->target == SIM_NONE || move->target < history->machine_count);
        SIM_ASSERT(move->action == SIM_NONE || move->action < history->action_count);
        SIM_ASSERT(move->step_count == 0 || move->from == move->steps[0].at);
        for (uint32_t j = 0; j < move->round_count; j++) {
            SIM_ASSERT(move->rounds[j].from <= move->rounds[j].until);
            SIM_ASSERT(j == 0 || move->rounds[j - 1].until <= move->rounds[j].from);
        }
    }
}

void history_check(const struct history *history)
{
    check_parts(history);
    check_moves(history);
    for (uint32_t i = 0; i < history->event_count; i++) {
        SIM_ASSERT(i == 0 || history->events[i - 1].id < history->events[i].id);
        SIM_ASSERT(i == 0 || history->events[i - 1].at <= history->events[i].at);
        SIM_ASSERT(history->events[i].at <= history->end);
    }
    for (uint32_t i = 0; i < history->fault_count; i++) {
        SIM_ASSERT(history->faults[i].from <= history->faults[i].until);
        SIM_ASSERT(history->faults[i].action == SIM_NONE ||
                   history->faults[i].action < history->action_count);
    }
}

sim_time history_wrong_at(const struct history_mark *failure)
{
    return failure->since > 0 && failure->since < failure->at ? failure->since : failure->at;
}

/* Of those that are judged together at the end, an oracle says most. */
static bool fails_before(const struct history_mark *a, const struct history_mark *b)
{
    if (a->at != b->at) {
        return a->at < b->at;
    }
    return a->is_oracle != b->is_oracle ? a->is_oracle : history_wrong_at(a) < history_wrong_at(b);
}

const struct history_mark *history_first_failure(const struct history *history)
{
    const struct history_mark *first = NULL;
    for (uint32_t i = 0; i < history->mark_count; i++) {
        const struct history_mark *mark = &history->marks[i];
        if (mark->verdict == HISTORY_FAILED && (first == NULL || fails_before(mark, first))) {
            first = mark;
        }
    }
    return first;
}
