/* The rules of placement, restart, drain and balance, each in a cluster of three nodes of 64 MiB. */
#include <criterion/criterion.h>

#include "language/scenario_load.h"
#include "tests/lib/migration/rig.h"

#include <stdio.h>
#include <string.h>

static const struct rule {
    const char *name, *vms, *timeline, *expect;
    const char *cluster; /* Additional keys of the cluster, or NULL. */
    /* Text that the outcome of the first timeline item must contain, or NULL. */
    const char *refusal;
} rules[] = {
    {"the leader crashes, and the VMs of the others run on",
     .vms = "a: {cluster: c, node: n1, memory: 4MiB}, "
            "b: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 10s, fault: {machine: n1, crash: true}}",
     .expect = "a.failovers == 1 and a.away < 12s and b.away == 0s"},
    {"a node that reboots at once gets its VMs back",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 10s, power: {machine: n2, do: reboot}}",
     .expect = "a.restarts == 1 and a.node == n2"},
    {"a node dies before the cluster has formed", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 0s, fault: {machine: n2, crash: true}}",
     .expect = "a.state == running and a.failovers == 1"},
    {"a short freeze restarts nothing", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, freeze: true, for: 2s}}",
     .expect = "a.restarts == 0 and a.away == 2s"},
    {"only possible owners count",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {possible-owners: [n2, n3]}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}", .expect = "a.node == n3"},
    {"without a possible owner it waits",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {possible-owners: [n2]}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true, for: 40s}}",
     .expect = "a.node == n2 and a.state == running and a.away > 40s"},
    {"anti-affinity outweighs free memory",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {anti-affinity: x}}, "
            "b: {cluster: c, node: n1, memory: 4MiB, failover: {anti-affinity: x}}, "
            "big: {cluster: c, node: n3, memory: 40MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}", .expect = "a.node == n3"},
    {"anti-affinity yields if it has to",
     .vms = "a1..a3: {cluster: c, memory: 4MiB, failover: {anti-affinity: x}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}", .expect = "a2.failovers == 1"},
    {"strict anti-affinity does not",
     .vms = "a1..a3: {cluster: c, memory: 4MiB, failover: {anti-affinity: x}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}", .expect = "a2.state == lost",
     .cluster = "failover: {strict-anti-affinity: true}"},
    {"under strict anti-affinity a VM that is off may go beside one that runs",
     .vms =
         "a1: {cluster: c, node: n1, memory: 4MiB, failover: {anti-affinity: x}}, "
         "a2: {cluster: c, node: n2, memory: 4MiB, running: false, failover: {anti-affinity: x}}, "
         "a3: {cluster: c, node: n3, memory: 4MiB, failover: {anti-affinity: x}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}, "
                 "{at: 60s, power: {machine: a2, do: power-on}}",
     .expect = "a2.state != running and a1.away == 0s and a3.away == 0s",
     .cluster = "failover: {strict-anti-affinity: true}"},
    {"it starts on another node",
     .vms =
         "a1: {cluster: c, node: n1, memory: 4MiB, failover: {anti-affinity: x}}, "
         "a2: {cluster: c, node: n1, memory: 4MiB, running: false, failover: {anti-affinity: x}}",
     .timeline = "{at: 10s, power: {machine: a2, do: power-on}}",
     .expect = "a2.state == running and a2.node != n1 and a1.node == n1",
     .cluster = "failover: {strict-anti-affinity: true}"},
    {"a VM that waits for one without a node claims no memory",
     .vms =
         "db: {cluster: c, node: n2, memory: 4MiB, failover: {possible-owners: [n2]}}, "
         "web: {cluster: c, node: n2, memory: 30MiB, failover: {start-after: db}}, "
         "mail: {cluster: c, node: n2, memory: 20MiB}, x: {cluster: c, node: n1, memory: 60MiB}, "
         "z: {cluster: c, node: n3, memory: 20MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "mail.state == running and web.state != running"},
    {"it starts on another node if its memory has gone meanwhile",
     .vms =
         "db: {cluster: c, node: n2, memory: 4MiB, failover: {possible-owners: [n2]}}, "
         "web: {cluster: c, node: n2, memory: 30MiB, failover: {start-after: db}}, "
         "mail: {cluster: c, node: n2, memory: 20MiB}, x: {cluster: c, node: n1, memory: 60MiB}, "
         "z: {cluster: c, node: n3, memory: 20MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true, for: 1min}}",
     .expect = "mail.node == n3 and web.node == n2 and each(vms/*.state == running)"},
    {"it does not keep the VM that it needs from starting",
     .vms = "db: {cluster: c, node: n2, memory: 20MiB}, "
            "web: {cluster: c, node: n2, memory: 30MiB, failover: {start-after: db}}, "
            "x: {cluster: c, node: n1, memory: 60MiB}, z: {cluster: c, node: n3, memory: 20MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}", .expect = "db.state == running"},
    {"neither does a VM that waits for such a VM",
     .vms =
         "db: {cluster: c, node: n2, memory: 2MiB, failover: {possible-owners: [n2]}}, "
         "app: {cluster: c, node: n2, memory: 2MiB, failover: {start-after: db}}, "
         "web: {cluster: c, node: n2, memory: 30MiB, failover: {start-after: app}}, "
         "mail: {cluster: c, node: n2, memory: 20MiB}, x: {cluster: c, node: n1, memory: 60MiB}, "
         "z: {cluster: c, node: n3, memory: 20MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}", .expect = "mail.state == running"},
    {"no VM is preempted for one that cannot start",
     .vms =
         "db: {cluster: c, node: n2, memory: 4MiB, failover: {possible-owners: [n2]}}, "
         "web: {cluster: c, node: n2, memory: 30MiB, failover: {start-after: db, priority: high}}, "
         "x: {cluster: c, node: n1, memory: 60MiB}, z: {cluster: c, node: n3, memory: 60MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "x.away == 0s and z.away == 0s"},
    {"affinity outweighs free memory",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {affinity: x}}, "
            "b: {cluster: c, node: n3, memory: 4MiB, failover: {affinity: x}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}", .expect = "a.node == n3"},
    {"priority decides who gets the memory",
     .vms = "a: {cluster: c, node: n2, memory: 30MiB, failover: {priority: low}}, "
            "b: {cluster: c, node: n2, memory: 20MiB, failover: {priority: high}}, "
            "x: {cluster: c, node: n1, memory: 60MiB}, "
            "z: {cluster: c, node: n3, memory: 30MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "b.node == n3 and a.state == lost"},
    {"a high priority preempts a low one, which starts when there is room",
     .vms = "a: {cluster: c, node: n2, memory: 40MiB, failover: {priority: high}}, "
            "x: {cluster: c, node: n1, memory: 60MiB}, "
            "z: {cluster: c, node: n3, memory: 40MiB, failover: {priority: low}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true, for: 40s}}",
     .expect = "a.node == n3 and a.away < 7s and z.node == n2 and x.away == 0s"},
    {"preemption can be switched off",
     .vms = "a: {cluster: c, node: n2, memory: 40MiB, failover: {priority: high}}, "
            "x: {cluster: c, node: n1, memory: 60MiB}, "
            "z: {cluster: c, node: n3, memory: 40MiB, failover: {priority: low}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "a.state == lost and z.away == 0s", .cluster = "failover: {preemption: false}"},
    {"memory of VMs outside the cluster counts",
     .vms = "a: {cluster: c, node: n2, memory: 20MiB}, "
            "x: {node: n1, memory: 60MiB}, "
            "z: {cluster: c, node: n3, memory: 4MiB}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "a.node == n3 and a.away < 6s"},
    {"no-auto-start waits for an administrator",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {priority: no-auto-start}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}, "
                 "{at: 60s, power: {machine: a, do: power-on}}",
     .expect = "a.state == running and a.away > 50s"},
    {"a VM that was switched off stays off", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 5s, power: {machine: a, do: power-off}}, "
                 "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "a.state == powered-down"},
    {"resets are no failures", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 10s, every: 5s, times: 8, power: {machine: a, do: reboot}}",
     .expect = "a.restarts == 8 and a.failovers == 0"},
    {"a clean restart",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, disks: [{size: 16MiB, place: array/own, as: "
            "vhd}], "
            "guest: {ledgers: [{records: 64, every: 2s}]}}",
     .timeline = "{at: 10s, restart: a, as: it}",
     .expect = "it.outcome == succeeded and a.restarts == 1 and a.node == n2"},
    {"failures are forgotten after the period",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {restart-period: 10s}}",
     .timeline = "{at: 10s, every: 15s, times: 4, power: {machine: a, do: crash}}",
     .expect = "a.restarts == 4 and a.failovers == 0"},
    {"a failed VM can be started",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {restarts: 0, threshold: 0}}",
     .timeline = "{at: 10s, power: {machine: a, do: crash}}, "
                 "{when: a.state == failed, power: {machine: a, do: power-on}}",
     .expect = "a.state == running"},
    {"an administrator's pause outlasts a lost lease",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 5s, power: {machine: a, do: pause}}, "
                 "{at: 10s, fault: {machine: [n1, n3], freeze: true, for: 20s}}",
     .expect = "a.state == paused"},
    {"start order holds across nodes",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {start-after: b}}, "
            "b: {cluster: c, node: n2, memory: 4MiB, failover: {boot-time: 30s}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "a.away > b.away and a.state == running"},
    {"failback",
     .vms = "a: {cluster: c, memory: 4MiB, failover: {preferred-owners: [n2], failback: 10s}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true, for: 20s}}",
     .expect = "a.node == n2 and a.restarts == 1 and a.moves == 1"},
    {"failback leaves an administrator's move alone",
     .vms = "a: {cluster: c, memory: 4MiB, failover: {preferred-owners: [n2], failback: 0s}}",
     .timeline = "{at: 20s, live-migrate: {vm: a, to: n3}, as: it}", .expect = "a.node == n3"},
    {"a protected network",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {protected-networks: true}, nics: "
            "[public]}",
     .timeline = "{at: 10s, fault: {link: n1/public, down: true}}, "
                 "{at: 10s, fault: {link: n2/public, down: true}}",
     .expect = "a.node == n3 and a.moves == 1"},
    {"VMs on one LUN fail over together",
     .vms = "a1..a2: {cluster: c, node: n2, memory: 4MiB, disks: [{size: 16MiB, place: "
            "array/own}], guest: {ledgers: [{records: 64, every: 2s}]}}",
     .timeline = "{at: 10s, fault: {machine: n2, crash: true}}",
     .expect = "a1.node == a2.node and a1.failovers == 1 and a2.ledger.missing == 0"},
    {"... and are drained together",
     .vms = "a1..a3: {cluster: c, node: n2, memory: 4MiB, disks: [{size: 16MiB, place: "
            "array/own}], guest: {ledgers: [{records: 64, every: 2s}]}}",
     .timeline = "{at: 5s, power: {machine: a3, do: power-off}}, "
                 "{at: 10s, drain: n2, as: it}, "
                 "{at: 60s, power: {machine: a3, do: power-on}}",
     .expect = "it.moved == 2 and a1.moves == 1 and a3.node == a1.node and a3.state == running"},
    {"an owner that loses its LUN gives the VM up",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, disks: [{size: 16MiB, place: array/own, as: "
            "vhd}], "
            "guest: {ledgers: [{records: 64, every: 2s}]}}",
     .timeline = "{at: 10s, fault: {link: n2/san, down: true}}",
     .expect = "a.failovers == 1 and a.state == running and a.ledger.missing == 0"},
    {"an array that is away for a while restarts nothing",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, disks: [{size: 16MiB, place: array/own, as: "
            "vhd}], "
            "guest: {ledgers: [{records: 64, every: 2s}]}}",
     .timeline = "{at: 10s, fault: {machine: array, freeze: true, for: 30s}}",
     .expect = "a.restarts == 0"},
    {"fail-over to a node",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {boot-time: 5s}, disks: [{size: "
            "16MiB, place: array/own, as: vhd}], guest: {ledgers: [{records: 64, every: 2s}]}}",
     .timeline = "{at: 10s, fail-over: {vm: a, to: n3}, as: it}",
     .expect = "it.outcome == succeeded and a.node == n3 and it.downtime > 5s"},
    {"a paused node gets no VMs, also after a reboot",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB}, "
            "b: {cluster: c, node: n3, memory: 30MiB}",
     .timeline = "{at: 5s, drain: n1}, "
                 "{at: 10s, power: {machine: n1, do: reboot}}, "
                 "{at: 40s, fault: {machine: n2, crash: true}}",
     .expect = "n1.paused and a.node == n3"},
    {"a return waits until the node has rejoined", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 5s, drain: n2, as: out}, "
                 "{at: 10s, power: {machine: n2, do: reboot}}, "
                 "{at: 10.1s, return: out}",
     .expect = "a.node == n2 and a.moves == 2 and not n2.paused"},
    {"power-off is a shutdown in order", .vms = "a: {cluster: c, node: n1, memory: 4MiB}",
     .timeline = "{at: 10s, power: {machine: n1, do: power-off}}",
     .expect = "a.moves == 1 and a.restarts == 0 and n1.state == powered-down"},
    {"VMs do not wait for ever", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 10s, shut-down: {machine: n2, vms: wait}}",
     .expect = "a.failovers == 1 and a.away > 30s", .cluster = "failover: {reboot-wait: 30s}"},
    {"force-resume saves the wait for the fence", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline =
         "{at: 20s, live-migrate: {vm: a, to: n3}, as: it}, "
         "{when: it.step == disks, delay: 10us, fault: {machine: n2, freeze: true, for: 20s}}, "
         "{at: 21s, force-resume: {vm: a, node: n3}}",
     .expect = "a.node == n3 and a.restarts == 0 and a.away > 0.9s and a.away < 2s"},
    {"balance only proposes", .vms = "a1..a4: {cluster: c, node: n2, memory: 14MiB}",
     .timeline = "", .expect = "a1.moves + a2.moves + a3.moves + a4.moves == 0",
     .cluster = "balance: {mode: propose, every: 5s}"},
    {"balance moves no more than it has to", .vms = "a1..a4: {cluster: c, node: n2, memory: 14MiB}",
     .timeline = "", .expect = "a1.moves + a2.moves + a3.moves + a4.moves == 1",
     .cluster = "balance: {every: 5s}"},
    {"balance does not pass a large VM around", .vms = "a: {cluster: c, node: n2, memory: 60MiB}",
     .timeline = "", .expect = "a.moves == 0", .cluster = "balance: {every: 5s, cool-down: 0s}"},
    {"no migration out of the cluster", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 20s, live-migrate: {vm: a, to: other}, as: it}",
     .expect = "it.outcome == refused", .refusal = "is not in the VM's cluster; choose"},
    {"... to a paused node", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 20s, live-migrate: {vm: a, to: n3}, as: it}, "
                 "{at: 5s, drain: n3}",
     .expect = "it.outcome == refused", .refusal = "n3 is paused; end its drain"},
    {"... to a full node",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB}, "
            "b: {cluster: c, node: n3, memory: 60MiB}",
     .timeline = "{at: 20s, live-migrate: {vm: a, to: n3}, as: it}",
     .expect = "it.outcome == refused", .refusal = "n3 has only 3 MiB free; move"},
    {"... to a node that is down", .vms = "a: {cluster: c, node: n2, memory: 4MiB}",
     .timeline = "{at: 20s, live-migrate: {vm: a, to: n3}, as: it}, "
                 "{at: 10s, fault: {machine: n3, crash: true}}",
     .expect = "it.outcome == refused", .refusal = "n3 is down; wait"},
    {"... to a node that may not own it",
     .vms = "a: {cluster: c, node: n2, memory: 4MiB, failover: {possible-owners: [n2]}}",
     .timeline = "{at: 20s, live-migrate: {vm: a, to: n3}, as: it}",
     .expect = "it.outcome == refused", .refusal = "add it to `possible-owners`"},
};

/* Runs the rule's scenario, and checks the oracles, the expectation and the refusal text. */
static void check(const struct rule *rule)
{
    char text[2048], why[512];
    const char *how = "";
    struct judge_expectation expectation;

    (void)snprintf(text, sizeof text,
                   "name: rule\n"
                   "networks: {lan: 1Gbit/s, public: 1Gbit/s, san: 1Gbit/s}\n"
                   "sans: {array: {portals: [san], disks: [2GiB], luns: {own: 1GiB}}}\n"
                   "nodes:\n"
                   "  n1..n3: {memory: 64MiB, nics: [lan, public, san]}\n"
                   "  other: {memory: 64MiB, nics: [lan]}\n"
                   "clusters: {c: {nodes: n*, %s}}\n"
                   "vms: {%s}\ntimeline: [%s]\nend: {at: 3min}\nexpect: [\"%s\"]\n",
                   rule->cluster != NULL ? rule->cluster : "", rule->vms, rule->timeline,
                   rule->expect);

    struct scenario *scenario = rig_load(text, NULL);
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER, .version = "test"},
                why, sizeof why);
    cr_assert_eq(run_go(run, SIM_NEVER), RUN_OVER);
    cr_assert(run_finish(run, why, sizeof why));

    rig_violation(run_result_of(run), why, sizeof why);
    judge_expectation(run_judge(run), 0, &expectation);
    if (why[0] != 0 || expectation.held != TRUTH_TRUE) {
        (void)fputs(text, stderr);
        cr_expect_fail("%s: %s", rule->name, why[0] != 0 ? why : expectation.actual);
    }
    if (rule->refusal != NULL) {
        (void)judge_action_end(run_judge(run), 0, &how);
        cr_expect_not_null(strstr(how, rule->refusal), "%s: %s", rule->name, how);
    }

    run_free(run);
    scenario_free(scenario);
}

Test(rules, hold)
{
    for (size_t i = 0; i < sizeof rules / sizeof *rules; i++) {
        check(&rules[i]);
    }
}
