/* checks/oracles/trackers/clusters.h - what the oracles of clusters share: which member a
 * record comes from, and which of a cluster's assumptions the scenario breaks. */
#ifndef ORRERY_CHECKS_ORACLES_CLUSTERS_H
#define ORRERY_CHECKS_ORACLES_CLUSTERS_H

#include "checks/oracles/oracle.h"
#include "cluster/members/members_records.h"
#include "cluster/members/raft/raft.h"
#include "language/hosts/scenario_clusters.h"

struct cluster_origin {
    const struct scenario_cluster *cluster;
    uint32_t index;  /* The cluster's index in the scenario. */
    uint32_t node;   /* The node's index in the scenario. */
    uint32_t member; /* The node's index in the cluster. */
};
/* Finds the cluster and member that a record comes from. Returns false if the origin is not a
 * node of a cluster, or if the cluster guarantees nothing because its witness disk has lost or
 * falsified acknowledged writes. */
bool clusters_origin(const struct oracle_run *oracle, const struct record *record,
                     struct cluster_origin *out);
/* Returns whether a forced quorum has split two nodes of a cluster, and they have not rejoined
 * since. Each side may then run the same VM, because the administrator has asserted that the
 * other side is down. */
bool clusters_are_forced_apart(const struct oracle_run *oracle, uint32_t node, uint32_t other);
/* Returns whether the node is a paused cluster member, which must receive no VMs. */
bool clusters_is_paused(const struct oracle_run *oracle, uint32_t node);

#endif
