/* A quick migration, broken at any instant (the table in cluster/migration/quick_migration.h): who runs the VM in the end, and never two. */
#include <criterion/criterion.h>

#include "cluster/migration/migration_journal.h"
#include "language/scenario_load.h"
#include "tests/lib/checks_held.h"
#include "tests/lib/migration/rig.h"

#include <stdio.h>
#include <string.h>

static const char frame[] =
    "name: quick\n"
    "networks:\n"
    "  lan:     {rate: 1Gbit/s, delay: 5us}\n"
    "  storage: {rate: 1Gbit/s, delay: 5us}\n"
    "sans:\n"
    "  array:\n"
    "    portals: [storage]\n"
    "    disks: [{size: 2GiB, model: flash}]\n"
    "    luns: {vms: {size: 1GiB, unmount-time: %s, mount-time: 30ms}}\n"
    "nodes:\n"
    "  node1..node2: {cores: 2, memory: 64MiB, nics: [lan, storage]}\n"
    "vms:\n"
    "  web:\n"
    "    node: node1\n"
    "    memory: 4MiB\n"
    "    nics: [lan]\n"
    "    disks: [{size: 64MiB, place: array/vms}]\n"
    "    guest:\n"
    "      content: {zero: 25%%}\n"
    "      writers: [{pages: 1MiB, touch: 900/s}]\n"
    "      ledgers: [{records: 64, every: 50ms}]\n"
    "timeline:\n"
    "  - {at: 1s, %s-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n"
    "%s"
    "end: {at: 40s}\n";

struct end {
    enum rig_place place;
    uint32_t instances; /* that run */
    bool given, owned;  /* at some time */
    sim_time saved_at, ended_at;
    char why[256], how[192];
};

static struct end play_as(const char *method, const char *unmount, const char *breaks)
{
    char text[4096], why[512];
    struct end end = {.place = RIG_NOWHERE};
    int length = snprintf(text, sizeof text, frame, unmount, method, breaks);
    cr_assert(length > 0 && (size_t)length < sizeof text);
    struct scenario *scenario = rig_load(text, NULL);
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER, .version = "test"},
                why, sizeof why);
    cr_assert(run != NULL, "%s", why);
    struct world *world = run_world(run);
    cr_assert(run_go(run, SIM_NEVER) == RUN_OVER);
    for (uint32_t i = 0; i < 2; i++) {
        const struct vm_instance *instance = vm_host_find(&world->nodes[i].vm_host, "web");
        if (instance != NULL && vm_instance_state(instance) == VM_RUNNING) {
            end.place = i == 0 ? RIG_AT_SOURCE : RIG_AT_TARGET;
            end.instances++;
        }
    }
    cr_assert(run_finish(run, why, sizeof why), "%s", why);
    const struct run_result *result = run_result_of(run);
    const struct judge_migration *m = judge_migration(result->judge, 0);
    end.saved_at = m->step_at[JUDGE_DISKS];
    end.owned = m->handover_owned > 0;
    end.given = m->handover_given > 0;
    end.ended_at = m->ended ? m->ended_at : SIM_NEVER;
    snprintf(end.how, sizeof end.how, "%s", m->how);
    rig_violation(result, end.why, sizeof end.why);
    run_free(run);
    scenario_free(scenario);
    return end;
}

static struct end play(const char *breaks)
{
    return play_as("quick", "20ms", breaks);
}

/* Longer than either end has patience with a silent peer. */
Test(quick, waits_for_a_lun_that_takes_long)
{
    static const char *const methods[] = {"quick", "live"};
    for (uint32_t i = 0; i < 2; i++) {
        struct end end = play_as(methods[i], "12s", "");
        cr_expect(end.place == RIG_AT_TARGET && end.why[0] == 0, "%s: %s", methods[i], end.why);
        cr_expect(end.ended_at < 15 * SIM_S, "%s: %s", methods[i], end.how);
    }
}

Test(quick, moves_a_vm_by_way_of_its_lun)
{
    struct end end = play("");
    cr_expect(end.place == RIG_AT_TARGET && end.instances == 1 && end.why[0] == 0, "%s", end.why);
    cr_expect(strcmp(end.how, "completed") == 0, "%s", end.how);
}

#define STEP_US RIG_SAMPLE(13300u, 40000u)

/* Breaks it at one instant after the other until it is over; `allowed` says where the VM may be. */
static void sweep(const char *what, const char *line, bool (*allowed)(const struct end *, sim_time))
{
    const sim_time over = play("").ended_at;
    cr_assert(over > 1100 * SIM_MS && over < 3 * SIM_S);
    uint32_t places[3] = {0};
    for (uint32_t at = 1000100; at * SIM_US < over + 50 * SIM_MS; at += STEP_US) {
        char breaks[512];
        snprintf(breaks, sizeof breaks, line, at, at);
        struct end end = play(breaks);
        places[end.place]++;
        cr_assert(end.why[0] == 0, "%s at %u us: %s", what, at, end.why);
        cr_expect(end.instances <= 1 && allowed(&end, at * SIM_US), "%s at %u us: %s, %u run: %s",
                  what, at,
                  end.place == RIG_AT_SOURCE   ? "at the source"
                  : end.place == RIG_AT_TARGET ? "at the target"
                                               : "nowhere",
                  end.instances, end.how);
    }
    fprintf(stderr, "%s: at the source %u, at the target %u, nowhere %u\n", what,
            places[RIG_AT_SOURCE], places[RIG_AT_TARGET], places[RIG_NOWHERE]);
}

/* Nothing but a host that dies with the VM on it takes it away. */
static bool runs(const struct end *end, sim_time at)
{
    (void)at;
    return end->instances == 1;
}

static bool runs_if_saved(const struct end *end, sim_time at)
{
    return end->instances == 1 || end->saved_at == SIM_NEVER || end->saved_at > at;
}

/* What was saved and not given waits for its source. */
static bool runs_if_given(const struct end *end, sim_time at)
{
    (void)at;
    return end->instances == 1 || !end->given;
}

static bool runs_unless_arrived(const struct end *end, sim_time at)
{
    (void)at;
    return end->instances == 1 || end->owned;
}

Test(quick, survives_links_that_go)
{
    sweep("link", "  - {at: %uus, fault: {link: node1/lan, down: true, for: 4s}}\n", runs);
    sweep("storage link", "  - {at: %uus, fault: {link: node1/storage, down: true, for: 4s}}\n",
          runs);
    sweep("target's storage link",
          "  - {at: %uus, fault: {link: node2/storage, down: true, for: 4s}}\n", runs);
}

/* A node that hangs comes back after the target has taken the LUN from it: what it still had to write is refused. */
Test(quick, survives_hosts_that_hang)
{
    sweep("source that hangs", "  - {at: %uus, fault: {machine: node1, freeze: true, for: 15s}}\n",
          runs);
    sweep("target that hangs", "  - {at: %uus, fault: {machine: node2, freeze: true, for: 15s}}\n",
          runs);
}

Test(quick, survives_its_array)
{
    sweep("reboot of the array", "  - {at: %uus, fault: {machine: array, reboot: true, for: 2s}}\n",
          runs);
}

Test(quick, survives_its_source)
{
    sweep("reboot of the source",
          "  - {at: %uus, fault: {machine: node1, reboot: true, for: 5s}}\n", runs_if_saved);
    sweep("end of the source", "  - {at: %uus, power: {machine: node1, do: crash}}\n",
          runs_if_given);
}

Test(quick, survives_its_target)
{
    sweep("reboot of the target",
          "  - {at: %uus, fault: {machine: node2, reboot: true, for: 5s}}\n", runs_unless_arrived);
}

static bool runs_if_only_saved(const struct end *end, sim_time at)
{
    return runs_if_saved(end, at) || runs_unless_arrived(end, at);
}

Test(quick, survives_both_hosts)
{
    sweep("reboot of both",
          "  - {at: %uus, fault: {machine: node1, reboot: true, for: 5s}}\n"
          "  - {at: %uus, fault: {machine: node2, reboot: true, for: 3s}}\n",
          runs_if_only_saved);
}

/* ---- neighbours ---------------------------------------------------------------------------------------------------------------------- */

/* Two VMs on one LUN, and what is ordered; `%s` after `expect:`. */
static const char neighbours[] =
    "name: neighbours\n"
    "networks:\n"
    "  lan:     {rate: 1Gbit/s, delay: 5us}\n"
    "  storage: {rate: 1Gbit/s, delay: 5us}\n"
    "sans:\n"
    "  array:\n"
    "    portals: [storage]\n"
    "    disks: [{size: 4GiB, model: flash}]\n"
    "    luns:\n"
    "      both: {size: 1GiB, shared: %s, unmount-time: 200ms, mount-time: 300ms}\n"
    "      more: {size: 1GiB, unmount-time: 200ms, mount-time: 300ms}\n"
    "nodes:\n"
    "  node1: {cores: 2, memory: 64MiB, nics: [lan, storage]}\n"
    "  node2: {cores: 2, memory: %s, nics: [lan, storage]}\n"
    "vms:\n"
    "  web: {node: node1, memory: 4MiB, nics: [lan], disks: [{size: 64MiB, place: array/both}],\n"
    "        guest: {ledgers: [{records: 64, every: 5ms}]}}\n"
    "  far: {node: node1, memory: 4MiB, nics: [lan], disks: [{size: 64MiB, place: array/more}]}\n"
    "  app: {node: node1, memory: 16MiB, nics: [lan],\n"
    "        disks: [{size: 64MiB, place: array/both}, {size: 64MiB, place: array/more}],\n"
    "        guest: {ledgers: [{records: 64, every: 5ms}]}}\n"
    "timeline:\n"
    "%s"
    "end: {at: 12s}\n"
    "expect:\n"
    "  - web.ledger.records > 0 and app.ledger.records > 0\n"
    "  - %s\n";

Test(quick, takes_all_vms_of_a_lun_or_none)
{
    static const struct {
        const char *name, *shared, *memory, *timeline, *expect;
    } rows[] = {
        {"one alone is refused", "false", "64MiB",
         "  - {at: 1s, quick-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n",
         "move.outcome == refused and web.node == node1 and web.longest-pause == 0s"},
        {"live, too", "false", "64MiB",
         "  - {at: 1s, live-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n",
         "move.outcome == refused and web.node == node1 and web.longest-pause == 0s"},
        {"unless nobody owns the LUN", "true", "64MiB",
         "  - {at: 1s, live-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n",
         "move.outcome == succeeded and web.node == node2 and move.downtime < 50ms"},
        {"and quick, too", "true", "64MiB",
         "  - {at: 1s, quick-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n",
         "move.outcome == succeeded and web.node == node2 and app.node == node1"},
        {"both go", "false", "64MiB",
         "  - {at: 1s, quick-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n"
         "  - {at: 1s, quick-migrate: {vm: app, to: node2, over: [lan]}, as: other}\n"
         "  - {at: 1s, quick-migrate: {vm: far, to: node2, over: [lan]}, as: third}\n",
         "web.node == node2 and app.node == node2 and move.downtime > 500ms"},
        {"both stay where one has no room", "false", "14MiB",
         "  - {at: 1s, quick-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n"
         "  - {at: 1s, quick-migrate: {vm: app, to: node2, over: [lan]}, as: other}\n",
         "web.node == node1 and web.state == running and app.state == running"},
        {"both stay where one is cancelled", "false", "64MiB",
         "  - {at: 1s, quick-migrate: {vm: web, to: node2, over: [lan]}, as: move}\n"
         "  - {at: 1s, quick-migrate: {vm: app, to: node2, over: [lan]}, as: other}\n"
         "  - {at: 1100ms, cancel: other}\n",
         "web.node == node1 and web.state == running and app.state == running"},
        {"neighbours of neighbours, too", "false", "64MiB",
         "  - {at: 1s, quick-migrate: {vm: far, to: node2, over: [lan]}, as: move}\n"
         "  - {at: 1s, quick-migrate: {vm: app, to: node2, over: [lan]}, as: other}\n",
         "move.outcome == refused and other.outcome == refused and far.node == node1"},
        {"there and back", "false", "64MiB",
         "  - {at: 1s, drain: {node: node1, method: quick}, as: away}\n"
         "  - {at: 6s, return: {drain: away, method: quick}, as: back}\n",
         "web.node == node1 and app.node == node1 and back.moved == 3"},
    };
    for (uint32_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[4096], why[512];
        int length = snprintf(text, sizeof text, neighbours, rows[i].shared, rows[i].memory,
                              rows[i].timeline, rows[i].expect);
        cr_assert(length > 0 && (size_t)length < sizeof text);
        cr_expect(rig_holds(text, why, sizeof why), "%s: %s", rows[i].name, why);
    }
}

/* Neighbours that are bound to go cannot turn back, so each waits until it has stored its commit point. */
Test(quick, neighbours_wait_for_a_full_store)
{
    char text[4096], why[512];
    int length = snprintf(text, sizeof text, neighbours, "false", "64MiB",
                          "  - {at: 1s, quick-migrate: {vm: web, to: node2, over: [lan]}}\n"
                          "  - {at: 1s, quick-migrate: {vm: app, to: node2, over: [lan]}}\n"
                          "  - {at: 1s, quick-migrate: {vm: far, to: node2, over: [lan]}}\n",
                          "web.node == node2 and app.node == node2 and far.node == node2");
    cr_assert(length > 0 && (size_t)length < sizeof text);
    struct scenario *scenario = rig_load(text, NULL);
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER, .version = "test"},
                why, sizeof why);
    cr_assert(run != NULL, "%s", why);
    struct world_machine *source = &run_world(run)->nodes[0];
    struct migration_entry entry;
    sim_time now = SIM_S;
    while (migration_journal_next(&run_world(run)->nodes[1].side->rt, 0, &entry) != RT_OK) {
        now += 5 * SIM_US;
        cr_assert(run_go(run, now) != RUN_OVER, "the target is never prepared");
    }
    node_store_set_full(source->side->store, true);
    (void)run_go(run, now + (3 * SIM_S));
    for (uint32_t item = 0; item < 3; item++) {
        cr_expect_eq(judge_migration(run_judge(run), item)->handover_given, 0, "item %u", item);
    }
    node_store_set_full(source->side->store, false);
    cr_assert(run_go(run, SIM_NEVER) == RUN_OVER && run_finish(run, why, sizeof why), "%s", why);
    cr_expect(checks_held(run_result_of(run)));
    run_free(run);
    scenario_free(scenario);
}
