/* testbed/actions/replica_order.c - finds the node that takes an order, and handles its answer. */
#include "testbed/actions/replica_order.h"

#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_replica.h"
#include "language/loader.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/services/node_services.h"

bool replica_order_check(const struct scenario *scenario, uint32_t vm,
                         const struct yaml_node *source, struct diagnostics *diagnostics)
{
    if (vm != SIM_NONE && yaml_tree_get(scenario->vms[vm].source, "replica") == NULL) {
        diagnostics_error(diagnostics, loader_place(source, "vm"),
                          "'%s' has no replica; give it `replica: {to: NODE}`",
                          scenario->vms[vm].name);
    }
    if (vm != SIM_NONE && scenario_has_job(scenario, vm)) {
        diagnostics_error(diagnostics, loader_place(source, "vm"),
                          "'%s' has a replication job, which takes no orders; the VM gets to its "
                          "copy by a migration, or by HA",
                          scenario->vms[vm].name);
        return false;
    }
    return vm != SIM_NONE && scenario->vms[vm].replica.site_count > 0 &&
           scenario->vms[vm].node != SIM_NONE;
}

uint32_t replica_order_partner(const struct world_replica *replica)
{
    uint32_t to = replica->sites[replica->primary].to;
    return to != REPLICA_NO_SITE ? to : replica->former;
}

/* Returns the site that currently holds the order. A durable order stays with the old primary
 * until the failover has reached its new site. */
static uint32_t site_with_order(const struct timeline_item *item, uint32_t vm)
{
    const struct world *world = item->timeline->world;
    const struct judge_failover *failover = judge_failover(item->timeline->judge, item->number);
    if (item->delivery.stage != STAGE_DURABLE) {
        return scenario_site_of(world->scenario, vm, item->delivery.node);
    }
    return failover->how != REPLICA_HOW_NONE ? failover->to : world->replicas[vm].primary;
}

static uint32_t node_with_order(const struct delivery *delivery)
{
    const struct timeline_item *item = delivery->item;
    uint32_t vm = item_target_vm(timeline_scenario_item(item));
    return judge_replica(item->timeline->judge, vm)->sites[site_with_order(item, vm)].node;
}

/* Passes the order to the node's replica service. Ends it as refused if the service does not run or
 * has no memory. */
static void take(struct timeline_item *item, struct world_machine *node, const void *order)
{
    struct replica_service *service = world_service(node, &node_service_replica);
    uint32_t vm = item_target_vm(timeline_scenario_item(item));
    if (service == NULL) {
        order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s does not run the replica service"),
                  node->name);
    } else if (replica_order(service, node->world->scenario->vms[vm].name, order) != RT_OK) {
        order_end(item, OUTCOME_REFUSED, REASON(NO_MEMORY, "%s has no memory for it"), node->name);
    }
}

void replica_order_give(struct timeline_item *item, uint32_t vm, uint32_t site,
                        struct replica_order order)
{
    order.request = order_request(item);
    if (order.verb == REPLICA_PLANNED || order.verb == REPLICA_UNPLANNED) {
        order_set_stage(item, STAGE_VOLATILE, NULL);
    }
    order_call(item, item->timeline->world->replicas[vm].sites[site].node, take, &order,
               sizeof order);
}

/* Ends the item's order with the outcome that the replica service has recorded, unless the record
 * is about another request. */
static void take_ended(void *context, const struct record *record)
{
    const struct replica_ended_fields *said = record_fields(record);
    static const enum order_outcome outcomes[] = {[REPLICA_FAILED] = OUTCOME_FAILED,
                                                  [REPLICA_SUCCEEDED] = OUTCOME_SUCCEEDED,
                                                  [REPLICA_REFUSED] = OUTCOME_REFUSED,
                                                  [REPLICA_IN_DOUBT] = OUTCOME_IN_DOUBT};
    struct timeline_item *item = context;
    if (said->request == order_request(item)) {
        order_end(item, outcomes[said->outcome], "%s",
                  timeline_reason(item->timeline->world, said->cause, record->text));
        item->trigger = record->id;
    }
}

/* Moves the order to STAGE_COMMITS on an ORDERS_COMMITS record. A site emits that record before
 * it writes the order to its journal, and again when it finds the order there. */
static void take_commit(void *context, const struct record *record)
{
    struct timeline_item *item = context;
    const struct order_commits_fields *said = record_fields(record);
    if (said->request == order_request(item) && item->delivery.stage != STAGE_OPEN &&
        item->delivery.stage != STAGE_DURABLE) {
        order_follow(item, judge_part_of(item->timeline->judge, record->origin).index);
        order_set_stage(item, STAGE_COMMITS, NULL);
    }
}

/* Fails an unsettled order when its site has reopened the replica without finding the order. */
static void take_opened(void *context, const struct record *record)
{
    struct timeline_item *item = context;
    const struct replica_opened_fields *said = record_fields(record);
    uint32_t vm = item_target_vm(timeline_scenario_item(item));
    if (item->delivery.stage == STAGE_UNSETTLED && said->vm == vm &&
        said->site == site_with_order(item, vm)) {
        order_end(item, OUTCOME_FAILED,
                  REASON(INTERRUPTED, "it was interrupted before it took effect"));
    }
}

/* Marks the order as durable. From then on it belongs to the VM's sites rather than to one node. */
static void leave_node(struct timeline_item *item)
{
    item->delivery.need = NEEDS_NODE;
    item->delivery.hooks.awaited = node_with_order;
    order_set_stage(item, STAGE_DURABLE, NULL);
}

static void take_locked(void *context, const struct record *record)
{
    struct timeline_item *item = context;
    const struct replica_locked_fields *said = record_fields(record);
    if (said->request == order_request(item)) {
        leave_node(item);
    }
}

static void take_life(void *context, const struct record *record)
{
    struct timeline_item *item = context;
    const struct replica_life_fields *said = record_fields(record);
    if (said->request == order_request(item) && said->how != REPLICA_HOW_TEST &&
        said->how != REPLICA_HOW_CANCELLED) {
        leave_node(item);
    }
}

const struct reading replica_order_readings[] = {
    READS(replica_record_kinds[REPLICA_ENDED], take_ended),
    READS(orders_record_kinds[ORDERS_COMMITS], take_commit),
    READS(replica_record_kinds[REPLICA_OPENED], take_opened),
    READS(replica_record_kinds[REPLICA_LOCKED], take_locked),
    READS(replica_record_kinds[REPLICA_LIFE], take_life),
    {0},
};
