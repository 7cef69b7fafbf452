/* tests/search/plans/test_servers.c - which plans the search makes among servers. */
#include "language/scenario_load.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_images.h"
#include "search/fuzz/plans/budget.h"
#include "search/fuzz/plans/schedule.h"
#include "servers/plans/server_effects.h"
#include "servers/plans/server_repeats.h"
#include "servers/trials/path_pattern.h"

#include <criterion/criterion.h>
#include <fnmatch.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))

/* node6 has only the client, and node7 has no VM. */
static const char world_text[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {node1..node7: {memory: 1GiB, nics: [lan], disks: [1GiB]}}\n"
    "images: {own: {debian: [etcd-server]}}\n"
    "vms:\n"
    "  db1..db5: {node: node1..node5, memory: 96MiB, nics: [lan], disks: [64MiB],\n"
    "             guest: {image: own, services: {db: {run: db, offers: [\n"
    "               \"echo $$x\\n\\\"\\\\\", {run: leave, undo: join}]}}}}\n"
    "  client: {node: node6, memory: 96MiB, nics: [lan], guest: {image: own}}\n"
    "timeline:\n"
    "  - {at: 1s, as: w, workload: {vm: client, servers: db*, for: 9s, add: 'a {value}', list: "
    "l}}\n"
    "end: {when: w.end}\n";

Test(servers, generated_names_share_a_pattern)
{
    static const char *const cases[][2] = {
        {"/data/o/ab/171", "/data/o/*/*"},
        {"/data/o/3f/tmp_obj_QwErTy", "/data/o/*/tmp_obj_*"},
        {"/data/cache/e/fa/cafe.tmp", "/data/cache/*/*/*.tmp"},
        {"/data/blocks/XY/CIQABCDEFGHIJKLMNOPQRSTU.data", "/data/blocks/*/*.data"},
        {"/data/dead-BEEF-41d4", "/data/*-*-*"},
        {"/data/member/wal/index.db", "/data/member/wal/index.db"},
        {"/data/CURRENT", "/data/CURRENT"},
        {"/data/Journal [x]", "/data/Journal*x*"},
        {"socket", "socket"},
        {"", ""},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        char pattern[PATH_PATTERN_BYTES];
        path_pattern(cases[i][0], pattern);
        cr_expect_str_eq(pattern, cases[i][1]);
        cr_expect_eq(fnmatch(pattern, cases[i][0], 0), 0, "%s", cases[i][0]);
    }
}

#define FAULT(at, keys, time) "{at: " at ", fault: {" keys ", for: " time "}}"
#define OFF                   FAULT("2s", "machine: [node1, node2], crash: true", "3s") ", "
#define KILLED                FAULT("2s", "machine: db1, kill: true", "3s") ", "
#define CRASHED(vm)                                                                                \
    "{at: 1s, power: {machine: " vm ", do: crash}, as: c}, "                                       \
    "{when: c.end, delay: 2s, power: {machine: " vm ", do: power-on}}, "

Test(servers, faults_without_an_effect_are_recognized)
{
    static const struct {
        bool has_effect;
        const char *items;
    } cases[] = {
        {false, OFF FAULT("4s", "machine: node1, crash: true", "9s")},
        {true, OFF FAULT("6s", "machine: node1, crash: true", "1s")},
        {true, OFF FAULT("4s", "machine: [node1, node3], crash: true", "1s")},
        {false, OFF FAULT("3s", "between: node1, and: node3, partition: true", "1s")},
        {true, OFF FAULT("3s", "between: node1, and: node3, partition: true", "3s")},
        {false, FAULT("3s", "link: node1/lan, down: true", "1s") ", " OFF},
        {false, OFF FAULT("3s", "machine: db2, clock-offset: 3s", "1s")},
        {false, OFF "{at: 3s, power: {machine: db1, do: crash}}"},
        {false, CRASHED("db1") OFF},
        {true, CRASHED("db3") OFF},
        {false, KILLED FAULT("3s", "machine: db1, pause: true", "1s")},
        {false, KILLED FAULT("3s", "machine: db1, kill: true", "9s")},
        {true, KILLED FAULT("3s", "machine: node1, crash: true", "1s")},
        {false, FAULT("3s", "machine: node7, crash: true", "1s")},
        {false, FAULT("3s", "between: node1, and: node7, partition: true", "1s")},
        {false, FAULT("3s", "disk: node6/disk1, latency: 1s", "1s")},
        {true, FAULT("3s", "disk: node1/disk1, latency: 1s", "1s")},
        {true, "{at: 2s, live-migrate: {vm: client, to: node7}}, " FAULT(
                   "3s", "machine: node7, crash: true", "1s")},
        {true, "{at: 9s, burst: w}"},
        {false, "{at: 11s, burst: w}"},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct sketch sketch;
        sketch_from_text(&sketch, world_text, 0);
        sketch_inject(&sketch, cases[i].items);
        struct scenario *scenario = sketch_load(&sketch, stderr);
        cr_assert_not_null(scenario, "%s", cases[i].items);
        cr_expect_eq(server_effects_are_possible(scenario, 1, 10 * SIM_S), cases[i].has_effect,
                     "%s", cases[i].items);
        scenario_free(scenario);
        sketch_close(&sketch);
    }
}

/* ---- whole plans ---- */

struct census {
    uint32_t plans, settled, parted, at_leader, long_partitions, repeated, mixed_commands,
        slow_cuts;
    uint32_t rows[CATALOG_ROWS_MAX];
};

static const struct plan_rules rules = {
    .seed = 1,
    .families = FAMILIES_DEFAULT,
    .faults_max = 8,
    .down_max = BUDGET_QUORUM,
    .window_ns = 10 * SIM_S,
    .kind = WORLD_OF_SERVERS,
    .servers = {.begin = SIM_S,
                .end = 10 * SIM_S,
                .run_end = 11 * SIM_S,
                .leaders = {.evidence = LEADER_HOLDS, .terms = {{.vm = 4}}, .term_count = 1},
                .may_settle = true,
                .is_replicated = true},
};
static const struct servers_window settled_window = {.begin = 2 * SIM_S, .end = 10 * SIM_S};

static void count_partition(struct census *census, const struct plan *plan)
{
    const struct injection *first = &plan->injections[0];
    cr_assert_eq(catalog[first->row].family, FAMILY_NETWORK);
    census->parted++;
    census->at_leader += first->target == 3; /* node4 has db4, which leads. */
    census->long_partitions += first->duration > 10 * SIM_S;
    census->repeated += plan->count > 1 && plan->injections[1].row == first->row;
    census->rows[first->row]++;
}

static void check_commands(struct census *census, const struct plan *plan,
                           const struct scenario *scenario)
{
    uint32_t commands = 0, undos = 0;
    for (uint32_t i = 1 + plan->starts_settled; i < scenario->item_count; i++) {
        const struct scenario_exec *exec = scenario_exec_of(&scenario->timeline[i]);
        if (exec != NULL && exec->repairs) {
            cr_expect_str_eq(exec->run, "join");
            undos++;
        } else if (exec != NULL) {
            cr_expect(strcmp(exec->run, "leave") == 0 || strcmp(exec->run, "echo $x\n\"\\") == 0,
                      "%s", exec->run);
            commands++;
        }
    }
    cr_expect_leq(undos, 1);
    census->mixed_commands += commands > 0 && plan->count > commands;
}

static void count_plan(struct census *census, const struct draft *draft)
{
    struct sketch sketch;
    struct scenario *scenario = NULL;
    sketch_from_text(&sketch, world_text, 0);
    const struct plan plan =
        planner_finish(planner_new(&sketch, &(struct worlds){0}, &rules, draft), &scenario);
    census->plans += !draft_has(draft, STRATEGY_IS_SYSTEMATIC) && draft->parent != NULL;
    census->settled += plan.starts_settled;
    cr_expect_eq(scenario_find(scenario, SERVERS_SYNC_ITEM).kind == SCENARIO_ACTION,
                 plan.starts_settled);
    for (uint32_t i = 0; i < plan.count && plan.starts_settled; i++) {
        cr_expect_geq(plan.injections[i].start.at, settled_window.begin);
    }
    if (draft->strategy == &partition_strategy) {
        count_partition(census, &plan);
    }
    if (draft->strategy == &shapes_strategy && draft->shape.kind == SHAPE_SLOW_DISK) {
        const struct injection *slow = &plan.injections[0], *cut = &plan.injections[1];
        cr_assert_eq(plan.count, 2);
        cr_expect(slow->row == catalog_named("disk-latency") && slow->target == 3);
        cr_expect(cut->takes_all && cut->start.at == slow->start.at + slow->duration);
        cr_expect_lt(cut->start.at, rules.servers.end);
        census->slow_cuts++;
    }
    check_commands(census, &plan, scenario);
    scenario_free(scenario);
    sketch_close(&sketch);
}

Test(servers, plans_have_both_starts_all_partitions_and_commands)
{
    static const char *const shapes[] = {"server-isolated", "servers-minority", "server-deaf",
                                         "partition"};
    const struct worlds worlds = {0};
    struct schedule *schedule = schedule_new(&rules, &worlds, 1);
    struct census census = {0};
    while (census.plans < 200) {
        uint32_t count = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count; i++) {
            count_plan(&census, drafts[i]);
            if (drafts[i]->measures_window) {
                schedule_learn(schedule, drafts[i],
                               &(struct lesson){.has_passed = true, .window = &settled_window});
            }
        }
        cr_expect_geq(3 * census.parted, census.plans);
    }
    schedule_free(schedule);
    cr_expect(3 * census.settled > census.plans && 3 * census.settled < 2 * census.plans);
    for (size_t i = 0; i < COUNT(shapes); i++) {
        cr_expect_gt(census.rows[catalog_named(shapes[i])], 0, "%s", shapes[i]);
    }
    /* By chance alone, a fifth would hit the leader. */
    cr_expect(5 * census.at_leader > 2 * census.parted && census.at_leader < census.parted);
    cr_expect_gt(census.long_partitions, 0);
    cr_expect_gt(census.repeated, 0);
    cr_expect_gt(census.slow_cuts, 1);
    cr_expect_gt(census.mixed_commands, 0);
}

Test(servers, targeted_faults_begin_with_the_first_random_plans)
{
    const struct injection_point point = {.at = 2 * SIM_S, .effect = EFFECT_SYNC};
    const struct worlds worlds = {0};
    struct schedule *schedule = schedule_new(&rules, &worlds, 1);
    uint32_t drawn = 0, targeted = 0;
    while (drawn == 0) {
        uint32_t count = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count; i++) {
            const struct draft *each = drafts[i];
            drawn += each->strategy == &random_strategy;
            targeted += each->step == DRAFT_TARGETED_FAULT;
            if (each->traces_calls) {
                schedule_learn(schedule, each,
                               &(struct lesson){.has_passed = true,
                                                .window = &settled_window,
                                                .points = (const void *)&point,
                                                .point_count = 1});
            }
        }
    }
    schedule_free(schedule);
    cr_expect_gt(targeted, drawn);
}

#define SYNCED_FILES 12U
#define BUSY_FILE    5U
#define BUSY_CHANGES 12U

/* Returns whether the first round with targeted faults has an error at the sync of the file that
 * changes most. Each other file changes once. */
static bool begins_at_busy_file(uint64_t seed)
{
    struct injection_point points[(2 * SYNCED_FILES) + BUSY_CHANGES];
    for (uint32_t i = 0; i < COUNT(points); i++) {
        const bool is_sync = i < SYNCED_FILES;
        const uint32_t file = i < 2 * SYNCED_FILES ? i % SYNCED_FILES : BUSY_FILE;
        points[i] = (struct injection_point){.at = 2 * SIM_S,
                                             .guest_call = is_sync,
                                             .effect = is_sync ? EFFECT_SYNC : EFFECT_CHANGE,
                                             .kind = {(char)('a' + file)}};
    }

    const struct worlds worlds = {0};
    struct plan_rules seeded = rules;
    seeded.seed = seed;
    struct schedule *schedule = schedule_new(&seeded, &worlds, 1);
    bool has_targeted = false, has_hit = false;
    while (!has_targeted) {
        uint32_t count = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count; i++) {
            const struct draft *each = drafts[i];
            if (each->step == DRAFT_TARGETED_FAULT) {
                has_targeted = true;
                has_hit |= each->targeted.guest_fault_kind == GUEST_FAULT_ERROR &&
                           each->targeted.point.effect == EFFECT_SYNC &&
                           each->targeted.point.kind[0] == 'a' + BUSY_FILE;
            } else if (each->traces_calls) {
                schedule_learn(schedule, each,
                               &(struct lesson){.has_passed = true,
                                                .window = &settled_window,
                                                .points = (const void *)points,
                                                .point_count = COUNT(points)});
            }
        }
    }
    schedule_free(schedule);
    return has_hit;
}

Test(servers, errors_begin_at_the_sync_of_the_file_that_changes_most)
{
    enum { SEEDS = 40 };
    uint32_t hits = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        hits += begins_at_busy_file(seed);
    }
    /* By chance alone, the round's few faults would meet that file with a third of the seeds. */
    cr_expect_gt(hits, SEEDS * 3 / 4);
}

/* ---- repeated findings ---- */

static struct plan plan_of(bool is_settled, const char *row, const char *other_row)
{
    struct plan plan = {.starts_settled = is_settled, .count = other_row != NULL ? 2 : 1};
    plan.injections[0].row = catalog_named(row);
    plan.injections[1].row = other_row != NULL ? catalog_named(other_row) : 0;
    return plan;
}

/* Returns how many of 1000 such plans are run. */
static uint32_t kept(const struct server_repeats *repeats, struct plan plan)
{
    uint32_t count = 0;
    for (uint64_t number = 1; number <= 1000; number++) {
        count += !server_repeats_leave_out(repeats, 1, &(struct draft){.number = number}, &plan);
    }
    return count;
}

static void note(struct server_repeats *repeats, struct plan plan, const char *signature)
{
    server_repeats_note(repeats, &(struct draft){0}, &plan, signature);
}

Test(servers, only_the_kind_that_repeats_a_finding_becomes_rare)
{
    struct server_repeats repeats = {0};
    note(&repeats, plan_of(false, "node-crash", "stutter"), "one cause\n");
    note(&repeats, plan_of(false, "node-crash", "stutter"), "one cause\nanother cause\n");
    cr_expect_eq(kept(&repeats, plan_of(false, "node-crash", NULL)), 1000);
    note(&repeats, plan_of(false, "node-crash", NULL), "another cause\n");
    cr_expect_lt(kept(&repeats, plan_of(false, "node-crash", NULL)), 150);
    for (uint32_t i = 0; i < 9; i++) {
        note(&repeats, plan_of(false, "vm-crash", "guest-clock"), "one cause");
    }
    const uint32_t rare = kept(&repeats, plan_of(false, "servers-power-cut", NULL));
    cr_expect(rare > 30 && rare < 100, "%u", rare);
    cr_expect_eq(kept(&repeats, plan_of(true, "node-crash", NULL)), 1000);
    cr_expect_eq(kept(&repeats, plan_of(false, "guest-clock", NULL)), 1000);

    /* A point at which the same fault has passed gets its plans back. */
    struct plan targeted = plan_of(false, "power-cut-at-call", NULL);
    targeted.has_targeted_fault = true;
    cr_expect_lt(kept(&repeats, targeted), 100);
    note(&repeats, targeted, "");
    cr_expect_gt(kept(&repeats, targeted), 400);
    server_repeats_close(&repeats);
}
