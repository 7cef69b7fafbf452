#include "records/downtime.h"

#include "records/reachability.h"
#include "sim/basics.h"

/* Marks the VM as down from `since`, or keeps the start of a downtime in progress. A VM that has
 * never run (D1), or whose earlier instance still runs (D5), does not go down; that instance
 * becomes `last`. */
static enum downtime_change go_down(struct downtime *vm, sim_time since)
{
    if (vm->last.number == 0) {
        return DOWNTIME_SAME;
    }
    if (vm->first.number != 0) {
        *vm = (struct downtime){.last = vm->first, .runs_since = vm->runs_since};
        return DOWNTIME_FIRST_GOES_ON;
    }
    if (!vm->is_down) {
        vm->down_since = since;
    }
    vm->is_down = true;
    return DOWNTIME_DOWN;
}

/* Marks the VM as down from now on, or lets the outage go on that has ended just now (D10). */
static enum downtime_change stop(struct downtime *vm, sim_time now)
{
    if (!vm->is_down && vm->was_down && vm->up_since == now && vm->first.number == 0) {
        vm->is_down = true;
        return DOWNTIME_DOWN_AGAIN;
    }
    return go_down(vm, now);
}

static enum downtime_change come_up(struct downtime *vm, sim_time now)
{
    if (!vm->is_down || vm->host_hangs || vm->is_stalled) {
        return DOWNTIME_SAME;
    }
    vm->is_down = false;
    vm->was_down = true;
    vm->up_since = now;
    return DOWNTIME_UP;
}

enum downtime_change downtime_runs(struct downtime *vm, sim_time now,
                                   struct downtime_instance instance, bool is_peer)
{
    bool is_elsewhere = vm->last.number != 0 && instance.node != vm->last.node;
    bool doubles = is_elsewhere && is_peer && instance.number != vm->last.number && !vm->is_down &&
                   vm->first.number == 0;
    if (doubles) {
        vm->first = vm->last;
    } else if (is_elsewhere && !is_peer && !vm->is_down) {
        vm->outdated = vm->last;
    }
    vm->is_frozen = vm->is_frozen && instance.number == vm->last.number; /* D9 */
    vm->is_stalled = vm->is_stalled && instance.number == vm->last.number;
    vm->last = instance;
    vm->runs_since = now;
    vm->has_arrived = is_elsewhere && vm->is_down;
    vm->is_stopped = false;
    if (is_elsewhere) {
        vm->lease_until = 0;
    }
    vm->host_hangs = vm->host_hangs && !is_elsewhere;
    if (doubles) {
        return DOWNTIME_DOUBLED;
    }
    if (vm->is_frozen) {
        return DOWNTIME_SAME;
    }
    return come_up(vm, now);
}

enum downtime_change downtime_failover_undone(struct downtime *vm, sim_time now)
{
    if (vm->outdated.number == 0) {
        return DOWNTIME_SAME;
    }

    const enum downtime_change change = downtime_runs(vm, now, vm->outdated, false);
    vm->outdated = (struct downtime_instance){0};
    return change;
}

enum downtime_change downtime_paused(struct downtime *vm, sim_time now, int64_t instance)
{
    if (vm->has_arrived && !vm->is_down && vm->runs_since == now && instance == vm->last.number) {
        vm->is_stopped = vm->is_down = true;
        return DOWNTIME_STILL_DOWN;
    }
    return downtime_stops(vm, now, instance);
}

enum downtime_change downtime_stops(struct downtime *vm, sim_time now, int64_t instance)
{
    if (instance == vm->outdated.number) {
        vm->outdated = (struct downtime_instance){0};
    }
    if (vm->first.number != 0 && instance == vm->first.number) {
        vm->first = (struct downtime_instance){0};
        return DOWNTIME_SECOND_GOES_ON;
    }
    if (instance != vm->last.number) {
        return DOWNTIME_SAME;
    }
    vm->is_stopped = true;
    return stop(vm, now);
}

enum downtime_change downtime_heartbeat(struct downtime *vm, sim_time now, int64_t instance,
                                        sim_time silent_since)
{
    if (instance != vm->last.number || vm->first.number != 0) {
        return DOWNTIME_SAME;
    }
    if (silent_since == SIM_NEVER) {
        return come_up(vm, now);
    }
    return vm->is_down ? DOWNTIME_SAME : go_down(vm, max_i64(silent_since, vm->runs_since));
}

enum downtime_change downtime_stalled(struct downtime *vm, sim_time now, int64_t instance,
                                      sim_time since)
{
    if (instance != vm->last.number) {
        return DOWNTIME_SAME;
    }
    vm->is_stalled = since != SIM_NEVER;
    return vm->is_stopped || vm->is_frozen
               ? DOWNTIME_SAME
               : downtime_heartbeat(vm, now, instance, max_i64(since, vm->up_since));
}

enum downtime_change downtime_watchdog(struct downtime *vm, sim_time now)
{
    return stop(vm, now);
}

static enum downtime_change follow_power(struct downtime *vm, sim_time now, enum power_state power)
{
    if (!power_state_runs(power)) {
        return stop(vm, now);
    }
    return vm->is_stopped || vm->is_frozen ? DOWNTIME_SAME : come_up(vm, now);
}

enum downtime_change downtime_host_power(struct downtime *vm, sim_time now, enum power_state power)
{
    vm->host_hangs = power == POWER_STATE_FROZEN;
    vm->is_stopped = vm->is_stopped || power == POWER_STATE_OFF;
    return follow_power(vm, now, power);
}

enum downtime_change downtime_own_power(struct downtime *vm, sim_time now, enum power_state power)
{
    vm->is_frozen = power == POWER_STATE_FROZEN;
    return follow_power(vm, now, power);
}

bool downtime_lease_lost(struct downtime *vm, const struct reachability *reachability)
{
    if (!vm->is_down) {
        return false;
    }
    const sim_time cut = reachability_lost_at(reachability, vm->down_since);
    const sim_time since = max_i64(cut, max_i64(vm->runs_since, vm->up_since));
    if (since >= vm->down_since) {
        return false;
    }
    vm->down_since = since;
    return true;
}

bool downtime_lease_changes(struct downtime *vm, sim_time now, sim_time until)
{
    const sim_time ended = vm->lease_until;
    vm->lease_until = until;
    return vm->is_down && ended != 0 && vm->down_since <= ended && ended <= now;
}

/* ---- the downtime of one migration ---- */

void downtime_move_stops(struct downtime_move *move, sim_time now)
{
    if (move->phase == DOWNTIME_MOVE_PREPARES) {
        move->phase = DOWNTIME_MOVE_STOPS;
        move->since = now;
    }
}

bool downtime_move_paused(struct downtime_move *move, sim_time now, bool host_hangs)
{
    if (move->phase != DOWNTIME_MOVE_STOPS || move->has_ended || host_hangs) {
        return false;
    }
    move->phase = DOWNTIME_MOVE_DOWN;
    move->since = now;
    return true;
}

bool downtime_move_given(struct downtime_move *move)
{
    if (move->phase != DOWNTIME_MOVE_STOPS) {
        return false;
    }
    move->phase = DOWNTIME_MOVE_DOWN;
    return true;
}

bool downtime_move_runs(struct downtime_move *move)
{
    if (move->phase != DOWNTIME_MOVE_DOWN) {
        return false;
    }
    move->phase = DOWNTIME_MOVE_UP;
    return true;
}

void downtime_move_ends(struct downtime_move *move)
{
    move->has_ended = true;
}
