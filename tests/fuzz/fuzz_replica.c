/* tests/fuzz/fuzz_replica.c - fuzzes what a replica reads: heads, chunks, digests and its state.
 *
 * Each parser gets the whole input. Bodies get a valid CRC, because few would pass the CRC check
 * otherwise. Accepted input must satisfy the invariants that the parsers' callers rely on. */
#include "cluster/replica/site_state.h"
#include "cluster/replica/wire/replica_wire.h"
#include "rt/wire_bytes.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>
#include <zlib.h>

/* Parses the text as an HTTP head, and checks that the fields found can be printed as a valid
 * head again. */
static void try_head(const char *text, uint32_t length)
{
    struct replica_message message, again;
    char printed[REPLICA_HEAD_BYTES];
    uint64_t size = 0;
    (void)!replica_chunk_size_parse(text, length, &size);
    if (replica_message_parse(text, length, &message) || message.op != REPLICA_OP_ANSWER) {
        SIM_ASSERT(replica_message_parse(printed, replica_message_print(&message, "host", printed),
                                         &again));
        SIM_ASSERT(again.op == message.op && again.position == message.position);
        SIM_ASSERT(strcmp(again.vm, message.vm) == 0);
    }
}

static void try_chunk(const uint8_t *bytes, uint32_t length)
{
    static struct replica_chunk chunk;
    if (replica_chunk_decode(&(struct decoder){.bytes = bytes, .length = length}, &chunk)) {
        SIM_ASSERT(replica_chunk_table_bytes(bytes) == length && chunk.from < chunk.to);
        for (uint32_t i = 0; i < chunk.count; i++) {
            SIM_ASSERT(chunk.pages[i].length <= RT_PAGE_BYTES);
        }
    }
}

static void try_digests(const uint8_t *bytes, uint32_t length, struct replica_hashes *hashes)
{
    static struct replica_digests digests;
    if (replica_digests_decode(&(struct decoder){.bytes = bytes, .length = length}, 1, &digests,
                               hashes)) {
        for (uint32_t i = 0; i < digests.count; i++) {
            SIM_ASSERT(digests.numbers[i] > (i > 0 ? digests.numbers[i - 1] : 0));
            SIM_ASSERT(digests.numbers[i] < digests.end);
        }
    }
}

static void try_state(const uint8_t *data, size_t size)
{
    uint8_t bytes[SPOOL_STATE_BYTES] = {0};
    struct site_state state;
    memcpy(bytes, data, size < sizeof bytes ? size : sizeof bytes);
    if (site_state_decode(bytes, &state)) {
        SIM_ASSERT(state.in.point_count <= SITE_POINTS_MAX && state.clock >= 0);
        site_state_encode(&state, bytes);
        SIM_ASSERT(site_state_decode(bytes, &state));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct replica_hashes hashes;
    uint8_t *sealed = malloc(size + REPLICA_CRC_BYTES);
    SIM_ASSERT(sealed != NULL);
    memcpy(sealed, data, size);
    put_be32(sealed + size, (uint32_t)crc32(0, data, (uint32_t)size));
    try_head((const char *)data, (uint32_t)size);
    try_chunk(sealed, (uint32_t)size + REPLICA_CRC_BYTES);
    try_digests(sealed, (uint32_t)size + REPLICA_CRC_BYTES, NULL);
    try_digests(sealed, (uint32_t)size + REPLICA_CRC_BYTES, &hashes);
    try_state(data, size);
    free(sealed);
    return 0;
}
