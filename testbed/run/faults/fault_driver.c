#include "language/storage/scenario_replica.h"
#include "sim/kernel/holds.h"
#include "testbed/run/faults/fault_private.h"

#include "language/hosts/scenario_networks.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "records/fault_target_text.h"
#include "records/record_pieces.h"
#include "report/report_private.h"
#include "report/summary/report_faults.h"
#include "sim/assert.h"
#include "testbed/run/faults/fault_meetings.h"
#include "testbed/run/faults/fault_plug.h"
#include "testbed/run/observers/way_witness.h"
#include "testbed/run/orders/vm_orders.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/storage/world_replicas.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct fault_driver *fault_driver_new(struct world *world)
{
    struct fault_driver *driver = calloc(1, sizeof *driver);
    SIM_ASSERT(driver != NULL);
    driver->world = world;
    driver->machines = fault_machines_new(world);
    driver->fencing = world->scenario->has_servers ? fault_plug()->open_fencing(driver) : NULL;
    driver->connections = fault_connections_new(world);
    driver->ways = way_witness_new(world);
    driver->passive = calloc(scenario_wire_count(world->scenario) + 1, sizeof *driver->passive);
    driver->switches = calloc(world->scenario->network_count + 1, sizeof *driver->switches);
    SIM_ASSERT(driver->passive != NULL);
    SIM_ASSERT(driver->switches != NULL);

    return driver;
}

static void free_active(struct active *active)
{
    if (active->flap_event != SIM_NONE) {
        sim_event_free(active->driver->world->sim, active->flap_event);
    }
    fault_trigger_free(active->trigger);
    free(active);
}

void fault_driver_free(struct fault_driver *driver)
{
    while (driver->first != NULL) {
        struct active *next = driver->first->next;
        free_active(driver->first);
        driver->first = next;
    }
    while (driver->releases != NULL) {
        struct release *next = driver->releases->next;
        free(driver->releases);
        driver->releases = next;
    }
    while (driver->taken != NULL) {
        struct taken *next = driver->taken->next;
        free(driver->taken);
        driver->taken = next;
    }
    way_witness_close(driver->ways);
    if (driver->fencing != NULL) {
        fault_plug()->close_fencing(driver->fencing);
    }
    fault_machines_free(driver->machines);
    fault_connections_free(driver->connections);
    free(driver->passive);
    free(driver->switches);
    free(driver);
}

const struct scenario_fault *fault_of(const struct fault_driver *driver, uint32_t item)
{
    const struct scenario_item *i = &driver->world->scenario->timeline[item];
    SIM_ASSERT(i->kind == SCENARIO_FAULT);
    return &i->action.fault;
}

/* ---- machines -------------------------------------------------------------------------------------------------------------------- */

static void set_power(struct fault_driver *driver, struct scenario_part part, bool on,
                      uint64_t cause)
{
    if (part.kind != SCENARIO_VM) {
        world_set_power(driver->world, part, on, cause);
    } else if (on) {
        (void)vm_order_give(
            driver->world,
            (struct vm_order){.verb = VMS_ORDER_ON, .vm = part.index, .cause = cause});
    } else {
        vm_crash(driver->world, part.index, cause);
    }
}

/* A guest is hardware of its host, which may be another process. */
struct guest_freeze {
    uint32_t vm;
    bool is_frozen;
    uint64_t cause;
};

static uint32_t host_of_guest(struct world *world, uint32_t vm)
{
    uint32_t host = world_node_of_vm(world, vm);
    return host != SIM_NONE ? host : world_home_of_vm(world, vm);
}

static void freeze_guest(struct world_machine *node, void *data)
{
    const struct guest_freeze *freeze = data;
    fault_machines_set_frozen(node->world->timeline->faults->machines, freeze->vm,
                              freeze->is_frozen, freeze->cause);
}

static void look_at_guest(struct world_machine *node, void *data)
{
    struct guest_freeze *freeze = data;
    freeze->is_frozen =
        fault_machines_is_frozen(node->world->timeline->faults->machines, freeze->vm);
}

static bool is_frozen(struct world *world, struct scenario_part part)
{
    if (part.kind != SCENARIO_VM) {
        return world_machine(world, part)->frozen;
    }
    struct guest_freeze freeze = {.vm = part.index};
    (void)world_inspect(world, host_of_guest(world, part.index), look_at_guest, &freeze,
                        sizeof freeze);
    return freeze.is_frozen;
}

static void set_frozen(struct fault_driver *driver, struct scenario_part part, bool frozen,
                       uint64_t cause)
{
    if (part.kind == SCENARIO_VM) {
        struct guest_freeze freeze = {part.index, frozen,
                                      world_cause_at_node(driver->world, cause)};
        world_tell(driver->world, host_of_guest(driver->world, part.index), freeze_guest, &freeze,
                   sizeof freeze);
    } else {
        world_set_frozen(driver->world, part, frozen, cause);
        deliveries_send_waiting(driver->world->timeline->deliveries);
    }
}

/* The faults that have begun before `cause` no longer hold it without power, or frozen. */
static void note_release(struct fault_driver *driver, struct scenario_part machine, bool of_power,
                         uint64_t cause)
{
    struct release *release = malloc(sizeof *release);
    SIM_ASSERT(release != NULL);
    *release = (struct release){driver->releases, machine, of_power, cause};
    driver->releases = release;
}

static bool is_released(const struct active *active, struct scenario_part part, bool off)
{
    for (const struct release *r = active->driver->releases; r != NULL && r->cause > active->cause;
         r = r->next) {
        if (r->machine.kind == part.kind && r->machine.index == part.index && r->of_power == off) {
            return true;
        }
    }
    return false;
}

/* Returns a fault that acts now and holds that machine without power, or frozen, or else NULL. */
static const struct active *holder_of(const struct fault_driver *driver, struct scenario_part part,
                                      bool off)
{
    for (const struct active *a = driver->first; a != NULL; a = a->next) {
        const struct scenario_fault *fault = fault_of(driver, a->item);
        bool stands = off ? fault_has(fault, FAULT_CRASH) ||
                                (fault_has(fault, FAULT_REBOOT) && fault->for_ns != QUANTITY_ABSENT)
                          : fault_has(fault, FAULT_FREEZE);
        if (stands && fault->target == SCENARIO_FAULT_MACHINE &&
            fault_has_part(&fault->machines, part) && !is_released(a, part, off)) {
            return a;
        }
    }
    return NULL;
}

static bool holds_machine(const struct fault_driver *driver, struct scenario_part part, bool off)
{
    return holder_of(driver, part, off) != NULL;
}

static void pass_addresses(const struct world_machine *machine, uint64_t ended, uint64_t cause)
{
    struct holds *holds = holds_of(machine->world->sim);
    for (uint32_t i = 0; i < machine->link_count; i++) {
        const uint64_t key = hold_key_of_address(machine->addresses[i].v);
        holds_end(holds, key, ended);
        holds_begin(holds, key, cause, HOLD_FULLY);
    }
}

/* If the fault that has stopped a machine ends while another holds it, the marks on its addresses pass
 * to that one (nic/net_holds.h, N1). */
static void pass_marks(struct fault_driver *driver, const struct active *ending,
                       struct scenario_part part, bool off)
{
    struct world *world = driver->world;
    struct world_machine *machine = part.kind != SCENARIO_VM ? world_machine(world, part) : NULL;
    if (machine == NULL || machine->stopped_by < ending->cause) {
        return;
    }

    const uint64_t cause = holder_of(driver, part, off)->cause;
    for (uint32_t i = 0; i < world->scenario->controller_count; i++) {
        struct world_machine *controller = &world->controllers[i];
        if (controller->machine == NULL ||
            machine_parent(controller->machine) != machine->machine) {
            continue;
        }
        if (!off) {
            pass_addresses(controller, machine->stopped_by, cause);
        } else if (controller->stopped_by >= ending->cause) {
            pass_addresses(controller, controller->stopped_by, cause);
            controller->stopped_by = cause;
        }
    }
    pass_addresses(machine, machine->stopped_by, cause);
    machine->stopped_by = cause;
}

bool fault_driver_keeps_off(const struct fault_driver *driver, uint32_t vm)
{
    return holds_machine(driver, (struct scenario_part){SCENARIO_VM, vm}, true);
}

/* Forgets that faults have taken it (D3). Returns whether they had. */
static bool give_back(struct fault_driver *driver, struct scenario_part part, bool of_power)
{
    for (struct taken **link = &driver->taken; *link != NULL; link = &(*link)->next) {
        struct taken *taken = *link;
        if (taken->machine.kind == part.kind && taken->machine.index == part.index &&
            taken->of_power == of_power) {
            *link = taken->next;
            free(taken);
            return true;
        }
    }
    return false;
}

static void note_taken(struct fault_driver *driver, struct scenario_part part, bool of_power)
{
    (void)give_back(driver, part, of_power);
    struct taken *taken = malloc(sizeof *taken);
    SIM_ASSERT(taken != NULL);
    *taken = (struct taken){driver->taken, part, of_power};
    driver->taken = taken;
}

void fault_driver_forget_power_loss(struct fault_driver *driver, struct scenario_part machine)
{
    (void)give_back(driver, machine, true);
}

/* Counts a meeting for the faults that prolong the outage of a machine, which they may have found off. */
static void note_kept_off(const struct fault_driver *driver, struct scenario_part machine)
{
    fault_meetings_note(driver, FAULT_CRASH, machine);
    fault_meetings_note(driver, FAULT_REBOOT, machine);
}

void fault_driver_switch_on(struct fault_driver *driver, uint32_t node, uint64_t cause)
{
    const struct scenario_part part = {SCENARIO_NODE, node};
    if (holds_machine(driver, part, true)) {
        note_taken(driver, part, true);
        note_kept_off(driver, part);
    } else {
        set_power(driver, part, true, cause);
    }
}

bool fault_driver_is_on(struct fault_driver *driver, struct scenario_part part)
{
    if (part.kind == SCENARIO_VM) {
        return vm_is_on(driver->world, part.index);
    }
    const struct machine *machine = world_machine(driver->world, part)->machine;
    return machine_is_on(machine) || world_machine(driver->world, part)->is_booting ||
           (machine_parent(machine) != NULL && !machine_is_on(machine_parent(machine)));
}

/* An array gives power to all its controllers, also to those that a fault of their own keeps off. */
static void end_power_loss(struct fault_driver *driver, struct scenario_part part, uint64_t cause)
{
    set_power(driver, part, true, cause);
    const struct scenario_san *san =
        part.kind == SCENARIO_SAN ? &driver->world->scenario->sans[part.index] : NULL;
    for (uint32_t i = 0; san != NULL && i < san->controllers; i++) {
        const struct scenario_part controller = {SCENARIO_CONTROLLER, san->first_controller + i};
        if (holds_machine(driver, controller, true)) {
            set_power(driver, controller, false, cause);
        }
    }
}

static void strike_power(struct fault_driver *driver, const struct active *active,
                         struct scenario_part machine, bool begins)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    bool at_once = fault_has(fault, FAULT_REBOOT) && fault->for_ns == QUANTITY_ABSENT;
    if (begins) {
        bool was_on = fault_driver_is_on(driver, machine);
        set_power(driver, machine, false, active->cause);
        note_release(driver, machine, false, active->cause); /* it will not boot frozen */
        if (was_on) {
            note_taken(driver, machine, true);
        }
    }
    if (!begins && !at_once && holds_machine(driver, machine, true)) {
        note_kept_off(driver, machine);
        pass_marks(driver, active, machine, true);
    }
    if (begins != at_once || holds_machine(driver, machine, true) ||
        !give_back(driver, machine, true)) {
        return;
    }
    /* A cluster has restarted its VM long before the fault ends, or has given it up. */
    if (begins || machine.kind != SCENARIO_VM ||
        world_vm_at_primary(driver->world, machine.index)->cluster == SIM_NONE) {
        end_power_loss(driver, machine, begins ? active->cause : 0);
    }
}

/* Returns whether the part is a VM whose host is frozen, so that it stands still anyway. */
static bool has_frozen_host(struct world *world, struct scenario_part part)
{
    const uint32_t host = part.kind == SCENARIO_VM ? host_of_guest(world, part.index) : SIM_NONE;
    return host != SIM_NONE && is_frozen(world, (struct scenario_part){SCENARIO_NODE, host});
}

/* Notes the freezes that hold the VMs of a node which has just thawed. */
static void note_frozen_guests(struct fault_driver *driver, struct scenario_part node)
{
    for (uint32_t vm = 0; node.kind == SCENARIO_NODE && vm < driver->world->scenario->vm_count;
         vm++) {
        const struct scenario_part guest = {SCENARIO_VM, vm};
        if (holds_machine(driver, guest, false) && host_of_guest(driver->world, vm) == node.index) {
            fault_meetings_note(driver, FAULT_FREEZE, guest);
        }
    }
}

static void strike_frozen(struct fault_driver *driver, const struct active *active,
                          struct scenario_part machine, bool begins)
{
    if (begins) {
        bool was_frozen = is_frozen(driver->world, machine);
        if (!was_frozen) { /* so an earlier freeze found it off, or ended with its power */
            note_release(driver, machine, false, active->cause);
            note_taken(driver, machine, false);
        }
        if (!was_frozen && fault_driver_is_on(driver, machine) &&
            !has_frozen_host(driver->world, machine)) {
            fault_meetings_note_item(driver, active->item);
        }
        set_frozen(driver, machine, true, active->cause);
    } else if (holds_machine(driver, machine, false)) {
        fault_meetings_note(driver, FAULT_FREEZE, machine);
        pass_marks(driver, active, machine, false);
    } else if (give_back(driver, machine, false)) {
        set_frozen(driver, machine, false, 0);
        note_frozen_guests(driver, machine);
    }
}

/* What lasts of the fault begins (`begins`), or ends, where no other fault of its kind goes on. */
static void strike_machine(struct fault_driver *driver, const struct active *active,
                           struct scenario_part machine, bool begins)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    if (begins && fault_has(fault, FAULT_MEMORY_ERROR)) {
        uint32_t victim = fault_machines_memory_victim(driver->machines, machine.index);
        if (victim != SIM_NONE) {
            fault_meetings_note_item(driver, active->item);
            vm_crash(driver->world, victim, active->cause);
        }
    }
    if (fault_has(fault, FAULT_CRASH) || fault_has(fault, FAULT_REBOOT)) {
        strike_power(driver, active, machine, begins);
    }
    if (fault_has(fault, FAULT_FREEZE)) {
        strike_frozen(driver, active, machine, begins);
    }
}

/* A machine has the addresses of another too, on each network that both are on; or has them no more. */
static void claim_addresses(struct fault_driver *driver, const struct active *active,
                            struct scenario_part machine, bool begins)
{
    struct world *world = driver->world;
    const struct scenario_part other = fault_of(driver, active->item)->claims;
    const struct scenario_indices *own = scenario_part_nics(world->scenario, machine);
    const struct scenario_indices *its = scenario_part_nics(world->scenario, other);
    struct ip_stack *stack = world_stack(world, machine);
    if (!begins) {
        ip_stack_end_claims(stack, active->cause);
        return;
    }
    for (uint32_t i = 0; i < own->count; i++) {
        for (uint32_t j = 0; j < its->count; j++) {
            if (own->items[i] == its->items[j]) {
                struct ip4 address = world_address(world, other, own->items[i]);
                ip_stack_claim(stack, ip_stack_route(stack, address), address, active->cause);
            }
        }
    }
}

static void change_machines(struct fault_driver *driver, const struct active *active, bool begins)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    if (begins) {
        fault_machines_begin(driver->machines, active->item, active->cause);
    } else {
        fault_machines_end(driver->machines, active->item);
    }
    if (begins) {
        fault_arrays_strike(driver, active->item);
    }
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        strike_machine(driver, active, fault->machines.items[i], begins);
        if (fault_has(fault, FAULT_CLAIMS)) {
            claim_addresses(driver, active, fault->machines.items[i], begins);
        }
    }
}

/* ---- starting and stopping ---------------------------------------------------------------------------------------------------------- */

/* The names of a list, as far as a record's text goes. */
static void list_names(const struct scenario *scenario, const struct scenario_parts *parts,
                       char *text, size_t capacity)
{
    for (uint32_t i = 0; i < parts->count; i++) {
        fault_target_text_add(text, capacity, i > 0 ? FAULT_TARGET_NEXT : FAULT_TARGET_FIRST,
                              scenario_part_name(scenario, parts->items[i]));
    }
}

static void target_name(const struct scenario *scenario, const struct scenario_fault *fault,
                        char *text, size_t capacity)
{
    text[0] = '\0';
    if (fault->target == SCENARIO_FAULT_SWITCH || fault->written == SCENARIO_FAULT_SITE) {
        const struct scenario_part site = {SCENARIO_SITE, fault->site};
        fault_target_text_add(
            text, capacity, FAULT_TARGET_FIRST,
            scenario_part_name(scenario, fault->site != SIM_NONE ? site : fault->at_switch));
        return;
    }
    if (fault->target == SCENARIO_FAULT_CONNECTION) {
        fault_target_text_add(text, capacity, FAULT_TARGET_FIRST,
                              scenario_part_name(scenario, fault->connection.from));
        fault_target_text_add(text, capacity, FAULT_TARGET_CONNECTED_TO,
                              scenario_part_name(scenario, fault->connection.to));
        return;
    }
    const struct scenario_parts targets = fault_targets(fault);
    list_names(scenario, fault->target == SCENARIO_FAULT_PAIR ? &fault->between : &targets, text,
               capacity);
    if (fault->target == SCENARIO_FAULT_PAIR) {
        fault_target_text_add(text, capacity, FAULT_TARGET_OTHER_GROUP, "");
        list_names(scenario, &fault->others, text, capacity);
    }
}

/* Records the words for a fault, in pieces that end between characters. */
static void say_words(const struct fault_driver *driver, uint32_t item)
{
    struct world *world = driver->world;
    struct report_text words = {0};
    const int64_t lasts = report_fault_lasts(world->scenario, fault_of(driver, item));
    recorder_want(world->recorder, world->record_base + RUN_FAULT_WORDS);
    report_add_fault_in(&words, world->scenario, item, FAULT_PRESENT);
    for (const char *rest = words.bytes; *rest != '\0'; rest += record_piece_length(rest)) {
        world_say(world, RUN_FAULT_WORDS, world->action_origins[item], 0, &lasts, rest);
    }
}

/* Returns the last record. `cause` as in records. */
static uint64_t say(const struct fault_driver *driver, uint32_t item, bool starts, uint64_t cause)
{
    const struct scenario_fault *fault = fault_of(driver, item);
    uint32_t origin = driver->world->action_origins[item];
    uint64_t id = 0;
    char text[RECORD_TEXT_MAX];
    target_name(driver->world->scenario, fault, text, sizeof text);
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        if (fault_has(fault, (enum fault_kind)kind)) {
            const int64_t values[] = {kind, fault->value[kind]};
            id = world_say(driver->world, starts ? RUN_FAULT_STARTS : RUN_FAULT_STOPS, origin,
                           cause, values, text);
        }
    }
    return id;
}

static void change(struct fault_driver *driver, struct active *active, bool begins)
{
    fault_links_hold(driver, active, begins);
    switch (fault_of(driver, active->item)->target) {
    case SCENARIO_FAULT_MACHINE:
        change_machines(driver, active, begins);
        break;
    case SCENARIO_FAULT_CONNECTION:
        if (begins) {
            fault_connections_begin(driver->connections, active->item, active->cause);
        } else {
            fault_connections_end(driver->connections, active->item);
        }
        break;
    case SCENARIO_FAULT_DISK:
        fault_disks_change(driver, active, begins);
        break;
    case SCENARIO_FAULT_LUN:
        fault_luns_change(driver, active);
        break;
    case SCENARIO_FAULT_SWITCH:
        fault_switch_change(driver, active, begins);
        break;
    case SCENARIO_FAULT_PAIR:
        fault_pair_change(driver, active, begins);
        break;
    default:
        fault_links_change(driver, active, begins);
        break;
    }
    if (fault_of(driver, active->item)->cut.count > 0) {
        fault_links_apply(driver, fault_of(driver, active->item));
    }
    way_witness_hear_fault(driver->ways, fault_of(driver, active->item));
    if (task_running() == NULL) { /* in the middle of a call, invariants need not hold */
        SIM_CHECK(world_check(driver->world));
    }
}

/* The other phase of a link that flaps begins. */
static void on_flap(void *context)
{
    struct active *active = context;
    struct fault_driver *driver = active->driver;
    const struct scenario_fault *fault = fault_of(driver, active->item);
    active->flap_up = !active->flap_up;
    (void)sim_because(driver->world->sim, active->cause);
    fault_links_apply(driver, fault);
    way_witness_hear_fault(driver->ways, fault);
    sim_event_arm(driver->world->sim, active->flap_event,
                  sim_now(driver->world->sim) +
                      (active->flap_up ? fault->flap.up_ns : fault->flap.down_ns));
}

static struct active *add_active(struct fault_driver *driver, uint32_t item)
{
    struct world *world = driver->world;
    struct active *active = calloc(1, sizeof *active);
    SIM_ASSERT(active != NULL);
    active->driver = driver;
    active->item = item;
    active->trigger = fault_trigger_new(world, item);
    say_words(driver, item);
    active->cause = say(driver, item, true, 0);
    active->flap_event = SIM_NONE;
    if (fault_has(fault_of(driver, item), FAULT_FLAP)) {
        active->flap_event =
            sim_event_new(world->sim, world->action_origins[item], on_flap, active);
        sim_event_arm(world->sim, active->flap_event,
                      sim_now(world->sim) + fault_of(driver, item)->flap.down_ns);
    }
    if (driver->last != NULL) {
        driver->last->next = active;
    } else {
        driver->first = active;
    }
    driver->last = active;
    return active;
}

void fault_driver_start(struct fault_driver *driver, uint32_t item)
{
    struct active *active = add_active(driver, item);
    uint64_t caller = sim_because(driver->world->sim, active->cause);
    fault_meetings_begin(active);
    change(driver, active, true);
    (void)sim_because(driver->world->sim, caller);
}

/* What kinds touched that write no record for each frame. */
static void say_hits(struct fault_driver *driver, const struct active *active)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    if (fault_is(fault, FAULT_PASSIVE)) {
        const int64_t values[] = {(int64_t)active->hits};
        world_say(driver->world, RUN_FAULT_HITS, driver->world->action_origins[active->item],
                  active->cause, values, "");
    }
}

uint64_t fault_driver_stop(struct fault_driver *driver, uint32_t item)
{
    struct active **link = &driver->first;
    struct active *before = NULL;
    while (*link != NULL && (*link)->item != item) {
        before = *link;
        link = &(*link)->next;
    }
    struct active *active = *link;
    if (active == NULL) {
        return 0;
    }
    *link = active->next;
    if (driver->last == active) {
        driver->last = before;
    }
    /* Its time is over, or somebody stopped it. What works again then does so because it ended. */
    struct sim *sim = driver->world->sim;
    uint64_t stopped = say(driver, item, false, sim_cause(sim) > active->cause ? 0 : active->cause);
    uint64_t caller = sim_because(sim, stopped);
    fault_meetings_end(active);
    change(driver, active, false);
    say_hits(driver, active);
    (void)sim_because(sim, caller);
    free_active(active);
    return stopped;
}

uint64_t fault_driver_cause(const struct fault_driver *driver, uint32_t item)
{
    const struct active *active = driver->first;
    while (active != NULL && active->item != item) {
        active = active->next;
    }
    return active != NULL ? active->cause : 0;
}

void fault_driver_finish(struct fault_driver *driver)
{
    way_witness_finish(driver->ways);
    fault_links_settle(driver);
    fault_switches_settle(driver);
    for (struct active *a = driver->first; a != NULL; a = a->next) {
        if (fault_of(driver, a->item)->target == SCENARIO_FAULT_PAIR) {
            fault_pair_change(driver, a, false);
        }
        fault_meetings_end(a);
        say_hits(driver, a);
    }
}

struct vm_order *fault_driver_power(struct fault_driver *driver, const struct scenario_power *power,
                                    struct vm_order order)
{
    static const enum vms_verb verbs[] = {[SCENARIO_POWER_ON] = VMS_ORDER_ON,
                                          [SCENARIO_POWER_OFF] = VMS_ORDER_OFF,
                                          [SCENARIO_REBOOT] = VMS_ORDER_ON,
                                          [SCENARIO_PAUSE] = VMS_ORDER_PAUSE,
                                          [SCENARIO_RESUME] = VMS_ORDER_RESUME};
    if (item_role_of(timeline_scenario_item(order.item)) == ITEM_BREAKS) {
        fault_meetings_say(driver->world, order.item->number,
                           power->verb == SCENARIO_REBOOT ||
                               fault_driver_is_on(driver, power->machine));
    }
    if (power->verb == SCENARIO_POWER_ON || power->verb == SCENARIO_REBOOT ||
        power->verb == SCENARIO_THAW) {
        note_release(driver, power->machine, power->verb != SCENARIO_THAW, order.cause);
    }
    /* Any other order for a VM may be refused. */
    bool is_certain = power->machine.kind != SCENARIO_VM || power->verb == SCENARIO_CRASH;
    if (power->verb == SCENARIO_FREEZE || power->verb == SCENARIO_THAW) {
        (void)give_back(driver, power->machine, false);
        set_frozen(driver, power->machine, power->verb == SCENARIO_FREEZE, order.cause);
        return NULL;
    }
    if (driver->fencing != NULL && power->machine.kind == SCENARIO_VM &&
        power->verb != SCENARIO_PAUSE && power->verb != SCENARIO_RESUME) {
        fault_plug()->release_fencing(driver->fencing, power->machine.index);
    }
    if (is_certain) {
        (void)give_back(driver, power->machine, true);
    }
    order.resets = power->verb == SCENARIO_REBOOT;
    if (power->verb == SCENARIO_CRASH || (order.resets && power->machine.kind != SCENARIO_VM)) {
        set_power(driver, power->machine, false, order.cause);
    }
    if (power->verb == SCENARIO_CRASH) {
        return NULL;
    }
    if (power->machine.kind != SCENARIO_VM) {
        set_power(driver, power->machine, power->verb != SCENARIO_POWER_OFF, order.cause);
        return NULL;
    }
    order.verb = verbs[power->verb];
    order.vm = power->machine.index;
    return vm_order_give(driver->world, order);
}
