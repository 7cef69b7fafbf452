/* Who may use a LUN (cluster/storage/lun_ownership.h): handed over in order, taken by force, wanted by several at once, and with its paths cut at any point. */
#include <criterion/criterion.h>

#include "cluster/storage/lun_ownership.h"
#include "san/iscsi/iscsi_pdu.h"
#include "tests/san/initiator/user.h"

#include <stdio.h>
#include <string.h>

#define MOUNT_NS   (2 * RIG_S)
#define UNMOUNT_NS RIG_S
#define NODES      2u

/* What the medium sees. Each node writes its own number. */
struct witness {
    uint32_t owner; /* the node that took the LUN last, from 1; 0: none */
    uint32_t writes[1 + NODES], foreign;
    bool taken[1 + NODES]; /* it became the owner */
};

static void on_write(struct rig *rig, uint64_t sector, uint64_t first)
{
    struct witness *witness = rig->data;
    (void)sector;
    witness->writes[first]++;
    witness->foreign += witness->owner != 0 && first != witness->owner;
}

/* A node and its LUN. The settings are borrowed, and so lie here. */
struct node {
    struct client *client;
    struct rt *rt;
    struct witness *witness;
    struct lun_settings settings;
    struct lun_host host;
    struct lun *lun;
    uint64_t number;
};

static void open_node(struct node *node, struct client *client)
{
    *node = (struct node){.client = client,
                          .rt = client->rt,
                          .witness = client->rig->data,
                          .number = client->number + 1};
    struct iscsi_disk_options target = {.session = user_options(client, 2),
                                        .policy = ISCSI_ROUND_ROBIN};
    target.session.isid[3] = (uint8_t)(16 * client->number);
    target.session.ping_interval_ns = target.session.ping_timeout_ns = RIG_S;
    target.check_interval_ns = 2 * RIG_S;
    node->settings = (struct lun_settings){.name = "array/lun",
                                           .target = target,
                                           .key = node->number,
                                           .mount_ns = MOUNT_NS,
                                           .unmount_ns = UNMOUNT_NS};
    node->lun = lun_new(node->rt, &node->settings, &node->host);
}

/* Whoever has it. */
static enum lun_decision by_force(void *context, const struct lun_finding *found,
                                  struct lun_record *next)
{
    const struct node *node = context;
    (void)found;
    *next = (struct lun_record){LUN_OCCUPIED, (uint32_t)node->number, .epoch = 1};
    return LUN_TAKE;
}

static enum rt_error give(struct node *node, rt_time seconds)
{
    const struct lun_record vacant = {LUN_VACANT, (uint32_t)node->number, .epoch = 1};
    return lun_give(node->rt, node->lun, &vacant, user_in(node->client, seconds));
}

static enum rt_error take(struct node *node, bool mounts)
{
    const struct lun_taker taker = {.mounts = mounts, .judge = by_force, .context = node};
    enum rt_error err = lun_take(node->rt, node->lun, &taker, user_in(node->client, 30));
    if (err == RT_OK) {
        node->witness->owner = (uint32_t)node->number;
        node->witness->taken[node->number] = true;
    }
    return err;
}

static enum rt_error put(struct node *node, uint64_t sector)
{
    uint8_t bytes[512] = {[7] = (uint8_t)node->number};
    struct rt_slice slice = {.bytes = bytes, .length = sizeof bytes};
    struct rt_disk_request request = {
        .op = RT_DISK_WRITE, .sector = sector, .sectors = 1, .slices = {&slice, 1, 1}};
    return lun_run(node->rt, node->lun, &request, user_in(node->client, 30));
}

static uint8_t look(struct node *node, uint64_t sector)
{
    uint8_t bytes[512] = {0};
    struct rt_disk_request request = {.op = RT_DISK_READ, .sector = sector, .sectors = 1};
    CHECK(node->client,
          lun_look(node->rt, node->lun, &request, user_in(node->client, 30)) == RT_OK);
    (void)iscsi_slices_copy(node->rt, &request.slices, bytes, sizeof bytes);
    rt_release_all(node->rt, &request.slices);
    return bytes[7];
}

static void until(struct node *node, rt_time instant)
{
    CHECK(node->client, rt_sleep_until(node->rt, instant) == RT_OK);
}

/* ---- in order -------------------------------------------------------------------------------------------------------------------- */

static void gives(struct client *client)
{
    struct node node;
    open_node(&node, client);
    CHECK(client, put(&node, 0) == RT_DENIED); /* L1 */
    CHECK(client, take(&node, false) == RT_OK && lun_state(node.lun) == LUN_OWNED);
    CHECK(client, rt_now(node.rt) < 2 * RIG_S); /* what was mounted before takes no time */
    CHECK(client, take(&node, true) == RT_OK && put(&node, 0) == RT_OK);
    until(&node, 5 * RIG_S);
    node.witness->owner = 0;
    uint32_t flushes = client->rig->flushes;
    CHECK(client, give(&node, 30) == RT_OK);
    CHECK(client, client->rig->flushes == flushes + 1 && rt_now(node.rt) >= 6 * RIG_S);
    CHECK(client, put(&node, 8) == RT_DENIED && look(&node, 0) == 1);
    CHECK(client, give(&node, 30) == RT_OK);
    until(&node, 15 * RIG_S);
    CHECK(client, look(&node, 0) == 2 && lun_state(node.lun) == LUN_GIVEN);
    lun_close(node.rt, node.lun);
}

static void gets(struct client *client)
{
    struct node node;
    open_node(&node, client);
    until(&node, 7 * RIG_S);
    CHECK(client, look(&node, 0) == 1);
    CHECK(client, take(&node, true) == RT_OK && rt_now(node.rt) >= 9 * RIG_S);
    CHECK(client, rt_now(node.rt) < 9 * RIG_S + 100 * RIG_MS && put(&node, 0) == RT_OK);
    until(&node, 16 * RIG_S);
    lun_close(node.rt, node.lun);
}

Test(ownership, goes_from_node_to_node)
{
    struct witness witness = {0};
    struct rig rig = {.data = &witness};
    rig_run(&(struct rig_options){.bodies = {gives, gets}, .wrote = on_write}, &rig);
    cr_expect(witness.foreign == 0 && witness.writes[1] == 1 && witness.writes[2] == 1);
}

/* L3: a request that has waited for an order to take the LUN back fails with that order. */
static void takes_back_in_vain(struct rt *rt, void *context)
{
    struct node *node = context;
    (void)rt;
    CHECK(node->client, take(node, true) == RT_CANCELLED);
}

static bool is_not_lost(void *context)
{
    const struct node *node = context;
    return lun_state(node->lun) != LUN_LOST;
}

static void holds_what_is_lost(struct client *client)
{
    struct node node;
    struct rt_task *order = NULL;
    open_node(&node, client);
    CHECK(client, take(&node, false) == RT_OK && put(&node, 0) == RT_OK);
    until(&node, 10 * RIG_S);
    CHECK(client, put(&node, 0) == RT_DENIED && lun_state(node.lun) == LUN_LOST);
    CHECK(client, rt_spawn(node.rt, "order", takes_back_in_vain, &node, &order) == RT_OK);
    until(&node, 11 * RIG_S);
    CHECK(client, lun_state(node.lun) == LUN_TAKING);
    rt_cancel(node.rt, order);
    const struct lun_taker request = {
        .is_wanted = is_not_lost, .judge = by_force, .context = &node};
    CHECK(client, lun_take(node.rt, node.lun, &request, user_in(client, 30)) == RT_DENIED);
    CHECK(client, rt_join(node.rt, order, RT_FOREVER) == RT_OK && lun_state(node.lun) == LUN_LOST);
    lun_close(node.rt, node.lun);
}

Test(ownership, is_not_taken_back_by_a_request_that_waits)
{
    struct witness witness = {0};
    struct rig rig = {.data = &witness};
    rig_run(&(struct rig_options){.bodies = {holds_what_is_lost, gets}, .wrote = on_write}, &rig);
}

/* An array that lost power must not let a node write that had been shut out: SPC-4, 6.15.4 (REPORT CAPABILITIES), PTPL_A. */
static void outlives_power(struct client *client)
{
    struct node node;
    uint8_t answer[8] = {0};
    open_node(&node, client);
    CHECK(client, take(&node, false) == RT_OK);
    struct iscsi_session_options options = user_options(client, 1);
    options.isid[3] = 0xee;
    struct iscsi_session *session = user_open(client, &options);
    struct iscsi_command command = {.cdb = {SCSI_PERSISTENT_RESERVE_IN, 2, [8] = sizeof answer},
                                    .cdb_length = 10};
    command.in_length = sizeof answer;
    CHECK(client, iscsi_run(client->rt, session, &command, user_in(client, 5)) == RT_OK);
    CHECK(client, iscsi_slices_copy(client->rt, &command.in, answer, 8) == 8);
    CHECK(client, (answer[3] & 1) != 0);
    rt_release_all(client->rt, &command.in);
    user_close(client, session);
    lun_close(node.rt, node.lun);
}

Test(ownership, outlives_a_loss_of_power)
{
    struct witness witness = {0};
    struct rig rig = {.data = &witness};
    rig_run(&(struct rig_options){.bodies = {outlives_power}, .wrote = on_write}, &rig);
}

/* ---- by force ---------------------------------------------------------------------------------------------------------------------- */

struct stream {
    struct node *node;
    uint64_t sector;
    enum rt_error err;
};

static void write_on(struct rt *rt, void *context)
{
    struct stream *stream = context;
    do {
        stream->err = put(stream->node, stream->sector);
    } while (stream->err == RT_OK && rt_now(rt) < 12 * RIG_S);
}

/* Writes on many tasks as long as the array lets it. */
static void is_robbed(struct client *client)
{
    struct node node;
    struct stream streams[8];
    struct rt_task *tasks[8];
    open_node(&node, client);
    CHECK(client, take(&node, false) == RT_OK);
    for (uint32_t i = 0; i < 8; i++) {
        streams[i] = (struct stream){.node = &node, .sector = 8 * i};
        CHECK(client, rt_spawn(node.rt, "writer", write_on, &streams[i], &tasks[i]) == RT_OK);
    }
    for (uint32_t i = 0; i < 8; i++) {
        CHECK(client, rt_join(node.rt, tasks[i], RT_FOREVER) == RT_OK);
        CHECK(client, streams[i].err != RT_OK); /* one that was aborted has no answer at all */
    }
    CHECK(client, put(&node, 0) == RT_DENIED && lun_state(node.lun) == LUN_LOST);
    CHECK(client, put(&node, 0) == RT_DENIED); /* L3 */
    CHECK(client, give(&node, 5) == RT_OK);
    until(&node, 12 * RIG_S);
    lun_close(node.rt, node.lun);
}

static void robs(struct client *client)
{
    struct node node;
    open_node(&node, client);
    until(&node, 4 * RIG_S);
    CHECK(client, take(&node, false) == RT_OK);
    for (uint32_t i = 0; i < 20; i++) {
        CHECK(client, put(&node, 8 * (i % 8)) == RT_OK);
    }
    until(&node, 12 * RIG_S);
    lun_close(node.rt, node.lun);
}

Test(ownership, is_taken_from_a_node_that_writes)
{
    struct witness witness = {0};
    struct rig rig = {.data = &witness};
    rig_run(
        &(struct rig_options){.bodies = {is_robbed, robs}, .wrote = on_write, .disk_ns = RIG_MS},
        &rig);
    cr_expect(witness.foreign == 0 && witness.writes[1] > 100 && witness.writes[2] == 20,
              "%u writes of who had lost it", witness.foreign);
}

/* ---- whatever breaks --------------------------------------------------------------------------------------------------------------------- */

/* From 3 s on, one node after the other wants it, writes, and gives it, whatever the calls say; then whoever is the owner says so. */
static void wants(struct client *client)
{
    struct node node;
    open_node(&node, client);
    until(&node, 3 * RIG_S + (rt_time)client->number * 40 * RIG_MS);
    node.settings.mount_ns = node.settings.unmount_ns = 10 * RIG_MS;
    for (uint32_t i = 0; i < 3; i++) {
        if (take(&node, true) == RT_OK && put(&node, 0) == RT_OK) {
            node.witness->owner = 0; /* from here on the other one may take it at any instant */
            (void)!give(&node, 30);
        }
    }
    until(&node, (60 + 10 * client->number) * RIG_S);
    CHECK(client, take(&node, true) == RT_OK && put(&node, 0) == RT_OK);
    CHECK(client, look(&node, 0) == node.number);
    until(&node, 80 * RIG_S);
    CHECK(client, (put(&node, 8) == RT_OK) == (client->number == 1));
    lun_close(node.rt, node.lun);
}

/* Both paths of both nodes are cut for a while, at each of many instants of taking and giving. */
Test(ownership, survives_a_cut_at_any_point)
{
    for (uint32_t i = 0; i < 24; i++) {
        char cut[256];
        struct witness witness = {0};
        struct rig rig = {.data = &witness};
        uint32_t at_us = 3000000 + i * 7300;
        snprintf(cut, sizeof cut,
                 "  - {at: %uus, fault: {link: host/san, down: true, for: %us}}\n"
                 "  - {at: %uus, fault: {link: host/san2, down: true, for: %us}}\n",
                 at_us, 1 + i % 5, at_us, 1 + i % 3);
        rig_run(&(struct rig_options){.bodies = {wants, wants}, .timeline = cut, .wrote = on_write},
                &rig);
        cr_assert(witness.foreign == 0, "cut at %u us: %u writes of who had lost it", at_us,
                  witness.foreign);
    }
}

/* ---- clearing (san/iscsi/iscsi_paths.h M5) ---- */

static void clears(struct client *client)
{
    struct node node;
    open_node(&node, client);
    CHECK(client, take(&node, false) == RT_OK);
    for (uint32_t i = 0; i < 4; i++) {
        struct rt_disk_request clear = {
            .op = i < 2 ? RT_DISK_UNMAP : RT_DISK_WRITE_ZEROES, .fua = i % 2 == 1, .sectors = 8};
        uint32_t flushes = client->rig->flushes;
        CHECK(client, lun_run(node.rt, node.lun, &clear, user_in(client, 30)) == RT_OK);
        CHECK(client, client->rig->flushes == flushes + clear.fua);
    }
    lun_close(node.rt, node.lun);
}

Test(ownership, a_clearing_with_fua_is_flushed)
{
    struct witness witness = {0};
    struct rig rig = {.data = &witness};
    rig_run(&(struct rig_options){.bodies = {clears}, .thin = true}, &rig);
}
