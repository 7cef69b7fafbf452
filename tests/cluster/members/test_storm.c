/* tests/cluster/members/test_storm.c - clusters under random crashes, partitions, hangs, delays
 * and clock drift.
 *
 * The oracles check each run, and in the end all nodes must have quorum again. Meanwhile each
 * node increments a counter in the cluster database, which must never lose a confirmed increment
 * or apply an increment twice. */
#include "tests/cluster/members/cluster_run.h"

#include "base/report_text.h"
#include "cluster/members/members.h"
#include "rt/wire_bytes.h"
#include "testbed/world/services/node_services.h"
#include "tests/lib/dice.h"

#include <criterion/criterion.h>
#include <string.h>

#define FAULTS        8u
#define STORM_SECONDS 40u

/* Appends a random temporary fault to the timeline. */
static void add_fault(struct report_text *timeline, uint64_t *dice, uint32_t nodes,
                      const char *witness)
{
    uint32_t node = 1 + dice_roll(dice, nodes);
    uint32_t split = 1 + dice_roll(dice, nodes - 1);
    uint32_t kind = dice_roll(dice, 9);
    report_add(timeline, "  - {at: %ums, fault: {", dice_roll(dice, 25000));
    if (kind < 3) {
        report_add(timeline, "machine: n%u, %s: true", node, kind == 0 ? "freeze" : "crash");
    } else if (kind < 5) {
        for (uint32_t i = 0; i < nodes; i++) {
            report_add(timeline, "%sn%u",
                       i == 0       ? "between: ["
                       : i == split ? "], and: ["
                                    : ", ",
                       1 + (node + i) % nodes);
        }
        report_add(timeline, "], partition: true%s", kind == 3 ? ", one-way: true" : "");
    } else if (kind == 5) {
        report_add(timeline, "link: n%u/*, delay: %ums", node, dice_roll(dice, 4000));
    } else if (kind == 6) {
        report_add(timeline, "link: n%u/*, loss: 30%%, duplicate: 20%%, reorder: 20%%, hold: 3s",
                   node);
    } else if (kind == 7) {
        report_add(timeline, "machine: n%u, clock-drift: %s100000ppm", node,
                   dice_roll(dice, 2) == 0 ? "-" : "");
    } else {
        report_add(timeline, "machine: %s, crash: true", witness);
    }
    report_add(timeline, ", for: %ums}}\n", 1 + dice_roll(dice, 15000));
}

/* A forced quorum may lose confirmed increments, so these runs do not use the counter. */
Test(storm, orders)
{
    static const char *const keys[] = {
        "quorum: static", "quorum: dynamic", "witness: share",
        "quorum: dynamic, witness: array/witness, volumes: {v: array/data}"};
    for (uint32_t seed = 0; seed < dice_seeds(20, 1000); seed++) {
        struct report_text timeline = {0};
        uint64_t dice = seed * UINT64_C(0x9e3779b97f4a7c15);
        uint32_t nodes = 2 + seed % 3;
        uint32_t evicted = 1 + dice_roll(&dice, nodes);
        for (uint32_t i = 0; i < FAULTS / 2; i++) {
            add_fault(&timeline, &dice, nodes, "share");
            report_add(&timeline, AT("%ums", "force-quorum: n%u"), dice_roll(&dice, 30000),
                       1 + i % nodes);
        }
        report_add(&timeline, AT("%ums", "evict: n%u") AT("70s", "join: n%u"),
                   dice_roll(&dice, 30000), evicted, evicted);
        cluster_run(&(struct cluster_case){"orders", nodes, keys[seed % 4], timeline.bytes, "90s",
                                           FINALLY("each(n*.quorum) and not c.forced"), NULL});
    }
}

struct counter {
    struct world_machine *node;
    uint64_t boot;
    uint32_t confirmed, undecided;
    const bool *stop;
};

static struct database *database_of(const struct counter *counter)
{
    return members_database(world_service(counter->node, &node_service_members));
}

static uint32_t value_of(const struct db_object *object)
{
    return object == NULL ? 0 : get_be32(object->bytes);
}

/* Increments the database's counter every 250 ms, and tallies the commits that are confirmed and
 * the commits whose outcome is unknown. */
static void count_up(struct rt *rt, void *context)
{
    struct counter *counter = context;
    while (rt_sleep_until(rt, rt_now(rt) + 250 * SIM_MS) == RT_OK && !*counter->stop) {
        const struct db_object *object = db_get(database_of(counter), "count");
        uint8_t bytes[4];
        put_be32(bytes, value_of(object) + 1);
        const struct db_change change = {DB_PUT, "count", object == NULL ? 0 : object->version,
                                         bytes, sizeof bytes};
        counter->undecided++;
        enum rt_error err = db_commit(database_of(counter), &change, 1, rt_now(rt) + 10 * SIM_S);
        counter->undecided -= err == RT_OK || err == RT_WRONG_STATE;
        counter->confirmed += err == RT_OK;
    }
}

/* Starts the counting task if the node is running and has not started the task since its last
 * boot. */
static void keep_counting(struct counter *counter)
{
    const struct machine *machine = counter->node->machine;
    struct rt_task *task = NULL;
    if (machine_runs(machine) && machine_incarnation(machine) != counter->boot) {
        counter->boot = machine_incarnation(machine);
        cr_assert_eq(rt_spawn(&counter->node->side->rt, "count", count_up, counter, &task), RT_OK);
        rt_detach(&counter->node->side->rt, task);
    }
}

/* Runs one storm, and checks the counter's final value against the confirmed and undecided
 * increments. */
static void run_storm(uint32_t seed, uint32_t nodes, const char *keys)
{
    struct report_text timeline = {0};
    struct counter counters[MEMBERS_MAX] = {0};
    struct scenario_run run;
    char all_keys[128];
    bool stop = false;
    bool has_array = strstr(keys, "array") != NULL;
    uint64_t dice = seed * UINT64_C(0x9e3779b97f4a7c15);

    for (uint32_t i = 0; i < FAULTS; i++) {
        add_fault(&timeline, &dice, nodes, has_array ? "array" : "share");
    }
    snprintf(all_keys, sizeof all_keys, "clock-error: 100000ppm, %s", keys);
    const struct cluster_case c = {keys,
                                   nodes,
                                   all_keys,
                                   timeline.bytes,
                                   has_array ? "90s" : "60s",
                                   FINALLY("each(n*.quorum)"),
                                   NULL};
    cluster_run_make(&run, &c);

    for (uint32_t second = 1; second < STORM_SECONDS; second++) {
        run_go(run.run, second * SIM_S);
        for (uint32_t i = 0; i < nodes; i++) {
            counters[i].node = &run_world(run.run)->nodes[i];
            counters[i].stop = &stop;
            keep_counting(&counters[i]);
        }
    }
    stop = true;
    run_go(run.run, (has_array ? 89 : 59) * SIM_S);

    uint32_t least = 0;
    uint32_t most = 0;
    for (uint32_t i = 0; i < nodes; i++) {
        least += counters[i].confirmed;
        most += counters[i].confirmed + counters[i].undecided;
    }
    uint32_t value = value_of(db_get(database_of(&counters[seed % nodes]), "count"));
    cr_expect(value >= least && value <= most, "seed %u: %u is not from %u to %u", seed, value,
              least, most);
    cluster_run_finish(&run, &c);
}

Test(storm, five_nodes)
{
    for (uint32_t seed = 0; seed < dice_seeds(30, 10000); seed++) {
        run_storm(seed, 5, seed % 2 == 0 ? "quorum: static" : "quorum: dynamic");
    }
}

Test(storm, witnesses)
{
    static const char *const keys[] = {
        "witness: share",
        "witness: share, quorum: dynamic",
        "witness: array/witness, volumes: {v: array/data}",
        "witness: array/witness, quorum: dynamic",
        "witness: array/witness, quorum: disk-only",
    };
    for (uint32_t seed = 0; seed < dice_seeds(40, 3000); seed++) {
        run_storm(seed, 2 + seed % 3, keys[seed % 5]);
    }
}
