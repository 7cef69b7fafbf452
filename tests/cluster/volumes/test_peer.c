/* tests/cluster/volumes/test_peer.c - a simulated member sends its coordinator odd, damaged and stale messages.
 * The coordinator must answer or hang up, and the VM of another member must not notice. */
#include "cluster/base/tasks.h"
#include "cluster/volumes/csv_channel.h"
#include "testbed/world/world.h"
#include "tests/lib/scenario_run.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

static const char scenario[] =
    "networks: {lan: 10Gbit/s}\n"
    "sans: {array: {portals: [lan], disks: [10GiB], luns: {vms: 2GiB}}}\n"
    "nodes: {node1..node3: {memory: 1GiB, nics: [lan]}}\n"
    "clusters: {office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}}\n"
    "vms:\n"
    "  db:\n"
    "    cluster: office\n"
    "    node: node2\n"
    "    memory: 4MiB\n"
    "    disks: [{size: 64MiB, place: office/Volume1}]\n"
    "    guest: {io: [{writes: 50%, rate: 50/s, span: 64KiB}]}\n"
    "timeline: [{at: 0s, redirect: office/Volume1}]\n"
    "end: {at: 60s}\n"
    "expect: [db.io.failed == 0, db.io.longest-stall < 1s, office/Volume1.takeovers == 0]\n";

struct peer {
    struct world *world;
    struct csv_channel channel;
    uint64_t draws, serial;
    uint32_t left, answers, hang_ups;
};

static uint64_t draw(struct rt *rt, struct peer *peer, uint64_t below)
{
    return rt_draw(rt, "peer", peer->draws++) % below;
}

/* Returns a message with random and boundary values. It is never a disk write, because a
 * coordinator trusts members with the LUN, as the array does. */
static struct csv_message odd_message(struct rt *rt, struct peer *peer)
{
    static const char *const paths[] = {"",
                                        "/",
                                        ".",
                                        "..",
                                        "a",
                                        "b",
                                        "a/b",
                                        "a//b",
                                        "a/",
                                        "../a",
                                        "db",
                                        "db/disk1.vhd",
                                        "db/disk1.vhd/x",
                                        "lost+found",
                                        "\xff"};
    static const uint64_t numbers[] = {
        0, 1, 2, 13, 4097, 1u << 24, UINT32_MAX, UINT64_C(1) << 53, UINT64_C(1) << 62};
    static const enum rt_disk_op ops[] = {RT_DISK_READ, RT_DISK_FLUSH, RT_DISK_BLOCK_STATUS};

    struct csv_message message = {.op = (enum csv_op)draw(rt, peer, CSV_OPS + 1), .tag = 1};
    uint64_t *const fields[] = {&message.serial, &message.key,     &message.handle,
                                &message.inode,  &message.bytes,   &message.wanted_bytes,
                                &message.sector, &message.sectors, &message.vms};
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        *fields[i] = numbers[draw(rt, peer, sizeof numbers / sizeof *numbers)];
    }

    message.flags = draw(rt, peer, 8);
    message.io = ops[draw(rt, peer, sizeof ops / sizeof *ops)];
    (void)snprintf(message.path, sizeof message.path, "%s",
                   paths[draw(rt, peer, sizeof paths / sizeof *paths)]);
    (void)snprintf(message.to, sizeof message.to, "%s",
                   paths[draw(rt, peer, sizeof paths / sizeof *paths)]);
    return message;
}

RT_BLOCKS static void send_odd_messages(struct rt *rt, void *context)
{
    struct peer *peer = context;
    const struct rt_address coordinator = {peer->world->nodes[0].addresses[0].v, CSV_PORT};
    for (; peer->left > 0; peer->left--) {
        struct csv_message message = odd_message(rt, peer), reply = {0};
        enum rt_error err = RT_OK;
        if (peer->channel.stream == NULL) {
            err = rt_connect(rt, coordinator, RT_FOREVER, &peer->channel.stream);
            message = (struct csv_message){.op = CSV_ATTACH,
                                           .epoch = 1,
                                           .member = 2,
                                           .incarnation = 1,
                                           .serial = ++peer->serial};
        }
        err = err != RT_OK ? err : csv_send(rt, &peer->channel, &message, RT_FOREVER);
        if (err == RT_OK && message.op != CSV_CLOSE) {
            err = csv_receive(rt, &peer->channel, &reply, RT_FOREVER);
        }
        csv_message_release(rt, &reply);
        peer->answers += err == RT_OK;
        if (err != RT_OK) {
            peer->hang_ups++;
            csv_channel_close(rt, &peer->channel);
        }
    }
}

static void start_peer(void *context)
{
    struct peer *peer = context;
    cr_assert(spawn_detached(&peer->world->nodes[2].side->rt, "peer", send_odd_messages, peer));
}

Test(peer, odd_messages_harm_nobody)
{
    struct scenario_run run;
    scenario_run_make(&run, "peer", scenario, "");
    struct peer peer = {.world = run_world(run.run),
                        .serial = 1000,
                        .left = getenv("ORRERY_TEST_LONG") != NULL ? 30000 : 3000};
    struct sim *sim = peer.world->sim;
    sim_event_arm(sim, sim_event_new(sim, peer.world->nodes[2].origin, start_peer, &peer), SIM_S);
    scenario_run_go(&run, "peer");
    cr_expect_eq(peer.left, 0, "%u messages are left", peer.left);
    cr_expect_gt(peer.answers, 1000);
    cr_expect_gt(peer.hang_ups, 100);
    scenario_run_verdicts(&run, "peer", "ppp");
    scenario_run_close(&run);
}

/* ---- stale attachments ---- */

/* The peer sends in the name of node4, which reboots into its second incarnation, crashes, and
 * is fenced by 20 s. */
static const char comings_and_goings[] =
    "networks: {lan: 10Gbit/s}\n"
    "sans: {array: {portals: [lan], disks: [10GiB], luns: {vms: 2GiB}}}\n"
    "nodes: {node1..node4: {memory: 64MiB, nics: [lan]}}\n"
    "clusters: {office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}}\n"
    "timeline:\n"
    "  - {at: 1s, fault: {machine: node4, reboot: true}}\n"
    "  - {at: 4s, fault: {machine: node4, crash: true}}\n"
    "end: {at: 60s}\n";

static const struct attachment {
    const char *name;
    rt_time at;
    uint64_t epoch, incarnation, serial;
    bool is_taken;
} attachments[] = {
    {"an earlier incarnation", 3 * SIM_S, 1, 1, 5000, false},
    {"an earlier epoch", 0, 0, 2, 5000, false},
    {"the newest", 0, 1, 2, 1000, true},
    {"the same again", 0, 1, 2, 1000, false},
    {"an earlier link", 0, 1, 2, 999, false},
    {"a later link", 0, 1, 2, 1001, true},
    {"a fenced incarnation", 20 * SIM_S, 1, 2, 5000, false},
    {"an epoch that never comes", 0, 2, 3, 1, false},
    {"an incarnation that the coordinator has not heard of", 0, 1, 4, 1, true},
    {"the one before that", 0, 1, 3, 5000, false},
};

/* Sends each ATTACH of `attachments`, and checks whether the coordinator accepts it. */
RT_BLOCKS static void attach_in_all_ways(struct rt *rt, void *context)
{
    struct peer *peer = context;
    const struct rt_address coordinator = {peer->world->nodes[0].addresses[0].v, CSV_PORT};
    for (; peer->answers < sizeof attachments / sizeof *attachments; peer->answers++) {
        const struct attachment *each = &attachments[peer->answers];
        struct csv_channel channel = {0};
        struct csv_message reply = {0};
        const struct csv_message attach = {.op = CSV_ATTACH,
                                           .epoch = each->epoch,
                                           .member = 3,
                                           .incarnation = each->incarnation,
                                           .serial = each->serial};
        cr_assert(rt_sleep_until(rt, each->at) == RT_OK);
        if (each->at > 0 && peer->channel.stream != NULL) {
            enum rt_error err = csv_receive(rt, &peer->channel, &reply, rt_now(rt) + SIM_MS);
            cr_expect(err != RT_OK && err != RT_TIMED_OUT, "the session outlives the fence");
        }
        cr_assert(rt_connect(rt, coordinator, RT_FOREVER, &channel.stream) == RT_OK);
        cr_assert(csv_send(rt, &channel, &attach, RT_FOREVER) == RT_OK);
        bool is_taken = csv_receive(rt, &channel, &reply, RT_FOREVER) == RT_OK;
        cr_expect_eq(is_taken, each->is_taken, "%s", each->name);
        csv_channel_close(rt, is_taken ? &peer->channel : &channel);
        if (is_taken) {
            peer->channel.stream = channel.stream;
        }
    }
    csv_channel_close(rt, &peer->channel);
}

static void start_attaching(void *context)
{
    struct peer *peer = context;
    cr_assert(spawn_detached(&peer->world->nodes[2].side->rt, "peer", attach_in_all_ways, peer));
}

Test(peer, only_the_newest_attachment_is_taken)
{
    struct scenario_run run;
    scenario_run_make(&run, "stale", comings_and_goings, "");
    struct peer peer = {.world = run_world(run.run)};
    struct sim *sim = peer.world->sim;
    sim_event_arm(sim, sim_event_new(sim, peer.world->nodes[2].origin, start_attaching, &peer),
                  SIM_S);
    scenario_run_go(&run, "stale");
    cr_expect_eq(peer.answers, sizeof attachments / sizeof *attachments);
    scenario_run_verdicts(&run, "stale", "");
    scenario_run_close(&run);
}

Test(peer, a_message_of_another_version_is_refused)
{
    /* An ATTACH as release 0.3.0 sends it, which is version 0. */
    uint8_t head[] = {1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
                      0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0,
                      1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 13};
    uint64_t list[sizeof head];
    struct csv_message message;
    for (uint32_t version = 0; version < 8; version++) {
        struct decoder in = {.bytes = head, .length = sizeof head};
        head[0] = (uint8_t)(version << 5 | CSV_ATTACH);
        cr_expect_eq(csv_decode(&in, list, &message), version == CSV_WIRE_VERSION, "%u", version);
    }
}
