/* tests/search/plans/test_walk.c - the plans that give each role each kind of fault alone. */
#include "language/scenario_load.h"
#include "search/fuzz/plans/budget.h"
#include "search/fuzz/plans/schedule.h"
#include "search/fuzz/plans/server_fault_kinds.h"
#include "search/fuzz/plans/server_walk.h"

#include <criterion/criterion.h>
#include <string.h>

/* Each VM has the index of its node and of its disk. */
static const char world_text[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {node1..node5: {memory: 1GiB, nics: [lan], disks: [1GiB]}}\n"
    "images: {own: {debian: [etcd-server]}}\n"
    "vms:\n"
    "  db1..db3: {node: node1..node3, memory: 96MiB, nics: [lan], disks: [64MiB],\n"
    "             guest: {image: own, services: {db: db}}}\n"
    "  proxy: {node: node4, memory: 96MiB, nics: [lan], guest: {image: own, services: {p: p}}}\n"
    "  user: {node: node5, memory: 96MiB, nics: [lan], guest: {image: own}}\n"
    "timeline: [{at: 1s, as: w, workload: {vm: user, for: 9s, add: 'a {value}', list: l}}]\n"
    "end: {when: w.end}\n";

enum { DB1, DB2, DB3, PROXY, SERVERS };
#define STOPS 10U

static const struct draft world = {.step = DRAFT_WORLD};

/* Returns the rules for a world in which db2 leads. */
static struct plan_rules rules_of_world(void)
{
    struct sketch sketch;
    sketch_from_text(&sketch, world_text, 0);
    struct scenario *scenario = sketch_load(&sketch, stderr);
    struct plan_rules rules = {
        .seed = 1,
        .families = FAMILIES_DEFAULT,
        .faults_max = 8,
        .down_max = BUDGET_QUORUM,
        .window_ns = 10 * SIM_S,
        .kind = WORLD_OF_SERVERS,
        .servers = {.begin = SIM_S,
                    .end = 10 * SIM_S,
                    .leaders = {.terms = {{.vm = DB2}}, .term_count = 1},
                    .walk = {.server_count = SERVERS, .node_count = SERVERS},
                    .fault_kinds = server_fault_kinds_of(scenario),
                    .has_followers = true,
                    .is_replicated = true},
    };

    for (uint32_t vm = 0; vm < SERVERS; vm++) {
        rules.servers.walk.servers[vm] =
            (struct walk_server){.vm = vm,
                                 .first_peer = vm == PROXY ? PROXY : DB1,
                                 .fault_kinds = server_fault_kinds_of_vm(scenario, vm)};
    }
    scenario_free(scenario);
    sketch_close(&sketch);
    return rules;
}

/* Returns the rules for a world in which db2 hands over to db3, in several steps. */
static struct plan_rules rules_of_migration(sim_time start_work_ns)
{
    struct plan_rules rules = rules_of_world();
    struct walk_map *map = &rules.servers.walk;
    rules.servers.leaders.terms[1] = (struct leader_term){.vm = DB3, .since = 5 * SIM_S};
    rules.servers.leaders.term_count = 2;
    map->window_work_ns = 8 * SIM_S;
    map->start_work_ns = start_work_ns;
    for (; map->stop_count < STOPS; map->stop_count++) {
        map->stops[map->stop_count] =
            (struct walk_stop){.at = (5 * SIM_S) - (map->stop_count * SIM_MS),
                               .connections = {{.from_vm = DB2, .to_vm = DB3, .port = 49152}},
                               .connection_count = 1};
    }
    return rules;
}

/* Returns the fault of a plan that must have only one, which begins at its fork. */
static struct injection only_fault(const struct plan_rules *rules, const struct draft *draft)
{
    struct sketch sketch;
    struct scenario *scenario = NULL;
    sketch_from_text(&sketch, world_text, 0);
    const struct plan plan =
        planner_finish(planner_new(&sketch, &(struct worlds){0}, rules, draft), &scenario);
    cr_assert(plan.has_shape && plan.count == 1, "%s", sketch_text(&sketch));
    cr_expect_eq(plan.injections[0].start.at, draft_forks_at(draft));
    scenario_free(scenario);
    sketch_close(&sketch);
    return plan.injections[0];
}

Test(walk, gives_each_role_each_kind_once_before_any_pair)
{
    const struct plan_rules rules = rules_of_world();
    const struct worlds worlds = {0};
    struct schedule *schedule = schedule_new(&rules, &worlds, 1);
    uint32_t plans[SERVERS][CATALOG_ROWS_MAX] = {0};
    for (bool has_pair = false; !has_pair;) {
        uint32_t count = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count && !has_pair; i++) {
            has_pair = drafts[i]->pairs != NULL;
            if (drafts[i]->walk_name != NULL || drafts[i]->shape == SHAPE_LEADER_KILLED) {
                const struct injection fault = only_fault(&rules, drafts[i]);
                plans[fault.target][fault.row]++;
            }
        }
    }
    schedule_free(schedule);

    for (uint32_t i = 0; i < server_fault_kind_count; i++) {
        const struct server_fault_kind *kind = &server_fault_kinds[i];
        const uint32_t row = catalog_named(kind->row);
        if (!catalog_has(&catalog[row], CATALOG_NEEDS_ISOLATED)) {
            cr_expect_eq(plans[DB2][row], 1, "%s", kind->name);
            cr_expect_eq(plans[DB1][row] + plans[DB3][row], 1, "%s", kind->name);
            cr_expect_eq(plans[PROXY][row], !server_fault_kind_has(kind, KIND_NEEDS_DISK), "%s",
                         kind->name);
        }
    }
}

Test(walk, opens_with_resets_and_kills_and_visits_each_stop)
{
    const struct plan_rules rules = rules_of_migration(8 * SIM_S);
    const struct server_shapes shapes = {.rules = &rules};
    struct arena arena = {0};
    struct server_walk *walk = server_walk_new(&arena, &shapes);
    struct draft draft;
    uint32_t resets = 0, cuts_of_destination = 0;

    while (server_walk_next_opening(walk, &world, &draft)) {
        const char *row = catalog[only_fault(&rules, &draft).row].name;
        cr_expect_str_eq(row, draft.shape == SHAPE_RESET ? "server-reset" : "service-kill");
        resets += draft.shape == SHAPE_RESET;
    }
    cr_expect(resets > 0 && resets < STOPS);

    while (server_walk_next(walk, &world, &draft)) {
        resets += draft.shape == SHAPE_RESET;
        cuts_of_destination +=
            draft.single.kind == SERVER_FAULT_POWER_CUT && draft.single.vm == DB3;
    }
    cr_expect_eq(resets, STOPS);
    cr_expect_eq(cuts_of_destination, STOPS + 1);
    arena_close(&arena);
}

static uint32_t reboots_in_40_plans(sim_time start_work_ns)
{
    const struct plan_rules rules = rules_of_migration(start_work_ns);
    const struct server_shapes shapes = {.rules = &rules};
    struct arena arena = {0};
    struct server_walk *walk = server_walk_new(&arena, &shapes);
    uint32_t reboots = 0;
    for (uint32_t i = 0; i < 40; i++) {
        struct draft draft;
        cr_assert(server_walk_next(walk, &world, &draft));
        reboots += server_fault_kind_has(&server_fault_kinds[draft.single.kind],
                                         KIND_STOPS_GUEST | KIND_HEALS_BY_REBOOT);
    }
    arena_close(&arena);
    return reboots;
}

Test(walk, gives_reboots_a_quarter_of_the_cost)
{
    cr_expect_eq(reboots_in_40_plans(0), 10);
    /* A reboot now costs nine times as much as a reset, and 4.5 times as much as a kill. */
    cr_expect_eq(reboots_in_40_plans(8 * SIM_S), 3);
}

Test(walk, has_most_plans_of_a_migration_but_lets_rounds_in)
{
    const struct plan_rules rules = rules_of_migration(8 * SIM_S);
    const struct worlds worlds = {0};
    struct schedule *schedule = schedule_new(&rules, &worlds, 1);
    uint32_t plans = 0, walked = 0;
    while (plans < 150) {
        uint32_t count = 0;
        const struct draft *const *drafts = schedule_round(schedule, &count);
        for (uint32_t i = 0; i < count && plans < 150; i++, plans++) {
            walked += drafts[i]->walk_name != NULL;
        }
    }
    schedule_free(schedule);
    cr_expect(walked > 120 && walked < 140, "%u", walked);
}

Test(walk, keeps_to_the_options)
{
    struct plan_rules rules = rules_of_migration(0);
    const struct server_shapes shapes = {.rules = &rules};
    struct arena arena = {0};
    struct draft draft;
    rules.families = 1U << FAMILY_CLOCK | 1U << FAMILY_NETWORK;
    rules.down_max = 0;
    struct server_walk *walk = server_walk_new(&arena, &shapes);
    uint32_t count = 0;
    for (; server_walk_next(walk, &world, &draft); count++) {
        cr_expect_str_eq(server_fault_kinds[draft.single.kind].row, "guest-clock");
    }
    cr_expect_eq(count, SERVERS * (STOPS + 1));
    arena_close(&arena);
}

Test(walk, pauses_the_corrected_leader_for_long_if_no_lease_was_seen)
{
    struct plan_rules rules = rules_of_world();
    const struct server_shapes shapes = {.rules = &rules, .has_watched = true, .rival = 1};
    struct arena arena = {0};
    struct draft draft;
    rules.servers.leaders.rivals[0] = DB3;
    struct server_walk *walk = server_walk_new(&arena, &shapes);
    do {
        cr_assert(server_walk_next(walk, &world, &draft));
    } while (draft.single.kind != SERVER_FAULT_PAUSE);

    const struct injection pause = only_fault(&rules, &draft);
    cr_expect(pause.target == DB3 && pause.duration == 90 * SIM_S);
    arena_close(&arena);
}
