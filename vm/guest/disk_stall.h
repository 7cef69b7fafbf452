/* vm/guest/disk_stall.h - how long a guest goes without service from one of its disks.
 *
 *  S1. A stall lasts while the guest wants something of the disk and no request succeeds.
 *  S2. A failed request does not end a stall, provided that the guest issues another within a
 *      second.
 *  S3. A pause of the VM counts only for as long as its host still works on one of its requests,
 *      and no other instance of the VM has run.
 *
 * Nearly every request is a short stall. Only those are reported that are the longest so far, that
 * last DISK_STALL_NOTABLE_NS, or in which a request failed. */
#ifndef ORRERY_VM_DISK_STALL_H
#define ORRERY_VM_DISK_STALL_H

#include "sim/types.h"

#define DISK_STALL_NOTABLE_NS (100 * SIM_MS)

/* Initialize with {0}. */
struct disk_stall {
    uint32_t outstanding;
    uint64_t failed; /* The number of failed requests in the current stall. */
    sim_time since, failed_at, longest_ns;
};

struct disk_stall_report {
    sim_time lasted_ns, ended_ago_ns;
    uint64_t failed;
};

/* These track the guest's requests. Each returns true, and fills in `out`, if a reportable stall
 * has ended. */
bool disk_stall_submitted(struct disk_stall *stall, sim_time now, struct disk_stall_report *out);
bool disk_stall_answered(struct disk_stall *stall, sim_time now, bool succeeded,
                         struct disk_stall_report *out);
/* Ends the current stall, because the instance or the run ends. */
bool disk_stall_cut_off(struct disk_stall *stall, sim_time now, struct disk_stall_report *out);

#endif
