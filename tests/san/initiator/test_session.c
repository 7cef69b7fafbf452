/* A session with our own target: every key that changes behaviour, discovery, CHAP, task management, and what is left afterwards. */
#include <criterion/criterion.h>

#include "tests/san/initiator/outside.h"
#include "tests/san/initiator/user.h"

#include <stdio.h>
#include <string.h>

#define BLOCKS_MAX 4096u

/* ---- what is written comes back, under every agreement ---------------------------------------------------------------------------------- */

static void write_and_read(struct client *client, struct iscsi_session *session)
{
    static const struct {
        uint32_t lba, blocks;
    } places[] = {{0, 1}, {8, 8}, {3, 16}, {100, 127}, {1000, 128}, {2048, 2048}, {4096, 4096}};
    uint8_t *out = rt_alloc(client->rt, BLOCKS_MAX * 512);
    uint8_t *in = rt_alloc(client->rt, BLOCKS_MAX * 512);
    for (uint32_t i = 0; i < sizeof places / sizeof *places; i++) {
        uint32_t length = places[i].blocks * 512;
        user_fill(out, length, i + 1);
        CHECK(client, user_write(client, session, places[i].lba, places[i].blocks, out) == RT_OK);
        CHECK(client, user_read(client, session, places[i].lba, places[i].blocks, in) == RT_OK);
        CHECK(client, memcmp(in, out, length) == 0);
    }
    rt_free(client->rt, out);
    rt_free(client->rt, in);
}

/* A CDB of 32 bytes goes on in an additional header segment. The unit does not know this one, and the next PDU is found. */
static void send_long_cdb(struct client *client, struct iscsi_session *session)
{
    struct iscsi_command command = {.cdb = {0x7f, [7] = 24}, .cdb_length = 32};
    CHECK(client, iscsi_run(client->rt, session, &command, user_in(client, 5)) == RT_OK);
    CHECK(client, command.status == SCSI_CHECK_CONDITION && command.sense_length >= 14);
    CHECK(client, get_be16(command.sense + 12) == SCSI_ASC_INVALID_OPERATION_CODE);
}

struct agreement {
    bool header_digest, data_digest, solicited_only;
    uint8_t level;
    uint32_t portals;
};

static void agrees(struct client *client)
{
    const struct agreement *wanted = client->rig->data;
    struct iscsi_session_options options = user_options(client, wanted->portals);
    options.header_digest = wanted->header_digest;
    options.data_digest = wanted->data_digest;
    options.solicited_only = wanted->solicited_only;
    options.error_recovery_level = wanted->level;
    struct iscsi_session *session = user_open(client, &options);
    if (session != NULL) {
        send_long_cdb(client, session);
        write_and_read(client, session);
        CHECK(client, iscsi_session_state(client->rt, session) == ISCSI_LOGGED_IN);
        user_close(client, session);
    }
}

Test(session, keeps_what_is_written_under_every_agreement)
{
    for (uint32_t i = 0; i < 16; i++) {
        struct agreement wanted = {.header_digest = (i & 1) != 0,
                                   .data_digest = (i & 2) != 0,
                                   .solicited_only = (i & 4) != 0,
                                   .level = (uint8_t)(i % 3),
                                   .portals = 1};
        struct rig rig = {.data = &wanted};
        rig_run(&(struct rig_options){.bodies = {agrees},
                                      .target = {.error_recovery_level = 2},
                                      .disk_ns = i < 8 ? 0 : 100000},
                &rig);
        cr_expect_str_eq(rig.log, "", "agreement %u: %s", i, rig.log);
    }
}

/* The same object files, over the kernel's sockets. */
Test(session, keeps_what_is_written_outside_of_the_simulator)
{
    for (uint32_t i = 0; i < 4; i++) {
        struct agreement wanted = {.header_digest = (i & 1) != 0,
                                   .data_digest = (i & 2) != 0,
                                   .solicited_only = i == 1,
                                   .level = (uint8_t)(i % 3),
                                   .portals = 1 + i / 2};
        struct rig rig = {.data = &wanted};
        rig_play_outside(&(struct rig_options){.bodies = {agrees},
                                               .one_group = true,
                                               .target = {.error_recovery_level = 2}},
                         &rig);
        cr_expect(rig.checks > 0 && rig.failed[0] == 0, "agreement %u: %s\n%s", i, rig.failed,
                  rig.log);
    }
}

/* ---- discovery ----------------------------------------------------------------------------------------------------------------------------- */

static void discovers(struct client *client)
{
    struct iscsi_session_options options = user_options(client, 1);
    struct iscsi_session *session = NULL;
    struct iscsi_found found[4];
    const char *why = "";
    uint32_t count = 0;
    options.target_name = NULL;
    CHECK(client, iscsi_session_open(client->rt, &options, &session, &why) == RT_OK);
    CHECK(client,
          iscsi_discover(client->rt, session, found, 4, &count, user_in(client, 5)) == RT_OK);
    CHECK(client, count == 2);
    for (uint32_t i = 0; i < 2; i++) {
        CHECK(client, strcmp(found[i].name, RIG_TARGET) == 0 && found[i].group == i + 1);
        CHECK(client, found[i].portal.ip4 == client->rig->portals[i].ip4);
        CHECK(client, found[i].portal.port == ISCSI_PORT);
    }
    CHECK(client,
          iscsi_discover(client->rt, session, found, 1, &count, user_in(client, 5)) == RT_OK);
    CHECK(client, count == 2); /* more than there was room for */
    struct iscsi_command ready = {.cdb_length = 6};
    CHECK(client, iscsi_run(client->rt, session, &ready, user_in(client, 5)) == RT_INVALID);
    user_close(client, session);
}

Test(session, discovers_targets_and_their_portals)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {discovers}}, &rig);
}

/* ---- proofs: 12.1.3 ---------------------------------------------------------------------------------------------------------------------------- */

struct proof {
    struct iscsi_secret chap, target;
    enum rt_error err;
    const char *why;
};

static void proves(struct client *client)
{
    static const struct proof proofs[] = {
        {{"user", "secret-of-user"}, {NULL, NULL}, RT_OK, ""},
        {{"user", "secret-of-user"}, {"array", "secret-of-array"}, RT_OK, ""},
        {{"user", "another secret"}, {NULL, NULL}, RT_DENIED, "proof"},
        {{"nobody", "secret-of-user"}, {NULL, NULL}, RT_DENIED, "proof"},
        {{"user", "secret-of-user"}, {"array", "another secret"}, RT_DENIED, "the target does not"},
        {{"user", "secret-of-user"},
         {"other", "secret-of-array"},
         RT_DENIED,
         "the target does not"},
        {{NULL, NULL}, {NULL, NULL}, RT_DENIED, "proof"},
        {{"user", "short"}, {NULL, NULL}, RT_INVALID, "options"},
        {{NULL, NULL}, {"array", "secret-of-array"}, RT_INVALID, "options"},
    };
    for (uint32_t i = 0; i < sizeof proofs / sizeof *proofs; i++) {
        struct iscsi_session_options options = user_options(client, 1);
        struct iscsi_session *session = NULL;
        const char *why = "";
        options.chap = proofs[i].chap;
        options.target = proofs[i].target;
        enum rt_error err = iscsi_session_open(client->rt, &options, &session, &why);
        if (!CHECK(client, err == proofs[i].err) ||
            !CHECK(client, err == RT_OK || strstr(why, proofs[i].why) != NULL)) {
            fprintf(stderr, "proof %u: error %d, %s\n", i, (int)err, why);
        }
        if (err == RT_OK) {
            user_close(client, session);
        }
    }
}

Test(session, proves_who_it_is_and_asks_the_same)
{
    static const struct iscsi_secret users[] = {{"user", "secret-of-user"}};
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {proves},
                                  .target = {.initiators = users,
                                             .initiator_count = 1,
                                             .own = {"array", "secret-of-array"}}},
            &rig);
}

/* ---- what cannot be opened --------------------------------------------------------------------------------------------------------------------- */

static void cannot_open(struct client *client)
{
    struct iscsi_session_options options = user_options(client, 1);
    struct rt_address nowhere[] = {{client->rig->portal.ip4, 999}, client->rig->portal};
    struct iscsi_session *session = NULL;
    const char *why = "";
    options.portals = nowhere;
    CHECK(client, iscsi_session_open(client->rt, &options, &session, &why) == RT_REFUSED);
    CHECK(client, strstr(why, "reached") != NULL);
    options.portals = client->rig->portals;
    options.target_name = "iqn.2026-01.example.orrery:other";
    CHECK(client, iscsi_session_open(client->rt, &options, &session, &why) == RT_REFUSED);
    CHECK(client, strstr(why, "no target of that name") != NULL);
    /* One portal of two is enough. */
    options = user_options(client, 2);
    options.portals = nowhere;
    session = user_open(client, &options);
    if (session != NULL) {
        write_and_read(client, session);
        user_close(client, session);
    }
}

Test(session, says_why_it_does_not_open)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {cannot_open}}, &rig);
}

/* ---- several connections ------------------------------------------------------------------------------------------------------------------------ */

struct reader {
    struct client *client;
    struct iscsi_session *session;
    uint32_t first;
};

static void reads(struct rt *rt, void *context)
{
    const struct reader *reader = context;
    uint8_t bytes[4096], out[4096];
    (void)rt;
    for (uint32_t i = 0; i < 40; i++) {
        uint32_t lba = (reader->first + i * 16) * 8;
        user_fill(out, sizeof out, lba);
        CHECK(reader->client, user_write(reader->client, reader->session, lba, 8, out) == RT_OK);
        CHECK(reader->client, user_read(reader->client, reader->session, lba, 8, bytes) == RT_OK);
        CHECK(reader->client, memcmp(bytes, out, sizeof out) == 0);
    }
}

/* More tasks than the window has room for, on two connections. */
static void shares_connections(struct client *client)
{
    struct iscsi_session_options options = user_options(client, 2);
    struct iscsi_session *session = user_open(client, &options);
    struct reader readers[16];
    struct rt_task *tasks[16];
    for (uint32_t i = 0; i < 16 && session != NULL; i++) {
        readers[i] = (struct reader){client, session, i};
        CHECK(client, rt_spawn(client->rt, "reader", reads, &readers[i], &tasks[i]) == RT_OK);
    }
    for (uint32_t i = 0; i < 16 && session != NULL; i++) {
        CHECK(client, rt_join(client->rt, tasks[i], user_in(client, 100)) == RT_OK);
    }
    if (session != NULL) {
        user_close(client, session);
    }
}

Test(session, numbers_commands_over_all_its_connections)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {shares_connections},
                                  .one_group = true,
                                  .target = {.session_commands_max = 4},
                                  .disk_ns = 100000},
            &rig);
    cr_expect_str_eq(rig.log, "");
}

/* ---- a stream without room ---- */

static const struct rt_stream_table *real_streams;

static uint64_t has_no_room(struct rt *rt, struct rt_stream *stream)
{
    (void)rt, (void)stream;
    return 0;
}

static enum rt_error write_late(struct rt *rt, struct rt_stream *stream,
                                const struct rt_slice *slices, uint32_t count, rt_time deadline)
{
    enum rt_error err = rt_sleep_until(rt, rt_now(rt) + 3 * RIG_S);
    return err != RT_OK ? err : real_streams->write(rt, stream, slices, count, deadline);
}

static void finds_no_room(struct client *client)
{
    struct iscsi_session_options options = user_options(client, 1);
    struct iscsi_session *session = user_open(client, &options);
    if (session == NULL) {
        return;
    }
    real_streams = client->rt->streams;
    struct rt_stream_table full = *real_streams;
    full.writable = has_no_room;
    full.write = write_late;
    client->rt->streams = &full;
    struct iscsi_command command = {.cdb = {SCSI_TEST_UNIT_READY}, .cdb_length = 6};
    rt_time deadline = user_in(client, 1);
    CHECK(client, iscsi_run(client->rt, session, &command, deadline) == RT_TIMED_OUT);
    CHECK(client, rt_now(client->rt) < deadline + RIG_S);
    client->rt->streams = real_streams;
    CHECK(client, iscsi_run(client->rt, session, &command, user_in(client, 5)) == RT_OK);
    CHECK(client, iscsi_session_logins(session) == 1);
    user_close(client, session);
}

Test(session, keeps_a_deadline_while_its_stream_has_no_room)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {finds_no_room}}, &rig);
}
