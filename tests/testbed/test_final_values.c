/* Tests that limits hold only by final values, that the default end waits for a reaction, and that
 * `within` waits for its trigger. */
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>

static const char cluster[] = "networks: {lan: 1Gbit/s}\n"
                              "nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}\n"
                              "clients: {alice: {nics: [lan]}}\n"
                              "clusters: {prod: {nodes: hv*, version: 2022}}\n"
                              "vms:\n"
                              "  db: {cluster: prod, node: hv1, memory: 8MiB, nics: [lan]}\n"
                              "  web: {cluster: prod, node: hv3, memory: 8MiB, nics: [lan]}\n"
                              "timeline:\n";
static const char hosts[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes:\n"
    "  hv1: {memory: 1GiB, nics: [lan], disks: [4GiB]}\n"
    "  small: {memory: 8MiB, nics: [lan]}\n"
    "  large: {memory: 1GiB, nics: [lan]}\n"
    "vms:\n"
    "  db: {node: hv1, memory: 8MiB, disks: [64MiB], guest: {ledgers: [{every: 1s}]}}\n"
    "  web: {node: hv1, memory: 16MiB}\n"
    "timeline:\n";

#define CRASH   "  - {at: 10s, fault: {machine: hv1, crash: true}, as: fault}\n"
#define CUT     "  - {at: 10s, fault: {link: hv1/lan, down: true}, as: fault}\n"
#define PING    "  - {at: 1s, ping: {from: alice, to: db, every: 1s}, as: ping}\n"
#define REFUSED "  - {at: 11s, live-migrate: {vm: web, to: small}, as: move}\n"
#define RUNS(period, vm)                                                                           \
    "  - {within: " period ", after: fault.start, holds: " vm ".state == running}\n"

static const struct row {
    const char *name, *base, *rest, *verdicts;
    sim_time end_s; /* When the run has to end, or 0 for any time. */
} rows[] = {
    {"a lasting outage is a lower bound", cluster,
     CRASH PING "end: {at: 20s}\n"
                "expect: [db.away < 1min, db.away < 5s, db.away > 5s, web.away < 1s, {never: "
                "db.paused-for > 1min}, "
                "max(*.away) < 1min, db.away + web.away > 5s, ping.longest-gap < 1min, ping.lost < "
                "50, db.restarts == 0]\n",
     "ufppuupuup", 20},
    {"a gap without a record breaks `never`", cluster,
     CUT PING "end: {at: 20s}\nexpect: [{never: ping.longest-gap > 5s}]\n", "f", 20},
    {"the default end waits for the failover", cluster,
     CRASH "expect: [db.away < 1min, db.away < 5min, db.restarts == 0, db.state == running]\n",
     "fpfp", 0},
    {"it waits for a fault that nobody has noticed", cluster, CUT "expect: [db.restarts == 0]\n",
     "f", 0},
    {"it waits until VMs stop for lack of quorum", "",
     "networks: {lan: 1Gbit/s}\n"
     "nodes: {hv1..hv4: {memory: 1GiB, nics: [lan]}}\n"
     "clusters: {prod: {nodes: hv*, version: 2019}}\n"
     "vms: {web: {cluster: prod, node: hv2, memory: 8MiB}}\n"
     "timeline:\n" CUT "  - {at: 20s, fault: {link: hv3/lan, down: true}}\n"
     "expect: [web.state == running]\n",
     "f", 0},
    {"it waits until a cluster gives up a paused VM", "",
     "networks: {lan: 1Gbit/s}\n"
     "nodes: {hv1..hv2: {memory: 1GiB, nics: [lan]}}\n"
     "sans: {array: {portals: [lan], disks: [4GiB], luns: {vms: 1GiB}}}\n"
     "clusters: {prod: {nodes: hv*, version: 2022, volumes: {V: array/vms}}}\n"
     "vms: {db: {cluster: prod, memory: 8MiB, disks: [{size: 64MiB, place: prod/V}], guest: "
     "{ledgers: [{every: 3s}]}}}\n"
     "timeline: [{at: 10s, fault: {machine: array, crash: true}}]\n"
     "expect: [db.group == online]\n",
     "f", 0},
    {"it waits for a fault that a frozen VM notices late", "",
     "networks: {lan: 1Gbit/s}\n"
     "nodes: {hv1: {memory: 1GiB, nics: [lan]}}\n"
     "sans: {array: {portals: [lan], disks: [4GiB], luns: {vms: 1GiB}}}\n"
     "vms: {db: {node: hv1, memory: 8MiB, disks: [{size: 64MiB, place: array/vms}],\n"
     "           guest: {ledgers: [{every: 3s}]}}}\n"
     "timeline:\n"
     "  - {at: 17s, fault: {machine: db, freeze: true, for: 300s}}\n"
     "  - {at: 19s, fault: {machine: array, crash: true}}\n"
     "expect: [db.io.failed == 0]\n",
     "f", 0},
    {"it stays if no result changes", cluster,
     "  - {at: 10s, fault: {machine: hv2, crash: true}}\n"
     "expect: [web.restarts == 0, prod.quorum]\n",
     "pp", 20},
    {"it waits for a VM that is down although nothing expects that", cluster,
     CRASH "expect: [web.restarts == 0, prod.quorum]\n", "pp", 302},
    {"it stays if the harm is expected", cluster,
     CRASH "expect: [db.state == lost, db.restarts == 0]\n", "pp", 20},
    {"a guard expects no harm", cluster,
     CRASH "expect: [db.state != running or db.restarts == 0]\n", "f", 0},
    {"routine work does not move it", cluster, CRASH PING "expect: [ping.sent < 30]\n", "p", 20},
    {"a written end stays", cluster, CRASH "end: {after-last: 10s}\nexpect: [db.restarts == 0]\n",
     "p", 20},
    {"`within` waits for a crash to act", cluster,
     CRASH "end: {at: 6min}\nexpect:\n" RUNS("0s", "db") RUNS("30s", "db") RUNS("5min", "db")
         RUNS("30s", "web"),
     "ffpp", 0},
    {"`within` does not take a migration's pause for the fault", cluster,
     "  - {at: 10s, fault: {link: hv1/lan, delay: 1ms}, as: fault}\n"
     "  - {at: 11s, live-migrate: {vm: db, to: hv2}}\n"
     "  - {at: 20s, fault: {machine: hv2, crash: true}}\n"
     "end: {at: 6min}\nexpect:\n" RUNS("30s", "db") RUNS("5min", "db"),
     "fp", 0},
    {"`within` is open until a cut has acted", cluster,
     CUT "end: {at: 12s}\nexpect:\n" RUNS("5min", "db"), "u", 0},
    {"the default end waits for an overdue replica", "",
     "networks: {lan: 1Gbit/s}\n"
     "nodes: {hv1..hv2: {memory: 1GiB, nics: [lan], disks: [4GiB]}}\n"
     "vms: {db: {node: hv2, memory: 8MiB, disks: [8MiB], replica: {to: hv1, every: 30s}}}\n"
     "timeline:\n" CRASH "expect: [{always: db.replica.age < 5min}]\n",
     "f", 0},
    {"it also does so after the fault has healed", "",
     "networks: {lan: 1Gbit/s}\n"
     "nodes: {hv1..hv2: {memory: 1GiB, nics: [lan], disks: [4GiB]}}\n"
     "vms: {db: {node: hv1, memory: 8MiB, disks: [8MiB], replica: {to: hv2, every: 30s}}}\n"
     "timeline: [{at: 19s, fault: {between: hv1, and: hv2, partition: true, for: 300s}}]\n"
     "expect: [db.replica.missed <= 9]\n",
     "f", 0},
    {"a refused order has no time", hosts, REFUSED "expect: [move.total-time < 10s]\n", "u", 0},
    {"an unrelated fault does not excuse it", hosts,
     REFUSED "  - {at: 1s, fault: {link: hv1/lan, delay: 1ms}}\nexpect: [move.total-time < 10s]\n",
     "u", 0},
    {"an expected refusal has a time", hosts,
     REFUSED "expect: [move.total-time < 10s, move.outcome != succeeded]\n", "pp", 0},
    {"a failure by a fault has a time", hosts,
     CUT "  - {at: 11s, live-migrate: {vm: web, to: large}, as: move}\nexpect: [move.total-time < "
         "10min]\n",
     "p", 0},
    {"records on a dead disk are not counted", hosts,
     "  - {at: 10s, fault: {disk: hv1/disk1, dead: true}}\nend: {at: 30s}\n"
     "expect: [db.ledger.missing == 0, db.io.longest-stall < 1min]\n",
     "uu", 0},
    {"nor are those of a dead host", hosts, CRASH "expect: [db.ledger.missing == 0]\n", "u", 0},
    {"those of a healthy VM are", hosts,
     CUT "expect: [db.ledger.missing == 0, db.io.longest-stall < 1s]\n", "pp", 20},
};

Test(final_values, expectations_are_judged_on_final_values)
{
    for (const struct row *row = rows; row < rows + (sizeof rows / sizeof *rows); row++) {
        struct scenario_run run;
        scenario_run_open(&run, row->name, row->base, row->rest);
        scenario_run_verdicts(&run, row->name, row->verdicts);
        cr_expect(row->end_s == 0 || run_result_of(run.run)->simulated_ns == row->end_s * SIM_S,
                  "%s", row->name);
        scenario_run_close(&run);
    }
}
