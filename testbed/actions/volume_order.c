/* testbed/actions/volume_order.c - finds the node and the service for an order about a volume. */
#include "testbed/actions/volume_order.h"

#include "sim/assert.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"

#define ORDER_NS (60 * SIM_S)

uint32_t volume_order_node(const struct timeline_item *item, uint32_t volume)
{
    const struct world *world = item->timeline->world;
    const struct scenario *scenario = world->scenario;
    uint32_t cluster = scenario->volumes[volume]->cluster, found = SIM_NONE;
    const struct scenario_parts *nodes = &scenario->clusters[cluster].nodes;
    for (uint32_t i = 0; i < nodes->count; i++) {
        uint32_t node = nodes->items[i].index;
        if (world_runs_service(world, node, &node_service_volumes) &&
            (found == SIM_NONE || world_has_quorum(world, node))) {
            found = node;
        }
    }
    return found;
}

void volume_order_start(struct timeline_item *item, uint32_t volume, struct file_order file)
{
    const struct scenario *scenario = item->timeline->world->scenario;
    const struct scenario_cluster *cluster =
        &scenario->clusters[scenario->volumes[volume]->cluster];
    uint32_t node = volume_order_node(item, volume);
    file.volume = (uint8_t)(volume - cluster->first_volume);
    given_order_start_item(item, node,
                           (struct stored_order){.kind = ORDER_FILE,
                                                 .host = (uint16_t)node,
                                                 .limit_ns = cluster_order_limit(cluster),
                                                 .file = file});
}

struct volume_call volume_call_on(const struct world_machine *node, uint32_t volume)
{
    const struct scenario *scenario = node->world->scenario;
    struct volume_call call = {
        .service = world_service(node, &node_service_volumes),
        .number = volume - scenario->clusters[scenario->volumes[volume]->cluster].first_volume,
        .deadline =
            rt_now(node->rt) + ORDER_NS + scenario_volume_change_ns(scenario->volumes[volume])};
    SIM_ASSERT(call.service != NULL);
    return call;
}

enum rt_error volume_order_result(struct timeline_item *item, enum rt_error err)
{
    if (err == RT_TIMED_OUT) {
        order_end(item, OUTCOME_IN_DOUBT,
                  REASON(NO_QUORUM, "the cluster has no quorum, or the volume no coordinator"));
    }
    return err;
}
