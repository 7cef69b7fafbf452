/* Tests a standalone host whose stored entry for a VM is damaged (cluster/vms/vm_entry.h E7). */
#include "testbed/world/inventory.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>

static const char text[] = "networks: {lan: 1Gbit/s}\n"
                           "nodes: {h1..h2: {memory: 16MiB, nics: [lan]}}\n"
                           "vms: {db: {node: h1, memory: 256KiB, starts-with-node: true}}\n"
                           "timeline:\n"
                           "- {at: 2s, fault: {machine: h*, crash: true, for: 1s}}\n"
                           "- {at: 5s, power: {machine: db, do: power-on}}\n"
                           "- {at: 6s, fault: {machine: h*, crash: true, for: 1s}}\n"
                           "- {at: 9s, live-migrate: {vm: db, to: h2}}\n"
                           "- {at: 11s, fault: {machine: h*, crash: true, for: 1s}}\n"
                           "end: {at: 14s}\n"
                           "expect: [db.state == running and db.node == h2]\n";

static void damage(struct rt *rt, void *context)
{
    (void)context;
    cr_assert_eq(rt_store_put(rt, "vms/saved/0", "???", 3, RT_FOREVER), RT_OK);
}

Test(damaged, no_host_claims_the_vm_before_it_is_started_there)
{
    struct scenario_run run;
    scenario_run_make(&run, "damaged", text, "");
    const struct world *world = run_world(run.run);
    (void)run_go(run.run, SIM_S);
    for (uint32_t node = 0; node < 2; node++) {
        struct rt_task *task = NULL;
        cr_assert_eq(rt_spawn(world->nodes[node].rt, "test", damage, NULL, &task), RT_OK);
        rt_detach(world->nodes[node].rt, task);
    }
    (void)run_go(run.run, 4 * SIM_S);
    for (uint32_t node = 0; node < 2; node++) {
        const struct vm_view view = world_see_vm(world, node, 0);
        cr_expect(!view.lives_here && !view.lives_elsewhere && !view.is_on, "node %u", node);
    }
    (void)run_go(run.run, 8 * SIM_S);
    cr_expect(world_see_vm(world, 0, 0).lives_here && world_see_vm(world, 0, 0).runs);
    cr_expect(!world_see_vm(world, 1, 0).lives_here);
    scenario_run_go(&run, "damaged");
    scenario_run_verdicts(&run, "damaged", "p");
    scenario_run_close(&run);
}
