/* testbed/world/services/start_needs.c - what the start of a VM tests, and for how long. */
#include "testbed/world/services/start_needs.h"

#include "cluster/storage/storage_starts.h"
#include "cluster/vms/vms_needs.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/cpu_rules.h"
#include "language/rules/ha_rules.h"
#include "language/rules/start_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/world.h"

/* Outside Proxmox VE, a start waits as long as a request to a disk does by default. */
#define START_TIMEOUT_NS (60 * SIM_S)

/* Returns how long Proxmox VE lets QEMU start: a second for each GiB but at least 30, and five more
 * for each NIC. Source: config_aware_timeout in Helpers.pm of qemu-server. */
static sim_time proxmox_timeout(const struct scenario *scenario, const struct scenario_vm *vm)
{
    const int64_t memory_gib = (vm->memory_bytes * scenario->divisor) >> 30;
    return (max_i64(memory_gib, 30) + (5 * (int64_t)vm->nics.count)) * SIM_S;
}

static struct vms_cd describe_cd(struct world *world, struct scenario_part part)
{
    if (scenario_is_place(part)) {
        const struct scenario_place place = scenario_place(world->scenario, part);
        return (struct vms_cd){.medium = place.medium, .kind = place.kind};
    }

    const struct scenario_indices *nics = scenario_part_nics(world->scenario, part);
    uint32_t *addresses = arena_alloc(&world->arena, nics->count * sizeof *addresses);
    for (uint32_t i = 0; i < nics->count; i++) {
        addresses[i] = world_address(world, part, nics->items[i]).v;
    }
    return (struct vms_cd){.addresses = addresses, .address_count = nics->count};
}

/* Returns for each node whether it has the VM's devices, or NULL if the VM needs none. */
static const bool *list_device_hosts(struct world *world, const struct scenario_vm *vm)
{
    if (vm->devices_on.count == 0 && !start_rules_has_local_cd(vm)) {
        return NULL;
    }
    bool *has_devices = arena_alloc(&world->arena, world->scenario->node_count * sizeof(bool));
    for (uint32_t node = 0; node < world->scenario->node_count; node++) {
        has_devices[node] = start_rules_has_devices(vm, node);
    }
    return has_devices;
}

/* Returns for each node whether its processor can run the VM, or NULL if all of them can. */
static const bool *list_processor_hosts(struct world *world, const struct scenario_vm *vm)
{
    const struct scenario *scenario = world->scenario;
    bool *is_fit = arena_alloc(&world->arena, scenario->node_count * sizeof(bool));
    bool are_all_fit = true;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        is_fit[node] = cpu_rules_lacks(&vm->guest, &scenario->nodes[node]) == NULL;
        are_all_fit &= is_fit[node];
    }
    return are_all_fit ? NULL : is_fit;
}

/* Returns for each node whether it has a copy of the VM's disks, or NULL if no job replicates them. */
static const bool *list_copy_hosts(struct world *world, const struct scenario_vm *vm)
{
    const struct scenario *scenario = world->scenario;
    if (!scenario_has_job(scenario, scenario_site_vm_of(scenario, vm))) {
        return NULL;
    }
    bool *has_copy = arena_alloc(&world->arena, scenario->node_count * sizeof(bool));
    for (uint32_t site = 0; site < vm->replica.site_count; site++) {
        has_copy[scenario_site_vm(scenario, vm->replica.site_vms[site])->node] = true;
    }
    return has_copy;
}

/* Returns whether a disk of the VM ever lies on a place that a start tests. */
static bool has_disk_to_check(const struct scenario *scenario, const struct scenario_vm *vm,
                              bool checks_local_disks)
{
    const struct scenario_vm_disk *disk = NULL;
    for (uint32_t at = 0; (disk = scenario_next_location(vm, &at, NULL)) != NULL;) {
        if (checks_local_disks || scenario_place_of(scenario, disk).is_remote) {
            return true;
        }
    }
    return false;
}

const struct vms_needs *start_needs_of(struct world *world, const struct scenario_vm *vm)
{
    const struct scenario *scenario = world->scenario;
    const bool is_proxmox = ha_rules_govern(scenario, vm->node);
    const bool checks_local_disks = is_proxmox || !vm->starts_without_disk;
    const bool is_ha_resource = is_proxmox && vm->cluster != SIM_NONE;
    const bool *has_processor = is_ha_resource ? list_processor_hosts(world, vm) : NULL;
    if (has_processor == NULL && vm->cds.count == 0 && vm->devices_on.count == 0 &&
        !has_disk_to_check(scenario, vm, checks_local_disks)) {
        return NULL;
    }

    const char **disks = (const char **)arena_alloc(&world->arena, vm->disk_count * sizeof *disks);
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        disks[i] = vm->disks[i].name;
    }
    struct vms_cd *cds = arena_alloc(&world->arena, vm->cds.count * sizeof *cds);
    uint32_t cd_count = 0;
    for (uint32_t i = 0; i < vm->cds.count; i++) {
        if (vm->cds.items[i].kind != SCENARIO_NODE) {
            cds[cd_count++] = describe_cd(world, vm->cds.items[i]);
        }
    }

    struct vms_needs *needs = arena_alloc(&world->arena, sizeof *needs);
    *needs = (struct vms_needs){
        .disks = disks,
        .disk_count = vm->disk_count,
        .cds = cds,
        .cd_count = cd_count,
        .has_devices = list_device_hosts(world, vm),
        .has_processor = has_processor,
        .has_copy = list_copy_hosts(world, vm),
        .member_count = is_ha_resource ? scenario->clusters[vm->cluster].nodes.count : 0,
        .checks_local_disks = checks_local_disks,
        .timeout_ns = is_proxmox ? proxmox_timeout(scenario, vm) : START_TIMEOUT_NS,
        .server_timeout_ns = is_proxmox ? STORAGE_ANSWER_NS : START_TIMEOUT_NS,
    };
    return needs;
}
