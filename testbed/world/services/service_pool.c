/* testbed/world/services/service_pool.c - the pool, on every node of a cluster that has mirrors. */
#include "cluster/members/members_settings.h"
#include "cluster/pool/ceph.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/storage/world_mirrors.h"

/* Returns the settings of the cluster's Ceph, or NULL if its pool is of another kind. */
static const struct ceph_settings *ceph_of(struct world *world,
                                           const struct scenario_cluster *cluster)
{
    const struct scenario_ceph *ceph = &cluster->pool.ceph;
    if (!scenario_pool_is_ceph(&cluster->pool)) {
        return NULL;
    }

    struct ceph_settings *settings = arena_alloc(&world->arena, sizeof *settings);
    *settings = (struct ceph_settings){.member_count = cluster->nodes.count,
                                       .monitors = ceph->monitor_set,
                                       .grace_ns = ceph->grace_ns,
                                       .reporters = (uint32_t)ceph->reporters,
                                       .patch_sets_noout = ceph->noout == SCENARIO_NOOUT_PATCH};
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const struct world_machine *node = world_machine(world, cluster->nodes.items[i]);
        for (uint32_t k = 0; k < node->link_count && settings->ip4[i] == 0; k++) {
            settings->ip4[i] = node->networks[k] == ceph->network ? node->addresses[k].v : 0;
        }
    }
    return settings;
}

/* Returns the settings of the service that stands for Ceph's monitors. All members follow its log, and
 * those with a monitor vote. */
static const struct members_settings *monitors_of(struct world *world,
                                                  const struct scenario_cluster *cluster,
                                                  const struct ceph_settings *ceph, uint32_t self)
{
    struct members_settings *settings = arena_alloc(&world->arena, sizeof *settings);
    *settings = (struct members_settings){
        .cluster = cluster->name,
        .is_monitors = true,
        .self = self,
        .node_count = ceph->member_count,
        .network_count = 1,
        .networks = {{.name = world->scenario->networks[cluster->pool.ceph.network].name,
                      .role = NETWORK_ROLE_CLUSTER}},
        .quorum = QUORUM_STATIC,
        .heartbeat_interval_ns = CEPH_BEAT_NS,
        .heartbeat_threshold = CEPH_SILENCE_NS / CEPH_BEAT_NS,
        .clock_error_ppm = (uint32_t)((cluster->clock_error_ppb + 999) / 1000)};
    for (uint32_t i = 0; i < ceph->member_count; i++) {
        settings->nodes[i] = (struct members_node){
            .name = scenario_part_name(world->scenario, cluster->nodes.items[i]),
            .ip4 = {ceph->ip4[i]},
            .no_vote = (ceph->monitors >> i & 1) == 0};
    }
    return settings;
}

struct node_pool {
    struct pool_settings pool;
    const struct members_settings *monitors; /* NULL unless the pool is Ceph */
};

static const void *settings_of(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    uint32_t index =
        machine.kind == SCENARIO_NODE ? scenario->nodes[machine.index].cluster : SIM_NONE;
    if (index == SIM_NONE || scenario->clusters[index].pool.layout == NULL) {
        return NULL;
    }
    const struct scenario_cluster *cluster = &scenario->clusters[index];
    struct node_pool *settings = arena_alloc(&world->arena, sizeof *settings);
    settings->pool = (struct pool_settings){
        .layout = cluster->pool.layout,
        .ceph = ceph_of(world, cluster),
        .repair_depth = (uint32_t)cluster->pool.repair_depth,
        .repair_bytes_per_second = cluster->pool.repair_bps != QUANTITY_ABSENT
                                       ? ((uint64_t)cluster->pool.repair_bps + 7) / 8
                                       : 0,
        .see = mirror_witness_see,
        .count_data = world_count_mirror_data,
        .context = world_pool_of(world, index),
        .retire_after_ns = cluster->pool.retire_after_ns != QUANTITY_ABSENT &&
                                   cluster->pool.ceph.noout != SCENARIO_NOOUT_ALWAYS
                               ? cluster->pool.retire_after_ns
                               : RT_FOREVER,
    };
    if (settings->pool.ceph != NULL) {
        settings->monitors = monitors_of(world, cluster, settings->pool.ceph,
                                         scenario_member_of(cluster, machine.index));
    }
    return settings;
}

/* Starts the pool service and returns it. Returns NULL if the service for shared volumes is not
 * running. */
static void *start(struct world_machine *machine, const void *context)
{
    const struct node_pool *settings = context;
    struct csv_service *volumes = world_service(machine, &node_service_volumes);
    if (volumes == NULL) {
        return NULL;
    }
    struct members *monitors =
        settings->monitors != NULL ? members_start(machine->rt, settings->monitors, NULL) : NULL;
    if (settings->monitors != NULL && monitors == NULL) {
        return NULL;
    }
    return pool_start(machine->rt, &settings->pool, world_service(machine, &node_service_members),
                      monitors, volumes);
}

const struct node_service node_service_pool = {
    .name = "pool",
    .settings = settings_of,
    .start = start,
    .holds_pages = true,
};
