/* language/hosts/scenario_groups.h - how a cluster places and balances its VMs.
 *
 * schema_groups.c has the keys, also those of a VM's `failover`; group_rules.c checks them. */
#ifndef ORRERY_LANGUAGE_SCENARIO_GROUPS_H
#define ORRERY_LANGUAGE_SCENARIO_GROUPS_H

#include "cluster/groups/groups_settings.h"
#include "language/schema.h"

struct scenario_cluster;

struct scenario_placement {
    const struct yaml_node *source;
    bool strict_anti_affinity, preemption;
    int64_t reboot_wait_ns;
    int64_t start_wait_ns, start_delay_ns;
    bool starts_needed;
    enum place_by place_by;
    int64_t starts_at_once; /* 0: no limit */
    int64_t network_check_ns;
    int64_t follow_volume_ns; /* 0: never */
    enum group_priority live_from;
    struct scenario_parts domain_controllers;
};

struct scenario_balance {
    const struct yaml_node *source;
    enum balance_mode mode;
    int64_t every_ns, window_ns, rest_ns, cool_down_ns;
    int64_t above_ppb, gain_ppb;
};

/* The shutdown choices that a scenario has in addition to enum groups_shutdown. */
enum { SCENARIO_SHUTDOWN_CONDITIONAL = SHUTDOWN_CLUSTER + 1, SCENARIO_SHUTDOWN_AS_CLUSTER };
/* The words for the shutdown choices. The first is AS_CLUSTER, which is not valid for a cluster. */
extern const struct schema_choice schema_shutdown_choices[];

extern const struct schema_map schema_failover, schema_placement, schema_balance;

/* Returns the reason, if any, why the VM can never run on a node. The VM's disks must have been
 * placed. */
enum obstacle group_rules_obstacle(const struct scenario *scenario, uint32_t vm, uint32_t node);
/* Rates a node for a VM that names no node, by the VM's owners and classes. A lower value is
 * better. */
int64_t group_rules_dislike(const struct scenario *scenario, const struct scenario_vm *vm,
                            uint32_t node);
/* Checks the settings for placement, balancing and failover. It runs after the rules for
 * storage. */
void group_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns how long a clustered VM waits for a silent node. */
int64_t group_rules_isolation(const struct scenario *scenario, const struct scenario_vm *vm);
/* Returns the isolation time of a node that is silent when its cluster starts after a loss of
 * power. */
int64_t group_rules_cold_isolation(const struct scenario *scenario,
                                   const struct scenario_cluster *cluster);

#endif
