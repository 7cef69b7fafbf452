/* testbed/world/inventory.c - asks hosts about their VMs. */
#include "testbed/world/inventory.h"

#include "cluster/base/memory_limits.h"
#include "cluster/migration/migration_records.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/service_vms.h"
#include "testbed/world/services/stand_in.h"

void world_open_inventory(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    world->known = arena_alloc(&world->arena, (scenario->vm_count + 1) * sizeof *world->known);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        world->known[i] = (struct known_vm){.home = scenario->vms[i].node,
                                            .giver = SIM_NONE,
                                            .taker = SIM_NONE,
                                            .limits = MEMORY_LIMITS_KEPT};
    }
}

/* Fills in the `struct vm_view` at `data` with what the node knows of `view->vm`. Leaves it
 * unchanged if the node has no record of the VM. */
static void look_at_vm(struct world_machine *node, void *data)
{
    struct vm_view *view = data;
    const struct world *world = node->world;
    const struct vms_vm *record = world_vm_record(world, (uint32_t)(node - world->nodes), view->vm);
    if (record == NULL) {
        return;
    }
    const struct vm_instance *instance =
        vm_host_find(&node->vm_host, world->vm_specs[view->vm].name);
    enum vm_instance_state state = instance != NULL ? vm_instance_state(instance) : VM_EMPTY;
    view->lives_here = vms_home(record) == VMS_HOME_HERE;
    view->lives_elsewhere = vms_home(record) == VMS_HOME_ELSEWHERE;
    view->is_on = state != VM_EMPTY && state != VM_LOADED;
    view->runs = state == VM_RUNNING;
    view->is_starting = vms_has(record, VMS_POWER_ON);
    view->is_restarting = vms_has(record, VMS_RESTART);
    view->is_arriving = vms_has(record, VMS_ARRIVAL);
    view->is_leaving = vms_has(record, VMS_MIGRATION);
    view->is_reverting = vms_has(record, VMS_REVERT);
    const char *target =
        node->migration != NULL ? migration_service_given_to(node->migration, record) : NULL;
    view->is_given = target != NULL;
    view->target = target != NULL ? scenario_find(world->scenario, target).index : SIM_NONE;
}

struct vm_view world_inspect_vm(const struct world *world, uint32_t node, uint32_t vm)
{
    struct vm_view view = {.vm = vm};
    SIM_ASSERT(node < world->scenario->node_count);
    (void)world_inspect(world, node, look_at_vm, &view, sizeof view);
    SIM_ASSERT(!view.lives_here || !view.lives_elsewhere);
    return view;
}

struct vm_view world_see_vm(const struct world *world, uint32_t node, uint32_t vm)
{
    if (!world->nodes[node].frozen) {
        return world_inspect_vm(world, node, vm);
    }
    SIM_ASSERT(vm < world->scenario->vm_count);
    const struct known_vm *known = &world->known[vm];
    bool is_filled = false;
    bool is_here = known->home == node && known->giver != node;
    bool is_on =
        known->home == node && world_find_instance(world, vm, &is_filled) != SIM_NONE && is_filled;
    return (struct vm_view){.vm = vm,
                            .lives_here = is_here,
                            .is_on = is_on,
                            .runs = is_on && is_here,
                            .is_arriving = known->taker == node,
                            .is_leaving = known->giver == node,
                            .is_given = known->giver == node,
                            .target = known->target};
}

/* During a hand-over no host's entry claims the VM, so the source counts as its home. */
uint32_t world_home_of_vm(const struct world *world, uint32_t vm)
{
    const struct scenario *scenario = world->scenario;
    SIM_ASSERT(vm < scenario->vm_count);
    uint32_t last = world->known[vm].home;
    const struct vm_view view =
        world_is_group(world, last, vm) ? (struct vm_view){0} : world_see_vm(world, last, vm);
    if (!view.lives_elsewhere || view.is_given) {
        return last;
    }
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        if ((scenario_has_job(scenario, vm) ||
             scenario_site_of(scenario, vm, node) == scenario_site_of(scenario, vm, last)) &&
            world_see_vm(world, node, vm).lives_here) {
            return node;
        }
    }
    return last;
}

void world_note_home(struct world *world, uint32_t vm, uint32_t node)
{
    SIM_ASSERT(vm < world->scenario->vm_count && node < world->scenario->node_count);
    world->known[vm].home = node;
}

void world_note_hand_over(struct world *world, uint32_t vm, uint32_t node, uint32_t target,
                          const struct record *record)
{
    struct known_vm *known = &world->known[vm];
    if (record_says(record, HANDOVER_PREPARED)) {
        known->taker = node;
    } else if (record_says(record, HANDOVER_GIVEN)) {
        known->giver = node;
        known->target = target;
    } else if (node == target && node == known->taker && !record_says(record, HANDOVER_FORGOTTEN)) {
        known->taker = SIM_NONE;
    } else if (target == known->target && node == known->giver) {
        known->giver = SIM_NONE;
    }
}
