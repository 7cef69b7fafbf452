/* language/hosts/scenario_ha.h - the HA resources and rules of a Proxmox VE cluster.
 *
 * schema_ha.c has the keys, and ha_rules.c checks them. */
#ifndef ORRERY_LANGUAGE_SCENARIO_HA_H
#define ORRERY_LANGUAGE_SCENARIO_HA_H

#include "language/scenario.h"

#define SCENARIO_HA_UNLISTED (-1) /* the priority of a node that a rule does not name */

/* A node affinity rule if it has `nodes`, and otherwise a resource affinity rule. */
struct scenario_ha_rule {
    const struct yaml_node *source;
    const char *name; /* may be NULL */
    struct scenario_parts resources;
    const struct yaml_node *nodes;
    bool is_strict;
    enum { SCENARIO_HA_NO_AFFINITY, SCENARIO_HA_POSITIVE, SCENARIO_HA_NEGATIVE } affinity;
    int32_t *priorities; /* Derived from `nodes`, by the index of a node in the scenario. */
};

struct scenario_ha_manager {
    const struct yaml_node *source;
    int shutdown_policy; /* like scenario_cluster.on_shutdown */
    int64_t max_workers, lock_ns, round_ns;
    struct scenario_ha_rule *rules;
    uint32_t rule_count;
};

struct scenario_ha_resource {
    const struct yaml_node *source;
    enum {
        SCENARIO_HA_STARTED,
        SCENARIO_HA_STOPPED,
        SCENARIO_HA_DISABLED,
        SCENARIO_HA_IGNORED
    } state;
    const char *sid; /* NULL stands for the VM's name. */
    bool fails_back;
    int64_t restarts_max, relocations_max; /* The limits after a start has failed. */
    /* The loader derives the fields below. They are 0 or NULL for a VM that is no HA resource. */
    uint32_t rank;     /* its place in the order of the manager, from 1 */
    uint32_t together; /* VMs with the same number are in positive affinity, perhaps indirectly */
    bool has_partner, has_rival;              /* in positive, and in negative affinity */
    const struct scenario_ha_rule *node_rule; /* its own, or that of a partner; may be NULL */
};

#endif
