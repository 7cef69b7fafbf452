/* report/migration/report_drains.c - tells what drains and returns did with the VMs of their nodes. */
#include "report/migration/report_drains.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_owners.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/ha_rules.h"
#include "language/vms/scenario_vms.h"
#include "report/migration/move_downtime.h"
#include "report/report_private.h"
#include "report/summary/name_list.h"

#include <string.h>

#define NAMES_TOLD 6U
/* More successful drains and returns than this share one sentence. */
#define TOLD_SINGLY 4U

/* ---- VMs that are off ---- */

static bool was_moved_by_patch(const struct judge *judge, const struct judge_owned_vm *vm)
{
    const struct own_move move = {
        .from = vm->idle_from, .reason = REASON_DRAIN, .began = vm->idle_moved_at};
    return judge_patch_has_move(judge, &move);
}

/* Returns whether another drain of the node began after `from`, and by `until`. */
static bool is_drained_again(const struct teller *teller, uint32_t node, sim_time from,
                             sim_time until)
{
    const struct judge_items drains = judge_items_of(teller->judge, SCENARIO_DRAIN);
    for (uint32_t i = 0; i < drains.count; i++) {
        const sim_time began = judge_action_start(teller->judge, drains.items[i]);
        if (teller->scenario->timeline[drains.items[i]].action.drain.node == node && began > from &&
            began <= until) {
            return true;
        }
    }
    return false;
}

/* Returns how many VMs that were off made their first move for the drain that began at `began`. A
 * new owner may record that after the drain has ended. */
static uint32_t count_idle_moves(const struct teller *teller, uint32_t node, sim_time began)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < teller->scenario->vm_count; i++) {
        const struct judge_owned_vm *vm = judge_owned_vm(teller->judge, i);
        count += vm->idle_moves > 0 && vm->idle_from == node && vm->idle_moved_at >= began &&
                 !was_moved_by_patch(teller->judge, vm) &&
                 !is_drained_again(teller, node, began, vm->idle_moved_at);
    }
    return count;
}

static void tell_idle_move(const struct teller *teller, const struct judge_owned_vm *way,
                           const char **names, uint32_t count)
{
    const char *from = teller_node(teller, way->idle_from);
    struct report_text text = {0};
    const char *mover = "the drain";
    if (was_moved_by_patch(teller->judge, way)) {
        mover = "the drains of the patch";
    } else if (way->idle_moves > 1) {
        mover = "drains";
    }
    report_add(&text, "%s moved ", mover);
    name_list_add(&text, names, count, NAMES_TOLD);
    report_add(&text, ", which %s off, ", count > 1 ? "were" : "was");
    if (way->idle_to == way->idle_from) {
        report_add(&text, "away from %s and back", from);
    } else {
        report_add(&text, "from %s to %s", from, teller_node(teller, way->idle_to));
    }
    report_end_gist(&text);
    teller_say(teller, &text);
    for (uint32_t i = 0; i < count; i++) {
        teller_explain_by_gist(teller, names[i], "@(node|owner)");
    }
}

void report_tell_idle_moves(const struct teller *teller)
{
    const uint32_t vm_count = teller->scenario->vm_count;
    struct arena arena = {0};
    const char **names = (const char **)arena_alloc(&arena, (vm_count + 1) * sizeof *names);
    bool *is_told = arena_alloc(&arena, vm_count + 1);
    for (uint32_t first = 0; first < vm_count; first++) {
        const struct judge_owned_vm *way = judge_owned_vm(teller->judge, first);
        uint32_t count = 0;
        for (uint32_t i = first; way->idle_moves > 0 && i < vm_count; i++) {
            const struct judge_owned_vm *vm = judge_owned_vm(teller->judge, i);
            if (!is_told[i] && vm->idle_moves > 0 && vm->idle_from == way->idle_from &&
                vm->idle_to == way->idle_to) {
                names[count++] = teller->scenario->vms[i].label.shown;
                is_told[i] = true;
            }
        }
        if (count > 0) {
            tell_idle_move(teller, way, names, count);
        }
    }
    arena_close(&arena);
}

/* ---- one drain or return ---- */

/* Appends the summary of a drain, such as "node1 was drained in 23.3 s: 20 VMs moved". */
static void add_drain(const struct teller *teller, const struct judge_drain *drain, uint32_t index,
                      sim_time began, sim_time ended, struct report_text *text)
{
    const char *node = teller_node(teller, index);
    char figure[REPORT_FIGURE_BYTES], all[REPORT_FIGURE_BYTES];
    if (drain->failed > 0 && drain->moved == 0 && ended == began) {
        report_add(text, "the drain of %s at %s could not begin, so %s stayed", node,
                   report_when(teller->result, began, figure),
                   report_plural(drain->failed, "VM", "VMs", all));
        return;
    }

    report_add_subject(text, node);
    if (ended == SIM_NEVER) {
        report_add(text, " was still being drained when the run ended");
        report_end_gist(text);
        report_add(text, ", after %s: %s had moved",
                   report_time(teller->result->simulated_ns - began, figure),
                   report_plural(drain->moved, "VM", "VMs", all));
    } else if (drain->moved + drain->failed == 0) {
        const uint32_t idle = count_idle_moves(teller, index, began);
        report_add(text, " had no running VM to drain");
        if (idle > 0) {
            report_add(text, ", and gave away %s off",
                       report_plural(idle, "VM that was", "VMs that were", all));
        }
    } else if (drain->failed == 0) {
        report_add(text, " was drained in %s", report_time(ended - began, figure));
        report_end_gist(text);
        report_add(text, ": %s moved", report_plural(drain->moved, "VM", "VMs", all));
    } else {
        report_add(text, " was not fully drained");
        report_end_gist(text);
        report_add(text, ": after %s, %u of %s had moved", report_time(ended - began, figure),
                   drain->moved, report_plural(drain->moved + drain->failed, "VM", "VMs", all));
    }
}

/* Appends the summary of a return, such as "5 VMs returned to node1 in 69.1 s". */
static void add_return(const struct teller *teller, const struct judge_drain *drain, uint32_t index,
                       sim_time began, sim_time ended, struct report_text *text)
{
    const char *node = teller_node(teller, index);
    char figure[REPORT_FIGURE_BYTES], all[REPORT_FIGURE_BYTES];
    if (ended == SIM_NEVER) {
        report_add(text, "VMs were still returning to %s when the run ended", node);
        report_end_gist(text);
        report_add(text, ", after %s: %s had returned",
                   report_time(teller->result->simulated_ns - began, figure),
                   report_plural(drain->moved, "VM", "VMs", all));
    } else if (drain->moved + drain->failed == 0) {
        report_add(text, "no VM was left to return to %s", node);
    } else if (drain->failed == 0) {
        report_add(text, "%s returned to %s in %s", report_plural(drain->moved, "VM", "VMs", all),
                   node, report_time(ended - began, figure));
    } else {
        report_add(text, "not all VMs returned to %s", node);
        report_end_gist(text);
        report_add(text, ": after %s, %u of %s had moved", report_time(ended - began, figure),
                   drain->moved, report_plural(drain->moved + drain->failed, "VM", "VMs", all));
    }
}

/* Returns whether the item is a successful drain or return of a cluster node. If so, `drain`
 * holds its figures. */
static bool went_well_in_cluster(const struct run_result *result, uint32_t item,
                                 struct judge_drain *drain)
{
    const struct scenario_item *own = &result->scenario->timeline[item];
    if (!scenario_action_moves_many(own->kind) ||
        result->scenario->nodes[own->action.drain.node].cluster == SIM_NONE) {
        return false;
    }
    judge_drain(result->judge, item, drain);
    return judge_item(result->judge, item)->ended_at != SIM_NEVER && drain->failed == 0 &&
           judge_item(result->judge, item)->outcome == OUTCOME_SUCCEEDED;
}

struct drain_series drain_series_of(const struct run_result *result)
{
    struct drain_series series = {.longest_vm = SIM_NONE};
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        struct judge_drain drain;
        if (!went_well_in_cluster(result, i, &drain)) {
            continue;
        }
        if (series.count == 0) {
            series.first = i;
        }
        series.count++;
        series.moved += drain.moved;
        if (drain.longest_item != SIM_NONE && drain.longest_pause > series.longest_pause) {
            series.longest_pause = drain.longest_pause;
            series.longest_vm = result->scenario->timeline[drain.longest_item].action.migrate.vm;
        }
    }
    return series;
}

/* Summarizes many successful drains and returns, as in a rolling update, in one sentence. */
static void tell_series(const struct teller *teller)
{
    const struct drain_series *series = teller->drains;
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    report_add(&text, "%u drains and returns succeeded, with %s", series->count,
               report_plural(series->moved, "migration", "migrations", figure));
    report_end_gist(&text);
    report_add(&text, "; the longest downtime was %s", report_time(series->longest_pause, figure));
    /* With many migrations this sentence is routine: their summary says the same, and also how
     * long they took. */
    teller_say_as(teller, &text,
                  (struct sentence_traits){
                      .harm = series->moved > REPORT_TOLD_MIGRATIONS ? HARM_ROUTINE : HARM_NONE});
}

static bool have_same_reason(const struct judge_stay *a, const struct judge_stay *b)
{
    return a->why == NULL || b->why == NULL ? a->why == b->why : strcmp(a->why, b->why) == 0;
}

/* Reports the VMs that did not move. VMs that stay for the same reason share a line. */
static void tell_stays(const struct teller *teller, const struct judge_drain *drain,
                       const char *lead, const char *node)
{
    struct arena arena = {0};
    const char **names =
        (const char **)arena_alloc(&arena, (drain->stay_count + 1) * sizeof *names);
    bool *is_told = arena_alloc(&arena, drain->stay_count + 1);

    for (uint32_t first = 0; first < drain->stay_count; first++) {
        const struct judge_stay *stay = &drain->stays[first];
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        uint32_t count = 0;
        for (uint32_t i = first; i < drain->stay_count; i++) {
            if (!is_told[i] && have_same_reason(&drain->stays[i], stay)) {
                names[count++] = teller->scenario->vms[drain->stays[i].vm].label.shown;
                is_told[i] = true;
            }
        }
        if (count == 0) {
            continue;
        }

        report_add(&text, "%s %s: ", lead, node);
        name_list_add(&text, names, count, NAMES_TOLD);
        report_end_gist(&text);
        if (stay->why == NULL) {
            report_add(&text, " cannot move while %s on (`migration: none`)",
                       count > 1 ? "they are" : "it is");
        } else if (count == 1 && !ha_rules_ignore(teller->scenario, stay->vm)) {
            report_add(&text, " needs %s; %s", report_size(stay->memory_bytes, figure), stay->why);
        } else {
            report_add(&text, "; %s", stay->why);
        }

        teller_say(teller, &text);
        for (uint32_t i = 0; i < count; i++) {
            teller_explain_by_gist(teller, names[i], "@(node|owner|moves)");
        }
    }

    arena_close(&arena);
}

/* Returns whether the VM last arrived after `then`, by a migration that had begun by `then`. */
static bool was_on_its_way(const struct teller *teller, uint32_t vm, sim_time then)
{
    sim_time arrived = judge_vm(teller->judge, vm)->arrived_at;
    bool found = false;
    if (arrived <= then) {
        return false;
    }
    const struct judge_items moves = judge_moves_around(teller->judge, then, then);
    for (uint32_t i = 0; i < moves.count; i++) {
        const struct scenario_item *item = &teller->scenario->timeline[moves.items[i]];
        const struct judge_migration *m = judge_migration(teller->judge, moves.items[i]);
        found |= scenario_action_moves_one(item->kind) && item->action.migrate.vm == vm &&
                 m->arrived && m->started <= then && m->last_resumed_at == arrived;
    }
    for (const struct own_move *m = judge_own_moves_of(teller->judge, vm); m != NULL;
         m = m->next_of_vm) {
        found |= m->completed && m->began <= then && m->ended >= arrived;
    }
    return found;
}

/* Reports the VMs that were still migrating to the node when the drain began. The drain's plan
 * covers only the VMs that were already there. */
static void tell_latecomers(const struct teller *teller, uint32_t item)
{
    const struct scenario_drain *order = &teller->scenario->timeline[item].action.drain;
    for (uint32_t vm = 0; order->undoes == SIM_NONE && vm < teller->scenario->vm_count; vm++) {
        if (judge_vm(teller->judge, vm)->node == order->node &&
            !judge_drain_leaves(teller->judge, item, vm) &&
            was_on_its_way(teller, vm, judge_action_start(teller->judge, item))) {
            struct report_text text = {0};
            report_add(&text, "left on %s: %s", teller_node(teller, order->node),
                       teller->scenario->vms[vm].label.shown);
            report_end_gist(&text);
            report_add(&text, ", which was still on its way there when the drain began");
            teller_say(teller, &text);
            teller_explain_by_gist(teller, teller->scenario->vms[vm].label.shown, "@(node|owner)");
        }
    }
}

void report_tell_drain(const struct teller *teller, uint32_t item)
{
    struct judge_drain drain;
    if (teller->drains->count > TOLD_SINGLY && went_well_in_cluster(teller->result, item, &drain)) {
        if (item == teller->drains->first) {
            tell_series(teller);
        }
        tell_latecomers(teller, item);
        return;
    }

    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const struct scenario_drain *order = &teller->scenario->timeline[item].action.drain;
    bool returns = order->undoes != SIM_NONE;
    const char *how = NULL, *node = teller_node(teller, order->node);
    judge_drain(teller->judge, item, &drain);
    sim_time began = judge_action_start(teller->judge, item);
    sim_time ended = judge_action_end(teller->judge, item, &how);
    const struct result result = judge_result(teller->judge, item);

    if (result.outcome != OUTCOME_SUCCEEDED && drain.failed == 0) {
        report_add(&text, "the %s %s %s after %s", returns ? "return to" : "drain of", node,
                   result_lead(result.outcome), report_time(ended - began, figure));
        report_end_gist(&text);
        report_add(&text, ", with %s moved: %s", report_plural(drain.moved, "VM", "VMs", figure),
                   result_detail(result));
    } else {
        (returns ? add_return : add_drain)(teller, &drain, order->node, began, ended, &text);
        report_end_gist(&text);
    }

    if (drain.failed > 0 && result.outcome == OUTCOME_IN_DOUBT) {
        report_add(&text, "; for the other VMs it %s", how);
    }
    if (drain.longest_item != SIM_NONE) {
        const struct scenario_migrate *longest =
            &teller->scenario->timeline[drain.longest_item].action.migrate;
        report_add(&text, "; %s had the longest downtime, %s",
                   teller->scenario->vms[longest->vm].label.shown,
                   move_downtime_text(teller, longest->vm, drain.longest_pause).bytes);
    }

    teller_say(teller, &text);
    teller_explain_by_gist(teller, teller->sentences->item,
                           result.outcome == OUTCOME_SUCCEEDED ? "duration" : "*");
    if (drain.longest_item != SIM_NONE) {
        const struct scenario_item *longest = &teller->scenario->timeline[drain.longest_item];
        teller_state_downtime(teller, longest->action.migrate.vm, "had the longest downtime,",
                              drain.longest_pause);
    }
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        if (judge_migration(teller->judge, order->first_move + vm)->completed) {
            teller_explain(teller, teller->scenario->vms[vm].label.shown, "@(node|owner|moves)");
        }
    }

    tell_stays(teller, &drain, returns ? "not returned to" : "left on", node);
    tell_latecomers(teller, item);
}
