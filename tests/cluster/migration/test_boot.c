/* Tests H7: the source of a migration reboots just after its commit point, and cannot recover
 * from its journal. A scenario cannot inject faults into the calls that services make at
 * startup, so the test replaces the node's runtime tables. */
#include <criterion/criterion.h>

#include "base/diagnostics.h"
#include "language/scenario_load.h"
#include "testbed/run/run.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/world.h"

#include <string.h>

#define MENDED_NS (7 * SIM_S)

static const char scenario_text[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {node1..node2: {memory: 16MiB, nics: [lan]}}\n"
    "vms: {db: {node: node1, memory: 128KiB}}\n"
    "timeline:\n"
    "- {at: 1s, live-migrate: {vm: db, to: node2}, as: move}\n"
    "- {when: move.step == resume, fault: {link: node1/lan, down: true, for: 1s}}\n"
    "- {when: move.step == resume, fault: {machine: node1, crash: true, for: 1s}}\n"
    "- {at: 4s, power: {machine: db, do: power-on}}\n"
    "end: {at: 20s}\n";

enum trouble { CANNOT_LIST, CANNOT_READ, CANNOT_SPAWN, TROUBLES };

static enum trouble trouble;
static struct world *world;
static struct rt sound;
static uint32_t failures;

/* Returns whether to fail this call, and counts the failure. Only the migration's calls of the
 * selected kind fail, until MENDED_NS. */
static bool fails(enum trouble which, const char *name)
{
    bool does = which == trouble && sim_now(world->sim) < MENDED_NS &&
                strncmp(name, "migration", strlen("migration")) == 0;
    failures += does;
    return does;
}

static enum rt_error list(struct rt *rt, const char *prefix, const char *after, char *key,
                          uint32_t capacity)
{
    return fails(CANNOT_LIST, prefix) ? RT_MEDIUM
                                      : sound.store->next(rt, prefix, after, key, capacity);
}

static enum rt_error get(struct rt *rt, const char *key, void *bytes, uint32_t capacity,
                         uint32_t *length)
{
    return fails(CANNOT_READ, key) ? RT_MEDIUM : sound.store->get(rt, key, bytes, capacity, length);
}

static enum rt_error spawn(struct rt *rt, const char *name, void (*body)(struct rt *, void *),
                           void *context, struct rt_task **out)
{
    return fails(CANNOT_SPAWN, name) ? RT_NO_MEMORY
                                     : sound.node->spawn(rt, name, body, context, out);
}

/* Runs the scenario with the selected calls failing on the source, and checks that the VM does
 * not start there. */
static void run_with_trouble(const struct scenario *scenario)
{
    char why[256];
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER, .version = "test"},
                why, sizeof why);
    cr_assert_not_null(run, "%s", why);
    world = run_world(run);
    (void)run_go(run, 1500 * SIM_MS);

    struct rt *rt = world->nodes[0].rt;
    struct rt_store_table store = *rt->store;
    struct rt_node_table node = *rt->node;
    sound = *rt;
    store.next = list;
    store.get = get;
    node.spawn = spawn;
    rt->store = &store;
    rt->node = &node;

    failures = 0;
    (void)run_go(run, MENDED_NS - SIM_S);
    cr_expect_gt(failures, 0, "trouble %d", trouble);
    struct rt_vm *instance = NULL;
    cr_expect_eq(rt_vm_find(rt, "db", &instance), RT_NOT_FOUND, "trouble %d", trouble);

    (void)run_go(run, 15 * SIM_S);
    if (trouble != CANNOT_SPAWN) {
        cr_expect_eq(rt_vm_find(rt, "db", &instance), RT_NOT_FOUND, "trouble %d", trouble);
        cr_expect_eq(world_home_of_vm(world, 0), 1, "trouble %d", trouble);
    }

    rt->store = sound.store;
    rt->node = sound.node;
    cr_assert_eq(run_go(run, SIM_NEVER), RUN_OVER);
    cr_assert(run_finish(run, why, sizeof why), "%s", why);
    run_free(run);
}

Test(boot, a_vm_that_was_given_does_not_start_at_its_source)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario =
        scenario_load_text("boot", scenario_text, sizeof scenario_text - 1, NULL, diagnostics);
    cr_assert_not_null(scenario);
    for (trouble = 0; trouble < TROUBLES; trouble++) {
        run_with_trouble(scenario);
    }
    scenario_free(scenario);
    diagnostics_free(diagnostics);
}
