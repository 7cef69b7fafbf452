/* nic/ip/routes.h - computes routes between subnets. It uses neither the clock nor frames.
 *
 * Each subnet at which a line ends has one router, whose address is the gateway of its machines.
 *
 *  U1. The best route has the least sum of costs. A line costs 100 Gbit/s divided by its rate, and at
 *      least 1. Of equal routes the one that begins with the earlier line wins.
 *  U2. A line without `transit` carries only the traffic between the subnets at its two ends.
 *  U3. Every router on a best route chooses the remainder of the same route, so packets never
 *      loop. */
#ifndef ORRERY_NIC_ROUTES_H
#define ORRERY_NIC_ROUTES_H

#include "nic/frame.h"

#define ROUTES_LINES_MAX   64u
#define ROUTES_SUBNETS_MAX (2 * ROUTES_LINES_MAX)
#define ROUTES_LINE_MTU    1500u

struct routes_subnet {
    struct ip4 gateway;
    uint32_t mask;
    uint32_t mtu;
};

struct routes_line {
    uint32_t ends[2]; /* The indices of the two subnets. */
    uint64_t rate_bps;
    bool transit;
    bool usable;
};

struct route {
    uint32_t line; /* The first line of the route, or SIM_NONE if there is no route. */
    uint32_t cost;
};

struct routes {
    struct routes_subnet subnets[ROUTES_SUBNETS_MAX];
    struct routes_line lines[ROUTES_LINES_MAX];
    uint32_t subnet_count, line_count;
    /* The best routes over transit lines, by start and destination. */
    struct route transit[ROUTES_SUBNETS_MAX][ROUTES_SUBNETS_MAX];
};

/* Computes the routing table. Call it after changing subnets or lines. */
void routes_compute(struct routes *routes);
/* Returns the subnet that contains the address, or SIM_NONE. */
uint32_t routes_subnet_of(const struct routes *routes, struct ip4 address);
/* Returns the route from subnet `here` to `destination` for a packet that started in `source`.
 * `here` and `destination` must differ. */
struct route routes_find(const struct routes *routes, uint32_t source, uint32_t here,
                         uint32_t destination);

static inline uint32_t routes_other_end(const struct routes_line *line, uint32_t end)
{
    return line->ends[line->ends[0] == end ? 1 : 0];
}

#endif
