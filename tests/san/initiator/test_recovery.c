/* What breaks: connections that are reset, links that are cut, frames that are lost or damaged, at any instant. Each write carries a number of its
 * own, and the disk's side watches: none takes effect twice, and none after a later one to the same block. */
#include <criterion/criterion.h>

#include "tests/lib/dice.h"
#include "tests/san/initiator/user.h"

#include <stdio.h>
#include <string.h>

#define WRITES  16u /* of each writer */
#define WRITERS 4u
#define PLACES  3u /* of each writer: few, so that its writes overtake each other if they can */
#define BLOCKS  40u

struct history {
    uint8_t level;
    bool solicited_only, digests;
    uint32_t portals, writes;             /* of each writer; 0: WRITES */
    uint32_t taken[WRITERS * WRITES + 1]; /* by number: how often it took effect */
    uint64_t last[WRITERS * PLACES];      /* the last one there */
    bool twice, late;
    uint32_t unknown; /* commands whose outcome the initiator did not know */
    uint32_t writers_left;
    rt_time took_ns;
};

static void wrote(struct rig *rig, uint64_t sector, uint64_t number)
{
    struct history *history = rig->data;
    if (sector % BLOCKS != 0 || number == 0 || number > WRITERS * WRITES) {
        return;
    }
    history->twice |= history->taken[number]++ > 0;
    history->late |= history->last[sector / BLOCKS] > number;
    history->last[sector / BLOCKS] = number;
}

/* Once more where it was told of a unit attention: then it has done nothing. */
static enum rt_error write_block(struct client *client, struct iscsi_session *session,
                                 uint32_t place, const void *bytes)
{
    enum rt_error err = user_write(client, session, place, BLOCKS, bytes);
    return err == RT_MEDIUM ? user_write(client, session, place, BLOCKS, bytes) : err;
}

static void read_back(struct client *client, struct iscsi_session *session, uint32_t place,
                      const void *bytes)
{
    uint8_t in[BLOCKS * 512];
    enum rt_error err = RT_MEDIUM;
    for (uint32_t i = 0; i < 8 && err != RT_OK; i++) {
        err = user_read(client, session, place, BLOCKS, in);
    }
    CHECK(client, err == RT_OK && memcmp(in, bytes, sizeof in) == 0);
}

struct writer {
    struct client *client;
    struct iscsi_session *session;
    uint32_t number;
};

static void writes_on(struct rt *rt, void *context)
{
    const struct writer *writer = context;
    struct client *client = writer->client;
    struct history *history = client->rig->data;
    uint8_t bytes[BLOCKS * 512];
    (void)rt;
    uint32_t writes = history->writes != 0 ? history->writes : WRITES;
    for (uint32_t i = 1; i <= writes; i++) {
        uint32_t n = writer->number * WRITES + i;
        uint32_t place = (writer->number * PLACES + i % PLACES) * BLOCKS;
        user_fill(bytes, sizeof bytes, n);
        put_be64(bytes, n);
        enum rt_error err = write_block(client, writer->session, place, bytes);
        CHECK(client, err == RT_OK || err == RT_RESET);
        if (err == RT_OK) {
            CHECK(client, history->taken[n] == 1);
            read_back(client, writer->session, place, bytes);
        }
        history->unknown += err != RT_OK;
    }
    history->writers_left--;
}

static void many_write(struct client *client)
{
    struct history *history = client->rig->data;
    struct writer writers[WRITERS];
    struct rt_task *tasks[WRITERS];
    struct iscsi_session_options options = user_options(client, history->portals);
    options.error_recovery_level = history->level;
    options.solicited_only = history->solicited_only;
    options.header_digest = options.data_digest = history->digests;
    options.ping_interval_ns = options.ping_timeout_ns = RIG_S;
    struct iscsi_session *session = user_open(client, &options);
    rt_time began = rt_now(client->rt);
    for (uint32_t i = 0; i < WRITERS && session != NULL; i++) {
        writers[i] = (struct writer){client, session, i};
        history->writers_left++;
        CHECK(client, rt_spawn(client->rt, "writer", writes_on, &writers[i], &tasks[i]) == RT_OK);
    }
    for (uint32_t i = 0; i < WRITERS && session != NULL; i++) {
        CHECK(client, rt_join(client->rt, tasks[i], user_in(client, 200)) == RT_OK);
    }
    CHECK(client, history->writers_left == 0);
    if (session != NULL) {
        history->took_ns = rt_now(client->rt) - began;
        user_close(client, session);
    }
}

static void play(struct history *history, const char *timeline)
{
    struct rig rig = {.data = history};
    rig_run(&(struct rig_options){.bodies = {many_write},
                                  .target = {.error_recovery_level = 2},
                                  .disk_ns = 50000,
                                  .timeline = timeline,
                                  .wrote = wrote},
            &rig);
    cr_assert(rig.failed[0] == 0, "%s", timeline);
    cr_assert(!history->twice, "carried out twice: %s", timeline);
    cr_assert(!history->late, "carried out late: %s", timeline);
}

/* The same fault at one instant after the other, from the login to the end. Returns in how many runs an outcome was unknown. */
static uint32_t sweep(const struct history *as, const char *fault)
{
    uint32_t unknown = 0, runs = 0;
    for (uint32_t us = 400, last = 0; !last; us += 587, runs++) {
        struct history history = *as;
        char item[256];
        snprintf(item, sizeof item, "  - {at: %uus, fault: {%s}}\n", 1100000 + us, fault);
        play(&history, item);
        unknown += history.unknown > 0;
        last = us * INT64_C(1000) > history.took_ns;
    }
    cr_expect(runs > 20, "%u instants", runs);
    return unknown;
}

static const char reset[] = "connection: {from: host, to: array, port: 3260}, tcp-reset: true";

Test(recovery, from_a_reset_at_any_instant)
{
    for (uint8_t level = 0; level < 3; level++) {
        uint32_t unknown = sweep(&(struct history){.level = level, .portals = 1}, reset);
        /* Level 2 goes on where it was; below it a write that was under way may have happened or not. */
        cr_expect(level == 2 ? unknown == 0 : unknown > 0, "level %u: %u", level, unknown);
    }
}

/* Longer than the pings have patience, so the connection is given up; TCP alone would still wait. */
static const char cut[] = "link: host/san, down: true, for: 5s";

Test(recovery, from_a_link_that_is_cut_at_any_instant)
{
    for (uint8_t level = 0; level < 3; level += 2) {
        for (uint32_t portals = 1; portals <= 2; portals++) {
            uint32_t unknown = sweep(&(struct history){.level = level, .portals = portals}, cut);
            cr_expect(level == 2 ? unknown == 0 : unknown > 0, "level %u, %u portals: %u", level,
                      portals, unknown);
        }
    }
}

/* ---- frames ------------------------------------------------------------------------------------------------------------------------------------ */

/* The frames of a link, one after the other, from the end of the login on; there are fewer than the last. */
static uint32_t strike_each(const struct history *as, const char *fault)
{
    uint32_t unknown = 0;
    for (uint32_t nth = 20; nth < 300; nth += dice_seeds(5, 1)) {
        struct history history = *as;
        char item[256];
        history.writes = 2;
        snprintf(item, sizeof item, "  - {at: 1s, fault: {link: host/san, %s, nth: %u}}\n", fault,
                 nth);
        play(&history, item);
        unknown += history.unknown > 0;
    }
    return unknown;
}

Test(recovery, from_any_frame_that_is_lost)
{
    cr_expect(strike_each(&(struct history){.portals = 1}, "loss: 100%") == 0);
}

/* A byte is another, and only the digests know. */
Test(recovery, from_any_frame_that_is_damaged)
{
    for (uint8_t level = 0; level < 3; level++) {
        uint32_t unknown =
            strike_each(&(struct history){.level = level, .digests = true, .portals = 1},
                        "corrupt-repaired: 100%");
        cr_expect(level == 2 ? unknown == 0 : unknown > 0, "level %u: %u", level, unknown);
    }
}
