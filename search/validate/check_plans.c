/* search/validate/check_plans.c - checks the recovery plans of the timeline without running them: the
 * order of their VMs, and the memory and networks at the second site. */
#include "cluster/groups/placement.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/replica_rules.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/recovery_plan.h"
#include "language/vms/scenario_vms.h"
#include "search/validate/checks.h"

bool has_recovery_plan(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->written_count; i++) {
        if (scenario->written[i].kind == SCENARIO_RECOVER) {
            return true;
        }
    }
    return false;
}

/* Reports the VMs that `vm` needs, and that the plan starts too late or not at all. */
static void check_needs(struct validator *v, const struct recovery_plan *plan, uint32_t vm,
                        uint32_t group)
{
    const struct scenario_vm *own = &v->whole->vms[vm];
    for (uint32_t i = 0; i < own->failover.start_after.count; i++) {
        const uint32_t needed = own->failover.start_after.items[i].index;
        const char *name = v->whole->vms[needed].name;
        const uint32_t other = recovery_group_of(plan, needed);
        if (other == SIM_NONE) {
            const bool has_replica = recovery_has_replica(v->whole, needed);
            add_finding(v, CHECK_WARNING, own->name,
                        WORDS(v, "would start without %s, which %s", name,
                              has_replica ? "is not in the plan" : "has no replica"),
                        has_replica ? WORDS(v, "Put %s into an earlier group.", name)
                                    : ADVICE(v, WORDS(v, "Give %s a `replica`.", name),
                                             .steps = WORDS(v, "Replicate %s too.", name)));
        } else if (other >= group) {
            add_finding(v, CHECK_FAIL, own->name,
                        WORDS(v, "would start %s %s, in spite of %s",
                              other == group ? "together with" : "before", name,
                              ADVICE(v, "`start-after`", .steps = "their start order")),
                        WORDS(v, "Put %s into an earlier group.", name));
        }
    }
}

static int64_t footprint_bytes(const struct scenario_vm *vm)
{
    return (int64_t)placement_footprint((uint64_t)vm->startup_bytes / RT_PAGE_BYTES) *
           RT_PAGE_BYTES;
}

/* Returns a network of the VM on which the node has no NIC, or SIM_NONE. */
static uint32_t missing_network(const struct scenario_vm *vm, const struct scenario_node *node)
{
    for (uint32_t i = 0; i < vm->nics.count; i++) {
        if (!nics_include(&node->nics, vm->nics.items[i])) {
            return vm->nics.items[i];
        }
    }
    return SIM_NONE;
}

/* Takes the VM's memory from the node of its second site that has its networks and the most room, or
 * reports that there is none. */
static void place_vm(struct validator *v, uint32_t vm, uint32_t group, int64_t *free_bytes)
{
    const struct scenario *scenario = v->whole;
    const uint32_t site_vm = scenario->vms[vm].replica.site_vms[1];
    const struct scenario_vm *standby = scenario_site_vm(scenario, site_vm);
    const char *site = scenario_site_name(scenario, vm, 1);
    const bool may_choose = standby->cluster != SIM_NONE && !scenario_has_job(scenario, vm);

    uint32_t best = SIM_NONE;
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        if (node != standby->node && !(may_choose && replica_is_hosted(scenario, site_vm, node))) {
            continue;
        }
        const uint32_t network = missing_network(standby, &scenario->nodes[node]);
        if (network != SIM_NONE) {
            add_finding(
                v, CHECK_WARNING, standby->name,
                WORDS(v, "could not start on %s, which is not on %s", scenario->nodes[node].name,
                      scenario->networks[network].name),
                ADVICE(v,
                       "Give that node a NIC on the network, or map it with the replica's `nics`.",
                       .steps = "Connect the replica to a network that its host has.",
                       .hyper_v = "Connect the replica to a virtual switch of its host, with "
                                  "Connect-VMNetworkAdapter."));
        } else if (best == SIM_NONE || free_bytes[node] > free_bytes[best]) {
            best = node;
        }
    }

    if (best != SIM_NONE && free_bytes[best] >= footprint_bytes(standby)) {
        free_bytes[best] -= footprint_bytes(standby);
        return;
    }
    add_finding(v, CHECK_FAIL, standby->name,
                WORDS(v, "would find no memory at %s when group %u starts", site, group + 1),
                "Add memory or a node there, or leave less important VMs out of the plan.");
}

static void check_plan(struct validator *v, const struct recovery_plan *plan)
{
    const struct scenario *scenario = v->whole;
    int64_t *free_bytes =
        arena_alloc(&v->validation->arena, scenario->node_count * sizeof *free_bytes);
    for (uint32_t node = 0; node < scenario->node_count; node++) {
        free_bytes[node] = scenario_node_room(&scenario->nodes[node]);
    }
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct scenario_vm *own = &scenario->vms[vm];
        if (!own->running) {
            continue;
        }
        free_bytes[own->node] -= footprint_bytes(own);
        if (plan->written_count > 0 && recovery_has_replica(scenario, vm) &&
            recovery_group_of(plan, vm) == SIM_NONE) {
            add_finding(v, CHECK_WARNING, own->name,
                        "would not be recovered by the plan, in spite of a replica",
                        "Put each replicated VM into one of the plan's `groups`.");
        }
    }

    for (uint32_t group = 0; group < plan->group_count; group++) {
        for (uint32_t i = 0; i < plan->groups[group].vms.count; i++) {
            const uint32_t vm = plan->groups[group].vms.items[i].index;
            check_needs(v, plan, vm, group);
            place_vm(v, vm, group, free_bytes);
        }
    }
}

void check_recovery_plans(struct validator *v)
{
    if (v->whole == NULL || !has_recovery_plan(v->whole)) {
        check_skip(v, v->whole == NULL ? "the file has errors" : "the timeline has no `recover`");
        return;
    }
    for (uint32_t i = 0; i < v->whole->item_count; i++) {
        if (v->whole->timeline[i].kind == SCENARIO_RECOVER &&
            v->whole->timeline[i].repetition == 1) {
            check_plan(v, recovery_plan_of(v->whole, i));
        }
    }
}
