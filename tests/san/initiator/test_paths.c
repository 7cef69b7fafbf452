/* A disk behind two paths: every kind of request, how commands are spread, what happens when paths fail, reservations. */
#include <criterion/criterion.h>

#include "san/iscsi/iscsi_paths.h"
#include "san/iscsi/iscsi_pdu.h"
#include "tests/san/initiator/user.h"

#include <stdio.h>
#include <string.h>

static struct iscsi_disk_options disk_options(const struct client *client, enum iscsi_policy policy)
{
    struct iscsi_disk_options options = {.session = user_options(client, 2), .policy = policy};
    options.session.isid[3] = (uint8_t)(16 * client->number); /* a path counts in the last byte */
    options.session.ping_interval_ns = options.session.ping_timeout_ns = RIG_S;
    options.check_interval_ns = 2 * RIG_S;
    return options;
}

static struct iscsi_disk *open_disk(struct client *client, const struct iscsi_disk_options *options)
{
    struct iscsi_disk *disk = NULL;
    const char *why = "";
    if (!CHECK(client, iscsi_disk_open(client->rt, options, &disk, &why) == RT_OK)) {
        fprintf(stderr, "%s\n", why);
    }
    return disk;
}

static void nap(struct client *client, rt_time ns)
{
    CHECK(client, rt_sleep_until(client->rt, rt_now(client->rt) + ns) == RT_OK);
}

/* ---- requests -------------------------------------------------------------------------------------------------------------------------------- */

static enum rt_error request(struct client *client, struct iscsi_disk *disk, enum rt_disk_op op,
                             uint64_t sector, uint64_t sectors, void *bytes)
{
    uint32_t length = (uint32_t)(op == RT_DISK_COMPARE_AND_WRITE ? 2 * sectors : sectors) * 512;
    struct rt_slice slice = {.bytes = bytes, .length = length};
    struct rt_disk_request one = {.op = op, .sector = sector, .sectors = sectors};
    if (op == RT_DISK_WRITE || op == RT_DISK_COMPARE_AND_WRITE) {
        one.slices = (struct rt_slices){.items = &slice, .count = 1, .capacity = 1};
    }
    enum rt_error err = iscsi_disk_run(client->rt, disk, &one, user_in(client, 300));
    CHECK(client, one.done && one.error == err);
    if (op == RT_DISK_READ) {
        if (err == RT_OK) {
            CHECK(client, iscsi_slices_copy(client->rt, &one.slices, bytes, length) == length);
        }
        rt_release_all(client->rt, &one.slices);
    } else if (op == RT_DISK_BLOCK_STATUS) {
        ((uint64_t *)bytes)[0] = one.allocated_sectors;
        ((uint64_t *)bytes)[1] = one.allocated;
    }
    return err;
}

static void does_requests(struct client *client)
{
    static uint8_t out[2 << 20], in[2 << 20];
    const struct iscsi_disk_options options = disk_options(client, ISCSI_ROUND_ROBIN);
    struct iscsi_disk *disk = open_disk(client, &options);
    struct rt_disk_info info;
    uint64_t extent[2];
    if (disk == NULL) {
        return;
    }
    iscsi_disk_info(client->rt, disk, &info);
    CHECK(client, info.sectors == RIG_BLOCKS && info.physical_sector_bytes == 4096);
    user_fill(out, sizeof out, 1);
    CHECK(client, request(client, disk, RT_DISK_WRITE, 8, 4096, out) == RT_OK);
    CHECK(client, request(client, disk, RT_DISK_READ, 8, 4096, in) == RT_OK);
    CHECK(client, memcmp(in, out, sizeof in) == 0);
    CHECK(client, request(client, disk, RT_DISK_FLUSH, 0, 0, NULL) == RT_OK);
    CHECK(client, client->rig->flushes == 1);
    CHECK(client, request(client, disk, RT_DISK_WRITE_ZEROES, 16, 8, NULL) == RT_OK);
    CHECK(client, request(client, disk, RT_DISK_UNMAP, 24, 8, NULL) == RT_OK);
    memset(out + 8 * 512, 0, 16 * 512);
    CHECK(client, request(client, disk, RT_DISK_READ, 8, 4096, in) == RT_OK);
    CHECK(client, memcmp(in, out, sizeof in) == 0);
    CHECK(client, request(client, disk, RT_DISK_BLOCK_STATUS, 16, 100, extent) == RT_OK);
    CHECK(client, extent[0] == 16 && extent[1] == 0);
    CHECK(client, request(client, disk, RT_DISK_BLOCK_STATUS, 8, 100, extent) == RT_OK);
    CHECK(client, extent[0] == 8 && extent[1] == 1);
    memcpy(in, out, 512);
    memset(in + 512, 7, 512);
    CHECK(client, request(client, disk, RT_DISK_COMPARE_AND_WRITE, 8, 1, in) == RT_OK);
    CHECK(client, request(client, disk, RT_DISK_COMPARE_AND_WRITE, 8, 1, in) == RT_MISCOMPARE);
    CHECK(client, request(client, disk, RT_DISK_READ, RIG_BLOCKS - 1, 2, in) == RT_INVALID);
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

Test(paths, carry_every_kind_of_request)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {does_requests}, .thin = true}, &rig);
    cr_expect_str_eq(rig.log, "");
}

/* ---- a path fails ------------------------------------------------------------------------------------------------------------------------------- */

/* The first network is gone for 10 s, from half a second after the start on. */
static const char outage[] = "  - {at: 1600ms, fault: {link: host/san, down: true, for: 10s}}\n";

static void fails_over(struct client *client)
{
    static uint8_t bytes[4096];
    struct iscsi_disk_options options = disk_options(client, ISCSI_FAILOVER_ONLY);
    struct iscsi_path_info first, second;
    options.failback = true;
    struct iscsi_disk *disk = open_disk(client, &options);
    rt_time longest = 0, end = user_in(client, 20);
    while (disk != NULL && rt_now(client->rt) < end) {
        rt_time began = rt_now(client->rt);
        CHECK(client, request(client, disk, RT_DISK_WRITE, 0, 8, bytes) == RT_OK);
        rt_time took = rt_now(client->rt) - began;
        longest = took > longest ? took : longest;
        nap(client, 10 * RIG_MS);
    }
    if (disk == NULL) {
        return;
    }
    CHECK(client, longest > RIG_S && longest < 3 * RIG_S); /* the pings' time-outs: M2 */
    iscsi_disk_path(client->rt, disk, 0, &first);
    iscsi_disk_path(client->rt, disk, 1, &second);
    CHECK(client, first.works && second.works);
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

Test(paths, go_on_when_one_fails)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {fails_over}, .timeline = outage}, &rig);
}

/* ---- how commands are spread ---------------------------------------------------------------------------------------------------------------------- */

struct spread {
    struct client *client;
    struct iscsi_disk *disk;
};

static void keeps_busy(struct rt *rt, void *context)
{
    const struct spread *spread = context;
    uint8_t bytes[512];
    (void)rt;
    for (uint32_t i = 0; i < 20; i++) {
        CHECK(spread->client,
              request(spread->client, spread->disk, RT_DISK_READ, 0, 1, bytes) == RT_OK);
    }
}

static void spreads(struct client *client)
{
    const enum iscsi_policy policy = *(const enum iscsi_policy *)client->rig->data;
    const struct iscsi_disk_options options = disk_options(client, policy);
    struct spread spread = {client, open_disk(client, &options)};
    struct rt_task *tasks[8];
    uint32_t most[2] = {0};
    nap(client, 100 * RIG_MS); /* both are there */
    for (uint32_t i = 0; i < 8; i++) {
        CHECK(client, rt_spawn(client->rt, "user", keeps_busy, &spread, &tasks[i]) == RT_OK);
    }
    for (uint32_t i = 0; i < 50; i++) {
        nap(client, 300000);
        for (uint32_t j = 0; j < 2; j++) {
            struct iscsi_path_info info;
            iscsi_disk_path(client->rt, spread.disk, j, &info);
            most[j] = info.depth > most[j] ? info.depth : most[j];
        }
    }
    for (uint32_t i = 0; i < 8; i++) {
        CHECK(client, rt_join(client->rt, tasks[i], user_in(client, 10)) == RT_OK);
    }
    bool one = policy == ISCSI_FAILOVER_ONLY;
    CHECK(client, one ? most[0] + most[1] == 8 && (most[0] == 0 || most[1] == 0)
                      : most[0] >= 3 && most[1] >= 3);
    iscsi_disk_close(client->rt, spread.disk, user_in(client, 5));
}

Test(paths, share_the_work_as_the_policy_says)
{
    for (uint32_t i = 0; i < 3; i++) {
        enum iscsi_policy policy = (enum iscsi_policy)i;
        struct rig rig = {.data = &policy};
        rig_run(&(struct rig_options){.bodies = {spreads}, .disk_ns = RIG_MS}, &rig);
    }
}

/* ---- ALUA ---------------------------------------------------------------------------------------------------------------------------------------------- */

/* The second group is the better one; then it is in standby, then neither can be used for a while. */
static void follows_access(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_FAILOVER_ONLY);
    struct iscsi_disk *disk = open_disk(client, &options);
    struct iscsi_path_info first, second;
    struct scsi_device *device = client->rig->device;
    struct rt *array = client->rig->target_rt;
    uint8_t bytes[512];
    static const struct {
        enum scsi_access_state first, second;
        bool first_works, second_works;
    } states[] = {{SCSI_ACTIVE_NON_OPTIMIZED, SCSI_ACTIVE_OPTIMIZED, true, true},
                  {SCSI_ACTIVE_OPTIMIZED, SCSI_STANDBY, true, false},
                  {SCSI_UNAVAILABLE, SCSI_ACTIVE_NON_OPTIMIZED, false, true},
                  {SCSI_ACTIVE_OPTIMIZED, SCSI_ACTIVE_OPTIMIZED, true, true}};
    for (uint32_t i = 0; i < 4; i++) {
        CHECK(client, scsi_port_set(array, device, 1, 1, states[i].first) == RT_OK);
        CHECK(client, scsi_port_set(array, device, 2, 2, states[i].second) == RT_OK);
        for (uint32_t j = 0; j < 10; j++) {
            CHECK(client, request(client, disk, RT_DISK_READ, 0, 1, bytes) == RT_OK);
            nap(client, RIG_S / 2);
        }
        iscsi_disk_path(client->rt, disk, 0, &first);
        iscsi_disk_path(client->rt, disk, 1, &second);
        CHECK(client, first.works == states[i].first_works && first.access == states[i].first);
        CHECK(client, second.works == states[i].second_works && second.access == states[i].second);
    }
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

Test(paths, follow_the_states_of_port_groups)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {follows_access}}, &rig);
}

/* ---- reservations ----------------------------------------------------------------------------------------------------------------------------------------- */

#define TYPE SCSI_WRITE_EXCLUSIVE_REGISTRANTS_ONLY

static enum rt_error reserve(struct client *client, struct iscsi_disk *disk,
                             enum iscsi_reserve action, uint64_t key, uint64_t other)
{
    return iscsi_disk_reserve(client->rt, disk, action, key, other, TYPE, user_in(client, 60));
}

static void until(struct client *client, int64_t second)
{
    CHECK(client, rt_sleep_until(client->rt, second * RIG_S) == RT_OK);
}

/* Node 1 holds the disk. Its first path goes, comes back, and is registered again; node 2 then fences it. */
static void holds(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_ROUND_ROBIN);
    struct iscsi_disk *disk = open_disk(client, &options);
    struct iscsi_reservation now;
    uint8_t bytes[512] = {1};
    nap(client, 100 * RIG_MS);
    CHECK(client, reserve(client, disk, ISCSI_RESERVE, 0x11, 0) == RT_DENIED); /* not registered */
    CHECK(client, reserve(client, disk, ISCSI_REGISTER, 0x11, 0) == RT_OK);
    CHECK(client, reserve(client, disk, ISCSI_RESERVE, 0x11, 0) == RT_OK);
    CHECK(client, reserve(client, disk, ISCSI_RESERVE, 0x11, 0) == RT_OK); /* by either path */
    CHECK(client, iscsi_disk_reservation(client->rt, disk, &now, user_in(client, 5)) == RT_OK);
    CHECK(client, now.holder == 0x11 && now.type == TYPE && now.key_count == 1);
    for (uint32_t i = 0; i < 40;
         i++) { /* both paths may write, also after the outage of the first: 2 s to 8 s */
        CHECK(client, request(client, disk, RT_DISK_WRITE, 0, 1, bytes) == RT_OK);
        nap(client, 300 * RIG_MS);
    }
    until(client, 30); /* node 2 has fenced this one */
    for (uint32_t i = 0; i < 4; i++) {
        CHECK(client, request(client, disk, RT_DISK_WRITE, 0, 1, bytes) == RT_DENIED);
    }
    until(client, 45); /* the first path went and came again: that has not registered it anew */
    for (uint32_t i = 0; i < 4; i++) {
        CHECK(client, request(client, disk, RT_DISK_WRITE, 0, 1, bytes) == RT_DENIED);
        CHECK(client, request(client, disk, RT_DISK_READ, 0, 1, bytes) == RT_OK);
    }
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

static void takes_over(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_ROUND_ROBIN);
    struct iscsi_disk *disk = open_disk(client, &options);
    struct iscsi_reservation now;
    uint8_t bytes[512] = {2};
    until(client, 20);
    CHECK(client, request(client, disk, RT_DISK_WRITE, 8, 1, bytes) == RT_DENIED);
    CHECK(client, reserve(client, disk, ISCSI_REGISTER, 0x22, 0) == RT_OK);
    CHECK(client, reserve(client, disk, ISCSI_RESERVE, 0x22, 0) == RT_DENIED);
    CHECK(client, reserve(client, disk, ISCSI_PREEMPT_AND_ABORT, 0x22, 0x11) == RT_OK);
    CHECK(client, reserve(client, disk, ISCSI_PREEMPT_AND_ABORT, 0x22, 0x11) == RT_DENIED);
    CHECK(client, iscsi_disk_reservation(client->rt, disk, &now, user_in(client, 5)) == RT_OK);
    CHECK(client, now.holder == 0x22 && now.key_count == 1 && now.keys[0] == 0x22);
    CHECK(client, request(client, disk, RT_DISK_WRITE, 8, 1, bytes) == RT_OK);
    /* One of the two paths is gone: whichever holds the reservation, the other one can release it. */
    until(client, 34);
    CHECK(client, reserve(client, disk, ISCSI_RELEASE, 0x22, 0) == RT_OK);
    CHECK(client, iscsi_disk_reservation(client->rt, disk, &now, user_in(client, 5)) == RT_OK);
    CHECK(client, now.holder == 0 && now.type == 0 && now.keys[0] == 0x22);
    CHECK(client, reserve(client, disk, ISCSI_RESERVE, 0x22, 0) == RT_OK);
    until(client, 55);
    CHECK(client, reserve(client, disk, ISCSI_CLEAR, 0x22, 0) == RT_OK);
    CHECK(client, iscsi_disk_reservation(client->rt, disk, &now, user_in(client, 5)) == RT_OK);
    CHECK(client, now.holder == 0 && now.key_count == 0);
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

Test(paths, hold_a_reservation_for_the_node)
{
    for (uint32_t i = 0; i < 2; i++) {
        char outages[256];
        const char *link = i == 0 ? "host/san" : "host/san2";
        struct rig rig = {0};
        snprintf(outages, sizeof outages,
                 "  - {at: 3s, fault: {link: %s, down: true, for: 5s}}\n"
                 "  - {at: 32s, fault: {link: %s, down: true, for: 8s}}\n",
                 link, link);
        rig_run(&(struct rig_options){.bodies = {holds, takes_over}, .timeline = outages}, &rig);
    }
}

/* The second port is in standby for a moment, while the key is registered. The first path learns of both
 * changes, and a check takes the unit attention of the second. At 20 s the first path goes. */
static void registers_beside_standby(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_FAILOVER_ONLY);
    struct iscsi_disk *disk = open_disk(client, &options);
    struct scsi_device *device = client->rig->device;
    struct rt *array = client->rig->target_rt;
    uint8_t bytes[512] = {1};
    CHECK(client, scsi_port_set(array, device, 1, 1, SCSI_ACTIVE_OPTIMIZED) == RT_OK);
    CHECK(client, scsi_port_set(array, device, 2, 2, SCSI_ACTIVE_NON_OPTIMIZED) == RT_OK);
    nap(client, 100 * RIG_MS);
    CHECK(client, scsi_port_set(array, device, 1, 1, SCSI_ACTIVE_NON_OPTIMIZED) == RT_OK);
    CHECK(client, scsi_port_set(array, device, 2, 2, SCSI_STANDBY) == RT_OK);
    CHECK(client, request(client, disk, RT_DISK_READ, 0, 1, bytes) == RT_OK);
    CHECK(client, reserve(client, disk, ISCSI_REGISTER, 0x11, 0) == RT_OK);
    CHECK(client, reserve(client, disk, ISCSI_RESERVE, 0x11, 0) == RT_OK);
    CHECK(client, scsi_port_set(array, device, 1, 1, SCSI_ACTIVE_OPTIMIZED) == RT_OK);
    CHECK(client, scsi_port_set(array, device, 2, 2, SCSI_ACTIVE_NON_OPTIMIZED) == RT_OK);
    CHECK(client, request(client, disk, RT_DISK_WRITE, 0, 1, bytes) == RT_OK);
    until(client, 40);
    CHECK(client, request(client, disk, RT_DISK_WRITE, 0, 1, bytes) == RT_OK);
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

Test(paths, register_after_a_short_standby)
{
    struct rig rig = {0};
    rig_run(
        &(struct rig_options){.bodies = {registers_beside_standby},
                              .timeline = "  - {at: 20s, fault: {link: host/san, down: true}}\n"},
        &rig);
}

/* A reservation that lets nobody else in is no failure of a path. */
static void is_shut_out(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_ROUND_ROBIN);
    uint8_t bytes[512];
    until(client, 3);
    struct iscsi_disk *disk = open_disk(client, &options);
    until(client, 12);
    rt_time began = rt_now(client->rt);
    CHECK(client, request(client, disk, RT_DISK_READ, 0, 1, bytes) == RT_DENIED);
    CHECK(client, rt_now(client->rt) - began < RIG_S);
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

static void shuts_out(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_ROUND_ROBIN);
    struct iscsi_disk *disk = open_disk(client, &options);
    CHECK(client, reserve(client, disk, ISCSI_REGISTER, 0x11, 0) == RT_OK);
    CHECK(client,
          iscsi_disk_reserve(client->rt, disk, ISCSI_RESERVE, 0x11, 0,
                             SCSI_EXCLUSIVE_ACCESS_REGISTRANTS_ONLY, user_in(client, 5)) == RT_OK);
    until(client, 14);
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

Test(paths, tell_a_reservation_from_a_failure)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {shuts_out, is_shut_out}}, &rig);
}

/* M4. The second path is slow, so it joins after the node has registered through the first. */
static void joins_late(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_ROUND_ROBIN);
    uint8_t bytes[512] = {1};
    until(client, 2);
    struct iscsi_disk *disk = open_disk(client, &options);
    CHECK(client, reserve(client, disk, ISCSI_REGISTER, 0x11, 0) == RT_OK);
    CHECK(client, reserve(client, disk, ISCSI_RESERVE, 0x11, 0) == RT_OK);
    until(client, 3);
    for (uint32_t i = 0; i < 4; i++) {
        CHECK(client, request(client, disk, RT_DISK_WRITE, 0, 1, bytes) == RT_DENIED);
    }
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

static void fences_meanwhile(struct client *client)
{
    struct iscsi_disk_options options = disk_options(client, ISCSI_ROUND_ROBIN);
    options.session.portal_count = 1;
    struct iscsi_disk *disk = open_disk(client, &options);
    CHECK(client, reserve(client, disk, ISCSI_REGISTER, 0x22, 0) == RT_OK);
    until(client, 2);
    nap(client, *(const rt_time *)client->rig->data);
    CHECK(client, reserve(client, disk, ISCSI_PREEMPT_AND_ABORT, 0x22, 0x11) == RT_OK);
    iscsi_disk_close(client->rt, disk, user_in(client, 5));
}

Test(paths, undo_no_fence_that_comes_while_they_join)
{
    static const char slow[] = "  - {at: 0s, fault: {link: host/san2, delay: 5ms}}\n";
    for (rt_time after = 30 * RIG_MS; after < 200 * RIG_MS; after += 4 * RIG_MS) {
        struct rig rig = {.data = &after};
        rig_run(&(struct rig_options){.bodies = {joins_late, fences_meanwhile}, .timeline = slow},
                &rig);
    }
}

/* ---- closing ---- */

struct closing {
    struct client *client;
    struct iscsi_disk *disk;
    uint32_t inside; /* requests that have not returned */
};

static void reads_once(struct rt *rt, void *context)
{
    struct closing *closing = context;
    uint8_t bytes[512];
    (void)rt;
    closing->inside++;
    CHECK(closing->client,
          request(closing->client, closing->disk, RT_DISK_READ, 0, 1, bytes) != RT_OK);
    closing->inside--;
}

/* Another disk keeps the session open, so closing does not end the request. */
static void closes_without_a_path(struct client *client)
{
    struct iscsi_pool pool = {0};
    struct iscsi_disk_options options = disk_options(client, ISCSI_FAILOVER_ONLY);
    options.session.portal_count = 1;
    options.pool = &pool;
    struct iscsi_disk *other = open_disk(client, &options);
    struct closing closing = {client, open_disk(client, &options), 0};
    struct rt_task *task = NULL;
    nap(client, 600 * RIG_MS); /* the link is down, and no ping has noticed yet */
    CHECK(client, rt_spawn(client->rt, "user", reads_once, &closing, &task) == RT_OK);
    nap(client, 100 * RIG_MS);
    CHECK(client, closing.inside == 1);
    iscsi_disk_close(client->rt, closing.disk, rt_now(client->rt));
    CHECK(client, closing.inside == 0);
    CHECK(client, rt_join(client->rt, task, user_in(client, 10)) == RT_OK);
    iscsi_disk_close(client->rt, other, user_in(client, 5));
}

Test(paths, close_only_after_their_last_request)
{
    struct rig rig = {0};
    rig_run(&(struct rig_options){.bodies = {closes_without_a_path}, .timeline = outage}, &rig);
}
