/* tests/search/plans/test_plans.c - the plans, budget and edits of `orrery fuzz`, tested
 * without running a plan. */
#include "language/load/cells.h"
#include "language/load/resolved.h"
#include "language/scenario_load.h"
#include "language/time_of_day.h"
#include "search/fuzz/plans/budget.h"
#include "search/fuzz/plans/coverage.h"
#include "search/fuzz/plans/edits.h"
#include "search/fuzz/plans/plan.h"

#include <criterion/criterion.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const struct plan_rules rules = {.families = FAMILIES_ALL,
                                        .faults_max = 12,
                                        .down_max = INT64_MAX,
                                        .window_ns = 30 * SIM_S,
                                        .recovery_ns = 60 * SIM_S};

static const struct worlds one_world;

static struct scenario *load_first_cell(const char *path)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario_cells *cells = scenario_cells_load_file(path, NULL, diagnostics);
    struct scenario *scenario = cells != NULL ? scenario_cell_load(cells, 0, diagnostics) : NULL;
    scenario_cells_free(cells);
    diagnostics_free(diagnostics);
    return scenario;
}

static struct scenario *load_world(const char *name)
{
    char path[64];
    snprintf(path, sizeof path, "scenarios/fuzz/%s.yaml", name);
    struct scenario *scenario = load_first_cell(path);
    cr_assert_not_null(scenario, "%s", path);
    return scenario;
}

/* Returns whether any of a few injections of the catalog row gives a valid scenario in this
 * world. */
static bool loads_in(const struct scenario *world, uint32_t row)
{
    bool loads = false;
    for (uint32_t i = 0; i < 8 && !loads && injection_fits(world, &catalog[row]); i++) {
        struct injection injection = {
            .row = row, .target = i / 2, .seed = i, .start.at = 2 * SIM_S, .duration = SIM_S};
        injection_choose(&injection, CHOICE_COMMAND, i);
        if (catalog[row].weight == 0) {
            injection.start.call = "call: {machine: node1, name: rt_write}";
        }
        struct sketch sketch;
        sketch_from_scenario(&sketch, world);
        if (catalog[row].weight == 0 && catalog[row].family == FAMILY_CALLS &&
            catalog[row].target == SCENARIO_VM) {
            injection.start.call =
                arena_print(&sketch.arena, "call: {machine: %s, name: write}",
                            scenario_part_name(world, injection_target(&injection, world)));
        }
        if (catalog_uses(&catalog[row], 'J')) {
            injection.start.connection =
                arena_print(&sketch.arena, "{from: node1, to: %s, port: 80}",
                            scenario_part_name(world, injection_target(&injection, world)));
            injection.start.call =
                arena_print(&sketch.arena, "segment: %s", injection.start.connection);
        }

        const char *text = injection_text(&injection, world, &sketch);
        struct scenario *plan = text != NULL && sketch_inject(&sketch, text) != NULL
                                    ? sketch_load(&sketch, NULL)
                                    : NULL;
        loads = plan != NULL;
        scenario_free(plan);
        sketch_close(&sketch);
    }
    return loads;
}

Test(plans, every_row_of_the_catalog_loads_in_a_shipped_world)
{
    bool seen[CATALOG_ROWS_MAX] = {0};
    glob_t files;
    cr_assert_eq(glob("scenarios/fuzz/*.yaml", 0, NULL, &files), 0);
    cr_assert_eq(glob("scenarios/software/redis-sentinel.yaml", GLOB_APPEND, NULL, &files), 0);
    cr_assert_eq(glob("scenarios/templates/pacemaker.yaml", GLOB_APPEND, NULL, &files), 0);
    cr_assert_eq(glob("scenarios/software/sbd-watchdog.yaml", GLOB_APPEND, NULL, &files), 0);
    cr_assert_eq(glob("tests/data/software/isolated.yaml", GLOB_APPEND, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        struct scenario *world = load_first_cell(files.gl_pathv[i]);
        for (uint32_t row = 0; row < catalog_count && world != NULL; row++) {
            seen[row] = seen[row] || loads_in(world, row);
        }
        scenario_free(world);
    }
    globfree(&files);
    for (uint32_t row = 0; row < catalog_count; row++) {
        cr_expect(seen[row], "%s", catalog[row].name);
    }
}

Test(plans, some_have_long_faults)
{
    struct scenario *world = load_world("own-luns");
    uint32_t long_counts[CATALOG_ROWS_MAX] = {0}, repeated = 0;
    for (uint32_t number = 1; number <= 200; number++) {
        struct sketch sketch;
        sketch_from_scenario(&sketch, world);
        const struct plan plan = plan_write(&sketch, &one_world, &rules, number, NULL);
        const struct injection *all = plan.injections;
        if (all[0].duration > 120 * SIM_S || all[0].duration == INJECTION_PERMANENT) {
            long_counts[all[0].row]++;
            repeated += plan.count == 3 && all[1].row == catalog_named("migrate-home") &&
                        all[2].row == all[0].row && all[2].target == all[0].target;
        }
        sketch_close(&sketch);
    }
    static const char *const rows[] = {"link-one-way", "network-one-way", "link-far",
                                       "network-far"};
    for (size_t i = 0; i < COUNT(rows); i++) {
        cr_expect_gt(long_counts[catalog_named(rows[i])], 0, "%s", rows[i]);
    }
    cr_expect_gt(repeated, 0);
    scenario_free(world);
}

/* A saved plan may be applied to a scenario that has changed since, so each mutated plan here
 * uses a different world from its parent. */
Test(plans, mutated_plans_load_and_keep_to_their_limit)
{
    static const char *const worlds[] = {"san", "volumes", "replica", "cluster"};
    struct plan_parent parent = {.moment = 25 * SIM_S, .machine = "node2"};
    for (uint32_t number = 1; number <= 100; number++) {
        struct scenario *world = load_world(worlds[number % COUNT(worlds)]);
        struct sketch sketch;
        sketch_from_scenario(&sketch, world);
        parent.plan =
            plan_write(&sketch, &one_world, &rules, number, number % 5 == 1 ? NULL : &parent);
        struct scenario *plan = sketch_load(&sketch, stderr);
        cr_assert_not_null(plan, "plan %u", number);
        cr_assert(parent.plan.count > 0 && parent.plan.count <= rules.faults_max);
        cr_assert_eq(sketch.injected, parent.plan.count);
        sketch_remove_injected(&sketch);
        cr_assert_eq(yaml_tree_get(sketch.root, "timeline")->child_count, world->written_count);
        scenario_free(plan);
        sketch_close(&sketch);
        scenario_free(world);
    }
}

Test(plans, targeted_faults_hit_the_machine_of_each_coverage_mark_in_turn)
{
    static const struct sighting marks[] = {{.at = 5 * SIM_S, .name = "a", .machine = "node2"},
                                            {.at = 7 * SIM_S, .name = "b", .machine = "node3"}};
    static const char *const wanted[] = {
        "5000001us, fault: {machine: node2, crash", "5000001us, fault: {machine: node2, freeze",
        "7000001us, fault: {machine: node3, crash", "7000001us, fault: {machine: node3, freeze"};
    struct scenario *world = load_world("cluster");
    struct coverage coverage = {0};
    uint32_t found = 0;
    for (uint32_t number = 1; number <= 100; number++) {
        coverage_add_sighting(&coverage, &marks[number == 1 ? 1 : 0], number,
                              &(struct plan){.seed = 1});
    }
    for (uint32_t i = 1; i <= COUNT(wanted); i++) {
        struct sketch sketch;
        sketch_from_scenario(&sketch, world);
        plan_write(&sketch, &one_world, &rules, i,
                   coverage_choose_mark(&coverage, chance_key(i, "test", "")));
        for (uint32_t k = 0; k < COUNT(wanted); k++) {
            found |= strstr(sketch_text(&sketch), wanted[k]) != NULL ? 1U << k : 0;
        }
        sketch_close(&sketch);
    }
    cr_expect_eq(found, (1U << COUNT(wanted)) - 1);
    coverage_close(&coverage);
    scenario_free(world);
}

Test(plans, no_node_is_named_twice)
{
    struct scenario *world = load_world("files");
    struct sketch sketch;
    sketch_from_scenario(&sketch, world);
    cr_expect_null(strstr(sketch_text(&sketch), "node1..node1"));
    scenario_free(world);
    world = load_world("cluster");
    for (uint32_t row = 0; row < catalog_count; row++) {
        if (injection_fits(world, &catalog[row])) {
            const char *text = injection_text(&(struct injection){.row = row}, world, &sketch);
            cr_expect(text == NULL || strstr(text, "node1, node1") == NULL, "%s", text);
        }
    }
    sketch_close(&sketch);
    scenario_free(world);
}

Test(plans, mutation_favors_the_smallest_plan_of_a_rare_feature)
{
    const struct sighting common = {.name = "common"};
    const struct sighting rare = {.name = "rare"};
    struct coverage coverage = {0};
    for (uint32_t number = 1; number <= 1000; number++) {
        struct plan plan = {.seed = number, .count = number == 2 ? 3 : 5};
        coverage_add_sighting(&coverage, number <= 3 ? &rare : &common, number, &plan);
    }
    uint32_t chosen = 0;
    for (uint32_t i = 0; i < 50; i++) {
        chosen += coverage_choose_parent(&coverage, chance_key(i, "test", ""))->plan.seed == 2;
    }
    cr_assert_geq(chosen, 45);
    coverage_close(&coverage);
}

static void expect_same_as_sketch(const struct scenario *scenario)
{
    struct sketch sketch;
    sketch_from_scenario(&sketch, scenario);
    struct scenario *reloaded = sketch_load(&sketch, stderr);
    cr_assert_not_null(reloaded, "%s", scenario->file);
    reloaded->name = scenario->name;
    cr_expect_not(reloaded->is_strict, "%s", scenario->file); /* Only the search is strict. */
    reloaded->is_strict = scenario->is_strict;
    /* A sketch writes out the time of day that `window-start` implies, and keeps the same clock. */
    cr_expect_eq(reloaded->start_time_ns, scenario->start_time_ns, "%s", scenario->file);
    cr_expect_eq(time_of_day_window_begin(reloaded), time_of_day_window_begin(scenario), "%s",
                 scenario->file);
    if (scenario->window_start != NULL) {
        reloaded->time_of_day_ns = scenario->time_of_day_ns;
    }
    char *before = resolved_text(scenario, NULL);
    char *after = resolved_text(reloaded, NULL);
    bool has_path = strstr(sketch_text(&sketch), "\"/") != NULL;
    cr_expect(has_path || strcmp(before, after) == 0, "%s", scenario->file);
    free(before);
    free(after);
    scenario_free(reloaded);
    sketch_close(&sketch);
}

Test(plans, a_sketch_of_a_shipped_scenario_is_that_scenario)
{
    glob_t files;
    uint32_t compared = 0;
    cr_assert_eq(glob("scenarios/{,*/}*.yaml", GLOB_BRACE, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        struct scenario *scenario = load_first_cell(files.gl_pathv[i]);
        if (scenario != NULL && scenario->sweep.source == NULL && scenario->report_count == 0) {
            expect_same_as_sketch(scenario);
            compared++;
        }
        scenario_free(scenario);
    }
    globfree(&files);
    cr_assert_gt(compared, 50);
}

Test(plans, the_budget_counts_nodes_and_votes)
{
    static const struct {
        const char *world, *down[3];
        int64_t nodes_max;
        bool allowed;
    } cases[] = {
        {"cluster", {"node1", "node2"}, BUDGET_QUORUM, true},
        {"cluster", {"node1", "node2", "node2/lan"}, BUDGET_QUORUM, true},
        {"cluster", {"node1", "node2", "node3/lan"}, BUDGET_QUORUM, false},
        {"cluster", {"node1", "node2", "share/lan"}, BUDGET_QUORUM, false},
        {"cluster", {"lan"}, BUDGET_QUORUM, false},
        {"cluster", {"office"}, 3, false},
        {"cluster", {"lan"}, 4, true},
        {"cluster", {"node1"}, 0, false},
        {"volumes", {"node1", "array", "storage"}, BUDGET_QUORUM, true},
        {"volumes", {"node1", "node2"}, BUDGET_QUORUM, false},
        {"replica", {"office", "line"}, BUDGET_QUORUM, true},
        {"replica", {"office", "branch/disk1"}, BUDGET_QUORUM, false},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct scenario *world = load_world(cases[i].world);
        struct scenario_part parts[3];
        struct scenario_parts down = {parts, 0};
        for (; down.count < COUNT(parts) && cases[i].down[down.count] != NULL; down.count++) {
            parts[down.count] = scenario_find(world, cases[i].down[down.count]);
            cr_assert_neq(parts[down.count].kind, SCENARIO_NO_PART);
        }

        cr_expect_eq(budget_allows(world, &down, cases[i].nodes_max), cases[i].allowed, "case %zu",
                     i);
        scenario_free(world);
    }
}

/* Shrinking must terminate: whichever edits still reproduce a failure, no sequence of edits
 * leads back to an earlier scenario. */
Test(plans, edits_of_times_come_to_an_end)
{
    struct scenario *world = load_world("cluster");
    for (uint32_t number = 1; number <= 40; number++) {
        struct sketch sketch;
        sketch_from_scenario(&sketch, world);
        plan_write(&sketch, &one_world, &rules, number, NULL);
        for (uint32_t step = 0, left = 1; left > 0; step++) {
            cr_assert_lt(step, 1000, "plan %u", number);
            struct edits edits = edits_list(&sketch, EDITS_TIMES);
            left = edits.count;
            if (left > 0) {
                edit_apply(&sketch, &edits.items[left - 1 - ((step * number) % left)]);
            }
            free(edits.items);
        }
        sketch_close(&sketch);
    }
    scenario_free(world);
}
