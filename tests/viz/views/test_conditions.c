/* Tests that trouble with drives, mirrors, hosts and sites is in the headline and in the picture. */
#include "tests/viz/views/seen.h"
#include "viz/panels/view_paths.h"
#include "viz/panels/view_scene.h"

#include <criterion/criterion.h>
#include <string.h>

static void expect_told(struct seen *seen, sim_time at, bool is_told, const char *clause,
                        const char *label)
{
    char sentence[512];
    seen->selection.at = at;
    view_sentence(&seen->view, sentence, sizeof sentence);
    view_world(&seen->display, &seen->view, view_begin(&seen->display, 1400, 400));
    cr_expect_eq(strstr(sentence, clause) != NULL, is_told, "%s: %s", clause, sentence);
    cr_expect_eq(seen_says(&seen->display, label), is_told, "%s", label);
}

Test(conditions, a_dead_drive_and_its_mirror)
{
    struct seen seen;
    seen_open(&seen, "networks: {lan: 10Gbit/s}\n"
                     "nodes: {hv1..hv3: {memory: 1GiB, nics: [lan], disks: [{size: 20GiB}]}}\n"
                     "clusters: {prod: {nodes: hv*, pool: hv*/disk*,\n"
                     "                  volumes: {Data: {size: 2GiB, mirror: 3}}}}\n"
                     "vms: {db: {cluster: prod, node: hv1, memory: 4MiB,\n"
                     "           disks: [{size: 64MiB, place: prod/Data}],\n"
                     "           guest: {ledgers: [{every: 500ms}]}}}\n"
                     "timeline: [{at: 5s, fault: {disk: hv2/disk1, dead: true}}]\n"
                     "end: {at: 8s}\n");
    for (int late = 0; late < 2; late++) {
        expect_told(&seen, (late ? 7 : 4) * SIM_S, late, "hv2/disk1 is dead", "disk1 dead");
        expect_told(&seen, (late ? 7 : 4) * SIM_S, late, "Data is degraded", "Data degraded");
    }
    seen_close(&seen);
}

Test(conditions, a_drained_host_and_a_site_without_power)
{
    struct seen seen;
    seen_open(&seen, "sites: {town: [a, b], farm: [c]}\n"
                     "networks: {lan: 1Gbit/s, far: 1Gbit/s}\n"
                     "nodes: {a: {memory: 1GiB, nics: [lan]}, b: {memory: 1GiB, nics: [lan]},\n"
                     "        c: {memory: 1GiB, nics: [far]}}\n"
                     "vms: {web: {node: a, memory: 4MiB}}\n"
                     "timeline: [{at: 1s, drain: a}, {at: 3s, live-migrate: {vm: web, to: a}},\n"
                     "           {at: 3s, fault: {site: farm, crash: true}}]\n"
                     "end: {at: 5s}\n");
    for (int late = 0; late < 2; late++) {
        expect_told(&seen, (late ? 4 : 2) * SIM_S, !late, "a is drained", "drained");
        expect_told(&seen, (late ? 4 : 2) * SIM_S, late, "site farm has no power", "no power");
    }
    seen_close(&seen);
}

static int32_t width_of_node(struct seen *seen, const char *name)
{
    uint32_t node = 0;
    while (strcmp(seen->history->machines[node].name, name) != 0) {
        node++;
    }
    return scene_place(&seen->view, (struct box){0, 0, 1400, 400}).boxes[node].width;
}

Test(conditions, a_drain_that_waits_for_a_backup)
{
    struct seen seen;
    seen_open(&seen, "networks: {lan: 100Mbit/s, sync: 10Gbit/s}\n"
                     "nodes: {far1..far3: {memory: 1GiB, nics: [lan]},\n"
                     "        hv1..hv2: {memory: 1GiB, nics: [lan, sync], disks: [20GiB]},\n"
                     "        vault: {memory: 1GiB, nics: [lan], disks: [20GiB]}}\n"
                     "clusters: {far: {nodes: far*}, prod: {nodes: hv*, pool: hv*/disk*,\n"
                     "           volumes: {Data: {size: 2GiB, mirror: 2}}}}\n"
                     "vms: {web: {cluster: far, node: far1, memory: 4MiB},\n"
                     "      db: {cluster: prod, node: hv1, memory: 4MiB,\n"
                     "           disks: [{size: 64MiB, used: 48MiB, place: prod/Data}]}}\n"
                     "timeline: [{at: 3s, backup: {volume: prod/Data, to: vault}, as: nightly},\n"
                     "           {at: 5s, drain: hv1}]\n"
                     "end: {at: 15s}\n");
    for (int late = 0; late < 2; late++) {
        expect_told(&seen, (late ? 14 : 6) * SIM_S, !late,
                    "hv1 is being drained, and waits for the backup of Data", "waits for a backup");
    }
    cr_expect_gt(width_of_node(&seen, "hv1"), 2 * width_of_node(&seen, "far1"));
    seen_draw(&seen, 1440, 900, 13);
    cr_expect(seen_says(&seen.display, "nightly") && seen_says(&seen.display, "backup, other"));
    /* The tabs keep their titles for as long as the buttons can give way. */
    for (int32_t width = 800; width <= 1440; width += 40) {
        seen_draw(&seen, width, 900, 13);
        cr_expect(seen_says(&seen.display, "Live migration") && seen_says(&seen.display, "Storage"),
                  "%d", width);
    }
    seen_close(&seen);
}

/* The recording is of tests/scripts/software-replica.sh's failover, with a LUN that both VMs reach over
 * san1 and san2. The last copy is of 1.5 s, the holder dies at 2.55 s, and the replica starts at 3 s.
 * From 2 s on, for 400 ms, node1/san1 is down and node2/san2 loses frames. */
Test(conditions, a_nested_replica_and_the_paths_of_guests)
{
    static const struct {
        void (*draw)(struct display *display, const struct view *view, struct box box);
        const char *words;
        sim_time with_ms, without_ms;
    } rows[] = {
        {view_replicas, "no usable copy", 500, 2000},
        {view_replicas, "standby · due every 600 ms", 2000, 500},
        {view_replicas, "1.30 s old", 2800, 2000},
        {view_replicas, "db is down", 2800, 2500},
        {view_replicas, "the failover lost 11 writes", 3500, 2800},
        {view_paths, "down, as node1 has no link", 2200, 2500},
        {view_paths, "disturbed: node2/san2 loses", 2200, 2500},
        {view_paths, "host is off", 2800, 2500},
    };
    char why[256];
    struct seen seen = {.selection = {.move = SIM_NONE, .vm = SIM_NONE}};
    seen.recording = recording_open("tests/data/released/nested-replica.orr", why, sizeof why);
    cr_assert_not_null(seen.recording, "%s", why);
    seen.history = history_open(seen.recording);
    history_check(seen.history);
    seen.view = (struct view){.history = seen.history, .selection = &seen.selection, .text = 13};

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        for (int says = 0; says < 2; says++) {
            seen.selection.at = (says ? rows[i].with_ms : rows[i].without_ms) * SIM_MS;
            rows[i].draw(&seen.display, &seen.view, view_begin(&seen.display, 1400, 400));
            cr_expect_eq(seen_says(&seen.display, rows[i].words), says, "%s", rows[i].words);
        }
    }
    display_free(&seen.display);
    history_close(seen.history);
    recording_close(seen.recording);
}

/* The target of a nested guest's migration runs it, and from 0.877 s on the source does too. */
Test(conditions, a_guest_that_runs_twice)
{
    char why[256];
    struct seen seen = {.selection = {.move = SIM_NONE, .vm = SIM_NONE}};
    seen.recording = recording_open("tests/data/released/nested-guest-twice.orr", why, sizeof why);
    cr_assert_not_null(seen.recording, "%s", why);
    seen.history = history_open(seen.recording);
    seen.view = (struct view){.history = seen.history, .selection = &seen.selection, .text = 13};
    for (int late = 0; late < 2; late++) {
        char sentence[512];
        expect_told(&seen, (late ? 900 : 800) * SIM_MS, late,
                    "inner runs twice, on node2 and on node1", "runs twice");
        view_sentence(&seen.view, sentence, sizeof sentence);
        cr_expect_null(strstr(sentence, "frees its copy"), "%s", sentence);
    }
    display_free(&seen.display);
    history_close(seen.history);
    recording_close(seen.recording);
}
