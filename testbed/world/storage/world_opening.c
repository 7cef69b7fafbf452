/* testbed/world/storage/world_opening.c - opens the disks of the initially running VMs, and detects when
 * that is done. */
#include "testbed/world/storage/world_opening.h"

#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"

/* The opening ends if no VM gets its disks for this long. The remaining VMs are then waiting for
 * something else, such as quorum. */
#define PROGRESS_TIMEOUT_NS (3 * SIM_S)

struct world_opening {
    uint32_t waiting; /* The number of VMs whose disks are not open yet. */
    uint32_t event;   /* The event that ends the opening. */
};

/* Returns whether an initially running VM has a disk that takes time to open. A raw part of a
 * node's own disk is available at once. */
static bool has_disks_to_open(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        for (uint32_t k = 0; vm->running && k < vm->disk_count; k++) {
            const struct scenario_vm_disk *disk = &vm->disks[k];
            if (scenario_place_of(scenario, disk).is_remote || scenario_as_grows(disk->as) ||
                scenario_as_is_fixed(disk->as)) {
                return true;
            }
        }
    }
    return false;
}

static void set_instant(struct world *world, bool is_instant)
{
    for (uint32_t i = 0; i < world->scenario->disk_count; i++) {
        disk_set_instant(world->disks[i].disk, is_instant);
    }
}

static void on_end(void *world)
{
    world_opening_end(world);
}

static void arm(struct world *world)
{
    sim_event_arm(world->sim, world->opening->event,
                  sim_now(world->sim) + (world->opening->waiting > 0 ? PROGRESS_TIMEOUT_NS : 0));
}

void world_opening_begin(struct world *world)
{
    if (world->stand_in == NULL && has_disks_to_open(world->scenario)) {
        world->opening = arena_alloc(&world->arena, sizeof *world->opening);
        world->opening->event = sim_event_new(world->sim, world->control_origin, on_end, world);
        set_instant(world, true);
        arm(world);
    }
}

static void on_opened(void *context)
{
    struct world *world = context;
    if (world->opening != NULL) {
        world->opening->waiting--;
        arm(world);
    }
}

void world_opening_add(struct world *world, struct vm_instance *instance)
{
    if (world->opening != NULL && vm_instance_disks(instance) != NULL) {
        world->opening->waiting++;
        arm(world);
        virtual_disks_open(vm_instance_disks(instance), on_opened, world);
    }
}

void world_opening_end(struct world *world)
{
    if (world->opening == NULL) {
        return;
    }
    sim_event_free(world->sim, world->opening->event);
    world->opening = NULL;
    set_instant(world, false);
    for (uint32_t node = 0; node < world->scenario->node_count; node++) {
        for (struct vm_instance *instance = world->nodes[node].vm_host.instances; instance != NULL;
             instance = vm_instance_neighbour(instance)) {
            /* A paused guest is left unchanged, because its state may be in transit to another
             * node. */
            if (virtual_disks_admit(vm_instance_disks(instance)) &&
                vm_instance_state(instance) == VM_RUNNING && vm_instance_guest(instance) != NULL) {
                guest_begin_disks_now(vm_instance_guest(instance));
            }
        }
    }
}

void world_opening_yield(struct world *world, const struct scenario_item *item)
{
    bool moves_memory = item->kind == SCENARIO_DRAIN ||
                        (item->kind == SCENARIO_MIGRATE && item->action.migrate.storage == NULL);
    if (!action_of(item)->is_traffic && !moves_memory) {
        world_opening_end(world);
    }
}
