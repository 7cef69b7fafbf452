/* testbed/world/services/service_user.c - starts a user's own services on the machines that `software` names. */
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/user_services.h"
#include "testbed/world/services/node_services.h"
#include "testbed/world/services/service_crash.h"

/* One service on one machine. */
struct instance {
    const struct rt_service *service;
    struct rt_service_settings settings;
    struct instance *next;
};

/* Returns a new instance of the user's service, with the addresses of all its peers. `self` is its
 * position in `software->machines`. */
static struct instance *new_instance(struct world *world, const struct scenario_software *software,
                                     uint32_t self)
{
    const struct scenario_parts *machines = &software->machines;
    struct instance *instance = arena_alloc(&world->arena, sizeof *instance);
    uint32_t *peers = arena_alloc(&world->arena, machines->count * sizeof *peers);
    for (uint32_t i = 0; i < machines->count; i++) {
        const struct scenario_indices *nics =
            scenario_part_nics(world->scenario, machines->items[i]);
        peers[i] = world_address(world, machines->items[i],
                                 scenario_nic_towards(world->scenario, nics, software->over))
                       .v;
    }
    instance->service = user_service_named(software->service);
    instance->settings = (struct rt_service_settings){
        peers, machines->count, self, software->arguments != NULL ? software->arguments : ""};
    return instance;
}

/* Returns a linked list of the instances of user services on this machine, or NULL if there are
 * none. */
static const void *settings_of(struct world *world, struct scenario_part machine)
{
    struct instance *first = NULL, **link = &first;
    for (uint32_t i = 0; i < world->scenario->software_count; i++) {
        const struct scenario_software *software = &world->scenario->software[i];
        for (uint32_t self = 0; self < software->machines.count; self++) {
            struct scenario_part named = software->machines.items[self];
            if (named.kind == machine.kind && named.index == machine.index) {
                *link = new_instance(world, software, self);
                link = &(*link)->next;
            }
        }
    }
    return first;
}

static void run(struct rt *rt, void *context)
{
    const struct instance *instance = context;
    service_crash_watch(instance->service->name);
    instance->service->run(rt, &instance->settings);
}

/* Starts a task for each user service in the list `settings`, and returns the list. A service whose
 * task cannot be spawned is silently skipped. */
static void *start(struct world_machine *machine, const void *settings)
{
    struct rt *rt = machine->rt;
    struct instance *first = (struct instance *)settings;
    for (struct instance *instance = first; instance != NULL; instance = instance->next) {
        struct rt_task *task = NULL;
        if (rt_spawn(rt, instance->service->name, run, instance, &task) == RT_OK) {
            rt_detach(rt, task);
        }
    }
    return first;
}

const struct node_service node_service_user = {
    .name = "user", .settings = settings_of, .start = start, .holds_pages = true};
