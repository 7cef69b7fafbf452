/* testbed/run/lun_conflicts.c - looks for other nodes that use a LUN, or are about to. */
#include "testbed/run/lun_conflicts.h"

#include "testbed/language/scenario_replica.h"
#include "testbed/language/scenario_storage.h"
#include "testbed/world/world_layouts.h"

/* All its locations count while its node is off, or is changing them. */
static bool uses_lun(const struct world *world, uint32_t presence, uint32_t node, uint32_t lun)
{
    const struct scenario_vm *vm = scenario_presence(world->scenario, presence);
    struct layout_view view;
    bool is_known =
        vm->layout != NULL && world_see_layout(world, node, presence, &view) && !view.is_changing;
    const struct scenario_vm_disk *disk;
    for (uint32_t at = 0, i; (disk = scenario_next_location(vm, &at, &i));) {
        if (disk->lun == lun &&
            (!is_known || (view.parts[i].location == at - 1 && view.parts[i].is_attached))) {
            return true;
        }
    }
    return false;
}

/* Whether the item is a migration that takes disks to the place, and has not ended. */
static bool is_bound_for(const struct timeline_item *item, struct scenario_part place)
{
    const struct world *world = item->timeline->world;
    const struct scenario_item *order = timeline_scenario_item(item);
    const struct scenario_migrate *move = &order->action.migrate;
    if (!item->fired || order->kind != SCENARIO_MIGRATE || move->storage == NULL ||
        move->to == SIM_NONE) {
        return false;
    }
    struct scenario_part filled = scenario_find(world->scenario, move->storage);
    return filled.kind == place.kind && filled.index == place.index && !item->ended;
}

/* The LUN of the location, if it has one owner and is in no cluster. Else SIM_NONE. */
static uint32_t owned_lun_of(const struct scenario *scenario, uint32_t vm,
                             const struct scenario_vm_disk *disk)
{
    bool is_owned = disk->lun != SIM_NONE && !scenario->luns[disk->lun]->shared;
    return is_owned && scenario->vms[vm].cluster == SIM_NONE ? disk->lun : SIM_NONE;
}

static const char *conflict_with_orders(const struct timeline_item *item, uint32_t vm,
                                        const struct scenario_vm_disk *disk, uint32_t node)
{
    struct world *world = item->timeline->world;
    const struct scenario *scenario = world->scenario;
    for (uint32_t i = 0; owned_lun_of(scenario, vm, disk) != SIM_NONE && i < scenario->item_count;
         i++) {
        const struct scenario_migrate *move = &scenario->timeline[i].action.migrate;
        if (is_bound_for(&item->timeline->items[i], scenario_place_of(scenario, disk)) &&
            move->to != node) {
            return arena_print(&world->arena, "the disks of %s are moving to %s on %s",
                               scenario->vms[move->vm].name, move->storage,
                               scenario->nodes[move->to].name);
        }
    }
    return NULL;
}

const char *lun_conflict(const struct timeline_item *item, uint32_t vm, uint32_t location,
                         uint32_t node)
{
    struct world *world = item->timeline->world;
    const struct scenario *scenario = world->scenario;
    const struct scenario_vm_disk *disk = scenario->vms[vm].layout->locations[location].disk;
    uint32_t lun = owned_lun_of(scenario, vm, disk);
    const char *conflict = conflict_with_orders(item, vm, disk, node);
    if (lun == SIM_NONE || conflict != NULL) {
        return conflict;
    }
    for (uint32_t i = 0; i < scenario_presence_count(scenario); i++) {
        uint32_t home = i < scenario->vm_count ? world_home_of_vm(world, i)
                                               : scenario_presence(scenario, i)->node;
        if (home != node && uses_lun(world, i, home, lun)) {
            return arena_print(&world->arena, "%s has one owner at a time, and %s uses it on %s",
                               scenario->luns[lun]->name, scenario_presence(scenario, i)->name,
                               scenario->nodes[home].name);
        }
    }
    return NULL;
}

const char *lun_conflict_of_plan(const struct timeline_item *item, uint32_t vm,
                                 const uint16_t *plan, uint32_t node)
{
    const char *conflict = NULL;
    for (uint32_t i = 0;
         i < item->timeline->world->scenario->vms[vm].disk_count && conflict == NULL; i++) {
        conflict = plan[i] != LAYOUT_STAYS ? lun_conflict(item, vm, plan[i], node) : NULL;
    }
    return conflict;
}

const char *lun_conflict_of_migration(const struct timeline_item *item, uint32_t vm, uint32_t node)
{
    const struct world *world = item->timeline->world;
    const struct scenario_vm *of = &world->scenario->vms[vm];
    const char *conflict = NULL;
    for (uint32_t i = 0; of->cluster == SIM_NONE && i < of->disk_count && conflict == NULL; i++) {
        conflict = conflict_with_orders(item, vm, world_disk_location(world, of, i), node);
    }
    return conflict;
}
