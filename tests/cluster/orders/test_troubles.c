/* Tests every kind of order against every fault of its nodes, at times throughout the order.
 *
 * The order must end and report a true result. After a success its effect must be present when
 * the run ends, and after a failure that is not in doubt the effect must be absent. Without
 * ORRERY_TEST_LONG only a sample is run, which covers every order and every fault. */
#include "base/text_ends.h"
#include "report/report.h"
#include "testbed/run/orders/delivery.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SAMPLE_STRIDE 13U
#define ORDER_AT      (10 * SIM_S)

#define HARDWARE                                                                                   \
    "networks: {lan: {rate: 100Mbit/s, delay: 1ms}}\n"                                             \
    "nodes: {n1..n3: {memory: 32MiB, nics: [lan]}}\n"

static const char in_cluster[] = HARDWARE "clusters: {c: {nodes: n*}}\n"
                                          "vms: {a: {cluster: c, node: n2, memory: 256KiB},\n"
                                          "      b: {cluster: c, node: n2, memory: 256KiB}}\n"
                                          "timeline:\n";
static const char with_volume[] =
    HARDWARE "sans: {s: {portals: [lan], disks: [1GiB], luns: {l: 64MiB}}}\n"
             "clusters: {c: {nodes: [n1, n3, n2], volumes: {v: s/l}}}\n"
             "timeline:\n";
static const char with_pool[] =
    "networks: {lan: {rate: 100Mbit/s, delay: 1ms}}\n"
    "nodes: {n1..n3: {memory: 32MiB, nics: [lan], disks: [1GiB]}}\n"
    "clusters: {c: {nodes: n*, pool: n*/disk1, volumes: {v: {size: 64MiB, mirror: 3}}}}\n"
    "timeline:\n";
static const char with_replica[] =
    "networks: {lan: {rate: 100Mbit/s, delay: 1ms}}\n"
    "nodes: {n1..n2: {memory: 32MiB, nics: [lan], disks: [{size: 1GiB, model: sas-7200}]}}\n"
    "vms: {a: {node: n2, memory: 256KiB, disks: [2MiB], starts-with-node: true,\n"
    "          replica: {to: n1, every: 30s, first-copy: done}}}\n"
    "timeline:\n";
static const char alone[] = HARDWARE "vms: {a: {node: n2, memory: 256KiB},\n"
                                     "      b: {node: n2, memory: 256KiB}}\n"
                                     "timeline:\n";

#define DRAINED  "  - {at: 5s, drain: n2, as: out}\n"
#define HAS_FILE "  - {at: 3s, put-file: {volume: c/v, path: f, size: 8MiB}}\n"
#define EVICTED  "  - {at: 1s, evict: n3}\n"

static const struct order {
    const char *world, *before, *text;
    const char *effect;  /* A condition that shows the effect and that no fault changes, or NULL. */
    bool is_all_or_none; /* A failed order has no effect at all. */
    bool is_never_in_doubt; /* The order never ends in doubt if the cluster keeps its quorum. */
} orders[] = {
    {in_cluster, "", "power: {machine: a, do: power-off}", "a.state != running", true, false},
    {in_cluster, "  - {at: 5s, power: {machine: a, do: power-off}}\n",
     "power: {machine: a, do: power-on}", "a.state != powered-down", true, false},
    {in_cluster, "", "drain: {node: n2, parallel: 1}", "n2.paused", false, false},
    {in_cluster, DRAINED, "return: {drain: out, parallel: 1}", "not n2.paused", false, false},
    {in_cluster, "", "patch: {cluster: c, nodes: [n2, n1], reboot: 50ms, wait: 30s, rejoin: 1min}",
     "not n2.paused", false, false},
    {in_cluster, "", "pause-node: n2", "n2.paused", true, false},
    {in_cluster, DRAINED, "resume-node: n2", "not n2.paused", true, false},
    {in_cluster, "", "shut-down: n2", "n2.state == powered-down", false, false},
    {in_cluster, "", "shut-down: {machine: c, for: 5s}", NULL, false, false},
    {in_cluster, "", "live-migrate: {vm: a, to: n3}", NULL, false, false},
    {in_cluster, "", "move-vm: a", "a.node != n2", false, true},
    {in_cluster, "", "fail-over: {vm: a, to: n3}", "a.node == n3", false, true},
    {in_cluster, "", "fail-over: a", "a.node != n2", false, true},
    {in_cluster, "", "restart: a", NULL, false, true},
    {in_cluster, "", "evict: n3", "n3.membership == evicted", true, false},
    {in_cluster, EVICTED, "join: n3", "n3.membership != evicted", false, false},
    {with_volume, "", "put-file: {volume: c/v, path: f, size: 8MiB}", "c/v.free < 52MiB", true,
     true},
    {with_volume, HAS_FILE, "delete-file: {volume: c/v, path: f}", "c/v.free > 52MiB", true, true},
    {with_volume, HAS_FILE, "rename-file: {volume: c/v, path: f, to: g}", NULL, false, true},
    {with_volume, "", "backup: c/v", NULL, false, true},
    {with_volume, "", "move-volume: c/v", NULL, false, false},
    {with_volume, "", "redirect: {volume: c/v, for: 70s}", NULL, false, true},
    {in_cluster, "", "prefer: {vm: a, owners: [n3]}", NULL, false, true},
    {alone, "", "drain: {node: n2, parallel: 1}", NULL, false, false},
    {alone, DRAINED, "return: {drain: out, parallel: 1}", NULL, false, false},
    {alone, "", "shut-down: {machine: n2, for: 5s}", NULL, false, false},
    {alone, "", "live-migrate: {vm: a, to: n3}", NULL, false, false},
    {alone, "", "restart: a", NULL, false, true},
    {with_pool, "", "storage-maintenance: n2", NULL, false, true},
};

static const struct trouble {
    const char *text;
    bool needs_cluster;
    bool lasts; /* The cluster stays down, so the effect cannot be checked. */
} troubles[] = {
    {.text = "fault: {machine: n2, crash: true, for: 2s}"},
    {.text = "fault: {machine: n2, crash: true}"},
    {.text = "fault: {machine: n1, crash: true}"},
    {.text = "fault: {machine: n*, crash: true, for: 20s}"},
    {.text = "fault: {machine: n*, crash: true}", .lasts = true},
    {.text = "fault: {machine: n2, freeze: true, for: 20s}"},
    {.text = "fault: {machine: n2, freeze: true}"},
    {.text = "fault: {machine: n1, freeze: true}"},
    {.text = "fault: {machine: n*, freeze: true, for: 6min}"},
    {.text = "fault: {link: n2/lan, down: true}"},
    {.text = "fault: {link: n1/lan, down: true, for: 20s}"},
    {.text = "fault: {link: n*/lan, down: true, for: 20s}"},
    {.text = "fault: {link: n*/lan, down: true, for: 6min}"},
    {.text = "evict: n2", .needs_cluster = true},
};

/* The times of the fault, relative to the order. A commit takes a few ms here, and a migration
 * about 100 ms. */
static const sim_time moments[] = {-4 * SIM_S,    -SIM_MS,      SIM_US,       1500 * SIM_US,
                                   3500 * SIM_US, 8 * SIM_MS,   50 * SIM_MS,  105 * SIM_MS,
                                   115 * SIM_MS,  170 * SIM_MS, 225 * SIM_MS, 330 * SIM_MS};

#define COUNT(table) (sizeof(table) / sizeof *(table))

static bool has_succeeded(const char *how)
{
    return strcmp(how, "done") == 0 || text_begins_with(how, "succeeded") ||
           strcmp(how, "empty") == 0 || strcmp(how, "all are back") == 0;
}

/* Injects the fault `moment` after the order, and checks the oracles and that the order ends
 * with a true result. */
static void run_trial(const struct order *order, const struct trouble *trouble, sim_time moment)
{
    char rest[1024];
    struct scenario_run run;
    (void)snprintf(rest, sizeof rest,
                   "%s  - {at: %" PRId64 "ns, %s}\n  - {at: 10s, %s, as: it}\n"
                   "end: {when: it.end, then: %s, at-most: 20min}\nexpect: [%s]\n",
                   order->before, ORDER_AT + moment, trouble->text, order->text,
                   strstr(trouble->text, "6min") != NULL ? "7min" : "1min",
                   order->effect != NULL ? order->effect : "n1.state == n1.state");

    scenario_run_open(&run, rest, order->world, rest);
    const struct run_result *result = run_result_of(run.run);

    for (enum oracle oracle = 0; oracle < ORACLES; oracle++) {
        struct oracle_verdict verdict;
        oracles_verdict(result->oracles, oracle, &verdict);
        cr_expect_neq(verdict.held, TRUTH_FALSE, "%s: %s\n%s", verdict.name, verdict.what, rest);
    }

    const char *how = "";
    cr_expect_neq(judge_action_end(result->judge, scenario_find(run.scenario, "it").index, &how),
                  SIM_NEVER, "it never ends, %s a cluster:\n%s",
                  order->world == alone ? "without" : "in", rest);
    if (order->is_never_in_doubt && strstr(trouble->text, "n*") == NULL) {
        cr_expect(!text_begins_with(how, "failed in doubt"), "%s:\n%s", how, rest);
    }
    if (order->effect != NULL && !trouble->lasts && has_succeeded(how)) {
        scenario_run_verdicts(&run, rest, "p");
    } else if (order->is_all_or_none && !trouble->lasts &&
               !text_begins_with(how, "failed in doubt")) {
        scenario_run_verdicts(&run, rest, "f");
    }

    scenario_run_close(&run);
}

Test(troubles, every_order_ends_and_tells_the_truth)
{
    bool is_long = getenv("ORRERY_TEST_LONG") != NULL;
    uint32_t number = 0;
    for (const struct order *order = orders; order < orders + COUNT(orders); order++) {
        for (const struct trouble *trouble = troubles; trouble < troubles + COUNT(troubles);
             trouble++) {
            for (size_t i = 0; i < COUNT(moments); i++) {
                if ((is_long || number++ % SAMPLE_STRIDE == 0) &&
                    (order->world != alone || !trouble->needs_cluster)) {
                    run_trial(order, trouble, moments[i]);
                }
            }
        }
    }
}

Test(troubles, a_restart_says_that_it_did_not_see_the_boot)
{
    static const char rest[] =
        "  - {at: 10s, restart: a, as: it}\n"
        "  - {at: 10015ms, evict: n2}\n"
        "end: {when: it.end, at-most: 1min}\nexpect: [a.state == powered-down]\n";
    struct scenario_run run;
    const char *how = "";
    scenario_run_open(&run, rest, in_cluster, rest);
    (void)judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how);
    scenario_run_verdicts(&run, rest, "p");
    cr_expect(text_begins_with(how, "succeeded: the guest stopped, but"), "%s", how);
    scenario_run_close(&run);
}

/* In each case the order's result must begin with `how`, and the expectation must hold. */
static const struct {
    const char *world, *rest, *how;
} endings[] = {
    {alone,
     "  - {at: 9s, fault: {machine: n2, freeze: true, for: 6min}}\n"
     "  - {at: 10s, restart: a, as: it}\n"
     "end: {at: 7min}\nexpect: [{always: a.state == running}]\n",
     "failed: n2 hung, and the order was given up"},
    {in_cluster,
     "  - {at: 10s, move-vm: a, as: it}\n"
     "  - {at: 10030ms, fault: {link: n2/lan, down: true, for: 1min}}\n"
     "end: {when: it.end, at-most: 7min}\nexpect: [a.state == running]\n",
     "failed: the cluster lost n2, and gave the VM to"},
    {in_cluster,
     "  - {at: 10s, move-vm: a, as: it}\n"
     "  - {at: 10015ms, fault: {machine: a, crash: true, for: 1ms}}\n"
     "end: {when: it.end, then: 5s, at-most: 7min}\nexpect: [a.state == running]\n",
     "failed: the VM"},
    {with_volume,
     "  - {at: 9s, fault: {link: n*/lan, down: true}}\n"
     "  - {at: 10s, backup: c/v, as: it}\n"
     "end: {when: it.end, at-most: 6min}\nexpect: [it.outcome == failed]\n",
     "failed: "},
    /* The database that a forced quorum starts from lacks the order. */
    {in_cluster,
     "  - {at: 9s, fault: {link: n3/lan, down: true}}\n"
     "  - {at: 10s, drain: {node: n2, parallel: 1}, as: it}\n"
     "  - {at: 10050ms, fault: {machine: [n1, n2], freeze: true}}\n"
     "  - {at: 30s, force-quorum: n3}\n"
     "end: {when: it.end, at-most: 10min}\nexpect: [it.outcome == failed]\n",
     "failed in doubt: a member has lost the order"},
};

Test(troubles, orders_of_lost_nodes_say_what_has_happened)
{
    for (size_t i = 0; i < COUNT(endings); i++) {
        struct scenario_run run;
        const char *how = "";
        scenario_run_open(&run, endings[i].rest, endings[i].world, endings[i].rest);
        cr_expect_neq(
            judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how),
            SIM_NEVER, "it never ends:\n%s", endings[i].rest);
        cr_expect(text_begins_with(how, endings[i].how), "%s:\n%s", how, endings[i].rest);
        scenario_run_verdicts(&run, endings[i].rest, "p");
        scenario_run_close(&run);
    }
}

/* Crashes `node` at `moment` into a failover to the replica, and checks the order's result.
 * Returns whether the crash interrupted the failover's commit. */
static bool crash_in_failover(const char *kind, const char *node, sim_time moment)
{
    char rest[512];
    struct scenario_run run;
    const char *how = "";
    (void)snprintf(rest, sizeof rest,
                   "  - {at: 9s, power: {machine: a, do: power-off}}\n"
                   "  - {at: 10s, fail-over: {vm: a, how: %s}, as: it}\n"
                   "  - {at: %" PRId64 "ns, fault: {machine: %s, crash: true, for: 2s}}\n"
                   "end: {at: 40s}\nexpect: [a.node == n1 and a.state == running]\n",
                   kind, ORDER_AT + moment, node);
    scenario_run_open(&run, rest, with_replica, rest);
    cr_expect_neq(
        judge_action_end(run_judge(run.run), scenario_find(run.scenario, "it").index, &how),
        SIM_NEVER, "it never ends:\n%s", rest);
    cr_expect(!text_begins_with(how, "failed in doubt"), "%s:\n%s", how, rest);
    scenario_run_verdicts(&run, rest, has_succeeded(how) ? "p" : "f");
    bool is_settled = strcmp(how, "failed: it was interrupted before it took effect") == 0;
    scenario_run_close(&run);
    return is_settled;
}

Test(troubles, a_failover_to_a_replica_has_a_true_result_after_a_crash)
{
    static const char *const cases[][2] = {{"planned", "n2"}, {"unplanned", "n1"}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        uint32_t settled = 0;
        for (sim_time moment = SIM_MS; moment < 150 * SIM_MS; moment += 3 * SIM_MS) {
            settled += crash_in_failover(cases[i][0], cases[i][1], moment);
        }
        cr_expect_gt(settled, 0, "no crash meets the commit of the %s failover", cases[i][0]);
    }
}

Test(troubles, the_cluster_ends_a_drain_that_stands_still)
{
    static const char rest[] = "  - {at: 10s, drain: n2, as: it}\n"
                               "  - {call: {machine: n2, name: rt_spawn, task: order},\n"
                               "     fault: {machine: n2, call-fails: true}}\n"
                               "end: {when: it.end, at-most: 6min}\n"
                               "expect: [it.outcome == failed and it.failed == 2]\n";
    struct scenario_run run;
    scenario_run_open(&run, rest, in_cluster, rest);
    scenario_run_verdicts(&run, rest, "p");
    scenario_run_close(&run);
}
