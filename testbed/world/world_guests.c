/* testbed/world/world_guests.c - the two changes to a VM that bypass node software: running from
 * the start of a run, and crashing. scripts/check-walls.sh lets no other file of the testbed
 * create, start, pause or destroy an instance. */
#include "testbed/world/services/service_vms.h"

#include "cluster/storage/layout.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_opening.h"

/* Creates and boots a VM that runs from the start of the run. Does nothing if its instance cannot
 * be created. */
static void begin_running(struct world *world, uint32_t vm, struct world_machine *node)
{
    struct vm_instance *instance = NULL;
    uint64_t before = sim_cause(world->sim);
    if (vm_instance_create(&node->vm_host, &world->vm_specs[vm], &instance) != VM_OK) {
        return;
    }
    layout_apply(world_service(node, &node_service_storage), world->vm_specs[vm].name);
    world_opening_add(world, instance);
    enum vm_error error = vm_instance_boot(instance);
    SIM_ASSERT(error == VM_OK);
    vm_supervisor_note(instance, RT_VM_ON);
    (void)sim_because(world->sim, before); /* This boot is not the cause of the following ones. */
}

/* Ignores the result of the start, because the hypervisor itself records a start that fails for
 * lack of memory. */
static void on_started(struct vms_order *order, enum rt_error err, const char *why)
{
    (void)order, (void)err, (void)why;
}

void world_begin_with_vm(struct world *world, uint32_t vm)
{
    uint32_t node = world->scenario->vms[vm].node;
    const struct vm_host *host = &world->nodes[node].vm_host;
    const struct vm_spec *spec = &world->vm_specs[vm];
    uint64_t pages = admission_boot_pages(host, spec);
    /* A cluster finds room for its VMs by itself. */
    if (!admission_must_ask(host, spec, pages) || world_is_group(world, node, vm) ||
        (admission_room_pages(host) < pages && !admission_has_booting_guest(host))) {
        begin_running(world, vm, &world->nodes[node]);
        return;
    }
    struct vms_order *order = arena_alloc(&world->arena, sizeof *order);
    *order = (struct vms_order){.verb = VMS_ORDER_ON, .ends = on_started};
    vms_order(world_vm_record(world, node, vm), order);
}

void world_crash_guest(struct vm_instance *instance)
{
    vm_supervisor_note(instance, RT_VM_DIED);
    vm_instance_destroy(instance);
}
