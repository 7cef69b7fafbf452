/* tests/cluster/raft/test_terms.c - terms in messages that no correct node sends, and in partly
 * written stores. */
#include "cluster/members/log_store.h"
#include "cluster/members/members_wire.h"
#include "tests/lib/fake_rt.h"

#include <criterion/criterion.h>

Test(terms, an_entry_is_not_later_than_its_message)
{
    static uint8_t bytes[MEMBERS_DATAGRAM_BYTES_MAX];
    struct fake_rt fake;
    fake_rt_init(&fake, "node1");
    for (uint64_t term = 4; term <= 6; term++) {
        uint8_t entries[64];
        struct encoder out = {.bytes = entries, .capacity = sizeof entries};
        encode_u64(&out, term);
        encode_u32(&out, 1); /* The entry's voters. */
        encode_u32(&out, 0); /* The entry's length. */
        struct members_datagram datagram = {
            .kind = DATAGRAM_RAFT,
            .to = 1,
            .raft = {.type = RAFT_APPEND, .term = 5, .bytes = entries, .length = out.length}};
        uint32_t length = members_wire_encode(&fake.rt, &datagram, bytes);
        cr_expect_eq(members_wire_decode(&fake.rt, bytes, length, &datagram),
                     term <= 5 ? REFUSAL_NONE : REFUSAL_MALFORMED, "term %u", (unsigned)term);
    }
}

static void *allocate(void *rt, size_t bytes)
{
    return rt_alloc(rt, bytes);
}

static void release(void *rt, void *memory)
{
    rt_free(rt, memory);
}

static void boot(struct fake_rt *fake, struct raft *raft, struct log_store *store)
{
    const struct raft_options options = {.voters = 7,
                                         .node_count = 3,
                                         .message_bytes = 64,
                                         .heartbeat_ns = 1000,
                                         .election_ns = 2500,
                                         .quorum_ns = 5000,
                                         .memory = {allocate, release, &fake->rt}};
    raft_init(raft, &options, 0);
    raft->members = 7;
    cr_assert_eq(log_store_load(&fake->rt, "cluster", store, raft), RT_OK);
}

/* A forced quorum stores its snapshot before its term, so a crash can come between the two
 * writes. */
Test(terms, a_vote_does_not_outlive_its_generation)
{
    uint32_t torn = 0;
    for (uint32_t write = 1, is_whole = 0; !is_whole; write++) {
        struct fake_rt fake;
        struct raft raft;
        struct log_store store;
        struct raft_buffer state = {0};
        fake_rt_init(&fake, "node1");
        boot(&fake, &raft, &store);
        raft_step(&raft, &(struct raft_message){.type = RAFT_VOTE, .from = 1, .term = 5});
        cr_assert(log_store_save(&fake.rt, &store, &raft) == RT_OK && store.vote == 1);
        cr_assert(raft_buffer_add(&raft.log.memory, &state, "state", 5));
        raft_force(&raft, &state);
        fake.failing_write = write;
        is_whole = log_store_save(&fake.rt, &store, &raft) == RT_OK;
        fake.failing_write = 0;
        raft_close(&raft);

        boot(&fake, &raft, &store);
        torn += store.term < raft.log.base.term;
        cr_expect_geq(raft.term, raft_log_last(&raft.log).term, "write %u", write);
        cr_expect_eq(raft.vote == 1, raft.term == 5, "write %u", write);
        raft_close(&raft);
        fake_rt_close(&fake);
    }
    cr_expect_gt(torn, 0);
}
