/* Tests which worlds get hard guests. */
#include "language/scenario_load.h"
#include "language/vms/scenario_vms.h"
#include "search/fuzz/plans/hard_guests.h"

#include <criterion/criterion.h>

#define SEEDS 40U

/* Its policy has the short form, and its parts are ranges. */
static const char world[] = "networks: {lan: 1Gbit/s}\n"
                            "policy: qemu\n"
                            "nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}\n"
                            "vms: {web1..web2: {node: node1, memory: 128KiB}}\n"
                            "end: {at: 1s}\n";

Test(hard_guests, each_kind_is_drawn)
{
    uint32_t busy = 0, large = 0, scattered = 0;
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        struct sketch sketch;
        sketch_from_text(&sketch, world, 0);
        sketch_set(&sketch, "hard-guests", "true");
        hard_guests_draw(&sketch, seed);

        struct scenario *scenario = sketch_load(&sketch, stderr);
        cr_assert_not_null(scenario);
        cr_expect_eq(scenario->policy.like, SCENARIO_POLICY_QEMU);
        busy += scenario->vms[1].guest.writer_count > 0;
        large += scenario->vms[1].startup_bytes >= 4 << 20;
        scattered += scenario->vms[1].guest.balloon.is_scattered;
        scenario_free(scenario);
        sketch_close(&sketch);
    }
    cr_expect(busy > 0 && large > 0 && scattered > 0, "%u, %u, %u", busy, large, scattered);
}

Test(hard_guests, other_worlds_keep_their_guests)
{
    for (uint32_t seed = 1; seed <= SEEDS; seed++) {
        struct sketch sketch;
        sketch_from_text(&sketch, world, 0);
        if (seed % 2 == 0) {
            sketch_set(&sketch, "hard-guests", "false");
        }

        const char *before = sketch_text(&sketch);
        hard_guests_draw(&sketch, seed);
        cr_expect_str_eq(sketch_text(&sketch), before);
        sketch_close(&sketch);
    }
}
