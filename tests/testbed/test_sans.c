/* Storage arrays that fail, in every way that a scenario can say, while a VM on them writes and moves: nothing that was durable is lost, nothing lands
 * late, no oracle fails, each fault strikes, and none keeps the VM from running for long because it was about to move. */
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

static const char base[] =
    "networks: {lan: 1Gbit/s, storage1: 1Gbit/s, storage2: 1Gbit/s}\n"
    "sans:\n"
    "  array:\n"
    "    portals: [storage1, storage2]\n"
    "    controllers: 2\n"
    "    disks: [{size: 20GiB, model: flash-protected}]\n"
    "    luns: {vms: 10GiB, others: 1GiB}\n"
    "nodes:\n"
    "  node1..node2: {memory: 256MiB, nics: [lan, storage1, storage2]}\n"
    "vms:\n"
    "  db:\n"
    "    node: node1\n"
    "    memory: 4MiB\n"
    "    nics: [lan]\n"
    "    disks: [{size: 64MiB, place: array/vms}]\n"
    "    guest:\n"
    "      io: [{depth: 4, writes: 60%, rate: 100/s, span: 1MiB, flush-every: 20}]\n"
    "      ledgers: [{start: 32MiB, records: 64, batch: 4, every: 50ms}]\n"
    "timeline:\n";

/* What befalls the array. Those that lose replies or connections make nodes wait for their time-outs, which are long. */
static const char *const faults[] = {
    "link: array/controller1/storage1, down: true",
    "link: array/controller1/*, down: true",
    "link: node1/storage*, down: true",
    "link: array/controller1/*, loss: 5%",
    "link: array/controller1/storage2, reset: true",
    "switch: storage1, crash: true",
    "between: node1, and: array/controller1, partition: true",
    "machine: array/controller1, crash: true",
    "machine: array/controller1, reboot: true",
    "machine: array/controller1, freeze: true",
    "machine: array/controller1, slow: 90%",
    "machine: [array/controller1, array/controller2], reboot: true",
    "machine: array, crash: true",
    "machine: array, freeze: true",
    "machine: array, fail-over: true",
    "machine: array, target-reset: true",
    "lun: array/vms, busy: 50%",
    "lun: array/*, task-set-full: 50%",
    "lun: array/vms, lost-replies: 5%",
    "connection: {from: node1, to: array/controller1, port: 3260}, tcp-reset: true",
    "connection: {from: node1, to: array/controller1, port: 3260}, tcp-half-open: true",
    "disk: array/disk1, latency: 30ms",
    "disk: array/disk1, stuck: true",
};
#define FAULTS  (sizeof faults / sizeof *faults)
#define MOMENTS 3u
static const uint32_t moments_ms[MOMENTS] = {
    800, 1220, 8000}; /* before the VM moves, as it does, and after it has */

static void break_array(uint32_t fault, uint32_t moment)
{
    char rest[1024], name[200];
    struct scenario_run run;
    uint32_t at = moments_ms[moment];
    snprintf(name, sizeof name, "{%s} at %u ms", faults[fault], at);
    snprintf(rest, sizeof rest,
             "  - {at: 1s, live-migrate: {vm: db, to: node2, over: [lan]}, as: move}\n"
             "  - {at: %ums, fault: {%s, for: 5s}, as: trouble}\n"
             "  - {at: 45s, power: {machine: db, do: reboot}}\n"
             "end: {at: 46s}\n"
             "expect:\n"
             "  - db.state == running\n"
             "  - db.io.failed == 0\n"
             "  - db.ledger.missing == 0\n"
             "  - db.ledger.damaged == 0\n"
             "  - db.ledger.records > 400\n" /* a lost reply is waited for, 30 s of these 46 */
             "  - db.downtime < %ds\n",
             at, faults[fault], strstr(faults[fault], "lost-replies") != NULL ? 15 + 30 : 15);
    scenario_run_open(&run, name, base, rest);
    scenario_run_verdicts(&run, name, "pppppp");
    scenario_run_close(&run);
}

Test(sans, whatever_befalls_an_array)
{
    for (uint32_t i = 0; i < FAULTS * MOMENTS; i++) {
        break_array(i / MOMENTS, i % MOMENTS);
    }
}

/* Wherever the run is cut off, what a node keeps open for a VHD is not taken for something that a migration forgot. */
Test(sans, vhds_stay_open)
{
    static const char *const ends[] = {"7ms", "50ms", "150ms", "1s"};
    for (uint32_t i = 0; i < sizeof ends / sizeof *ends; i++) {
        struct scenario_run run;
        char rest[512];
        snprintf(rest, sizeof rest,
                 "nodes: {node1: {memory: 256MiB, disks: [4GiB]}}\n"
                 "vms:\n"
                 "  db:\n"
                 "    node: node1\n"
                 "    memory: 4MiB\n"
                 "    disks: [{size: 1GiB, as: vhd}, {size: 1GiB, as: fixed-vhd}]\n"
                 "    guest: {ledgers: [{}, {disk: 2}]}\n"
                 "end: {at: %s}\n"
                 "expect: [db.state == running]\n",
                 ends[i]);
        scenario_run_open(&run, ends[i], "", rest);
        scenario_run_verdicts(&run, ends[i], "p");
        scenario_run_close(&run);
    }
}
