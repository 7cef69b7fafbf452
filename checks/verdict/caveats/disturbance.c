/* checks/verdict/caveats/disturbance.c - compares the end of an item with the faults of its time. */
#include "checks/verdict/caveats/disturbance.h"

#include "checks/judge/cluster/judge_refusals.h"
#include "checks/judge/expectations/unrest.h"
#include "checks/judge/facts.h"
#include "checks/judge/fault_effects.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/caveat.h"
#include "cluster/groups/groups_settings.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "rt/reason.h"

/* Who can have brought a cause about. */
enum origin {
    FROM_ANYTHING,      /* B3 */
    FROM_STATE,         /* B6 */
    FROM_CLUSTER,       /* B2 */
    FROM_EARLIER_FAULT, /* The damage outlasts its fault, so B1 does not apply. */
    FROM_CONFIGURATION, /* B2 */
};

static const enum origin origins[CAUSES] = {
    [CAUSE_CONNECTION_LOST] = FROM_CLUSTER,
    [CAUSE_IO_ERROR] = FROM_CLUSTER,
    [CAUSE_NODE_LOST] = FROM_CLUSTER,
    [CAUSE_NOT_FENCED] = FROM_CLUSTER,
    [CAUSE_INTERRUPTED] = FROM_CLUSTER,
    [CAUSE_NO_QUORUM] = FROM_CLUSTER,
    [CAUSE_STORAGE_OFFLINE] = FROM_CLUSTER,
    [CAUSE_VM_LOST] = FROM_CLUSTER,
    [CAUSE_NO_REDUNDANCY] = FROM_CLUSTER,
    [CAUSE_BAD_DATA] = FROM_EARLIER_FAULT,
    [CAUSE_DAMAGED] = FROM_EARLIER_FAULT,
    [CAUSE_BUSY] = FROM_STATE,
    [CAUSE_IN_USE] = FROM_STATE,
    [CAUSE_SWITCHED_OFF] = FROM_STATE,
    [CAUSE_WRONG_STATE] = FROM_STATE,
    [CAUSE_NO_MEMORY] = FROM_CONFIGURATION,
    [CAUSE_LIMIT] = FROM_CONFIGURATION,
    [CAUSE_NOT_FOUND] = FROM_CONFIGURATION,
    [CAUSE_INCOMPATIBLE] = FROM_CONFIGURATION,
};

/* Returns whether the item `index` is a fault that has met something, and began by `until`. */
static bool has_struck(const struct judge *judge, uint32_t index, sim_time until)
{
    const struct scenario_item *item = &judge_scenario(judge)->timeline[index];
    const sim_time at = judge_action_start(judge, index);
    return item_is_injected(item) && at != SIM_NEVER && at <= until &&
           (item->kind != SCENARIO_FAULT || fault_has_met(judge, index));
}

/* Returns whether a fault was in force at `from` or shortly before (B1). One that ends at once, such as
 * a crash, leaves its machine off. */
static bool lasts_until(const struct judge *judge, uint32_t fault, sim_time from)
{
    const struct judge_item *facts = judge_item(judge, fault);
    return facts->ended_at == facts->started_at ||
           facts->ended_at >= from - unrest_settled_time(judge_scenario(judge));
}

/* Asks whether a fault acts on some parts. */
struct aim {
    const struct scenario *scenario;
    const struct scenario_item *fault;
    bool hits;
};

static void try_part(void *context, struct scenario_part part)
{
    struct aim *aim = context;
    if (part.kind == SCENARIO_VOLUME) { /* Any member may coordinate it. */
        const uint32_t cluster = aim->scenario->volumes[part.index]->cluster;
        try_part(aim, (struct scenario_part){SCENARIO_CLUSTER, cluster});
    }
    if (part.kind == SCENARIO_CLUSTER) {
        const struct scenario_parts *nodes = &aim->scenario->clusters[part.index].nodes;
        for (uint32_t i = 0; i < nodes->count; i++) {
            try_part(aim, nodes->items[i]);
        }
    } else if (aim->fault->kind == SCENARIO_POWER) {
        aim->hits |= scenario_same_part(aim->fault->action.power.machine, part);
    } else if (aim->fault->kind == SCENARIO_FAULT && part.index != SIM_NONE) {
        const struct scenario_fault *fault = &aim->fault->action.fault;
        const struct scenario_parts targets = fault_targets(fault);
        aim->hits |=
            fault_has_part(&targets, part) ||
            (part.kind == SCENARIO_NODE && fault_concerns_machine(aim->scenario, fault, part));
    }
}

/* Tries the nodes that take part in an order without being named in it: those with the VM's replicas, and
 * with `in_cluster` the members of clusters. `vm` may be SIM_NONE. */
static void try_unnamed_nodes(struct aim *aim, uint32_t vm, bool in_cluster)
{
    const struct scenario *scenario = aim->scenario;
    const bool is_replicated = vm != SIM_NONE && scenario->vms[vm].replica.site_count > 0;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        const bool has_copy = is_replicated && (node == scenario->vms[vm].node ||
                                                scenario_site_of(scenario, vm, node) != 0);
        if (has_copy || (in_cluster && scenario->nodes[node].cluster != SIM_NONE)) {
            try_part(aim, (struct scenario_part){SCENARIO_NODE, node});
        }
    }
}

/* Returns whether the fault acts on what all nodes share: a network, a line or storage. */
static bool hits_shared_part(const struct scenario_item *fault)
{
    const struct scenario_parts targets = fault->kind == SCENARIO_FAULT
                                              ? fault_targets(&fault->action.fault)
                                              : (struct scenario_parts){0};
    for (uint32_t i = 0; i < targets.count; i++) {
        const enum scenario_part_kind kind = targets.items[i].kind;
        if (kind != SCENARIO_NODE && kind != SCENARIO_VM && kind != SCENARIO_CLIENT &&
            kind != SCENARIO_LINK) {
            return true;
        }
    }
    return false;
}

/* Returns whether the fault has made the item's VM lack something while the item was under way. */
static bool has_harmed(const struct uncovered *uncovered, uint32_t fault, uint32_t index)
{
    const struct judge_item *facts = judge_item(uncovered->run->judge, index);
    const uint32_t vm = item_target_vm(&uncovered->run->scenario->timeline[index]);
    const struct lack_record own =
        lack_record_of(&uncovered->record, (struct lack_subject){SUBJECT_VM, vm});
    for (uint32_t i = 0; i < own.count; i++) {
        /* An outage that the order itself has begun has the fault as its second cause. */
        const struct lack_interval *lack = &own.items[i];
        if ((lack->cause.item == fault || lack->prolonged.item == fault) &&
            lack->from <= facts->ended_at && lack->until >= facts->started_at) {
            return true;
        }
    }
    return false;
}

/* Returns whether the fault has acted on the item's parts, or has harmed its VM (B2, B3, B6). */
static bool has_hit(const struct uncovered *uncovered, uint32_t fault, uint32_t index,
                    enum origin origin)
{
    const struct scenario *scenario = uncovered->run->scenario;
    const struct scenario_item *item = &scenario->timeline[index];
    const struct judge_item *facts = judge_item(uncovered->run->judge, index);
    const uint32_t vm = item_target_vm(item);
    struct aim aim = {.scenario = scenario,
                      .fault = &scenario->timeline[fault],
                      .hits = item->kind != SCENARIO_EXEC &&
                              hits_shared_part(&scenario->timeline[fault])};
    item_each_part(item, try_part, &aim);
    try_unnamed_nodes(&aim, vm,
                      origin == FROM_CLUSTER &&
                          (vm == SIM_NONE || scenario->vms[vm].cluster != SIM_NONE));
    if (vm == SIM_NONE) {
        return aim.hits;
    }

    const uint32_t node = scenario_action_moves_one(item->kind)
                              ? facts->migration.from_node
                              : judge_vm(uncovered->run->judge, vm)->node;
    try_part(&aim, (struct scenario_part){SCENARIO_NODE, node});
    const bool is_about_vm = origin == FROM_STATE && facts->outcome == OUTCOME_REFUSED;
    return (aim.hits && !is_about_vm) || has_harmed(uncovered, fault, index);
}

static bool was_cancelled(const struct judge *judge, const struct judge_item *order)
{
    if (order->ended_at == SIM_NEVER || order->cause != CAUSE_CANCELLED) {
        return false;
    }

    for (uint32_t i = 0; i < judge_scenario(judge)->item_count; i++) {
        const sim_time at = judge_action_start(judge, i);
        if (judge_scenario(judge)->timeline[i].kind == SCENARIO_CANCEL && at != SIM_NEVER &&
            at >= order->started_at && at <= order->ended_at) {
            return true;
        }
    }
    return false;
}

static bool is_explained(const struct uncovered *uncovered, uint32_t index)
{
    const struct judge *judge = uncovered->run->judge;
    const struct judge_item *facts = judge_item(judge, index);
    const bool has_ended = facts->ended_at != SIM_NEVER;
    if (has_ended && facts->outcome == OUTCOME_SUCCEEDED) {
        return false; /* An `exec` has run to its end, and its status is the command's own. */
    }
    if (was_cancelled(judge, facts)) {
        return true;
    }
    if (facts->control.outcome != CONTROL_UNKNOWN) {
        return facts->control.outcome == CONTROL_SUCCEEDS; /* B7 */
    }

    enum origin origin = has_ended ? origins[facts->cause] : FROM_ANYTHING;
    if (origin == FROM_CLUSTER && uncovered->run->scenario->state_item_count > 0) {
        origin = FROM_ANYTHING; /* What was broken from the start can have such an effect too. */
    }
    for (uint32_t i = 0; i < uncovered->run->scenario->item_count; i++) {
        if (origin == FROM_CONFIGURATION || !has_struck(judge, i, facts->ended_at)) {
            continue;
        }
        if (origin == FROM_EARLIER_FAULT ||
            (lasts_until(judge, i, facts->started_at) && has_hit(uncovered, i, index, origin))) {
            return true;
        }
    }
    return false;
}

/* Returns whether the cluster has refused a VM of the order although no node was out of service, or the
 * order was told to fail (B5). */
static bool fails_by_itself(const struct judge *judge, uint32_t index)
{
    const uint32_t by_faults = (1U << OBSTACLE_DOWN) | (1U << OBSTACLE_QUARANTINED) |
                               (1U << OBSTACLE_STOPPING) | (1U << OBSTACLE_ABSENT);
    const struct scenario *scenario = judge_scenario(judge);
    const struct scenario_item *item = &scenario->timeline[index];
    const struct judge_item *facts = judge_item(judge, index);
    if (item->kind == SCENARIO_BACKUP) {
        return item_quantity(item, "fails-after") != QUANTITY_ABSENT;
    }

    bool has_tied_vm = false;
    for (uint32_t vm = 0; vm < scenario->vm_count && facts->cause == CAUSE_NO_TARGET; vm++) {
        const struct judge_refusal refusal = judge_refusal(judge, vm, REFUSED_MOVE);
        has_tied_vm |= refusal.obstacles != 0 && (refusal.obstacles & by_faults) == 0 &&
                       refusal.at >= facts->started_at && refusal.at <= facts->ended_at &&
                       (item_target_vm(item) == SIM_NONE || item_target_vm(item) == vm);
    }
    return has_tied_vm;
}

static bool is_disturbed(const struct uncovered *uncovered, uint32_t index)
{
    const struct scenario *scenario = uncovered->run->scenario;
    if (judge_item(uncovered->run->judge, index)->control.outcome != CONTROL_UNKNOWN) {
        return is_explained(uncovered, index); /* B7 */
    }
    if (fails_by_itself(uncovered->run->judge, index)) {
        return false;
    }

    bool has_failed_step = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct judge_item *step = judge_item(uncovered->run->judge, i);
        if (scenario->timeline[i].of_drain && scenario->timeline[i].drain == index &&
            step->ended_at != SIM_NEVER && step->outcome != OUTCOME_SUCCEEDED &&
            step->outcome != OUTCOME_CANCELLED) {
            if (!is_explained(uncovered, i)) {
                return false; /* B4 */
            }
            has_failed_step = true;
        }
    }
    return has_failed_step || is_explained(uncovered, index);
}

enum caveat_kind disturbance_kind_of(const struct uncovered *uncovered, uint32_t item,
                                     enum caveat_kind kind)
{
    const struct scenario *scenario = uncovered->run->scenario;
    return !caveat_is_accepted(scenario, kind, scenario->timeline[item].given) &&
                   is_disturbed(uncovered, item)
               ? CAVEAT_DISTURBED_ORDER
               : kind;
}
