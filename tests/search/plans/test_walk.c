/* tests/search/plans/test_walk.c - the plans that give each role each kind of fault alone. */
#include "language/scenario_load.h"
#include "search/fuzz/plans/budget.h"
#include "search/fuzz/plans/schedule.h"
#include "servers/plans/server_pairs.h"
#include "sim/basics.h"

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

#define PLANS_MAX 2000U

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
                    .may_settle = true,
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
    cr_assert(plan.follows_strategy && plan.count == 1, "%s", sketch_text(&sketch));
    cr_expect_eq(plan.injections[0].start.at, draft_forks_at(draft));
    scenario_free(scenario);
    sketch_close(&sketch);
    return plan.injections[0];
}

/* The first plans of a search. */
static struct {
    struct schedule *schedule;
    struct servers_window settled;
    struct draft drafts[PLANS_MAX];
    uint32_t count, opening; /* The second counts the plans before the first run without faults. */
} search;

static void close_search(void)
{
    if (search.schedule != NULL) {
        schedule_free(search.schedule);
    }
}

TestSuite(walk, .fini = close_search);

/* Plans a search in which no server takes over unless its first rival is cut off, and in which a sync delays
 * everything by a second. Returns the number of the walk's plans. */
static uint32_t plan_search(const struct plan_rules *rules, uint32_t count, bool sync_passes)
{
    static const struct worlds worlds;
    close_search();
    search.schedule = schedule_new(rules, &worlds, 1);
    search.settled = rules->servers;
    search.settled.begin += SIM_S;
    for (uint32_t i = 0; i < STOPS; i++) {
        search.settled.walk.stops[i].at += SIM_S;
    }

    uint32_t walked = 0;
    for (search.count = search.opening = 0; search.count < count;) {
        uint32_t size = 0;
        const struct draft *const *drafts = schedule_round(search.schedule, &size);
        for (uint32_t i = 0; i < size && search.count < count; i++) {
            const struct draft *each = drafts[i];
            const bool is_rival = each->strategy == &shapes_strategy && each->shape.rival == 1;
            if (each->parent == NULL && search.opening == 0) {
                search.opening = search.count;
            }
            search.drafts[search.count++] = *each;
            walked += each->strategy == &walk_strategy;
            schedule_learn(
                search.schedule, each,
                &(struct lesson){.has_passed = sync_passes || !each->measures_window,
                                 .window = &search.settled,
                                 .takeover = {true, is_rival ? 2 * SIM_S : 0, SIM_NONE}});
        }
    }
    return walked;
}

/* Returns the fault of the plan if the walk has given it to a server, and else NULL. */
static const struct single_step *single_of(uint32_t index)
{
    const struct draft *draft = &search.drafts[index];
    return draft->strategy == &walk_strategy && draft->single.kind != NULL ? &draft->single : NULL;
}

static bool reboots(const struct single_step *single)
{
    return single != NULL &&
           server_fault_kind_has(single->kind, KIND_STOPS_GUEST | KIND_HEALS_BY_REBOOT);
}

Test(walk, gives_each_role_each_variant_and_reboots_after_a_sync)
{
    const struct plan_rules rules = rules_of_world();
    uint32_t plans[SERVERS][CATALOG_ROWS_MAX] = {0}, fresh_reboots = 0;
    (void)plan_search(&rules, 300, true);
    for (uint32_t i = 0; i < search.count; i++) {
        const struct single_step *single = single_of(i);
        if (reboots(single) && !draft_starts_settled(&search.drafts[i])) {
            cr_expect_not_null(strstr(search.drafts[i].name, "after a fresh start"));
            fresh_reboots++;
        } else if (single != NULL) {
            const struct injection fault = only_fault(&rules, &search.drafts[i]);
            cr_expect_eq(draft_starts_settled(&search.drafts[i]), reboots(single));
            plans[fault.target][fault.row]++;
        }
    }
    cr_expect_eq(fresh_reboots, 5); /* Three roles can lose power, and two have a disk. */
    plans[DB2][catalog_named("service-kill")]++; /* A shape kills the leader. */

    for (uint32_t i = 0; i < server_fault_kind_count; i++) {
        const struct server_fault_kind *kind = &server_fault_kinds[i];
        const uint32_t row = catalog_named(kind->row);
        uint32_t variants = 1;
        while (kind->variants != NULL && kind->variants[variants] != NULL) {
            variants++;
        }
        if (!catalog_has(&catalog[row], CATALOG_NEEDS_ISOLATED)) {
            cr_expect_eq(plans[DB2][row], variants, "%s", kind->name);
            cr_expect_eq(plans[DB1][row] + plans[DB3][row], variants, "%s", kind->name);
            cr_expect_eq(plans[PROXY][row],
                         server_fault_kind_has(kind, KIND_NEEDS_DISK) ? 0 : variants, "%s",
                         kind->name);
        }
    }
}

Test(walk, reboots_prepared_servers_without_a_sync)
{
    struct plan_rules rules = rules_of_world();
    uint32_t count = 0;
    rules.servers.is_prepared = true;
    (void)plan_search(&rules, 300, true);
    for (uint32_t i = 0; i < search.count; i++) {
        cr_expect_not(draft_starts_settled(&search.drafts[i]));
        count += reboots(single_of(i));
    }
    cr_expect_gt(count, 0);
}

Test(walk, each_variant_decides_its_fault)
{
    struct sketch sketch;
    sketch_from_text(&sketch, world_text, 0);
    struct scenario *scenario = sketch_load(&sketch, stderr);
    for (uint32_t i = 0; i < server_fault_kind_count; i++) {
        const char *const *variants = server_fault_kinds[i].variants;
        for (uint32_t k = 0; variants != NULL && variants[k] != NULL; k++) {
            struct injection fault = {.row = catalog_named(server_fault_kinds[i].row),
                                      .duration = SIM_S};
            bool has_changed_a_draw = false;
            for (; fault.seed < 20; fault.seed++) {
                fault.variant[0] = '\0';
                const char *drawn = injection_text(&fault, scenario, &sketch);
                snprintf(fault.variant, sizeof fault.variant, "%s", variants[k]);
                const char *text = injection_text(&fault, scenario, &sketch);
                cr_expect_not_null(strstr(text, variants[k]), "%s", text);
                has_changed_a_draw |= strcmp(text, drawn) != 0;
            }
            cr_expect(has_changed_a_draw, "%s", variants[k]);
        }
    }
    scenario_free(scenario);
    sketch_close(&sketch);
}

Test(walk, counts_only_faults_that_struck_and_that_nothing_hid)
{
    static const struct {
        bool sync_passes, is_added, has_struck, has_passed, counts;
    } cases[] = {
        {true, true, true, true, true},    {true, true, false, true, false},
        {true, true, true, false, true},   {true, false, true, true, false},
        {false, true, true, true, true},   {false, true, true, false, false},
        {true, true, false, false, false},
    };
    const struct plan_rules rules = rules_of_world();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        (void)plan_search(&rules, 40, cases[i].sync_passes);
        uint32_t index = 0;
        while (!reboots(single_of(index))) {
            cr_assert_lt(++index, search.count);
        }

        const struct draft *draft = &search.drafts[index];
        const struct plan plan = {.follows_strategy = cases[i].is_added,
                                  .count = 1,
                                  .starts_settled = draft_starts_settled(draft)};
        struct coverage coverage = {0};
        schedule_count(search.schedule, draft,
                       &(struct lesson){.plan = &plan,
                                        .has_passed = cases[i].has_passed,
                                        .has_missed = !cases[i].has_struck},
                       &coverage);
        cr_expect_eq(coverage_tally(&coverage, FEATURE_SINGLE_FAULT).reached, cases[i].counts,
                     "case %zu", i);
        cr_expect_eq(coverage_tally(&coverage, FEATURE_REMARK).reached, !cases[i].counts,
                     "case %zu", i);
        coverage_close(&coverage);
    }
}

Test(walk, opens_with_resets_and_kills_and_visits_each_stop)
{
    const struct plan_rules rules = rules_of_migration(8 * SIM_S);
    uint32_t resets = 0, cuts_of_destination = 0, i = 0;
    (void)plan_search(&rules, PLANS_MAX, true);
    for (; search.drafts[i].strategy == &walk_strategy; i++) {
        const char *row = catalog[only_fault(&rules, &search.drafts[i]).row].name;
        cr_expect_str_eq(row, single_of(i) == NULL ? "server-reset" : "service-kill");
        resets += single_of(i) == NULL;
    }
    cr_expect(resets > 0 && resets < STOPS);

    for (; i < search.count; i++) {
        const struct single_step *single = single_of(i);
        resets += search.drafts[i].strategy == &walk_strategy && single == NULL;
        /* The sync has moved the stops. */
        cuts_of_destination +=
            single != NULL && single->kind == &server_fault_kinds[SERVER_FAULT_POWER_CUT] &&
            single->vm == DB3 && search.drafts[i].from > (6 * SIM_S) - (STOPS * SIM_MS);
    }
    cr_expect_eq(resets, STOPS);
    cr_expect_eq(cuts_of_destination, STOPS);
}

/* Returns the index of the strategy's first plan. */
static uint32_t first_plan_of(const struct strategy *strategy)
{
    uint32_t index = 0;
    while (search.drafts[index].strategy != strategy) {
        cr_assert_lt(++index, search.count);
    }
    return index;
}

/* Returns the share of reboots in the opening and the first turn of the walk through a migration. */
static uint32_t percent_of_reboots(sim_time start_work_ns)
{
    const struct plan_rules rules = rules_of_migration(start_work_ns);
    uint32_t walked = 0, count = 0;
    (void)plan_search(&rules, 150, true);
    const uint64_t end = search.drafts[first_plan_of(&random_strategy)].key;
    for (uint32_t i = 0; i < search.count; i++) {
        walked += search.drafts[i].key < end && search.drafts[i].strategy == &walk_strategy;
        count += search.drafts[i].key < end && reboots(single_of(i));
    }
    cr_assert_gt(walked, 50);
    return 100 * count / max_u32(walked, 1);
}

Test(walk, gives_reboots_a_quarter_of_the_cost)
{
    const uint32_t cheap = percent_of_reboots(0);
    cr_expect(cheap > 20 && cheap < 30, "%u", cheap);
    /* A reboot now costs nine times as much as a reset, and 4.5 times as much as a kill. */
    const uint32_t costly = percent_of_reboots(8 * SIM_S);
    cr_expect(costly > 0 && 2 * costly < cheap, "%u and %u", costly, cheap);
}

/* Expects that the walk has given each of its kinds a plan before any has its third. */
static void expect_breadth(const struct plan_rules *rules)
{
    uint32_t plans[CATALOG_ROWS_MAX] = {}, first_third = PLANS_MAX;
    bool has_key[PLANS_MAX + 1] = {};
    (void)plan_search(rules, 600, true);
    for (uint32_t i = 0; i < search.count; i++) {
        const struct draft *draft = &search.drafts[i];
        cr_assert(draft->key <= search.count && !has_key[draft->key]);
        has_key[draft->key] = true;
        if (draft->strategy != &walk_strategy) {
            continue;
        }

        const uint32_t count =
            ++plans[catalog_named(single_of(i) != NULL ? single_of(i)->kind->row : "server-reset")];
        cr_expect(count > 1 || i < first_third, "%s", draft->name);
        first_third = count == 3 ? min_u32(first_third, i) : first_third;
    }
    cr_expect_lt(first_third, 80);
}

Test(walk, gives_each_kind_a_plan_before_any_gets_its_third)
{
    for (sim_time start_work_ns = 0; start_work_ns <= 80 * SIM_S; start_work_ns += 40 * SIM_S) {
        struct plan_rules rules = rules_of_migration(start_work_ns);
        expect_breadth(&rules);
        rules.families = 1U << FAMILY_DISK;
        expect_breadth(&rules);
        rules = rules_of_world();
        rules.servers.walk.start_work_ns = start_work_ns;
        expect_breadth(&rules);
    }
}

Test(walk, counts_a_partition_of_containers_as_a_kind_of_its_own)
{
    struct plan_rules rules = rules_of_world();
    uint32_t plans[CATALOG_ROWS_MAX] = {};
    rules.servers.walk.servers[PROXY].container_count = 2;
    (void)plan_search(&rules, 200, true);
    for (uint32_t i = 0; i < search.count; i++) {
        const struct single_step *single = single_of(i);
        if (single == NULL) {
            continue;
        }
        if (single->vm == PROXY && server_fault_kind_has(single->kind, KIND_NEEDS_PEERS)) {
            cr_expect_not(search.drafts[i].is_postponed);
            return;
        }
        cr_assert_lt(++plans[catalog_named(single->kind->row)], 3, "%s", search.drafts[i].name);
    }
    cr_assert_fail("no plan parts the containers");
}

/* Returns the number of kills that the opening of a migration lists. */
static uint32_t count_kills(uint32_t ending_period)
{
    struct plan_rules rules = rules_of_migration(8 * SIM_S);
    uint32_t count = 0;
    for (uint32_t vm = 0; vm < SERVERS; vm++) {
        rules.servers.walk.servers[vm].ending_period = ending_period;
    }
    (void)plan_search(&rules, 200, true);
    const uint64_t end = search.drafts[search.opening].key;
    for (uint32_t i = 0; i < search.count; i++) {
        count += search.drafts[i].key < end && single_of(i) != NULL;
    }
    return count;
}

Test(walk, counts_the_ending_in_the_cost_of_a_plan)
{
    cr_expect_lt(count_kills(1), count_kills(4));
    cr_expect_lt(count_kills(4), count_kills(0));
}

Test(walk, takes_turns_with_other_strategies_and_gives_each_role_each_kind_before_any_pair)
{
    const struct plan_rules rules = rules_of_world();
    bool has_had[SERVERS][CATALOG_ROWS_MAX] = {0};
    (void)plan_search(&rules, 300, true);
    cr_expect_lt(first_plan_of(&random_strategy), search.opening + 25);
    cr_expect_lt(first_plan_of(&preemption_strategy), search.opening + 25);
    cr_expect_lt(first_plan_of(&partition_strategy), search.opening + 25);

    const uint32_t first_pair = first_plan_of(&pairs_strategy);
    for (uint32_t i = 0; i < search.count; i++) {
        const struct single_step *single = single_of(i);
        if (single != NULL) {
            bool *had = &has_had[single->vm][catalog_named(single->kind->row)];
            cr_expect(*had || i < first_pair, "%s", search.drafts[i].name);
            *had = true;
        }
    }
}

Test(walk, keeps_to_the_options)
{
    struct plan_rules rules = rules_of_migration(0);
    rules.families = 1U << FAMILY_CLOCK | 1U << FAMILY_NETWORK;
    rules.down_max = 0;
    cr_expect_eq(plan_search(&rules, 200, true), SERVERS * (STOPS + 2));
    for (uint32_t i = 0; i < search.count; i++) {
        cr_expect(single_of(i) == NULL || strcmp(single_of(i)->kind->row, "guest-clock") == 0);
    }
}

static struct injection first_pause(const struct plan_rules *rules)
{
    (void)plan_search(rules, 40, true);
    uint32_t index = 0;
    while (single_of(index) == NULL ||
           single_of(index)->kind != &server_fault_kinds[SERVER_FAULT_PAUSE]) {
        cr_assert_lt(++index, search.count);
    }
    return only_fault(rules, &search.drafts[index]);
}

Test(walk, pauses_the_corrected_leader_beyond_its_lease)
{
    struct plan_rules rules = rules_of_world();
    struct injection pause = first_pause(&rules);
    cr_expect(pause.target == DB2 && pause.duration == 90 * SIM_S);

    rules.servers.leaders.rivals[0] = DB3;
    rules.servers.leaders.rival_count = 1;
    pause = first_pause(&rules);
    cr_expect(pause.target == DB3 && pause.duration == 4 * SIM_S);
}
