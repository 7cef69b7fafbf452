/* checks/judge/storage/judge_disks.h - what the judge knows of a VM's disks: facts and their properties. */
#ifndef ORRERY_TESTBED_JUDGE_DISKS_H
#define ORRERY_TESTBED_JUDGE_DISKS_H

#include "checks/judge/judge.h"
#include "language/property_table.h"
#include "sim/recording/record.h"

/* A wait of a second or more for any of a VM's disks. */
struct judge_stall {
    struct judge_stall *earlier;
    sim_time from, until;
};

/* A VM's. */
struct judge_disks {
    int64_t scale;
    uint64_t saturated; /* samples that met a saturated disk or link */
    uint64_t done, failed;
    uint64_t failed_in_loads, failed_in_stalls;
    uint64_t reads, instant_reads; /* The second counts those that took no time. */
    uint64_t read_bytes, written_bytes;
    struct judge_latency latency;
    sim_time first, last; /* a request began, and was done; while `done` is more than 0 */
    sim_time stall_from, stall_until; /* the longest time in which one waited and none was done */
    bool stall_cut_off;               /* the VM or the run ended before it did */
    uint64_t stalled_disks;           /* those whose stalls were cut off at `stalled_at` */
    uint64_t whole_disks; /* those whose media had all of the guest's data at `whole_at` */
    sim_time stalled_at, whole_at;
    struct judge_stall *last_stall; /* or NULL */
    struct arena *arena;            /* of the stalls */
    uint64_t records[16];           /* by ledger: that receipts cover */
    uint64_t readings, missing, damaged;
};

/* A disk of a machine, at the end of the run. */
struct judge_disk {
    uint64_t reads, writes, flushes, read_bytes, written_bytes;
    sim_time busy_ns;
    uint64_t deepest, failed;
};

/* Returns the set of the VM's disks for which it still waited when the run ended. */
uint64_t judge_disks_stalled(const struct judge *judge, uint32_t vm);
/* Returns the bit of a disk in that set. Disks count from 1. */
static inline uint64_t judge_disk_bit(int64_t disk)
{
    return UINT64_C(1) << ((uint64_t)disk % 64);
}

/* Records of all its ledgers that were called durable. */
uint64_t judge_disks_durable(const struct judge_disks *disks);

#endif
