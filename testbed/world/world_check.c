/* testbed/world/world_check.c - asks every part of a world to assert its invariants. */
#include "testbed/world/services/node_services.h"

static void check_machine(const struct world_machine *machine)
{
    machine_check(machine->machine);
    if (machine->stack != NULL) {
        ip_stack_check(machine->stack);
        tcp_layer_check(machine->tcp);
    }
    if (machine->tasks != NULL) {
        task_host_check(machine->tasks);
        node_services_check(machine);
    }
    if (machine->memory != NULL) {
        host_memory_check(machine->memory);
    }
    for (const struct vm_instance *instance = machine->vm_host.instances; instance != NULL;
         instance = vm_instance_neighbour(instance)) {
        vm_instance_check(instance);
    }
}

static void check_machines(const struct world_machine *machines, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        check_machine(&machines[i]);
    }
}

static void check_networks(const struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->link_count; i++) {
        const struct world_link *link = &world->links[i];
        link_check(link->from);
        link_check(link->to);
        nic_check(link->nic);
        if (link->virtual_switch != NULL) {
            ether_switch_check(link->virtual_switch);
        }
    }
    for (uint32_t i = world->scenario->link_count; i < scenario_wire_count(world->scenario); i++) {
        link_check(world->links[i].from);
        link_check(world->links[i].to);
    }
    for (uint32_t i = 0; i < world->scenario->network_count; i++) {
        if (world->networks[i].ether_switch != NULL) {
            ether_switch_check(world->networks[i].ether_switch);
        }
    }
}

void world_check(const struct world *world)
{
    const struct scenario *scenario = world->scenario;
    sim_check(world->sim);
    page_pool_check(world->pages);
    check_networks(world);
    check_machines(world->nodes, scenario->node_count);
    check_machines(world->clients, scenario->client_count);
    check_machines(world->sans, scenario->san_count);
    check_machines(world->controllers, scenario->controller_count);
    for (uint32_t i = 0; i < scenario->disk_count; i++) {
        disk_check(world->disks[i].disk);
    }
}
