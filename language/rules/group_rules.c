/* language/rules/group_rules.c - checks owners, start order and bundles of clustered VMs. */
#include "base/follow_on_errors.h"
#include "language/hosts/scenario_clusters.h"
#include "language/loader.h"
#include "language/rules/cpu_rules.h"
#include "language/rules/ha_rules.h"
#include "language/rules/proxmox_rules.h"
#include "language/rules/start_rules.h"
#include "language/rules/storage_rules.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* Returns the position of `item` in the list, or the list's count if the item is missing. */
static uint32_t position_in(const struct scenario_indices *list, uint32_t item)
{
    uint32_t at = 0;
    while (at < list->count && list->items[at] != item) {
        at++;
    }
    return at;
}

static bool is_possible(const struct scenario_vm *vm, uint32_t node)
{
    const struct scenario_indices *possible = &vm->failover.possible;
    /* That error has been reported. */
    bool misspelt = position_in(possible, SIM_NONE) < possible->count;
    return possible->count == 0 || misspelt || position_in(possible, node) < possible->count;
}

enum obstacle group_rules_obstacle(const struct scenario *scenario, uint32_t vm, uint32_t node)
{
    const struct scenario_vm *own = scenario_site_vm(scenario, vm);
    const struct scenario_node *host = &scenario->nodes[node];
    if (!is_possible(own, node) || !ha_rules_allow(own, node)) {
        return OBSTACLE_NOT_POSSIBLE;
    }
    for (uint32_t i = 0; i < own->nics.count; i++) {
        if (position_in(&host->nics, own->nics.items[i]) == host->nics.count) {
            return OBSTACLE_NETWORK;
        }
    }
    if (storage_out_of_reach(scenario, vm, node) != NULL ||
        !start_rules_reaches_cds(scenario, own, node)) {
        return OBSTACLE_STORAGE;
    }
    /* The HA manager of Proxmox VE knows nothing of devices, and so tries such a node. */
    if (!start_rules_has_devices(own, node) && !ha_rules_govern(scenario, node)) {
        return OBSTACLE_DEVICES;
    }
    bool lacks = cpu_rules_lacks(&own->guest, host) != NULL;
    return lacks ? OBSTACLE_PROCESSOR : OBSTACLE_NONE;
}

static bool is_same_class(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

/* The result encodes the order of cluster/groups/placement.h as one number. */
int64_t group_rules_dislike(const struct scenario *scenario, const struct scenario_vm *vm,
                            uint32_t node)
{
    const struct scenario_failover *own = &vm->failover;
    int64_t apart = 0;
    bool together = false;
    if (!is_possible(vm, node) || !ha_rules_allow(vm, node)) {
        return INT64_MAX - 1;
    }
    if (scenario->nodes[node].state != SCENARIO_NODE_UP) {
        return INT64_MAX - 2;
    }
    if (vm->ha.rank > 0) {
        return ha_rules_dislike(scenario, vm, node);
    }
    const bool has_class = own->affinity != NULL || own->anti_affinity != NULL;
    for (uint32_t i = 0; has_class && i < scenario->vm_count; i++) {
        if (scenario->vms[i].node == node) {
            apart += is_same_class(own->anti_affinity, scenario->vms[i].failover.anti_affinity);
            together = together || is_same_class(own->affinity, scenario->vms[i].failover.affinity);
        }
    }
    return (2 * apart + !together) * (MEMBERS_MAX + 1) + position_in(&own->preferred, node);
}

static void check_owners(const struct scenario *scenario, const struct scenario_vm *vm,
                         const char *key, const struct scenario_indices *owners,
                         struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < owners->count; i++) {
        struct source_place place = loader_place(vm->failover.source, key);
        if (owners->items[i] == SIM_NONE) {
            continue;
        }
        const struct scenario_node *node = &scenario->nodes[owners->items[i]];
        if (node->cluster != vm->cluster) {
            diagnostics_unconnected(diagnostics, place, "'%s' is not a node of the cluster '%s'",
                                    node->name, scenario->clusters[vm->cluster].name);
        } else if (position_in(owners, owners->items[i]) < i) {
            diagnostics_error(diagnostics, place, "'%s' is listed twice", node->name);
        } else if (!is_possible(vm, owners->items[i])) {
            diagnostics_error(diagnostics, place,
                              "'%s' is a preferred owner of '%s', but not a possible one",
                              node->name, vm->name);
        }
    }
}

/* Checks a clustered VM's possible and preferred owners, its `failback` and its `start-after`. */
static void check_vm(const struct scenario *scenario, const struct scenario_vm *vm,
                     struct diagnostics *diagnostics)
{
    const struct scenario_failover *own = &vm->failover;
    check_owners(scenario, vm, "possible-owners", &own->possible, diagnostics);
    check_owners(scenario, vm, "preferred-owners", &own->preferred, diagnostics);
    if (vm->node != SIM_NONE && !is_possible(vm, vm->node)) {
        diagnostics_unconnected(diagnostics, loader_place(own->source, "possible-owners"),
                                "'%s' starts on '%s', which is not one of its possible owners",
                                vm->name, scenario->nodes[vm->node].name);
    }
    if (own->failback_ns != QUANTITY_ABSENT && own->preferred.count == 0) {
        diagnostics_error(diagnostics, loader_place(own->source, "failback"),
                          "'%s' has no node to fail back to; give it `preferred-owners`", vm->name);
    }
    for (uint32_t i = 0; i < own->start_after.count; i++) {
        const struct scenario_vm *needed = &scenario->vms[own->start_after.items[i].index];
        if (needed->cluster != vm->cluster) {
            diagnostics_error(diagnostics, loader_place(own->source, "start-after"),
                              "'%s' cannot wait for '%s', which is not in its cluster", vm->name,
                              needed->name);
        }
    }
}

/* Returns the first VM in `start-after` that has not started, or SIM_NONE. */
static uint32_t first_awaited(const struct scenario_vm *vm, const bool *started)
{
    for (uint32_t i = 0; i < vm->failover.start_after.count; i++) {
        if (!started[vm->failover.start_after.items[i].index]) {
            return vm->failover.start_after.items[i].index;
        }
    }
    return SIM_NONE;
}

/* Reports a cycle in `start-after`. It first marks every VM that can start. Any VM that remains
 * depends on a cycle, so following its dependencies leads into the cycle. */
static void check_start_order(struct scenario *scenario, struct diagnostics *diagnostics)
{
    bool *started = arena_alloc(&scenario->arena, scenario->vm_count * sizeof *started);
    uint32_t stuck = SIM_NONE;
    for (bool progress = true; progress;) {
        progress = false;
        stuck = SIM_NONE;
        for (uint32_t i = 0; i < scenario->vm_count; i++) {
            if (!started[i]) {
                started[i] = first_awaited(&scenario->vms[i], started) == SIM_NONE;
                progress = progress || started[i];
                if (!started[i]) {
                    stuck = i;
                }
            }
        }
    }
    if (stuck == SIM_NONE) {
        return;
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        stuck = first_awaited(&scenario->vms[stuck], started);
    }
    const struct scenario_vm *vm = &scenario->vms[stuck];
    diagnostics_error(diagnostics, loader_place(vm->failover.source, "start-after"),
                      "'%s' could never start: `start-after` leads through '%s' back to itself",
                      vm->name, scenario->vms[first_awaited(vm, started)].name);
}

/* Reports a LUN group with more VMs than can fail over together. */
static void check_bundles(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    uint32_t *bundles = storage_companies(scenario);
    uint32_t *sizes = checked_calloc(scenario->vm_count + 1, sizeof *sizes);

    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (sizes[bundles[i]]++ == GROUPS_BUNDLE_MAX && vm->cluster != SIM_NONE) {
            diagnostics_error(diagnostics, loader_place(vm->source, "disks"),
                              "more than %u VMs would fail over together with the LUN of '%s'; use "
                              "more LUNs, or a shared volume",
                              GROUPS_BUNDLE_MAX, vm->name);
        }
    }
    free(sizes);
    free(bundles);
}

int64_t group_rules_isolation(const struct scenario *scenario, const struct scenario_vm *vm)
{
    return vm->failover.isolation_ns != QUANTITY_ABSENT
               ? vm->failover.isolation_ns
               : scenario->clusters[vm->cluster].isolation_ns;
}

/* Sets the cluster's isolation time for nodes to the shortest time that any VM would wait,
 * because a node is fenced as a whole. Warns if other VMs would wait longer. */
static void decide_isolation(struct scenario *scenario, uint32_t index,
                             struct diagnostics *diagnostics)
{
    struct scenario_cluster *cluster = &scenario->clusters[index];
    const struct scenario_vm *shortest = NULL, *with_own = NULL;
    int64_t longest_ns = 0;
    cluster->node_isolation_ns = cluster->isolation_ns;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->cluster != index) {
            continue;
        }
        int64_t ns = group_rules_isolation(scenario, vm);
        longest_ns = max_i64(longest_ns, ns);
        if (vm->failover.isolation_ns != QUANTITY_ABSENT) {
            with_own = vm;
        }
        if (shortest == NULL || ns < cluster->node_isolation_ns) {
            shortest = vm;
            cluster->node_isolation_ns = ns;
        }
    }
    if (with_own != NULL && longest_ns > cluster->node_isolation_ns) {
        diagnostics_warning(
            diagnostics, loader_place(with_own->failover.source, "isolation"),
            "isolation: each VM of '%s' fails over after its own time, but a node that is back "
            "later than '%s' would wait boots all its VMs again; Windows would resume the others",
            cluster->name, shortest->name);
    }
}

static bool lies_on_a_volume(const struct scenario_vm *vm)
{
    uint32_t i = 0;
    while (i < vm->disk_count && vm->disks[i].on.kind != SCENARIO_VOLUME) {
        i++;
    }
    return i < vm->disk_count;
}

/* The silent node may be running and merely cut off. So `start-wait` shortens its isolation only
 * if all its VMs are certain to be paused by then, because their leases can then end early
 * without any effect. */
int64_t group_rules_cold_isolation(const struct scenario *scenario,
                                   const struct scenario_cluster *cluster)
{
    const struct scenario_heartbeat *heartbeat = &cluster->heartbeat;
    int64_t wait_ns = cluster->placement.start_wait_ns;
    bool are_paused = cluster->when_isolated == SCENARIO_ISOLATED_PAUSE;
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        const struct scenario_vm *vm = scenario_site_vm(scenario, i);
        are_paused &=
            vm->cluster != (uint32_t)(cluster - scenario->clusters) || lies_on_a_volume(vm);
    }
    int64_t ns = wait_ns - cluster_detection_ns(cluster);
    ns = max_i64(ns, heartbeat->interval_ns);
    return wait_ns > 0 && are_paused && ns < cluster->node_isolation_ns
               ? ns
               : cluster->node_isolation_ns;
}

void group_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        struct scenario_vm *vm = &scenario->vms[i];
        if (vm->cluster == SIM_NONE) {
            continue;
        }
        check_vm(scenario, vm, diagnostics);
        if (vm->failover.failovers == QUANTITY_ABSENT) {
            vm->failover.failovers = (int64_t)scenario->clusters[vm->cluster].nodes.count - 1;
        }
    }
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        decide_isolation(scenario, i, diagnostics);
    }
    check_start_order(scenario, diagnostics);
    ha_rules_check(scenario, diagnostics);
    proxmox_rules_apply(scenario, diagnostics);
    start_rules_check(scenario, diagnostics);
    if (scenario->cluster_count > 0 && diagnostics_count(diagnostics) == 0) {
        check_bundles(scenario, diagnostics);
    }
}
