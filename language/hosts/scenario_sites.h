/* language/hosts/scenario_sites.h - sites, the lines between networks, the switches of a
 * network, and the routes over them.
 *
 * The rules S1 to S6 of scenario.h hold here. schema_sites.c has the keys, site_rules.c checks them. */
#ifndef ORRERY_LANGUAGE_SCENARIO_SITES_H
#define ORRERY_LANGUAGE_SCENARIO_SITES_H

#include "language/scenario_parts.h"

struct scenario;

struct scenario_site {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    struct scenario_parts machines; /* nodes, clients and arrays */
};

struct scenario_line {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    struct scenario_indices between; /* two networks */
    int64_t rate_bps, delay_ns, queue_bytes, detect_ns;
    bool transit;
};

/* One of the switches of a network that has several. */
struct scenario_switch {
    const char *name; /* The full name, such as "lan/2". */
    uint32_t network;
    uint32_t number; /* The position in the network, from 0. */
};

/* Returns the site of a node, client, array, controller or network, or SIM_NONE if the part is
 * at no site. A network is at a site if none of its machines is at another site. */
uint32_t scenario_site_holding(const struct scenario *scenario, struct scenario_part part);

/* The route between two networks while all lines work. */
struct scenario_route {
    bool exists;      /* Also true from a network to itself. */
    uint64_t lines;   /* A bit for each line on the route. */
    int64_t rate_bps; /* The rate of the slowest segment, including the two networks. */
    int64_t delay_ns; /* The total delay of the lines. */
};
struct scenario_route scenario_route(const struct scenario *scenario, uint32_t from, uint32_t to);
/* Returns the network among `nics` by which a machine's stack reaches `network`: `network`
 * itself, or else the network with the best route. Returns SIM_NONE if there is none. */
uint32_t scenario_nic_towards(const struct scenario *scenario, const struct scenario_indices *nics,
                              uint32_t network);
/* Returns the network among `to` at which a machine with the NICs `from` reaches a machine with
 * the NICs `to`: the first network of `from` that both share, or else the network with the best
 * route. Returns SIM_NONE if there is none. */
uint32_t scenario_meeting(const struct scenario *scenario, const struct scenario_indices *from,
                          const struct scenario_indices *to);
/* Returns the network by which a node uses the portal at this position of an array's `portals`,
 * or SIM_NONE. A node crosses lines only to an array with which it shares no network. */
uint32_t scenario_path_to_portal(const struct scenario *scenario, uint32_t node, uint32_t san,
                                 uint32_t position);
/* Returns the words by which an error says that two machines cannot reach each other: "have no
 * network in common", with an addition if the scenario has lines. */
const char *scenario_apart_words(const struct scenario *scenario);

/* Checks sites and lines, and computes the routes. Runs once the subnets are decided. */
void site_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);

#endif
