#include "checks/spare/lasting_faults.h"

#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "sim/basics.h"

/* A bearable round trip is shorter than those that docs/internals/rt.md calls long, and
 * fits into a lease so many times. */
#define ROUND_TRIP_NS_MAX     (900 * SIM_MS)
#define ROUND_TRIPS_PER_LEASE 6
#define LINKS_PER_ROUND_TRIP  4 /* Each direction crosses the links of both machines. */

/* Returns whether the fault has this kind alone, and acts on every frame. */
static bool is_only(const struct scenario_fault *fault, enum fault_kind wanted)
{
    for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++) {
        if ((fault->value[kind] != QUANTITY_ABSENT) != (kind == wanted)) {
            return false;
        }
    }
    return fault->frames == NULL && fault->nth == QUANTITY_ABSENT &&
           fault->every_kth == QUANTITY_ABSENT && fault->probability_ppb == QUANTITY_ABSENT;
}

static bool loses_every_frame(const struct scenario_fault *fault)
{
    return is_only(fault, FAULT_PARTITION) ||
           (is_only(fault, FAULT_LOSS) && fault->value[FAULT_LOSS] == QUANTITY_WHOLE_PPB);
}

bool lasting_is_single_link(const struct scenario *scenario, uint32_t link)
{
    return scenario->links[link].machine.kind == SCENARIO_NODE &&
           scenario->links[link].member == 0 &&
           (link + 1 == scenario->link_count || scenario->links[link + 1].member == 0);
}

bool lasting_silences_links(const struct scenario *scenario, const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->links.count; i++) {
        const struct scenario_part link = fault->links.items[i];
        if (link.kind != SCENARIO_LINK || !lasting_is_single_link(scenario, link.index)) {
            return false;
        }
    }
    return fault->target == SCENARIO_FAULT_LINK && loses_every_frame(fault);
}

static bool are_nodes(const struct scenario_parts *parts)
{
    for (uint32_t i = 0; i < parts->count; i++) {
        if (parts->items[i].kind != SCENARIO_NODE) {
            return false;
        }
    }
    return true;
}

uint32_t lasting_partitioned_link(const struct scenario *scenario,
                                  const struct scenario_fault *fault)
{
    const struct scenario_parts *side =
        fault->between.count == 1 ? &fault->between : &fault->others;
    if (fault->target != SCENARIO_FAULT_PAIR || fault->over == SIM_NONE || side->count != 1 ||
        !loses_every_frame(fault) || !are_nodes(&fault->between) || !are_nodes(&fault->others)) {
        return SIM_NONE;
    }
    const uint32_t link = scenario_link_find(scenario, side->items[0], fault->over);
    return link != SIM_NONE && lasting_is_single_link(scenario, link) ? link : SIM_NONE;
}

static bool carries_requests(const struct scenario *scenario, uint32_t network)
{
    for (uint32_t i = 0; i < scenario_site_vm_count(scenario); i++) {
        if (spare_carries_requests(scenario, scenario_site_vm(scenario, i), network)) {
            return true;
        }
    }
    return false;
}

sim_time lasting_added_round_trip(const struct scenario *scenario,
                                  const struct scenario_fault *fault)
{
    if (fault->target != SCENARIO_FAULT_LINK || !is_only(fault, FAULT_DELAY)) {
        return 0;
    }
    for (uint32_t i = 0; i < fault->links.count; i++) {
        const struct scenario_part link = fault->links.items[i];
        if (link.kind != SCENARIO_LINK ||
            carries_requests(scenario, scenario->links[link.index].network)) {
            return 0;
        }
    }
    const int64_t directions = fault->direction == SCENARIO_BOTH ? 2 : 1;
    return fault->value[FAULT_DELAY] * directions * min_i64(fault->links.count, 2);
}

sim_time lasting_bearable_round_trip(const struct scenario *scenario)
{
    sim_time limit_ns = ROUND_TRIP_NS_MAX, usual_ns = 0;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        limit_ns =
            min_i64(limit_ns, cluster_lease_ns(&scenario->clusters[i]) / ROUND_TRIPS_PER_LEASE);
    }
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        usual_ns = max_i64(usual_ns, LINKS_PER_ROUND_TRIP * scenario->networks[i].delay_ns);
    }
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        usual_ns += 2 * scenario->lines[i].delay_ns;
    }
    return limit_ns - usual_ns;
}
