/* Runs seeded storms of random faults on a cluster of five nodes. All oracles must hold, and
 * every VM must run at the end. A storm that fails is printed as a scenario. */
#include <criterion/criterion.h>

#include "tests/lib/migration/rig.h"
#include "tools/bench/cluster_storm.h"

#include <stdio.h>
#include <stdlib.h>

/* Runs one storm for each seed. With ORRERY_TEST_LONG, `long_seeds` replaces `seeds` as their
 * number. */
static void weather(enum storm_disks disks, uint32_t seeds, uint32_t long_seeds)
{
    uint32_t count = getenv("ORRERY_TEST_LONG") != NULL ? long_seeds : seeds / RIG_STRIDE(1, 20);
    for (uint32_t seed = 1; seed <= count; seed++) {
        char why[512];
        char *text = cluster_storm(seed, disks);
        bool holds = rig_holds(text, why, sizeof why);
        if (!holds) {
            (void)fputs(text, stderr);
        }
        free(text);
        cr_assert(holds, "seed %u: %s", seed, why);
    }
}

Test(storm, without_disks)
{
    weather(STORM_NO_DISKS, 100, 10000);
}

Test(storm, on_luns)
{
    weather(STORM_LUNS, 20, 2000);
}

Test(storm, on_a_shared_volume)
{
    weather(STORM_VOLUME, 20, 1000);
}
