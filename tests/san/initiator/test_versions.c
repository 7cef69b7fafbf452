/* Random requests on a disk with two paths that fail at random, against an array of blocks with versions. The disk's side watches M1: no version takes
 * effect after a later one of the same block. */
#include <criterion/criterion.h>

#include "san/iscsi/iscsi_paths.h"
#include "san/iscsi/iscsi_pdu.h"
#include "tests/lib/dice.h"
#include "tests/san/initiator/user.h"

#include <stdio.h>
#include <string.h>

#define TASKS   6u
#define PLACES  4u  /* of each task */
#define BLOCKS  24u /* of each place: more than a frame, less than a burst */
#define OPS_MAX 400u

struct versions {
    uint32_t seed;
    enum iscsi_policy policy;
    rt_time until;
    uint64_t there[TASKS * PLACES]; /* on the medium, as its side sees it */
    bool late;
    uint32_t repeated, done, tasks_left;
    struct iscsi_disk *disk;
};

static uint32_t draw(uint32_t *state, uint32_t below)
{
    *state = *state * 1664525u + 1013904223u;
    return (uint32_t)((uint64_t)(*state >> 8) * below >> 24);
}

static void wrote(struct rig *rig, uint64_t sector, uint64_t version)
{
    struct versions *versions = rig->data;
    if (sector % BLOCKS == 0 && sector / BLOCKS < TASKS * PLACES) {
        uint64_t *there = &versions->there[sector / BLOCKS];
        versions->late |= version < *there;
        versions->repeated += version == *there;
        *there = version;
    }
}

/* ---- tasks ------------------------------------------------------------------------------------------------------------------------------------ */

struct user {
    struct client *client;
    uint32_t number;
};

static enum rt_error transfer(struct client *client, struct iscsi_disk *disk, enum rt_disk_op op,
                              uint32_t place, uint8_t bytes[BLOCKS * 512])
{
    struct rt_slice slice = {.bytes = bytes, .length = BLOCKS * 512};
    struct rt_disk_request request = {
        .op = op, .sector = (uint64_t)place * BLOCKS, .sectors = BLOCKS};
    if (op == RT_DISK_WRITE) {
        request.slices = (struct rt_slices){.items = &slice, .count = 1, .capacity = 1};
        return iscsi_disk_run(client->rt, disk, &request, RT_FOREVER);
    }
    enum rt_error err = iscsi_disk_run(client->rt, disk, &request, RT_FOREVER);
    if (err == RT_OK) {
        iscsi_slices_copy(client->rt, &request.slices, bytes, BLOCKS * 512);
    }
    rt_release_all(client->rt, &request.slices);
    return err;
}

static void uses_disk(struct rt *rt, void *context)
{
    const struct user *user = context;
    struct client *client = user->client;
    struct versions *versions = client->rig->data;
    uint32_t random = versions->seed * 31 + user->number;
    uint64_t model[PLACES] = {0}, next = 1;
    uint8_t bytes[BLOCKS * 512], expected[BLOCKS * 512];
    for (uint32_t i = 0; i < OPS_MAX && rt_now(rt) < versions->until; i++) {
        uint32_t own = draw(&random, PLACES), place = user->number * PLACES + own;
        if (draw(&random, 3) > 0) {
            user_fill(bytes, sizeof bytes, (uint32_t)next);
            put_be64(bytes, next);
            CHECK(client, transfer(client, versions->disk, RT_DISK_WRITE, place, bytes) == RT_OK);
            model[own] = next++;
        } else if (model[own] != 0) {
            user_fill(expected, sizeof expected, (uint32_t)model[own]);
            put_be64(expected, model[own]);
            CHECK(client, transfer(client, versions->disk, RT_DISK_READ, place, bytes) == RT_OK);
            CHECK(client, memcmp(bytes, expected, sizeof bytes) == 0);
        }
        versions->done++;
        if (draw(&random, 4) == 0) {
            CHECK(client, rt_sleep_until(rt, rt_now(rt) + draw(&random, 100) * RIG_MS) == RT_OK);
        }
    }
    versions->tasks_left--;
}

static void uses_paths(struct client *client)
{
    struct versions *versions = client->rig->data;
    struct iscsi_disk_options options = {
        .session = user_options(client, 2), .policy = versions->policy, .check_interval_ns = RIG_S};
    struct user users[TASKS];
    struct rt_task *tasks[TASKS];
    const char *why = "";
    options.session.ping_interval_ns = options.session.ping_timeout_ns = 300 * RIG_MS;
    versions->until = user_in(client, 25);
    if (!CHECK(client, iscsi_disk_open(client->rt, &options, &versions->disk, &why) == RT_OK)) {
        return;
    }
    for (uint32_t i = 0; i < TASKS; i++) {
        users[i] = (struct user){client, i};
        versions->tasks_left++;
        CHECK(client, rt_spawn(client->rt, "user", uses_disk, &users[i], &tasks[i]) == RT_OK);
    }
    for (uint32_t i = 0; i < TASKS; i++) {
        CHECK(client, rt_join(client->rt, tasks[i], user_in(client, 200)) == RT_OK);
    }
    CHECK(client, versions->tasks_left == 0);
    iscsi_disk_close(client->rt, versions->disk, user_in(client, 5));
}

/* ---- what fails --------------------------------------------------------------------------------------------------------------------------------- */

/* Either link, one direction or both, for up to four seconds: less and more than it takes to give a path up. Before it goes, only frames with data
 * are lost on it: so there are writes that the target has asked for data, and that get it when the link is back. */
static void make_faults(uint32_t seed, char *text, size_t capacity)
{
    static const char *const directions[] = {"both", "to", "from"};
    uint32_t random = seed + 77;
    size_t length = 0;
    for (uint32_t i = 0; i < 12; i++) {
        uint32_t at = 1200 + i * 1900 + draw(&random, 1500), first = draw(&random, 100);
        const char *link = draw(&random, 2) == 0 ? "host/san" : "host/san2";
        length += (size_t)snprintf(
            text + length, capacity - length,
            "  - {at: %ums, fault: {link: %s, frames: greater 1000, loss: 100%%, for: %ums}}\n"
            "  - {at: %ums, fault: {link: %s, direction: %s, down: true, for: %ums}}\n",
            at, link, first + 1, at + first, link, directions[draw(&random, 3)],
            10 + draw(&random, 4000));
    }
}

Test(versions, never_land_late_on_two_paths_that_fail)
{
    uint32_t repeated = 0, done = 0, seeds = dice_seeds(15, 60);
    for (uint32_t seed = 0; seed < seeds; seed++) {
        struct versions versions = {.seed = seed, .policy = (enum iscsi_policy)(seed % 3)};
        struct rig rig = {.data = &versions};
        char faults[4096];
        make_faults(seed, faults, sizeof faults);
        rig_run(
            &(struct rig_options){
                .bodies = {uses_paths}, .timeline = faults, .disk_ns = 3 * RIG_MS, .wrote = wrote},
            &rig);
        cr_assert(rig.failed[0] == 0, "seed %u", seed);
        cr_assert(!versions.late, "seed %u: an older version landed last", seed);
        repeated += versions.repeated;
        done += versions.done;
    }
    cr_expect(repeated > 0, "no write was sent again on another path");
    cr_expect(done > 20000 * seeds / 60, "%u requests", done);
}
