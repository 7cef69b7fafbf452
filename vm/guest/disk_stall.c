/* vm/guest/disk_stall.c - stalls of a virtual disk. */
#include "vm/guest/disk_stall.h"

#include "sim/assert.h"

#define RETRY_NS_MAX SIM_S /* The longest pause after a failure within one stall (S2). */

/* Ends the present stall at `until`. The next one is counted from now. */
static bool end(struct disk_stall *stall, sim_time until, sim_time now,
                struct disk_stall_report *out)
{
    *out = (struct disk_stall_report){until - stall->since, now - until, stall->failed};
    stall->since = now;
    stall->failed = 0;
    if (out->lasted_ns > stall->longest_ns) {
        stall->longest_ns = out->lasted_ns;
        return true;
    }
    return out->lasted_ns >= DISK_STALL_NOTABLE_NS || out->failed > 0;
}

bool disk_stall_submitted(struct disk_stall *stall, sim_time now, struct disk_stall_report *out)
{
    if (stall->outstanding++ > 0) {
        return false;
    }
    if (stall->failed == 0) {
        stall->since = now;
        return false;
    }
    return now - stall->failed_at > RETRY_NS_MAX && end(stall, stall->failed_at, now, out);
}

bool disk_stall_answered(struct disk_stall *stall, sim_time now, bool succeeded,
                         struct disk_stall_report *out)
{
    SIM_ASSERT(stall->outstanding > 0);
    stall->outstanding--;
    if (succeeded) {
        return end(stall, now, now, out);
    }
    stall->failed++;
    stall->failed_at = now;
    return false;
}

bool disk_stall_cut_off(struct disk_stall *stall, sim_time now, struct disk_stall_report *out)
{
    if (stall->outstanding > 0) {
        return end(stall, now, now, out);
    }
    return stall->failed > 0 && end(stall, stall->failed_at, now, out);
}
