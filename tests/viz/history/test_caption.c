/* What the window says at instants of small runs: each phase of a migration, what is in its way, what is left when nothing happens. */
#include "tests/lib/output_run.h"
#include "viz/captions/caption.h"

#include <criterion/criterion.h>
#include <string.h>

static const struct row {
    const char *scenario;
    const char *vm; /* NULL: what matters most in the run */
    sim_time at_us;
    const char *caption;
} rows[] = {
    {"lossy-link", "web", 500000, "web runs on node1."},
    {"lossy-link", "web", 1000100,
     "node1 is asked to move web; meanwhile node2/migration loses 2% of its frames."},
    {"lossy-link", "web", 1000500,
     "node1 connects to node2, to move web; meanwhile node2/migration loses 2% of its frames."},
    {"lossy-link", "web", 1000807,
     "node1 sends node2 the configuration of web; meanwhile node2/migration loses 2% of its "
     "frames."},
    {"lossy-link", "web", 1000900,
     "node2 reserves memory for web: 16.0 MiB; meanwhile node2/migration loses 2% of its frames."},
    {"lossy-link", "web", 1290000,
     "Round 1: sending all 4,096 pages of web while it runs; meanwhile node2/migration loses 2% of "
     "its frames."},
    {"lossy-link", "web", 1350000, "Round 1: sending all 4,096 pages of web while it runs."},
    {"lossy-link", "web", 1435800, "node2/migration is down; the migration of web waits."},
    {"lossy-link", "web", 1450000,
     "node2/migration is down; the migration of web waits, and web is paused."},
    {"lossy-link", "web", 1490000, "web is paused: the last 330 pages and its state go to node2."},
    {"lossy-link", "web", 1689600, "web is paused: node2 has all pages, and prepares to run it."},
    {"lossy-link", "web", 1690100, "web is paused: node2 is ready to run it, and node1 commits."},
    {"lossy-link", "web", 1690600, "web is paused: node1 has committed, and node2 takes over."},
    {"lossy-link", "web", 1691100,
     "web is paused: it belongs to node2 now, and is about to run there."},
    {"lossy-link", "web", 1691600,
     "web runs again, and had 256 ms of downtime; node1 frees its copy."},
    {"lossy-link", "web", 1692100,
     "web moved node1 -> node2 in 692 ms and had 256 ms of downtime."},
    {"lossy-link", NULL, 500000, "web runs on node1, and no fault affects it."},
    {"lossy-link", NULL, 1290000,
     "Round 1: sending all 4,096 pages of web while it runs; meanwhile node2/migration loses 2% of "
     "its frames."},
    {"partition", "web", 1100000,
     "node1 and node2 cannot reach each other; the migration of web waits."},
    {"partition", "web", 1720000, "Round 2: sending the 465 pages dirtied during round 1."},
    {"partition", "web", 1800000,
     "node1 cannot send to node2 (one direction only); web runs nowhere: node1 handed it over to "
     "node2, "
     "and the two have not reconnected since."},
    {"partition", "web", 2300000, "web is paused: node1 has committed, and node2 takes over."},
    {"partition", NULL, 3000000, "web runs on node2, and no fault affects it."},
    {"partition", NULL, 4200000,
     "The path between alice on one side and node1 and node2 on the other takes 3ms longer."},
    {"lying-disk", "db", 2700000,
     "db runs on node1, and its disks have not answered for 200 ms so far; node1/disk1 is stuck."},
    {"lying-disk", "db", 3200000, "db runs on node1."},
    {"source-crash", "web", 1100000, "Round 1: sending all 16,384 pages of web while it runs."},
    {"source-crash", "web", 1300000,
     "web did not move node1 -> node2: the source lost power; it was lost with node1."},
    {"source-crash", NULL, 1300000, "node1 has no power."},
    {"source-crash", NULL, 4000000, "web is down: it was lost with node1 at 1.200 s."},
    {"gives-up", "web", 20000000, "Round 21: sending the 1,995 pages dirtied during round 20."},
    {"gives-up", "web", 21598691, "Pre-copy of web ends: the completion time-out expired."},
    {"gives-up", "web", 42197404, "web is about to be paused."},
    {"product-time", "web", 500000, "node1 connects to another node, to move web."},
    {"product-time", "web", 3000000,
     "web did not leave node1: the time limit passed; it runs on node1."},
    {"two-at-once", "web2", 1100000,
     "web2 is queued: node1 and node2 are at their limit of simultaneous migrations."},
    {"two-at-once", "web2", 1350000, "node2 reserves memory for web2: 16.0 MiB."},
    {"two-at-once", NULL, 1327000,
     "web1 is paused: the last 61 pages and its state go to node2; 2 more migrations are under "
     "way."},
    {"drain", NULL, 900000, "5 VMs run on 1 node, and no fault affects them."},
    {"drain", NULL, 1100000,
     "Round 1: sending all 16,384 pages of web1 while it runs; node1 is being drained."},
    {"drain", NULL, 1700000,
     "Round 1: sending all 16,384 pages of web2 while it runs; node1 is being drained, and 1 VM "
     "has left it."},
    {"drain", "db", 1100000, "db runs on node1; node1 is being drained."},
    {"target-hangs", NULL, 2000000, "node2 hangs; the migration of web waits."},
    {"target-hangs", NULL, 10000000, "node2 hangs."},
    {"broken-connections", NULL, 350000, "web runs on node1, and no fault affects it."},
    {"broken-connections", NULL, 650000,
     "New connections from alice to port 80 of web are refused."},
    {"ping", NULL, 500000, "No VM exists, and no fault is active."},
};

static uint32_t find_vm(const struct history *history, const char *name)
{
    for (uint32_t i = 0; name != NULL && i < history->vm_count; i++) {
        if (strcmp(history->vms[i].name, name) == 0) {
            return i;
        }
    }
    cr_assert_null(name, "no VM has this name");
    return SIM_NONE;
}

static void check(const struct history *history, const struct row *row)
{
    char caption[CAPTION_BYTES];
    uint32_t vm = find_vm(history, row->vm);
    sim_time at = row->at_us * SIM_US;
    caption_at(history, vm, vm != SIM_NONE ? history_move_of(history, vm, at) : SIM_NONE, at,
               caption);
    cr_expect_str_eq(caption, row->caption, "%s at %lld us: %s", row->scenario,
                     (long long)row->at_us, caption);
}

Test(caption, says_what_happens)
{
    const size_t count = sizeof rows / sizeof *rows;
    for (size_t i = 0; i < count;) {
        struct output_run run;
        char why[256];
        const char *scenario = rows[i].scenario;
        output_run(&run, &(struct output_run_options){.scenario = scenario, .record = true});
        struct recording *recording = recording_open(run.recording, why, sizeof why);
        cr_assert_not_null(recording, "%s", why);
        struct history *history = history_open(recording);
        for (; i < count && strcmp(rows[i].scenario, scenario) == 0; i++) {
            check(history, &rows[i]);
        }
        history_close(history);
        recording_close(recording);
        output_run_close(&run);
    }
}

Test(caption, tells_a_run_in_a_sentence)
{
    static const struct {
        const char *scenario, *caption;
    } runs[] = {
        {"lossy-link",
         "web moved node1 -> node2 in 692 ms and had 256 ms of downtime; all expectations held."},
        {"source-crash", "web did not move node1 -> node2: the source lost power; it was lost with "
                         "node1; all expectations held."},
        {"drain", "4 of 4 migrations completed in 2.53 s; web3 had the longest downtime, 20.5 ms; "
                  "1 VM could not be moved; all expectations held."},
        {"ping", "100 pings and requests were sent, and none was lost; all expectations held."},
        {"lying-disk", "db made 9,998 requests to its disks, 6 failed, and once it waited for 500 "
                       "ms; all expectations held."},
        {"bulk", "3 clients ran for 1.29 s; all expectations held."},
    };
    for (size_t i = 0; i < sizeof runs / sizeof *runs; i++) {
        struct output_run run;
        char why[256], caption[CAPTION_BYTES];
        output_run(&run,
                   &(struct output_run_options){.scenario = runs[i].scenario, .record = true});
        struct recording *recording = recording_open(run.recording, why, sizeof why);
        cr_assert_not_null(recording, "%s", why);
        struct history *history = history_open(recording);
        history->headline = NULL; /* as in a recording of the first release */
        caption_run(history, caption);
        cr_expect_str_eq(caption, runs[i].caption, "%s", caption);
        history_close(history);
        recording_close(recording);
        output_run_close(&run);
    }
}

/* A VM has its disks somewhere else: what strikes the array is told of the VM, and the array itself is no machine of the picture. */
Test(caption, tells_of_a_vm_what_its_array_does)
{
    static const char text[] =
        "name: an array loses power\n"
        "networks: {lan: 1Gbit/s}\n"
        "sans: {array: {portals: [lan], disks: [{size: 2GiB, model: flash}], luns: {vms: 1GiB}}}\n"
        "nodes: {node1: {memory: 64MiB, nics: [lan]}}\n"
        "vms: {db: {node: node1, memory: 4MiB, disks: [{size: 8MiB, place: array/vms}], guest: "
        "{io: [{span: 1MiB, rate: 100/s}]}}}\n"
        "timeline: [{at: 1s, fault: {machine: array/controller1, crash: true, for: 500ms}}]\n"
        "end: {at: 4s}\n";
    struct output_run run;
    char why[256], caption[CAPTION_BYTES];
    output_run(&run, &(struct output_run_options){.text = text, .record = true});
    struct recording *recording = recording_open(run.recording, why, sizeof why);
    cr_assert_not_null(recording, "%s", why);
    struct history *history = history_open(recording);
    caption_at(history, 0, SIM_NONE, 1300 * SIM_MS, caption);
    cr_expect(strstr(caption, "its disks have not answered for") != NULL &&
                  strstr(caption, "; array/controller1 has no power.") != NULL,
              "%s", caption);
    cr_assert_eq(history->machine_count, 2);
    cr_expect_str_eq(history->machines[1].name, "array/controller1");
    history_close(history);
    recording_close(recording);
    output_run_close(&run);
}
