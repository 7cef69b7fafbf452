/* testbed/world/services/service_array.c - the iSCSI target of a controller; world_sans.c fills in its
 * settings. */
#include "language/storage/scenario_shares.h"
#include "testbed/world/services/node_services.h"

static const void *settings_of(struct world *world, struct scenario_part machine)
{
    const struct scenario *scenario = world->scenario;
    bool is_of_array = machine.kind == SCENARIO_CONTROLLER &&
                       !scenario_is_file_server(scenario, scenario->controllers[machine.index].san);
    return is_of_array ? &world->controllers[machine.index].array : NULL;
}

static void *start(struct world_machine *machine, const void *settings)
{
    machine->target = iscsi_array_start(machine->rt, settings);
    return machine->target;
}

static void forget(struct world_machine *machine)
{
    machine->target = NULL;
}

static void check(struct rt *rt, const void *running)
{
    iscsi_array_check(rt, running);
}

const struct node_service node_service_array = {
    .name = "array",
    .settings = settings_of,
    .start = start,
    .check = check,
    .forget = forget,
};
