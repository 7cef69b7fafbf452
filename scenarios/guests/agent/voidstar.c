/* scenarios/guests/agent/voidstar.c - /usr/lib/libvoidstar.so, which the SDKs of Antithesis load.
 * It needs no C library, and so fits any image. */
#include "scenarios/guests/agent/channel.h"

#include <stdbool.h>

void fuzz_json_data(const char *message, size_t length)
{
    channel_send(CHANNEL_SAY, 0, message, length);
}

void fuzz_flush(void)
{
}

uint64_t fuzz_get_random(void)
{
    uint64_t high = (uint64_t)channel_call(CHANNEL_RANDOM, 0, NULL, 0);
    return high << 32 ^ (uint64_t)channel_call(CHANNEL_RANDOM, 0, NULL, 0);
}

/* Coverage is not collected. False asks the caller not to report that edge again. */
size_t init_coverage_module(size_t edge_count, const char *symbol_file)
{
    (void)edge_count, (void)symbol_file;
    return 0;
}

bool notify_coverage(size_t edge)
{
    (void)edge;
    return false;
}
