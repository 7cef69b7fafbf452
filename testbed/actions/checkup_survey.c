#include "testbed/actions/checkup_survey.h"

#include "cluster/base/paths.h"
#include "cluster/shares/shares.h"
#include "cluster/storage/lun_fence.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_groups.h"
#include "testbed/world/storage/world_layouts.h"
#include "vm/hypervisor/balloon.h"

static int64_t memory_limit(struct world *world, uint32_t node, struct subject subject)
{
    struct vm_instance *instance =
        vm_host_find(&world->nodes[node].vm_host, world->vm_specs[subject.part].name);
    if (instance == NULL || vm_instance_balloon(instance) == NULL) {
        return QUANTITY_ABSENT;
    }
    const struct rt_memory_limits *limits = balloon_limits(vm_instance_balloon(instance));
    const uint64_t values[MEMORY_LIMITS] = {limits->minimum, limits->maximum,
                                            limits->buffer_permille, limits->priority};
    return (int64_t)values[subject.index];
}

static int64_t preferred_owners(const struct world *world, uint32_t node, uint32_t vm)
{
    const struct scenario *scenario = world->scenario;
    const uint32_t cluster = scenario->vms[vm].cluster;
    if (cluster != scenario->nodes[node].cluster || !world_has_quorum(world, node)) {
        return QUANTITY_ABSENT;
    }
    const struct preferred_owners *owners =
        groups_preferred_owners(world_groups(world, node), scenario->vms[vm].name);
    uint32_t nodes[MEMBERS_MAX];
    for (uint32_t i = 0; i < owners->count; i++) {
        nodes[i] = scenario->clusters[cluster].nodes.items[owners->members[i]].index;
    }
    return effects_list_value(&(struct scenario_indices){.items = nodes, .count = owners->count});
}

static int64_t is_paused(const struct world *world, uint32_t node)
{
    const struct scenario *scenario = world->scenario;
    if (!world_has_quorum(world, node)) {
        return QUANTITY_ABSENT;
    }
    return groups_is_paused(
        world_groups(world, node),
        scenario_member_of(&scenario->clusters[scenario->nodes[node].cluster], node));
}

/* Returns a setting as the node knows it, or QUANTITY_ABSENT if the node cannot tell. */
static int64_t setting(void *context, uint32_t node, struct subject subject)
{
    struct world *world = context;
    if (subject.aspect == ASPECT_MEMORY_LIMIT) {
        return memory_limit(world, node, subject);
    }
    if (subject.aspect == ASPECT_PREFERRED_OWNERS) {
        return preferred_owners(world, node, subject.part);
    }
    if (subject.aspect == ASPECT_NODE_PAUSED) {
        return is_paused(world, node);
    }
    SIM_ASSERT(subject.aspect == ASPECT_CONTROLLERS);
    const struct vm_layout *layout = world_layout_at_first_site(world, node, subject.part);
    return layout != NULL ? layout->current->controllers : QUANTITY_ABSENT;
}

/* Returns whether a member knows this path to another member, and the path's silence equals
 * `is_silent`. Members send no redirected I/O and no requests of mirrors over a silent path. */
static bool has_path(const struct world *world, const struct members *members,
                     struct checkup_path path, bool is_silent)
{
    const struct scenario *scenario = world->scenario;
    const struct world_machine *peer = &world->nodes[path.to.index];
    const struct scenario_cluster *cluster = &scenario->clusters[peer->node->cluster];
    struct paths paths = {0};
    members_paths(members, scenario_member_of(cluster, path.to.index), &paths);
    for (uint32_t i = 0; i < paths.count; i++) {
        for (uint32_t k = 0; paths.each[i].is_silent == is_silent && k < peer->link_count; k++) {
            if (peer->networks[k] == path.network && peer->addresses[k].v == paths.each[i].ip4) {
                return true;
            }
        }
    }
    return false;
}

static bool is_path_unused(void *context, struct checkup_path path)
{
    const struct world *world = context;
    const struct world_machine *node = &world->nodes[path.node];
    const char *name = scenario_part_name(world->scenario, path.to);
    if (path.to.kind == SCENARIO_LUN) {
        const struct storage_service *storage = world_service(node, &node_service_storage);
        return storage != NULL && storage_is_path_down(storage, name, path.number);
    }
    if (path.to.kind == SCENARIO_SHARE) {
        const struct shares_service *shares = world_service(node, &node_service_shares);
        return shares != NULL && shares_lack_channel(shares, name, path.number);
    }
    const struct members *members = world_service(node, &node_service_members);
    return members != NULL && has_path(world, members, path, true);
}

static bool is_member_path_used(void *context, struct checkup_path path)
{
    const struct world *world = context;
    const struct members *members = world_service(&world->nodes[path.node], &node_service_members);
    return members != NULL && has_path(world, members, path, false);
}

struct checkup_survey checkup_survey_of(struct world *world)
{
    return (struct checkup_survey){setting, is_path_unused, is_member_path_used, world};
}
