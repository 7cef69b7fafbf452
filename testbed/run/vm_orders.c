/* testbed/run/vm_orders.c - finds the node for an order about a VM, and records what it does. */
#include "testbed/run/vm_orders.h"

#include "cluster/migration/migration_service.h"
#include "testbed/language/scenario_replica.h"
#include "testbed/run/fault_private.h"
#include "testbed/run/timeline_item.h"
#include "testbed/world/service_groups.h"
#include "testbed/world/world_layouts.h"
#include "words/power_state.h"

/* The end of the instance follows from this record. Returns what it followed from itself. */
static uint64_t say_off(struct fault_driver *driver, uint32_t vm, uint64_t cause)
{
    struct world *world = driver->world;
    const int64_t values[] = {0};
    fault_machines_forget(driver->machines, vm);
    return sim_because(world->sim, world_say(world, RUN_MACHINE, world->vm_specs[vm].origin, cause,
                                             values, power_state_word(POWER_STATE_OFF)));
}

/* ---- what the node tells: the hypervisor's log has it too, for other software there ---- */

static struct vm_instance *instance_of(const struct vm_order *order)
{
    struct world *world = order->driver->world;
    return vm_host_find(&world->nodes[order->node].vm_host, world->vm_specs[order->vm].name);
}

static void on_stops(struct vms_order *given, struct rt_vm *instance)
{
    const struct vm_order *order = (struct vm_order *)given;
    (void)instance;
    (void)say_off(order->driver, order->vm, order->cause);
    vm_supervisor_note(instance_of(order), given->verb == VMS_ORDER_OFF ? RT_VM_OFF : RT_VM_DIED);
}

static bool may_stop(struct vms_order *given)
{
    const struct vm_order *order = (struct vm_order *)given;
    return order->may_stop == NULL || order->may_stop(order->context);
}

static void on_ends(struct vms_order *given, enum rt_error err, const char *why)
{
    struct vm_order *order = (struct vm_order *)given;
    struct world *world = order->driver->world;
    bool has_booted = err == RT_OK && ((given->verb == VMS_ORDER_ON && !order->was_on) ||
                                       given->verb == VMS_ORDER_RESTART);
    if (has_booted && !world_is_group(world, order->node, order->vm) &&
        instance_of(order) != NULL) {
        vm_supervisor_note(instance_of(order), RT_VM_ON);
    }
    if (err == RT_OK && given->verb == VMS_ORDER_OFF) { /* its node may be shutting down */
        order->driver->restarts_on[order->vm] = SIM_NONE;
    }
    if (err == RT_OK && (given->verb == VMS_ORDER_OFF || has_booted) && order->ends != NULL) {
        /* It is an administrator's, and outlasts the faults that have hit the VM. */
        fault_driver_forget_power_loss(order->driver,
                                       (struct scenario_part){SCENARIO_VM, order->vm});
    }
    order->has_ended = true;
    order->err = err;
    order->why = why;
    if (order->ends != NULL) {
        order->ends(order->context, order);
    }
}

/* ---- giving it ---- */

static struct vm_order *give_to(struct fault_driver *driver, struct vm_order wanted, uint32_t node)
{
    struct world *world = driver->world;
    struct vm_order *order = arena_alloc(&world->arena, sizeof *order);
    struct vms_vm *record = node != SIM_NONE ? world_vm_record(world, node, wanted.vm) : NULL;
    *order = wanted;
    order->order.may_stop = may_stop;
    order->order.stops = on_stops;
    order->order.ends = on_ends;
    order->driver = driver;
    order->node = record != NULL ? node : SIM_NONE;
    if (record != NULL) {
        uint64_t before = sim_cause(world->sim);
        order->order.id = order->delivery.id;
        order->order.patience_ns = delivery_note(&order->delivery, world, node);
        order->was_on = vms_instance(record) != NULL;
        vms_order(record, &order->order);
        order->is_given = true;
        (void)sim_because(world->sim, before);
    }
    return order;
}

static bool has_given(const struct world *world, uint32_t source, uint32_t vm)
{
    const struct vms_vm *record = world_vm_record(world, source, vm);
    const struct migration_service *service = world->nodes[source].migration;
    return record != NULL && service != NULL && migration_service_has_given(service, record);
}

/* A cluster takes an order for power from any member. During a hand-over a VM has two instances, and
 * both get the order to turn it off. The source answers for it as long as it has its own. */
struct vm_order *vm_order_give(struct fault_driver *driver, struct vm_order order)
{
    struct world *world = driver->world;
    enum vms_verb verb = order.order.verb;
    uint32_t home = world_home_of_vm(world, order.vm), host = world_node_of_vm(world, order.vm);
    order.delivery = delivery_begin(world, &driver->last_order_id, ORDER_PATIENCE_NS);
    order.is_for_cluster =
        (verb == VMS_ORDER_ON || verb == VMS_ORDER_OFF) && world_is_group(world, home, order.vm);
    if (order.is_for_cluster) {
        return give_to(driver, order, world_groups_contact(world, home));
    }
    if (verb == VMS_ORDER_ON || host == SIM_NONE || host == home) {
        return give_to(driver, order, home);
    }
    if (scenario_site_of(world->scenario, order.vm, host) !=
        scenario_site_of(world->scenario, order.vm, home)) {
        return give_to(driver, order, host);
    }
    if (verb != VMS_ORDER_OFF) {
        return give_to(driver, order, home);
    }
    struct vm_order *at_target = give_to(driver, order, host);
    if ((!at_target->has_ended || at_target->why != NULL) && has_given(world, home, order.vm)) {
        return at_target; /* the end of the source's copy would not stop the VM */
    }
    struct vm_order *at_source = give_to(driver, order, home);
    return at_source->was_on ? at_source : at_target;
}

struct vm_order *vm_order_follow(struct vm_order *order)
{
    uint32_t node = order->is_for_cluster && order->node != SIM_NONE && !order->has_ended
                        ? delivery_next(&order->delivery, order->driver->world, order->node)
                        : SIM_NONE;
    if (node == SIM_NONE) {
        return order;
    }
    struct vm_order copy = *order;
    copy.is_given = false;
    return give_to(order->driver, copy, node);
}

bool vm_order_result(const struct vm_order *order, struct result *out)
{
    struct world *world = order->driver->world;
    enum vms_verb verb = order->order.verb;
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
        bool is_in_doubt = order->err == RT_TIMED_OUT && order->delivery.is_in_doubt;
        *out = timeline_result(world, is_in_doubt ? OUTCOME_IN_DOUBT : OUTCOME_FAILED, "%s",
                               order->why);
    } else if (order->is_for_cluster) {
        return delivery_has_failed(&order->delivery, world, order->node, out);
    } else if (delivery_is_held(&order->delivery, world)) {
        return false;
    } else {
        *out = timeline_result(world, OUTCOME_FAILED, REASON(NODE_LOST, "%s lost power"),
                               world->nodes[order->node].name);
    }
    return true;
}

static bool is_starting(const struct world *world, uint32_t vm)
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
    } else if (is_starting(world, vm)) {
        (void)give_to(driver, (struct vm_order){{.verb = VMS_ORDER_OFF}, .vm = vm, .cause = cause},
                      world_home_of_vm(world, vm));
    }
}

bool vm_is_on(struct world *world, uint32_t vm)
{
    return vm_world_current(&world->vms, &world->vm_specs[vm]) != NULL || is_starting(world, vm);
}
