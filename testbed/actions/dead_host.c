/* testbed/actions/dead_host.c - makes the new host adopt a VM, and the old host disown it. */
#include "testbed/actions/dead_host.h"

#include "cluster/base/tasks.h"
#include "language/timeline/item.h"
#include "testbed/world/inventory.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_vms.h"

#define RETRY_NS SIM_S

/* ---- on the nodes ---- */

/* Makes `node` take the VM over from a dead host. After an error it ends the order itself: in doubt
 * after a timeout, and otherwise as failed. */
RT_BLOCKS static enum rt_error adopt(struct timeline_item *item, struct world_machine *node)
{
    struct vms_vm *vm = world_vm_record(node->world, item->delivery.node,
                                        item_target_vm(timeline_scenario_item(item)));
    const char *why = NULL;
    if (node->migration != NULL) {
        migration_service_write_off(node->migration, vm);
    }
    enum rt_error err = vms_adopt(vm, order_data(item), &why);
    if (err == RT_TIMED_OUT) {
        order_end(item, OUTCOME_IN_DOUBT, "%s", why);
    } else if (err != RT_OK) {
        order_end(item, OUTCOME_FAILED, "%s", why);
    }
    return err;
}

struct disowning {
    struct world *world;
    struct order_ticket ticket;
    struct vms_vm *vm;
};

/* Makes the old host give the VM up durably, and ends the delivery with the result. */
RT_BLOCKS static void disown(struct rt *rt, void *context)
{
    const struct disowning *own = context;
    (void)rt;
    delivery_end(own->world, own->ticket,
                 vms_disown(own->vm)
                     ? result_of(OUTCOME_SUCCEEDED, "done")
                     : result_of(OUTCOME_FAILED, REASON(STALLED, "the node could not store that")));
}

/* Starts a task on the old host that disowns the VM. */
static void take_disowning(struct world_machine *node, struct order_ticket ticket, void *vm)
{
    struct world *world = node->world;
    struct disowning *own = arena_alloc(&world->arena, sizeof *own);
    *own = (struct disowning){
        world, ticket,
        world_vm_record(world, (uint32_t)(node - world->nodes), *(const uint32_t *)vm)};
    vms_begin_to_disown(own->vm);
    if (!spawn_detached(node->rt, "order", disown, own)) {
        delivery_end(world, ticket,
                     result_of(OUTCOME_FAILED, REASON(NO_MEMORY, "the node has no memory left")));
    }
}

/* Lets the old host start its remaining VMs. */
static void start_vms(struct world_machine *node, void *nothing)
{
    (void)nothing;
    node->holds = 0; /* A node in a separate process has its own copy of this count. */
    vms_start_with_host(world_service(node, &node_service_vms));
}

/* ---- the administrator ---- */

struct hold {
    struct timeline_item *item;
    uint32_t vm, host;
    /* The order to disown the VM in the host's current boot, or NULL. */
    struct delivery *disowning;
    bool is_over;
};

static void wake_after(const struct hold *hold, sim_time delay_ns)
{
    struct sim *sim = hold->item->timeline->world->sim;
    sim_event_arm(sim, hold->item->event, sim_now(sim) + delay_ns);
}

/* Schedules a new order to disown the VM when the old host is powered on. */
static void on_host(void *context, enum machine_news news)
{
    struct hold *hold = context;
    if (news == MACHINE_POWERED_ON && !hold->is_over) {
        hold->disowning = NULL;
        wake_after(hold, 0);
    }
}

static void on_disowned(struct delivery *delivery)
{
    wake_after(delivery->context, delivery->result.outcome == OUTCOME_SUCCEEDED ? 0 : RETRY_NS);
}

/* Ends one hold on the old host. When no hold is left, the host starts its VMs. */
static void release(struct world *world, struct hold *hold)
{
    struct world_machine *host = &world->nodes[hold->host];
    SIM_ASSERT(host->holds > 0 && !hold->is_over);
    hold->is_over = true;
    if (--host->holds == 0 && machine_is_on(host->machine)) {
        world_tell(world, hold->host, start_vms, hold, 0);
    }
}

/* Records the VM's new home if the order may have taken effect, and ends the item if the order
 * did not succeed. */
static void say_end(struct timeline_item *item, uint32_t vm)
{
    struct world *world = item->timeline->world;
    const struct result result = item->delivery.result;
    if (result.outcome == OUTCOME_SUCCEEDED || result.outcome == OUTCOME_IN_DOUBT) {
        world_note_home(world, vm, item->delivery.node);
    }
    if (result.outcome != OUTCOME_SUCCEEDED) { /* The VM may now have no host (A2). */
        timeline_end_as(item, result.outcome, "%s; repeat it, or the VM may have no node",
                        timeline_reason(world, result.cause, result_detail(result)));
    }
}

void dead_host_wake(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    struct hold *hold = item->delivery.context;
    if (hold != NULL && item->delivery.has_ended && !item->ended) {
        say_end(item, hold->vm);
    }
    order_wake(item);
    if (hold == NULL || hold->is_over || (hold->disowning != NULL && !hold->disowning->has_ended)) {
        return;
    }
    if (hold->disowning != NULL && hold->disowning->result.outcome == OUTCOME_SUCCEEDED) {
        release(world, hold);
    } else if (machine_is_on(world->nodes[hold->host].machine)) {
        hold->disowning = arena_alloc(&world->arena, sizeof *hold->disowning);
        delivery_init(hold->disowning, world, NULL);
        hold->disowning->hooks.ends = on_disowned;
        hold->disowning->context = hold;
        delivery_send(hold->disowning, hold->host, take_disowning, &hold->vm, sizeof hold->vm);
    }
}

/* Returns whether a `force-luns` order for the VM is already in progress. */
static bool has_rival(const struct timeline_item *item, uint32_t vm)
{
    for (const struct timeline_item *other = item->timeline->fired; other != NULL;
         other = other->next_fired) {
        const struct scenario_item *its = timeline_scenario_item(other);
        if (!other->ended && other->delivery.node != SIM_NONE && its->kind == SCENARIO_FORCE_LUNS &&
            item_target_vm(its) == vm) {
            return true;
        }
    }
    return false;
}

/* Returns a host that has a copy of the VM or may get the VM back from a hand-over, or SIM_NONE. */
static uint32_t find_open_end(const struct world *world, uint32_t vm, uint32_t to)
{
    for (uint32_t node = 0; node < world->scenario->node_count; node++) {
        const struct vm_view view = world_see_vm(world, node, vm);
        if (view.is_arriving || (view.is_given ? node != to : view.is_on)) {
            return node;
        }
    }
    return SIM_NONE;
}

/* Keeps the old host from starting its VMs if it is off, and orders `to` to adopt the VM. */
static void begin(struct timeline_item *item, uint32_t vm, uint32_t host, uint32_t to)
{
    struct world *world = item->timeline->world;
    struct hold *hold = item->delivery.context = arena_alloc(&world->arena, sizeof *hold);
    *hold = (struct hold){.item = item,
                          .vm = vm,
                          .host = host,
                          /* A running host has already given up the VM (A2). */
                          .is_over = machine_is_on(world->nodes[host].machine)};
    if (!hold->is_over) { /* The host must boot without starting its VMs (A1). */
        world->nodes[host].holds++;
        world_note_home(world, vm, host);
        machine_watch(world->nodes[host].machine, on_host, hold);
    }
    order_run_with(item, to, adopt, &world->known[vm].limits, sizeof world->known[vm].limits);
}

void dead_host_take_vm(struct timeline_item *item, uint32_t vm, uint32_t to)
{
    struct world *world = item->timeline->world;
    const struct vm_view there = world_see_vm(world, to, vm);
    uint32_t host = there.is_given ? there.target : world_home_of_vm(world, vm);
    const struct machine *machine = world->nodes[host].machine;
    const struct vm_view before = world_see_vm(world, host, vm);
    uint32_t open_end = find_open_end(world, vm, to);
    bool has_no_host = machine_runs(machine) && before.lives_elsewhere && !there.is_given;
    if (!machine_is_on(world->nodes[to].machine)) {
        order_end(item, OUTCOME_REFUSED, REASON(NODE_DOWN, "%s is off"), world->nodes[to].name);
    } else if (has_rival(item, vm) || world->nodes[to].holds > 0) {
        order_end(item, OUTCOME_REFUSED,
                  REASON(BUSY, "an earlier `force-luns` has not been completed"));
    } else if (host == to && there.lives_here) {
        order_end(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "the VM is on that node"));
    } else if (open_end != SIM_NONE && (open_end != host || !before.lives_here)) {
        order_end(item, OUTCOME_REFUSED, REASON(WRONG_STATE, "%s has an open migration of the VM"),
                  world->nodes[open_end].name);
    } else if (machine_is_on(machine) && !has_no_host) {
        order_end(
            item, OUTCOME_REFUSED,
            REASON(WRONG_STATE, "%s still has power, and may run the VM; switch it off first"),
            world->nodes[host].name);
    } else {
        begin(item, vm, host, to);
    }
}
