/* Tests that trouble with drives, mirrors, hosts and sites is in the headline and in the picture. */
#include "tests/viz/views/seen.h"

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
