/* testbed/world/services/service_memory.c - the memory balancer of a node, and the memory settings of VMs. */
#include "testbed/world/services/service_memory.h"

#include "cluster/memory/balancer.h"
#include "cluster/migration/migration_keep_alive.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/stand_in.h"
#include "vm/hypervisor/memory_records.h"

/* ---- the service ---- */

static const void *settings_of(struct world *world, struct scenario_part machine)
{
    return machine.kind == SCENARIO_NODE && scenario_tracks_memory(world->scenario) ? world : NULL;
}

RT_BLOCKS static void on_reclaiming(void *context)
{
    const struct world_machine *machine = context;
    if (machine->migration != NULL) {
        migration_keep_alive_send(machine->migration);
    }
}

static void *start(struct world_machine *machine, const void *settings)
{
    (void)settings;
    memory_record_host(&machine->vm_host);
    return balancer_start(machine->rt, on_reclaiming, machine);
}

const struct node_service node_service_memory = {
    .name = "memory",
    .settings = settings_of,
    .start = start,
};

/* ---- settings ---- */

/* A VM counts once for each of its sites, because the test copy of a replica may run beside the
 * VM itself. */
struct host_memory_options world_host_memory(const struct scenario *scenario,
                                             const struct scenario_node *node)
{
    struct host_memory_options options = {.bytes = (uint64_t)scenario_node_capacity(node),
                                          .counts_pages = scenario->divisor > 1};
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        if (vm->dynamic.source != NULL) {
            options.unbacked_bytes += (uint64_t)vm->memory_bytes + 2 * MMU_LARGE_BYTES;
        } else if (options.counts_pages && (uint64_t)vm->memory_bytes % MMU_LARGE_BYTES != 0) {
            options.unbacked_bytes += 2 * MMU_LARGE_BYTES;
        }
    }
    return options;
}

void world_set_memory_limits(struct rt_memory_limits *settings,
                             const struct scenario_dynamic_memory *limits)
{
    if (limits->minimum_bytes != QUANTITY_ABSENT) {
        settings->minimum = ((uint64_t)limits->minimum_bytes + PAGE_BYTES - 1) / PAGE_BYTES;
    }
    if (limits->maximum_bytes != QUANTITY_ABSENT) {
        settings->maximum = (uint64_t)limits->maximum_bytes / PAGE_BYTES;
    }
    if (limits->buffer_ppb != QUANTITY_ABSENT) {
        settings->buffer_permille = (uint32_t)(limits->buffer_ppb / (QUANTITY_WHOLE_PPB / 1000));
    }
    if (limits->priority != QUANTITY_ABSENT) {
        settings->priority = (uint32_t)limits->priority;
    }
}

void world_fill_memory(struct world *world)
{
    uint32_t count = scenario_tracks_memory(world->scenario) ? world->scenario->vm_count : 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct scenario_vm *vm = &world->scenario->vms[i];
        struct memory_settings *own = arena_alloc(&world->arena, sizeof *own);
        uint64_t startup = (uint64_t)vm->startup_bytes / PAGE_BYTES;
        *own = (struct memory_settings){
            .dynamic = vm->dynamic.source != NULL,
            .startup_pages = startup,
            .limits = {.minimum = startup, .maximum = startup},
            .demand_bytes = scenario_base_demand(vm),
            .phases = &vm->guest.demand.phases.decided,
            .paging_cost = vm->guest.demand.paging_cost,
            .driver = (enum balloon_driver)vm->guest.balloon.driver,
            .driver_after_ns = vm->guest.balloon.after_ns,
            .inflate_pages_per_s = (uint64_t)vm->guest.balloon.rate_bps / 8 / PAGE_BYTES,
        };
        if (own->dynamic) {
            world_set_memory_limits(&own->limits, &vm->dynamic);
        }
        world->vm_specs[i].memory = own;
        world->vm_specs[i].guest.has_scattered_balloon =
            own->dynamic && vm->guest.balloon.is_scattered;
    }
}

/* Makes the balloon of the VM's current instance, if there is one, follow changed memory settings.
 * `vm` points to the VM's index. */
static void reconfigure(struct world_machine *node, void *vm)
{
    const struct world *world = node->world;
    struct vm_instance *instance =
        vm_world_current(&world->vms, &world->vm_specs[*(const uint32_t *)vm]);
    if (instance != NULL) {
        balloon_reconfigure(vm_instance_balloon(instance));
    }
}

void world_memory_changed(struct world *world, uint32_t vm)
{
    uint32_t node = world_node_of_vm(world, vm);
    if (node != SIM_NONE) {
        world_tell(world, node, reconfigure, &vm, sizeof vm);
    }
}
