/* tests/fuzz/fuzz_members.c - fuzzes what a member parses: datagrams, batches, snapshots and logs.
 *
 * The input is a series of pieces, each preceded by a length byte. Every piece goes to all the
 * parsers, and valid Raft messages also go to a node. An accepted datagram must encode to the
 * same bytes again, and nothing may leak. */
#include "tests/lib/fake_rt.c" /* NOLINT(bugprone-suspicious-include): a fuzzer is one file */

#include "cluster/members/database_state.h"
#include "cluster/members/members_wire.h"
#include "rt/wire_bytes.h"

static void *allocate(void *rt, size_t bytes)
{
    return rt_alloc(rt, bytes);
}

static void release(void *rt, void *memory)
{
    rt_free(rt, memory);
}

/* Appends a valid CRC to the piece, decodes it as a datagram, and passes a valid Raft message to
 * the node. */
static void as_datagram(struct rt *rt, struct raft *raft, struct decoder piece)
{
    static uint8_t again[MEMBERS_DATAGRAM_BYTES_MAX];
    struct members_datagram datagram;
    uint32_t length = piece.length + 4;
    uint8_t *bytes = must(malloc(length));
    memcpy(bytes, piece.bytes, piece.length);
    put_be32(bytes + piece.length, crc32c(0, bytes, piece.length));
    if (members_wire_decode(rt, bytes, length, &datagram) == REFUSAL_NONE) {
        RT_ASSERT(rt, members_wire_encode(rt, &datagram, again) == length);
        RT_ASSERT(rt, memcmp(bytes, again, length) == 0);
        if (datagram.kind == DATAGRAM_RAFT && datagram.to == raft->options.self) {
            raft_step(raft, &datagram.raft);
        }
    }
    free(bytes);
    raft_stored(raft);
    for (datagram = (struct members_datagram){.kind = DATAGRAM_RAFT};
         raft_next_message(raft, &datagram.raft);) {
        members_wire_encode(rt, &datagram, again);
    }
    RT_ASSERT(rt, raft->commit <= raft_log_last(&raft->log).index);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct fake_rt fake;
    fake_rt_init(&fake, "node");
    const struct raft_options options = {.voters = 7,
                                         .node_count = MEMBERS_MAX,
                                         .message_bytes = 64,
                                         .heartbeat_ns = 1000,
                                         .election_ns = 2500,
                                         .quorum_ns = 5000,
                                         .seed = 1,
                                         .memory = {allocate, release, &fake.rt}};

    struct database db = {.rt = &fake.rt};
    struct raft raft;
    raft_init(&raft, &options, 0);

    for (struct decoder in = {.bytes = data, .length = (uint32_t)size};;) {
        struct decoder piece = {.length = decode_u8(&in)};
        piece.bytes = decode_bytes(&in, piece.length);
        if (in.failed) {
            break;
        }

        raft_tick(&raft, raft.now + 300);
        as_datagram(&fake.rt, &raft, piece);
        db_apply(&db, db.applied + 1, piece);
        struct raft_log copy = {.memory = options.memory};
        raft_log_decode(&copy, &piece);
        raft_log_close(&copy);
    }

    db_restore(&db, db.applied + 1, (struct decoder){.bytes = data, .length = (uint32_t)size});
    db_close(&db);
    raft_close(&raft);
    RT_ASSERT(&fake.rt, fake.live_memory == 0);
    return 0;
}
