#include "testbed/world/world_private.h"

#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/cpu_rules.h"
#include "language/storage/scenario_storage.h"
#include "records/power_state.h"
#include "san/iscsi/iscsi_wire.h"
#include "sim/assert.h"
#include "sim/kernel/holds.h"
#include "testbed/world/bindings.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/service_snapshots.h"
#include "testbed/world/services/service_vms.h"
#include "testbed/world/services/stand_in.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/storage/world_mirrors.h"
#include "testbed/world/storage/world_opening.h"
#include "testbed/world/storage/world_replicas.h"
#include "testbed/world/storage/world_volumes.h"
#include "testbed/world/witnesses/disk_witness.h"
#include "vm/hypervisor/memory_records.h"
#include "vm/hypervisor/memory_witness.h"
#include "vm/pc/pc_driver.h"

#include <stdio.h>

/* ---- power ------------------------------------------------------------------------------------------------------------------------------ */

void world_power_on(struct world *world)
{
    world_say_replicas(world);
    if (world->stand_in == NULL) { /* else the processes of the nodes do */
        world_witness_moves(world);
        world_witness_disks(world);
        memory_witness_open(&world->vms);
    }
    for (uint32_t i = 0; i < world->scenario->san_count; i++) {
        world_set_power(world, (struct scenario_part){SCENARIO_SAN, i}, true, 0);
    }
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        world_set_power(world, (struct scenario_part){SCENARIO_NODE, i}, true, 0);
    }
    for (uint32_t i = 0; i < world->scenario->client_count; i++) {
        world_set_power(world, (struct scenario_part){SCENARIO_CLIENT, i}, true, 0);
    }
    world_opening_begin(world);
    world_begin_with_vms(world);
}

static void set_reserves(struct world *world, bool are_kept)
{
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        int64_t bytes = are_kept ? scenario_node_reserve(&world->scenario->nodes[i]) : 0;
        host_memory_withhold(world->nodes[i].memory, (uint64_t)bytes / PAGE_BYTES);
        if (bytes > 0) {
            memory_record_host(&world->nodes[i].vm_host);
        }
    }
}

/* They run even where the reserve of their node leaves no room for them; the loader has warned. */
void world_begin_with_vms(struct world *world)
{
    set_reserves(world, false);
    for (uint32_t i = 0; i < world->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &world->scenario->vms[i];
        if (vm->running && !vm->awaits_import && world->nodes[vm->node].rt != NULL) {
            world_begin_with_vm(world, i);
        }
    }
    set_reserves(world, true);
    world_groups_adopt(world);
    world->has_begun = true;
}

struct processor_question {
    uint32_t vm, processor;
};

static void look_at_processor(struct world_machine *node, void *data)
{
    struct processor_question *question = data;
    const struct vm_instance *instance =
        vm_host_find(&node->vm_host, node->world->vm_specs[question->vm].name);
    question->processor =
        instance != NULL ? vm_instance_processor(instance) : node->vm_host.processor;
}

const char *world_refuses_vm(const struct world *world, uint32_t vm, uint32_t node)
{
    const struct scenario_node *nodes = world->scenario->nodes;
    const struct scenario_vm *own = &world->scenario->vms[vm];
    const bool is_fixed = scenario_has_fixed_cpu(&own->guest);
    if (is_fixed && cpu_rules_lacks(&own->guest, &nodes[node]) != NULL) {
        const uint32_t first = own->node;
        const bool is_foreign = first != SIM_NONE && scenario_cpu_is_intel(nodes[first].cpu) !=
                                                         scenario_cpu_is_intel(nodes[node].cpu);
        return is_foreign ? "another processor" : "an older processor";
    }
    if ((is_fixed && !cpu_rules_keeps_maker(world->scenario, own)) ||
        own->migration == SCENARIO_MIGRATES_BY_RESTART) {
        return NULL;
    }

    struct processor_question question = {.vm = vm};
    bool is_filled = false;
    uint32_t host = world_find_instance(world, vm, &is_filled);
    (void)world_ask(world, is_filled ? host : world_home_of_vm(world, vm), look_at_processor,
                    &question, sizeof question);
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        if (world->nodes[i].vm_host.processor == question.processor) {
            return cpu_table_refuses_vm(nodes[i].cpu, nodes[node].cpu,
                                        own->guest.compatible || is_fixed);
        }
    }
    return NULL;
}

/* ---- parts ---------------------------------------------------------------------------------------------------------------------------- */

struct world_machine *world_machine(struct world *world, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_NODE:
        return &world->nodes[part.index];
    case SCENARIO_CLIENT:
        return &world->clients[part.index];
    case SCENARIO_SAN:
        return &world->sans[part.index];
    default:
        SIM_ASSERT(part.kind == SCENARIO_CONTROLLER);
        return &world->controllers[part.index];
    }
}

struct ip_stack *world_stack(struct world *world, struct scenario_part part)
{
    if (part.kind != SCENARIO_VM) {
        return world_machine(world, part)->stack;
    }
    struct vm_instance *instance = vm_world_current(&world->vms, &world->vm_specs[part.index]);
    return instance != NULL ? vm_instance_stack(instance) : NULL;
}

struct machine *world_clock(struct world *world, struct scenario_part part)
{
    if (part.kind != SCENARIO_VM) {
        return world_machine(world, part)->machine;
    }
    struct vm_instance *instance = vm_world_current(&world->vms, &world->vm_specs[part.index]);
    return instance != NULL ? vm_instance_machine(instance) : NULL;
}

uint32_t world_node_of_vm(struct world *world, uint32_t vm)
{
    bool is_filled = false;
    return world_find_instance(world, vm, &is_filled);
}

struct ip4 world_address(const struct world *world, struct scenario_part part, uint32_t network)
{
    if (part.kind == SCENARIO_VM) {
        const struct vm_nic_spec *nic = world_find_nic(world, part.index, network);
        if (nic != NULL) {
            return nic->address;
        }
    } else {
        const struct world_machine *m = world_machine((struct world *)(uintptr_t)world, part);
        for (uint32_t i = 0; i < m->link_count; i++) {
            if (m->networks[i] == network) {
                return m->addresses[i];
            }
        }
    }
    SIM_ASSERT(false && "the part has an address on that network");
    return (struct ip4){0};
}

/* Ends the marks of the record `ended` on a machine's addresses, and begins those of `cause`. Either
 * may be 0. */
static void hold_addresses(const struct world_machine *m, uint64_t ended, uint64_t cause)
{
    struct holds *holds = holds_of(m->world->sim);
    for (uint32_t i = 0; i < m->link_count; i++) {
        const uint64_t key = hold_key_of_address(m->addresses[i].v);
        if (ended != 0) {
            holds_end(holds, key, ended);
        }
        holds_begin(holds, key, cause, HOLD_FULLY);
    }
}

/* What happens to the machine, and with it to others, follows from this record. Returns what it followed from itself. */
static uint64_t say_state(struct world_machine *m, enum power_state state, uint64_t cause)
{
    const int64_t values[] = {(int64_t)machine_incarnation(m->machine)};
    const uint64_t said =
        world_say(m->world, RUN_MACHINE, m->origin, cause, values, power_state_word(state));
    hold_addresses(m, m->stopped_by, power_state_runs(state) ? 0 : said);

    /* Controllers freeze with their array, but have records of their own only for their power. */
    for (uint32_t i = 0; i < m->world->scenario->controller_count; i++) {
        const struct world_machine *controller = &m->world->controllers[i];
        if (controller->machine != NULL && machine_parent(controller->machine) == m->machine) {
            hold_addresses(controller, m->stopped_by, state == POWER_STATE_FROZEN ? said : 0);
        }
    }
    m->stopped_by = power_state_runs(state) ? 0 : said;
    return sim_because(m->world->sim, said);
}

static void tell_stand_in(struct world_machine *m, enum machine_news news)
{
    const struct world_stand_in *stand_in = m->world->stand_in;
    if (stand_in != NULL && stand_in->machine_changes != NULL) {
        stand_in->machine_changes(stand_in->context, m, news);
    }
}

/* What is within an array has its power: the array first when that comes, last when it goes. */
static void set_power_within(struct world *world, struct scenario_part part, bool on)
{
    if (part.kind != SCENARIO_SAN) {
        return;
    }
    const struct scenario_san *san = &world->scenario->sans[part.index];
    for (uint32_t i = 0; i < san->controllers; i++) {
        world_set_power(
            world, (struct scenario_part){SCENARIO_CONTROLLER, san->first_controller + i}, on, 0);
    }
}

static void set_power(struct world *world, struct scenario_part part, bool on, const char *how,
                      uint64_t cause)
{
    struct world_machine *m = world_machine(world, part);
    struct machine *within = machine_parent(m->machine);
    if (m->is_booting) { /* Whoever switches its power ends the boot. */
        m->is_booting = false;
        sim_event_cancel(world->sim, m->boot);
        sim_event_free(world->sim, m->boot);
    }
    if (machine_is_on(m->machine) == on || (on && within != NULL && !machine_is_on(within))) {
        return;
    }
    uint64_t before;
    tell_stand_in(m, on ? MACHINE_POWERED_ON : MACHINE_CRASHED);
    if (on) {
        machine_power_on(m->machine);
        m->prevents_quorum = false;
        before = say_state(m, POWER_STATE_ON, cause);
        set_power_within(world, part, true);
        if (part.kind == SCENARIO_NODE && world->has_begun && m->rt != NULL && m->holds == 0) {
            vms_start_with_host(world_service(m, &node_service_vms));
        }
    } else {
        m->went_off = how;
        m->frozen = false;
        before = say_state(m, POWER_STATE_OFF, cause);
        set_power_within(world, part, false);
        if (m->store != NULL) {
            node_store_forget(m->store, SCSI_MIRROR, ""); /* what controllers had in memory alone */
            if (!world->scenario->sans[part.index].keeps_reservations) {
                node_store_forget(m->store, "", SCSI_RESERVATIONS);
            }
        }
        world_tell_witnesses(world, part);
        machine_crash(m->machine);
        world_tell_pool_of(world, part);
    }
    (void)sim_because(world->sim, before);
}

void world_set_power(struct world *world, struct scenario_part part, bool on, uint64_t cause)
{
    set_power(world, part, on, NULL, cause);
}

void world_switch_node_off(struct world *world, uint32_t node, const char *how, uint64_t cause)
{
    set_power(world, (struct scenario_part){SCENARIO_NODE, node}, false, how, cause);
}

const char *world_how_node_went_off(const struct world *world, uint32_t node)
{
    return world->nodes[node].went_off != NULL ? world->nodes[node].went_off : "lost power";
}

void world_set_frozen(struct world *world, struct scenario_part part, bool frozen, uint64_t cause)
{
    struct world_machine *m = world_machine(world, part);
    if (!machine_is_on(m->machine) || m->frozen == frozen) {
        return;
    }
    tell_stand_in(m, frozen ? MACHINE_STOPPED : MACHINE_STARTED);
    m->frozen = frozen;
    world_tell_pool_of(world, part);
    uint64_t before = say_state(m, frozen ? POWER_STATE_FROZEN : POWER_STATE_THAWED, cause);
    if (frozen) {
        machine_freeze(m->machine);
    } else {
        m->thawed_at = sim_now(world->sim);
        machine_thaw(m->machine);
    }
    (void)sim_because(world->sim, before);
}

static bool migrates_over(const struct world *world, uint32_t node, uint32_t network)
{
    uint32_t link =
        scenario_link_find(world->scenario, (struct scenario_part){SCENARIO_NODE, node}, network);
    return link != SIM_NONE && world_serves(world, link, NIC_USE_MIGRATION);
}

/* The node's end of a migration over a network; SIM_NONE where the two cannot use it. Each end is on
 * the network or reaches it over lines, and is the end that the other's stack would take. */
static uint32_t end_of_migration(const struct world *world, uint32_t node, uint32_t other,
                                 uint32_t network)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_indices *own = &scenario->nodes[node].nics,
                                  *its = &scenario->nodes[other].nics;
    uint32_t here = scenario_nic_towards(scenario, own, network);
    uint32_t there = scenario_nic_towards(scenario, its, network);
    bool fits = scenario_nic_towards(scenario, own, there) == here &&
                scenario_nic_towards(scenario, its, here) == there;
    return fits && migrates_over(world, node, here) && migrates_over(world, other, there)
               ? here
               : SIM_NONE;
}

void world_migration_peer(const struct world *world, uint32_t node,
                          const struct scenario_indices *networks, uint32_t other,
                          struct migration_peer *out)
{
    *out = (struct migration_peer){0};
    snprintf(out->name, sizeof out->name, "%s", world->scenario->nodes[node].name);
    for (uint32_t i = 0; i < networks->count && out->address_count < MIGRATION_ADDRESSES_MAX; i++) {
        uint32_t end = end_of_migration(world, node, other, networks->items[i]);
        if (end != SIM_NONE) {
            struct ip4 address =
                world_address(world, (struct scenario_part){SCENARIO_NODE, node}, end);
            out->addresses[out->address_count++] = (struct rt_address){address.v, MIGRATION_PORT};
        }
    }
}

/* ---- totals ----------------------------------------------------------------------------------------------------------------------------- */

static void say_link_totals(struct world *world, const struct link *link)
{
    struct link_statistics s = link_statistics(link);
    const int64_t values[] = {(int64_t)s.frames_delivered,
                              (int64_t)s.bytes_delivered,
                              (int64_t)s.frames_lost,
                              (int64_t)s.queue_bytes_peak,
                              s.busy_ns,
                              link_audit(link),
                              (int64_t)s.second_bytes_peak};
    world_say(world, RUN_LINK_TOTALS, link_origin(link), 0, values, "");
    const int64_t carried[] = {
        (int64_t)s.bytes_of[FRAME_OF_MIGRATION], (int64_t)s.bytes_of[FRAME_OF_STORAGE],
        (int64_t)s.bytes_of[FRAME_OF_CLUSTER], (int64_t)s.bytes_of[FRAME_OF_HTTP],
        (int64_t)s.bytes_of[FRAME_OF_CLIENTS]};
    if (world->scenario->cluster_count + world->scenario->line_count > 0) {
        recorder_want(world->recorder, world->record_base + RUN_LINK_CARRIED);
        world_say(world, RUN_LINK_CARRIED, link_origin(link), 0, carried, "");
    }
}

static void say_vm_totals(struct world *world, struct vm_instance *instance)
{
    struct guest_statistics guest;
    struct vm_memory_statistics memory;
    vm_instance_statistics(instance, &guest);
    vm_memory_statistics(vm_instance_memory(instance), &memory);
    const int64_t values[] = {
        vm_instance_number(instance), (int64_t)guest.stores,  guest.lost_ns,
        (int64_t)memory.write_faults, (int64_t)memory.splits, (int64_t)guest.requests_served};
    world_say(world, RUN_VM_TOTALS, vm_instance_spec(instance)->origin, 0, values, "");
    if (guest.served_ns > 0 || guest.stolen_ns > 0 || guest.loads > 0) {
        const int64_t work[] = {vm_instance_number(instance), guest.work_ns, guest.served_ns,
                                guest.stolen_ns, (int64_t)guest.loads};
        world_say(world, RUN_VM_WORK, vm_instance_spec(instance)->origin, 0, work, "");
    }
}

/* What a PC writes are literal pages. Its node holds them while they are under way, or lie in an array's cache. */
static bool serves_disks_of_pc(const struct world_machine *m)
{
    bool serves = false;
    for (struct vm_instance *each = m->vm_host.instances; each != NULL && !serves;
         each = vm_instance_neighbour(each)) {
        serves = vm_instance_pc(each) != NULL && virtual_disks_count(vm_instance_disks(each)) > 0;
    }
    return serves;
}

/* An open VHD holds pages of its own, and the node may be reading its tables just now: then they say nothing of migrations. */
uint64_t world_pages_held(const struct world_machine *m)
{
    for (uint32_t i = 0; i < m->storage.volume_count; i++) {
        if (m->storage.volumes[i].vhd != 0) {
            return 0;
        }
    }
    for (uint32_t i = 0; i < m->storage.layout_count; i++) {
        for (uint32_t j = 0; j < m->storage.layouts[i].location_count; j++) {
            const struct storage_volume *volume = m->storage.layouts[i].locations[j].volume;
            if (volume != NULL && volume->vhd != 0) {
                return 0;
            }
        }
    }
    return node_services_hold_pages(m) || serves_disks_of_pc(m)
               ? 0
               : rt_page_ledger_held(m->side->page_ledger);
}

static void say_node_totals(struct world *world, const struct world_machine *m)
{
    sim_time guests_ns = vm_host_served(&m->vm_host);
    const int64_t values[] = {
        task_host_busy_ns(m->tasks) - guests_ns,
        (int64_t)machine_ledger_blocks(
            m->machine), /* bytes would be sizes of structs, and in the run hash */
        rt_streams_open_on(m->side, MIGRATION_PORT), /* other services keep theirs open */
        (int64_t)world_pages_held(m),
        m->migration != NULL ? migration_service_active(m->migration) : 0,
    };
    world_say(world, RUN_NODE_TOTALS, m->origin, 0, values, "");
    if (guests_ns > 0) {
        world_say(world, RUN_NODE_GUESTS, m->origin, 0, (const int64_t[]){guests_ns}, "");
    }
}

static void say_guests(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->vm_count; i++) {
        struct vm_instance *instance = vm_world_current(&world->vms, &world->vm_specs[i]);
        if (instance != NULL) {
            say_vm_totals(world, instance);
            virtual_disks_record_stalls(vm_instance_disks(instance));
            if (vm_instance_guest(instance) != NULL) { /* a PC's software keeps no such account */
                guest_record_disks(vm_instance_guest(instance));
            } else {
                pc_driver()->record_totals(vm_instance_pc(instance));
            }
        }
    }
}

void world_record_totals(struct world *world)
{
    world_finish_egress(world);
    for (uint32_t i = 0; i < scenario_wire_count(world->scenario); i++) {
        say_link_totals(world, world->links[i].from);
        if (world->links[i].owns_to) {
            say_link_totals(world, world->links[i].to);
        }
    }
    say_guests(world);
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        say_node_totals(world, &world->nodes[i]);
    }
    world_record_losses(world);
    world_record_moves(world);
    world_record_disks(world);
    world_record_snapshots(world);
    world_record_luns(world);
    world_record_volumes(world);
}

void world_record_software(struct world *world, struct scenario_part machine)
{
    say_guests(world);
    if (machine.kind == SCENARIO_CONTROLLER) {
        world_record_luns(world);
    }
}

void world_record_media(struct world *world)
{
    world_record_losses(world);
    world_record_moves(world);
    for (uint32_t i = 0; i < world->scenario->disk_count; i++) {
        world_record_lodgers(world, i);
    }
    world_record_snapshots(world);
    world_record_volumes(world);
}
