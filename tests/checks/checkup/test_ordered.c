/* tests/checks/checkup/test_ordered.c - the rows of orders, and which states their effects allow. */
#include "checks/checkup/ordered.h"
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/judge_item.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "tests/lib/checks_held.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

Test(ordered, each_order_states_its_effects_or_a_reason)
{
    for (uint32_t kind = 1; kind < action_count; kind++) {
        const struct scenario_item item = {.kind = (enum scenario_action_kind)kind};
        const struct order_effects *effects = action_table[kind]->effects;
        if (item_is_order(&item)) {
            cr_assert_not_null(effects, "the row of %s has no effects", action_table[kind]->word);
            cr_expect_neq(effects->state != NULL,
                          effects->reason != NULL && effects->reason[0] != '\0',
                          "%s needs either effects or a reason", action_table[kind]->word);
        }
    }
}

struct span {
    struct transition to;
    sim_time from, until;
    enum effect_timing timing;
};

Test(ordered, a_value_is_allowed_until_a_certain_change_supersedes_it)
{
    /* The subject begins as 0. `allowed` has a bit for each of the values 0 to 3. */
    const struct {
        const char *name;
        struct span first, second;
        uint32_t allowed;
    } cases[] = {
        {"in a row", {BECOMES(1), 1, 2, WHILE_IT_RUNS}, {BECOMES(2), 2, 3, WHILE_IT_RUNS}, 04},
        {"overlap", {BECOMES(1), 1, 3, WHILE_IT_RUNS}, {BECOMES(2), 2, 4, WHILE_IT_RUNS}, 06},
        {"overlap in turn", {BECOMES(1), 1, 3, IN_TURN}, {BECOMES(2), 2, 4, IN_TURN}, 04},
        {"one instant", {BECOMES(1), 1, 1, IN_TURN}, {BECOMES(2), 1, 1, IN_TURN}, 06},
        {"a failure", {BECOMES(1), 1, 2, IN_TURN}, {MAY_BECOME(2), 3, 4, IN_TURN}, 06},
        {"doubt", {MAY_BECOME(1), 1, SIM_NEVER, AT_ANY_TIME}, {BECOMES(2), 3, 4, IN_TURN}, 06},
        {"nothing certain", {MAY_BECOME(1), 1, 2, IN_TURN}, {STAYS, 3, 4, IN_TURN}, 03},
        {"open", {BECOMES(1), 1, 2, IN_TURN}, {IS_OPEN, 3, 4, IN_TURN}, 017},
        {"open before", {IS_OPEN, 1, 2, WHILE_IT_RUNS}, {BECOMES(1), 3, 4, IN_TURN}, 02},
        {"restored", {BECOMES(1), 1, 2, IN_TURN}, {MAY_BECOME(0), 3, 6, IF_OVERLAPPED}, 02},
        {"not restored", {BECOMES(1), 4, 5, IN_TURN}, {MAY_BECOME(0), 3, 6, IF_OVERLAPPED}, 03},
    };

    const struct subject subject = {ASPECT_DISK_SIZE, 0, 0};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct span spans[] = {
            {BECOMES(0), -1, -1, WHILE_IT_RUNS}, cases[i].first, cases[i].second};
        struct ordered ordered = {0};
        uint32_t allowed = 0;
        for (uint32_t k = 0; k < sizeof spans / sizeof spans[0]; k++) {
            ordered_add(&ordered, (struct change){subject, spans[k].to, spans[k].from,
                                                  spans[k].until, spans[k].timing, k});
        }

        for (uint32_t value = 0; value < 4; value++) {
            allowed |= (uint32_t)ordered_allows(&ordered, subject, value) << value;
        }
        cr_expect_eq(allowed, cases[i].allowed, "%s: %o", cases[i].name, allowed);
        ordered_close(&ordered);
    }
}

static const char office[] =
    "networks: {lan: 1Gbit/s}\n"
    "sans: {array: {portals: [lan], disks: [1GiB], luns: {one: 256MiB, two: 64MiB}}}\n"
    "nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}\n"
    "clusters:\n"
    "  office: {nodes: node*, volumes: {One: {lun: array/one, size: 64MiB}, Two: array/two}}\n"
    "vms:\n"
    "  db: {cluster: office, node: node1, memory: 4MiB, dynamic-memory: {maximum: 8MiB},\n"
    "       disks: [{size: 2MiB, place: office/One}, {size: 1MiB, place: office/One, bus: scsi}]}\n"
    "  web: {cluster: office, node: node1, memory: 1MiB, disks: [{size: 1MiB, place: "
    "office/One}]}\n"
    "timeline:\n"
    "  - {at: 3min, checkup: {new-order: false}, as: look}\n";
#define AT(time, action) "  - {at: " time ", " action "}\n"
#define REBOOT           AT("1min", "fault: {machine: node*, crash: true, for: 1s}")

/* Runs the office, expects it to pass, and returns how many requirements its checkup found met. */
static uint64_t met_in(const char *timeline)
{
    struct scenario_run run;
    const char *how = NULL;
    scenario_run_open(&run, timeline, office, timeline);
    const struct judge *judge = run_judge(run.run);
    cr_expect(checks_held(run_result_of(run.run)), "%s%s", timeline, judge_health(judge)->wrong);
    (void)judge_action_end(judge, scenario_find(run.scenario, "look").index, &how);
    const uint64_t met = strtoull(how + strcspn(how, "0123456789"), NULL, 10);
    scenario_run_close(&run);
    return met;
}

Test(ordered, the_effect_of_an_order_is_compared_also_after_a_reboot)
{
    static const char *const timelines[] = {
        AT("10s", "pause-node: node2") REBOOT,
        AT("10s", "prefer: {vm: db, owners: [node3, node2]}") REBOOT,
        AT("10s", "set-memory: {vm: db, maximum: 16MiB}") REBOOT,
        AT("10s", "remove-disk: {vm: db, disk: 2}") REBOOT,
        AT("10s", "move-storage: {vm: web, to: office/Two}") REBOOT,
        AT("10s", "resize-disk: {vm: db, disk: 2, size: 2MiB}") REBOOT,
        AT("10s", "snapshot: web") REBOOT,
        AT("10s", "extend-volume: office/One") REBOOT,
        AT("10s", "extend-volume: {volume: office/One, size: 100MiB}")
            AT("20s", "extend-volume: {volume: office/One, size: 70MiB}"),
        AT("10s", "extend-volume: {volume: office/One, size: 131100KiB}"),
        AT("10s", "extend-volume: {volume: office/One, size: 70001KiB}"),
        AT("10s", "redirect: {volume: office/Two, for: 5s}") REBOOT,
        AT("10s", "maintenance: {volume: office/Two, for: 5s}") REBOOT,
        AT("10s", "live-migrate: {vm: web, to: node2}"),
        AT("170s", "move-volume: {volume: office/One, to: node3}"),
    };
    const uint64_t without = met_in("");
    for (size_t i = 0; i < sizeof timelines / sizeof timelines[0]; i++) {
        /* One requirement is that the order has ended. */
        cr_expect_geq(met_in(timelines[i]), without + 2, "%s", timelines[i]);
    }
}

/* Returns how many checks the oracle `orders` makes of a file that is put and then deleted. */
static uint64_t checks_of_file(const char *path)
{
    struct scenario_run run;
    struct oracle_verdict verdict;
    char timeline[256];
    (void)snprintf(timeline, sizeof timeline,
                   AT("10s", "put-file: {volume: office/One, path: %s, size: 1MiB}")
                       AT("20s", "delete-file: {volume: office/One, path: %s}"),
                   path, path);
    scenario_run_open(&run, path, office, timeline);
    oracles_verdict(run_oracles(run.run), ORACLE_ORDERS, &verdict);
    scenario_run_close(&run);
    return verdict.judged;
}

Test(ordered, a_file_is_followed_whatever_its_name)
{
    cr_expect_eq(checks_of_file("old.vhd"), checks_of_file("old.txt"));
}

Test(ordered, a_refused_forced_quorum_leaves_the_bystanders_judged)
{
    struct scenario_run run;
    struct oracle_verdict verdict;
    scenario_run_open(&run, "refused", office,
                      AT("5s", "fault: {machine: node3, crash: true, for: 10s}")
                          AT("10s", "force-quorum: node3, as: force"));
    cr_expect_eq(
        judge_result(run_judge(run.run), scenario_find(run.scenario, "force").index).outcome,
        OUTCOME_REFUSED);
    oracles_verdict(run_oracles(run.run), ORACLE_BYSTANDER, &verdict);
    cr_expect_gt(verdict.judged_ms, verdict.due_ms / 2);
    scenario_run_close(&run);
}
