/* language/hosts/scenario_sites.c - finds the sites of machines, and the routes between
 * machines. */
#include "language/hosts/scenario_sites.h"

#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/scenario.h"
#include "language/storage/scenario_storage.h"
#include "nic/ip/routes.h"
#include "sim/basics.h"

uint32_t scenario_site_holding(const struct scenario *scenario, struct scenario_part part)
{
    if (part.kind == SCENARIO_NETWORK) {
        return scenario->networks[part.index].site;
    }
    if (part.kind == SCENARIO_CONTROLLER) {
        part = (struct scenario_part){SCENARIO_SAN, scenario->controllers[part.index].san};
    }
    for (uint32_t site = 0; site < scenario->site_count; site++) {
        const struct scenario_parts *machines = &scenario->sites[site].machines;
        for (uint32_t i = 0; i < machines->count; i++) {
            if (machines->items[i].kind == part.kind && machines->items[i].index == part.index) {
                return site;
            }
        }
    }
    return SIM_NONE;
}

/* Returns the cost of the route between two networks: 0 from a network to itself, and UINT32_MAX
 * if there is no route. */
static uint32_t cost_of(const struct scenario *scenario, uint32_t from, uint32_t to)
{
    if (from == SIM_NONE || to == SIM_NONE) {
        return UINT32_MAX;
    }
    uint32_t a = scenario->networks[from].router, b = scenario->networks[to].router;
    if (from == to || a == SIM_NONE || b == SIM_NONE) {
        return from == to ? 0 : UINT32_MAX;
    }
    return routes_find(scenario->routes, a, a, b).cost;
}

struct scenario_route scenario_route(const struct scenario *scenario, uint32_t from, uint32_t to)
{
    struct scenario_route route = {.exists = cost_of(scenario, from, to) != UINT32_MAX};
    if (!route.exists) {
        return route;
    }
    route.rate_bps = min_i64(scenario->networks[from].rate_bps, scenario->networks[to].rate_bps);
    uint32_t source = scenario->networks[from].router, end = scenario->networks[to].router;
    for (uint32_t here = source; here != end;) {
        uint32_t line = routes_find(scenario->routes, source, here, end).line;
        route.lines |= UINT64_C(1) << line;
        route.rate_bps = min_i64(route.rate_bps, scenario->lines[line].rate_bps);
        if (scenario->lines[line].delay_ns > 0) {
            route.delay_ns += scenario->lines[line].delay_ns;
        }
        here = routes_other_end(&scenario->routes->lines[line], here);
    }
    return route;
}

uint32_t scenario_nic_towards(const struct scenario *scenario, const struct scenario_indices *nics,
                              uint32_t network)
{
    uint32_t best = SIM_NONE, best_cost = UINT32_MAX;
    for (uint32_t i = 0; i < nics->count; i++) {
        uint32_t cost = cost_of(scenario, nics->items[i], network);
        if (cost < best_cost) {
            best_cost = cost;
            best = nics->items[i];
        }
    }
    return best;
}

static bool is_fabric(const struct scenario *scenario, uint32_t network)
{
    return network != SIM_NONE && scenario_is_fabric(&scenario->networks[network]);
}

/* Returns whether all these networks are fabrics, as an array's portals may be. Other machines
 * do not reach each other over a fabric. */
static bool are_all_fabrics(const struct scenario *scenario, const struct scenario_indices *nics)
{
    uint32_t i = 0;
    while (i < nics->count && is_fabric(scenario, nics->items[i])) {
        i++;
    }
    return i == nics->count;
}

uint32_t scenario_meeting(const struct scenario *scenario, const struct scenario_indices *from,
                          const struct scenario_indices *to)
{
    uint32_t best = SIM_NONE, best_cost = UINT32_MAX;
    for (uint32_t i = 0; i < from->count; i++) {
        uint32_t network = scenario_nic_towards(scenario, to, from->items[i]);
        uint32_t cost = cost_of(scenario, from->items[i], network);
        if (cost < best_cost && (!is_fabric(scenario, network) || are_all_fabrics(scenario, to) ||
                                 are_all_fabrics(scenario, from))) {
            best_cost = cost;
            best = network;
        }
    }
    return best;
}

uint32_t scenario_path_to_portal(const struct scenario *scenario, uint32_t node, uint32_t san,
                                 uint32_t position)
{
    const struct scenario_indices *own = &scenario->nodes[node].nics,
                                  *portals = &scenario->sans[san].portals;
    uint32_t nearest = scenario_meeting(scenario, own, portals);
    bool shares_one = scenario_nic_towards(scenario, own, nearest) == nearest;
    uint32_t network = scenario_nic_towards(scenario, own, portals->items[position]);
    return network == portals->items[position] || !shares_one ? network : SIM_NONE;
}

const char *scenario_apart_words(const struct scenario *scenario)
{
    return scenario->line_count == 0
               ? "have no network in common"
               : "have no network in common, and no route over `lines` joins their networks";
}
