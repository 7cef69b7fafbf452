/* tests/fuzz/fuzz_volumes.c - fuzzes the messages between members and the coordinator of a volume.
 *
 * The input is the head of one message. An accepted head must encode to the same bytes again,
 * and satisfy the invariants that its receivers rely on. tests/cluster/volumes/test_peer.c sends
 * odd messages to a running coordinator. */
#include "cluster/volumes/csv_wire.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct decoder in = {.bytes = data, .length = (uint32_t)size};
    struct encoder out = {.bytes = malloc(size + 1), .capacity = (uint32_t)size};
    uint64_t *list = calloc(size / sizeof *list + 1, sizeof *list);
    struct csv_message message;
    SIM_ASSERT(out.bytes != NULL && list != NULL);
    if (csv_decode(&in, list, &message)) {
        csv_encode(&out, &message);
        SIM_ASSERT(!out.failed && out.length == size && memcmp(out.bytes, data, size) == 0);
        SIM_ASSERT(message.member < MEMBERS_MAX && message.error < RT_ERROR_COUNT);
        SIM_ASSERT(message.data_bytes <= CSV_DATA_BYTES_MAX);
        SIM_ASSERT(message.op != CSV_OPEN || message.list_count <= MEMBERS_MAX);
        SIM_ASSERT(strnlen(message.path, CSV_PATH_BYTES) < CSV_PATH_BYTES);
    }
    free(list);
    free(out.bytes);
    return 0;
}
