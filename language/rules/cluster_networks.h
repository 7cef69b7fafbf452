/* language/rules/cluster_networks.h - what a cluster uses each network for. */
#ifndef ORRERY_LANGUAGE_CLUSTER_NETWORKS_H
#define ORRERY_LANGUAGE_CLUSTER_NETWORKS_H

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_sites.h"

/* Lists the networks of the cluster's nodes, and decides their roles and metrics. */
void cluster_networks_decide(struct scenario *scenario, struct scenario_cluster *cluster,
                             struct diagnostics *diagnostics);
/* Returns the worst of the routes from a cluster network to the networks that are joined with
 * it. */
struct scenario_route cluster_network_reach(const struct scenario *scenario,
                                            const struct scenario_cluster *cluster,
                                            const struct scenario_cluster_network *use);
/* Returns a network's rank for migrations, or 0 if the cluster never migrates over it. The
 * lowest rank is tried first, and networks may share a rank. */
uint32_t cluster_migration_rank(const struct scenario *scenario,
                                const struct scenario_cluster *cluster, uint32_t network);
/* Returns the networks that a migration of the VM to or from the node tries by default. These
 * are the node's networks, sorted by rank within a cluster, and then with the networks that the
 * VM does not use first. */
struct scenario_indices migration_networks_of(struct scenario *scenario, uint32_t vm,
                                              uint32_t node);

#endif
