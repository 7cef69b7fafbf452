/* testbed/oracles/trackers/clusters.h - what the oracles of clusters share: whose record it is, and which of
 * a cluster's assumptions the scenario breaks. */
#ifndef ORRERY_TESTBED_ORACLES_CLUSTERS_H
#define ORRERY_TESTBED_ORACLES_CLUSTERS_H

#include "cluster/members/members_records.h"
#include "cluster/members/raft/raft.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/oracles/oracle.h"

struct cluster_origin {
    const struct scenario_cluster *cluster;
    uint32_t index, node, member;
};
/* False if the record is not from a node of a cluster, or if the cluster promises nothing because
 * the disk of its witness has lost or falsified what it had confirmed. */
bool clusters_origin(const struct oracle_run *oracle, const struct record *record,
                     struct cluster_origin *out);
/* Whether a forced quorum has split two nodes of a cluster, and they have not met since. Each side
 * may then run the same VM: the administrator has vouched that the other side is down. */
bool clusters_forced_apart(const struct oracle_run *oracle, uint32_t node, uint32_t other);
/* Whether the node is a member that is to get no VMs. */
bool clusters_is_paused(const struct oracle_run *oracle, uint32_t node);

#endif
