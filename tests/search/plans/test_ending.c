/* tests/search/plans/test_ending.c - which faults of which servers get an ending (ending.h, N8). */
#include "language/scenario_load.h"
#include "servers/trials/ending.h"

#include <criterion/criterion.h>

#define GUESTS "resources: {guest: {domain: guest}}\n"
#define STORE(DISKS)                                                                               \
    "  store: {node: node1, memory: 96MiB, nics: [lan], disks: [" DISKS "],\n"                     \
    "          guest: {image: own, services: {nfs: {run: nfs, spared: true}}}}\n"
#define SHARED "both: {size: 16MiB, vms: db*}"
#define OWN    "one: {size: 16MiB, vms: db1}, two: {size: 16MiB, vms: db2}"

Test(ending, follows_only_faults_that_may_harm_a_copy)
{
    static const struct {
        const char *further_lines, *luns, *disks;
        uint32_t after_kill, after_power_cut;
        const char *second_service; /* That of db2, if it is no peer of db1. */
    } cases[] = {
        {"", OWN, "64MiB", 1, 1, NULL},
        {"", SHARED, "64MiB", 4, 4, NULL},
        {GUESTS, OWN, "64MiB", 4, 1, NULL},
        {GUESTS, SHARED, "64MiB", 0, 0, NULL},
        {GUESTS, SHARED, "64MiB, 64MiB", 4, 4, NULL},
        {"", OWN, "64MiB", 1, 1, "standby"},
        {STORE("64MiB"), OWN, "64MiB", 1, 1, NULL},
        {STORE("64MiB"), OWN, "64MiB", 4, 4, "worker"},
        {STORE(""), OWN, "64MiB", 1, 1, "worker"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[1024];
        snprintf(text, sizeof text,
                 "networks: {lan: 1Gbit/s}\n"
                 "nodes: {node1..node2: {memory: 1GiB, nics: [lan], disks: [1GiB]}}\n"
                 "sans: {array: {portals: [lan], disks: [1GiB], luns: {%s}}}\n"
                 "images: {own: {debian: [etcd-server]}}\n"
                 "vms:\n"
                 "  db1: {node: node1, memory: 96MiB, nics: [lan], disks: [%s],\n"
                 "        guest: {image: own, services: {db: db}}}\n"
                 "  db2: {node: node2, memory: 96MiB, nics: [lan], disks: [%s],\n"
                 "        guest: {image: own, services: {%s: db}}}\n"
                 "%s",
                 cases[i].luns, cases[i].disks, cases[i].disks,
                 cases[i].second_service != NULL ? cases[i].second_service : "db",
                 cases[i].further_lines);
        struct sketch sketch;
        sketch_from_text(&sketch, text, 0);
        struct scenario *scenario = sketch_load(&sketch, stderr);
        cr_assert_not_null(scenario, "case %zu", i);

        cr_expect_eq(ending_period(scenario, 0, FAULT_CLASS_KILL), cases[i].after_kill, "case %zu",
                     i);
        cr_expect_eq(ending_period(scenario, 0, FAULT_CLASS_POWER_CUT), cases[i].after_power_cut,
                     "case %zu", i);
        cr_expect_eq(ending_period(scenario, 0, FAULT_CLASS_CLOCK), 0, "case %zu", i);
        scenario_free(scenario);
        sketch_close(&sketch);
    }
}
