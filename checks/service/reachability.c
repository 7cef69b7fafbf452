/* checks/service/reachability.c - finds the intervals in which a VM ran but clients could not reach it,
 * for example while its node's link was down. They go into the record of service (service_private.h). */
#include "base/quantity.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/network/judge_gaps.h"
#include "checks/judge/storage/judge_replica.h"
#include "checks/service/service_private.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

#include <string.h>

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

/* Returns the share of frames that a fault loses at random in one direction, in parts per billion. */
static int64_t lost_ppb(const struct scenario_fault *fault)
{
    const struct scenario_bursts *bursts = &fault->bursts;
    if (bursts->source != NULL && bursts->begin_ppb + bursts->end_ppb > 0) {
        return ((bursts->begin_ppb * bursts->loss_ppb) + (bursts->end_ppb * bursts->between_ppb)) /
               (bursts->begin_ppb + bursts->end_ppb);
    }
    if (fault->frames != NULL || fault->nth != QUANTITY_ABSENT ||
        fault->every_kth != QUANTITY_ABSENT) {
        return 0;
    }
    const int64_t share =
        max_i64(max_i64(fault->value[FAULT_LOSS], fault->value[FAULT_CORRUPT]), 0);
    return fault->probability_ppb != QUANTITY_ABSENT
               ? share * fault->probability_ppb / QUANTITY_WHOLE_PPB
               : share;
}

/* Returns whether a fault of links loses most pings. A loss of all frames and a long flap do not count,
 * because they cut the way. */
static bool loses_most_pings(const struct scenario_fault *fault)
{
    if (fault->flap.source != NULL) {
        return fault->flap.down_ns > fault->flap.up_ns && fault->flap.down_ns < LACK_NOTABLE_NS;
    }
    const int64_t one_way = QUANTITY_WHOLE_PPB - lost_ppb(fault);
    const int64_t answered =
        fault->direction == SCENARIO_BOTH ? one_way * one_way / QUANTITY_WHOLE_PPB : one_way;
    return one_way > 0 && answered < QUANTITY_WHOLE_PPB / 2;
}

bool reachability_find_lossy_links(const struct judge *judge, uint32_t *lossy_by)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct judge_items faults = judge_items_of(judge, SCENARIO_FAULT);
    bool has_any = false;
    memset(lossy_by, 0, scenario->link_count * sizeof *lossy_by);
    for (uint32_t i = 0; i < faults.count; i++) {
        const struct scenario_fault *fault = &scenario->timeline[faults.items[i]].action.fault;
        const struct judge_item *facts = judge_item(judge, faults.items[i]);
        if (facts->started_at == SIM_NEVER || facts->ended_at != SIM_NEVER ||
            !loses_most_pings(fault)) {
            continue;
        }
        for (uint32_t k = 0; k < fault->links.count; k++) {
            if (fault->links.items[k].kind == SCENARIO_LINK) {
                lossy_by[fault->links.items[k].index] = faults.items[i] + 1;
                has_any = true;
            }
        }
    }
    return has_any;
}

/* A network counts if all links of the node's team are lossy. Software without clients talks to other
 * guests, and its workload judges that. */
struct lack_state reachability_state(const struct judge *judge, const uint32_t *lossy_by,
                                     uint32_t vm)
{
    const struct scenario *scenario = judge_scenario(judge);
    const struct judge_vm *own = judge_vm(judge, vm);
    const struct scenario_part node = {SCENARIO_NODE, own->node};
    if (own->node == SIM_NONE ||
        (own->state != JUDGE_VM_RUNNING && own->state != JUDGE_VM_PAUSED)) {
        return (struct lack_state){.reason = BY_NOTHING};
    }

    const struct scenario_vm *there = scenario_vm_on(scenario, vm, own->node);
    for (uint32_t i = 0; i < there->nics.count; i++) {
        const uint32_t first = scenario_link_find(scenario, node, there->nics.items[i]);
        bool are_all_lossy = first != SIM_NONE;
        for (uint32_t k = first;
             k < scenario->link_count && (k == first || scenario->links[k].member > 0); k++) {
            are_all_lossy &= lossy_by[k] != 0;
        }
        if (are_all_lossy && (there->guest.image == NULL || has_client(scenario, there))) {
            return (struct lack_state){.reason = BY_LOSSY_LINK,
                                       .network = scenario->networks[there->nics.items[i]].name,
                                       .item = lossy_by[first] - 1};
        }
    }
    return (struct lack_state){.reason = BY_NOTHING};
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
