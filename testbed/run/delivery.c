/* testbed/run/delivery.c - chooses the member that gets an order, and knows when to give up. */
#include "testbed/run/delivery.h"

#include "testbed/language/scenario_clusters.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/run/lost_nodes.h"
#include "testbed/world/service_groups.h"
#include "testbed/world/service_members.h"

struct delivery delivery_begin(const struct world *world, uint64_t *last_id, sim_time patience_ns)
{
    sim_time now = sim_now(world->sim);
    *last_id = (uint64_t)now > *last_id ? (uint64_t)now : *last_id + 1;
    return (struct delivery){.id = *last_id,
                             .node = SIM_NONE,
                             .patience_ns = patience_ns,
                             .deadline = now + patience_ns,
                             .passed_over_since = SIM_NEVER};
}

static bool has_quorum(struct delivery *delivery, const struct world *world)
{
    if (!delivery_is_held(delivery, world) || !world_has_quorum(world, delivery->node)) {
        return false;
    }
    delivery->is_in_doubt = true;
    delivery->deadline = sim_now(world->sim) + delivery->patience_ns;
    delivery->passed_over_since = SIM_NEVER;
    return true;
}

sim_time delivery_note(struct delivery *delivery, const struct world *world, uint32_t node)
{
    delivery->node = node;
    delivery->passed_over_since = SIM_NEVER;
    delivery->incarnation = machine_incarnation(world->nodes[node].machine);
    (void)has_quorum(delivery, world);
    /* The node's clock may be slow. */
    return (delivery->deadline - sim_now(world->sim)) / 10 * 9 + 1;
}

bool delivery_is_held(const struct delivery *delivery, const struct world *world)
{
    const struct machine *machine =
        delivery->node != SIM_NONE ? world->nodes[delivery->node].machine : NULL;
    return machine != NULL && machine_is_on(machine) &&
           machine_incarnation(machine) == delivery->incarnation;
}

static bool is_evicted(const struct world *world, uint32_t node)
{
    struct member_info member;
    return world_member_info(world, node, &member) && member.is_evicted;
}

uint32_t delivery_next(struct delivery *delivery, const struct world *world, uint32_t near)
{
    if (has_quorum(delivery, world) || sim_now(world->sim) >= delivery->deadline) {
        return SIM_NONE;
    }
    uint32_t contact = world_groups_contact(world, near);
    if (contact == SIM_NONE || !delivery_is_held(delivery, world)) {
        return contact;
    }
    if (!world_has_quorum(world, contact)) {
        delivery->passed_over_since = SIM_NEVER;
        return SIM_NONE;
    }
    sim_time now = sim_now(world->sim);
    delivery->passed_over_since =
        delivery->passed_over_since != SIM_NEVER ? delivery->passed_over_since : now;
    bool is_due = now - delivery->passed_over_since >= ORDER_SILENCE_NS ||
                  lost_nodes_has(world, delivery->node) || is_evicted(world, delivery->node) ||
                  delivery->deadline - now <= ORDER_SILENCE_NS;
    return is_due ? contact : SIM_NONE;
}

bool delivery_has_failed(const struct delivery *delivery, struct world *world, uint32_t near,
                         struct result *out)
{
    if (sim_now(world->sim) < delivery->deadline) {
        return false;
    }
    const char *cluster = world->scenario->clusters[world->scenario->nodes[near].cluster].name;
    *out = delivery->is_in_doubt
               ? timeline_result(
                     world, OUTCOME_IN_DOUBT,
                     REASON(NO_QUORUM, "%s lost its quorum, and may still carry the order out"),
                     cluster)
               : timeline_result(world, OUTCOME_FAILED, REASON(NO_QUORUM, "%s has no quorum"),
                                 cluster);
    return true;
}
