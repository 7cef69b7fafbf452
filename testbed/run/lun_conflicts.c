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

const char *lun_conflict(const struct timeline_item *item, uint32_t vm, uint32_t location,
                         uint32_t node)
{
    struct world *world = item->timeline->world;
    const struct scenario *scenario = world->scenario;
    const struct scenario_vm_disk *disk = scenario->vms[vm].layout->locations[location].disk;
    uint32_t lun = disk->lun;
    if (lun == SIM_NONE || scenario->vms[vm].cluster != SIM_NONE || scenario->luns[lun]->shared) {
        return NULL;
    }
    struct scenario_part place = scenario_place_of(scenario, disk);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_migrate *move = &scenario->timeline[i].action.migrate;
        if (is_bound_for(&item->timeline->items[i], place) && move->to != node) {
            return arena_print(&world->arena, "%s is moving the disks of %s to %s",
                               scenario->nodes[move->to].name, scenario->vms[move->vm].name,
                               move->storage);
        }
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
