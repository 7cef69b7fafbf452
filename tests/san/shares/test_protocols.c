/* Tests the guarantees of smb_server.h, nfs_server.h and share_client.h by running our clients
 * against our servers. */
#include "sim/basics.h"
#include "tests/lib/dice.h"
#include "tests/lib/shares/meddler.h"
#include "tests/lib/shares/rig.h"
#include "tests/lib/shares/user.h"

#include <criterion/criterion.h>

#define SLOW_MS 1500

static const struct rt_disk_request one_write = {.op = RT_DISK_WRITE, .sectors = 1};

/* One of two nodes that compete for the same file of the same VM. */
struct party {
    struct rig_client user;
    struct share_client *client;
    struct share_handle file;
};
struct pair {
    enum rig_protocol protocol;
    void (*story)(struct rig *rig, struct party *old, struct party *next);
};

/* Writes the file's first sector with the byte `fill`. */
static enum rt_error put(struct party *party, uint8_t fill, int64_t patience_ms)
{
    return user_run(party->client, &party->file, one_write, fill,
                    USER_WAIT(party->client, patience_ms));
}

/* Waits until any slow write has finished, and checks the file's first byte on the server. */
static void expect_content(struct rig *rig, uint8_t fill)
{
    cr_assert_eq(rt_sleep_until(rig->rt, rt_now(rig->rt) + RIG_MS * 2 * SLOW_MS), RT_OK);
    cr_assert_eq(rig_find(rig, "disk")->content[0], fill);
}

/* Starts a write that times out on the client but is still in progress on the server. */
static void start_slow_write(struct rig *rig, struct party *party)
{
    rig->next_write_ns = SLOW_MS * RIG_MS;
    cr_assert_eq(put(party, 1, 10), RT_TIMED_OUT);
    cr_assert_not(share_client_is_settled(party->client));
}

static enum rt_error resume(struct party *party)
{
    cr_assert_eq(user_connect(party->client), RT_OK);
    return party->client->kind->resume(party->client, &party->file, USER_WAIT(party->client, 9000));
}

/* Creates two clients, opens the file on the first, and runs the pair's test function. */
static void tell_story(struct rig *rig)
{
    const struct pair *pair = rig->context;
    struct party parties[2];
    for (uint32_t i = 0; i < 2; i++) {
        rig_client_init(rig, &parties[i].user, pair->protocol, i == 0 ? "old" : "next");
        parties[i].client = parties[i].user.client;
        parties[i].file = (struct share_handle){.path = "disk",
                                                .writes = true,
                                                .creates = true,
                                                .instance = 7,
                                                .version = {5 + i},
                                                .incarnation = 1};
    }
    cr_assert_eq(user_open(parties[0].client, &parties[0].file), RT_OK);
    pair->story(rig, &parties[0], &parties[1]);
    share_client_free(parties[0].client);
    share_client_free(parties[1].client);
}

static void play(struct pair pair, bool is_continuous)
{
    rig_play(&(struct rig){.body = tell_story, .is_continuous = is_continuous, .context = &pair});
}

/* ---- both protocols ---- */

static void exercise(struct rig *rig, struct party *old, struct party *next)
{
    (void)rig, (void)old;
    const char *failed = user_exercise(next->client);
    cr_assert_null(failed, "%s fails", failed);
}

/* Checks that a write which timed out cannot overwrite a later write, even across a reconnection
 * (K1, K2). */
static void write_twice(struct rig *rig, struct party *old, struct party *next)
{
    (void)next;
    start_slow_write(rig, old);
    cr_assert_eq(put(old, 2, 9000), RT_OK);
    expect_content(rig, 2);
    start_slow_write(rig, old);
    share_line_end(rig->rt, &old->client->line);
    cr_assert_eq(resume(old), RT_OK);
    cr_assert_eq(put(old, 3, 9000), RT_OK);
    expect_content(rig, 3);
}

/* Restarts the server after an unflushed write, and checks that flushed data survives and that
 * the client notices the loss. */
static void lose_power(struct rig *rig, struct party *old, struct party *next)
{
    const struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    const uint64_t losses = old->client->losses;
    (void)next;
    cr_assert_eq(put(old, 1, 100), RT_OK);
    cr_assert_eq(user_run(old->client, &old->file, flush, 0, USER_WAIT(old->client, 100)), RT_OK);
    cr_assert_eq(put(old, 2, 100), RT_OK);
    rig_restart(rig);
    expect_content(rig, old->file.writes_through ? 2 : 1);
    cr_assert_eq(resume(old), old->client->kind->bar || rig->is_continuous ? RT_OK : RT_CLOSED);
    cr_assert_gt(old->client->losses, losses);
}

/* Checks that a path cannot escape from the share. */
static void climb(struct rig *rig, struct party *old, struct party *next)
{
    static const char *const paths[] = {"a/../disk", "a/./disk", "a//disk", "a/..\\disk"};
    (void)old;
    for (size_t i = 0; i < (next->client->kind->bar != NULL ? 0 : 4); i++) {
        next->file.path = paths[i];
        cr_assert_eq(user_open(next->client, &next->file), RT_INVALID, "%s", paths[i]);
    }
    next->file.path = "../../disk"; /* on NFS, the parent of the root is the root */
    if (user_open(next->client, &next->file) == RT_OK) {
        cr_assert_eq(put(next, 4, 100), RT_OK);
        expect_content(rig, 4);
    }
}

Test(protocols, keep_their_common_promises)
{
    void (*const stories[])(struct rig *, struct party *, struct party *) = {exercise, write_twice,
                                                                             lose_power, climb};
    for (size_t i = 0; i < sizeof stories / sizeof *stories; i++) {
        play((struct pair){RIG_SMB, stories[i]}, false);
        play((struct pair){RIG_SMB, stories[i]}, true);
        play((struct pair){RIG_NFS, stories[i]}, false);
    }
}

/* ---- fences ---- */

/* Checks that an open with a later version takes the file over and fences the old writer, even
 * across a server restart (B1 to B3). */
static void take_over(struct rig *rig, struct party *old, struct party *next)
{
    start_slow_write(rig, old);
    cr_assert_eq(user_open(next->client, &next->file), RT_OK);
    cr_assert_eq(put(next, 2, 9000), RT_OK);
    cr_assert_eq(put(old, 3, 9000), RT_CLOSED);
    expect_content(rig, 2);
    cr_assert_eq(user_open(old->client, &old->file), RT_REFUSED);
    rig_restart(rig);
    cr_assert_eq(resume(old), RT_CLOSED);
    cr_assert_eq(user_open(old->client, &old->file), RT_REFUSED);
    cr_assert_eq(resume(next), RT_OK);
}

/* Checks that a disconnected writer's handle blocks another instance until it expires after 180
 * s. */
static void wait_for_expiry(struct rig *rig, struct party *old, struct party *next)
{
    next->file.instance = 8;
    cr_assert_eq(user_open(next->client, &next->file), RT_WRONG_STATE);
    share_line_end(rig->rt, &old->client->line);
    cr_assert_eq(rt_sleep_until(rig->rt, rt_now(rig->rt) + 179 * RT_S), RT_OK);
    cr_assert_eq(user_open(next->client, &next->file), RT_WRONG_STATE);
    cr_assert_eq(rt_sleep_until(rig->rt, rt_now(rig->rt) + 2 * RT_S), RT_OK);
    cr_assert_eq(user_open(next->client, &next->file), RT_OK);
    cr_assert_eq(resume(old), RT_CLOSED);
}

Test(protocols, an_smb_file_has_one_writer)
{
    play((struct pair){RIG_SMB, take_over}, true);
    play((struct pair){RIG_SMB, wait_for_expiry}, true);
}

/* Checks that a barred incarnation of a client cannot write, even after a server restart, and
 * that the next incarnation can (N2). */
static void bar(struct rig *rig, struct party *old, struct party *next)
{
    start_slow_write(rig, old);
    cr_assert_eq(user_open(next->client, &next->file), RT_OK);
    cr_assert_eq(next->client->kind->bar(next->client, "old", 1, USER_WAIT(next->client, 9000)),
                 RT_OK);
    cr_assert_eq(put(next, 2, 9000), RT_OK);
    cr_assert_eq(put(old, 3, 9000), RT_DENIED);
    expect_content(rig, 2);
    rig_restart(rig);
    cr_assert_eq(resume(old), RT_OK);
    cr_assert_eq(put(old, 3, 9000), RT_DENIED);
    old->file.incarnation = 2;
    cr_assert_eq(put(old, 3, 9000), RT_OK);
}

Test(protocols, a_barred_nfs_client_changes_nothing)
{
    play((struct pair){RIG_NFS, bar}, false);
}

/* ---- bad messages ---- */

Test(protocols, bad_messages_end_only_their_connection)
{
    uint32_t changed[6] = {0};
    for (uint64_t seed = 0; seed < dice_seeds(300, 30000); seed++) {
        uint64_t state = seed;
        uint8_t input[300] = {(uint8_t)(seed % 252)};
        for (size_t i = 1; i < sizeof input; i++) {
            input[i] = (uint8_t)dice_roll(&state, 256);
        }
        changed[seed % 6] += meddle(input, sizeof input);
    }
    for (size_t i = 0; i < 6; i++) {
        cr_assert_gt(changed[i], 100, "way %zu has changed %u messages", i, changed[i]);
    }
}
