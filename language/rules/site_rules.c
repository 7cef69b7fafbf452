/* language/rules/site_rules.c - checks sites and lines, and gives networks their routers. */
#include "base/follow_on_errors.h"
#include "language/hosts/scenario_sites.h"

#include "language/hosts/scenario_networks.h"
#include "language/loader.h"
#include "language/rules/timeline_rules.h"
#include "nic/ip/routes.h"

/* By default a router's queue holds 1/QUEUE_PER_SECOND seconds of traffic, within these two
 * bounds. */
#define QUEUE_PER_SECOND 20
#define QUEUE_BYTES_MIN  (INT64_C(64) << 10)
#define QUEUE_BYTES_MAX  (INT64_C(64) << 20)

/* ---- sites ---- */

/* Reports the first machine of the site that also belongs to an earlier site. */
static void check_site(const struct scenario *scenario, uint32_t index,
                       struct diagnostics *diagnostics)
{
    const struct scenario_site *site = &scenario->sites[index];
    for (uint32_t i = 0; i < site->machines.count; i++) {
        uint32_t first = scenario_site_holding(scenario, site->machines.items[i]);
        if (first != index) {
            diagnostics_error(diagnostics, loader_place(site->source, "machines"),
                              "'%s' is at the site '%s' already; a machine is at one site",
                              scenario_part_name(scenario, site->machines.items[i]),
                              scenario->sites[first].name);
            return;
        }
    }
}

static uint32_t site_of_network(const struct scenario *scenario, uint32_t network)
{
    uint32_t site = SIM_NONE;
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        uint32_t own = scenario->links[i].network == network
                           ? scenario_site_holding(scenario, scenario->links[i].machine)
                           : SIM_NONE;
        if (own != SIM_NONE && site != SIM_NONE && own != site) {
            return SIM_NONE;
        }
        if (own != SIM_NONE) {
            site = own;
        }
    }
    return site;
}

/* ---- lines ---- */

/* Returns whether a line has a rate and joins two different networks, neither of them a cable.
 * Reports a cable or a wrong number of networks. */
static bool check_line(const struct scenario *scenario, const struct scenario_line *line,
                       struct diagnostics *diagnostics)
{
    struct source_place place = loader_place(line->source, "between");
    if (!nics_are_known(&line->between) || yaml_tree_get(line->source, "between") == NULL) {
        return false; /* The error has been reported. */
    }
    if (line->between.count != 2) {
        diagnostics_unconnected(diagnostics, place,
                                "between: a line joins two networks, and '%s' names %u", line->name,
                                line->between.count);
        return false;
    }
    for (uint32_t end = 0; end < 2; end++) {
        const struct scenario_network *network = &scenario->networks[line->between.items[end]];
        if (network->kind == SCENARIO_CABLE) {
            diagnostics_error(diagnostics, place,
                              "between: '%s' is a cable, and has no switch for a router",
                              network->name);
            return false;
        }
    }
    return line->rate_bps > 0 && line->between.items[0] != line->between.items[1];
}

/* Returns the network's subnet in `routes`, adding the subnet on first use. */
static uint32_t router_of(struct scenario_network *network, struct routes *routes)
{
    if (network->router == SIM_NONE) {
        uint32_t mask = ~(UINT32_MAX >> network->subnet.prefix);
        network->router = routes->subnet_count++;
        routes->subnets[network->router] = (struct routes_subnet){
            .gateway = {(network->subnet.address | ~mask) - 1},
            .mask = mask,
            .mtu = (uint32_t)network->mtu_bytes,
        };
    }
    return network->router;
}

/* Enters a line and the routers at its ends into `routes`, and sets the line's default queue
 * size. */
static void add_line(struct scenario *scenario, struct scenario_line *line, struct routes *routes)
{
    struct routes_line *route = &routes->lines[line - scenario->lines];
    *route = (struct routes_line){
        .rate_bps = (uint64_t)line->rate_bps, .transit = line->transit, .usable = true};
    for (uint32_t end = 0; end < 2; end++) {
        route->ends[end] = router_of(&scenario->networks[line->between.items[end]], routes);
    }
    if (line->queue_bytes == QUANTITY_ABSENT) {
        int64_t bytes = line->rate_bps / 8 / QUEUE_PER_SECOND;
        if (bytes < QUEUE_BYTES_MIN) {
            line->queue_bytes = QUEUE_BYTES_MIN;
        } else if (bytes > QUEUE_BYTES_MAX) {
            line->queue_bytes = QUEUE_BYTES_MAX;
        } else {
            line->queue_bytes = bytes;
        }
    }
}

static void decide_routes(struct scenario *scenario, struct diagnostics *diagnostics)
{
    if (scenario->line_count > ROUTES_LINES_MAX) {
        diagnostics_error(diagnostics, loader_place(scenario->source, "lines"),
                          "lines: there are %u, and a scenario has at most %u",
                          scenario->line_count, ROUTES_LINES_MAX);
        return;
    }
    struct routes *routes = arena_alloc(&scenario->arena, sizeof *routes);
    routes->line_count = scenario->line_count;
    for (uint32_t i = 0; i < scenario->line_count; i++) {
        if (check_line(scenario, &scenario->lines[i], diagnostics)) {
            add_line(scenario, &scenario->lines[i], routes);
        }
    }
    routes_compute(routes);
    scenario->routes = routes;
}

void site_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->site_count; i++) {
        check_site(scenario, i, diagnostics);
    }
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        struct scenario_network *network = &scenario->networks[i];
        network->router = SIM_NONE;
        network->site = scenario->site_count > 0 ? site_of_network(scenario, i) : SIM_NONE;
        if (network->kind == SCENARIO_CABLE && network->switches > 1) {
            diagnostics_error(diagnostics, loader_place(network->source, "switches"),
                              "switches: '%s' is a cable, and has none", network->name);
        }
    }
    if (scenario->line_count > 0) {
        decide_routes(scenario, diagnostics);
    }
}
