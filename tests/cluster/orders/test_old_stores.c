/* Nodes boot from the stores, and so from the cluster database, that an earlier release has written.
 *
 * The stores are replaced while the cluster is idle, and then all nodes lose power. The oracles
 * have not seen the run that wrote the stores, so only the expectations are checked. */
#include "sim/runtime/rt_side.h"
#include "testbed/world/world.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char scenario[] =
    "networks: {lan: 1Gbit/s}\n"
    "sans: {s: {portals: [lan], disks: [1GiB], luns: {l1: {size: 64MiB, shared: true}}}}\n"
    "nodes:\n"
    "  n1..n3: {memory: 32MiB, nics: [lan]}\n"
    "  lone: {memory: 32MiB, nics: [lan], disks: [64MiB]}\n"
    "clusters: {c: {nodes: n*}}\n"
    "vms:\n"
    "  a: {cluster: c, node: n1, memory: 256KiB,\n"
    "      disks: [{size: 1MiB, place: s/l1}, {size: 1MiB, place: s/l1, bus: scsi}]}\n"
    "  b: {cluster: c, node: n2, memory: 256KiB}\n"
    "  own: {node: lone, memory: 256KiB, disks: [1MiB, {size: 1MiB, bus: scsi}]}\n"
    "timeline:\n"
    "  - {at: 5200ms, fault: {machine: [n*, lone], crash: true, for: 1s}}\n"
    "  - {at: 50s, remove-disk: a, as: one}\n"
    "  - {at: 50s, remove-disk: own, as: two}\n"
    "  - {at: 51s, add-disk: a, as: three}\n"
    "  - {at: 55s, drain: {node: n3, to: [n1]}, as: paused}\n"
    "  - {at: 57s, patch: {cluster: c, reboot: 1s}, as: night}\n"
    "end: {when: night.end, at-most: 5min}\n"
    "expect:\n"
    "  - one.outcome == refused and two.outcome == refused and three.outcome == succeeded\n"
    "  - paused.failed == 1\n"
    "  - a.state == running and b.state != running\n"
    "  - night.patched >= 2\n";

static const char *stores; /* The path of the file of stores. Each test runs in its own process. */

/* Replaces the node's store with its entries in the file `stores`. Each line has a node name, a
 * key and a hexadecimal value. */
static void fill_store(struct rt *rt, void *context)
{
    const struct world_machine *node = context;
    static const int digits_max = 1023;
    char line[1200];
    char name[16];
    char key[64];
    char digits[1024];
    FILE *file = fopen(stores, "r");
    cr_assert_not_null(file);
    node_store_forget(node->side->store, "", "");
    while (fgets(line, sizeof line, file) != NULL) {
        if (sscanf(line, "%15s %63s %1023s", name, key, digits) != 3 ||
            strcmp(name, node->name) != 0) {
            continue;
        }
        uint8_t bytes[512];
        uint32_t length = (uint32_t)strlen(digits) / 2;
        cr_assert_lt(strlen(digits), (size_t)digits_max);
        for (size_t i = 0; i < length; i++) {
            const char pair[] = {digits[2 * i], digits[(2 * i) + 1], 0};
            bytes[i] = (uint8_t)strtoul(pair, NULL, 16);
        }
        cr_assert_eq(rt_store_put(rt, key, bytes, length, RT_FOREVER), RT_OK);
    }
    cr_assert_eq(fclose(file), 0);
}

static void open_and_give_orders(const char *file)
{
    stores = file;
    struct scenario_run run;
    scenario_run_make(&run, "old stores", scenario, "");
    struct world *world = run_world(run.run);
    cr_assert_neq(run_go(run.run, 5 * SIM_S), RUN_OVER);
    for (uint32_t i = 0; i < run.scenario->node_count; i++) {
        struct rt_task *task = NULL;
        cr_assert_eq(rt_spawn(world->nodes[i].rt, "fill", fill_store, &world->nodes[i], &task),
                     RT_OK);
        rt_detach(world->nodes[i].rt, task);
    }
    scenario_run_go(&run, "old stores");
    for (uint32_t i = 0; i < run.scenario->expect_count; i++) {
        struct judge_expectation expectation;
        judge_expectation(run_judge(run.run), i, &expectation);
        cr_expect_eq(expectation.held, TRUTH_TRUE, "%s: %s\n%s", run.scenario->expect[i].text,
                     expectation.actual, run.story);
    }
    scenario_run_close(&run);
}

Test(old_stores, of_0_3_0)
{
    open_and_give_orders("tests/data/released/0.3.0/stores.txt");
}

Test(old_stores, of_0_4_0)
{
    open_and_give_orders("tests/data/released/0.4.0/stores.txt");
}
