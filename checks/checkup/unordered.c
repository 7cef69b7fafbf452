/* checks/checkup/unordered.c - the changes that no order makes: the initial state, the side
 * effects of faults, and what a cluster may decide by itself. */
#include "checks/checkup/ordered.h"

#include "checks/checkup/requirements.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_item.h"
#include "checks/oracles/trackers/settling.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_layout.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/fault_table.h"
#include "language/timeline/item.h"
#include "sim/basics.h"

#define BEFORE_THE_RUN (-1)

static void add_span(struct ordered *ordered, struct subject subject, struct transition to,
                     sim_time from, sim_time until)
{
    ordered_add(ordered, (struct change){subject, to, from, until, .item = SIM_NONE});
}

/* Adds a change at one instant, unless that is JUDGE_NOT_YET. */
static void add_instant(struct ordered *ordered, struct subject subject, struct transition to,
                        sim_time at)
{
    if (at != JUDGE_NOT_YET) {
        add_span(ordered, subject, to, at, at);
    }
}

/* ---- the initial state ---- */

static void begins_as(struct ordered *ordered, struct subject subject, int64_t value)
{
    if (value != QUANTITY_ABSENT) {
        add_span(ordered, subject, BECOMES(value), BEFORE_THE_RUN, BEFORE_THE_RUN);
    }
}

static void add_initial_vm(struct ordered *ordered, const struct scenario_vm *vm, uint32_t index)
{
    const bool runs = vm->running && !vm->awaits_import;
    begins_as(ordered, (struct subject){ASPECT_POWER, index, 0}, runs ? POWER_IS_ON : POWER_IS_OFF);
    begins_as(ordered, (struct subject){ASPECT_VM_PAUSED, index, 0}, 0);
    if (runs || vm->cluster == SIM_NONE) {
        begins_as(ordered, (struct subject){ASPECT_HOST, index, 0}, vm->node);
    }
    for (enum memory_limit i = 0; i < MEMORY_LIMITS && vm->dynamic.source != NULL; i++) {
        begins_as(ordered, (struct subject){ASPECT_MEMORY_LIMIT, index, i},
                  effects_limit_value(&vm->dynamic, i));
    }
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        begins_as(ordered, (struct subject){ASPECT_DISK_ATTACHED, index, i}, vm->disks[i].attached);
        begins_as(ordered, (struct subject){ASPECT_DISK_PLACE, index, i},
                  effects_part_value(vm->disks[i].on));
    }
    if (vm->layout != NULL) {
        begins_as(ordered, (struct subject){ASPECT_CONTROLLERS, index, 0},
                  scenario_scsi_controllers(vm));
    }
    if (vm->folder.name != NULL && vm->from.source == NULL) {
        begins_as(ordered, (struct subject){ASPECT_SNAPSHOT, index, EACH_INDEX}, 0);
    }
    if (vm->replica.site_count > 0) {
        if (!scenario_state_is_stopped(vm->replica.state)) {
            begins_as(ordered, (struct subject){ASPECT_REPLICA_PAUSED, index, AT_SENDER}, 0);
        }
        begins_as(ordered, (struct subject){ASPECT_REPLICA_PAUSED, index, AT_RECEIVER}, 0);
    }
}

static void add_initial_cluster(struct ordered *ordered, const struct scenario *scenario,
                                const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        const uint32_t node = cluster->nodes.items[i].index;
        begins_as(ordered, (struct subject){ASPECT_NODE_PAUSED, node, 0},
                  scenario->nodes[node].state == SCENARIO_NODE_PAUSED);
        begins_as(ordered, (struct subject){ASPECT_NODE_EVICTED, node, 0},
                  scenario_lists_node(&cluster->joins_later, node));
    }
    for (uint32_t i = 0; i < cluster->volume_count; i++) {
        begins_as(ordered, (struct subject){ASPECT_REDIRECTED, cluster->first_volume + i, 0}, 0);
        begins_as(ordered, (struct subject){ASPECT_MAINTENANCE, cluster->first_volume + i, 0}, 0);
    }
    const struct pool_layout *pool = cluster->pool.layout;
    for (uint32_t i = 0; pool != NULL && i < pool->drive_count; i++) {
        const uint32_t drive = scenario_find(scenario, pool->drives[i].name).index;
        begins_as(ordered, (struct subject){ASPECT_DRIVE_MAINTENANCE, drive, 0}, 0);
        if (pool->drives[i].joins != POOL_WITH_NODE) {
            begins_as(ordered, (struct subject){ASPECT_DRIVE_ADDED, drive, 0},
                      pool->drives[i].joins == POOL_FROM_START);
        }
    }
}

/* ---- faults ---- */

/* A fault or an order, from its start until the world has had time to settle after it. */
struct disturbance {
    struct ordered *ordered;
    const struct situation *situation;
    sim_time from, until;
};

static struct disturbance disturbance_of(struct ordered *ordered, const struct situation *s,
                                         uint32_t number)
{
    const struct scenario_item *item = &s->scenario->timeline[number];
    const struct judge_item *observed = judge_item(s->judge, number);
    sim_time after_ns = settling_timeout(s->scenario) +
                        (item->kind == SCENARIO_FAULT ? settling_time_after_fault(item) : 0);
    return (struct disturbance){ordered, s, observed->started_at,
                                observed->ended_at != SIM_NEVER ? observed->ended_at + after_ns
                                                                : SIM_NEVER};
}

/* Adds what a fault of power may do to a machine. Its end switches the machine on, and nothing
 * restarts a VM outside of clusters. */
static void add_power_fault(void *context, struct scenario_part part)
{
    const struct disturbance *fault = context;
    if (part.kind == SCENARIO_NODE) {
        add_span(fault->ordered, (struct subject){ASPECT_NODE_ON, part.index, 0}, IS_OPEN,
                 fault->from, fault->until);
    } else if (part.kind == SCENARIO_VM) {
        bool is_lone = fault->situation->vms[part.index].at_site->cluster == SIM_NONE;
        add_span(fault->ordered, (struct subject){ASPECT_POWER, part.index, 0},
                 is_lone ? IS_OPEN : MAY_BECOME(POWER_IS_ON), fault->from, fault->until);
    }
}

/* Lets each VM outside of clusters stay off that has ended after a memory error. */
static void add_memory_error(const struct disturbance *d)
{
    const struct situation *s = d->situation;
    for (uint32_t i = 0; i < s->scenario->vm_count; i++) {
        const sim_time gone_at = s->health->vms[i].gone_at;
        if (s->vms[i].at_site->cluster == SIM_NONE && gone_at >= d->from && gone_at <= d->until) {
            add_instant(d->ordered, (struct subject){ASPECT_POWER, i, 0}, MAY_BECOME(POWER_IS_OFF),
                        gone_at);
        }
    }
}

/* Returns whether the item may keep a host from starting a VM. The loss of a node's power does
 * not, because the node tries again at its next boot. */
static bool may_hinder_start(const struct scenario_item *item)
{
    if (item->kind == SCENARIO_FAULT) {
        return !fault_is(&item->action.fault, FAULT_OF_POWER) ||
               item->action.fault.machine.kind != SCENARIO_NODE;
    }
    if (item->kind == SCENARIO_POWER) {
        return item->action.power.machine.kind != SCENARIO_NODE &&
               item->action.power.machine.kind != SCENARIO_VM;
    }
    return item->kind == SCENARIO_UNBIND || item->kind == SCENARIO_REMOVE_VIRTUAL_NETWORK;
}

/* Lets each VM with `starts-with-node` stay off whose host has booted during the disturbance. A
 * host tries only once in a boot. */
static void add_hindered_starts(const struct disturbance *d)
{
    const struct situation *s = d->situation;
    for (uint32_t i = 0; i < s->scenario->vm_count; i++) {
        const sim_time lost_at = s->health->vms[i].lost_host_at;
        const sim_time booted_at = s->health->booted_at[s->vms[i].node];
        if (s->vms[i].at_site->cluster == SIM_NONE && d->until >= lost_at &&
            d->from <= max_i64(lost_at, booted_at) + settling_timeout(s->scenario)) {
            add_instant(d->ordered, (struct subject){ASPECT_POWER, i, 0}, MAY_BECOME(POWER_IS_OFF),
                        lost_at);
        }
    }
}

/* Adds the side effects of the timeline's items. A cluster balances its volumes whenever a node or
 * a path comes or goes, which any fault and any order without a VM or a volume may cause. */
static void add_side_effects(struct ordered *ordered, const struct situation *s)
{
    sim_time balances_until = s->health->returned_at + settling_timeout(s->scenario);
    for (uint32_t i = 0; i < s->scenario->item_count; i = scenario_next_listed(s->scenario, i)) {
        const struct scenario_item *item = &s->scenario->timeline[i];
        const bool is_fault = item->kind == SCENARIO_FAULT;
        if (judge_action_start(s->judge, i) == SIM_NEVER || (!is_fault && !item_is_order(item))) {
            continue;
        }
        struct disturbance d = disturbance_of(ordered, s, i);
        if (is_fault && fault_is(&item->action.fault, FAULT_OF_POWER)) {
            fault_each_part(&item->action.fault, FAULT_ROLE_TARGET, add_power_fault, &d);
        }
        if (is_fault && item->action.fault.value[FAULT_MEMORY_ERROR] != QUANTITY_ABSENT) {
            add_memory_error(&d);
        }
        if (may_hinder_start(item)) {
            if (!action_has(item, ACTION_SWITCHES_POWER) && !is_fault) {
                d.until = SIM_NEVER;
            }
            add_hindered_starts(&d);
        }
        if (is_fault || (item_named_vm(item) == SIM_NONE && !item_has_key(item, "volume"))) {
            balances_until = max_i64(balances_until, d.until);
        }
    }
    for (uint32_t i = 0; i < s->scenario->volume_count; i++) {
        add_span(ordered, (struct subject){ASPECT_COORDINATOR, i, 0}, IS_OPEN, 0, balances_until);
    }
}

/* ---- what hosts and clusters decide ---- */

/* Returns whether a volume of the VM has settings that turn its VMs off without restarting them. */
static bool may_be_left_off_by_volume(const struct situation *s, uint32_t vm)
{
    const struct scenario_vm_disk *disk;
    for (uint32_t cursor = 0; (disk = situation_next_disk(s, vm, &cursor)) != NULL;) {
        const struct scenario_volume *volume =
            disk->on.kind == SCENARIO_VOLUME ? s->scenario->volumes[disk->on.index] : NULL;
        if (volume != NULL && (volume->after_limit == SCENARIO_STAYS_OFF ||
                               volume->maintenance == SCENARIO_MAINTENANCE_STOPS)) {
            return true;
        }
    }
    return false;
}

/* Returns whether the VM's settings let its cluster leave it off now. A retry is awaited only if
 * it comes well within the time limit. */
static bool may_cluster_leave_off(const struct situation *s, uint32_t vm)
{
    const struct scenario_failover *rules = &s->vms[vm].at_site->failover;
    const struct judge_vm_health *health = &s->health->vms[vm];
    bool is_retried = rules->retry_ns > 0 && rules->retry_ns < REQUIREMENTS_BASE_LIMIT_NS / 2;

    /* The owner retries, and the HA manager gives a VM in the state `error` no other owner. */
    const uint32_t owner = judge_group_owner(s->judge, vm);
    if (s->vms[vm].at_site->ha.rank > 0 && owner != SIM_NONE && !situation_is_member(s, owner)) {
        is_retried = false;
    }
    return rules->priority == PRIORITY_NO_AUTO_START || (health->has_failed && !is_retried) ||
           (health->is_left_off && may_be_left_off_by_volume(s, vm));
}

/* Returns when a VM outside of clusters was last left off for a reason other than an order. */
static sim_time left_off_by_host_at(const struct situation *s, uint32_t vm)
{
    const struct scenario_vm *config = s->vms[vm].at_site;
    const struct judge_vm_health *health = &s->health->vms[vm];
    /* A PC may stop itself, and nothing is demanded of a VM that has a skip reason. */
    if (config->guest.machine == SCENARIO_PC || s->vms[vm].skip_reason != SKIP_NONE) {
        return s->now;
    }
    return max_i64(max_i64(health->start_refused_at, health->lost_pages_at),
                   config->starts_with_node ? JUDGE_NOT_YET : health->lost_host_at);
}

/* Lets a VM with `always-starts` be on since the last boot of each node, where it may have lived. */
static void add_starts_with_nodes(struct ordered *ordered, const struct situation *s, uint32_t vm)
{
    const struct scenario_vm *config = s->vms[vm].at_site;
    for (uint32_t node = 0; node < s->scenario->node_count; node++) {
        if (config->starts_with_node && config->always_starts && s->health->booted_at[node] > 0) {
            add_instant(ordered, (struct subject){ASPECT_POWER, vm, 0}, MAY_BECOME(POWER_IS_ON),
                        s->health->booted_at[node]);
        }
    }
}

static void add_decisions(struct ordered *ordered, const struct situation *s, uint32_t vm)
{
    const struct subject power = {ASPECT_POWER, vm, 0}, host = {ASPECT_HOST, vm, 0};
    const struct judge_vm_health *health = &s->health->vms[vm];
    if (s->vms[vm].at_site->cluster == SIM_NONE) {
        add_instant(ordered, power, MAY_BECOME(POWER_IS_OFF), left_off_by_host_at(s, vm));
        add_starts_with_nodes(ordered, s, vm);
        /* A guest without HA may lie on Ceph, whose volume treats it like the cluster's own VMs. */
        if (may_be_left_off_by_volume(s, vm)) {
            add_instant(ordered, power, MAY_BECOME(POWER_IS_OFF), health->gone_at);
        }
    } else {
        add_instant(ordered, power, MAY_BECOME(POWER_IS_OFF),
                    may_cluster_leave_off(s, vm) ? s->now : JUDGE_NOT_YET);
        add_instant(ordered, host, IS_OPEN, health->placed_at);
    }
    /* A pause ends with its instance. A VM whose storage was full may wait for an administrator. */
    const struct subject paused = {ASPECT_VM_PAUSED, vm, 0};
    add_instant(ordered, paused, MAY_BECOME(0), health->gone_at);
    /* The paused instance may still exist on a hung node when the VM restarts elsewhere. */
    for (const struct outage *each = judge_outages(s->judge); each != NULL; each = each->next) {
        if (each->vm == vm && each->restarted && each->ended != SIM_NEVER) {
            add_instant(ordered, paused, MAY_BECOME(0), each->ended);
        }
    }
    add_instant(ordered, paused, MAY_BECOME(1), health->lacked_room ? s->now : JUDGE_NOT_YET);
}

void unordered_add_changes(struct ordered *ordered, const struct situation *s)
{
    const struct scenario *scenario = s->scenario;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        add_initial_vm(ordered, &scenario->vms[i], i);
        add_decisions(ordered, s, i);
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        add_initial_cluster(ordered, scenario, &scenario->clusters[i]);
    }
    for (const struct own_move *move = judge_own_moves(s->judge); move != NULL; move = move->next) {
        if (move->request != 0) {
            add_span(ordered, (struct subject){ASPECT_HOST, move->vm, 0}, MAY_BECOME(move->to),
                     move->began, move->completed ? move->ended : SIM_NEVER);
        }
    }
    add_side_effects(ordered, s);
}
