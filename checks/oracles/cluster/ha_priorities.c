/* checks/oracles/cluster/ha_priorities.c - compares the places of HA resources with their rules. */
#include "checks/oracles/cluster/ha_priorities.h"

#include "checks/oracles/trackers/clusters.h"
#include "checks/oracles/trackers/instances.h"
#include "checks/oracles/trackers/settling.h"
#include "cluster/groups/groups_records.h"
#include "language/hosts/scenario_machines.h"
#include "language/rules/ha_rules.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#define FAILBACK_ROUNDS   8 /* A VM rests for six rounds after a migration that has failed. */
#define VM_OVERHEAD_BYTES (INT64_C(4) << 20) /* for large pages and page tables */
#define SPARE_DIVISOR     8                  /* Memory is ample if this part of it stays free. */
#define RECONNECT_NS      (60 * SIM_S)       /* for a node to find its storage again */

struct resource {
    sim_time ran_at, gone_at; /* When an instance last began to run, and last ended. */
    bool has_set_out;         /* The cluster has begun a move since `ran_at`. */
};

struct ha_priorities {
    struct oracle_run *oracle;
    const bool *has_quorum;
    const sim_time *settled_since;
    sim_time moved_at; /* When a move last began or an instance ended. Moves may queue. */
    struct resource vms[];
};

struct ha_priorities *ha_priorities_new(struct oracle_run *oracle, const bool *has_quorum,
                                        const sim_time *settled_since)
{
    struct ha_priorities *ha =
        arena_alloc(oracle->arena, sizeof *ha + (oracle->scenario->vm_count * sizeof *ha->vms));
    ha->oracle = oracle;
    ha->has_quorum = has_quorum;
    ha->settled_since = settled_since;
    return ha;
}

/* ---- fit nodes ---- */

/* Returns whether the node has room for the VM, beside its own VMs and all that run nowhere. */
static bool has_ample_memory(const struct oracle_run *oracle, uint32_t vm, uint32_t node)
{
    const struct scenario *scenario = oracle->scenario;
    int64_t free_bytes =
        scenario->nodes[node].memory_bytes - scenario_node_reserve(&scenario->nodes[node]);
    for (uint32_t other = 0; other < scenario->vm_count; other++) {
        const struct vm_instances *instances = instances_of(oracle, other);
        if (other == vm || instances->count != 1 || instances->items[0].node == node) {
            free_bytes -=
                scenario->vms[other].memory_bytes + (VM_OVERHEAD_BYTES / scenario->divisor);
        }
    }
    return free_bytes >= scenario->nodes[node].memory_bytes / SPARE_DIVISOR;
}

/* Returns a fit node that the VM prefers to `node`, other than `except`, or SIM_NONE. */
static uint32_t better_node(const struct ha_priorities *ha, uint32_t vm, uint32_t node,
                            uint32_t except)
{
    const struct oracle_run *oracle = ha->oracle;
    const struct scenario *scenario = oracle->scenario;
    const struct scenario_vm *own = &scenario->vms[vm];
    const struct scenario_parts *nodes = &scenario->clusters[own->cluster].nodes;
    for (uint32_t i = 0; i < nodes->count; i++) {
        const uint32_t other = nodes->items[i].index;
        if (ha_rules_priority(own, other) > ha_rules_priority(own, node) && other != except &&
            ha->has_quorum[other] && !settling_is_stopped(oracle, nodes->items[i]) &&
            !clusters_is_paused(oracle, other) && !clusters_are_forced_apart(oracle, node, other) &&
            scenario->nodes[other].cpu == scenario->nodes[node].cpu &&
            group_rules_obstacle(scenario, vm, other) == OBSTACLE_NONE &&
            has_ample_memory(oracle, vm, other)) {
            return other;
        }
    }
    return SIM_NONE;
}

/* Returns whether the VM is an HA resource that no other VM draws or drives away. */
static bool is_independent(const struct scenario_vm *vm)
{
    return vm->ha.rank > 0 && !vm->ha.has_partner && !vm->ha.has_rival;
}

/* ---- records ---- */

void ha_priorities_take_runs(struct ha_priorities *ha, const struct record *record)
{
    const struct instance *instance = instance_of(ha->oracle, record);
    if (instance == NULL) {
        return;
    }

    const struct scenario_vm *vm = &ha->oracle->scenario->vms[instance->vm];
    ha->vms[instance->vm].ran_at = record->time;
    ha->vms[instance->vm].has_set_out = false;
    if (vm->ha.node_rule != NULL && instance->node != vm->node) {
        oracle_check(ha->oracle, record->time, ha_rules_allow(vm, instance->node),
                     "%s runs on %s, which its strict rule excludes", vm->name,
                     oracle_node_name(ha->oracle, instance->node));
    }
}

void ha_priorities_take_gone(struct ha_priorities *ha, const struct record *record)
{
    const struct instance *instance = instance_of(ha->oracle, record);
    if (instance != NULL) {
        ha->vms[instance->vm].gone_at = ha->moved_at = record->time;
    }
}

/* A VM that was lost during a move goes to the other end of that, so it is not judged. Nor is a
 * choice that was made before the cluster could know of the last change. */
void ha_priorities_take_owned(struct ha_priorities *ha, const struct record *record)
{
    struct oracle_run *oracle = ha->oracle;
    const struct group_owned_fields *fields = record_fields(record);
    const struct scenario_vm *vm = &oracle->scenario->vms[fields->vm];
    const struct resource *resource = &ha->vms[fields->vm];
    const struct settling *settling = settling_of(oracle);
    if (!is_independent(vm) || vm->ha.node_rule == NULL || fields->reason != REASON_OWNER_LOST ||
        fields->from < 0 || fields->online == 0) {
        return;
    }

    const struct scenario_cluster *cluster = &oracle->scenario->clusters[vm->cluster];
    const sim_time notice_ns =
        (2 * cluster_lease_ns(cluster)) + (oracle->scenario->san_count > 0 ? RECONNECT_NS : 0);
    const uint32_t node = oracle_index(oracle, record->origin, SCENARIO_NODE);
    const uint32_t lost = cluster->nodes.items[fields->from].index;
    if (node == lost || resource->has_set_out || settling->orders > 0 || settling->faults > 0 ||
        settling->ordered_at + notice_ns > resource->gone_at || !ha->has_quorum[node] ||
        max_i64(*ha->settled_since, settling->disturbed_at) + notice_ns > record->time) {
        return;
    }

    const uint32_t better = better_node(ha, (uint32_t)fields->vm, node, lost);
    if (!oracle_passes(oracle, better == SIM_NONE)) {
        oracle_check(oracle, record->time, false,
                     "%s was recovered on %s, although %s has a higher priority", vm->name,
                     oracle_node_name(oracle, node), oracle_node_name(oracle, better));
    }
}

void ha_priorities_take_move(struct ha_priorities *ha, const struct record *record)
{
    struct oracle_run *oracle = ha->oracle;
    const struct group_moves_fields *fields = record_fields(record);
    const struct scenario_vm *vm = &oracle->scenario->vms[fields->vm];
    const uint32_t from = oracle_index(oracle, record->origin, SCENARIO_NODE);
    const bool returns =
        fields->reason == REASON_NODE_RETURNED && !clusters_is_paused(oracle, from);
    ha->vms[fields->vm].has_set_out = true;
    ha->moved_at = record->time;
    if (!is_independent(vm) || !ha_rules_allow(vm, from) ||
        (fields->reason != REASON_HA_RULE && !returns)) {
        return;
    }

    const uint32_t to = oracle->scenario->clusters[vm->cluster].nodes.items[fields->to].index;
    const int32_t gain = ha_rules_priority(vm, to) - ha_rules_priority(vm, from);
    oracle_check(oracle, record->time, vm->ha.fails_back && gain >= (returns ? 0 : 1),
                 "the cluster moves %s from %s to %s, although %s", vm->name,
                 oracle_node_name(oracle, from), oracle_node_name(oracle, to),
                 vm->ha.fails_back ? "no rule prefers that node" : "it has no failback");
}

/* ---- failback (A3) ---- */

/* Returns whether a move that the cluster has begun may still be under way. */
static bool may_be_moving(const struct ha_priorities *ha)
{
    for (uint32_t vm = 0; vm < ha->oracle->scenario->vm_count; vm++) {
        if (instances_of(ha->oracle, vm)->count > 1 ||
            (ha->vms[vm].has_set_out && ha->oracle->scenario->vms[vm].replica.site_count > 0)) {
            return true;
        }
    }
    return false;
}

/* Returns by when the VM has to set out for `*better`, or SIM_NEVER if it need not. */
static sim_time failback_deadline(const struct ha_priorities *ha, uint32_t vm, uint32_t *better)
{
    const struct scenario *scenario = ha->oracle->scenario;
    const struct scenario_vm *own = &scenario->vms[vm];
    if (own->ha.node_rule == NULL || !is_independent(own) || !own->ha.fails_back ||
        own->migration != SCENARIO_MIGRATES_LIVE) {
        return SIM_NEVER;
    }

    const struct settling *settling = settling_of(ha->oracle);
    const struct vm_instances *instances = instances_of(ha->oracle, vm);
    if (instances->count != 1 || !instances->items[0].running ||
        !ha->has_quorum[instances->items[0].node] || !settling_has_healed(settling) ||
        settling->orders > 0 || settling->is_over) {
        return SIM_NEVER;
    }
    *better = better_node(ha, vm, instances->items[0].node, SIM_NONE);
    if (*better == SIM_NONE || may_be_moving(ha)) {
        return SIM_NEVER;
    }

    const sim_time since = max_i64(max_i64(*ha->settled_since, settling->disturbed_at),
                                   max_i64(ha->moved_at, ha->vms[vm].ran_at));
    return since + settling_timeout(scenario) +
           (FAILBACK_ROUNDS * scenario->clusters[own->cluster].ha.round_ns);
}

void ha_priorities_judge(struct ha_priorities *ha, uint32_t vm, sim_time now)
{
    uint32_t better = SIM_NONE;
    const sim_time due = failback_deadline(ha, vm, &better);
    if (due < now) {
        oracle_check(ha->oracle, due, false,
                     "%s does not fail back to %s, which has a higher priority",
                     oracle_vm_name(ha->oracle, vm), oracle_node_name(ha->oracle, better));
    }
}

bool ha_priorities_waits(const struct ha_priorities *ha, uint32_t vm, sim_time now)
{
    uint32_t better = SIM_NONE;
    return settling_is_pending(failback_deadline(ha, vm, &better), now);
}
