/* language/hosts/scenario_networks.h - the networks of a scenario, and the links to them.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_NETWORKS_H
#define ORRERY_LANGUAGE_SCENARIO_NETWORKS_H

#include "language/hosts/scenario_qos.h"
#include "language/scenario_parts.h"

struct scenario;

/* One link: the wire between a NIC and its switch (or, on a cable, the other NIC). `to` the machine is from the switch or
 * the other end towards this NIC, `from` is what this NIC sends. The two links of a cable share their wire: what happens
 * `to` one end happens `from` the other. */
struct scenario_link {
    const char *name;             /* The full name, such as "node2/migration". */
    struct scenario_part machine; /* node, client or controller */
    uint32_t nic;                 /* position in the machine's nics */
    uint32_t network;
    uint32_t member; /* The position in a NIC team, from 0. The links of a team are consecutive. */
    /* An index into scenario.switches, or SIM_NONE if the network has only one switch. */
    uint32_t at_switch;
};

enum scenario_network_kind {
    SCENARIO_SWITCH,
    SCENARIO_CABLE,
    SCENARIO_FIBRE_CHANNEL,
    SCENARIO_SAS
};
enum scenario_framing { SCENARIO_ETHERNET, SCENARIO_PPP };

struct scenario_subnet {
    uint32_t address; /* host byte order, host bits zero */
    uint32_t prefix;  /* 8 to 30; 0: not given (only while loading) */
};

struct scenario_network {
    const struct yaml_node *source;
    const char *name;
    struct scenario_label label;
    int64_t rate_bps;
    int64_t delay_ns;
    int64_t mtu_bytes;
    enum scenario_framing framing;
    enum scenario_network_kind kind;
    bool rdma;
    int64_t queue_bytes; /* The size of each NIC's queue of frames that wait to be sent. */
    /* The queue size of each switch port; on a cable it equals `queue_bytes`. */
    int64_t port_queue_bytes;
    int64_t ageing_ns; /* The lifetime of an entry in the switch's address table. */
    struct scenario_subnet subnet;
    struct scenario_qos qos;
    struct scenario_team team;
    int64_t switches;
    /* The loader derives the fields below. */
    /* The network's subnet in scenario.routes, or SIM_NONE if no line ends here. */
    uint32_t router;
    uint32_t site; /* The network's site, as scenario_site_holding returns it. */
    /* The fixed addresses of guests and the addresses of isolated containers, in rising order. */
    uint32_t *reserved;
    uint32_t reserved_count;
};

/* Returns whether the network is a storage fabric, which carries only storage traffic and drops
 * no frame for lack of room. */
static inline bool scenario_is_fabric(const struct scenario_network *network)
{
    return network->kind == SCENARIO_FIBRE_CHANNEL || network->kind == SCENARIO_SAS;
}

/* Returns the networks on which a node, client, controller or VM has NICs. An array's enclosure
 * has none. */
const struct scenario_indices *scenario_part_nics(const struct scenario *scenario,
                                                  struct scenario_part machine);
/* Returns the MAC for the `host`-th address of a network, counted from 1. Nodes have the first
 * addresses, followed by clients, controllers and VMs. */
uint64_t scenario_mac(uint32_t network, uint32_t host);
/* Returns the IP address that belongs to that MAC: its guest's fixed one, or else the `host`-th of the
 * subnet that is not reserved. */
uint32_t scenario_address(const struct scenario *scenario, uint32_t network, uint32_t host);
/* Returns the machine that has this MAC, or SCENARIO_NO_PART. */
struct scenario_part scenario_machine_of_mac(const struct scenario *scenario, uint64_t mac);
/* Returns the link of a node, client or controller on a network, or SIM_NONE if the machine has
 * no NIC there. */
uint32_t scenario_link_find(const struct scenario *scenario, struct scenario_part machine,
                            uint32_t network);

#endif
