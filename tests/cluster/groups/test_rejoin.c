/* tests/cluster/groups/test_rejoin.c - an operation on a VM stalls while its node is removed and
 * rejoins.
 *
 * node2 loses the cluster network at one step of the operation. In half of the runs it also
 * loses its storage network, for longer. The VM either fails over to node1, which gets the same
 * order, or comes back to node2. The stalled operation continues in a new incarnation of node2,
 * and must not affect the VM. A run that fails is printed as a scenario. */
#include "language/scenario_load.h"
#include "tests/lib/migration/rig.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

#define STORAGE_NIC 1U
#define STEPS_MAX   1000U
#define WORK_NS     (400 * SIM_MS)
#define TEXT_BYTES  4096U

struct work {
    const char *name;
    const char *items;      /* The timeline items that cause the work. */
    sim_time begins;        /* The time at which the work begins on node2. */
    const char *first_node; /* The node on which the VM starts, or NULL for node2. */
    bool needs_shared_lun;
};

/* clang-format off */
#define AT(time, item)   "{at: " time ", " item "}, "
#define TWICE(item)      AT("1s", item) AT("4500ms", item)
#define POWER(what)      "power: {machine: db, do: power-" what "}"

static const struct work works[] = {
    {"first requests", "", 0, NULL, false},
    {"arrival", AT("1s", "fail-over: {vm: db, to: node2}"), SIM_S, "node3", false},
    {"start", AT("500ms", POWER("off")) TWICE(POWER("on")), SIM_S, NULL, false},
    {"stop", AT("1s", POWER("off")) AT("17s", POWER("on")), SIM_S, NULL, false},
    {"snapshot", TWICE("snapshot: db"), SIM_S, NULL, false},
    {"revert", AT("500ms", "snapshot: db") TWICE("apply-snapshot: db"), SIM_S, NULL, false},
    {"merge", AT("500ms", "snapshot: db") TWICE("delete-snapshot: db"), SIM_S, NULL, false},
    {"resize", TWICE("resize-disk: {vm: db, size: 6MiB}"), SIM_S, NULL, false},
    {"removal", TWICE("remove-disk: {vm: db, disk: 2}"), SIM_S, NULL, false},
    {"addition", AT("500ms", "remove-disk: {vm: db, disk: 2}") TWICE("add-disk: {vm: db, disk: 2}"),
     SIM_S, NULL, false},
    {"move to a LUN", TWICE("move-storage: {vm: db, to: array/spare}"), SIM_S, NULL, true},
    {"move to a volume", TWICE("move-storage: {vm: db, to: office/Two}"), SIM_S, NULL, true},
};
/* clang-format on */

/* The places for the VM's disks. All but the last are shared. */
static const char *const places[] = {"office/One", "array/plain", "array/own"};

struct trial {
    const struct work *work;
    const char *place;
    bool comes_back, loses_storage;
    sim_time at; /* The time of the fault, or 0 for a run without faults. */
};

static void write_scenario(const struct trial *t, char text[TEXT_BYTES])
{
    const char *first = t->work->first_node != NULL ? t->work->first_node : "node2";
    const char *others = !t->comes_back                ? ", node1, node3"
                         : t->work->first_node != NULL ? ", node3"
                                                       : "";

    char faults[256] = "";
    for (int i = 0, length = 0; t->at > 0 && i <= t->loses_storage; i++) {
        length += snprintf(faults + length, sizeof faults - (size_t)length,
                           "{at: %lldns, fault: {link: node2/%s, down: true, for: %s}}, ",
                           (long long)t->at, i == 0 ? "lan" : "san", i == 0 ? "4s" : "7s");
    }

    (void)snprintf(
        text, TEXT_BYTES,
        "name: %s\n"
        "networks: {lan: 1Gbit/s, san: 1Gbit/s}\n"
        "sans:\n"
        "  array:\n"
        "    portals: [san]\n"
        "    path-timeout: 30s\n"
        "    disks: [{size: 2GiB, model: flash}]\n"
        "    luns: {one: 256MiB, two: 256MiB, own: {size: 256MiB, mount-time: 1ms, unmount-time: "
        "1ms},\n"
        "           plain: {size: 256MiB, shared: true}, spare: {size: 256MiB, shared: true}}\n"
        "nodes: {node1..node3: {memory: 64MiB, nics: [lan, san]}}\n"
        "clusters:\n"
        "  office:\n"
        "    nodes: node*\n"
        "    heartbeat: {interval: 500ms, threshold: 3}\n"
        "    volumes: {One: {lun: array/one, coordinator: node3}%s}\n"
        "vms:\n"
        "  db:\n"
        "    cluster: office\n"
        "    node: %s\n"
        "    memory: 64KiB\n"
        "    failover: {possible-owners: [node2%s]}\n"
        "    disks: [{size: 4MiB, place: %s, as: vhd, bus: scsi}, {size: 1MiB, place: %s, bus: "
        "scsi}]\n"
        "    guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}\n"
        "timeline: [%s%s{at: 19s, snapshot: db, as: last}, {at: 19500ms, restart: db}]\n"
        "end: {at: 20s}\n"
        "expect:\n"
        "  - db.state == running and node2.quorum and last.outcome == succeeded\n"
        "  - db.io.failed == 0 and db.ledger.damaged == 0\n",
        t->work->name,
        t->work->needs_shared_lun ? ", Two: {lun: array/two, coordinator: node3}" : "", first,
        others, t->place, t->place, t->work->items, faults);
}

/* ---- steps: the first blocking call of the work, and the first after each answer of the array ---- */

struct steps {
    struct world *world;
    sim_time from;
    uint64_t frames;
    uint32_t count;
    sim_time times[STEPS_MAX];
};

/* Records the time of a blocking call of node2 if the call begins a step. */
static void on_call(void *context, uint64_t ordinal)
{
    struct steps *steps = context;
    sim_time now = sim_now(steps->world->sim);
    uint64_t frames = link_arrivals(steps->world->nodes[1].links[STORAGE_NIC]->to);
    (void)ordinal;
    if (now >= steps->from && now < steps->from + WORK_NS && steps->count < STEPS_MAX &&
        (steps->count == 0 || frames != steps->frames)) {
        steps->frames = frames;
        steps->times[steps->count++] = now + 1;
    }
}

/* Runs the trial's scenario and collects the times of the work's steps. */
static void find_steps(const struct trial *t, struct steps *steps)
{
    char text[TEXT_BYTES], why[256];
    write_scenario(t, text);
    struct scenario *scenario = rig_load(text, NULL);
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER, .version = "test"},
                why, sizeof why);
    *steps = (struct steps){.world = run_world(run), .from = t->work->begins};
    steps->world->nodes[1].side->probe = on_call;
    steps->world->nodes[1].side->probe_context = steps;
    cr_assert(run_go(run, SIM_NEVER) == RUN_OVER && run_finish(run, why, sizeof why));
    run_free(run);
    scenario_free(scenario);
    cr_assert(steps->count > 0 && steps->count < STEPS_MAX, "%s", t->work->name);
}

/* ---- the sweep ---- */

static void try_once(const struct trial *t)
{
    char text[TEXT_BYTES], why[512];
    write_scenario(t, text);
    bool holds = rig_holds(text, why, sizeof why);
    if (!holds) {
        (void)fputs(text, stderr);
    }
    cr_expect(holds, "%s on %s: %s", t->work->name, t->place, why);
}

/* Tries each of the four failure variants at one step, which rotates with `turn`. With
 * ORRERY_TEST_LONG, also tries each variant at every third step. */
static void sweep(struct trial t, uint32_t turn)
{
    static struct steps steps;
    bool is_long = getenv("ORRERY_TEST_LONG") != NULL;
    find_steps(&t, &steps);
    for (uint32_t way = 0; way < 4; way++) {
        uint32_t chosen = (way + turn) % 4 * (steps.count - 1) / 3;
        t.comes_back = way % 2 == 1;
        t.loses_storage = way < 2;
        for (uint32_t step = 0; step < steps.count; step++) {
            t.at = steps.times[step];
            if (step == chosen || (is_long && (step + turn) % 3 == 0)) {
                try_once(&t);
            }
        }
    }
}

Test(rejoin, work_of_an_earlier_incarnation_does_no_harm)
{
    for (uint32_t i = 0; i < sizeof works / sizeof *works; i += RIG_STRIDE(1, 3)) {
        for (uint32_t place = 0; place < (works[i].needs_shared_lun ? 2U : 3U); place++) {
            sweep((struct trial){.work = &works[i], .place = places[place]}, place);
        }
    }
}
