/* testbed/world/storage/world_layouts.c - the settings of layouts, and what an administrator knows of them. */
#include "testbed/world/storage/world_layouts.h"

#include "language/rules/storage_rules.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "sim/basics.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/service_vms.h"
#include "testbed/world/services/stand_in.h"
#include "testbed/world/storage/world_replicas.h"

/* ---- settings ---- */

void world_fill_buses(const struct scenario_vm *vm, struct vm_spec *spec,
                      struct vm_disk_spec *disks)
{
    const struct scenario_vm_disk *later;
    uint16_t slot = 0;
    spec->scsi_controllers = scenario_scsi_controllers(vm);
    spec->has_scsi = vm->disk_count > 0 &&
                     (spec->scsi_controllers > 0 || (vm->layout != NULL && vm->layout->plugs));
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        disks[i].is_scsi = vm->disks[i].bus == SCENARIO_SCSI;
        if (disks[i].is_scsi) {
            disks[i].slot = RT_SCSI_DETACHED;
            if (vm->disks[i].attached) {
                disks[i].slot = slot++;
            }
        }
        if (scenario_disk_changes(vm, i)) { /* node software checks whether a host reaches it */
            disks[i].hosts = NULL;
            disks[i].host_count = 0;
        }
    }
    for (uint32_t at = vm->disk_count, i; (later = scenario_next_location(vm, &at, &i));) {
        disks[i].has_host_cache |= scenario_as_grows(later->as);
    }
}

/* Returns the node's settings for the VM's storage location `index`. Their `volume` is NULL if the
 * location has no disk or the node does not reach it. */
static struct layout_location location_on(struct world *world, uint32_t node,
                                          const struct scenario_vm *vm, uint32_t index)
{
    const struct scenario_location *location = &vm->layout->locations[index];
    if (location->disk == NULL) {
        return (struct layout_location){.part = location->part, .place = "nowhere"};
    }
    struct storage_volume *volume = arena_alloc(&world->arena, sizeof *volume);
    /* On a node's own disks, each location needs a unique name. */
    struct scenario_vm_disk area = *location->disk;
    area.name = arena_print(&world->arena, "%s@%u", area.name, index);
    bool reached = world_fill_volume(world, node, vm, &area, volume);
    volume->name = location->disk->name;
    return (struct layout_location){.part = location->part,
                                    .place = scenario_place_of(world->scenario, &area).name,
                                    .volume = reached ? volume : NULL};
}

/* Sets the initial and maximum sizes of the disks that can grow; other parts get 0. If no disk can
 * grow, `out` is unchanged. */
static void fill_sizes(struct world *world, const struct scenario_vm *vm,
                       struct layout_settings *out)
{
    uint32_t parts = out->first.part_count;
    uint64_t *first = arena_alloc(&world->arena, 2 * sizeof *first * parts), *most = first + parts;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (vm->disks[i].grown_bytes > 0) {
            first[i] = (uint64_t)vm->disks[i].size_bytes;
            most[i] = (uint64_t)vm->disks[i].grown_bytes;
            out->first.sizes = first;
            out->sizes_max = most;
        }
    }
}

void world_fill_layout(struct world *world, uint32_t node, uint32_t vm, struct layout_settings *out,
                       struct storage_volume *volumes)
{
    const struct scenario_vm *of = scenario_vm_on(world->scenario, vm, node);
    const struct vm_spec *spec = &world->vm_specs[scenario_site_vm_of(world->scenario, of)];
    uint32_t parts = of->layout->part_count, count = of->layout->location_count;
    const char **names = (const char **)arena_alloc(&world->arena, parts * sizeof *names);
    struct layout_location *locations = arena_alloc(&world->arena, count * sizeof *locations);
    uint16_t *numbers = arena_alloc(&world->arena, 2 * sizeof *numbers * parts);

    *out = (struct layout_settings){
        .vm = of->name,
        .number = vm,
        .disk_count = of->disk_count,
        .scratch_part = parts - 1,
        .volumes = names,
        .locations = locations,
        .location_count = count,
        .first = {spec->scsi_controllers, parts, numbers, numbers + parts, NULL},
    };

    fill_sizes(world, of, out);
    for (uint32_t i = 0; i < count; i++) {
        locations[i] = location_on(world, node, of, i);
    }

    for (uint32_t i = 0; i < parts; i++) {
        names[i] = i + 1 < parts ? of->layout->locations[i].disk->name : of->saved.name;
        out->first.locations[i] = (uint16_t)i;
        out->first.slots[i] =
            i < of->disk_count && spec->disks[i].is_scsi ? spec->disks[i].slot : LAYOUT_NO_SLOT;
        volumes[i] = (struct storage_volume){
            .name = names[i], .vm = of->name, .kind = STORAGE_UNBACKED, .disk = names[i]};
    }
}

/* ---- during the run ---- */

struct vm_layout *world_layout(const struct world *world, uint32_t node, uint32_t vm)
{
    return layout_find(world_service(&world->nodes[node], &node_service_storage),
                       scenario_site_vm(world->scenario, vm)->name);
}

struct vm_layout *world_layout_at_first_site(const struct world *world, uint32_t node, uint32_t vm)
{
    return scenario_site_of(world->scenario, vm, node) == 0 ? world_layout(world, node, vm) : NULL;
}

/* Fills in the `struct layout_view` at `data` with what the node knows of the disks of `view->vm`.
 * Leaves it unchanged if the node has no layout for the VM. */
static void look_at_layout(struct world_machine *node, void *data)
{
    struct layout_view *view = data;
    const struct world *world = node->world;
    uint32_t index = (uint32_t)(node - world->nodes);
    const struct vm_layout *layout = world_layout(world, index, view->vm);
    if (layout == NULL) {
        return;
    }
    const struct vms_vm *record = world_vm_record(world, index, view->vm);
    const struct layout_location *far = layout_out_of_reach(layout, layout->current);
    view->is_known = true;
    view->is_changing = vms_disks_are_busy(record);
    view->migrates = vms_has(record, VMS_MIGRATION);
    view->out_of_reach = far != NULL ? (uint32_t)(far - layout->settings->locations) : SIM_NONE;
    SIM_ASSERT(layout->current->part_count <= ARRAY_LENGTH(view->parts));
    for (uint32_t i = 0; i < layout->current->part_count; i++) {
        view->parts[i].bytes = layout_size(layout->current, i);
        view->parts[i].location = layout->current->locations[i];
        view->parts[i].is_attached = layout->current->slots[i] != RT_SCSI_DETACHED;
        view->parts[i].is_lacking =
            i < layout->settings->disk_count && layout_lacks(layout, layout->settings->volumes[i]);
    }
}

bool world_see_layout(const struct world *world, uint32_t node, uint32_t vm,
                      struct layout_view *view)
{
    view->vm = vm;
    view->is_known = false;
    return scenario_vm_on(world->scenario, scenario_vm_original(world->scenario, vm), node)
                   ->layout != NULL &&
           world_inspect(world, node, look_at_layout, view, sizeof *view) && view->is_known;
}

uint32_t world_owner_at_site(const struct world *world, uint32_t site_vm)
{
    const struct scenario *scenario = world->scenario;
    uint32_t vm = scenario_vm_original(scenario, site_vm), home = world_home_of_vm(world, vm);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        uint32_t node = (home + i) % scenario->node_count;
        if (scenario_site_vm_on(scenario, vm, node) == site_vm &&
            world_owns_group(world, node, vm)) {
            return node;
        }
    }
    return scenario_site_vm_on(scenario, vm, home) == site_vm
               ? home
               : world->replicas[vm].sites[scenario_site_vm(scenario, site_vm)->replica.site].node;
}

bool world_is_on_at_site(const struct world *world, uint32_t site_vm)
{
    bool is_filled = false;
    uint32_t node = world_find_instance(world, site_vm, &is_filled);
    return is_filled && node == world_owner_at_site(world, site_vm);
}

uint32_t world_owner_of_vm(const struct world *world, uint32_t vm)
{
    return world_owner_at_site(
        world, scenario_site_vm_of(world->scenario, world_vm_at_primary(world, vm)));
}

const struct scenario_vm_disk *world_disk_location(const struct world *world,
                                                   const struct scenario_vm *vm, uint32_t disk)
{
    uint32_t index = scenario_site_vm_of(world->scenario, vm);
    if (vm->layout == NULL) {
        return &vm->disks[disk];
    }
    struct layout_view view;
    bool is_known = world_see_layout(world, world_owner_at_site(world, index), index, &view);
    return vm->layout->locations[is_known ? view.parts[disk].location : disk].disk;
}

const uint16_t *world_plan_move(struct world *world, const struct scenario_destination *to,
                                const struct layout *current)
{
    const struct scenario_layout *layout = world->scenario->vms[to->vm].layout;
    uint16_t *plan = arena_alloc(&world->arena, layout->part_count * sizeof *plan);
    uint32_t scratch = layout->part_count - 1;
    plan[scratch] = LAYOUT_NOWHERE;
    for (uint32_t part = 0; part < scratch; part++) {
        bool moves = scenario_destination_takes(world->scenario, to, part);
        uint32_t location =
            moves ? scenario_destination_find(world->scenario, to, part) : current->locations[part];
        plan[part] = moves ? (uint16_t)location : LAYOUT_STAYS;
        uint32_t saved = scenario_saved_on(layout, layout->locations[location].disk->on);
        if (saved != SIM_NONE && current->slots[part] != RT_SCSI_DETACHED &&
            (plan[scratch] == LAYOUT_NOWHERE || saved == current->locations[scratch])) {
            plan[scratch] = (uint16_t)saved;
        }
    }
    return plan;
}
