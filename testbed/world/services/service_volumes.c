/* testbed/world/services/service_volumes.c - Cluster Shared Volumes, on every node of a cluster that has some. */
#include "cluster/volumes/csv.h"
#include "language/files/volume_files.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/proxmox_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"
#include "testbed/world/services/node_services.h"

/* Lists in `out` the parent disk files that are on the volume, each with its path and the name of
 * its VM. */
static void add_parents(struct world *world, struct scenario_part volume,
                        struct csv_volume_settings *out)
{
    uint32_t count = 0;
    for (const struct volume_parent *parent = world->parents; parent != NULL;
         parent = parent->next) {
        count += scenario_same_part(parent->on, volume);
    }
    struct csv_parent *parents = arena_alloc(&world->arena, count * sizeof *parents);
    for (const struct volume_parent *parent = world->parents; parent != NULL;
         parent = parent->next) {
        if (scenario_same_part(parent->on, volume)) {
            parents[out->parent_count++] =
                (struct csv_parent){arena_print(&world->arena, "%s", parent->path),
                                    scenario_site_vm(world->scenario, parent->vm)->name};
        }
    }
    out->parents = parents;
}

/* Returns a bit set of the members at the node's site. */
static member_set members_near(const struct scenario *scenario,
                               const struct scenario_cluster *cluster, uint32_t node)
{
    uint32_t site = scenario_site_holding(scenario, (struct scenario_part){SCENARIO_NODE, node});
    member_set members = 0;
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        members |= (member_set)(scenario_site_holding(scenario, cluster->nodes.items[i]) == site)
                   << i;
    }
    return members;
}

/* Returns the members of the site where a volume is first coordinated. That is the site where
 * most of its disks are used, so that few VMs have to follow the volume. */
static member_set first_site_of(const struct scenario *scenario,
                                const struct scenario_volume *volume)
{
    const struct scenario_cluster *cluster = &scenario->clusters[volume->cluster];
    uint32_t disks[MEMBERS_MAX] = {0};
    member_set best = 0;
    uint32_t most = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        for (uint32_t n = 0; n < vm->disk_count && vm->cluster == volume->cluster; n++) {
            if (scenario_place_of(scenario, &vm->disks[n]).name != volume->name) {
                continue;
            }
            member_set site = members_near(scenario, cluster, vm->node);
            uint32_t count = ++disks[member_set_first(site)];
            if (count > most) {
                best = site;
            }
            most = max_u32(most, count);
        }
    }
    return best;
}

/* Fills in which members share a site, which are at the preferred site, and the initial site of
 * each volume. */
static void add_sites(const struct scenario *scenario, const struct scenario_cluster *cluster,
                      struct csv_settings *settings, struct csv_volume_settings *volumes)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        uint32_t node = cluster->nodes.items[i].index;
        settings->site_of[i] = members_near(scenario, cluster, node);
        if (cluster->preferred_site != SIM_NONE &&
            !scenario_is_elsewhere(scenario, cluster, node)) {
            settings->preferred_site |= member_set_of(i);
        }
    }
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        volumes[i].first_site = first_site_of(scenario, &cluster->volumes[i]);
    }
}

static const void *settings_of(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    uint32_t index =
        machine.kind == SCENARIO_NODE ? scenario->nodes[machine.index].cluster : SIM_NONE;
    if (index == SIM_NONE || scenario->clusters[index].volume_count == 0) {
        return NULL;
    }

    const struct scenario_cluster *cluster = &scenario->clusters[index];
    struct csv_settings *settings = arena_alloc(&world->arena, sizeof *settings);
    struct csv_volume_settings *volumes =
        arena_alloc(&world->arena, cluster->volume_count * sizeof *volumes);

    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        const struct scenario_volume *volume = &cluster->volumes[i];
        const bool fails = proxmox_rules_fail_requests(scenario, machine.index,
                                                       scenario_find(scenario, volume->name));
        volumes[i] = (struct csv_volume_settings){
            .name = volume->name,
            .medium = scenario_volume_place(scenario, volume).medium,
            .first_coordinator = scenario_member_of(cluster, volume->coordinator),
            .needs_coordinator = volume->needs_coordinator,
            .writes_through = volume->writes_through || volume->copies != QUANTITY_ABSENT,
            .pause_after_ns = volume->pause_after_ns,
            .fail_after_ns = fails ? scenario->nodes[machine.index].disk_timeout_ns : 0,
            .unmount_ns = volume->unmount_ns,
            .mount_ns = volume->mount_ns,
            .pause_limit_ns =
                volume->pause_limit_ns != QUANTITY_ABSENT ? volume->pause_limit_ns : RT_FOREVER,
            .retry_ns = volume->retry_ns,
            .pause_below_bytes = (uint64_t)volume->pause_below_bytes,
            .resumes_by_hand = volume->after_full == SCENARIO_STAYS_PAUSED,
            .maintenance_stops = volume->maintenance == SCENARIO_MAINTENANCE_STOPS,
            .always_redirects = !volume->has_direct_io,
            .backup_redirects = volume->backup_redirects && !scenario_volume_is_on_ceph(volume),
            .tracks_changes = volume->tracks_changes,
            .backup_saves = volume->backup_saves,
            .gives_up_for_good = volume->after_limit == SCENARIO_STAYS_OFF,
        };
        add_parents(world, (struct scenario_part){SCENARIO_VOLUME, cluster->first_volume + i},
                    &volumes[i]);
    }

    *settings = (struct csv_settings){
        .volumes = volumes,
        .volume_count = cluster->volume_count,
        .pauses_when_isolated = cluster->when_isolated == SCENARIO_ISOLATED_PAUSE,
        .keeps_coordinators = !cluster->spreads_volumes,
    };
    if (scenario_volumes_have_sites(scenario, cluster)) {
        add_sites(scenario, cluster, settings, volumes);
    }
    return settings;
}

/* Starts the service for shared volumes and returns it. Returns NULL if the cluster service or the
 * storage service is not running. */
static void *start(struct world_machine *machine, const void *settings)
{
    struct members *members = world_service(machine, &node_service_members);
    struct storage_service *storage = world_service(machine, &node_service_storage);
    return members != NULL && storage != NULL ? csv_start(machine->rt, settings, members, storage,
                                                          world_service(machine, &node_service_vms))
                                              : NULL;
}

const struct node_service node_service_volumes = {
    .name = "volumes",
    .settings = settings_of,
    .start = start,
    .holds_pages = true,
};
