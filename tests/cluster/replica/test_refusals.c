/* tests/cluster/replica/test_refusals.c - a task on the simulated primary sends the replica
 * flawed requests. After a planned failover, the oracles check that none of the requests was
 * applied. */
#include "cluster/base/tasks.h"
#include "cluster/replica/site.h"
#include "testbed/world/services/node_services.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#define OFFICE 1 /* The index of the primary node. Nodes are sorted by name. */

static const char scenario[] =
    "extends: tests/cluster/replica/base.yaml\n"
    "timeline: [{at: 2min, fail-over: {vm: db, how: planned}}]\n"
    "end: {at: 3min}\n"
    "expect: [db.node == branch, db.replica.resyncs == 0, db.ledger.missing == 0]\n";

enum flaw {
    OTHER_VM,
    OTHER_SIZE,
    OTHER_SITE,
    EARLIER_LIFE,
    OLDER_BASE,
    OLDER_TRANSFER,
    IN_THE_MIDDLE,
    EARLY_COMMIT,
    WRONG_TAKE_OVER,
    WRONG_CRC,
    PAGE_BEYOND,
    CHUNK_TWICE,
    CHUNK_SKIPPED,
    NEVER_COMMITTED,
    LATER_VERSION,
    FLAWS
};

static const uint32_t expected[FLAWS] = {
    [OTHER_VM] = 404,        [OTHER_SIZE] = 412,      [OTHER_SITE] = 404,    [EARLIER_LIFE] = 409,
    [OLDER_BASE] = 409,      [OLDER_TRANSFER] = 409,  [IN_THE_MIDDLE] = 409, [EARLY_COMMIT] = 409,
    [WRONG_TAKE_OVER] = 409, [WRONG_CRC] = 400,       [PAGE_BEYOND] = 409,   [CHUNK_TWICE] = 409,
    [CHUNK_SKIPPED] = 409,   [NEVER_COMMITTED] = 200, [LATER_VERSION] = 400,
};

struct peer {
    struct world *world;
    uint32_t statuses[FLAWS];
    struct batch batch;
};

static struct replica_message request_with(enum flaw flaw, const struct relation *relation)
{
    const struct site_sending *out = &relation->site->state.out;
    return (struct replica_message){
        .op = flaw == EARLY_COMMIT      ? REPLICA_OP_COMMIT
              : flaw == WRONG_TAKE_OVER ? REPLICA_OP_TAKE_OVER
                                        : REPLICA_OP_CHANGES,
        .vm = {'d', flaw == OTHER_VM ? 'c' : 'b'},
        .version = flaw == LATER_VERSION ? REPLICA_VERSION + 1 : 0,
        .site = flaw == OTHER_SITE ? 2 : 0,
        .life = flaw == EARLIER_LIFE      ? 0
                : flaw == WRONG_TAKE_OVER ? 2
                                          : 1,
        .disks = relation->digest + (flaw == OTHER_SIZE),
        .base = flaw == OLDER_BASE ? out->base - 8 : out->base,
        .transfer = flaw == OLDER_TRANSFER ? out->transfer - 8 : out->transfer + 100 + flaw,
        .position = relation->pages + (flaw == IN_THE_MIDDLE),
        .cut = 1000,
    };
}

/* Sends two chunks with the given flaw. If applied, they would zero the first record of the
 * ledger. */
RT_BLOCKS static void send_chunks(struct replica_line *line, struct batch *batch, enum flaw flaw,
                                  uint64_t pages)
{
    const struct rt_page zeroes = {0};
    uint64_t second = flaw == CHUNK_TWICE ? pages : pages + 1 + (flaw == CHUNK_SKIPPED);
    batch_clear(line->rt, batch);
    batch_add(line->rt, batch, pages / 2, zeroes, rt_page_crc32c(line->rt, zeroes));
    RT_ASSERT(line->rt, replica_line_write_chunk(line, batch, pages, pages + 1) == RT_OK);
    batch->crcs[0] ^= flaw == WRONG_CRC;
    batch->numbers[0] = flaw == PAGE_BEYOND ? pages : pages / 2;
    RT_ASSERT(line->rt, replica_line_write_chunk(line, batch, second, second + 1) == RT_OK);
    RT_ASSERT(line->rt, replica_line_end_chunks(line) == RT_OK);
}

/* Sends one request for each flaw, and stores the status of each answer. */
static void send_all(struct rt *rt, void *context)
{
    struct peer *peer = context;
    const struct relation *relation =
        relation_find(world_service(&peer->world->nodes[OFFICE], &node_service_replica), "db");
    for (enum flaw flaw = 0; flaw < FLAWS; flaw++) {
        struct replica_message request = request_with(flaw, relation), answer = {0};
        struct rt_stream *stream = NULL;
        RT_ASSERT(rt, rt_connect(rt, relation->vm->sites[1].addresses[0], RT_FOREVER, &stream) ==
                          RT_OK);
        struct replica_line *line = replica_line_new(rt, stream, "branch");
        RT_ASSERT(rt, replica_line_write(line, &request, NULL) == RT_OK);
        while (replica_line_read(line, &answer) == RT_OK &&
               answer.status == REPLICA_HTTP_CONTINUE) {
            send_chunks(line, &peer->batch, flaw, relation->pages);
        }
        peer->statuses[flaw] = answer.status;
        replica_line_free(line);
    }
}

static void start_peer(void *context)
{
    struct peer *peer = context;
    cr_assert(spawn_detached(&peer->world->nodes[OFFICE].side->rt, "peer", send_all, peer));
}

Test(refusals, flawed_changes_are_never_applied)
{
    struct scenario_run run;
    scenario_run_make(&run, "refusals", scenario, "");
    struct peer peer = {.world = run_world(run.run)};
    struct sim *sim = peer.world->sim;
    sim_event_arm(sim, sim_event_new(sim, peer.world->nodes[OFFICE].origin, start_peer, &peer),
                  65 * SIM_S);
    scenario_run_go(&run, "refusals");
    for (enum flaw flaw = 0; flaw < FLAWS; flaw++) {
        cr_expect_eq(peer.statuses[flaw], expected[flaw], "flaw %d: %u", flaw, peer.statuses[flaw]);
    }
    scenario_run_verdicts(&run, "refusals", "ppp");
    scenario_run_close(&run);
}

Test(refusals, no_changed_bit_gives_a_head_another_meaning)
{
    const struct replica_message sent = {.op = REPLICA_OP_COMMIT,
                                         .vm = "db",
                                         .life = 3,
                                         .base = 40,
                                         .position = UINT64_MAX,
                                         .cut = 48};
    char text[REPLICA_HEAD_BYTES], original[REPLICA_HEAD_BYTES];
    uint32_t length = replica_message_print(&sent, "branch", original);
    for (uint32_t bit = 0; bit < 8 * length; bit++) {
        struct replica_message read;
        replica_message_print(&sent, "branch", text);
        text[bit / 8] = (char)(text[bit / 8] ^ 1 << bit % 8);
        if (replica_message_parse(text, length, &read)) {
            replica_message_print(&read, "branch", text);
            cr_expect_str_eq(text, original, "bit %u", bit);
        }
    }
}

Test(refusals, the_largest_state_fits_its_record)
{
    uint8_t bytes[SPOOL_STATE_BYTES];
    struct site_state state = {.in.point_count = SITE_POINTS_MAX}, read;
    state.in.points[SITE_POINTS_MAX - 1].undo.pages = 7;
    site_state_encode(&state, bytes);
    cr_assert(site_state_decode(bytes, &read));
    cr_expect_eq(read.in.points[SITE_POINTS_MAX - 1].undo.pages, 7);
}

/* Two of the files have no version number: one from release 0.3.0, and one with the field that
 * was added next. */
Test(refusals, states_of_earlier_versions_open_whole)
{
    static const struct {
        const char *path;
        uint32_t left_out;
    } files[] = {{"tests/data/released/0.3.0/replica-state.bin", 0},
                 {"tests/cluster/replica/unnumbered-state.bin", 0x1235},
                 {"tests/cluster/replica/state-1.bin", 0x1235}};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        uint8_t bytes[SPOOL_STATE_BYTES], again[SPOOL_STATE_BYTES];
        struct site_state state;
        FILE *file = fopen(files[i].path, "rb");
        cr_assert(file != NULL && fread(bytes, sizeof bytes, 1, file) == 1, "%s", files[i].path);
        cr_assert(fclose(file) == 0);
        cr_assert(site_state_decode(bytes, &state), "%s", files[i].path);
        cr_expect(state.role == SITE_FAILED_OVER && state.life.number == 2 && state.can_cancel);
        cr_expect(state.out.base == 37 && state.out.missed == 3);
        cr_expect(state.in.point_count == 2 && state.in.points[1].undo.pages == 9);
        cr_expect_eq(state.out.left_out, files[i].left_out);
        site_state_encode(&state, again);
        size_t old_end = sizeof bytes - 1;
        while (bytes[old_end - 1] == 0) {
            old_end--;
        }
        cr_expect(memcmp(bytes, again, old_end) == 0 && again[sizeof again - 1] == 4);
        cr_expect_eq(state.life_before.number, 1, "a cancel returns to the life before");
        again[sizeof again - 1]++;
        cr_expect_not(site_state_decode(again, &state), "a later version is refused");
    }
}

/* Release a19df0ce wrote the file. It is the state of a primary with `life.number` 3 that the
 * third site has superseded. */
Test(refusals, a_state_of_version_2_keeps_its_rival)
{
    uint8_t bytes[SPOOL_STATE_BYTES];
    struct site_state state;
    FILE *file = fopen("tests/cluster/replica/state-2.bin", "rb");
    cr_assert(file != NULL && fread(bytes, sizeof bytes, 1, file) == 1);
    cr_assert(fclose(file) == 0);
    cr_assert(site_state_decode(bytes, &state));
    cr_expect(state.role == SITE_SUPERSEDED && state.life.number == 3 && state.out.resync_ordered);
    cr_expect(state.claims[0] == 0 && state.claims[1] == 0);
    cr_expect(replica_life_is_later(replica_claim_unpack(state.claims[2]).life, state.life));
}

/* Release 31c8c794 wrote the file. */
Test(refusals, a_state_of_version_3_holds_a_cut_of_its_sender)
{
    uint8_t bytes[SPOOL_STATE_BYTES];
    struct site_state state;
    FILE *file = fopen("tests/cluster/replica/state-3.bin", "rb");
    cr_assert(file != NULL && fread(bytes, sizeof bytes, 1, file) == 1);
    cr_assert(fclose(file) == 0);
    cr_assert(site_state_decode(bytes, &state));
    cr_expect(state.life.number == 3 && state.life.site == 1 && state.start.answer_by == 77);
    cr_expect(state.in.latest.id == 37 && state.in.merged == 37 && !state.in.is_own);
}

/* Release a19df0ce produced both HTTP heads. */
Test(refusals, heads_of_version_1_keep_their_meaning)
{
    static const char *const heads[] = {
        "POST /replica/db/open HTTP/1.1\r\nHost: branch\r\nContent-Length: 0\r\nReplica-Life: 1\r\n"
        "Replica-Disks: 77\r\nReplica-Checksum: 991226992\r\n\r\n",
        "HTTP/1.1 409 the VM has been failed over\r\nContent-Length: 0\r\nReplica-Site: 1\r\n"
        "Replica-Life: 2\r\nReplica-Base: 4\r\nReplica-Role: 2\r\nReplica-Running: 1\r\n"
        "Replica-Checksum: 1934438589\r\n\r\n"};
    static const struct site primary = {.state.life.number = 1};
    for (size_t i = 0; i < 2; i++) {
        struct replica_message read;
        char again[REPLICA_HEAD_BYTES];
        cr_assert(replica_message_parse(heads[i], (uint32_t)strlen(heads[i]), &read));
        replica_message_print(&read, "branch", again);
        cr_expect_str_eq(again, heads[i]);
        cr_expect_eq(replica_life_is_later(site_life_of(&primary, &read), primary.state.life),
                     i == 1);
    }
}

Test(refusals, lives_keep_their_order_in_a_claim)
{
    static const struct replica_life lives[] = {{0, 1, 0}, {0, 2, 1}, {0, 1000000, 0}, {1, 2, 1},
                                                {1, 2, 2}, {1, 3, 0}, {65535, 2, 0}};
    const size_t count = sizeof lives / sizeof *lives;
    for (size_t i = 0; i < count * count; i++) {
        struct replica_claim claim = replica_claim_unpack(
            replica_claim_pack((struct replica_claim){16777215, lives[i / count], true}));
        cr_expect(claim.serial == 16777215 && claim.is_pending);
        cr_expect_eq(replica_life_is_later(claim.life, lives[i % count]), i / count > i % count);
    }
}
