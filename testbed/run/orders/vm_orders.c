/* testbed/run/orders/vm_orders.c - finds the hosts for an order about a VM, and records what they do. */
#include "testbed/run/orders/vm_orders.h"

#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "records/power_state.h"
#include "testbed/run/faults/fault_private.h"
#include "testbed/run/timeline/timeline_item.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/storage/world_replicas.h"

#define NOT_RUNNING REASON(WRONG_STATE, "the VM is not running")

/* ---- on the node: each change also goes to the hypervisor's log, for other software there ---- */

struct request {
    enum vms_verb verb;
    uint32_t vm;
    uint64_t cause;
    rt_time flush_ns;
    bool is_of_administrator, resets;
};

struct held_order {
    struct vms_order order; /* Must be the first member: the callbacks cast it back. */
    struct request request;
    struct order_ticket ticket;
    struct world_machine *node;
    bool was_on, has_acted;
};

/* Records that the VM is off, and makes that record the cause of the instance's end. Returns the
 * previous cause. */
static uint64_t say_off(struct world *world, const struct request *request)
{
    const struct machine_state_fields fields = {.incarnation = 0};
    fault_machines_forget(world->timeline->faults->machines, request->vm);
    return sim_because(world->sim,
                       world_say(world, RUN_MACHINE, world->vm_specs[request->vm].origin,
                                 request->cause, record_values(&fields),
                                 power_state_word(POWER_STATE_OFF)));
}

static struct vm_instance *instance_on(struct world_machine *node, uint32_t vm)
{
    return vm_host_find(&node->vm_host, node->world->vm_specs[vm].name);
}

static void on_stops(struct vms_order *given, struct rt_vm *instance)
{
    const struct held_order *held = (struct held_order *)given;
    SIM_ASSERT(instance != NULL && !held->has_acted);
    (void)say_off(held->node->world, &held->request);
    vm_supervisor_note(instance_on(held->node, held->request.vm),
                       given->verb == VMS_ORDER_OFF ? RT_VM_OFF : RT_VM_DIED);
}

static bool may_stop(struct vms_order *given)
{
    const struct held_order *held = (struct held_order *)given;
    SIM_ASSERT(given->verb == VMS_ORDER_RESTART);
    return delivery_pass_stage(held->node->world, held->ticket, STAGE_HALF_DONE,
                               " after the guest had stopped");
}

/* Makes the fault driver forget a power loss of the VM, so that the end of that fault does not
 * undo the administrator's order. */
static void outlast_faults(struct world *world, const void *vm)
{
    fault_driver_forget_power_loss(world->timeline->faults,
                                   (struct scenario_part){SCENARIO_VM, *(const uint32_t *)vm});
}

/* Notes that the host has acted on a power order. If an administrator's order turned the VM off or
 * booted it, the end of an earlier power fault will not undo that. */
static void on_acts(struct vms_order *given)
{
    struct held_order *held = (struct held_order *)given;
    struct world *world = held->node->world;
    struct vm_instance *instance = instance_on(held->node, held->request.vm);
    bool restarts = given->verb == VMS_ORDER_RESTART;
    bool has_booted = (given->verb == VMS_ORDER_ON && !held->was_on) || restarts;
    SIM_ASSERT(!held->has_acted);
    held->has_acted = true;
    if (has_booted && !vms_is_clustered(given->vm) && instance != NULL) {
        vm_supervisor_note(instance, RT_VM_ON);
    }
    if ((given->verb == VMS_ORDER_OFF || has_booted) && held->request.is_of_administrator) {
        world_show(world, WORLD_IN_PASSING, outlast_faults, &held->request.vm,
                   sizeof held->request.vm);
    }
    if (!restarts && !vms_is_clustered(given->vm)) {
        /* The host's store may now have the order. */
        delivery_set_stage(world, held->ticket, STAGE_OPEN, NULL);
    }
}

/* Returns the result for an order that succeeded. For a restart, its text says if the node lost the
 * VM and left the boot to the cluster. */
static struct result success_of(const struct held_order *held)
{
    if (held->order.verb != VMS_ORDER_RESTART) {
        return result_of(OUTCOME_SUCCEEDED, "done");
    }
    return timeline_result(
        held->node->world, OUTCOME_SUCCEEDED, "%s",
        vms_instance(held->order.vm) == NULL
            ? "the guest stopped, but its node lost the VM and left the boot to the cluster"
            : "");
}

/* Ends the delivery with the host's result. A timeout leaves the order in doubt, and RT_REFUSED
 * counts as a refusal only for a restart. */
static void on_ends(struct vms_order *given, enum rt_error err, const char *why)
{
    const struct held_order *held = (struct held_order *)given;
    struct world *world = held->node->world;
    enum order_outcome failure = err == RT_TIMED_OUT ? OUTCOME_IN_DOUBT : OUTCOME_FAILED;
    SIM_ASSERT((err == RT_OK) == (why == NULL));
    if (err == RT_OK && !held->has_acted) {
        on_acts(given);
    } else if (err == RT_REFUSED && given->verb == VMS_ORDER_RESTART) {
        failure = OUTCOME_REFUSED;
    }
    delivery_end(world, held->ticket,
                 err == RT_OK ? success_of(held) : timeline_result(world, failure, "%s", why));
}

static void crash_guest(struct world_machine *node, void *data)
{
    const struct request *request = data;
    struct vm_instance *instance = instance_on(node, request->vm);
    if (instance != NULL) {
        uint64_t before = say_off(node->world, request);
        world_crash_guest(instance);
        (void)sim_because(node->world->sim, before);
    }
}

/* Passes a power order to the node's VM service, after crashing the guest if it is a reset. It
 * rejects the restart of a frozen guest, and the start of an unclustered VM while the node has yet
 * to store which VMs were taken from it. */
static void take_request(struct world_machine *node, struct order_ticket ticket, void *data)
{
    const struct request *request = data;
    struct world *world = node->world;
    struct vms_vm *record = world_vm_record(world, (uint32_t)(node - world->nodes), request->vm);
    struct vm_instance *instance = instance_on(node, request->vm);

    /* Nobody could log on to a frozen guest. */
    if (request->verb == VMS_ORDER_RESTART && instance != NULL &&
        machine_is_frozen(vm_instance_machine(instance))) {
        delivery_end(world, ticket, timeline_result(world, OUTCOME_REFUSED, NOT_RUNNING));
        return;
    }
    if (request->verb == VMS_ORDER_ON && node->holds > 0 && !vms_is_clustered(record)) {
        delivery_end(world, ticket,
                     timeline_result(
                         world, OUTCOME_FAILED,
                         REASON(BUSY, "its node has yet to store which VMs were taken from it")));
        return;
    }

    if (request->resets) {
        crash_guest(node, data);
    }

    struct held_order *held = arena_alloc(&world->arena, sizeof *held);
    *held = (struct held_order){
        .order = {.verb = request->verb,
                  .flush_ns = request->flush_ns,
                  .id = ticket.id,
                  .patience_ns = ticket.timeout_ns,
                  .may_stop = may_stop,
                  .stops = on_stops,
                  .acts = on_acts,
                  .ends = on_ends},
        .request = *request,
        .ticket = ticket,
        .node = node,
        .was_on = vms_instance(record) != NULL,
    };
    vms_order(record, &held->order);
}

/* ---- the administrator ---- */

static bool sets_power(const struct vm_order *order)
{
    return order->verb == VMS_ORDER_ON || order->verb == VMS_ORDER_OFF;
}

static bool has_power(const struct world *world, uint32_t node)
{
    return node != SIM_NONE && machine_is_on(world->nodes[node].machine);
}

/* Returns the result of an order for which no node has power. */
static struct result lack_of_node(struct world *world, const struct vm_order *order)
{
    if (order->verb == VMS_ORDER_RESTART) {
        return timeline_result(world, OUTCOME_REFUSED, NOT_RUNNING);
    }
    if (!sets_power(order)) {
        return timeline_result(world, OUTCOME_FAILED, REASON(WRONG_STATE, "the VM is off"));
    }
    bool places = order->verb == VMS_ORDER_ON || order->at_home.stage == STAGE_FOR_CLUSTER;
    return timeline_result(world, OUTCOME_FAILED, REASON(NODE_DOWN, "its node is off%s"),
                           places ? ", or has no room for it" : "");
}

/* Sends the order to the node, or ends the delivery at once if the node has no power. */
static void give_to(const struct vm_order *order, struct delivery *delivery, uint32_t node)
{
    struct world *world = delivery->world;
    const struct request request = {
        order->verb,     order->vm,           world_cause_at_node(world, order->cause),
        order->flush_ns, order->item != NULL, order->resets};
    if (has_power(world, node)) {
        delivery->near = node;
        delivery->need = delivery_need_of_vm(world, node, order->vm);
        delivery_send(delivery, node, take_request, &request, sizeof request);
    } else {
        delivery_end(world, delivery->ticket, lack_of_node(world, order));
    }
}

/* Sends a power-off to the hosts of a VM. Until a hand-over has ended, either host may get the
 * VM. Before the commit point the source is responsible for it. After that point, destroying the
 * source's copy would not stop the VM, so the target gets the order first. */
static void turn_off(struct world *world, struct vm_order *order, uint32_t source, uint32_t target)
{
    const struct vm_view view = world_see_vm(world, source, order->vm);
    bool has_target = target != SIM_NONE && target != source;
    order->is_handed_over = view.is_given || (has_target && !has_power(world, source));
    order->owes_source = has_target && view.is_given && view.is_on;
    if (has_target) {
        give_to(order, &order->at_target, target);
    }
    if (!has_target || !order->is_handed_over) {
        give_to(order, &order->at_home, source);
    }
}

static void on_answer(struct delivery *delivery)
{
    if (delivery->item != NULL) {
        delivery->item->trigger = sim_cause(delivery->world->sim);
        timeline_look_soon(delivery->item->timeline);
    }
}

static struct vm_order *new_order(struct world *world, struct vm_order wanted)
{
    struct vm_order *order = arena_alloc(&world->arena, sizeof *order);
    *order = wanted;
    delivery_init(&order->at_home, world, order->item);
    delivery_init(&order->at_target, world, order->item);
    order->at_home.hooks.ends = order->at_target.hooks.ends = on_answer;
    order->at_home.stage = order->at_target.stage =
        order->verb == VMS_ORDER_RESTART ? STAGE_PREPARES : STAGE_VOLATILE;
    return order;
}

/* Crashes the guest as the first half of a reset, and returns false. If the VM's standalone host
 * hangs, it does nothing and returns true: that host must get the crash and the power-on
 * together, or neither. */
static bool begin_reset(struct world *world, const struct vm_order *order)
{
    uint32_t host = world_node_of_vm(world, order->vm);
    if (host == world_home_of_vm(world, order->vm) && world->nodes[host].frozen &&
        !world_is_group(world, host, order->vm)) {
        return true;
    }
    vm_crash(world, order->vm, order->cause);
    return false;
}

struct vm_order *vm_order_give(struct world *world, struct vm_order wanted)
{
    wanted.resets = wanted.resets && begin_reset(world, &wanted);
    const struct scenario *scenario = world->scenario;
    struct vm_order *order = new_order(world, wanted);
    uint32_t home = world_home_of_vm(world, order->vm);
    uint32_t host = world_node_of_vm(world, order->vm);
    const struct scenario_vm *vm = &scenario->vms[order->vm];
    const bool has_sites = vm->replica.site_count > 0 && !scenario_has_job(scenario, order->vm);
    if (vm->starts_with_node && has_sites &&
        scenario_site_of(scenario, order->vm, home) != world->replicas[order->vm].primary) {
        home = world_owner_of_vm(world, order->vm); /* A former primary has started the VM since. */
    }
    if (sets_power(order) && world_is_group(world, home, order->vm)) {
        order->at_home.stage = STAGE_FOR_CLUSTER;
        give_to(order, &order->at_home, world_groups_contact(world, home));
    } else if (order->verb != VMS_ORDER_ON && host != SIM_NONE && has_sites &&
               scenario_site_of(scenario, order->vm, host) !=
                   scenario_site_of(scenario, order->vm, home)) {
        give_to(order, &order->at_home, host);
    } else if (order->verb == VMS_ORDER_OFF) {
        turn_off(world, order, home, host);
    } else {
        order->was_on = world_see_vm(world, home, order->vm).is_on;
        give_to(order, &order->at_home, home);
    }
    return order;
}

static struct result with_outcome(struct world *world, struct result result,
                                  enum order_outcome outcome)
{
    return timeline_result(world, outcome, "%s",
                           timeline_reason(world, result.cause, result_detail(result)));
}

/* Advances a power-off during a hand-over, and returns whether it has ended. The order has
 * succeeded when both hosts have stored it. */
static bool result_in_hand_over(struct world *world, struct vm_order *order, struct result *out)
{
    const struct delivery *source = &order->at_home;
    const struct delivery *target = &order->at_target;
    /* This is the target if the target has become the owner. */
    uint32_t home = world_home_of_vm(world, order->vm);
    SIM_ASSERT(order->verb == VMS_ORDER_OFF);
    if (order->owes_source && target->stage == STAGE_OPEN && has_power(world, home)) {
        order->owes_source = false;
        give_to(order, &order->at_home, home);
    }
    if (source->node != SIM_NONE && target->node != SIM_NONE) {
        bool has_failed = source->result.outcome != OUTCOME_SUCCEEDED;
        *out = has_failed ? with_outcome(world, source->result, OUTCOME_IN_DOUBT) : target->result;
        return has_failed || (source->has_ended && target->has_ended);
    }
    const struct delivery *only = target->node != SIM_NONE ? target : source;
    *out = only->result;
    if (only->has_ended && out->outcome == OUTCOME_SUCCEEDED &&
        world->scenario->vms[order->vm].starts_with_node) {
        *out = timeline_result(
            world, OUTCOME_IN_DOUBT,
            REASON(NODE_DOWN, "the VM is being handed over, and the other node may start it"));
    }
    return only->has_ended;
}

bool vm_order_result(struct vm_order *order, struct result *out)
{
    const struct delivery *home = &order->at_home;
    struct world *world = home->world;
    *out = home->result;
    if (!(order->is_handed_over ? result_in_hand_over(world, order, out) : home->has_ended)) {
        return false;
    }
    uint32_t unaware =
        order->verb == VMS_ORDER_OFF ? world_unaware_host(world, order->vm) : SIM_NONE;
    if (out->outcome == OUTCOME_SUCCEEDED && unaware != SIM_NONE) {
        *out = timeline_result(
            world, OUTCOME_IN_DOUBT,
            REASON(UNREACHABLE, "%s has not heard of the failover, and may run the VM"),
            world->nodes[unaware].name);
    } else if (out->outcome == OUTCOME_IN_DOUBT && home->stage == STAGE_FOR_CLUSTER &&
               !home->may_be_proposed) {
        *out = with_outcome(world, *out, OUTCOME_FAILED);
    }
    return true;
}

/* ---- crashes ---- */

/* Returns whether the VM's standalone host is starting or restarting it. */
static bool is_starting(const struct world *world, uint32_t vm)
{
    uint32_t home = world_home_of_vm(world, vm);
    const struct vm_view view = world_inspect_vm(world, home, vm);
    return !world_is_group(world, home, vm) && (view.is_starting || view.is_restarting);
}

void vm_crash(struct world *world, uint32_t vm, uint64_t cause)
{
    uint32_t host = world_node_of_vm(world, vm);
    if (host != SIM_NONE) {
        struct request request = {.vm = vm, .cause = world_cause_at_node(world, cause)};
        world_tell(world, host, crash_guest, &request, sizeof request);
    } else if (is_starting(world, vm)) {
        struct vm_order *order =
            new_order(world, (struct vm_order){.verb = VMS_ORDER_OFF, .vm = vm, .cause = cause});
        give_to(order, &order->at_home, world_home_of_vm(world, vm));
    }
}

bool vm_is_on(struct world *world, uint32_t vm)
{
    return world_node_of_vm(world, vm) != SIM_NONE || is_starting(world, vm);
}
