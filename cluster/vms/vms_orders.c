/* cluster/vms/vms_orders.c - power, restart and pause, as an administrator orders them.
 *
 * An order takes its place among the VM's operations when it is given. If it has to wait for
 * anybody, it does so on a task of its own. */
#include "cluster/vms/vms_parts.h"

#include "cluster/base/tasks.h"
#include "cluster/vms/vms_needs.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define RESTART_NS (300 * RT_S) /* How long a cluster may take to boot the VM again. */

struct ending {
    enum rt_error err;
    const char *why;
};

static struct ending refused(const char *why)
{
    return (struct ending){RT_REFUSED, why};
}

/* Returns a failure with the reason `why`, or a success if that is NULL. */
static struct ending failed_if(const char *why)
{
    return (struct ending){why != NULL ? RT_WRONG_STATE : RT_OK, why};
}

/* ---- power ---- */

/* Returns whether this node has to restore the VM. An authority that `places` does that itself. */
static bool is_saved_here(const struct vms_vm *vm)
{
    return vm->state == VMS_SAVED && !vm->authority->places;
}

/* Starts or stops an unclustered VM. An authority that `places` gets the order in `conclude`
 * instead. */
RT_BLOCKS static const char *set_power_here(struct vms_vm *vm, enum vms_power power)
{
    /* A start may wait for memory or for its store, until the VM is turned off. */
    return vm->authority->places ? NULL : vms_set_power(vm, power, RT_FOREVER);
}

static bool has_to_catch_up(const struct vms_vm *vm, const struct vms_order *order)
{
    return vm->veto != NULL && vm->lone != NULL && order == &vm->lone->start &&
           vm->instance == NULL;
}

/* Restores the VM from a state saved on this node, or else starts it. Refuses if it has moved to
 * another host, or the start is vetoed or interrupted. */
RT_BLOCKS static struct ending power_on(struct vms_vm *vm, struct vms_order *order)
{
    RT_ASSERT(vm->service->rt, order->operation.begun || vm->instance != NULL); /* V6 */
    if (vm->lone != NULL && vm->lone->entry.home == ENTRY_ELSEWHERE &&
        vm->instance == NULL) { /* E2 */
        return refused(VMS_HAS_MOVED);
    }
    if (has_to_catch_up(vm, order)) {
        vm->veto->catch_up(vm->veto_context);
    }
    /* A replication job is asked by the boot itself. It may block, and this order may have no task. */
    const bool asks_veto = vm->veto != NULL && vm->copier == NULL && vms_instance(vm) == NULL;
    const char *why = asks_veto ? vm->veto->may_start(vm->veto_context) : NULL;
    if (why == NULL && is_saved_here(vm)) {
        why = vms_await_needs(vm);
    }
    why = why != NULL ? why : order->operation.ended;
    if (why != NULL) {
        return refused(why);
    }
    enum rt_error err = is_saved_here(vm) ? vms_restore(vm, &order->operation, &why) : RT_NOT_FOUND;
    if (err == RT_NO_MEMORY) {
        return failed_if(why);
    }
    if (err == RT_OK || err == RT_CANCELLED) {
        return failed_if(err == RT_OK ? NULL : REASON(SWITCHED_OFF, "it was turned off"));
    }
    return failed_if(set_power_here(vm, VMS_START));
}

RT_BLOCKS static struct ending power_off(struct vms_vm *vm, struct vms_order *order)
{
    bool stops_here = !vm->authority->places && !vms_is_off(vm) && vm->instance != NULL;
    for (struct vms_operation *each = vm->operations; each != NULL; each = each->next) {
        each->met_power_off |= each->begun;
    }
    vms_note_power(vm, ENTRY_ORDERED_OFF);
    if (stops_here) {
        order->stops(order, vm->instance);
    }
    const char *why = set_power_here(vm, VMS_TURN_OFF);
    RT_ASSERT(vm->service->rt, vm->authority->places || vm->state == VMS_OFF); /* V5 */
    if (stops_here) {
        vms_tell(vm, VMS_SWITCHED_OFF);
    }
    /* Wait until the migration that this order aborted has removed its mark. */
    while (vm->is_restorable && vms_wait(vm->service, RT_FOREVER)) {
    }
    return failed_if(why);
}

bool vms_is_ordered_off(const struct vms_vm *vm)
{
    return vm->authority->places ? vm->authority->is_ordered_off(vm->authority_context)
                                 : vm->lone->entry.power == ENTRY_ORDERED_OFF;
}

/* Quiesces the guest and reserves its memory for a restart. Returns NULL with the guest still
 * quiesced, or the reason why it must not be stopped. */
RT_BLOCKS static const char *flush_guest(struct vms_vm *vm, struct vms_order *order)
{
    struct rt *rt = vm->service->rt;
    struct rt_vm *instance = vm->instance;
    enum rt_error err = rt_vm_quiesce(rt, instance, true, rt_now(rt) + order->flush_ns);
    if (err == RT_NOT_FOUND) {
        return REASON(GUEST, "the guest has no agent that flushes its disks");
    }
    if (err == RT_TIMED_OUT || err == RT_MEDIUM) {
        return err == RT_MEDIUM ? REASON(GUEST, "the guest could not flush its disks")
                                : REASON(GUEST, "the guest did not flush its disks in time");
    }
    bool lacks_memory = err == RT_OK && order->operation.ended == NULL &&
                        rt_vm_memory_reserve(rt, instance, 0) != RT_OK;
    if (err != RT_OK || vms_instance(vm) != instance) {
        return REASON(VM_LOST, "the VM no longer runs on its node");
    }
    const char *why = lacks_memory ? REASON(NO_MEMORY, "its node cannot keep the VM's memory")
                                   : order->operation.ended;
    if (why == NULL && order->may_stop != NULL && !order->may_stop(order)) {
        why = REASON(CANCELLED, "the order was given up");
    }
    if (why != NULL) {
        /* The instance may be gone by now. */
        (void)!rt_vm_quiesce(rt, instance, false, RT_FOREVER);
    }
    return why;
}

/* Has the guest flush its disks, turns the VM off, and waits for it to boot again. Ends the order's
 * operation before that wait. */
RT_BLOCKS static struct ending restart(struct vms_vm *vm, struct vms_order *order)
{
    if (vms_state(vm) != VMS_RUNNING) {
        return refused(REASON(WRONG_STATE, "the VM is not running"));
    }
    const char *why = flush_guest(vm, order);
    if (why != NULL) {
        return failed_if(why);
    }
    RT_ASSERT(vm->service->rt, vm->instance != NULL && order->operation.ended == NULL); /* V3 */
    order->stops(order, vm->instance);
    vms_turn_off(vm);
    vm->keeps_memory = true;
    /* A cluster only queues the request. A lone host waits as in set_power_here. */
    why = vms_set_power(vm, VMS_START, RT_FOREVER);
    /* A cluster may never start the VM, which must not block other operations. */
    vms_end(&order->operation);
    why = why != NULL ? why : vms_await_power(vm, VMS_START, rt_now(vm->service->rt) + RESTART_NS);
    return failed_if(why != NULL ? REASON(STALLED, "the VM did not boot again") : NULL);
}

/* Turns the VM off, after its guest has flushed its disks if the order asks for that. A guest without
 * an agent cannot be told. */
RT_BLOCKS static struct ending shut_down(struct vms_vm *vm, struct vms_order *order)
{
    struct rt *rt = vm->service->rt;
    struct rt_vm *instance = vm->instance;
    if (order->flush_ns > 0 && vms_state(vm) == VMS_RUNNING) {
        enum rt_error err = rt_vm_quiesce(rt, instance, true, rt_now(rt) + order->flush_ns);
        if (err == RT_TIMED_OUT || err == RT_MEDIUM) {
            return failed_if(REASON(GUEST, "the guest did not shut down"));
        }
    }
    return power_off(vm, order);
}

/* ---- pauses ---- */

/* Pauses the VM for an administrator. This is refused once a migration has paused the VM, since
 * the reason would not migrate with it. */
RT_BLOCKS static struct ending pause_vm(struct vms_vm *vm, struct vms_order *order)
{
    (void)order;
    if (vms_is_off(vm)) {
        return refused(REASON(WRONG_STATE, "the VM is off"));
    }
    return (vm->pauses & VMS_FOR_MIGRATION) != 0 ||
                   vms_pause(vm, vm->instance, VMS_FOR_ADMINISTRATOR) != RT_OK
               ? refused(REASON(WRONG_STATE, "the VM does not run"))
               : failed_if(NULL);
}

RT_BLOCKS static struct ending resume_vm(struct vms_vm *vm, struct vms_order *order)
{
    (void)order;
    if (vms_state(vm) != VMS_PAUSED) {
        return refused(vms_is_off(vm) ? REASON(WRONG_STATE, "the VM is off")
                                      : REASON(WRONG_STATE, "the VM is not paused"));
    }
    if ((vm->pauses & VMS_FOR_ADMINISTRATOR) == 0) {
        return refused(REASON(WRONG_STATE, "the VM is paused, but not by an administrator"));
    }
    if ((vm->pauses & VMS_FOR_MIGRATION) != 0) { /* The target may already know of the pause. */
        return refused(REASON(BUSY, "the VM is being handed over"));
    }
    (void)vms_resume(vm, vm->instance, VMS_FOR_ADMINISTRATOR); /* other reasons may remain */
    return failed_if(NULL);
}

/* ---- any order ---- */

static const struct {
    struct ending (*run)(struct vms_vm *vm, struct vms_order *order);
    enum vms_kind kind;
    const char *doing;
} verbs[] = {
    [VMS_ORDER_ON] = {power_on, VMS_POWER_ON, REASON(BUSY, "the VM is being switched on")},
    [VMS_ORDER_OFF] = {shut_down, VMS_POWER_OFF, REASON(SWITCHED_OFF, "the VM was switched off")},
    [VMS_ORDER_RESTART] = {restart, VMS_RESTART, REASON(BUSY, "the VM is being restarted")},
    [VMS_ORDER_PAUSE] = {pause_vm, VMS_PAUSE, REASON(BUSY, "the VM is being paused")},
    [VMS_ORDER_RESUME] = {resume_vm, VMS_PAUSE, REASON(BUSY, "the VM is being resumed")},
};

RT_BLOCKS static void end_when_stored(struct rt *rt, void *context)
{
    struct vms_order *order = context;
    (void)rt;
    bool is_stored = vms_confirm_entry(order->vm) == RT_OK;
    RT_SOMETIMES(!is_stored, "a host cannot store the power of a VM");
    order->ends(order, is_stored ? RT_OK : RT_TIMED_OUT, is_stored ? NULL : VMS_NOT_STORED);
}

/* Reports an order's result. A successful power-on or power-off is instead handed to an authority
 * that places VMs, or else reported only once the power state is stored. */
static void conclude(struct vms_vm *vm, struct vms_order *order, struct ending ending)
{
    bool sets_power =
        ending.err == RT_OK && (order->verb == VMS_ORDER_ON || order->verb == VMS_ORDER_OFF);
    RT_ASSERT(vm->service->rt, (ending.err == RT_OK) == (ending.why == NULL));
    if (ending.err == RT_OK && vm->lone != NULL && order->acts != NULL) {
        order->acts(order);
    }
    if (sets_power && vm->authority->places) {
        vm->authority->take_order(vm->authority_context, order);
    } else if (!sets_power || vms_power_is_durable(vm) || RT_PLANTED(power_not_stored)) {
        order->ends(order, ending.err, ending.why);
    } else if (!spawn_detached(vm->service->rt, "vm-order", end_when_stored, order)) { /* E3 */
        order->ends(order, RT_TIMED_OUT, VMS_NOT_STORED);
    }
}

/* Runs the task of one order: waits for its turn, executes it, and reports the result. */
RT_BLOCKS static void carry_out(struct rt *rt, void *context)
{
    struct vms_order *order = context;
    struct vms_vm *vm = order->operation.vm;
    (void)rt;
    const char *why = RT_PLANTED(no_power_orders) ? REASON(WRONG_STATE, "not now")
                                                  : vms_await_turn(&order->operation);
    struct ending ending = why != NULL ? refused(why) : verbs[order->verb].run(vm, order);
    vms_end(&order->operation);
    conclude(vm, order, ending);
}

/* Returns whether the VM is on and no operation is about to stop it. A start order then has
 * nothing to wait for. */
static bool stays_on(struct vms_vm *vm)
{
    return vms_instance(vm) != NULL && !vms_has(vm, VMS_POWER_OFF) && !vms_has(vm, VMS_FAILOVER) &&
           !vms_has(vm, VMS_UNDO_FAILOVER) && !vms_has(vm, VMS_REVERT);
}

static bool has_to_wait(const struct vms_vm *vm, const struct vms_order *order)
{
    if (vms_has_to_wait(&order->operation) || order->verb == VMS_ORDER_RESTART ||
        order->flush_ns > 0) {
        return true;
    }
    if (order->verb == VMS_ORDER_ON) {
        const bool starts_with_host = vm->lone != NULL && order == &vm->lone->start;
        /* A replication job prepares the disks during the boot, which may block. */
        const bool boots_from_copy = vm->copier != NULL && !vm->authority->places;
        const bool awaits_disk = vm->settings->needs != NULL && !vm->authority->places;
        return is_saved_here(vm) || has_to_catch_up(vm, order) || boots_from_copy || awaits_disk ||
               (starts_with_host && vm->settings->boots_slowly) ||
               (vm->veto != NULL && !vm->veto->knows(vm->veto_context)) ||
               (!vm->authority->places && vms_lacks_free_memory(vm));
    }
    return order->verb == VMS_ORDER_OFF ? vm->is_restorable : vm->switchers > 0;
}

void vms_order(struct vms_vm *vm, struct vms_order *order)
{
    struct rt *rt = vm->service->rt;
    order->operation =
        (struct vms_operation){.kind = verbs[order->verb].kind, .doing = verbs[order->verb].doing};
    order->vm = vm;
    order->given_at = rt_uptime(rt);
    if (order->verb == VMS_ORDER_ON && stays_on(vm)) {
        /* This makes a cluster drop a pending stop request. */
        conclude(vm, order, power_on(vm, order));
        return;
    }
    vms_enlist(vm, &order->operation);
    if (!has_to_wait(vm, order)) {
        carry_out(rt, order);
    } else if (!spawn_detached(rt, "vm-order", carry_out, order)) {
        vms_end(&order->operation);
        order->ends(order, RT_REFUSED, REASON(NO_MEMORY, "its node has no memory for the order"));
    }
}
