/* Tests that trains (nic/trains.h) are used for the transfers that they are meant for.
 * tests/scripts/trains.sh checks that trains change no result, but would also pass if no train
 * ever started. */
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>

#define BULK(from, to) "  - {at: 1s, tcp-bulk: {from: " from ", to: " to ", bytes: 64MiB}}\n"
#define MOVE(vm, to)   "  - {at: 1s, live-migrate: {vm: " vm ", to: " to "}}\n"

/* Runs a scenario, and returns the percentage of its events that were arrivals in trains. */
static uint64_t percent_of_run(const char *name, const char *base, const char *timeline)
{
    struct scenario_run run;
    scenario_run_open(&run, name, base, timeline);
    uint64_t percent = 100 * run_train_arrivals(run.run) / run_events(run.run);
    scenario_run_close(&run);
    return percent;
}

/* Returns percent_of_run for three nodes and two VMs on a network with the given settings. */
static uint64_t percent_spared(const char *name, const char *network, const char *timeline)
{
    char base[512];
    (void)snprintf(base, sizeof base,
                   "networks: {lan: {%s}}\n"
                   "nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}\n"
                   "vms: {vm1..vm2: {node: node1, memory: 64MiB, nics: [lan]}}\n"
                   "end: {after-last: 0s}\n"
                   "timeline:\n",
                   network);
    return percent_of_run(name, base, timeline);
}

Test(trains, most_events_of_a_long_transfer_need_no_frame)
{
    static const struct {
        const char *name, *network, *timeline;
    } cases[] = {
        {"between hosts", "rate: 1Gbit/s", BULK("node1", "node2")},
        {"from a guest", "rate: 1Gbit/s", BULK("vm1", "node2")},
        {"a long line", "rate: 1Gbit/s, delay: 5ms", BULK("node1", "node2")},
        {"a fast move", "rate: 25Gbit/s, delay: 5us", MOVE("vm1", "node2")},
        {"two moves", "rate: 10Gbit/s", MOVE("vm1", "node2") MOVE("vm2", "node3")},
        {"two into one port", "rate: 25Gbit/s", BULK("node1", "node3") BULK("node2", "node3")},
        {"a converged network", "rate: 10Gbit/s, team: 2, qos: hyper-v",
         MOVE("vm1", "node2") BULK("vm2", "node3")},
        {"a tag and a maximum", "rate: 10Gbit/s, qos: {migration: {maximum: 2Gbit/s, vlan: 12}}",
         MOVE("vm1", "node2")},
        {"beside pings", "rate: 1Gbit/s",
         MOVE("vm1",
              "node2") "  - {at: 1s, ping: {from: node3, to: vm1, every: 5ms, count: 99}}\n"},
        {"after a fault", "rate: 1Gbit/s",
         MOVE("vm1", "node2") "  - {at: 1100ms, fault: {link: node2/lan, loss: 1%, for: 10ms}}\n"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint64_t percent = percent_spared(cases[i].name, cases[i].network, cases[i].timeline);
        cr_expect_geq(percent, 75, "%s: %u%%", cases[i].name, (unsigned)percent);
    }
}

/* With jumbo frames, a sixth of all events are those of the reading task. */
Test(trains, the_target_of_a_move_has_a_stand_in)
{
    uint64_t percent = percent_spared("jumbo", "rate: 10Gbit/s, mtu: 9000B", MOVE("vm1", "node2"));
    cr_expect_geq(percent, 86, "%u%%", (unsigned)percent);
}

Test(trains, the_targets_of_more_moves_than_cores_have_stand_ins)
{
    uint64_t percent =
        percent_of_run("crowd",
                       "networks: {lan: {rate: 10Gbit/s, mtu: 9000B}}\n"
                       "nodes: {node1..node2: {memory: 2GiB, cores: 6, nics: [lan], migration: "
                       "{max-per-pair: 16}}}\n"
                       "clusters: {office: {nodes: node*}}\n"
                       "vms: {vm1..vm16: {cluster: office, node: node1, memory: 64MiB}}\n"
                       "end: {after-last: 0s}\n",
                       "timeline: [{at: 5s, drain: node1}]\n");
    cr_expect_geq(percent, 85, "%u%%", (unsigned)percent);
}

/* CUBIC spends much of its time within a few segments of the full queue. */
Test(trains, a_line_needs_frames_only_around_its_losses)
{
    uint64_t percent = percent_of_run(
        "line",
        "networks: {here: 1Gbit/s, there: 1Gbit/s}\n"
        "lines: {wan: {between: [here, there], rate: 20Mbit/s, delay: 15ms}}\n"
        "nodes: {node1: {memory: 1GiB, nics: [here]}, node2: {memory: 1GiB, nics: [there]}}\n"
        "end: {after-last: 0s}\n"
        "timeline:\n",
        BULK("node1", "node2"));
    cr_expect_geq(percent, 88, "%u%%", (unsigned)percent);
}
