/* testbed/world/service_members.h - how the cluster service of a node is stopped and started. */
#ifndef ORRERY_TESTBED_SERVICE_MEMBERS_H
#define ORRERY_TESTBED_SERVICE_MEMBERS_H

#include "cluster/members/members.h"
#include "testbed/world/world.h"

/* Nothing happens to a node that is off. */
void world_set_cluster_service(struct world_machine *node, bool runs, uint64_t cause);

/* As the node sees it. One that is off, or does not answer, has none. */
struct world_lease {
    bool quorum;
    rt_time left_ns;
};
struct world_lease world_lease_of(const struct world *world, uint32_t node);

/* What a node's cluster says of it, through the node that takes its orders. False if none answers. */
bool world_member_info(const struct world *world, uint32_t node, struct member_info *out);

#endif
