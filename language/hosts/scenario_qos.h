/* language/hosts/scenario_qos.h - how a scenario shares and teams the NICs of a network. */
#ifndef ORRERY_LANGUAGE_SCENARIO_QOS_H
#define ORRERY_LANGUAGE_SCENARIO_QOS_H

#include <stdint.h>

struct yaml_node;

/* The QoS settings of a traffic class or a VM. An omitted value is QUANTITY_ABSENT. */
struct scenario_share {
    const struct yaml_node *source;
    int64_t weight, minimum_bps, maximum_bps, priority, vlan;
};

enum scenario_qos_like {
    SCENARIO_QOS_EQUAL,
    SCENARIO_QOS_HYPER_V,
    SCENARIO_QOS_VSPHERE,
    SCENARIO_QOS_LINUX
};
enum scenario_switch_qos {
    SCENARIO_SWITCH_PRIORITIES,
    SCENARIO_SWITCH_WEIGHTS,
    SCENARIO_SWITCH_FIFO
};

struct scenario_qos {
    const struct yaml_node *source; /* NULL: not given */
    enum scenario_qos_like like;
    enum scenario_switch_qos at_switch;
    struct scenario_share management, migration, storage, cluster, replica, vms, other;
};

enum scenario_team_balance {
    SCENARIO_TEAM_AS_HOST, /* Valid only for `switch_balance`. */
    SCENARIO_TEAM_FAILOVER,
    SCENARIO_TEAM_PORTS,
    SCENARIO_TEAM_ADDRESSES,
    SCENARIO_TEAM_CONNECTIONS,
};

struct scenario_team {
    const struct yaml_node *source; /* NULL: each node has one NIC */
    int64_t nics;
    enum scenario_team_balance balance, switch_balance;
    int64_t detect_ns;
};

/* Returns how many links each node has to the network. */
static inline uint32_t scenario_team_size(const struct scenario_team *team)
{
    return team->nics > 1 ? (uint32_t)team->nics : 1;
}

#endif
