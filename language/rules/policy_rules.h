/* language/rules/policy_rules.h - the policies of a scenario's migrations: what they leave open is decided, and drains get their migrations.
 *
 * For the loader. A policy is built up from the constants of the one that it is like (cluster/migration/migration_policy.h), or, where it does not
 * say, from the scenario's own; then come the keys that it has. */
#ifndef ORRERY_TESTBED_POLICY_RULES_H
#define ORRERY_TESTBED_POLICY_RULES_H

#include "cluster/migration/migration_policy.h"
#include "language/scenario.h"

/* Adds to the timeline an item for each VM that a drain may move, and its name. When all names are resolved, before conditions are checked. */
void policy_rules_add_moves(struct scenario *scenario, struct diagnostics *diagnostics);
/* Decides all policies, and checks that they can end. */
void policy_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics);
/* Returns how many migrations from or to the node one order may run at once under a decided policy, or 0 for
 * any number. `is_only_source` says that they all leave that node. */
uint32_t policy_rules_parallel(const struct scenario_policy *policy,
                               const struct scenario_node *node, bool is_only_source);
/* The scenario's policy, changed so that every migration converges. */
struct scenario_policy policy_rules_converging(const struct scenario *scenario, uint32_t vm);
/* Returns the default policy of a node: its cluster's, or else the scenario's. `node` may be
 * SIM_NONE. */
const struct scenario_policy *policy_rules_of_node(const struct scenario *scenario, uint32_t node);
/* Returns the default policy of the node on which a VM starts. `vm` may be SIM_NONE. */
const struct scenario_policy *policy_rules_of_vm(const struct scenario *scenario, uint32_t vm);
/* A decided policy as node software takes it. */
struct migration_policy policy_rules_policy(const struct scenario_policy *policy);
/* Whether a decided policy has all the constants of the one that it is like; a bandwidth cap and time-outs do not count. */
bool policy_rules_is_published(const struct scenario_policy *policy);
/* "hyper-v", ... */
const char *policy_rules_word(enum scenario_policy_like like);

#endif
