/* viz/views/control_pace.c - the speed at which a run can be followed.
 *
 * Milestones cut a run into stretches: an action, a fault, a round, a step of a failover. Each
 * stretch gets the speed nearest to real time at which it is neither missed nor tedious. */
#include "viz/views/control.h"

#include "sim/basics.h"
#include "viz/history/history_clusters.h"

/* The limits for a stretch's playback time. */
#define BUSY_LEAST_NS (500 * SIM_MS)
#define BUSY_MOST_NS  (4 * SIM_S)
#define QUIET_MOST_NS SIM_S
#define SLOWEST       (VIEW_SPEED_REAL - 6)

struct stretch {
    sim_time at;
    /* The milestones before and after `at`. `until` is SIM_NEVER if none follows. */
    sim_time from, until;
    bool busy;
};

/* Narrows the stretch if the milestone falls inside it. */
static void offer(struct stretch *stretch, sim_time milestone)
{
    if (milestone <= stretch->at) {
        stretch->from = max_i64(stretch->from, milestone);
    } else if (milestone < stretch->until) {
        stretch->until = milestone;
    }
}

/* Adds the milestones of migrations. Only the selected VM's rounds count, because playing back a
 * drain would otherwise take too long. */
static void offer_moves(struct stretch *stretch, const struct history *history, uint32_t vm)
{
    for (uint32_t i = 0; i < history->move_count; i++) {
        const struct history_move *move = &history->moves[i];
        offer(stretch, move->ordered);
        offer(stretch, move->until);
        stretch->busy |= move->ordered <= stretch->at && stretch->at < move->until;
        if (move->vm != vm) {
            continue;
        }
        for (uint32_t j = 0; j < move->round_count; j++) {
            offer(stretch, move->rounds[j].until);
        }
    }
}

/* Narrows the stretch to the nearest starts and ends of the VM's stays and stalls. Marks it busy if
 * the VM is stalled or not running at its instant. */
static void offer_vm(struct stretch *stretch, const struct history_vm *vm)
{
    uint32_t stay = history_stay_at(vm, stretch->at);
    for (uint32_t i = 0; i < vm->stay_count; i++) {
        offer(stretch, vm->stays[i].from);
        offer(stretch, vm->stays[i].until);
    }
    for (uint32_t i = 0; i < vm->stall_count; i++) {
        offer(stretch, vm->stalls[i].from);
        offer(stretch, vm->stalls[i].until);
    }
    stretch->busy |= stay == SIM_NONE || vm->stays[stay].kind != HISTORY_RUNS ||
                     history_stalled_since(vm, stretch->at) != SIM_NEVER;
}

static void offer_member(struct stretch *stretch, const struct history_member *member)
{
    for (uint32_t i = 1; member != NULL && i < member->state_count; i++) {
        if (member->states[i].phase != member->states[i - 1].phase) {
            offer(stretch, member->states[i].at);
        }
    }
}

/* Returns the interval between the notable events before and after the selected time, and whether
 * something such as a temporary fault is in progress. */
static struct stretch stretch_at(const struct history *history, const struct selection *selection)
{
    struct stretch stretch = {.at = selection->at, .until = SIM_NEVER};
    for (uint32_t i = 0; i < history->action_count; i++) {
        offer(&stretch, history->actions[i].from);
    }
    for (uint32_t i = 0; i < history->fault_count; i++) {
        const struct history_fault *fault = &history->faults[i];
        offer(&stretch, fault->from);
        offer(&stretch, fault->until);
        stretch.busy |=
            fault->from <= stretch.at && stretch.at < fault->until && fault->until != SIM_NEVER;
    }
    for (uint32_t i = 0; i < history->machine_count; i++) {
        offer_member(&stretch, history->machines[i].member);
    }
    offer_moves(&stretch, history, selection->vm);
    if (selection->vm != SIM_NONE) {
        offer_vm(&stretch, &history->vms[selection->vm]);
    }
    return stretch;
}

sim_time control_first_action(const struct history *history)
{
    sim_time first = history->move_count > 0 ? history->moves[0].ordered : SIM_NEVER;
    if (history->fault_count > 0 && history->faults[0].from < first) {
        first = history->faults[0].from;
    }
    for (uint32_t i = 0; i < history->action_count; i++) {
        sim_time from = history->actions[i].from;
        if (from > 0 && from < first) {
            first = from;
        }
    }
    if (first != SIM_NEVER) {
        return first;
    }
    if (history->running) {
        return history->end;
    }
    return 0;
}

struct control_pace control_pace(const struct history *history, const struct selection *selection)
{
    const struct stretch stretch = stretch_at(history, selection);
    struct control_pace pace = {VIEW_SPEED_REAL, stretch.until};
    sim_time lasts = (stretch.until < history->end ? stretch.until : history->end) - stretch.from;
    sim_time most = stretch.busy ? BUSY_MOST_NS : QUIET_MOST_NS;
    for (; lasts > most && pace.speed < VIEW_SPEED_MOST - 1; lasts /= 2) {
        pace.speed++;
    }
    for (; stretch.busy && lasts < BUSY_LEAST_NS && pace.speed > SLOWEST; lasts *= 2) {
        pace.speed--;
    }
    return pace;
}
