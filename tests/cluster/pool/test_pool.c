/* Tests the placement rules of pool layouts, the choice of network paths, and the shutdown of a
 * whole cluster. */
#include "cluster/base/paths.h"
#include "cluster/pool/pool_layout.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>

enum { NODES = 6, DRIVES = 2 * NODES, SLABS = 40 };

/* Returns whether a slab's copies are on different nodes and spread evenly over the fault
 * domains (P12). */
static bool is_spread(const struct pool_layout *layout, const struct pool_copy *copies,
                      uint32_t domains)
{
    uint32_t on_node[NODES] = {0}, in_domain[NODES] = {0};
    bool is = true;
    for (uint32_t i = 0; i < layout->mirrors->copies; i++) {
        is &= on_node[layout->drives[copies[i].drive].member]++ == 0;
        in_domain[layout->drives[copies[i].drive].domain]++;
    }
    for (uint32_t i = 0; i < domains * domains; i++) {
        is &= in_domain[i / domains] <= in_domain[i % domains] + 1;
    }
    return is;
}

/* Checks pool_may_move for each move of one of the slab's copies, and keeps the moves that are
 * allowed. */
static void try_moves(struct pool_layout *layout, uint32_t slab, uint32_t domains)
{
    struct pool_mirror *mirror = layout->mirrors;
    const struct pool_copy *copies = &mirror->table[(size_t)slab * mirror->copies];
    for (uint32_t i = 0; i < mirror->copies * DRIVES; i++) {
        const struct pool_move move = {slab, i / DRIVES, {(i + slab) % DRIVES, 0}},
                               back = {slab, move.copy, copies[move.copy]};
        const bool may = pool_may_move(layout, mirror, move);
        pool_apply_move(mirror, move);
        cr_assert_eq(may, move.to.drive != back.to.drive && is_spread(layout, copies, domains));
        if (!may) {
            pool_apply_move(mirror, back);
        }
    }
}

/* Compares pool_fewest_copies and pool_covers with a direct count, for a sample of the sets of
 * drives. */
static void check_counts(const struct pool_layout *layout)
{
    const struct pool_mirror *mirror = layout->mirrors;
    for (struct drive_set set = {{0}}; set.words[0] < 1U << DRIVES; set.words[0] += 13) {
        uint32_t fewest = mirror->copies;
        for (uint32_t slab = 0; slab < SLABS; slab++) {
            uint32_t count = 0;
            for (uint32_t i = 0; i < mirror->copies; i++) {
                count += drive_set_has(&set, mirror->table[(slab * mirror->copies) + i].drive);
            }
            fewest = count < fewest ? count : fewest;
        }
        cr_assert(pool_fewest_copies(layout, mirror, &set) == fewest &&
                  pool_covers(layout, mirror, &set) == (fewest > 0));
    }
}

Test(pool, copies_are_spread_and_stay_so)
{
    for (uint32_t domains = 2; domains <= NODES; domains++) {
        for (uint32_t copies = 2; copies <= POOL_COPIES_MAX; copies++) {
            struct pool_drive drives[DRIVES];
            struct pool_copy table[SLABS * POOL_COPIES_MAX];
            struct pool_mirror mirror = {
                .copies = copies, .sectors = UINT64_C(8) * SLABS, .table = table};
            struct pool_layout layout = {drives, &mirror, DRIVES, 1, 8, 8, 0, 0, false, false};
            uint64_t fitted = 0;
            for (uint32_t i = 0; i < DRIVES; i++) {
                drives[i] = (struct pool_drive){
                    .member = i / 2, .domain = i / 2 % domains, .sectors = 200 + (8 * i)};
            }
            cr_assert_null(pool_lay_out(&layout, &fitted));
            for (uint32_t slab = 0; slab < SLABS; slab++) {
                cr_assert(is_spread(&layout, &table[(size_t)slab * copies], domains));
                try_moves(&layout, slab, domains);
            }
            check_counts(&layout);
        }
    }
}

Test(pool, each_slab_of_a_stripe_has_a_copy_at_home)
{
    enum { COPIES = 3, SECTORS = 8 };
    struct pool_drive drives[DRIVES];
    struct pool_copy tables[NODES][SLABS * COPIES];
    struct pool_mirror stripes[NODES];
    struct pool_layout layout = {drives,  stripes, DRIVES, NODES, SECTORS,
                                 SECTORS, 0,       0,      true,  false};
    uint64_t fitted = 0;
    for (uint32_t i = 0; i < DRIVES; i++) {
        drives[i] = (struct pool_drive){.member = i / 2, .domain = i / 2, .sectors = 800 + (8 * i)};
    }
    for (uint32_t i = 0; i < NODES; i++) {
        stripes[i] = (struct pool_mirror){.copies = COPIES,
                                          .sectors = (uint64_t)SECTORS * SLABS,
                                          .stripe = i,
                                          .last_stripe = NODES - 1,
                                          .home = i,
                                          .table = tables[i]};
    }

    cr_assert_null(pool_lay_out(&layout, &fitted));
    for (uint64_t sector = 0; sector < pool_volume_sectors(stripes); sector += SECTORS) {
        const struct pool_striped at = pool_find_stripe(&layout, stripes, sector);
        const struct pool_copy *copies = pool_copies_at(&layout, &stripes[at.stripe], at.sector);
        cr_assert(is_spread(&layout, copies, NODES) && drives[copies->drive].member == at.stripe);
    }
}

Test(pool, a_small_home_gets_only_its_share)
{
    enum { COPIES = 3, SECTORS = 8, SMALL_SLOTS = SLABS, LARGE_SLOTS = 8 * SLABS };
    struct pool_drive drives[NODES];
    struct pool_copy tables[NODES][SLABS * COPIES];
    struct pool_mirror stripes[NODES];
    struct pool_layout layout = {drives,  stripes, NODES, NODES, SECTORS,
                                 SECTORS, 0,       0,     true,  false};
    uint64_t fitted = 0;
    for (uint32_t i = 0; i < NODES; i++) {
        const uint64_t slots = (2 * NODES) + (i == 0 ? SMALL_SLOTS : LARGE_SLOTS);
        drives[i] = (struct pool_drive){.member = i, .domain = i, .sectors = slots * SECTORS};
        stripes[i] = (struct pool_mirror){.copies = COPIES,
                                          .sectors = (uint64_t)SECTORS * SLABS,
                                          .stripe = i,
                                          .last_stripe = NODES - 1,
                                          .home = i,
                                          .table = tables[i]};
    }

    cr_assert_null(pool_lay_out(&layout, &fitted));
    const uint32_t share = NODES * SLABS * COPIES / (1 + (8 * (NODES - 1)));
    cr_expect(drives[0].used_slots + 1 >= share && drives[0].used_slots <= share + 1, "%u of %u",
              drives[0].used_slots, drives[0].slots);
}

/* Ceph, "CRUSH Maps": a device gets data in proportion to its weight, if the rule takes its class. */
Test(pool, each_volume_fills_its_own_drives_by_weight)
{
    enum { COPIES = 2, SECTORS = 8, COUNT = 120, UNIT_SLOTS = 200, VOLUMES = 2 };
    struct pool_drive drives[DRIVES];
    struct pool_copy tables[VOLUMES][COUNT * COPIES];
    struct pool_mirror volumes[VOLUMES];
    struct pool_layout layout = {.drives = drives,
                                 .mirrors = volumes,
                                 .drive_count = DRIVES,
                                 .mirror_count = VOLUMES,
                                 .region_sectors = SECTORS,
                                 .slab_sectors = SECTORS,
                                 .by_weight = true};
    uint64_t fitted = 0;
    for (uint32_t i = 0; i < VOLUMES; i++) {
        volumes[i] = (struct pool_mirror){.volume = i,
                                          .copies = COPIES,
                                          .sectors = (uint64_t)SECTORS * COUNT,
                                          .table = tables[i]};
    }
    for (uint32_t i = 0; i < DRIVES; i++) {
        drives[i] = (struct pool_drive){
            .member = i / 2, .domain = i / 2, .sectors = (uint64_t)(1 + i) * UNIT_SLOTS * SECTORS};
        drive_set_put(&volumes[0].barred, i, i % 2 == 0);
    }

    cr_assert_null(pool_lay_out(&layout, &fitted));
    for (const struct pool_mirror *volume = volumes; volume < volumes + VOLUMES; volume++) {
        uint32_t slots = 0;
        for (uint32_t i = 0; i < DRIVES; i++) {
            slots += drive_set_has(&volume->barred, i) ? 0 : drives[i].slots;
        }
        for (uint32_t i = 0; i < DRIVES; i++) {
            if (drive_set_has(&volume->barred, i)) {
                cr_expect_eq(volume->held[i], 0);
                cr_expect_not(pool_may_move(&layout, volume, (struct pool_move){.to.drive = i}));
            } else {
                const uint32_t share = COUNT * COPIES * drives[i].slots / slots;
                cr_expect(volume->held[i] + 1 >= share && volume->held[i] <= share + 2,
                          "drive %u has %u copies, and not %u", i, volume->held[i], share);
            }
        }
    }
}

Test(paths, equal_ones_take_turns_and_worse_ones_wait)
{
    struct paths paths = {0};
    cr_expect_eq(paths_take(&paths, paths_best(&paths, 0)), PATH_NONE);
    paths_add(&paths, 1, 20);
    paths_add(&paths, 2, 10);
    paths_add(&paths, 3, 10);
    cr_expect_eq(paths_take(&paths, paths_best(&paths, 0)), 1);
    cr_expect_eq(paths_take(&paths, paths_best(&paths, 0)), 2);
    paths_give_back(&paths, 2);
    cr_expect_eq(paths_take(&paths, paths_best(&paths, 0)), 2);
    paths.each[1].is_silent = true;
    paths_fail(&paths, 2, 0);
    cr_expect_eq(paths_best(&paths, 1), 1U << 0);
    paths_fail(&paths, 0, 1);
    cr_expect_eq(paths_best(&paths, 2), 1U << 2);
    paths.each[1].is_silent = false;
    cr_expect_eq(paths_best(&paths, PATH_REST_NS), 1U << 1 | 1U << 2);
}

/* Tests P14. Saving the VM ends long after the coordinator's node is ready to stop. */
Test(pool, an_orderly_stop_needs_no_repair)
{
    struct scenario_run run;
    scenario_run_open(
        &run, "stop",
        "networks: {lan: 1Gbit/s}\n"
        "nodes: {n1..n3: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}}\n"
        "clusters: {c: {nodes: n*, version: 2022, pool: n*/disk*,\n"
        "  volumes: {v: {size: 512MiB, mirror: 3, coordinator: n1}}}}\n"
        "vms: {db: {cluster: c, node: n2, memory: 32MiB, disks: [{size: 8MiB, place: c/v}],\n"
        "  guest: {io: [{rate: 10/s, writes: 100%}]}}}\n",
        "timeline: [{at: 5s, shut-down: {machine: c, for: 10s}}]\n"
        "end: {at: 2min}\n"
        "expect: [c/v.repaired == 0B, c/v.health == healthy, db.state == running]\n");
    scenario_run_verdicts(&run, "stop", "ppp");
    scenario_run_close(&run);
}
