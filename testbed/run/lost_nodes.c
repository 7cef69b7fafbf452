/* testbed/run/lost_nodes.c - looks at the node of each item that is under way. */
#include "testbed/run/lost_nodes.h"

#include "cluster/base/format.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/run/delivery.h"
#include "testbed/world/service_groups.h"
#include "testbed/world/service_members.h"
#include "testbed/world/service_vms.h"
#include "testbed/world/world_layouts.h"

#define LOOK_NS (100 * SIM_MS)

static bool is_removed(const struct world *world, uint32_t node)
{
    struct member_info member;
    return world->scenario->nodes[node].cluster != SIM_NONE &&
           world_member_info(world, node, &member) && member.state >= MEMBER_OUT;
}

bool lost_nodes_has(const struct world *world, uint32_t node)
{
    return world->nodes[node].frozen && is_removed(world, node);
}

static const char *trouble_of(const struct world *world, uint32_t node)
{
    if (world->nodes[node].frozen) {
        return REASON(NODE_DOWN, "hung");
    }
    return machine_is_on(world->nodes[node].machine) ? REASON(NO_QUORUM, "lost quorum")
                                                     : REASON(NODE_LOST, "lost power");
}

/* ---- migrations ---- */

struct arrival {
    uint32_t vm;
    bool is_under_way;
};

static void look_for_arrival(struct world_machine *node, void *data)
{
    struct arrival *arrival = data;
    const struct vms_vm *record =
        world_vm_record(node->world, (uint32_t)(node - node->world->nodes), arrival->vm);
    arrival->is_under_way = record != NULL && vms_has(record, VMS_ARRIVAL);
}

/* After the commit point the target may still be restoring the VM. */
static bool may_still_arrive(const struct timeline_item *item)
{
    const struct world *world = item->timeline->world;
    const struct judge_migration *m = judge_migration(item->timeline->judge, item->number);
    struct arrival arrival = {.vm = timeline_scenario_item(item)->action.migrate.vm};
    return m->handover_given > m->handover_taken_back && !m->running_known &&
           !lost_nodes_has(world, m->to_node) &&
           world_ask(world, m->to_node, look_for_arrival, &arrival, sizeof arrival) &&
           arrival.is_under_way;
}

static void cancel(struct world_machine *node, void *request)
{
    if (node->migration != NULL) { /* past its commit point it cannot be cancelled */
        (void)!migration_service_cancel(node->migration, *(const uint64_t *)request);
    }
}

static void end_migration(struct timeline_item *item, uint32_t node, bool is_fenced)
{
    struct world *world = item->timeline->world;
    const struct judge_migration *m = judge_migration(item->timeline->judge, item->number);
    uint64_t request = item->number + 1;
    if (is_fenced && may_still_arrive(item)) {
        return;
    }
    if (!is_fenced) {
        world_tell(world, node, cancel, &request, sizeof request);
    }
    const char *rest = is_fenced                    ? ", and its cluster removed it"
                       : m->step >= JUDGE_STOP_COPY ? ", and the hand-over may still be open"
                                                    : "";
    char why[RECORD_TEXT_MAX + 1];
    format_text(why, sizeof why, "the %s %s%s", node == m->to_node ? "target" : "source",
                trouble_of(world, node), rest);
    bool is_open = !is_fenced && m->step >= JUDGE_STOP_COPY;
    timeline_say_end(item, m->arrived
                               ? result_of(OUTCOME_SUCCEEDED, "completed")
                               : result_of(is_open ? OUTCOME_IN_DOUBT : OUTCOME_FAILED, why));
}

/* Outside a cluster a hand-over stays open until both of its nodes answer. */
static uint32_t awaited_by_migration(const struct timeline_item *item,
                                     const struct judge_migration *m)
{
    const struct world *world = item->timeline->world;
    bool is_open =
        m->handover_given > m->handover_taken_back &&
        !world_is_group(world, m->from_node, timeline_vm_of(timeline_scenario_item(item)));
    return is_open && !machine_runs(world->nodes[m->to_node].machine) ? m->to_node : m->from_node;
}

/* ---- any item ---- */

/* Fencing stops what a node does to VMs. Other orders it may take up again when it has rejoined. */
static void end_order(struct timeline_item *item, uint32_t node, bool is_fenced)
{
    struct world *world = item->timeline->world;
    if (item->stage == STAGE_HALF_DONE) {
        timeline_end_as(item, OUTCOME_FAILED, "%s %s%s", world->nodes[node].name,
                        trouble_of(world, node), item->remark);
        return;
    }
    bool is_void = is_fenced && timeline_vm_of(timeline_scenario_item(item)) != SIM_NONE;
    const char *rest = is_void                         ? "its cluster removed it"
                       : item->stage == STAGE_PREPARES ? "the order was given up"
                                                       : NULL;
    timeline_end_as(item, rest != NULL ? OUTCOME_FAILED : OUTCOME_IN_DOUBT, "%s %s, and %s",
                    world->nodes[node].name, trouble_of(world, node),
                    rest != NULL ? rest : "may still carry the order out");
}

/* After its commit point a removal says nothing of its result. Returns when to look again. */
static sim_time await_result(struct timeline_item *item)
{
    sim_time due = item->unheard_since + ORDER_PATIENCE_NS;
    if (sim_now(item->timeline->world->sim) < due) {
        sim_time soon = sim_now(item->timeline->world->sim) + SIM_S; /* its node may recover */
        return soon < due ? soon : due;
    }
    timeline_end_as(
        item, OUTCOME_IN_DOUBT,
        REASON(INTERRUPTED,
               "it was interrupted at its commit, and no node has had the VM's disks since"));
    return SIM_NEVER;
}

/* Returns when to look again. */
static sim_time look_at(struct timeline_item *item, uint32_t node)
{
    const struct world *world = item->timeline->world;
    const struct scenario_item *own = timeline_scenario_item(item);
    sim_time now = sim_now(world->sim);
    uint32_t vm = timeline_vm_of(own);
    bool hangs = world->nodes[node].frozen;
    bool migrates = scenario_action_moves_one(own->kind);
    bool is_group = vm != SIM_NONE && world_is_group(world, node, vm);
    bool is_silent = is_group || timeline_argument(own, "volume") != SIM_NONE
                         ? !world_has_quorum(world, node)
                         : hangs || (migrates && !machine_is_on(world->nodes[node].machine));
    if (!is_silent && item->stage != STAGE_UNSETTLED) {
        item->unheard_since = SIM_NEVER;
        return SIM_NEVER;
    }
    item->unheard_since = item->unheard_since != SIM_NEVER ? item->unheard_since : now;
    if (item->stage == STAGE_COMMITS || item->stage == STAGE_UNSETTLED) {
        return await_result(item);
    }
    bool needs_membership =
        is_group || (vm == SIM_NONE && world->scenario->nodes[node].cluster != SIM_NONE);
    bool is_fenced = needs_membership && is_removed(world, node);
    sim_time limit = is_fenced ? ORDER_SILENCE_NS : ORDER_PATIENCE_NS;
    if (now >= item->unheard_since + limit || (is_fenced && hangs && migrates)) {
        (migrates ? end_migration : end_order)(item, node, is_fenced);
    }
    if (item->ended) {
        return SIM_NEVER;
    }
    return needs_membership ? now + LOOK_NS : item->unheard_since + limit;
}

sim_time lost_nodes_end_items(struct timeline *timeline)
{
    sim_time next = SIM_NEVER;
    for (struct timeline_item *item = timeline->fired; item != NULL; item = item->next_fired) {
        const struct judge_migration *m =
            scenario_action_moves_one(timeline_scenario_item(item)->kind)
                ? judge_migration(timeline->judge, item->number)
                : NULL;
        uint32_t node = m != NULL && m->ordered ? awaited_by_migration(item, m) : item->target;
        if (!item->ended && node != SIM_NONE && (m == NULL || !m->ended)) {
            sim_time at = look_at(item, node);
            next = at < next ? at : next;
        }
    }
    return next;
}
