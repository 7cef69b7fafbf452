/* testbed/run/orders/drain_plan.c - lists the VMs, finds targets, and writes the orders. */
#include "testbed/run/orders/drain_plan.h"

#include "base/report_text.h"
#include "language/hosts/scenario_clusters.h"
#include "language/rules/ha_rules.h"
#include "language/rules/proxmox_rules.h"
#include "language/rules/storage_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/procedure.h"
#include "language/vms/scenario_vms.h"
#include "rt/reason.h"
#include "sim/basics.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/services/stand_in.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/storage/world_replicas.h"

#include <stdlib.h>

struct move {
    /* `source` and `target` are nodes; `target` is SIM_NONE if the VM stays or its cluster
     * chooses. */
    uint32_t vm, source, target;
    bool is_group;
};

struct drain {
    struct world *world;
    struct timeline_item *item;
    const struct scenario_drain *order;
    const struct scenario_cluster *cluster; /* The drained node's cluster, or NULL. */
    bool follows_windows; /* Only the cluster's roles move, and no backup is awaited. */
    struct drain_plan *plan;
    struct move *moves;
    uint32_t count;
    uint32_t *lun_groups; /* The LUN group of each VM (D4). */
};

/* ---- the VMs and their targets ---- */

static const struct scenario *scenario_of(const struct drain *drain)
{
    return drain->world->scenario;
}

struct assignment {
    uint32_t vm;
    uint64_t bytes;
};

static void look_at_assignment(struct world_machine *node, void *data)
{
    struct assignment *assignment = data;
    struct vm_instance *instance =
        vm_world_current(&node->world->vms, &node->world->vm_specs[assignment->vm]);
    if (instance != NULL) {
        assignment->bytes = admission_assigned_pages(instance) * PAGE_BYTES;
    }
}

/* Returns the bytes of memory now assigned to the VM, or its startup memory if it has no
 * instance. */
static uint64_t size_of(struct world *world, uint32_t vm)
{
    struct assignment assignment = {vm, (uint64_t)world->scenario->vms[vm].startup_bytes};
    uint32_t node = world_node_of_vm(world, vm);
    if (node != SIM_NONE) {
        (void)world_ask(world, node, look_at_assignment, &assignment, sizeof assignment);
    }
    return assignment.bytes;
}

static void look_at_room(struct world_machine *node, void *bytes)
{
    *(uint64_t *)bytes = admission_room_pages(&node->vm_host) * PAGE_BYTES;
}

/* Returns the memory that the VM needs on a target: its size rounded up to the host's allocation
 * grain, plus one grain for its tables. */
static uint64_t need_of(const struct drain *drain, uint32_t vm)
{
    uint64_t bytes = size_of(drain->world, vm);
    uint64_t grain = host_memory_grain(drain->world->nodes[0].memory) * PAGE_BYTES;
    return (bytes + grain - 1) / grain * grain + grain;
}

/* Returns whether any repetition of the drain that this return undoes has moved the VM. */
static bool was_moved(const struct drain *drain, uint32_t vm)
{
    const struct scenario_item *undone = &scenario_of(drain)->timeline[drain->order->undoes];
    bool moved = false;
    for (uint32_t i = 0; i < undone->repetitions; i++) {
        uint32_t item = undone[i].action.drain.first_move + vm;
        moved = moved || judge_migration(drain->item->timeline->judge, item)->completed ||
                judge_migration(drain->item->timeline->judge, item)->made_good;
    }
    return moved;
}

/* Returns whether the VM has gone down with its member, which the cluster may still regard as
 * its owner for minutes. */
static bool is_lost(struct world *world, uint32_t vm)
{
    uint32_t home = world_home_of_vm(world, vm);
    uint32_t contact = world_groups_contact(world, home);
    return world_node_of_vm(world, vm) == SIM_NONE && !world_has_quorum(world, home) &&
           contact != SIM_NONE && world_has_quorum(world, contact);
}

static bool is_at_other_site(const struct drain *drain, uint32_t vm)
{
    return !scenario_has_job(scenario_of(drain), vm) &&
           scenario_vm_on(scenario_of(drain), vm, drain->order->node) !=
               world_vm_at_primary(drain->world, vm);
}

/* Returns whether the VM belongs in the plan. A return lists a cluster's VMs wherever they are,
 * because the cluster knows their location when it takes the order. */
static bool is_to_move(const struct drain *drain, uint32_t vm)
{
    uint32_t node = world_node_of_vm(drain->world, vm);
    bool is_group = world_is_group(drain->world, drain->order->node, vm);
    if (drain->follows_windows && !is_group) {
        return false;
    }
    if (drain->order->undoes == SIM_NONE) { /* A hand-over in progress may still fail. */
        return node == drain->order->node ||
               (is_group && node != SIM_NONE &&
                world_home_of_vm(drain->world, vm) == drain->order->node);
    }
    return was_moved(drain, vm) &&
           (is_group ? !is_at_other_site(drain, vm) && !is_lost(drain->world, vm)
                     : node != SIM_NONE && node != drain->order->node);
}

bool drain_plan_goes_before(const struct scenario_vm *a, const struct scenario_vm *b)
{
    if (a->ha.rank != b->ha.rank) {
        return a->ha.rank < b->ha.rank;
    }
    return a->failover.priority != b->failover.priority
               ? a->failover.priority > b->failover.priority
               : a->startup_bytes > b->startup_bytes;
}

/* Collects the VMs to move, sorted as D1 describes. */
static void gather(struct drain *drain)
{
    const struct scenario *scenario = scenario_of(drain);
    drain->moves = checked_calloc(scenario->vm_count + 1, sizeof *drain->moves);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (!is_to_move(drain, vm)) {
            continue;
        }
        uint32_t at = drain->count++;
        while (at > 0 && drain_plan_goes_before(&scenario->vms[vm],
                                                &scenario->vms[drain->moves[at - 1].vm])) {
            drain->moves[at] = drain->moves[at - 1];
            at--;
        }
        drain->moves[at] =
            (struct move){.vm = vm,
                          .source = world_node_of_vm(drain->world, vm),
                          .target = SIM_NONE,
                          .is_group = world_is_group(drain->world, drain->order->node, vm)};
    }
}

/* Returns whether the VM cannot move to the node, and if so appends the reason to `why`. */
static bool refuses(const struct drain *drain, uint32_t node, uint32_t vm,
                    const uint64_t *free_bytes, struct report_text *why)
{
    const struct scenario *scenario = scenario_of(drain);
    const struct scenario_node *target = &scenario->nodes[node];
    char figure[REPORT_FIGURE_BYTES];
    const char *processor = world_refuses_vm(drain->world, vm, node);
    const struct scenario_vm_disk *disk = storage_out_of_reach(scenario, vm, node);
    bool takes_disks =
        scenario->timeline[drain->order->first_move + vm].action.migrate.storage != NULL;

    if (!world_runs_service(drain->world, node, &node_service_migration)) {
        report_add(why, "%s is off", target->name);
    } else if (!scenario_has_job(scenario, vm) &&
               scenario_vm_on(scenario, vm, node) != world_vm_at_primary(drain->world, vm)) {
        report_add(why, "%s keeps its replica", target->name);
    } else if (proxmox_rules_move_in_bulk(scenario, vm, drain->order->node) &&
               target->cluster != scenario->nodes[drain->order->node].cluster) {
        report_add(why, "%s is not in the cluster", target->name);
    } else if (!world_has_networks_of_vm(scenario, node, vm)) {
        report_add(why, "%s lacks one of its networks", target->name);
    } else if (takes_disks && target->disk_count == 0) {
        report_add(why, "%s has no disk", target->name);
    } else if (disk != NULL) {
        report_add(why, "%s does not reach %s", target->name,
                   scenario_place_of(scenario, disk).medium);
    } else if (processor != NULL) {
        report_add(why, "%s has %s (%s)", target->name, processor, scenario_cpu_word(target->cpu));
    } else if (!drain->world->nodes[node].frozen && free_bytes[node] < need_of(drain, vm)) {
        report_add(why, "%s has %s free", target->name,
                   report_size(free_bytes[node] * (uint64_t)scenario->divisor, figure));
    } else {
        return false;
    }
    return true;
}

void drain_plan_say_stays(struct timeline_item *item, struct drain_plan *plan, uint32_t vm,
                          const char *why)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    struct world *world = item->timeline->world;
    if (plan->stays[vm]) {
        return;
    }
    uint64_t bytes = size_of(world, vm);
    const struct drain_stays_fields fields = {
        .drain = (int64_t)item->number + 1,
        .memory = (int64_t)bytes,
    };
    const struct scenario_vm *own = &world->scenario->vms[vm];
    if (own->migration == SCENARIO_MIGRATES_NEVER) {
        report_add(&text, "%s cannot move while it is on (`migration: none`)", own->name);
    } else if (ha_rules_ignore(world->scenario, vm)) {
        report_add(&text, "%s is no HA resource; %s", own->name, reason_sentence(why));
    } else {
        report_add(&text, "%s needs %s; %s", own->name,
                   report_size(bytes * (uint64_t)world->scenario->divisor, figure),
                   reason_sentence(why));
    }
    if (plan->cause == CAUSE_NONE) {
        plan->cause = reason_cause(why) != CAUSE_NONE ? reason_cause(why) : CAUSE_NO_TARGET;
    }
    plan->stays[vm] = true;
    world_say(world, RUN_DRAIN_STAYS, world->action_origins[item->number], 0,
              record_values(&fields), text.bytes);
}

/* Returns whether two VMs are in the same LUN group (D4). */
static bool are_neighbours(const struct drain *drain, uint32_t vm, uint32_t other)
{
    return drain->lun_groups[vm] == drain->lun_groups[other];
}

/* Returns the first earlier move that must have the same target as `move` (D4), or NULL. */
static const struct move *leader_of(const struct drain *drain, const struct move *move)
{
    for (const struct move *m = drain->moves; m < move; m++) {
        if (!m->is_group && are_neighbours(drain, m->vm, move->vm)) {
            return m;
        }
    }
    return NULL;
}

/* Chooses the move's target and subtracts the VM from its free memory (D1), or records that the
 * VM stays (D2). */
static void choose(struct drain *drain, struct move *move, uint64_t *free_bytes)
{
    const struct move *leader = leader_of(drain, move);
    struct report_text why = {0};
    const struct scenario_indices *to = &drain->order->to;

    for (uint32_t node = 0; node < scenario_of(drain)->node_count; node++) {
        bool allowed = false;
        for (uint32_t i = 0; i < to->count; i++) {
            allowed = allowed || to->items[i] == node;
        }
        if (!allowed || (leader != NULL && leader->target != node)) {
            continue;
        }

        struct report_text no = {0};
        if (refuses(drain, node, move->vm, free_bytes, &no)) {
            report_add(&why, "%s%s", why.length > 0 ? ", " : "", no.bytes);
        } else if (move->target == SIM_NONE || free_bytes[node] > free_bytes[move->target]) {
            move->target = node;
        }
    }

    if (leader != NULL && leader->target == SIM_NONE) {
        report_add(&why, "%s, on the same LUN, stays", scenario_of(drain)->vms[leader->vm].name);
    }
    if (move->target == SIM_NONE) {
        drain_plan_say_stays(drain->item, drain->plan, move->vm, why.bytes);
        return;
    }

    /* A hung node has reported no free memory, so it is the last choice and has nothing to
     * subtract from. */
    if (!drain->world->nodes[move->target].frozen) {
        free_bytes[move->target] -= need_of(drain, move->vm);
    }
}

/* Returns whether the VM or another one of its LUN group cannot migrate, or the VM is one
 * that Proxmox VE does not manage and nobody migrates in bulk, and if so records that the VM stays. */
static bool stays_by_setting(const struct drain *drain, const struct move *move)
{
    if (ha_rules_govern(scenario_of(drain), drain->order->node) &&
        !proxmox_rules_move_in_bulk(scenario_of(drain), move->vm, drain->order->node)) {
        drain_plan_say_stays(drain->item, drain->plan, move->vm,
                             REASON(NO_TARGET, "maintenance moves only HA resources"));
        return true;
    }
    for (const struct move *m = drain->moves; m < drain->moves + drain->count; m++) {
        const struct scenario_vm *vm = &scenario_of(drain)->vms[m->vm];
        if (vm->migration == SCENARIO_MIGRATES_NEVER && are_neighbours(drain, m->vm, move->vm)) {
            drain_plan_say_stays(drain->item, drain->plan, move->vm,
                                 arena_print(&drain->world->arena,
                                             "%s has `migration: none`; switch it off first",
                                             vm->name));
            return true;
        }
    }
    return false;
}

/* Asks all nodes for their free memory, and chooses a target for each VM that the cluster does not
 * place itself. */
static void choose_all(struct drain *drain)
{
    uint32_t nodes = scenario_of(drain)->node_count;
    uint64_t *free_bytes = checked_calloc(nodes, sizeof *free_bytes);
    for (uint32_t i = 0; i < nodes; i++) {
        (void)world_ask(drain->world, i, look_at_room, &free_bytes[i], sizeof free_bytes[i]);
    }
    for (uint32_t i = 0; i < drain->count; i++) {
        if (!drain->moves[i].is_group && !stays_by_setting(drain, &drain->moves[i])) {
            choose(drain, &drain->moves[i], free_bytes);
        }
    }
    free(free_bytes);
}

/* ---- the orders ---- */

/* Adds an empty order with room for `moves` moves. It is for `node`, or for the cluster if
 * `node` is SIM_NONE. */
static struct given_order *add_order(struct drain *drain, uint32_t node, uint32_t moves)
{
    struct given_order *given = &drain->plan->orders[drain->plan->count++];
    *given = (struct given_order){
        .order = {.kind = drain->order->undoes == SIM_NONE ? ORDER_DRAIN : ORDER_RETURN,
                  .host = (uint16_t)drain->order->node,
                  .in_cluster = node == SIM_NONE,
                  .first_request = drain->order->first_move + 1,
                  .moves =
                      arena_alloc(&drain->world->arena, (moves + 1) * sizeof(struct order_move))},
        .node = node != SIM_NONE ? node : drain->order->node};
    return given;
}

static void add_move(const struct drain *drain, struct stored_order *order, const struct move *move)
{
    const struct scenario_item *item =
        &scenario_of(drain)->timeline[drain->order->first_move + move->vm];
    order->moves[order->move_count++] =
        (struct order_move){.vm = (uint16_t)move->vm,
                            .source = (uint16_t)move->source,
                            .target = (uint16_t)move->target,
                            .is_quick = item->kind == SCENARIO_QUICK_MIGRATE};
}

/* Returns a bit set of the members that the item does not allow as targets. */
static member_set excluded_members(const struct drain *drain)
{
    member_set excluded = MEMBER_SET_ALL;
    for (uint32_t i = 0; i < drain->order->to.count; i++) {
        uint32_t member = scenario_member_of(drain->cluster, drain->order->to.items[i]);
        excluded &= member != SIM_NONE ? ~member_set_of(member) : MEMBER_SET_ALL;
    }
    return excluded;
}

/* Builds the cluster's order with the moves of its VMs, and the memory promised on its members to
 * VMs that already have a target. VMs beyond ORDER_MOVES_MAX are recorded as staying. */
static void write_for_cluster(struct drain *drain)
{
    struct given_order *given = add_order(drain, SIM_NONE, drain->count);
    given->order.excluded = excluded_members(drain);
    given->order.moves_the_rest = true;
    given->order.follows_windows = drain->follows_windows;
    for (const struct move *move = drain->moves; move < drain->moves + drain->count; move++) {
        uint32_t member =
            move->target != SIM_NONE ? scenario_member_of(drain->cluster, move->target) : SIM_NONE;
        if (member != SIM_NONE) {
            given->terms.promised_pages[member] += (int64_t)(need_of(drain, move->vm) / PAGE_BYTES);
        } else if (move->is_group && given->order.move_count < ORDER_MOVES_MAX) {
            add_move(drain, &given->order, move);
        } else if (move->is_group) {
            drain_plan_say_stays(drain->item, drain->plan, move->vm,
                                 REASON(LIMIT, "one order of a cluster moves at most 3,000 VMs"));
        }
    }
}

/* Adds one order with all moves that have the same source as `first`, and clears their targets
 * to mark them as done. */
static void write_for_host(struct drain *drain, struct move *first)
{
    const struct move *end = drain->moves + drain->count;
    uint32_t count = 0;
    for (const struct move *move = first; move < end; move++) {
        count += move->source == first->source;
    }
    struct given_order *given = add_order(drain, first->source, count);
    for (struct move *move = first; move < end; move++) {
        if (move->source == given->node && move->target != SIM_NONE) {
            add_move(drain, &given->order, move);
            move->target = SIM_NONE;
        }
    }
}

/* Divides the limit on simultaneous migrations among the orders (D5). An order without moves
 * gets no share. */
static void divide_limit(const struct drain *drain)
{
    struct drain_plan *plan = drain->plan;
    uint32_t idle = plan->count > 0 && plan->orders[0].order.move_count == 0;
    uint32_t busy = plan->count - idle;
    uint32_t limit =
        drain->order->parallel != QUANTITY_ABSENT ? (uint32_t)drain->order->parallel : 0;
    uint32_t at_host =
        (uint32_t)scenario_of(drain)->nodes[drain->order->node].migration.max_at_once;
    if (busy > 1 && drain->order->method != SCENARIO_QUICK && at_host > 0 &&
        (limit == 0 || at_host < limit)) {
        limit = at_host;
    }
    plan->at_once = limit > 0 ? limit : plan->count;
    for (uint32_t i = 0; i < busy && limit > 0; i++) {
        plan->orders[idle + i].order.parallel =
            limit > busy ? (limit / busy) + (i < limit % busy) : 1;
    }
}

struct drain_plan *drain_plan_make(struct timeline_item *item)
{
    struct world *world = item->timeline->world;
    const struct scenario *scenario = world->scenario;
    const struct scenario_drain *order = &timeline_scenario_item(item)->action.drain;
    uint32_t cluster = scenario->nodes[order->node].cluster;
    struct drain_plan *plan = arena_alloc(&world->arena, sizeof *plan);
    struct drain drain = {.world = world,
                          .item = item,
                          .order = order,
                          .cluster = cluster != SIM_NONE ? &scenario->clusters[cluster] : NULL,
                          .follows_windows =
                              procedure_is_of_windows(scenario, timeline_scenario_item(item)),
                          .plan = plan,
                          .lun_groups = storage_companies(scenario)};

    gather(&drain);
    uint32_t hosts = drain.count < scenario->node_count ? drain.count : scenario->node_count;
    plan->orders = arena_alloc(&world->arena, (hosts + 1) * sizeof *plan->orders);
    plan->stays = arena_alloc(&world->arena, scenario->vm_count + 1);

    choose_all(&drain);
    if (drain.cluster != NULL) {
        write_for_cluster(&drain);
    }
    for (uint32_t i = 0; i < drain.count; i++) {
        if (drain.moves[i].target != SIM_NONE) {
            write_for_host(&drain, &drain.moves[i]);
        }
    }
    divide_limit(&drain);

    free(drain.moves);
    free(drain.lun_groups);
    return plan;
}
