/* tests/cluster/raft/test_widths.c - the narrow and the wide formats (member_set.h S2). */
#include "cluster/members/database_state.h"
#include "cluster/storage/lun_keys.h"
#include "tests/lib/fake_rt.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static void *allocate(void *context, size_t bytes)
{
    (void)context;
    return malloc(bytes);
}

static void release(void *context, void *memory)
{
    (void)context;
    free(memory);
}

Test(widths, a_log_of_0_8_0_reads_and_is_written_alike)
{
    /* The code of that release wrote it. The first node, the 16th and the witness vote, and then an
     * empty batch of the leader comes without the first node. */
    static const uint8_t stored[] = {0,   0,   0, 0, 0, 0, 0,  0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
                                     1,   128, 1, 0, 0, 0, 0,  0, 0, 0, 0, 0, 0, 0, 3, 0, 1,
                                     128, 0,   0, 0, 0, 9, 16, 0, 0, 0, 0, 0, 0, 0, 0};
    struct raft_log log = {.memory = {allocate, release, NULL}};
    cr_assert(raft_log_decode(&log, &(struct decoder){.bytes = stored, .length = sizeof stored}));

    const struct raft_entry entry = raft_log_get(&log, 1);
    struct db_batch batch;
    cr_expect(log.base_voters == (set_of(0) | set_of(15) | set_of(RAFT_WITNESS)));
    cr_expect(entry.voters == (set_of(15) | set_of(RAFT_WITNESS)));
    cr_assert(
        db_check_batch((struct decoder){.bytes = entry.bytes, .length = entry.length}, &batch));
    cr_expect_eq(batch.member, DB_FROM_LEADER);

    uint8_t bytes[sizeof stored];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    raft_log_encode(&log, &out);
    cr_expect(!out.failed && out.length == sizeof stored && memcmp(bytes, stored, out.length) == 0);
    raft_log_close(&log);
}

Test(widths, each_peer_and_its_sets_survive_encoding)
{
    for (uint32_t peer = 0; peer < RAFT_PEERS; peer++) {
        uint8_t bytes[1 + (2 * RAFT_SET_BYTES_MAX)];
        const raft_set others = (set_of(RAFT_PEERS) - 1) & ~set_of(peer);
        struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
        raft_peer_encode(&out, peer);
        raft_set_encode(&out, set_of(peer));
        raft_set_encode(&out, others);

        struct decoder in = {.bytes = bytes, .length = out.length};
        cr_expect_eq(raft_peer_decode(&in), peer);
        cr_expect(raft_set_decode(&in) == set_of(peer));
        cr_expect(raft_set_decode(&in) == others);
        cr_expect(!out.failed && decode_finished(&in));
    }
}

Test(widths, a_snapshot_keeps_the_session_of_each_member)
{
    struct fake_rt fake;
    fake_rt_init(&fake, "node1");
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        struct database db = {.rt = &fake.rt}, copy = {.rt = &fake.rt};
        struct raft_buffer state;
        db.sessions[member].number = 7;
        cr_assert(db_snapshot(&db, &state));
        cr_expect_eq(state.length == MEMBERS_NARROW * 2 * sizeof(uint64_t),
                     member < MEMBERS_NARROW);
        cr_assert(
            db_restore(&copy, 1, (struct decoder){.bytes = state.bytes, .length = state.length}));
        cr_expect_eq(copy.sessions[member].number, 7);
        rt_free(&fake.rt, state.bytes);
        db_close(&copy);
    }
}

Test(widths, a_key_names_its_member_and_incarnation)
{
    const uint64_t incarnation = UINT64_C(2047) << FENCE_ERA_SHIFT | 5;
    cr_expect_eq(fence_key((struct fence_identity){15, 1}, 2), UINT64_C(0x8000000000100002));
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        const uint64_t key = fence_key((struct fence_identity){member, incarnation}, 1);
        cr_expect_eq(fence_key_member(key), member);
        cr_expect_eq(fence_key_incarnation(key), incarnation);
        for (uint32_t other = 0; other < MEMBERS_MAX; other++) {
            const uint64_t earlier = fence_key((struct fence_identity){other, 1}, FENCE_COUNT_MAX);
            cr_expect_eq(fence_key_up_to(earlier, key), other == member);
        }
    }
}
