/* checks/verdict/caveats/order_caveats.c - warns of orders that failed, or that succeeded but did less
 * than a reader would assume. For example, a migration succeeded, but the cluster moved the VM away
 * again.
 *
 * Each `describe_` function writes the clause of its caveat for one VM, or nothing if the caveat does
 * not apply. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/judge/storage/judge_snapshots.h"
#include "checks/verdict/caveats/caveat_sources.h"
#include "checks/verdict/caveats/disturbance.h"
#include "checks/verdict/orders.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"

static struct scenario_part vm_part(uint32_t vm)
{
    return (struct scenario_part){SCENARIO_VM, vm};
}

static const char *name_of(const struct uncovered *uncovered, uint32_t vm)
{
    return uncovered->run->scenario->vms[vm].label.shown;
}

static const struct judge_failover *failover_of(const struct uncovered *uncovered, uint32_t vm)
{
    const struct judge_replica *replica = judge_replica(uncovered->run->judge, vm);
    return replica != NULL ? replica->failover : NULL;
}

static void describe_pending_merge(struct report_text *clause, const struct uncovered *uncovered,
                                   uint32_t vm)
{
    const struct scenario *scenario = uncovered->run->scenario;
    const struct judge_snapshots *snapshots = judge_snapshots(uncovered->run->judge, vm);
    if (snapshots == NULL || !snapshots->merging ||
        covers_have(&uncovered->covers, vm_part(vm), "snapshots.@(merging|depth)")) {
        return;
    }

    for (uint32_t i = 0; i < scenario->item_count && clause->length == 0; i++) {
        const struct judge_item *facts = judge_item(uncovered->run->judge, i);
        if (scenario->timeline[i].kind == SCENARIO_DELETE_SNAPSHOT &&
            facts->ended_at != SIM_NEVER && facts->outcome == OUTCOME_SUCCEEDED &&
            item_target_vm(&scenario->timeline[i]) == vm) {
            report_add(clause, "a deleted snapshot of %s was not merged at the end",
                       name_of(uncovered, vm));
        }
    }
}

/* Returns whether the VM's last migration before this move was ordered for it alone, and succeeded. */
static bool follows_migration(const struct uncovered *uncovered, const struct own_move *move)
{
    const struct scenario *scenario = uncovered->run->scenario;
    sim_time latest = 0;
    bool follows = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct judge_item *facts = judge_item(uncovered->run->judge, i);
        if (scenario_action_moves_one(item->kind) && item->action.migrate.vm == move->vm &&
            facts->ended_at <= move->began && facts->ended_at >= latest) {
            latest = facts->ended_at;
            follows = !item->of_drain && facts->outcome == OUTCOME_SUCCEEDED;
        }
    }
    return follows;
}

static void describe_undone_move(struct report_text *clause, const struct uncovered *uncovered,
                                 uint32_t vm)
{
    for (const struct own_move *move = judge_own_moves_of(uncovered->run->judge, vm);
         move != NULL && clause->length == 0; move = move->next_of_vm) {
        if (move->request != 0 && (move->completed || move->how == NULL) &&
            (move->reason == REASON_HA_RULE || move->reason == REASON_FAILBACK) &&
            follows_migration(uncovered, move) &&
            !covers_have(&uncovered->covers, vm_part(vm), "@(node|owner|moves)")) {
            report_add(clause, "the cluster %s %s away again after its migration",
                       move->completed ? "moved" : "was moving", name_of(uncovered, vm));
        }
    }
}

/* Returns whether an order of this kind has succeeded for a VM, or for the place of its disk. */
static bool has_order_for(const struct run_evidence *run, enum scenario_action_kind kind,
                          struct scenario_part part)
{
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const struct scenario_item *item = &run->scenario->timeline[i];
        const struct judge_item *facts = judge_item(run->judge, i);
        if (item->kind == kind && facts->ended_at != SIM_NEVER &&
            facts->outcome == OUTCOME_SUCCEEDED &&
            scenario_same_part(part, kind == SCENARIO_BACKUP ? item_part(item, "volume")
                                                             : vm_part(item_target_vm(item)))) {
            return true;
        }
    }
    return false;
}

/* Describes a copy that lacks some of the VM's disks. A backup covers only one volume, and a test
 * failover only the replicated disks. */
static void describe_partial_copy(struct report_text *clause, const struct uncovered *uncovered,
                                  uint32_t vm)
{
    const struct scenario_vm *own = &uncovered->run->scenario->vms[vm];
    uint32_t backed_up = 0;
    for (uint32_t i = 0; i < own->disk_count && own->disk_count > 1; i++) {
        backed_up += has_order_for(uncovered->run, SCENARIO_BACKUP, own->disks[i].on);
        if (!own->disks[i].replicate && own->disks[i].used_bytes > 0 &&
            failover_of(uncovered, vm) == NULL &&
            has_order_for(uncovered->run, SCENARIO_FAIL_OVER, vm_part(vm))) {
            report_add(clause, "the replica of %s lacks the data of its disk %u",
                       name_of(uncovered, vm), i + 1);
            return;
        }
    }

    if (backed_up > 0 && backed_up < own->disk_count) {
        report_add(clause, "the backup has only %u of the %u disks of %s", backed_up,
                   own->disk_count, name_of(uncovered, vm));
    }
}

static void add_control_result(struct report_text *clause, struct control_result control)
{
    if (control.other_cause != CAUSE_NONE) {
        report_add(clause, ", and without the faults for another cause (%s)",
                   cause_words[control.other_cause]);
    } else if (control.outcome == CONTROL_FAILS) {
        report_add(clause, ", also without the faults");
    }
}

static void add_failed_orders(struct verdict_list *list, const struct uncovered *uncovered)
{
    const struct scenario *scenario = uncovered->run->scenario;
    struct caveat_cases disturbed = {
        .list = list, .scenario = scenario, .kind = CAVEAT_DISTURBED_ORDER};
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (uncovered->is_failed_order[i] && scenario->timeline[i].kind != SCENARIO_EXEC) {
            struct report_text clause = {0};
            order_add_failure(&clause, uncovered->run->judge, i);
            if (disturbance_kind_of(uncovered, i, CAVEAT_FAILED_ORDER) == CAVEAT_FAILED_ORDER) {
                add_control_result(&clause, judge_item(uncovered->run->judge, i)->control);
                caveat_add(list, CAVEAT_FAILED_ORDER, scenario->timeline[i].given, clause.bytes);
            } else {
                caveat_cases_take(&disturbed, scenario->timeline[i].given, clause.bytes);
            }
        }
    }
    caveat_cases_add(&disturbed);
}

void order_caveats_add(struct verdict_list *list, const struct uncovered *uncovered)
{
    static const struct vm_question questions[] = {
        {CAVEAT_PENDING_MERGE, describe_pending_merge},
        {CAVEAT_UNDONE_MOVE, describe_undone_move},
        {CAVEAT_UNPROTECTED, describe_partial_copy},
        {0},
    };
    caveat_cases_ask(list, uncovered, questions);
    if (!uncovered->is_swept) {
        add_failed_orders(list, uncovered);
    }
}
