/* testbed/run/lun_conflicts.c - looks for other nodes that have a VM with a disk on a LUN. */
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

const char *lun_conflict(struct world *world, uint32_t vm, uint32_t location, uint32_t node)
{
    const struct scenario *scenario = world->scenario;
    uint32_t lun = scenario->vms[vm].layout->locations[location].disk->lun;
    if (lun == SIM_NONE || scenario->luns[lun]->shared || scenario->vms[vm].cluster != SIM_NONE) {
        return NULL;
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

const char *lun_conflict_of_plan(struct world *world, uint32_t vm, const uint16_t *plan,
                                 uint32_t node)
{
    const char *conflict = NULL;
    for (uint32_t i = 0; i < world->scenario->vms[vm].disk_count && conflict == NULL; i++) {
        conflict = plan[i] != LAYOUT_STAYS ? lun_conflict(world, vm, plan[i], node) : NULL;
    }
    return conflict;
}
