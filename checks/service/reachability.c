/* checks/service/reachability.c - finds the intervals in which a VM ran but clients could not reach it,
 * for example while its node's link was down. They go into the record of service (service_private.h). */
#include "checks/judge/network/judge_gaps.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/service/service_private.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"

struct gathering {
    struct lack_record *record;
    const struct judge *judge;
    uint32_t vm;
};

static void add_gap(void *context, const struct reachability_way *way,
                    const struct reachability_gap *gap)
{
    const struct gathering *to = context;
    const struct scenario *scenario = judge_scenario(to->judge);
    struct lack_interval cut =
        lack_interval_of(to->judge, lack_subject_vm(to->vm), BY_CUT_WAY, gap->from,
                         gap->until < judge_now(to->judge) ? gap->until : SIM_NEVER);
    cut.amount -= gap->down_ns;
    cut.part = way->client != SIM_NONE ? scenario->clients[way->client].name : NULL;
    cut.network = scenario->networks[way->network].name;
    cut.is_partial = !gap->is_total;
    lack_record_add(to->record, cut);
}

/* Adds the time for which a switch still sent the VM's frames to a former node. */
static void add_detour(const struct gathering *to)
{
    const struct judge_detour *detour = &judge_vm(to->judge, to->vm)->detour;
    if (detour->lasted > 0) {
        struct lack_interval stale =
            lack_interval_of(to->judge, lack_subject_vm(to->vm), BY_STALE_SWITCH,
                             detour->until - detour->lasted, detour->until);
        stale.part = judge_scenario(to->judge)->nodes[detour->node].name;
        stale.network = judge_scenario(to->judge)->networks[detour->network].name;
        lack_record_add(to->record, stale);
    }
}

/* Returns whether a client other than a witness is on a network of the VM, or has a route to one. */
static bool has_client(const struct scenario *scenario, const struct scenario_vm *vm)
{
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct scenario_part client = {SCENARIO_CLIENT, i};
        bool is_witness = false;
        for (uint32_t k = 0; k < scenario->cluster_count; k++) {
            is_witness |= scenario_same_part(scenario->clusters[k].witness, client);
        }
        if (!is_witness && scenario_meeting(scenario, scenario_part_nics(scenario, client),
                                            &vm->nics) != SIM_NONE) {
            return true;
        }
    }
    return false;
}

/* Adds an interval if the VM has failed over to a site that no client can reach. No gap shows this
 * case, because only an existing way can be cut. */
static void add_missing_route(const struct gathering *to)
{
    const struct scenario *scenario = judge_scenario(to->judge);
    const struct judge_vm *vm = judge_vm(to->judge, to->vm);
    const struct judge_replica *replica = judge_replica(to->judge, to->vm);
    if (vm->state == JUDGE_VM_RUNNING && replica != NULL && replica->failover != NULL &&
        replica->failover->kept_by != 0 && has_client(scenario, &scenario->vms[to->vm]) &&
        !has_client(scenario, scenario_vm_on(scenario, to->vm, vm->node))) {
        lack_record_add(to->record,
                        lack_interval_of(to->judge, lack_subject_vm(to->vm), BY_NO_ROUTE,
                                         replica->failover->began, SIM_NEVER));
    }
}

void reachability_add(struct lack_record *record, const struct judge *judge)
{
    for (uint32_t vm = 0; vm < judge_scenario(judge)->vm_count; vm++) {
        struct gathering to = {record, judge, vm};
        judge_each_gap(judge, vm, add_gap, &to);
        add_detour(&to);
        add_missing_route(&to);
    }
}
