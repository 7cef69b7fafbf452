/* tests/checks/checkup/test_checkup.c - each skip reason is used where it applies, and nowhere
 * else. */
#include "checks/judge/cluster/judge_health.h"
#include "checks/judge/cluster/skip_reasons.h"
#include "checks/spare/spare.h"
#include "language/hosts/scenario_clusters.h"
#include "tests/lib/checks_held.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>

static const char office[] =
    "networks: {lan: 1Gbit/s, san: 1Gbit/s}\n"
    "sans: {array: {portals: [san], controllers: 2, disks: [1GiB], luns: {vms: 64MiB}}}\n"
    "nodes:\n"
    "  node1..node3: {memory: 16MiB, nics: [lan, san]}\n"
    "  shop1..shop2: {memory: 16MiB, nics: [lan], disks: [1GiB]}\n"
    "clusters: {office: {nodes: node*, volumes: {One: array/vms}}}\n"
    "vms:\n"
    "  db: {cluster: office, node: node1, memory: 1MiB, disks: [{size: 2MiB, place: office/One}],\n"
    "       guest: {io: [{rate: 1/s, writes: 50%}]}}\n"
    "  tied: {cluster: office, node: node3, memory: 1MiB,\n"
    "         failover: {possible-owners: [node3], restarts: 0, threshold: 0}}\n"
    "  till: {node: shop1, memory: 1MiB, disks: [1MiB], replica: {to: shop2, every: 30s},\n"
    "         guest: {io: [{rate: 1/s}]}}\n"
    "timeline:\n";

#define LONE(node, array, disk, io)                                                                \
    "networks: {san: 1Gbit/s}\n"                                                                   \
    "sans: {array: {portals: [san], controllers: 2, disks: [{size: 1GiB" array                     \
    "}], luns: {one: 512MiB}}}\n"                                                                  \
    "nodes: {node1: {memory: 16MiB, nics: [san]" node "}}\n"                                       \
    "vms: {db: {node: node1, memory: 1MiB, disks: [{size: " disk ", place: array/one}],\n"         \
    "           guest: {io: [{" io "}]}}}\n"                                                       \
    "timeline:\n"
#define PAIR(keys)                                                                                 \
    "networks: {lan: 1Gbit/s}\n"                                                                   \
    "sans: {array: {portals: [lan], disks: [1GiB], luns: {w: 16MiB}}}\n"                           \
    "clients: {desk: {nics: [lan]}}\n"                                                             \
    "nodes: {node1..node2: {memory: 16MiB, nics: [lan]}}\n"                                        \
    "clusters: {office: {nodes: node*, " keys "}}\n"                                               \
    "vms: {db: {cluster: office, node: node1, memory: 1MiB}, till: {node: node2, memory: 1MiB}}\n" \
    "timeline:\n"
#define SNAPSHOTTED                                                                                \
    "networks: {lan: 1Gbit/s}\n"                                                                   \
    "sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 64MiB}}}\n"                         \
    "nodes: {node1: {memory: 16MiB, nics: [lan]}}\n"                                               \
    "clusters: {office: {nodes: node*, volumes: {One: array/vms}}}\n"                              \
    "vms: {db: {cluster: office, memory: 1MiB, guest: {io: [{rate: 1/s}]},\n"                      \
    "           starts-without-disk: false, disks: [{size: 2MiB, place: office/One, as: vhd}]}}\n" \
    "timeline:\n" AT("2s", "snapshot: {vm: db, memory: false}")                                    \
        AT("5s", "power: {machine: db, do: power-off}")
#define POWER(time, verb) AT(time, "power: {machine: db, do: " verb "}")
#define IN_TURN                                                                                    \
    FAULT("machine: node2, crash: true, for: 40s")                                                 \
    AT("40s", "fault: {machine: node1, crash: true}") AT("51s", "checkup: {}")
#define AT(time, action) "  - {at: " time ", " action "}\n"
#define FAULT(keys)      AT("10s", "fault: {" keys "}")
#define CHECKUP          AT("20s", "checkup: {}")
#define UNHARMED         AT("10001ms", "checkup: {unharmed: true}")

static const struct {
    const char *name, *world, *timeline;
    enum skip_reason skip_reason;
} cases[] = {
    {"nothing fails", office, CHECKUP, SKIP_NONE},
    {"twice", office, AT("1s", "every: 1min, times: 2, checkup: {}"), SKIP_NONE},
    {"a host dies", office, FAULT("machine: node1, crash: true") UNHARMED, SKIP_NONE},
    {"a path is cut", office, FAULT("link: node1/san, down: true") UNHARMED, SKIP_NONE},
    {"a controller hangs", office, FAULT("machine: array/controller1, freeze: true") UNHARMED,
     SKIP_NONE},
    {"a fault has an end", office, FAULT("lun: array/vms, busy: 100%, for: 20min") CHECKUP,
     SKIP_NONE},
    {"it starts a lone VM", office, FAULT("machine: shop1, crash: true, for: 1s") CHECKUP,
     SKIP_NONE},
    {"a memory error ends a lone VM", office, FAULT("machine: shop1, memory-error: true") CHECKUP,
     SKIP_NONE},
    {"it starts a failed VM", office, AT("10s", "power: {machine: tied, do: crash}") CHECKUP,
     SKIP_NONE},
    {"a fault of the same instant", office,
     FAULT("machine: node3, crash: true") AT("10s", "checkup: {new-order: false}"), SKIP_NO_HOST},
    {"a VM is wanted off", office,
     AT("10s", "power: {machine: db, do: power-off}") CHECKUP "expect: [db.state != running]\n",
     SKIP_NONE},
    {"a guest hangs unwatched", office, FAULT("machine: db, freeze: true") CHECKUP,
     SKIP_LASTING_FAULT},
    {"two hosts die", office, FAULT("machine: [node1, node2], crash: true") CHECKUP,
     SKIP_NO_QUORUM},
    {"a host hangs before another has its vote", office,
     AT("5s", "evict: node2") FAULT("machine: node1, freeze: true") AT("11s", "join: node2")
         CHECKUP,
     SKIP_NO_QUORUM},
    {"a disk witness has what a node has missed", PAIR("witness: array/w, quorum: dynamic"),
     IN_TURN, SKIP_NONE},
    {"a file share has not", PAIR("witness: desk"), IN_TURN, SKIP_NO_QUORUM},
    {"a short quarantine is awaited",
     PAIR("witness: desk, quarantine: {threshold: 1, duration: 1min}"),
     FAULT("machine: node2, crash: true, for: 8s") CHECKUP "expect: [node2.membership == up]\n",
     SKIP_NONE},
    {"the only owner dies", office, FAULT("machine: node3, crash: true") CHECKUP, SKIP_NO_HOST},
    {"the array dies", office, FAULT("machine: array, crash: true") CHECKUP, SKIP_NO_STORAGE},
    {"the replica's host dies", office, FAULT("machine: shop2, crash: true") CHECKUP, SKIP_NO_PEER},
    {"replication is paused", office, AT("10s", "replicate: {vm: till, do: pause}") CHECKUP,
     SKIP_HELD_BACK},
    {"a fault has no end", office, FAULT("lun: array/vms, busy: 100%") CHECKUP, SKIP_LASTING_FAULT},
    {"the only owner is deaf", office, FAULT("link: node3/*, loss: 100%, direction: to") CHECKUP,
     SKIP_NO_HOST},
    {"a node's requests are lost", office,
     FAULT("link: node1/san, loss: 100%, direction: from") CHECKUP, SKIP_NONE},
    {"a network loses one direction", office,
     FAULT("between: node1, and: [node2, node3], over: san, partition: true, one-way: true")
         CHECKUP,
     SKIP_NONE},
    {"a second fault", office,
     FAULT("link: node1/san, down: true")
         UNHARMED AT("12s", "fault: {link: node2/san, down: true}"),
     SKIP_AFFECTED},
    {"a disk is deleted", office,
     AT("5s", "power: {machine: db, do: power-off}")
         AT("7s", "delete-file: {volume: office/One, path: db/disk1.vhd}")
             AT("9s", "power: {machine: db, do: power-on}") CHECKUP,
     SKIP_DAMAGED},
    {"another file is deleted beside a differencing disk",
     "networks: {lan: 1Gbit/s}\n"
     "sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 64MiB}}}\n"
     "nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}\n"
     "clusters: {office: {nodes: node*, volumes: {One: array/vms}}}\n"
     "vms: {db: {cluster: office, memory: 1MiB, guest: {io: [{rate: 1/s}]},\n"
     "           disks: [{size: 2MiB, place: office/One, parent: base.vhd}]}}\n"
     "timeline:\n",
     AT("5s", "put-file: {volume: office/One, path: old.vhd, size: 1MiB}")
         FAULT("machine: db, freeze: true")
             AT("15s", "delete-file: {volume: office/One, path: old.vhd}") CHECKUP,
     SKIP_LASTING_FAULT},
    {"a disk is cut to nothing", SNAPSHOTTED,
     AT("7s", "put-file: {volume: office/One, path: db/disk1.vhd, size: 0B}")
         POWER("9s", "power-on") CHECKUP,
     SKIP_DAMAGED},
    {"a file of the snapshots is cut to nothing", SNAPSHOTTED,
     AT("7s", "put-file: {volume: office/One, path: db/snapshots.bin, size: 0B}")
         POWER("9s", "power-on") CHECKUP,
     SKIP_DAMAGED},
    {"a file of the snapshots is back", SNAPSHOTTED,
     AT("7s", "rename-file: {volume: office/One, path: db/snapshots.bin, to: old.bin}")
         POWER("9s", "power-on")
             AT("11s", "rename-file: {volume: office/One, path: old.bin, to: db/snapshots.bin}")
                 POWER("13s", "power-on") POWER("15s", "freeze") CHECKUP,
     SKIP_LASTING_FAULT},
    {"no node may form the cluster", office,
     FAULT("machine: node*, crash: true, for: 2s") AT("12001ms", "prevent-quorum: node1")
         AT("12001ms", "prevent-quorum: node2") AT("12001ms", "prevent-quorum: node3") CHECKUP,
     SKIP_OVERRIDDEN},
    {"requests time out early", LONE(", disk-timeout: 1s", "", "2MiB", "rate: 2/s"),
     FAULT("machine: array/controller1, crash: true") UNHARMED, SKIP_SHORT_TIMEOUT},
    {"a disk is hardly used", LONE("", "", "2MiB", "rate: 1/h"), CHECKUP, SKIP_IDLE_DISK},
    {"only reads succeed", LONE("", "", "2MiB", "rate: 2/s, writes: 50%"),
     FAULT("disk: array/disk1, write-errors: 100%") CHECKUP, SKIP_LASTING_FAULT},
    {"a thin disk is full",
     LONE("", ", space: 1MiB", "256MiB", "rate: 2/s, size: 64KiB, writes: 100%, order: sequential"),
     CHECKUP, SKIP_STORAGE_FULL},
};

static struct oracle_verdict verdict_word_of(const struct scenario_run *run, enum oracle oracle)
{
    struct oracle_verdict verdict;
    oracles_verdict(run_oracles(run->run), oracle, &verdict);
    return verdict;
}

Test(checkup, needs_exactly_the_skip_reason_of_its_case)
{
    /* These skip reasons have their own tests, the last one in tests/scripts/own-program.sh. */
    uint32_t seen = 1U << SKIP_OVERLOAD | 1U << SKIP_LONG_ROUND_TRIP | 1U << SKIP_CLOCK_DRIFT |
                    1U << SKIP_OWN_SOFTWARE;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct scenario_run run;
        uint32_t wanted = cases[i].skip_reason != SKIP_NONE ? 1U << cases[i].skip_reason : 0;
        scenario_run_open(&run, cases[i].name, cases[i].world, cases[i].timeline);
        const struct judge_health *health = judge_health(run_judge(run.run));
        cr_expect(health->checkups > 0 && checks_held(run_result_of(run.run)), "%s: %s",
                  cases[i].name, health->wrong);
        cr_expect_eq(verdict_word_of(&run, ORACLE_RECOVERY).excuses, wanted, "%s: excuses %x",
                     cases[i].name, health->skip_reasons);
        seen |= wanted;
        scenario_run_close(&run);
    }
    cr_expect_eq(seen, (1U << SKIP_REASONS) - 1, "an excuse has no case");
}

Test(checkup, load_skips_only_the_vm_that_waits_for_it)
{
    struct scenario_run run;
    scenario_run_open(
        &run, "load",
        "networks: {san: 1Gbit/s}\n"
        "sans: {array: {portals: [san], disks: [{size: 1GiB, iops: 10}], luns: {one: 512MiB}}}\n"
        "nodes: {node1: {memory: 16MiB, nics: [san], disk-timeout: 1s, disks: [1GiB]}}\n"
        "vms:\n"
        "  busy: {node: node1, memory: 1MiB, disks: [{size: 256MiB, place: array/one}], guest: "
        "{io: [{depth: 32}]}}\n"
        "  calm: {node: node1, memory: 1MiB, disks: [1MiB], guest: {io: [{rate: 1/s}]}}\n",
        "end: {at: 100s}\n");
    const struct oracle_verdict verdict = verdict_word_of(&run, ORACLE_BYSTANDER);
    cr_expect_eq(verdict.held, TRUTH_TRUE);
    cr_expect_eq(verdict.excuses, 1U << SKIP_OVERLOAD);
    cr_expect(verdict.judged_ms == 100000 && verdict.due_ms == 200000);
    scenario_run_close(&run);
}

Test(checkup, a_bystander_is_judged_while_it_can_spare_what_has_failed)
{
    static const char world[] =
        "networks: {lan: {rate: 1Gbit/s, switches: 2, team: 2}, a: 1Gbit/s, b: 1Gbit/s, far: "
        "1Gbit/s}\n"
        "lines: {wan: {between: [lan, far], rate: 10Mbit/s}}\n"
        "sans: {array: {portals: [a, b], controllers: 2, disks: [1GiB], luns: {vms: 64MiB}}}\n"
        "nodes: {node1..node3: {memory: 16MiB, nics: [lan, a, b]}}\n"
        "clusters: {office: {nodes: node*, volumes: {One: array/vms}}}\n"
        "vms: {db: {cluster: office, memory: 1MiB, disks: [{size: 2MiB, place: office/One}],\n"
        "           guest: {io: [{rate: 1/s, writes: 50%}]}}}\n"
        "end: {at: 100s}\n"
        "timeline:\n";

    static const struct {
        const char *timeline;
        uint64_t judged_s;
    } losses[] = {
        {FAULT("switch: a, crash: true"), 100},
        {FAULT("switch: lan/2, crash: true"), 100},
        {FAULT("line: wan, loss: 50%"), 100},
        {FAULT("machine: array/controller1, crash: true")
             AT("50s", "fault: {switch: b, crash: true}"),
         100},
        {FAULT("switch: a, crash: true") AT("50s", "fault: {switch: b, crash: true}"), 50},
        {FAULT("switch: a, crash: true") AT("50s", "fault: {lun: array/vms, busy: 1%}"), 50},
        {FAULT("switch: lan, crash: true"), 10},
        {FAULT("machine: array, crash: true"), 10},
    };

    for (size_t i = 0; i < sizeof losses / sizeof losses[0]; i++) {
        struct scenario_run run;
        scenario_run_open(&run, "loss", world, losses[i].timeline);
        const struct oracle_verdict verdict = verdict_word_of(&run, ORACLE_BYSTANDER);
        cr_expect_neq(verdict.held, TRUTH_FALSE, "%s", losses[i].timeline);
        cr_expect_eq((verdict.judged_ms + 500) / 1000, losses[i].judged_s, "%s",
                     losses[i].timeline);
        scenario_run_close(&run);
    }
}

Test(checkup, load_skips_checks_only_while_it_lasts)
{
    struct scenario_run run;
    scenario_run_open(&run, "rush",
                      LONE(", disk-timeout: 1s", ", iops: 10", "256MiB",
                           "rate: 1/s, depth: 32, phases: [{at: 100s, for: 60s, rate: 50/s}]"),
                      CHECKUP "end: {at: 1000s}\n");
    const struct oracle_verdict verdict = verdict_word_of(&run, ORACLE_BYSTANDER);
    cr_expect_eq(verdict.held, TRUTH_TRUE);
    cr_expect_eq(verdict.excuses, 1U << SKIP_OVERLOAD);
    cr_expect(verdict.judged_ms > 700000 && verdict.judged_ms < 940000);
    scenario_run_close(&run);
}

Test(checkup, a_full_network_skips_checks_only_while_it_is_full)
{
    struct scenario_run run;
    scenario_run_open(
        &run, "two rushes",
        "networks: {san: 1Mbit/s}\n"
        "sans: {array: {portals: [san], disks: [1GiB], luns: {one: 512MiB}}}\n"
        "nodes: {node1: {memory: 16MiB, nics: [san], disk-timeout: 5s}}\n"
        "vms: {db: {node: node1, memory: 1MiB, disks: [{size: 16MiB, place: array/one}],\n"
        "  guest: {io: [{size: 32KiB, rate: 10/min, depth: 32, phases:\n"
        "    [{at: 100s, for: 60s, rate: 50/s}, {at: 800s, for: 60s, rate: 50/s}]}]}}}\n",
        "end: {at: 1000s}\n");
    const struct oracle_verdict verdict = verdict_word_of(&run, ORACLE_BYSTANDER);
    cr_expect_eq(verdict.held, TRUTH_TRUE, "%s", verdict.what);
    cr_expect_eq(verdict.excuses, 1U << SKIP_OVERLOAD);
    cr_expect(verdict.judged_ms > 600000 && verdict.judged_ms < 880000, "%u ms",
              (unsigned)verdict.judged_ms);
    scenario_run_close(&run);
}

/* Runs a scenario, checks that the oracle is not violated, and returns the oracle's verdict. */
static struct oracle_verdict verdict_in(const char *world, const char *rest, enum oracle oracle)
{
    struct scenario_run run;
    scenario_run_open(&run, rest, world, rest);
    const struct oracle_verdict verdict = verdict_word_of(&run, oracle);
    cr_expect_neq(verdict.held, TRUTH_FALSE, "%s", verdict.what);
    scenario_run_close(&run);
    return verdict;
}

static const char trio[] = "nodes: {node1..node3: {memory: 16MiB, nics: [lan, far]}}\n"
                           "clusters: {office: {nodes: node*}}\n"
                           "vms: {db: {cluster: office, node: node3, memory: 1MiB}}\n"
                           "end: {at: 300s}\n";
#define NEAR "networks: {lan: 1Gbit/s, far: 1Gbit/s}\ntimeline:\n"

Test(checkup, a_long_round_trip_skips_only_what_has_timed_out)
{
    struct oracle_verdict verdict = verdict_in(
        trio, "networks: {lan: 1Gbit/s, far: {rate: 1Mbit/s, delay: 1s}}\n", ORACLE_BYSTANDER);
    cr_expect(verdict.excuses == 0 && verdict.judged_ms == 300000);
    verdict = verdict_in(trio, "networks: {lan: &far {rate: 1Mbit/s, delay: 2s}, far: *far}\n",
                         ORACLE_BYSTANDER);
    cr_expect_eq(verdict.excuses, 1U << SKIP_LONG_ROUND_TRIP);
    verdict = verdict_in(trio, "networks: {lan: &far {rate: 1Mbit/s, delay: 450ms}, far: *far}\n",
                         ORACLE_BYSTANDER);
    cr_expect(verdict.excuses == 0 && verdict.judged_ms == 300000);
}

Test(checkup, an_address_conflict_affects_its_victim_until_it_is_forgotten)
{
    cr_expect_eq(
        verdict_in(trio, NEAR FAULT("machine: node2, claims: node3, for: 5s"), ORACLE_BYSTANDER)
            .judged_ms,
        200000);
}

Test(checkup, a_bad_clock_skips_only_the_lease_that_it_has_stretched)
{
#define CUT AT("100s", "fault: {link: node2/*, down: true}")
    struct oracle_verdict verdict = verdict_in(
        trio, NEAR FAULT("machine: node2, clock-drift: -500000ppm, for: 5s") CUT, ORACLE_LEASES);
    cr_expect(verdict.excuses == 0 && verdict.judged > 0);
    verdict =
        verdict_in(trio, NEAR CUT AT("100s", "fault: {machine: node2, clock-drift: -500000ppm}"),
                   ORACLE_LEASES);
    cr_expect_eq(verdict.excuses, 1U << SKIP_CLOCK_DRIFT);
}

Test(checkup, a_disk_that_lies_skips_only_its_own_vms)
{
    static const char world[] =
        "nodes: {node1..node2: {memory: 16MiB, disks: [1GiB]}}\n"
        "vms: {db1..db2: {node: node1..node2, memory: 1MiB, disks: [1MiB],\n"
        "                 guest: {io: [{rate: 10/s, writes: 50%}]}}}\n"
        "end: {at: 30s}\n"
        "timeline:\n" AT("20s", "snapshot: db2");
    for (int both = 0; both < 2; both++) {
        struct scenario_run run;
        scenario_run_open(&run, "lies", world,
                          both ? FAULT("disk: node*/disk1, phantom-writes: 50%, for: 5s")
                               : FAULT("disk: node1/disk1, phantom-writes: 50%, for: 5s"));
        cr_expect_eq(verdict_word_of(&run, ORACLE_BLOCKS).held, both ? TRUTH_UNKNOWN : TRUTH_TRUE);
        cr_expect_eq(verdict_word_of(&run, ORACLE_SNAPSHOTS).held,
                     both ? TRUTH_UNKNOWN : TRUTH_TRUE);
        scenario_run_close(&run);
    }
}

Test(checkup, a_bystander_is_judged_while_its_mirror_has_a_copy)
{
    static const char world[] =
        "networks: {lan: 1Gbit/s}\n"
        "clients: {desk: {nics: [lan]}}\n"
        "nodes: {node1..node4: {memory: 16MiB, nics: [lan], disks: [256MiB]}}\n"
        "clusters: {office: {nodes: node*, witness: desk, pool: {disks: node*/disk*, slab: 4MiB},\n"
        "                    volumes: {One: {size: 32MiB, mirror: 3}}}}\n"
        "vms: {db: {cluster: office, node: node2, memory: 1MiB,\n"
        "           disks: [{size: 2MiB, place: office/One}], guest: {io: [{rate: 1/s, writes: "
        "50%}]}}}\n"
        "end: {at: 300s}\n"
        "timeline:\n";
    static const char *const timelines[] = {
        AT("0s", "fault: {disk: node1/disk1, dead: true}"),
        AT("5ms", "fault: {disk: node3/disk1, stuck: true}"),
        AT("10s", "patch: {cluster: office, nodes: [node2], reboot: 30s}")
            AT("50s", "fault: {machine: node3, crash: true}"),
    };
    for (size_t i = 0; i < sizeof timelines / sizeof timelines[0]; i++) {
        struct scenario_run run;
        scenario_run_open(&run, "loss", world, timelines[i]);
        const struct oracle_verdict verdict = verdict_word_of(&run, ORACLE_BYSTANDER);
        cr_expect_eq(verdict.held, TRUTH_TRUE, "%s", timelines[i]);
        cr_expect_gt(verdict.judged_ms, verdict.due_ms / 10 * 8, "%s", timelines[i]);
        scenario_run_close(&run);
    }
}

Test(checkup, one_that_has_not_ended_is_no_pass)
{
    struct scenario_run run;
    scenario_run_open(&run, "cut short", office,
                      FAULT("machine: node1, crash: true") UNHARMED "end: {at: 12s}\n");
    cr_expect_eq(run_result_of(run.run)->verdict, RUN_UNKNOWN);
    scenario_run_close(&run);
}

/* Returns how many nodes may fail, `gap` apart, without the cluster losing its quorum. */
static uint32_t spare_nodes(uint32_t nodes, const char *keys, sim_time gap)
{
    char text[256];
    struct scenario_run run;
    struct spare_loss losses[MEMBERS_MAX];
    (void)snprintf(
        text, sizeof text,
        "nodes: {n1..n%u: {memory: 8MiB, nics: [lan]}}\nclusters: {c: {nodes: n*, %s}}\n", nodes,
        keys);
    scenario_run_open(&run, keys,
                      "networks: {lan: 1Gbit/s}\nclients: {w: {nics: [lan]}}\nend: {at: 1ms}\n",
                      text);
    struct spare spare = {run.scenario, losses, .had_recovered = true};
    while (spare_keeps_quorum(&spare, run.scenario->clusters, 0)) {
        losses[spare.count] = (struct spare_loss){{SCENARIO_NODE, spare.count}, spare.count * gap};
        spare.count++;
    }
    scenario_run_close(&run);
    return spare.count - 1;
}

Test(checkup, votes_follow_the_table_of_the_manual)
{
    const sim_time hour = 3600 * SIM_S;
    for (uint32_t n = 2; n <= 8; n++) {
        cr_expect_eq(spare_nodes(n, "quorum: static", hour), (n - 1) / 2);
        cr_expect_eq(spare_nodes(n, "quorum: static, witness: w", hour), n / 2);
        cr_expect_eq(spare_nodes(n, "quorum: dynamic", hour), n - 2);
        cr_expect_eq(spare_nodes(n, "quorum: dynamic, witness: w", hour), n - 1);
        cr_expect_eq(spare_nodes(n, "quorum: dynamic", 0), (n - 1) / 2);
        cr_expect_eq(spare_nodes(n, "quorum: dynamic, witness: w", 0), n / 2);
    }
}

Test(checkup, a_quarantine_may_cost_a_member_its_vote)
{
    static const struct {
        const char *keys;
        uint32_t quarantined, lost;
        bool keeps_quorum;
    } rows[] = {
        {"quorum: dynamic, quarantine: {threshold: 1, keeps-vote: false}", 0, 1, true},
        {"quorum: dynamic, quarantine: {threshold: 1, keeps-vote: false}", 1, 0, true},
        {"quorum: dynamic, quarantine: {threshold: 1, keeps-vote: false}", 1, 1, false},
        {"quorum: dynamic, quarantine: {threshold: 1, keeps-vote: true}", 1, 1, true},
        {"quorum: static, quarantine: {threshold: 1, keeps-vote: false}", 1, 1, true},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[256];
        struct scenario_run run;
        (void)snprintf(text, sizeof text, "clusters: {c: {nodes: n*, %s}}\n", rows[i].keys);
        scenario_run_open(&run, rows[i].keys,
                          "networks: {lan: 1Gbit/s}\nend: {at: 1ms}\n"
                          "nodes: {n1..n3: {memory: 8MiB, nics: [lan]}}\n",
                          text);
        const struct spare_loss loss = {{SCENARIO_NODE, rows[i].lost}, 0};
        const struct spare spare = {run.scenario, &loss, 1, .had_recovered = true};
        cr_expect_eq(spare_keeps_quorum(&spare, run.scenario->clusters, rows[i].quarantined),
                     rows[i].keeps_quorum, "row %zu", i);
        scenario_run_close(&run);
    }
}
