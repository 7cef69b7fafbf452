/* tests/cluster/members/test_calls.c - cases that a scenario cannot express: bad datagrams, a
 * full store, large databases. */
#include "cluster/base/paths.h"
#include "tests/cluster/members/cluster_run.h"

#include "cluster/members/members_settings.h"
#include "cluster/members/members_wire.h"
#include "rt/wire_bytes.h"
#include "testbed/world/services/node_services.h"

#include <criterion/criterion.h>
#include <stdio.h>

#define OBJECTS      600u
#define OBJECT_BYTES 10000u

/* Advances the run to the given second, and returns the node with the given number, counted from
 * 1. */
static struct world_machine *node_at(struct scenario_run *run, uint32_t node, sim_time second)
{
    run_go(run->run, second * SIM_S);
    return &run_world(run->run)->nodes[node - 1];
}

static struct members *members_of(const struct world_machine *node)
{
    return world_service(node, &node_service_members);
}

static void spawn(struct world_machine *node, void (*body)(struct rt *, void *))
{
    struct rt_task *task = NULL;
    cr_assert_eq(rt_spawn(&node->side->rt, "test", body, node, &task), RT_OK);
    rt_detach(&node->side->rt, task);
}

static enum refusal flaw;

/* Sends n1 a vote request with a high term and with the defect that `flaw` selects. Without a
 * defect, the request deposes n1 as the leader. */
static void send_flawed(struct rt *rt, void *context)
{
    static uint8_t bytes[MEMBERS_DATAGRAM_BYTES_MAX];
    const struct members_settings *settings =
        world_service_settings(context, &node_service_members);
    const struct members_datagram datagram = {
        .kind = DATAGRAM_RAFT,
        .from = flaw == REFUSAL_STRANGER ? 9 : 1,
        .cluster = members_cluster_id(rt, flaw == REFUSAL_OTHER_CLUSTER ? "d" : "c"),
        .raft = {.type = RAFT_VOTE, .term = flaw == REFUSAL_MALFORMED ? UINT64_MAX : 99},
    };
    uint32_t length = members_wire_encode(rt, &datagram, bytes);
    bytes[0] = flaw == REFUSAL_VERSION ? MEMBERS_WIRE_VERSION - 1 : bytes[0];
    put_be32(bytes + length - 4, rt_crc32c(rt, flaw == REFUSAL_GARBLED, bytes, length - 4));
    const struct rt_slice slice = {.bytes = bytes, .length = flaw == REFUSAL_SHORT ? 10 : length};
    struct rt_socket *socket = NULL;
    RT_ASSERT(rt, rt_bind(rt, 9999, &socket) == RT_OK);
    RT_ASSERT(rt, rt_send(rt, socket, (struct rt_address){settings->nodes[0].ip4[0], MEMBERS_PORT},
                          &slice, 1) == RT_OK);
}

Test(calls, a_bad_datagram_is_refused_and_changes_nothing)
{
    for (flaw = REFUSAL_NONE; flaw < REFUSAL_EVICTED; flaw++) {
        const struct cluster_case c = {"flaw",
                                       3,
                                       "",
                                       "",
                                       "10s",
                                       flaw == REFUSAL_NONE ? FINALLY("c.elections == 2")
                                                            : FINALLY("c.elections == 1"),
                                       refusal_text(flaw)};
        struct scenario_run run;
        cluster_run_make(&run, &c);
        spawn(node_at(&run, 2, 1), send_flawed);
        cluster_run_finish(&run, &c);
    }
}

/* Checks that an oversized transaction is refused, and then commits OBJECTS objects to the
 * cluster database. */
static void fill(struct rt *rt, void *context)
{
    static const uint8_t bytes[DB_TRANSACTION_BYTES_MAX];
    struct database *db = members_database(members_of(context));
    char key[16] = "too large";
    RT_ASSERT(rt, db_commit(db, &(struct db_change){DB_PUT, key, 0, bytes, sizeof bytes}, 1,
                            RT_FOREVER) == RT_INVALID);
    for (uint32_t i = 1; i <= OBJECTS; i++) {
        snprintf(key, sizeof key, "test/%u", i);
        RT_ASSERT(rt, db_commit(db, &(struct db_change){DB_PUT, key, 0, bytes, OBJECT_BYTES}, 1,
                                RT_FOREVER) == RT_OK);
    }
}

/* Runs the case while n1 fills the database, and checks that the node `reader` has every object
 * after 59 s. */
static void run_with_large_database(const struct cluster_case *c, uint32_t reader)
{
    struct scenario_run run;
    cluster_run_make(&run, c);
    spawn(node_at(&run, 1, 2), fill);
    const struct database *db = members_database(members_of(node_at(&run, reader, 59)));
    uint32_t count = 0;
    for (const struct db_object *at = db_next(db, "test/", ""); at != NULL;
         at = db_next(db, "test/", at->key)) {
        count += at->length == OBJECT_BYTES;
    }
    cr_expect_eq(count, OBJECTS);
    cluster_run_finish(&run, c);
}

Test(calls, a_snapshot_of_megabytes_is_sent_stored_and_loaded)
{
    run_with_large_database(&(struct cluster_case){"snapshot", 3, "",
                                                   FAULT("1s", "machine: n3, crash: true, for: 19s")
                                                       FAULT("30s", "machine: n*, reboot: true"),
                                                   "60s", FINALLY("each(n*.quorum)"), NULL},
                            3);
}

Test(calls, a_large_database_comes_from_the_disk_witness)
{
    run_with_large_database(&(struct cluster_case){"copy", 2, "witness: array/witness",
                                                   CRASH("10s", "n2") CRASH("30s", "n1")
                                                       START("31s", "n2"),
                                                   "60s", FINALLY("n2.quorum"), NULL},
                            2);
}

Test(calls, a_node_that_gets_heartbeats_but_no_entries_is_removed)
{
    run_with_large_database(
        &(struct cluster_case){"black hole", 3, "",
                               FAULT("1s", "link: n3/*, black-hole: 1000B, for: 30s"), "60s",
                               FINALLY("n3.removals == 1 and n3.quorum"), NULL},
        3);
}

Test(calls, a_leader_with_a_full_store_is_replaced)
{
    const struct cluster_case c = {"full",
                                   3,
                                   "",
                                   AT("5s", "join: n3"),
                                   "30s",
                                   ALWAYS("n2.quorum") FINALLY("n1.removals == 1 and n1.quorum"),
                                   "could not store its state"};
    struct scenario_run run;
    cluster_run_make(&run, &c);
    node_store_set_full(node_at(&run, 1, 2)->side->store, true);
    node_store_set_full(node_at(&run, 1, 20)->side->store, false);
    cluster_run_finish(&run, &c);
}

Test(calls, routes_follow_metrics_and_bindings)
{
    const struct cluster_case c = {
        "routes", 2, "", "", "20s", ALWAYS("each(n*.quorum)"), "on the network beat"};
    struct scenario_run run;
    struct paths paths = {0};
    cluster_run_make(&run, &c);
    const struct world_machine *second = node_at(&run, 2, 2);
    members_paths(members_of(node_at(&run, 1, 2)), 1, &paths);
    const struct path *beat = &paths.each[paths_take(&paths, paths_best(&paths, 0))];
    cr_expect_eq(beat->ip4, second->addresses[1].v);
    cr_expect_eq(members_use_network(members_of(second), "san", true), RT_NOT_FOUND);
    cr_expect_eq(members_use_network(members_of(second), "beat", false), RT_OK);
    members_paths(members_of(node_at(&run, 1, 4)), 1, &paths);
    cr_expect(beat->is_silent && beat->ip4 != 0);
    cr_expect_eq(paths.each[paths_take(&paths, paths_best(&paths, 0))].ip4, second->addresses[0].v);
    members_paths(members_of(node_at(&run, 1, 10)), 1, &paths);
    cr_expect_eq(beat->ip4, 0);
    cluster_run_finish(&run, &c);
}
