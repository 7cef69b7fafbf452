/* testbed/world/service_pool.c - the pool, on every node of a cluster that has mirrors. */
#include "language/scenario_clusters.h"
#include "language/scenario_machines.h"
#include "testbed/world/node_services.h"
#include "testbed/world/world_mirrors.h"

static const void *settings_of(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    uint32_t index =
        machine.kind == SCENARIO_NODE ? scenario->nodes[machine.index].cluster : SIM_NONE;
    if (index == SIM_NONE || scenario->clusters[index].pool.layout == NULL) {
        return NULL;
    }
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    struct pool_settings *settings = arena_alloc(&world->arena, sizeof *settings);
    *settings = (struct pool_settings){
        .layout = cluster->pool.layout,
        .repair_depth = (uint32_t)cluster->pool.repair_depth,
        .repair_bytes_per_second = cluster->pool.repair_bps != QUANTITY_ABSENT
                                       ? ((uint64_t)cluster->pool.repair_bps + 7) / 8
                                       : 0,
        .see = mirror_witness_see,
        .count_data = world_count_mirror_data,
        .context = world_pool_of(world, index),
        .retire_after_ns = cluster->pool.retire_after_ns != QUANTITY_ABSENT
                               ? cluster->pool.retire_after_ns
                               : RT_FOREVER,
    };
    return settings;
}

/* Starts the pool service and returns it. Returns NULL if the service for shared volumes is not
 * running. */
static void *start(struct world_machine *machine, const void *settings)
{
    struct csv_service *volumes = world_service(machine, &node_service_volumes);
    return volumes != NULL ? pool_start(machine->rt, settings,
                                        world_service(machine, &node_service_members), volumes)
                           : NULL;
}

const struct node_service node_service_pool = {
    .name = "pool",
    .settings = settings_of,
    .start = start,
    .holds_pages = true,
};
