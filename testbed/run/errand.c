/* testbed/run/errand.c - runs a call in a task of a node. */
#include "testbed/run/errand.h"

#include "cluster/base/tasks.h"
#include "testbed/world/node_services.h"
#include "testbed/world/service_vms.h"

/* The errand as its node has it, which may be another process. */
struct ticket {
    struct errand copy;
    struct errand *original;
    struct world_machine *node;
    bool has_run;
};

static void end(struct world *world, const void *data)
{
    const struct ticket *ticket = data;
    (void)world;
    ticket->original->succeeded = ticket->copy.succeeded;
    ticket->original->running = false;
    if (ticket->has_run) {
        timeline_look_soon(ticket->original->timeline);
    }
}

RT_BLOCKS static void run(struct rt *rt, void *context)
{
    struct ticket *ticket = context;
    struct world *world = ticket->node->world;
    if (ticket->copy.stops_host) {
        vms_stop_host(world_service(ticket->node, &node_service_vms));
    }
    ticket->copy.succeeded =
        ticket->copy.call == NULL ||
        ticket->copy.call(rt, world_groups(world, ticket->copy.node), ticket->copy.argument);
    ticket->has_run = true;
    world_show(world, WORLD_IN_PASSING, end, ticket, sizeof *ticket);
}

static void begin(struct world_machine *node, void *data)
{
    struct ticket *ticket = arena_alloc(&node->world->arena, sizeof *ticket);
    *ticket = *(const struct ticket *)data;
    ticket->node = node;
    if (!spawn_detached(node->rt, "errand", run, ticket)) {
        world_show(node->world, WORLD_IN_PASSING, end, ticket, sizeof *ticket);
    }
}

void errand_start(struct errand *errand)
{
    const struct world *world = errand->timeline->world;
    errand->running = false; /* an earlier attempt may have been lost with its node */
    if (errand->node == SIM_NONE ||
        !world_runs_service(world, errand->node,
                            errand->call != NULL ? &node_service_groups : &node_service_vms)) {
        return;
    }
    struct ticket ticket = {.copy = *errand, .original = errand};
    errand->incarnation = machine_incarnation(world->nodes[errand->node].machine);
    errand->running = true;
    world_tell(world, errand->node, begin, &ticket, sizeof ticket);
}

bool errand_is_over(const struct errand *errand)
{
    if (!errand->running) {
        return true;
    }
    const struct machine *machine = errand->timeline->world->nodes[errand->node].machine;
    return !machine_is_on(machine) || machine_incarnation(machine) != errand->incarnation;
}
