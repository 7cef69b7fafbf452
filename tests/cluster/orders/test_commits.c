/* Tests each order that changes a VM against each fault of the VM's node, at times around the
 * order's commit.
 *
 * After each of these faults some node owns the VM again, so no order may end in doubt. A
 * successful order's effect must be present when the run ends. A failed order's effect must be
 * absent, unless the failure message says otherwise. The first run of each order measures its
 * duration. Without ORRERY_TEST_LONG only a sample is run. */
#include "testbed/run/orders/delivery.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ORDER_AT      (10 * SIM_S)
#define SAMPLE_STRIDE 7U
#define COUNT(table)  (sizeof(table) / sizeof *(table))

static const struct world_text {
    const char *text, *other_place;
    bool is_cluster;
} worlds[] = {
    {"networks: {lan: 1Gbit/s}\n"
     "nodes: {n1: {memory: 32MiB, nics: [lan], disks: [256MiB, 256MiB]}}\n"
     "vms: {a: {node: n1, memory: 256KiB, starts-with-node: true,\n"
     "          disks: [{size: 4MiB, as: vhd}, {size: 4MiB, as: vhd, bus: scsi}]}}\n",
     "n1/disk2", false},
    {"networks: {lan: 1Gbit/s}\n"
     "sans: {s: {portals: [lan], disks: [1GiB], luns: {l1..l2: 256MiB}}}\n"
     "nodes: {n1..n3: {memory: 32MiB, nics: [lan]}}\n"
     "clusters: {c: {nodes: n*, volumes: {v1: s/l1, v2: s/l2}}}\n"
     "vms: {a: {cluster: c, node: n1, memory: 256KiB,\n"
     "          disks: [{size: 4MiB, as: vhd, place: c/v1},\n"
     "                  {size: 4MiB, as: vhd, place: c/v1, bus: scsi}]}}\n",
     "c/v2", true},
};

#define SNAPSHOT(rest) "  - {at: 4s, snapshot: {vm: a, name: old" rest "}}\n"
#define NEWER          "  - {at: 6s, snapshot: {vm: a, name: new}}\n"
#define EXPORTED       "  - {at: 3s, export: a, as: copy}\n"

static const struct order {
    /* Preparing timeline items, and the order, in which %s stands for `other_place`. */
    const char *before, *text;
    /* A condition that shows the effect. If NULL, a repeat of the order must be refused. */
    const char *effect;
    /* Text that marks a failure in which the order still took effect, or NULL. */
    const char *partly;
} orders[] = {
    {"", "snapshot: a", "a.snapshots.count == 1", NULL},
    {SNAPSHOT(""), "delete-snapshot: a", "a.snapshots.count == 0", "the snapshot is gone"},
    {SNAPSHOT(", memory: false") NEWER, "apply-snapshot: {vm: a, name: old}",
     "a.snapshots.depth == 1", "the disks are"},
    {SNAPSHOT("") NEWER, "apply-snapshot: {vm: a, name: old}", "a.snapshots.depth == 1",
     "the disks are"},
    {"  - {at: 2s, snapshot: {vm: a, name: old}}\n" EXPORTED
     "  - {at: 6s, delete-snapshot: a}\n  - {at: 8s, power: {machine: a, do: power-off}}\n",
     "import: {vm: a, from: copy}", "a.snapshots.count == 1", "the disks are ready"},
    {"  - {at: 2s, snapshot: a}\n  - {at: 3s, backup: c/v1, as: night}\n  - {at: 9s, "
     "delete-snapshot: a}\n",
     "restore: {vm: a, from: night}", "a.snapshots.count == 1", "the disks are ready"},
    {"", "add-disk: {vm: a, size: 4MiB}", "a.scsi-disks == 2", NULL},
    {"", "remove-disk: {vm: a, disk: 2}", "a.scsi-disks == 0", NULL},
    {"", "resize-disk: {vm: a, disk: 2, size: 8MiB}", "a.disk-size == 12MiB", NULL},
    {"", "move-storage: {vm: a, to: %s}", NULL, NULL},
};

static const struct trouble {
    const char *text;
    bool needs_cluster;
    int settled_at_s;
} troubles[] = {
    {"fault: {machine: n1, crash: true, for: 1s}", false, 50},
    {"fault: {machine: n1, freeze: true, for: 20s}", false, 60},
    {"fault: {machine: n1, crash: true}", true, 50},
    {"fault: {machine: n*, crash: true, for: 5s}", true, 60},
    {"fault: {machine: n1, freeze: true}", true, 80},
    {"fault: {link: n1/lan, down: true}", true, 80},
    {"fault: {link: n1/lan, down: true, for: 15s}", true, 100},
    {"evict: n1", true, 80},
    {"fault: {machine: s, freeze: true, for: 2min}", true, 200},
};

struct trial {
    const struct world_text *world;
    const struct order *order;
    const struct trouble *trouble;
};

/* Writes the timeline, end and expectation of a trial whose fault comes `moment` after the
 * order. */
static void write_trial(struct trial trial, sim_time moment, char *out, size_t capacity)
{
    char text[128];
    char again[192] = "";
    const char *mark = strstr(trial.order->text, "%s");
    (void)snprintf(text, sizeof text, "%.*s%s%s",
                   (int)(mark != NULL ? (size_t)(mark - trial.order->text) : sizeof text),
                   trial.order->text, mark != NULL ? trial.world->other_place : "",
                   mark != NULL ? mark + 2 : "");
    if (trial.order->effect == NULL) {
        (void)snprintf(again, sizeof again, "  - {at: %ds, %s, as: again}\n",
                       trial.trouble->settled_at_s, text);
    }
    (void)snprintf(out, capacity,
                   "timeline:\n%s  - {at: 10s, %s, as: it}\n  - {at: %" PRId64 "ns, %s}\n%s"
                   "end: {at: %ds}\nexpect: ['%s']\n",
                   trial.order->before, text, ORDER_AT + moment, trial.trouble->text, again,
                   trial.trouble->settled_at_s + 5,
                   trial.order->effect != NULL ? trial.order->effect : "again.outcome == refused");
}

/* Runs the trial with its fault `moment` after the order, and checks that the result matches the
 * effect. Returns how long the order took. */
static sim_time run_trial(struct trial trial, sim_time moment)
{
    char rest[1024];
    char name[1200];
    struct scenario_run run;
    const char *how = "";
    write_trial(trial, moment, rest, sizeof rest);
    scenario_run_open(&run, rest, trial.world->text, rest);
    sim_time end =
        judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how);
    (void)snprintf(name, sizeof name, "%s a cluster, '%s':\n%s",
                   trial.world->is_cluster ? "in" : "without", how, rest);
    cr_assert_neq(end, SIM_NEVER, "it never ends, %s", name);
    cr_expect_neq(strncmp(how, "failed in doubt", strlen("failed in doubt")), 0, "%s", name);
    bool has_effect = strncmp(how, "succeeded", strlen("succeeded")) == 0 ||
                      (trial.order->partly != NULL && strstr(how, trial.order->partly) != NULL);
    scenario_run_verdicts(&run, name, has_effect ? "p" : "f");
    scenario_run_close(&run);
    return end - ORDER_AT;
}

/* Tries the order against each fault at a series of times. The commit usually comes last, so
 * each time advances by a third of the order's remaining duration. `*number` counts the trials
 * for sampling. */
static void run_trials(const struct world_text *world, const struct order *order, uint32_t *number)
{
    bool is_long = getenv("ORRERY_TEST_LONG") != NULL;
    uint32_t stride = is_long ? 1 : SAMPLE_STRIDE * (world->is_cluster ? 11 : 1);
    sim_time took = run_trial((struct trial){world, order, troubles}, 5 * SIM_S);
    cr_assert_lt(took, 5 * SIM_S, "%s", order->text);
    for (const struct trouble *trouble = troubles; trouble < troubles + COUNT(troubles);
         trouble++) {
        for (sim_time left = took; left > 50 * SIM_US; left -= left / 3) {
            if ((world->is_cluster || !trouble->needs_cluster) && ++*number % stride == 0) {
                (void)run_trial((struct trial){world, order, trouble}, took - left + 1);
            }
        }
    }
}

Test(commits, every_change_has_a_true_result)
{
    uint32_t number = 0;
    for (const struct world_text *world = worlds; world < worlds + COUNT(worlds); world++) {
        for (const struct order *order = orders; order < orders + COUNT(orders); order++) {
            if (world->is_cluster || strstr(order->before, "backup") == NULL) {
                run_trials(world, order, &number);
            }
        }
    }
}

Test(commits, a_change_that_was_given_up_does_not_happen_after_the_thaw)
{
    static const char rest[] = "timeline:\n"
                               "  - {at: 10s, snapshot: a, as: it}\n"
                               "  - {at: 10001ms, fault: {machine: n1, freeze: true, for: 6min}}\n"
                               "end: {at: 7min}\n"
                               "expect: [it.outcome == failed, a.snapshots.count == 0]\n";
    struct scenario_run run;
    const char *how = "";
    scenario_run_open(&run, rest, worlds[0].text, rest);
    (void)judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how);
    cr_expect_str_eq(how, "failed: n1 hung, and the order was given up");
    scenario_run_verdicts(&run, rest, "pp");
    scenario_run_close(&run);
}

Test(commits, a_change_is_in_doubt_if_nobody_has_its_vm_again)
{
    static const char rest[] = "timeline:\n"
                               "  - {at: 10s, remove-disk: a, as: it}\n"
                               "  - {call: {machine: n1, name: rt_store_put, object: layout/*},\n"
                               "     fault: {machine: n1, crash: true}}\n"
                               "end: {when: it.end, at-most: 10min}\n"
                               "expect: [it.duration > 5min]\n";
    struct scenario_run run;
    const char *how = "";
    scenario_run_open(&run, rest, worlds[0].text, rest);
    (void)judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how);
    cr_expect_eq(strncmp(how, "failed in doubt", strlen("failed in doubt")), 0, "%s", how);
    scenario_run_verdicts(&run, rest, "p");
    scenario_run_close(&run);
}

Test(commits, an_import_that_was_given_up_leaves_the_disks_alone)
{
    static const char rest[] = "timeline:\n" EXPORTED "  - {at: 6s, snapshot: a}\n"
                               "  - {at: 8s, power: {machine: a, do: power-off}}\n"
                               "  - {at: 9s, fault: {machine: n1, freeze: true, for: 6min}}\n"
                               "  - {at: 10s, import: {vm: a, from: copy}, as: it}\n"
                               "end: {at: 7min}\n"
                               "expect: [a.state == powered-down, a.snapshots.count == 1]\n";
    struct scenario_run run;
    const char *how = "";
    scenario_run_open(&run, rest, worlds[0].text, rest);
    (void)judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how);
    cr_expect_str_eq(how, "failed: n1 hung, and the order was given up");
    scenario_run_verdicts(&run, rest, "pp");
    scenario_run_close(&run);
}
