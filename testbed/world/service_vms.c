/* testbed/world/service_vms.c - the owner of the VMs, on every node. */
#include "testbed/world/service_vms.h"

#include "san/disk/rt_disks.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/language/scenario_places.h"
#include "testbed/language/scenario_storage.h"
#include "testbed/language/scenario_timeline.h"
#include "testbed/language/scenario_vms.h"
#include "testbed/world/node_services.h"
#include "testbed/world/world_replicas.h"

#include <stdlib.h>
#include <string.h>

/* A VM or its test copy, as the nodes of each of its sites are told of it. */
struct known_vm {
    uint32_t vm;
    struct {
        struct vms_vm_settings alone, in_cluster;
    } * sites;
};

struct node_vms {
    struct vms_settings settings;
    const struct known_vm *known; /* in the order of their names; all nodes share them */
    void *memory;
};

static struct vms_vm_settings describe(struct world *world, const struct scenario_vm *vm,
                                       const struct vm_spec *spec)
{
    struct state_writer config;
    state_writer_init(&config);
    rt_vms_write_config(spec, &config);
    const struct vms_vm_settings out = {
        .name = spec->name,
        .config = memcpy(arena_alloc(&world->arena, config.length), config.bytes, config.length),
        .config_length = (uint32_t)config.length,
        .pages = (uint64_t)vm->startup_bytes / RT_PAGE_BYTES,
        .announcement = {(uint32_t)vm->announce.count, vm->announce.spacing_ns,
                         vm->announce.step_ns, vm->announce.spacing_max_ns},
        .pauses_when_full = vm->when_full == SCENARIO_FULL_PAUSES,
        .lacks_backup_service = !vm->has_backup_service,
        .stop_action = (enum vms_stop_action)vm->stop_action,
    };
    state_writer_close(&config);
    return out;
}

static struct known_vm know(struct world *world, uint32_t index, bool is_test)
{
    const struct scenario_vm *vm = &world->scenario->vms[index];
    uint32_t count = vm->replica.site_count > 0 ? vm->replica.site_count : 1;
    struct known_vm known = {index, arena_alloc(&world->arena, count * sizeof *known.sites)};
    for (uint32_t site = 0; site < count; site++) {
        uint32_t spec = is_test    ? world->replicas[index].first_test + site
                        : site > 0 ? vm->replica.site_vms[site]
                                   : index;
        known.sites[site].alone = describe(world, vm, &world->vm_specs[spec]);
        if (is_test) {
            known.sites[site].alone.stop_action = VMS_STOP_TURN_OFF;
        }
        known.sites[site].in_cluster = known.sites[site].alone;
        known.sites[site].in_cluster.awaits_authority = !is_test;
    }
    return known;
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const struct known_vm *)a)->sites->alone.name,
                  ((const struct known_vm *)b)->sites->alone.name);
}

static void know_all(struct world *world, struct node_vms *out)
{
    const struct scenario *scenario = world->scenario;
    struct known_vm *known =
        arena_alloc(&world->arena, (2 * (size_t)scenario->vm_count + 1) * sizeof *known);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        known[out->settings.count++] = know(world, vm, false);
        if (scenario->vms[vm].replica.site_count > 0) {
            known[out->settings.count++] = know(world, vm, true);
        }
    }
    qsort(known, out->settings.count, sizeof *known, by_name);
    out->known = known;
}

static bool may_run_on(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    bool may = scenario_vm_on(scenario, vm, node)->node == node;
    for (uint32_t i = 0; i < scenario->item_count && !may; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        may = scenario_action_moves_one(item->kind) && item->action.migrate.vm == vm &&
              item->action.migrate.to == node;
    }
    return may;
}

static bool is_disk_of(const struct scenario_disk *disk, uint32_t node)
{
    return disk->machine.kind == SCENARIO_NODE && disk->machine.index == node;
}

/* The area for the VM's saved state: its own on the node that it begins on, or else one behind all
 * others. `taken` is what earlier ones of those have of each disk. NULL if no disk has room. */
static const char *add_saved_disk(struct world *world, uint32_t node, uint32_t vm, int64_t *taken)
{
    const struct scenario *scenario = world->scenario;
    struct scenario_vm_disk area = scenario_vm_on(scenario, vm, node)->saved;
    uint32_t disk = scenario_place_of(scenario, &area).disk;
    if (disk != SIM_NONE && !is_disk_of(scenario->disks[disk], node)) {
        disk = SIM_NONE;
    }
    for (uint32_t i = 0; i < scenario->disk_count && disk == SIM_NONE; i++) {
        area.start_bytes = scenario->disks[i]->taken_bytes + taken[i];
        if (is_disk_of(scenario->disks[i], node) &&
            scenario->disks[i]->size_bytes - area.start_bytes >= area.size_bytes) {
            disk = i;
            taken[i] += area.size_bytes;
        }
    }
    if (disk == SIM_NONE) {
        return NULL;
    }
    const struct rt_disk_place place = {
        .name = arena_print(&world->arena, "%s/stopped", scenario->vms[vm].name),
        .disk = world->disks[disk].disk,
        .first_sector = (uint64_t)area.start_bytes / DISK_SECTOR_BYTES,
        .sectors = (uint64_t)area.size_bytes / DISK_SECTOR_BYTES};
    rt_disks_add(world->nodes[node].side, &place);
    return place.name;
}

static const char **add_saved_disks(struct world *world, uint32_t node, const struct node_vms *own)
{
    const char **names =
        (const char **)arena_alloc(&world->arena, own->settings.count * sizeof(char *));
    int64_t *taken = arena_alloc(&world->arena, world->scenario->disk_count * sizeof *taken);
    for (uint32_t i = 0; i < own->settings.count; i++) {
        const struct vms_vm_settings *vm = own->settings.vms[i];
        if (vm->stop_action == VMS_STOP_SAVE && !vm->awaits_authority &&
            world->scenario->vms[own->known[i].vm].cluster == SIM_NONE &&
            may_run_on(world->scenario, own->known[i].vm, node)) {
            names[i] = add_saved_disk(world, node, own->known[i].vm, taken);
        }
    }
    return names;
}

static const void *settings_of(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    if (machine.kind != SCENARIO_NODE) {
        return NULL;
    }
    struct node_vms *out = arena_alloc(&world->arena, sizeof *out);
    if (machine.index == 0) {
        know_all(world, out);
    } else {
        *out = *(const struct node_vms *)world_service_settings(world->nodes, &node_service_vms);
    }
    const struct vms_vm_settings **vms = (const struct vms_vm_settings **)arena_alloc(
        &world->arena, out->settings.count * sizeof(struct vms_vm_settings *));
    for (uint32_t i = 0; i < out->settings.count; i++) {
        const struct known_vm *known = &out->known[i];
        uint32_t site = scenario_site_of(scenario, known->vm, machine.index);
        uint32_t cluster = scenario_vm_on(scenario, known->vm, machine.index)->cluster;
        bool is_group = cluster != SIM_NONE && cluster == scenario->nodes[machine.index].cluster;
        vms[i] = is_group ? &known->sites[site].in_cluster : &known->sites[site].alone;
    }
    out->settings.vms = vms;
    out->settings.saved_disks = add_saved_disks(world, machine.index, out);
    out->memory = arena_alloc(&world->arena, vms_bytes(&out->settings));
    return out;
}

static void *start(struct world_machine *machine, const void *settings)
{
    const struct node_vms *own = settings;
    return vms_start(machine->rt, &own->settings, world_service(machine, &node_service_storage),
                     own->memory);
}

const struct node_service node_service_vms = {
    .name = "vms",
    .settings = settings_of,
    .start = start,
};

struct vms_vm *world_vm_record(const struct world *world, uint32_t node, uint32_t vm)
{
    return vms_find(world_service(&world->nodes[node], &node_service_vms),
                    world->vm_specs[vm].name);
}

bool world_is_reverting(const struct world *world, uint32_t node, uint32_t vm)
{
    bool is_up = world_service(&world->nodes[node], &node_service_vms) != NULL;
    const struct vms_vm *record = is_up ? world_vm_record(world, node, vm) : NULL;
    return record != NULL && vms_has(record, VMS_REVERT);
}
