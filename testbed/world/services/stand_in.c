/* testbed/world/services/stand_in.c - makes each call directly, or forwards it to another process. */
#include "testbed/world/services/stand_in.h"

#include "testbed/world/services/node_services.h"
#include "vm/hypervisor/balloon.h"

bool world_ask(const struct world *world, uint32_t node, world_node_call *look, void *data,
               size_t bytes)
{
    return !world->nodes[node].frozen && world_inspect(world, node, look, data, bytes);
}

bool world_inspect(const struct world *world, uint32_t node, world_node_call *look, void *data,
                   size_t bytes)
{
    const struct world_stand_in *stand_in = world->stand_in;
    if (world->nodes[node].rt != NULL) {
        look(&world->nodes[node], data);
        return true;
    }
    return stand_in->ask != NULL && machine_runs(world->nodes[node].machine) &&
           stand_in->ask(stand_in->context, node, look, data, bytes);
}

void world_tell(const struct world *world, uint32_t node, world_node_call *call, void *data,
                size_t bytes)
{
    if (world->nodes[node].rt != NULL) {
        call(&world->nodes[node], data);
    } else if (machine_is_on(world->nodes[node].machine)) {
        world->stand_in->tell(world->stand_in->context, node, call, data, bytes);
    }
}

void world_show(struct world *world, enum world_showing how, world_witness_call *call,
                const void *data, size_t bytes)
{
    if (world->stand_in != NULL && world->stand_in->show != NULL) {
        world->stand_in->show(world->stand_in->context, how, call, data, bytes);
    } else {
        call(world, data);
    }
}

bool world_consult(struct world *world, world_question *question, const void *data, size_t bytes)
{
    return world->stand_in != NULL && world->stand_in->consult != NULL
               ? world->stand_in->consult(world->stand_in->context, question, data, bytes)
               : question(world, data);
}

uint64_t world_cause_at_node(const struct world *world, uint64_t cause)
{
    return world->stand_in == NULL ? cause : 0;
}

uint32_t world_find_instance(const struct world *world, uint32_t site_vm, bool *is_filled)
{
    const struct vm_spec *spec = &world->vm_specs[site_vm];
    if (world->stand_in != NULL && world->stand_in->find_instance != NULL) {
        return world->stand_in->find_instance(world->stand_in->context, spec->origin, is_filled);
    }
    const struct vm_instance *instance = vm_world_current(&world->vms, spec);
    *is_filled = instance != NULL && vm_instance_state(instance) != VM_EMPTY;
    for (uint32_t i = 0; instance != NULL && i < world->scenario->node_count; i++) {
        if (vm_instance_host(instance) == &world->nodes[i].vm_host) {
            return i;
        }
    }
    return SIM_NONE;
}

void world_share(struct world *world, const struct world_sharing *sharing)
{
    struct vm_world *vms = &world->vms;
    size_t count = vms->spec_count;
    sharing->share(sharing->context, (void *)&vms->receipts,
                   count * GUEST_DISK_LOADS_MAX * sizeof *vms->receipts);
    for (size_t i = 0; i < count; i++) {
        sharing->share(sharing->context, (void *)&world->vm_specs[i].memory,
                       sizeof(struct memory_settings));
    }
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        node_services_share(&world->nodes[i], sharing);
    }
}
