#include "testbed/world/world_private.h"

#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/cpu_rules.h"
#include "language/storage/scenario_boot_disk.h"
#include "language/vms/scenario_replay.h"
#include "sim/assert.h"
#include "testbed/world/services/service_memory.h"
#include "testbed/world/storage/world_replicas.h"
#include "testbed/world/world_plug.h"

#include <stdio.h>
#include <string.h>

static uint64_t share_of(uint64_t pages, int64_t ppb)
{
    return (uint64_t)((run_hash_product)pages * (uint64_t)ppb / (uint64_t)QUANTITY_WHOLE_PPB);
}

enum guest_order world_order(enum scenario_order order)
{
    static const enum guest_order orders[] = {
        [SCENARIO_UNIFORM] = GUEST_UNIFORM,
        [SCENARIO_SEQUENTIAL] = GUEST_SEQUENTIAL,
        [SCENARIO_ZIPF] = GUEST_ZIPF,
    };
    return orders[order];
}

enum page_class world_page_class(enum scenario_page_class page_class)
{
    return page_class == SCENARIO_PAGES_COMPRESSIBLE ? PAGE_COMPRESSIBLE : PAGE_RANDOM;
}

static void fill_loads(struct guest_load *out, const struct scenario_load *loads, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        out[i] = (struct guest_load){
            .first_page = (uint64_t)loads[i].start_bytes / PAGE_BYTES,
            .page_count = (uint64_t)loads[i].pages_bytes / PAGE_BYTES,
            .touches_per_hour = (uint64_t)loads[i].touch_per_hour,
            .order = world_order(loads[i].order),
            .page_class = world_page_class(loads[i].page_class),
            .gap_pages = loads[i].spread_bytes > 0
                             ? (uint64_t)(loads[i].spread_bytes / loads[i].pages_bytes) - 1
                             : 0,
            .phases = loads[i].phases.decided,
        };
    }
}

struct vm_nic_spec world_new_nic(struct world *world, uint32_t index)
{
    const struct scenario_network *network = &world->scenario->networks[index];
    struct vm_nic_spec nic = {.network = index,
                              .prefix_bits = (uint8_t)network->subnet.prefix,
                              .mtu = (uint32_t)network->mtu_bytes};
    nic.address = world_next_address(world, index, &nic.mac);
    return nic;
}

static void fill_nics(struct world *world, struct vm_spec *spec, const struct scenario_vm *vm)
{
    SIM_ASSERT(vm->nics.count <= VM_NICS_MAX);
    spec->nic_count = vm->nics.count;
    for (uint32_t i = 0; i < vm->nics.count; i++) {
        spec->nics[i] = world_new_nic(world, vm->nics.items[i]);
    }
}

/* Returns the `fit_processors` of a guest. Bit 0 stands for hosts that are all alike, and so have
 * the type like the VM's first host. */
static uint64_t fit_processors(const struct scenario *scenario, const struct scenario_guest *guest)
{
    if (guest->cpu_type == SCENARIO_TYPE_HOST) {
        return 0;
    }
    uint64_t fit = 1;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        fit |= (uint64_t)cpu_table_node_has_type(node, guest->cpu_type) << (1 + node->cpu);
    }
    return fit;
}

/* ---- one VM ---------------------------------------------------------------------------------------------------------------------- */

/* Loads and services of all VMs lie one after the other in two arrays. */
static void fill_spec(struct world *world, uint32_t index, struct guest_load **load,
                      struct guest_service **service)
{
    const struct scenario_vm *vm = &world->scenario->vms[index];
    const struct scenario_guest *guest = &vm->guest;
    struct vm_spec *spec = &world->vm_specs[index];
    uint64_t pages = (uint64_t)vm->memory_bytes / PAGE_BYTES;
    uint32_t profile = world->scenario->node_count + world->scenario->client_count + index;
    spec->name = vm->name;
    spec->origin = world_origin_of(world, vm->name);
    spec->vcpus = (uint32_t)vm->vcpus;
    spec->hides_features = guest->compatible;
    spec->keeps_maker = cpu_rules_keeps_maker(world->scenario, vm);
    spec->fit_processors = fit_processors(world->scenario, guest);
    spec->boot_ns = scenario_boot_disk(world->scenario, vm) == NULL ? vm->failover.boot_ns : 0;
    fill_nics(world, spec, vm);
    spec->guest.number = index;
    spec->guest.staggered = world->scenario->vm_count > 1;
    spec->guest.page_count = pages;
    spec->guest.dirty_unit_pages = (uint32_t)(vm->dirty_page_bytes / PAGE_BYTES);
    spec->guest.vcpus = spec->vcpus;
    spec->guest.load_ppb = guest->load_ppb;
    spec->guest.zero_pages = share_of(pages, guest->content.zero_ppb);
    spec->guest.zero_at = guest->content.zero_at;
    spec->guest.compressible_pages = share_of(pages, guest->content.compressible_ppb);
    spec->guest.exact_content = world->scenario->divisor > 1;
    spec->guest.tcp = world_profile_of(world, profile, &guest->tcp);
    spec->guest.writers = *load;
    spec->guest.writer_count = guest->all_writer_count;
    fill_loads(*load, guest->all_writers, guest->all_writer_count);
    *load += guest->all_writer_count;
    spec->guest.readers = *load;
    spec->guest.reader_count = guest->read_count;
    fill_loads(*load, guest->reads, guest->read_count);
    *load += guest->read_count;
    spec->guest.services = *service;
    spec->guest.service_count = guest->service_count;
    for (uint32_t i = 0; i < guest->service_count; i++) {
        *(*service)++ =
            (struct guest_service){(uint16_t)guest->services[i].port, guest->services[i].work_ns};
    }
    if (guest->machine == SCENARIO_PC) {
        spec->pc = world_plug()->fill_pc(world, index, spec);
    }
    struct scenario_replay replay;
    if (scenario_guest_replay(guest, &replay)) {
        spec->guest.replay = (struct guest_replay){
            .trace = world->traces[index],
            .speed_ppb = (uint64_t)replay.speed_ppb,
            .start_ns = replay.start_ns,
            .first_page = (uint64_t)replay.offset_bytes / PAGE_BYTES,
            .copies = (uint32_t)replay.copies,
            .page_class = world_page_class(replay.page_class),
        };
    }
}

void world_add_vms(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    uint32_t loads = 0, services = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        loads += scenario->vms[i].guest.all_writer_count + scenario->vms[i].guest.read_count;
        services += scenario->vms[i].guest.service_count;
    }
    world->vm_specs = world_take(world_spec_count(scenario), sizeof *world->vm_specs);
    world->loads = world_take(loads, sizeof *world->loads);
    world->services = world_take(services, sizeof *world->services);
    if (scenario->has_servers) {
        world_plug()->open(world);
    }
    struct guest_load *load = world->loads;
    struct guest_service *service = world->services;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        fill_spec(world, i, &load, &service);
        world_fill_disks(world, i);
    }
    world_fill_memory(world);
    world_fill_standbys(world);
    vm_world_init(&world->vms, &world->net, world->vm_specs, world_spec_count(scenario));
}
