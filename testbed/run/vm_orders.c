/* testbed/run/vm_orders.c - finds the node for an order about a VM, and records what it does. */
#include "testbed/run/vm_orders.h"

#include "cluster/migration/migration_service.h"
#include "testbed/language/scenario_replica.h"
#include "testbed/run/fault_private.h"
#include "testbed/run/timeline_item.h"
#include "testbed/world/service_groups.h"
#include "testbed/world/stand_in.h"
#include "testbed/world/world_layouts.h"
#include "testbed/world/world_replicas.h"
#include "words/power_state.h"

#include <stdio.h>

/* The end of the instance follows from this record. Returns what it followed from itself. */
static uint64_t say_off(struct fault_driver *driver, uint32_t vm, uint64_t cause)
{
    struct world *world = driver->world;
    const int64_t values[] = {0};
    fault_machines_forget(driver->machines, vm);
    return sim_because(world->sim, world_say(world, RUN_MACHINE, world->vm_specs[vm].origin, cause,
                                             values, power_state_word(POWER_STATE_OFF)));
}

/* ---- on the node: the hypervisor's log has each change too, for other software there ---- */

struct request {
    struct vm_order *sender; /* may be in another process */
    bool is_local;           /* it is not */
    bool is_of_administrator;
    enum vms_verb verb;
    uint32_t vm;
    uint64_t id;
    rt_time flush_ns, patience_ns;
};

struct answer {
    struct vm_order *sender;
    bool was_on, has_acted, has_ended;
    enum rt_error err;
    char why[RECORD_TEXT_MAX + 1];
};

struct held_order {
    struct vms_order order; /* first */
    struct request request;
    struct answer answer;
    struct world_machine *node;
    struct fault_driver *driver; /* of this process */
};

static void hear(struct world *world, const void *data)
{
    const struct answer *answer = data;
    struct vm_order *order = answer->sender;
    SIM_ASSERT(!order->has_ended);
    order->was_on = answer->was_on;
    order->has_acted = answer->has_acted;
    order->has_ended = answer->has_ended;
    order->err = answer->err;
    order->why = answer->err != RT_OK ? arena_print(&world->arena, "%s", answer->why) : NULL;
    if (order->has_ended && order->ends != NULL) {
        order->ends(order->context, order);
    }
}

static void send_answer(const struct held_order *held)
{
    if (held->request.is_local) {
        hear(held->node->world, &held->answer);
    } else {
        world_show(held->node->world, WORLD_IN_PASSING, hear, &held->answer, sizeof held->answer);
    }
}

static struct vm_instance *instance_of(const struct held_order *held)
{
    return vm_host_find(&held->node->vm_host, held->node->world->vm_specs[held->request.vm].name);
}

static void on_stops(struct vms_order *given, struct rt_vm *instance)
{
    const struct held_order *held = (struct held_order *)given;
    (void)instance;
    (void)say_off(held->driver, held->request.vm,
                  held->request.is_local ? held->request.sender->cause : 0);
    vm_supervisor_note(instance_of(held), given->verb == VMS_ORDER_OFF ? RT_VM_OFF : RT_VM_DIED);
}

static bool may_stop(struct vms_order *given)
{
    const struct request *request = &((struct held_order *)given)->request;
    return !request->is_local || request->sender->may_stop == NULL ||
           request->sender->may_stop(request->sender->context);
}

static void on_acts(struct vms_order *given)
{
    struct held_order *held = (struct held_order *)given;
    bool has_booted =
        (given->verb == VMS_ORDER_ON && !held->answer.was_on) || given->verb == VMS_ORDER_RESTART;
    if (has_booted && !vms_is_clustered(given->vm) && instance_of(held) != NULL) {
        vm_supervisor_note(instance_of(held), RT_VM_ON);
    }
    if ((given->verb == VMS_ORDER_OFF || has_booted) && held->request.is_of_administrator) {
        /* It outlasts the faults that have hit the VM. */
        fault_driver_forget_power_loss(held->driver,
                                       (struct scenario_part){SCENARIO_VM, held->request.vm});
    }
    held->answer.has_acted = true;
    send_answer(held);
}

static void on_ends(struct vms_order *given, enum rt_error err, const char *why)
{
    struct held_order *held = (struct held_order *)given;
    if (err == RT_OK && !held->answer.has_acted) {
        on_acts(given);
    }
    held->answer.has_ended = true;
    held->answer.err = err;
    (void)snprintf(held->answer.why, sizeof held->answer.why, "%s", why != NULL ? why : "");
    send_answer(held);
}

static struct vms_vm *record_on(const struct world_machine *node, uint32_t vm)
{
    return world_vm_record(node->world, (uint32_t)(node - node->world->nodes), vm);
}

static void take_request(struct world_machine *node, void *data)
{
    const struct request *request = data;
    struct world *world = node->world;
    struct vms_vm *record = record_on(node, request->vm);
    struct held_order *held = arena_alloc(&world->arena, sizeof *held);
    *held = (struct held_order){
        .order = {.verb = request->verb,
                  .flush_ns = request->flush_ns,
                  .id = request->id,
                  .patience_ns = request->patience_ns,
                  .may_stop = may_stop,
                  .stops = on_stops,
                  .acts = on_acts,
                  .ends = on_ends},
        .request = *request,
        .answer = {.sender = request->sender, .was_on = vms_instance(record) != NULL},
        .node = node,
        .driver = request->is_local ? request->sender->driver : world->stand_in->timeline->faults,
    };
    vms_order(record, &held->order);
}

/* What a host says of a VM that it may be handing over. */
struct source_view {
    uint32_t vm;
    bool has_instance, has_given;
};

static void look_at_source(struct world_machine *node, void *data)
{
    struct source_view *view = data;
    struct vms_vm *record = record_on(node, view->vm);
    view->has_instance = record != NULL && vms_instance(record) != NULL;
    view->has_given = record != NULL && node->migration != NULL &&
                      migration_service_has_given(node->migration, record);
}

/* ---- the administrator ---- */

/* The process of a node reaches no other node. */
static bool can_reach(const struct world *world, uint32_t node)
{
    return node != SIM_NONE && machine_is_on(world->nodes[node].machine) &&
           (world->nodes[node].rt != NULL || world->stand_in->tell != NULL);
}

static struct vm_order *give_to(struct fault_driver *driver, struct vm_order wanted, uint32_t node)
{
    struct world *world = driver->world;
    struct vm_order *order = arena_alloc(&world->arena, sizeof *order);
    *order = wanted;
    order->driver = driver;
    order->is_given = order->has_acted = order->has_ended = false;
    order->node = can_reach(world, node) ? node : SIM_NONE;
    if (order->node != SIM_NONE) {
        uint64_t before = sim_cause(world->sim);
        struct request request = {.sender = order,
                                  .is_local = world->nodes[node].rt != NULL,
                                  .is_of_administrator = order->ends != NULL,
                                  .verb = order->verb,
                                  .vm = order->vm,
                                  .id = order->delivery.id,
                                  .flush_ns = order->flush_ns};
        request.patience_ns = delivery_note(&order->delivery, world, node);
        world_tell(world, node, take_request, &request, sizeof request);
        order->is_given = true;
        (void)sim_because(world->sim, before);
    }
    return order;
}

/* Until a hand-over has ended, either host may get the VM. Before the commit point the source answers for
 * it. After that the end of its copy would not stop the VM, so the target goes first. */
static struct vm_order *turn_off(struct fault_driver *driver, struct vm_order order,
                                 uint32_t source, uint32_t target)
{
    struct source_view view = {.vm = order.vm};
    (void)world_ask(driver->world, source, look_at_source, &view, sizeof view);
    if (target == SIM_NONE || target == source) {
        order.misses_other = view.has_given;
        return give_to(driver, order, source);
    }
    struct vm_order *at_target = give_to(driver, order, target);
    at_target->misses_other = true;
    at_target->owes_source = view.has_given && view.has_instance;
    return view.has_given || !can_reach(driver->world, source) ? vm_order_follow(at_target)
                                                               : give_to(driver, order, source);
}

/* A cluster takes an order for power from any member. */
struct vm_order *vm_order_give(struct fault_driver *driver, struct vm_order order)
{
    struct world *world = driver->world;
    uint32_t home = world_home_of_vm(world, order.vm), host = world_node_of_vm(world, order.vm);
    const struct scenario_vm *vm = &world->scenario->vms[order.vm];
    if (vm->starts_with_node && vm->replica.site_count > 0 &&
        scenario_site_of(world->scenario, order.vm, home) != world->replicas[order.vm].primary) {
        home = world_owner_of_vm(world, order.vm); /* a former primary has started it since */
    }
    order.delivery = delivery_begin(world, &driver->last_order_id, ORDER_PATIENCE_NS);
    order.is_for_cluster = (order.verb == VMS_ORDER_ON || order.verb == VMS_ORDER_OFF) &&
                           world_is_group(world, home, order.vm);
    if (order.is_for_cluster) {
        return give_to(driver, order, world_groups_contact(world, home));
    }
    if (order.verb != VMS_ORDER_ON && host != SIM_NONE &&
        scenario_site_of(world->scenario, order.vm, host) !=
            scenario_site_of(world->scenario, order.vm, home)) {
        return give_to(driver, order, host);
    }
    return order.verb == VMS_ORDER_OFF ? turn_off(driver, order, home, host)
                                       : give_to(driver, order, home);
}

struct vm_order *vm_order_follow(struct vm_order *order)
{
    struct world *world = order->driver->world;
    struct vm_order copy = *order;
    uint32_t node = SIM_NONE;
    if (order->owes_source && order->has_acted) {
        node = world_home_of_vm(world, order->vm); /* the target, if that has become the owner */
        copy.other = order;
        copy.misses_other = copy.owes_source = false;
    } else if (order->is_for_cluster && order->node != SIM_NONE && !order->has_ended) {
        node = delivery_next(&order->delivery, world, order->node);
    }
    return can_reach(world, node) ? give_to(order->driver, copy, node) : order;
}

static bool result_at_node(const struct vm_order *order, struct result *out)
{
    struct world *world = order->driver->world;
    enum vms_verb verb = order->verb;
    if (order->node == SIM_NONE) {
        bool needs_node = verb == VMS_ORDER_ON ||
                          world_is_group(world, world_home_of_vm(world, order->vm), order->vm);
        *out = timeline_result(
            world, OUTCOME_FAILED,
            verb != VMS_ORDER_ON && verb != VMS_ORDER_OFF ? REASON(WRONG_STATE, "the VM is off")
            : needs_node ? REASON(NODE_DOWN, "its node is off, or has no room for it")
                         : REASON(NODE_DOWN, "its node is off"));
    } else if (order->has_ended && order->why == NULL) {
        *out = result_of(OUTCOME_SUCCEEDED, "done");
    } else if (order->has_ended) {
        bool is_in_doubt =
            order->err == RT_TIMED_OUT && (order->delivery.is_in_doubt || order->has_acted);
        *out = timeline_result(world, is_in_doubt ? OUTCOME_IN_DOUBT : OUTCOME_FAILED, "%s",
                               order->why);
    } else if (order->is_for_cluster) {
        return delivery_has_failed(&order->delivery, world, order->node, out);
    } else if (delivery_is_held(&order->delivery, world)) {
        return false;
    } else {
        *out = timeline_result(world, order->has_acted ? OUTCOME_IN_DOUBT : OUTCOME_FAILED,
                               REASON(NODE_LOST, "%s lost power"), world->nodes[order->node].name);
    }
    return true;
}

/* Either host of an open hand-over may get the VM, and start it by its own entry. */
bool vm_order_result(const struct vm_order *order, struct result *out)
{
    struct world *world = order->driver->world;
    if (!result_at_node(order, out)) {
        return false;
    }
    if (out->outcome == OUTCOME_SUCCEEDED && order->misses_other &&
        world->scenario->vms[order->vm].starts_with_node) {
        *out = timeline_result(
            world, OUTCOME_IN_DOUBT,
            REASON(NODE_DOWN, "the VM is being handed over, and the other node may start it"));
    }
    uint32_t unaware =
        order->verb == VMS_ORDER_OFF ? world_unaware_host(world, order->vm) : SIM_NONE;
    if (out->outcome == OUTCOME_SUCCEEDED && unaware != SIM_NONE) {
        *out = timeline_result(
            world, OUTCOME_IN_DOUBT,
            REASON(UNREACHABLE, "%s has not heard of the failover, and may run the VM"),
            world->nodes[unaware].name);
    } else if (out->outcome == OUTCOME_FAILED && order->other != NULL) { /* the target has acted */
        *out = timeline_result(world, OUTCOME_IN_DOUBT, "%s",
                               timeline_reason(world, out->cause, result_detail(*out)));
    }
    return out->outcome != OUTCOME_SUCCEEDED || order->other == NULL ||
           result_at_node(order->other, out);
}

bool vm_is_starting(const struct world *world, uint32_t vm)
{
    uint32_t home = world_home_of_vm(world, vm);
    const struct vms_vm *record = world_vm_record(world, home, vm);
    return record != NULL && !world_is_group(world, home, vm) &&
           (vms_has(record, VMS_POWER_ON) || vms_has(record, VMS_RESTART));
}

void vm_crash(struct fault_driver *driver, uint32_t vm, uint64_t cause)
{
    struct world *world = driver->world;
    struct vm_instance *instance = vm_world_current(&world->vms, &world->vm_specs[vm]);
    if (instance != NULL) {
        uint64_t before = say_off(driver, vm, cause);
        world_crash_guest(instance);
        (void)sim_because(world->sim, before);
    } else if (vm_is_starting(world, vm)) {
        (void)give_to(driver, (struct vm_order){.verb = VMS_ORDER_OFF, .vm = vm, .cause = cause},
                      world_home_of_vm(world, vm));
    }
}

bool vm_is_on(struct world *world, uint32_t vm)
{
    return vm_world_current(&world->vms, &world->vm_specs[vm]) != NULL || vm_is_starting(world, vm);
}
