/* nic/ip/routes.c - the cheapest routes between all subnets. */
#include "nic/ip/routes.h"

#define REFERENCE_BPS UINT64_C(100000000000)
#define COST_MAX      (UINT32_MAX / (ROUTES_LINES_MAX + 1))

static const struct route no_route = {SIM_NONE, UINT32_MAX};

static uint32_t cost_of(const struct routes_line *line)
{
    uint64_t cost = REFERENCE_BPS / line->rate_bps;
    return cost < 1 ? 1 : cost > COST_MAX ? COST_MAX : (uint32_t)cost;
}

static bool is_better(struct route a, struct route b)
{
    return a.cost < b.cost || (a.cost == b.cost && a.line < b.line);
}

/* Runs one round of the Bellman-Ford algorithm. Returns true if a route has improved. */
static bool improve(struct routes *routes, uint32_t destination)
{
    bool improved = false;
    for (uint32_t i = 0; i < routes->line_count; i++) {
        const struct routes_line *line = &routes->lines[i];
        for (uint32_t end = 0; end < 2 && line->usable && line->transit; end++) {
            struct route *best = &routes->transit[line->ends[end]][destination];
            uint32_t rest = routes->transit[line->ends[1 - end]][destination].cost;
            if (rest != no_route.cost &&
                is_better((struct route){i, rest + cost_of(line)}, *best)) {
                *best = (struct route){i, rest + cost_of(line)};
                improved = true;
            }
        }
    }
    return improved;
}

void routes_compute(struct routes *routes)
{
    SIM_ASSERT(routes->subnet_count <= ROUTES_SUBNETS_MAX);
    SIM_ASSERT(routes->line_count <= ROUTES_LINES_MAX);
    for (uint32_t destination = 0; destination < routes->subnet_count; destination++) {
        for (uint32_t start = 0; start < routes->subnet_count; start++) {
            routes->transit[start][destination] = no_route;
        }
        routes->transit[destination][destination].cost = 0;
        while (improve(routes, destination)) {
        }
    }
}

uint32_t routes_subnet_of(const struct routes *routes, struct ip4 address)
{
    for (uint32_t i = 0; i < routes->subnet_count; i++) {
        if (((routes->subnets[i].gateway.v ^ address.v) & routes->subnets[i].mask) == 0) {
            return i;
        }
    }
    return SIM_NONE;
}

struct route routes_find(const struct routes *routes, uint32_t source, uint32_t here,
                         uint32_t destination)
{
    SIM_ASSERT(here != destination);
    struct route best = routes->transit[here][destination];
    for (uint32_t i = 0; i < routes->line_count && source == here; i++) {
        const struct routes_line *line = &routes->lines[i];
        bool joins = (line->ends[0] == here && line->ends[1] == destination) ||
                     (line->ends[1] == here && line->ends[0] == destination);
        if (joins && line->usable && is_better((struct route){i, cost_of(line)}, best)) {
            best = (struct route){i, cost_of(line)};
        }
    }
    return best;
}
