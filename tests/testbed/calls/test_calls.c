/* tests/testbed/calls/test_calls.c - timeline items triggered by calls, faults of calls and
 * stores, and thresholds. */
#include "language/load/scenario_growth.h"
#include "language/scenario_load.h"
#include "testbed/calls/call_census.h"
#include "tests/lib/checks_held.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

static const char world[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {node1..node2: {memory: 64MiB, nics: [lan], disks: [1GiB]}}\n"
    "vms:\n"
    "  web: {node: node1, memory: 4MiB}\n"
    "  db: {node: node1, memory: 1MiB, disks: [1MiB], guest: {io: [{writes: 100%, rate: 10/s}]}}\n"
    "end: {at: 20s}\n"
    "timeline:\n"
    "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}\n";

Test(calls, faults_strike_the_call_that_they_name)
{
    static const struct {
        const char *item, *expect;
    } cases[] = {
        {"call: {machine: node2, name: rt_vm_create}, fault: {machine: node2, call-fails: true}",
         "move.outcome == refused and web.node == node1"},
        {"call: {machine: node1, name: rt_write, object: port 6600, after: migration.step "
         "pre-copy},"
         " nth: 2, fault: {machine: node1, call-fails: true, for: 1ms}",
         "move.outcome == failed and web.state == running"},
        {"call: {machine: node2, name: rt_vm_resume}, fault: {machine: node2, call-hangs: true, "
         "for: 2s}",
         "move.downtime > 2s and move.downtime < 2.1s"},
        {"call: {machine: node1, name: rt_disk_submit, object: write}, nth: 3,"
         " fault: {machine: node1, call-hangs: true, for: 3s}",
         "db.io.latency.max > 3s and db.io.failed == 0"},
        {"call: {machine: node1, name: rt_disk_submit, object: write}, nth: 3,"
         " fault: {machine: node1, call-fails: true, for: 1ms}",
         "db.io.failed == 1"},
        {"call: {machine: node2, name: rt_store_put, object: migration/*},"
         " fault: {machine: node2, crash: true, for: 1s}",
         "web.node == node1 and web.state == running"},
        {"at: 0s, fault: {machine: node1, store-latency: 1s}", "move.downtime > 1s"},
        {"at: 0s, fault: {machine: node2, store-full: true}", "web.node == node1"},
        {"at: 0s, fault: {machine: node2, store-errors: 100%}", "web.node == node1"},
    };

    for (size_t i = 0; i < COUNT(cases); i++) {
        char rest[512];
        struct scenario_run run;
        snprintf(rest, sizeof rest, "  - {%s}\nexpect: [%s]\n", cases[i].item, cases[i].expect);
        scenario_run_open(&run, cases[i].item, world, rest);
        scenario_run_verdicts(&run, cases[i].item, "p");
        cr_expect(checks_held(run_result_of(run.run)), "%s", cases[i].item);
        scenario_run_close(&run);
    }
}

Test(calls, a_call_that_never_comes_is_no_pass)
{
    struct scenario_run run;
    char *text = NULL;
    size_t length = 0;
    scenario_run_open(
        &run, "never", world,
        "  - {call: {machine: node1, name: rt_store_put, in: renamed}, restart: db}\n");
    cr_expect_eq(run_result_of(run.run)->verdict, RUN_UNKNOWN);
    FILE *out = open_memstream(&text, &length);
    cr_assert(report_print(out, run_result_of(run.run), false));
    cr_assert_eq(fclose(out), 0);
    cr_expect_not_null(strstr(text, "never reached call 1 of rt_store_put"), "%s", text);
    free(text);
    scenario_run_close(&run);
}

static struct scenario *load(const char *rest, struct diagnostics *diagnostics)
{
    char text[1024];
    snprintf(text, sizeof text, "%s%s", world, rest);
    return scenario_load_text("world", text, strlen(text), NULL, diagnostics);
}

Test(calls, wrong_items_are_refused)
{
    static const char *const items[] = {
        "at: 1s, fault: {machine: node1, call-fails: true}",
        "call: {machine: node1, name: rt_vm_pause}, fault: {machine: node1, call-fails: true}",
        "call: {machine: node1, name: rt_alloc}, fault: {machine: node1, call-hangs: true, for: "
        "1s}",
        "call: {machine: node1, name: rt_write}, fault: {machine: node1, call-hangs: true}",
        "call: {machine: node1, name: rt_write}, fault: {machine: node2, call-fails: true}",
        "call: {machine: node1, name: rt_write}, delay: 1s, fault: {machine: node1, call-fails: "
        "true}",
        "call: {machine: node1, name: rt_write}, fault: {machine: node1, call-fails: true, crash: "
        "true}",
        "call: {machine: node1, name: rt_now}, restart: db",
        "call: {machine: web, name: rt_write}, restart: db",
        "call: {name: rt_write}, fault: {machine: node1, call-fails: true}",
        "at: 1s, fault: {machine: web, store-full: true}",
    };
    for (size_t i = 0; i < COUNT(items); i++) {
        char rest[256];
        struct diagnostics *diagnostics = diagnostics_new();
        snprintf(rest, sizeof rest, "  - {%s}\n", items[i]);
        cr_expect_null(load(rest, diagnostics), "%s", items[i]);
        diagnostics_free(diagnostics);
    }
}

static uint64_t hash_of(const char *rest)
{
    struct scenario_run run;
    scenario_run_open(&run, rest, world, rest);
    uint64_t hash = run_result_of(run.run)->run_hash;
    scenario_run_close(&run);
    return hash;
}

static void count_named(void *context, struct call_site *site, uint32_t peer_ip4)
{
    (void)peer_ip4;
    *(uint64_t *)context += site->call.function[0] != '\0';
}

/* Starts a run and adds the timeline items in `rest` at 500 ms. Returns the run's hash, or 0 if
 * the items cannot be added. */
static uint64_t hash_of_branch(const char *rest)
{
    char why[256];
    uint64_t named = 0;
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *stem = load("", diagnostics);
    struct scenario *longer = load(rest, diagnostics);
    scenario_make_room(stem, 8);
    struct run *run =
        run_new(&(struct run_options){.scenario = stem, .until = SIM_NEVER}, why, sizeof why);
    call_census_watch(run_calls(run), count_named, &named);
    cr_assert_eq(run_go(run, 500 * SIM_MS), RUN_GOES_ON);
    bool grown = longer->item_count > stem->item_count && run_branch(run, stem, longer);
    cr_assert_eq(run_go(run, SIM_NEVER), RUN_OVER);
    cr_expect_not(oracles_wait(run_oracles(run), run_now(run)));
    cr_assert(run_finish(run, why, sizeof why));
    cr_expect_gt(named, 100);
    uint64_t hash = grown || rest[0] == '\0' ? run_result_of(run)->run_hash : 0;
    run_free(run);
    scenario_free(grown ? NULL : longer);
    scenario_free(stem);
    diagnostics_free(diagnostics);
    return hash;
}

Test(calls, counting_and_branching_keep_the_hash)
{
    static const char *const ahead[] = {
        "",
        "  - {call: {machine: node1, name: rt_disk_submit}, nth: 40, fault: {machine: node1, "
        "call-fails: true, for: 1s}}\n",
        "  - {when: move.step == stop-copy, fault: {machine: node2, freeze: true, for: 1s}, as: "
        "f}\n"
        "  - {when: f.end, delay: 1s, restart: db}\n",
    };
    static const char *const past[] = {
        "  - {call: {machine: node1, name: rt_disk_submit}, restart: db}\n",
        "  - {when: db.state == running, restart: db}\n",
        "  - {at: 500ms, restart: db}\n",
    };
    for (size_t i = 0; i < COUNT(ahead); i++) {
        cr_expect_eq(hash_of_branch(ahead[i]), hash_of(ahead[i]), "%s", ahead[i]);
        cr_expect_eq(hash_of_branch(past[i]), 0, "%s", past[i]);
    }
}

Test(calls, a_short_run_keeps_recovery_points_with_a_low_threshold)
{
    static const char replicated[] =
        "networks: {lan: 1Gbit/s}\n"
        "nodes: {node1..node2: {memory: 8MiB, nics: [lan], disks: [1GiB]}}\n"
        "vms: {db: {node: node1, memory: 128KiB, disks: [1MiB], guest: {io: [{writes: 100%, rate: "
        "1/s}]},\n"
        "           replica: {to: node2, every: 30s, points: 4}}}\n"
        "end: {at: 5min}\n"
        "expect: [db.replica.points >= 4]\n";
    for (int low = 0; low < 2; low++) {
        struct scenario_run run;
        scenario_run_open(&run, "points", replicated,
                          low ? "thresholds: {recovery-point: 10s}\n" : "");
        scenario_run_verdicts(&run, "points", low ? "p" : "f");
        scenario_run_close(&run);
    }
}
